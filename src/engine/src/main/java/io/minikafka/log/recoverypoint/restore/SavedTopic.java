package io.minikafka.log.recoverypoint.restore;

import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.PointIndex;
import java.util.List;
import java.util.UUID;

/**
 * A topic in one recovery point. The counts are sums over its partitions.
 *
 * @param offsets those that a restore returns
 * @param expiredOffsets those before them, which have passed their retention since
 * @param problems how many of the point's problems concern this topic
 */
public record SavedTopic(
    HistoryEntry entry,
    UUID id,
    String name,
    int partitions,
    long offsets,
    long expiredOffsets,
    long endOffsets,
    int problems) {
  static SavedTopic of(HistoryEntry entry, PointIndex.Topic topic, String name, int problems) {
    List<PointIndex.Partition> all = topic.partitions();
    return new SavedTopic(
        entry,
        topic.id(),
        name,
        all.size(),
        all.stream().mapToLong(one -> one.end() - one.keptFrom()).sum(),
        all.stream().mapToLong(one -> one.keptFrom() - one.start()).sum(),
        all.stream().mapToLong(PointIndex.Partition::end).sum(),
        problems);
  }

  public long timeMs() {
    return entry.timeMs();
  }
}
