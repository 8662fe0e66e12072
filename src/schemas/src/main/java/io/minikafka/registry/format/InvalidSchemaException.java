package io.minikafka.registry.format;

import java.util.Objects;
import java.util.function.Supplier;

/** A schema is not valid, or exceeds a limit. The message is for the schema's author. */
public final class InvalidSchemaException extends Exception {
  private static final long serialVersionUID = 1;
  private static final int MAX_CHARS = 400;

  private InvalidSchemaException(String message, Throwable cause) {
    super(printable(message), cause);
  }

  /** The libraries report bad input with many kinds of unchecked exception. */
  static <T> T guard(Supplier<T> parsing) throws InvalidSchemaException {
    try {
      return parsing.get();
    } catch (RuntimeException e) {
      throw new InvalidSchemaException(
          Objects.requireNonNullElse(e.getMessage(), "it cannot be parsed"), e);
    } catch (StackOverflowError e) {
      // The libraries also recurse along chains of names, which the depth of the text does not
      // limit.
      throw new InvalidSchemaException("its types are nested too deeply", e);
    }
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
