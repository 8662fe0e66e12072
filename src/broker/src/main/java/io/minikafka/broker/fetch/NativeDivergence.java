package io.minikafka.broker.fetch;

import io.minikafka.PartitionId;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.partition.Partition;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects that a native client has read records that the log has since lost. Each native fetch
 * carries the log epoch of the client's last batch. The log epoch is a counter that increases when
 * the log is opened or truncated. Each connection has one instance. Thread-safe.
 */
final class NativeDivergence {
  /** The leader epoch in which each partition last passed this check. */
  private final Map<PartitionId, Integer> passed = new ConcurrentHashMap<>();

  /**
   * Returns the offset at which the client's history diverges from the log, if that is before
   * {@code offset}.
   */
  OptionalLong find(LeaderEpochs epochs, Partition partition, long offset, int lastEpoch) {
    PartitionId id = partition.id();
    long end = epochs.endOfLogEpoch(id, lastEpoch);
    // Gaps (offsets without records) have no epoch. A client that has read only gaps since its
    // epoch ended still sends that epoch, but has not diverged.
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
    // After a data loss, the broker writes a gap over the lost offsets. A client positioned in that
    // gap has read lost records, so that client has diverged.
    return to > partition.writtenGapEnd()
        && to <= partition.lastStableOffset()
        && partition.transactionIndex().committedRecordsEnd() <= from;
  }
}
