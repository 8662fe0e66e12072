package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Deadlines;
import io.minikafka.group.EventContext;
import io.minikafka.group.Timed;
import io.minikafka.group.record.DeliveredRange.Claim;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks on the records that the members of one group have acquired and not yet acknowledged.
 */
final class RecordLocks extends Timed {
  private static final int PARTITION_BYTES = 180;
  private static final int RANGE_BYTES = 130;

  /**
   * @param sinceMs the wall clock time at which the worker took the records
   * @param durationMs the lock duration at that time, by which the worker times its renewals
   * @param claim what is stored of the lock; null if a restart ends it
   */
  record Lock(
      Worker worker,
      long sinceMs,
      int durationMs,
      long deadlineMs,
      SendState send,
      @Nullable Claim claim) {
    Lock until(long atMs) {
      return new Lock(worker, sinceMs, durationMs, atMs, send, claim);
    }

    /**
     * Lasts the longer of the two durations, because the worker does not know of a shorter one yet.
     * It keeps the claim, so that a renewal writes nothing.
     */
    Lock renewedAs(Lock next) {
      long untilMs = next.deadlineMs + Math.max(0, durationMs - next.durationMs);
      return new Lock(
          next.worker, sinceMs, durationMs, untilMs, next.send, claim == null ? next.claim : claim);
    }
  }

  /** It lies within one stored range, and therefore within one page. */
  record LockedRange(long first, long end, Lock lock) {}

  /** The locks of one partition; at least one. */
  private static final class Held {
    final NavigableMap<Long, LockedRange> byFirst = new TreeMap<>();
    long count;
  }

  private final ShareGroup group;
  private final Deadlines deadlines;
  private final Map<PartitionId, Held> byPartition = new LinkedHashMap<>();
  private long bytes;

  /** No lock ends before this time. Only {@link #expire} looks at all locks to raise it. */
  private long earliestDeadlineMs = Long.MAX_VALUE;

  RecordLocks(ShareGroup group, Deadlines deadlines) {
    this.group = group;
    this.deadlines = deadlines;
  }

  private static long bytes(List<LockedRange> ranges) {
    long bytes = 0;
    for (LockedRange range : ranges) {
      bytes += RANGE_BYTES + range.lock.worker.tokenBytes();
    }
    return bytes;
  }

  long bytes() {
    return bytes + (long) PARTITION_BYTES * byPartition.size();
  }

  static long count(List<LockedRange> ranges) {
    long count = 0;
    for (LockedRange range : ranges) {
      count += range.end - range.first;
    }
    return count;
  }

  /** The number of locked records. */
  long count(PartitionId partition) {
    Held held = byPartition.get(partition);
    return held == null ? 0 : held.count;
  }

  /** The ranges that begin at the offsets from {@code first} to before {@code end}. */
  List<LockedRange> within(PartitionId partition, long first, long end) {
    Held held = byPartition.get(partition);
    List<LockedRange> ranges = new ArrayList<>();
    if (held != null) {
      // A copy constructor would walk the view twice, the first time for its size.
      held.byFirst.subMap(first, end).forEach((_, range) -> ranges.add(range));
    }
    return ranges;
  }

  List<LockedRange> matching(PartitionId partition, Predicate<Lock> which) {
    return ranges(partition).filter(range -> which.test(range.lock)).toList();
  }

  /** The change in memory use that {@link #replace} would cause, or a little more. */
  long growth(PartitionId partition, long first, long end, List<LockedRange> ranges) {
    boolean isFirst = !ranges.isEmpty() && !byPartition.containsKey(partition);
    return bytes(ranges) - bytes(within(partition, first, end)) + (isFirst ? PARTITION_BYTES : 0);
  }

  /** Replaces the ranges {@link #within} these offsets. */
  void replace(PartitionId partition, long first, long end, List<LockedRange> ranges) {
    List<LockedRange> old = within(partition, first, end);
    // Most changes affect one lock among many, so leave the equal ones at both ends alone.
    int head = commonPrefix(old, ranges);
    List<LockedRange> removed = old.subList(head, old.size()).reversed();
    List<LockedRange> added = ranges.subList(head, ranges.size()).reversed();
    int tail = commonPrefix(removed, added);
    if (tail < removed.size() || tail < added.size()) {
      swap(partition, removed.subList(tail, removed.size()), added.subList(tail, added.size()));
    }
  }

