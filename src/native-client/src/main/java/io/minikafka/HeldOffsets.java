package io.minikafka;

/**
 * Formats a partition's offset range for messages. Both ends are inclusive. The text also gives the
 * next offset, which is the position of a consumer that has caught up.
 */
public final class HeldOffsets {
  private HeldOffsets() {}

  /**
   * Returns text to follow "has", such as {@code offsets 5 to 9 (the next is 10)}.
   *
   * @param next the offset after the last record; at most {@code first} if there are no records
   */
  public static String inWords(long first, long next) {
    return next <= first
        ? "no records (the next offset is %d)".formatted(next)
        : "offsets %d to %d (the next is %d)".formatted(first, next - 1, next);
  }
}
