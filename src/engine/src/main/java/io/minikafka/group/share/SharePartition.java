package io.minikafka.group.share;

import io.minikafka.group.PagedCommit.Window;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.JobState.AwaitingLetter;
import io.minikafka.group.share.JobState.Ended;
import io.minikafka.group.share.JobState.Queued;
import io.minikafka.group.share.JobState.Retrying;
import io.minikafka.group.share.JobState.Running;
import io.minikafka.group.share.JobState.Waiting;
import io.minikafka.group.share.RecordLocks.Lock;
import io.minikafka.group.share.RecordLocks.LockedRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The delivery state of one partition in a share group. Workers finish records in any order, so one
 * offset cannot describe the group's progress. The state is therefore a start offset, below which
 * all records are finished, and the delivery counts and locks of the ranges after it.
 *
 * <p>For example, a group without a retry delay starts at offset 100. Worker A acquires 100-104,
 * and worker B acquires 105-109. B accepts its records, while A accepts 100-101 and releases 102.
 * The start offset is now 102:
 *
 * <pre>{@code
 * Offsets  Deliveries  State
 * 102      1           waiting
 * 103-104  1           running, locked by A
 * 105-109              finished
 * 110-     0           waiting
 * }</pre>
 *
 * <p>A delivery is counted when the record is acquired. A Kafka worker's lock is not stored, so
 * ending it does not in itself need a write. A record that waits for a retry or for its dead letter
 * does not count as in flight. {@link JobState} lists the states and their transitions.
 *
 * <p>An instance is a working copy of a few pages, and ignores all other offsets. The caller stores
 * the result or discards it, which makes each change atomic.
 */
final class SharePartition {
  /**
   * A fetch reads all its ranges in a partition with one read, which includes the offsets between
   * them. {@link #acquire} therefore stops once it has skipped more than this many.
   */
  static final int MAX_SKIPPED_OFFSETS = 1000;

  /** Consecutive offsets in the same state. */
  record Run(long first, long end, JobState state) {
    boolean isNew() {
      return state.equals(Waiting.NEW);
    }
  }

  final Window window;

  /** The states by offset. Each applies from its key up to the next key, or the window's end. */
  private final NavigableMap<Long, JobState> states = new TreeMap<>();

  /** The result of {@link #runs}, until the states change. One fetch reads it many times. */
  private @Nullable List<Run> cachedRuns;

  private final List<DeliveredRange> acquired = new ArrayList<>();
  private final List<OffsetRange> exhausted = new ArrayList<>();
  private final List<DeliveredRange> dropped = new ArrayList<>();
  private final GroupConfig config;
  private final RetryDelay delay;
  private final int deliveryLimit;

  /** The partition's lock limit, less the locks outside the window. */
  private final long maxLocks;

  /**
   * @param locks those in the window
   * @param lockCount the number of locked records in the whole partition
   */
  SharePartition(
      Window window, List<LockedRange> locks, long lockCount, GroupConfig config, long wallMs) {
    this.window = window;
    this.config = config;
    this.delay = new RetryDelay(config, wallMs);
    this.deliveryLimit = config.shareDeliveryLimit();
    this.maxLocks = config.shareMaxRecordLocks() - lockCount + RecordLocks.count(locks);
    states.put(window.start, Waiting.NEW);
    Deque<LockedRange> unplaced = new ArrayDeque<>(locks);
    window.ranges().forEach(range -> load(range, unplaced));
  }

  /**
   * Adds the next stored range with its locks, and removes those from {@code locks}. A truncation
   * of the log removes ranges, so a lock outside all ranges is dropped.
   */
  private void load(DeliveredRange range, Deque<LockedRange> locks) {
    JobState stored = JobState.of(range, delay);
    states.put(range.first(), stored);
    while (!locks.isEmpty() && locks.getFirst().first() < range.end()) {
      LockedRange locked = locks.getFirst();
      if (locked.end() > range.first()) {
        states.put(
            Math.max(locked.first(), range.first()),
            new Running(range.count(), locked.lock(), range.isPurged()));
        states.put(Math.min(locked.end(), range.end()), stored);
      }
      if (locked.end() > range.end()) {
        break;
      }
      locks.removeFirst();
    }
    states.put(range.end(), Waiting.NEW);
  }

