package io.minikafka.group.record;

import io.minikafka.group.record.DeliveredRange.Failure;
import java.util.Optional;

/**
 * Consecutive offsets that failed for the same reason in a share group without a dead-letter topic.
 *
 * @param end exclusive
 * @param atMs the wall clock time of the latest of these failures
 */
public record FailedRange(long first, long end, Failure reason, long atMs) {
  public long length() {
    return end - first;
  }

  /** The part from {@code from} to before {@code to}, if there is one. */
  public Optional<FailedRange> within(long from, long to) {
    return Math.max(first, from) < Math.min(end, to)
        ? Optional.of(new FailedRange(Math.max(first, from), Math.min(end, to), reason, atMs))
        : Optional.empty();
  }
}
