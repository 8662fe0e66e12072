package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.partition.Partition;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the positions of one native connection that are in a lost history. A native fetch has the
 * log epoch of the client's last batch. Any thread.
 */
final class NativeDivergence {
  /** The leader epoch in which each partition has passed. */
  private final Map<PartitionId, Integer> passed = new ConcurrentHashMap<>();

  /** Where the history that the client has read diverges, if that is before its offset. */
  OptionalLong find(LeaderEpochs epochs, Partition partition, long offset, int lastEpoch) {
    PartitionId id = partition.id();
    long end = epochs.endOfLogEpoch(id, lastEpoch);
    // Gaps have no epoch, so a reader can pass the end and still send an older one.
    if (end == Long.MAX_VALUE || Objects.equals(passed.get(id), epochs.current(id))) {
      return OptionalLong.empty();
    }
    if (lastEpoch > 0 && offset > end && !hasOnlyGaps(partition, end, offset)) {
      return OptionalLong.of(end);
    }
    passed.put(id, epochs.current(id));
    return OptionalLong.empty();
  }

  private static boolean hasOnlyGaps(Partition partition, long from, long to) {
    // The gap of a loss covers the positions of those who have read the lost records.
    return to > partition.writtenGapEnd()
        && to <= partition.lastStableOffset()
        && partition.transactionIndex().committedRecordsEnd() <= from;
  }
}
