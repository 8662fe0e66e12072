package io.minikafka.group.share;

import io.minikafka.group.record.FailedRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** The offsets from {@code first} up to, but not including, {@code end}. */
public record OffsetRange(long first, long end) {

  static OffsetRange of(long offset) {
    return new OffsetRange(offset, offset + 1);
  }

  static OffsetRange of(FailedRange range) {
    return new OffsetRange(range.first(), range.end());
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

  /**
   * Returns the ranges without the offsets, and reports what it removed. Both must be ascending.
   */
  public static List<FailedRange> subtract(
      List<FailedRange> ranges, List<OffsetRange> offsets, Consumer<FailedRange> removed) {
    List<FailedRange> kept = new ArrayList<>();
    int next = 0;
    for (FailedRange range : ranges) {
      while (next < offsets.size() && offsets.get(next).end <= range.first()) {
        next++;
      }
      long from = 0;
      for (int i = next; i < offsets.size() && offsets.get(i).first < range.end(); i++) {
        range.within(from, offsets.get(i).first).ifPresent(kept::add);
        from = offsets.get(i).end;
        range.within(offsets.get(i).first, from).ifPresent(removed);
      }
      range.within(from, Long.MAX_VALUE).ifPresent(kept::add);
    }
    return kept;
  }
}
