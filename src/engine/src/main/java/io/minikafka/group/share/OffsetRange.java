package io.minikafka.group.share;

import java.util.Collection;

/** The offsets from {@code first} up to, but not including, {@code end}. */
public record OffsetRange(long first, long end) {
  static final OffsetRange ALL = new OffsetRange(0, Long.MAX_VALUE);

  static OffsetRange of(long offset) {
    return new OffsetRange(offset, offset + 1);
  }

  /** Its first offsets, at most this many. */
  OffsetRange limit(int count) {
    return new OffsetRange(first, Math.min(end, first + count));
  }

  /** The smallest range that contains all of these. */
  static OffsetRange spanning(Collection<OffsetRange> ranges) {
    return new OffsetRange(
        ranges.stream().mapToLong(OffsetRange::first).min().orElse(0),
        ranges.stream().mapToLong(OffsetRange::end).max().orElse(0));
  }
}