  /** Applies all acknowledgements, or returns why this copy must be discarded. */
  Optional<String> acknowledge(List<Acknowledgement> acknowledgements, Lock renewed) {
    for (Acknowledgement one : acknowledgements) {
      // As in Kafka, offsets below the start are ignored: they are never delivered again.
      for (Map.Entry<Long, JobState> entry : slice(one.first(), one.end()).entrySet()) {
        if (!(entry.getValue() instanceof Running running
            && renewed.worker().mayAcknowledgeFor(running.lock().worker()))) {
          return Optional.of(
              "The member does not hold offset %d. Its lock may have expired."
                  .formatted(entry.getKey()));
        }
        entry.setValue(running.acknowledge(one, renewed, delay));
      }
    }
    return Optional.empty();
  }

  /** The job at this offset, if it is locked. */
  Optional<Running> running(long offset) {
    Map.Entry<Long, JobState> entry = states.floorEntry(offset);
    return entry != null && entry.getValue() instanceof Running running
        ? Optional.of(running)
        : Optional.empty();
  }

  /** Releases the matching locks. If the records were never sent, their delivery does not count. */
  void release(Predicate<Lock> which) {
    update(
        0,
        window.end,
        old ->
            old instanceof Running running && which.test(running.lock())
                ? running.loseLock(delay)
                : old);
  }

  /** Unlocks the worker's records that the response left out. Their delivery does not count. */
  void unsend(OffsetRange range, Worker worker) {
    update(
        range.first(),
        range.end(),
        old ->
            old instanceof Running running && old.isLockedBy(worker) ? running.undoAttempt() : old);
  }

  /** Finishes offsets that have no record, except those that another worker will acknowledge. */
  void skip(OffsetRange range, Worker worker) {
    update(
        range.first(),
        range.end(),
        old -> old instanceof Queued || old.isLockedBy(worker) ? Ended.STATE : old);
  }

  /**
   * Fails the records below the log start, except locked ones, which their workers may still
   * accept.
   */
  void failBelow(long logStart) {
    if (logStart > start()) {
      update(0, logStart, old -> old instanceof Queued ? old.fail(Failure.DELETED) : old);
    }
  }

  /**
   * Fails the records that have reached the delivery limit, and drops the failed records that get
   * no dead letter.
   */
  void applyFailures() {
    applyFailures(Failure.EXHAUSTED);
  }

  void applyFailures(Failure atLimit) {
    for (Run run : runs()) {
      boolean isExhausted = run.state instanceof Queued && run.state.attempts() >= deliveryLimit;
      JobState state = isExhausted ? run.state.fail(atLimit) : run.state;
      if (isExhausted) {
        exhausted.add(new OffsetRange(run.first, run.end));
        update(run.first, run.end, _ -> state);
      }
      // Records that were deleted before their first delivery get no dead letter. Such a backlog
      // can have millions of offsets, and nothing is left to copy.
      if (state instanceof AwaitingLetter
          && (state.attempts() == 0 || config.deadLetterTopic().isEmpty())) {
        dropped.add(state.toRange(run.first, run.end));
        update(run.first, run.end, _ -> Ended.STATE);
      }
    }
  }

  /** Finishes records whose dead letters are durable, unless a reset has queued them again. */
  void finishFailed(OffsetRange range) {
    update(range.first(), range.end(), old -> old instanceof AwaitingLetter ? Ended.STATE : old);
  }

  /** Finishes the queued records below {@code end}, and keeps the locked ones from a retry. */
  void purge(long end) {
    update(0, end, JobState::purge);
  }

  /** Gives the finished records all their attempts again. Any other record is left as it is. */
  void reopen(long first, long end) {
    if (first < states.firstKey() && first >= window.first) {
      states.put(first, Ended.STATE);
    }
    update(first, end, old -> old instanceof Ended ? Waiting.NEW : old);
  }

