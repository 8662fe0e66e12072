package io.minikafka.broker.deadletter;

import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.result.GroupNews;
import io.minikafka.security.acl.Access;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the records that share groups have dropped. It also keeps the latest offsets that were
 * deleted unfinished; the groups themselves store the others. Any thread.
 */
public final class DroppedRecords {
  private static final int MAX_RANGES = 200;

  /** Consecutive offsets that were dropped for the same reason. */
  public record Drop(
      String group, String topic, int partition, long first, long end, Failure reason, Instant at) {
    public boolean canBeSentBack() {
      return reason != Failure.DELETED;
    }
  }

  private final Deque<Drop> deleted = new ArrayDeque<>();
  private final Map<Failure, Long> counts = new EnumMap<>(Failure.class);

  synchronized void add(GroupNews.Dropped dropped, Instant at) {
    for (DeliveredRange range : dropped.ranges()) {
      // Alerts on the published label "exhausted" must still fire for expired locks.
      Failure label = range.failure() == Failure.EXPIRED ? Failure.EXHAUSTED : range.failure();
      counts.merge(label, range.length(), Long::sum);
      if (range.failure() == Failure.DELETED) {
        deleted.add(
            new Drop(
                dropped.group(),
                dropped.topic(),
                dropped.partition().partition(),
                range.first(),
                range.end(),
                range.failure(),
                at));
      }
      if (deleted.size() > MAX_RANGES) {
        deleted.remove();
      }
    }
  }

  synchronized long count(Failure reason) {
    return counts.getOrDefault(reason, 0L);
  }

  synchronized List<Drop> deleted(String group, Access access) {
    return deleted.stream()
        .filter(drop -> drop.group.equals(group) && access.seesTopic(drop.topic))
        .toList();
  }
}
