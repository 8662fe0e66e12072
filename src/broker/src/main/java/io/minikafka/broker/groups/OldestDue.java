package io.minikafka.broker.groups;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.share.RetryDelay;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The first unfinished record that is not waiting for a planned retry. Lag in time is the age of
 * this record, so that a share group's retry delays do not look like lag.
 *
 * @param delayedMs the retry delays that the record has already waited for, which are subtracted
 *     from its age
 * @param snoozedUntilMs the end of its snooze, from which its age counts; 0 without one
 */
record OldestDue(long offset, long delayedMs, long snoozedUntilMs) {
  static OldestDue find(
      long from, List<DeliveredRange> deliveries, GroupConfig config, long nowMs) {
    var delay = new RetryDelay(config, nowMs);
    long offset = from;
    for (DeliveredRange range : deliveries) {
      if (range.first() > offset) {
        break;
      }
      if (range.end() > offset && isDue(range, delay)) {
        int delays = range.awaitsRetry() ? range.attempts() : range.count() - 1;
        return new OldestDue(
            offset,
            IntStream.rangeClosed(1, delays).mapToLong(config::shareRetryDelayMs).sum(),
            range.isSnoozed() ? delay.dueAtMs(range.attempts(), range.releasedAtMs()) : 0);
      }
      offset = Math.max(offset, range.end());
    }
    return new OldestDue(offset, 0, 0);
  }

  long ageMs(long appendTime, long nowMs) {
    return Math.max(0, nowMs - Math.max(appendTime + delayedMs, snoozedUntilMs));
  }

  private static boolean isDue(DeliveredRange range, RetryDelay delay) {
    return range.awaitsRetry()
        ? delay.leftMs(range.attempts(), range.releasedAtMs()) == 0
        : range.count() != DeliveredRange.FINISHED;
  }
}
