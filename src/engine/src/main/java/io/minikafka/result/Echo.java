package io.minikafka.result;

/** Makes a client's text short and printable, for use in an error message. */
public final class Echo {
  private static final int MAX_CHARS = 60;

  private Echo() {}

  public static String of(String text) {
    StringBuilder out = new StringBuilder();
    text.codePoints()
        .limit(MAX_CHARS)
        .map(c -> Character.isISOControl(c) ? '?' : c)
        .forEach(out::appendCodePoint);
    return out.length() < text.length() ? out + "…" : out.toString();
  }
}
