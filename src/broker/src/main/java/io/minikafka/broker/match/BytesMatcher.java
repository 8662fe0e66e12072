package io.minikafka.broker.match;

import java.nio.ByteBuffer;

/** Finds a byte sequence in place. Immutable. */
final class BytesMatcher implements FieldMatcher {
  private final byte[] pattern;
  private final boolean whole;
  private final BytePrefilter prefilter;

  BytesMatcher(byte[] pattern, boolean whole) {
    this.pattern = pattern;
    this.whole = whole;
    this.prefilter = new BytePrefilter(pattern, new byte[pattern.length]);
  }

  @Override
  public boolean matches(ByteBuffer in, int at, int length) {
    if (whole) {
      return length == pattern.length && matchesAt(in, at);
    }
    int end = at + length;
    for (int i = prefilter.next(in, at, end); i >= 0; i = prefilter.next(in, i + 1, end)) {
      if (matchesAt(in, i)) {
        return true;
      }
    }
    return false;
  }

  private boolean matchesAt(ByteBuffer in, int at) {
    for (int i = 0; i < pattern.length; i++) {
      if (in.get(at + i) != pattern[i]) {
        return false;
      }
    }
    return true;
  }
}
