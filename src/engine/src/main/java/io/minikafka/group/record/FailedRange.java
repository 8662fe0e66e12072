package io.minikafka.group.record;

import io.minikafka.group.record.DeliveredRange.Failure;
import java.util.List;
import java.util.Optional;

/**
 * Consecutive offsets of records that failed in a share group, or of their dead letters.
 *
 * @param end exclusive
 * @param atMs the wall clock time of the latest of these failures
 * @param attempts the deliveries of each record; 0 if unknown
 */
public record FailedRange(long first, long end, Failure reason, long atMs, int attempts) {
  public long length() {
    return end - first;
  }

  /** The part from {@code from} to before {@code to}, if there is one. */
  public Optional<FailedRange> within(long from, long to) {
    return Math.max(first, from) < Math.min(end, to)
        ? Optional.of(
            new FailedRange(Math.max(first, from), Math.min(end, to), reason, atMs, attempts))
        : Optional.empty();
  }

  public static List<FailedRange> within(List<FailedRange> ranges, long from, long to) {
    return ranges.stream().flatMap(range -> range.within(from, to).stream()).toList();
  }

  public static long count(List<FailedRange> ranges) {
    return ranges.stream().mapToLong(FailedRange::length).sum();
  }

  /** 0 if there are no ranges. */
  public static long newestMs(List<FailedRange> ranges) {
    return ranges.stream().mapToLong(FailedRange::atMs).max().orElse(0);
  }
}
