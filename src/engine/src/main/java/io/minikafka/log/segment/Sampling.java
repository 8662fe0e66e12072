package io.minikafka.log.segment;

import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/** Chooses the entries that remain when an index is made sparser. Stateless. */
final class Sampling {
  private Sampling() {}

  /**
   * Divides the values into ranges of equal width, and returns the first ordinal in each. It also
   * returns the last ordinal, which recovery checks. The width is a power of two, so repeated
   * sampling keeps the spacing even.
   *
   * @param values rising and not negative
   * @param limit maximum number of ordinals; at least 2
   */
  static IntStream ordinals(int count, IntToLongFunction values, int limit) {
    if (count <= limit) {
      return IntStream.range(0, count);
    }
    int shift = Long.SIZE - Long.numberOfLeadingZeros(values.applyAsLong(count - 1) / (limit - 1));
    return IntStream.range(0, count)
        .filter(i ->
            i == 0
                || i == count - 1
                || (values.applyAsLong(i) >> shift) != (values.applyAsLong(i - 1) >> shift));
  }
}
