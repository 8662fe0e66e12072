package io.minikafka.console.ui;

import io.minikafka.text.Printable;

/**
 * A link to a page, or a button that opens the dialog of an action. It is rendered only if the
 * visitor is offered it.
 *
 * @param style CSS classes
 */
public record Link(String label, Url url, String style, boolean opensDialog) implements Block {
  public static Link to(String label, Url url) {
    return new Link(Printable.of(label), url, "", false);
  }

  public static Link button(String label, Url url) {
    return new Link(label, url, "button", false);
  }

  public static Link action(String label, Url url) {
    return new Link(label, url, "button", true);
  }

  public String href() {
    return url.toString();
  }

  public Link primary() {
    return new Link(label, url, style + " primary", opensDialog);
  }

  public Link dangerous() {
    return new Link(label, url, style + " danger", opensDialog);
  }

  @Override
  public String template() {
    return "link";
  }
}
