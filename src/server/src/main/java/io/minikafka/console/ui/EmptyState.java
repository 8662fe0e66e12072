package io.minikafka.console.ui;

/** Says that there is nothing to show, and what to do next. */
public record EmptyState(String title, String hint) implements Block {
  @Override
  public String template() {
    return "empty";
  }
}
