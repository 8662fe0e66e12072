package io.minikafka.console.ui;

/** Something that renders as HTML. A template that prints a block includes its HTML. */
public interface Block {
  /** The name of its file in {@code templates/}, without {@code .html}. */
  String template();
}
