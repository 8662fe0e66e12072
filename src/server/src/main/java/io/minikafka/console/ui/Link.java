package io.minikafka.console.ui;

import io.minikafka.text.Printable;

/**
 * A link to a page, or a button that opens the dialog of an action. A read-only console hides
 * actions.
 *
 * @param style CSS classes
 */
public record Link(String label, String href, String style, boolean opensDialog) implements Block {
  public static Link to(String label, Url url) {
    return new Link(Printable.of(label), url.toString(), "", false);
  }

  public static Link button(String label, Url url) {
    return new Link(label, url.toString(), "button", false);
  }

  public static Link action(String label, Url url) {
    return new Link(label, url.toString(), "button action", true);
  }

  public Link primary() {
    return new Link(label, href, style + " primary", opensDialog);
  }

  public Link dangerous() {
    return new Link(label, href, style + " danger", opensDialog);
  }

  @Override
  public String template() {
    return "link";
  }
}
