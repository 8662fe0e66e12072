package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds UTF-8 text in place, ignoring case in any script. The cases of most letters have the same
 * length and differ in a few bits, which the prefilter ignores. It looks for the longest run of
 * such letters, and only its candidates are decoded. Immutable.
 */
final class CaselessMatcher implements FieldMatcher {
  /** The code points that {@link #fold} changes. Only the first two planes have letter case. */
  private static final int[] UNFOLDED =
      IntStream.range(0, 0x20000).filter(c -> fold(c) != c).toArray();

  private final int[] folded;
  private final boolean whole;
  private final BytePrefilter prefilter;

  /** The number of code points before the run that the prefilter looks for. */
  private final int runStart;

  CaselessMatcher(String text, boolean whole) {
    this.folded = text.codePoints().map(CaselessMatcher::fold).toArray();
    this.whole = whole;
    var caseBits = new ByteArrayOutputStream();
    byte[] runBits = new byte[0];
    int start = 0;
    int count = 0;
    for (int i = 0, from = 0; i < folded.length; i++) {
      byte[] bits = caseBits(folded[i]);
      if (bits == null) {
        caseBits.reset();
        from = i + 1;
        continue;
      }
      caseBits.writeBytes(bits);
      if (i + 1 - from > count) {
        start = from;
        count = i + 1 - from;
        runBits = caseBits.toByteArray();
      }
    }
    this.runStart = start;
    this.prefilter = new BytePrefilter(new String(folded, start, count).getBytes(UTF_8), runBits);
  }

  /**
   * Maps all cases of a letter to one of them. Rare forms of common letters, such as the Kelvin
   * sign and the Church Slavonic variants, stay distinct: they would keep ordinary words from the
   * prefilter.
   */
  static int fold(int c) {
    if (c < 0x80) {
      return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
    }
    int lower = Character.toLowerCase(Character.toUpperCase(c));
    return lower < 0x80 || (c >= 0x1c80 && c <= 0x1c88) ? c : lower;
  }

  /** The bits in which the cases of a letter differ; null if their lengths differ. */
  private static byte @Nullable [] caseBits(int letter) {
    byte[] own = Character.toString(letter).getBytes(UTF_8);
    byte[] bits = new byte[own.length];
    for (int variant : Arrays.stream(UNFOLDED).filter(c -> fold(c) == letter).toArray()) {
      byte[] other = Character.toString(variant).getBytes(UTF_8);
      if (other.length != own.length) {
        return null;
      }
      for (int i = 0; i < own.length; i++) {
        bits[i] = (byte) (bits[i] | (own[i] ^ other[i]));
      }
    }
    return bits;
  }

  @Override
  public boolean matches(ByteBuffer in, int at, int length) {
    int end = at + length;
    if (whole) {
      return matchEnd(in, at, end) == end;
    }
    for (int i = prefilter.next(in, at, end); i >= 0; i = prefilter.next(in, i + 1, end)) {
      if (matchEnd(in, beforeRun(in, at, i), end) >= 0) {
        return true;
      }
    }
    return false;
  }

  private int beforeRun(ByteBuffer in, int fieldStart, int run) {
    int at = run;
    for (int left = runStart; left > 0 && at > fieldStart; ) {
      left -= isContinuation(in.get(--at)) ? 0 : 1;
    }
    return at;
  }

  /** The end of the match that starts at {@code from}; -1 if there is none. */
  private int matchEnd(ByteBuffer in, int from, int to) {
    int at = from;
    for (int wanted : folded) {
      if (at == to) {
        return -1;
      }
      int c = in.get(at++);
      if (c < 0) {
        int following = Integer.numberOfLeadingZeros(~c << 24) - 1;
        if (following < 1 || following > 3 || following > to - at) {
          return -1;
        }
        c &= 0x3f >> following;
        for (; following > 0; following--) {
          byte next = in.get(at++);
          if (!isContinuation(next)) {
            return -1;
          }
          c = c << 6 | (next & 0x3f);
        }
      }
      if (c != wanted && fold(c) != wanted) {
        return -1;
      }
    }
    return at;
  }

  private static boolean isContinuation(byte value) {
    return (value & 0xc0) == 0x80;
  }
}
