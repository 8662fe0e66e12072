package io.minikafka.text;

/** Cleans up names that were copied from a page or a message. */
public final class Pasted {
  private Pasted() {}

  /** Like {@link String#strip}, but also for no-break spaces and zero-width characters. */
  public static String trim(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isInvisible(text.charAt(from))) {
      from++;
    }
    while (to > from && isInvisible(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isInvisible(char c) {
    return Character.isWhitespace(c)
        || Character.isSpaceChar(c)
        || Character.getType(c) == Character.FORMAT;
  }
}
