package io.minikafka.registry.format;

/** A schema is not valid, or exceeds a limit. The message is for the schema's author. */
public final class InvalidSchemaException extends Exception {
  private static final long serialVersionUID = 1;
  private static final int MAX_CHARS = 400;

  InvalidSchemaException(String message) {
    super(printable(message));
  }

  /** Parsers quote their input, which may be long and may contain anything. */
  static String printable(String text) {
    var out = new StringBuilder();
    text.codePoints()
        .limit(MAX_CHARS)
        .forEach(c -> out.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
    return out.length() < text.length() ? out + "…" : out.toString();
  }
}