  private static int commonPrefix(List<LockedRange> one, List<LockedRange> other) {
    int length = 0;
    while (length < Math.min(one.size(), other.size())
        && one.get(length).equals(other.get(length))) {
      length++;
    }
    return length;
  }

  private void swap(PartitionId partition, List<LockedRange> old, List<LockedRange> ranges) {
    Held held = byPartition.computeIfAbsent(partition, _ -> new Held());
    old.forEach(range -> held.byFirst.remove(range.first));
    for (LockedRange range : ranges) {
      held.byFirst.put(range.first, range);
      earliestDeadlineMs = Math.min(earliestDeadlineMs, range.lock.deadlineMs);
    }
    held.count += count(ranges) - count(old);
    bytes += bytes(ranges) - bytes(old);
    if (held.byFirst.isEmpty()) {
      byPartition.remove(partition);
    }
    if (byPartition.isEmpty()) {
      earliestDeadlineMs = Long.MAX_VALUE;
      deadlines.forget(this);
    } else {
      deadlines.watch(this);
    }
  }

  void removeIf(Predicate<PartitionId> which) {
    partitions().stream().filter(which).forEach(id -> replace(id, 0, Long.MAX_VALUE, List.of()));
  }

  /** The partitions that have a lock. */
  List<PartitionId> partitions() {
    return List.copyOf(byPartition.keySet());
  }

  private Stream<LockedRange> ranges(PartitionId partition) {
    Held held = byPartition.get(partition);
    return held == null ? Stream.empty() : held.byFirst.values().stream();
  }

  private Stream<Lock> all() {
    return byPartition.keySet().stream().flatMap(this::ranges).map(LockedRange::lock);
  }

  Stream<Worker> holders() {
    return all().map(Lock::worker);
  }

  Map<PartitionId, Long> counts() {
    Map<PartitionId, Long> counts = new HashMap<>();
    byPartition.forEach((id, held) -> counts.put(id, held.count));
    return counts;
  }

  Map<String, Set<PartitionId>> partitionsByMember() {
    Map<String, Set<PartitionId>> partitions = new HashMap<>();
    byPartition.forEach((id, held) -> {
      for (LockedRange range : held.byFirst.values()) {
        partitions.computeIfAbsent(range.lock.worker.member(), _ -> new LinkedHashSet<>()).add(id);
      }
    });
    return partitions;
  }

  void extend(long byMs) {
    moveDeadlines(lock -> lock.deadlineMs + byMs);
  }

  private void moveDeadlines(ToLongFunction<Lock> deadline) {
    for (Held held : byPartition.values()) {
      held.byFirst.replaceAll((_, old) -> {
        long atMs = deadline.applyAsLong(old.lock);
        return atMs == old.lock.deadlineMs
            ? old
            : new LockedRange(old.first, old.end, old.lock.until(atMs));
      });
    }
  }

  @Override
  protected long wakeAtMs() {
    return earliestDeadlineMs;
  }

  @Override
  protected void expire(EventContext context) {
    // A lock's timeout counts from when the records were sent. If the broker delayed the response,
    // extend the lock, provided that its member is still in the group.
    int lockMs = context.table.config(group.name).shareLockMs();
    moveDeadlines(lock ->
        lock.deadlineMs <= context.nowMs && group.member(lock.worker.member()) != null
            ? lock.send.lockStartMs(context.nowMs) + Math.max(lock.durationMs, lockMs)
            : lock.deadlineMs);
    new DeliveryRules(context, group).release(lock -> lock.deadlineMs <= context.nowMs);
    earliestDeadlineMs = all().mapToLong(Lock::deadlineMs).min().orElse(Long.MAX_VALUE);
    deadlines.watch(this);
  }
}