  /**
   * The lowest offset that is available, or that an ordered queue must wait for. See {@link
   * #acquire} for the parameters.
   */
  OptionalLong firstAvailable(long from, boolean takesNew) {
    for (Run run : runs()) {
      boolean isAvailable = run.state instanceof Waiting && (takesNew || !run.isNew());
      if (run.end > from && (isAvailable || blocksLater(run))) {
        return OptionalLong.of(Math.max(from, run.first));
      }
    }
    return OptionalLong.empty();
  }

  private boolean blocksLater(Run run) {
    return run.state instanceof Retrying && config.shareOrdered();
  }

  /** The time until the first retry delay ends; empty if no record is retrying. */
  OptionalLong nextRetryInMs() {
    long inMs = Long.MAX_VALUE;
    for (JobState state : states.values()) {
      if (state instanceof Retrying(int attempts, long releasedAtMs)) {
        inMs = Math.min(inMs, delay.leftMs(attempts, releasedAtMs));
      }
    }
    return inMs == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(inMs);
  }

  /**
   * Locks the lowest available jobs among these offsets. Unlike in Kafka, finished records do not
   * count against the lock limit, so one slow record does not stop the partition.
   *
   * <p>A Kafka client gets {@linkplain #isSuspect suspect} jobs alone. An HTTP worker gets as few
   * of them, and other jobs for its remaining slots.
   *
   * @param takesNew false to acquire only records that were delivered before
   */
  void acquire(Lock lock, OffsetRange offsets, int maxRecords, boolean takesNew) {
    boolean isHttp = lock.worker().hasToken();

    // The lock limit also applies to retries, because more of them than it allows can become due
    // together.
    long wanted = Math.clamp(maxLocks - count(Running.class::isInstance), 0, maxRecords);
    long spaceForNew = isHttp ? wanted : maxLocks - countInFlight();
    long free = takesNew ? spaceForNew : 0;
    long skipped = 0;
    for (Run run : runs()) {
      if (wanted == 0
          || run.first >= offsets.end()
          || skipped > MAX_SKIPPED_OFFSETS
          || blocksLater(run)) {
        break;
      }
      long first = Math.max(run.first, offsets.first());
      long length = Math.max(0, Math.min(run.end, offsets.end()) - first);
      long taken = 0;
      if (length > 0 && run.state instanceof Waiting waiting) {
        boolean isSuspect = isSuspect(waiting.attempts());
        long allowed = run.isNew() ? Math.clamp(free, 0, length) : length;
        if (isSuspect) {
          allowed = acquired.isEmpty() ? suspectLength(waiting.attempts(), length) : 0;
        }
        taken = Math.min(wanted, allowed);
        if (taken > 0) {
          start(first, taken, waiting.take(lock));
        }
        if (isSuspect && !isHttp) {
          break;
        }
      }
      wanted -= taken;
      free -= run.isNew() ? taken : 0;
      skipped += acquired.isEmpty() ? 0 : length - taken;
    }
  }

  boolean hasAcquiredSuspects() {
    return !acquired.isEmpty() && isSuspect(acquired.getFirst().count() - 1);
  }

  /** Whether retries were acquired first, but are fewer than the worker wants. */
  boolean retriesLeaveSlots(int wanted) {
    long retries =
        acquired.stream()
            .takeWhile(range -> range.count() > 1)
            .mapToLong(DeliveredRange::length)
            .sum();
    return retries > 0 && retries < wanted;
  }

