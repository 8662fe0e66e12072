package io.minikafka.broker.match;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Finds the positions at which a byte sequence may start. It tests eight positions at once for
 * three bytes of the pattern; the caller compares the rest. Immutable.
 */
final class BytePrefilter {
  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final long LOW_BITS = 0x7f * EACH_BYTE;

  private final int length;
  private final Probe first;
  private final Probe middle;
  private final Probe last;

  /** One byte of the pattern and its significant bits, each repeated eight times. */
  private record Probe(int index, long value, long mask) {
    /** Takes the last byte of a UTF-8 character, as the letters of a script share their first. */
    static Probe near(int wanted, byte[] pattern, byte[] ignoredBits) {
      if (pattern.length == 0) {
        return new Probe(0, 0, 0);
      }
      int index = wanted;
      while (index + 1 < pattern.length && (pattern[index + 1] & 0xc0) == 0x80) {
        index++;
      }
      return new Probe(
          index, (pattern[index] & 0xff) * EACH_BYTE, (~ignoredBits[index] & 0xff) * EACH_BYTE);
    }

    long differences(ByteBuffer in, int at) {
      return (in.getLong(at + index) ^ value) & mask;
    }
  }

  /**
   * @param ignoredBits for each byte of the pattern, the bits in which a match may differ
   */
  BytePrefilter(byte[] pattern, byte[] ignoredBits) {
    this.length = pattern.length;
    this.first = Probe.near(0, pattern, ignoredBits);
    this.middle = Probe.near((length - 1) / 2, pattern, ignoredBits);
    this.last = Probe.near(length - 1, pattern, ignoredBits);
  }

  /** The first candidate from {@code from} on that ends by {@code to}; -1 if there is none. */
  int next(ByteBuffer in, int from, int to) {
    int lastStart = to - length;
    int at = from;
    for (; at <= lastStart - Long.BYTES; at += Long.BYTES) {
      long differences =
          first.differences(in, at) | middle.differences(in, at) | last.differences(in, at);
      // Sets the top bit of each byte that is zero.
      long found = ~(((differences & LOW_BITS) + LOW_BITS) | differences | LOW_BITS);
      if (found != 0) {
        long ordered = in.order() == ByteOrder.BIG_ENDIAN ? Long.reverseBytes(found) : found;
        return at + Long.numberOfTrailingZeros(ordered) / Byte.SIZE;
      }
    }
    // The last few positions are all candidates.
    return at <= lastStart ? at : -1;
  }
}
