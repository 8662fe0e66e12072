package io.minikafka;

import java.util.Locale;

/** Formats a count and its noun for messages: {@code 1 record}, {@code 2 records}. */
public final class Counted {
  private Counted() {}

  /**
   * @param what the singular noun; the plural adds an {@code s}
   */
  public static String of(long count, String what) {
    return count + " " + inNumber(count, what);
  }

  /** Like {@link #of}, with thousands separators. */
  public static String grouped(long count, String what) {
    return String.format(Locale.ROOT, "%,d %s", count, inNumber(count, what));
  }

  private static String inNumber(long count, String what) {
    return count == 1 ? what : what + "s";
  }
}