  /**
   * Extends the worker's lock on the offset just before {@code range} into that range. The
   * extension stops at the first record that was delivered before, or at the lock limit.
   *
   * @return the newly locked offsets, if any
   */
  Optional<OffsetRange> extendLock(OffsetRange range, Worker worker) {
    Lock lock = running(range.first() - 1).map(Running::lock).orElse(null);
    if (lock == null || !lock.worker().equals(worker)) {
      return Optional.empty();
    }
    long free = maxLocks - countInFlight();
    for (Run run : runs()) {
      if (run.first == range.first() && run.isNew() && free > 0) {
        long length = Math.min(free, Math.min(run.end, range.end()) - run.first);
        long end = start(run.first, length, Waiting.NEW.take(lock)).end();
        return Optional.of(new OffsetRange(run.first, end));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether records with this delivery count are suspected of crashing their workers. Such records
   * are delivered apart from others.
   */
  private boolean isSuspect(int count) {
    return count >= firstSuspectCount();
  }

  private int firstSuspectCount() {
    return Math.max(2, Math.ceilDiv(deliveryLimit, 2));
  }

  /**
   * How many records of a suspect range to deliver together. As in Kafka, the number is halved for
   * each further attempt, and the last attempt delivers a single record.
   */
  private long suspectLength(int count, long length) {
    return count == deliveryLimit - 1
        ? 1
        : Math.max(1, length >> (count - firstSuspectCount() + 1));
  }

  private DeliveredRange start(long first, long length, Running running) {
    var range = new DeliveredRange(first, first + length, running.attempts());
    update(range.first(), range.end(), _ -> running);
    acquired.add(range);
    return range;
  }

  /** Earlier pages have no retry that is due, because those are acquired first. */
  private long countInFlight() {
    return count(
        state -> state instanceof Running || (state instanceof Waiting && state.attempts() > 0));
  }

  private long count(Predicate<JobState> which) {
    long count = 0;
    for (Run run : runs()) {
      count += which.test(run.state) ? run.end - run.first : 0;
    }
    return count;
  }

  /** The window's start, unless {@link #reopen} has lowered it. */
  long start() {
    return states.firstKey();
  }

  /** The ranges to store from {@link #start} on. */
  List<DeliveredRange> deliveries() {
    List<DeliveredRange> ranges = new ArrayList<>();
    for (Run run : runs()) {
      if (!run.isNew()) {
        ranges.add(run.state.toRange(run.first, run.end));
      }
    }
    return DeliveredRange.merged(ranges);
  }

  List<LockedRange> locks() {
    List<LockedRange> ranges = new ArrayList<>();
    for (Run run : runs()) {
      if (run.state instanceof Running running) {
        ranges.add(new LockedRange(run.first, run.end, running.lock()));
      }
    }
    return ranges;
  }

  /** The offsets that were locked in this working copy. */
  List<DeliveredRange> acquired() {
    return acquired;
  }

  List<DeliveredRange> dropped() {
    return dropped;
  }

  /** The offsets that reached the delivery limit in this working copy. */
  List<OffsetRange> exhausted() {
    return exhausted;
  }

  /** The longest runs, in order. */
  List<Run> runs() {
    if (cachedRuns == null) {
      cachedRuns = findRuns();
    }
    return cachedRuns;
  }

  private List<Run> findRuns() {
    List<Run> runs = new ArrayList<>();
    long first = states.firstKey();
    JobState state = Objects.requireNonNull(states.get(first));
    for (Map.Entry<Long, JobState> next : states.entrySet()) {
      if (!next.getValue().equals(state)) {
        runs.add(new Run(first, next.getKey(), state));
        first = next.getKey();
        state = next.getValue();
      }
    }
    if (first < window.end) {
      runs.add(new Run(first, window.end, state));
    }
    return runs;
  }

  private void update(long first, long end, UnaryOperator<JobState> change) {
    slice(first, end).replaceAll((_, old) -> change.apply(old));
  }

  /** A live view of the states of exactly these offsets, as far as this copy has them. */
  private Map<Long, JobState> slice(long first, long end) {
    cachedRuns = null;
    long from = Math.min(first, window.end);
    long to = Math.min(end, window.end);
    split(from);
    split(to);
    return states.subMap(from, to);
  }

  private void split(long offset) {
    Map.Entry<Long, JobState> containing = states.floorEntry(offset);
    if (containing != null) {
      states.put(offset, containing.getValue());
    }
  }
}
