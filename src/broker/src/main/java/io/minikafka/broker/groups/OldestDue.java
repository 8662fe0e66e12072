package io.minikafka.broker.groups;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.DeliveredRange;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The first unfinished record that is not waiting for a planned retry. Lag in time is the age of
 * this record, so that a share group's retry delays do not look like lag.
 *
 * @param delayedMs the retry delays that the record has already waited for, which are subtracted
 *     from its age
 */
record OldestDue(long offset, long delayedMs) {
  static OldestDue find(
      long from, List<DeliveredRange> deliveries, GroupConfig config, long nowMs) {
    long offset = from;
    for (DeliveredRange range : deliveries) {
      if (range.first() > offset) {
        break;
      }
      if (range.end() > offset && isDue(range, config, nowMs)) {
        int delays = range.awaitsRetry() ? range.count() : range.count() - 1;
        return new OldestDue(
            offset, IntStream.rangeClosed(1, delays).mapToLong(config::shareRetryDelayMs).sum());
      }
      offset = Math.max(offset, range.end());
    }
    return new OldestDue(offset, 0);
  }

  private static boolean isDue(DeliveredRange range, GroupConfig config, long nowMs) {
    return range.awaitsRetry()
        ? nowMs >= range.releasedAtMs() + config.shareRetryDelayMs(range.count())
        : range.count() != DeliveredRange.FINISHED;
  }
}
