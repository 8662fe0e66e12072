package io.minikafka.broker.deadletter;

import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.result.GroupNews;
import io.minikafka.security.Access;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts the records that share groups have dropped, and keeps the latest offsets. Any thread. */
public final class DroppedRecords {
  /** For each reason, so that routine rejections do not displace the other drops. */
  private static final int MAX_RANGES = 200;

  /** Consecutive offsets that were dropped together. */
  public record Drop(String group, String topic, int partition, DeliveredRange range, Instant at) {}

  private final Map<Failure, Deque<Drop>> latest = new EnumMap<>(Failure.class);
  private final Map<Failure, Long> counts = new EnumMap<>(Failure.class);

  synchronized void add(GroupNews.Dropped dropped, Instant at) {
    for (DeliveredRange range : dropped.ranges()) {
      counts.merge(range.failure(), range.length(), Long::sum);
      Deque<Drop> drops = latest.computeIfAbsent(range.failure(), _ -> new ArrayDeque<>());
      drops.add(
          new Drop(dropped.group(), dropped.topic(), dropped.partition().partition(), range, at));
      if (drops.size() > MAX_RANGES) {
        drops.remove();
      }
    }
  }

  synchronized long count(Failure reason) {
    return counts.getOrDefault(reason, 0L);
  }

  /** Oldest first. */
  synchronized List<Drop> of(String group, Access access) {
    return latest.values().stream()
        .flatMap(Deque::stream)
        .filter(drop -> drop.group.equals(group) && access.seesTopic(drop.topic))
        .sorted(Comparator.comparing(Drop::at))
        .toList();
  }
}
