package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Deadlines;
import io.minikafka.group.EventContext;
import io.minikafka.group.Timed;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The locks on the records that the members of one group have acquired and not yet acknowledged.
 */
final class RecordLocks extends Timed {
  private static final int PARTITION_BYTES = 120;
  private static final int RANGE_BYTES = 90;

  record Lock(Worker worker, long deadlineMs, SendState send) {
    Lock until(long atMs) {
      return new Lock(worker, atMs, send);
    }
  }

  record LockedRange(long first, long end, Lock lock) {}

  private final ShareGroup group;
  private final Deadlines deadlines;

  /** Each list is ascending and not empty. */
  private final Map<PartitionId, List<LockedRange>> byPartition = new LinkedHashMap<>();

  private long bytes;

  RecordLocks(ShareGroup group, Deadlines deadlines) {
    this.group = group;
    this.deadlines = deadlines;
  }

  static long bytes(List<LockedRange> ranges) {
    long bytes = ranges.isEmpty() ? 0 : PARTITION_BYTES;
    for (LockedRange range : ranges) {
      bytes += RANGE_BYTES + range.lock.worker.tokenBytes();
    }
    return bytes;
  }

  long bytes() {
    return bytes;
  }

  List<LockedRange> of(PartitionId partition) {
    return byPartition.getOrDefault(partition, List.of());
  }

  void put(PartitionId partition, List<LockedRange> ranges) {
    bytes += bytes(ranges) - bytes(of(partition));
    if (ranges.isEmpty()) {
      byPartition.remove(partition);
    } else {
      byPartition.put(partition, ranges);
    }
    if (byPartition.isEmpty()) {
      deadlines.forget(this);
    } else {
      deadlines.watch(this);
    }
  }

  void removeIf(Predicate<PartitionId> which) {
    byPartition.keySet().stream().filter(which).toList().forEach(id -> put(id, List.of()));
  }

  /** The partitions that have a matching lock. */
  List<PartitionId> partitionsWith(Predicate<Lock> which) {
    return byPartition.keySet().stream()
        .filter(id -> of(id).stream().map(LockedRange::lock).anyMatch(which))
        .toList();
  }

  Stream<Worker> holders() {
    return byPartition.values().stream().flatMap(List::stream).map(range -> range.lock.worker);
  }

  Map<PartitionId, Long> counts() {
    Map<PartitionId, Long> counts = new HashMap<>();
    byPartition.forEach((id, ranges) ->
        counts.put(id, ranges.stream().mapToLong(one -> one.end - one.first).sum()));
    return counts;
  }

  Map<String, Set<PartitionId>> partitionsByMember() {
    Map<String, Set<PartitionId>> partitions = new HashMap<>();
    for (PartitionId id : byPartition.keySet()) {
      for (LockedRange range : of(id)) {
        partitions.computeIfAbsent(range.lock.worker.member(), _ -> new LinkedHashSet<>()).add(id);
      }
    }
    return partitions;
  }

  void extend(long byMs) {
    replace(lock -> lock.until(lock.deadlineMs + byMs));
  }

  private void replace(UnaryOperator<Lock> change) {
    byPartition.replaceAll((_, ranges) ->
        ranges.stream()
            .map(one -> new LockedRange(one.first, one.end, change.apply(one.lock)))
            .toList());
  }

  @Override
  protected long wakeAtMs() {
    long nextMs = Long.MAX_VALUE;
    for (List<LockedRange> ranges : byPartition.values()) {
      for (LockedRange range : ranges) {
        nextMs = Math.min(nextMs, range.lock.deadlineMs);
      }
    }
    return nextMs;
  }

  @Override
  protected void expire(EventContext context) {
    // A lock's timeout counts from when the records were sent. If the broker delayed the response,
    // extend the lock, provided that its member is still in the group.
    int lockMs = context.table.config(group.name).shareLockMs();
    replace(lock ->
        lock.deadlineMs <= context.nowMs && group.member(lock.worker.member()) != null
            ? lock.until(lock.send.lockStartMs(context.nowMs) + lockMs)
            : lock);
    new DeliveryRules(context, group).release(lock -> lock.deadlineMs <= context.nowMs);
    deadlines.watch(this);
  }
}
