package io.minikafka.group.share;

import static io.minikafka.group.record.DeliveredRange.FINISHED;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.RecordLocks.Lock;
import io.minikafka.group.share.RecordLocks.LockedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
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
 * 102      1           available
 * 103-104  1           locked by A
 * 105-109              finished
 * 110-     0           available
 * }</pre>
 *
 * <p>A delivery is counted when the record is acquired. Locks are not stored, so ending a lock, by
 * a release or a crash, does not in itself need a write. A record that waits for a retry or for its
 * dead letter is not available, and does not count as in flight.
 *
 * <p>An instance is a working copy. The caller stores the result or discards it, which makes each
 * change atomic.
 */
final class SharePartition {
  /**
   * A fetch reads all its ranges in a partition with one read, which includes the offsets between
   * them. {@link #acquire} therefore stops once it has skipped more than this many.
   */
  private static final int MAX_SKIPPED_OFFSETS = 1000;

  /**
   * Release times are rounded up to a multiple of the retry delay divided by this number, so that
   * adjacent records get the same time and merge into one range.
   */
  private static final int DELAY_STEPS = 8;

  private record State(int count, @Nullable Lock lock, Failure failure, long releasedAtMs) {
    static final State NEW = new State(0, null);
    static final State DONE = new State(FINISHED, null);

    State(int count, @Nullable Lock lock) {
      this(count, lock, Failure.NONE, 0);
    }

    /** Whether the record is available now, or will be after its retry delay. */
    boolean isQueued() {
      return lock == null && count != FINISHED && failure == Failure.NONE;
    }

    boolean isAvailable() {
      return isQueued() && releasedAtMs == 0;
    }

    boolean isInFlight() {
      return lock != null || (count > 0 && isAvailable());
    }

    State failed(Failure why) {
      return new State(count, null, why, 0);
    }

    boolean isLockedBy(Worker worker) {
      return lock != null && lock.worker().equals(worker);
    }
  }

  private record Run(long first, long end, State state) {
    DeliveredRange toRange() {
      return new DeliveredRange(first, end, state.count, state.failure, state.releasedAtMs);
    }
  }

  /**
   * The states by offset. Each applies from its key up to the next key. The first key is the start
   * offset.
   */
  private final NavigableMap<Long, State> states = new TreeMap<>();

  private final List<DeliveredRange> acquired = new ArrayList<>();
  private final List<OffsetRange> exhausted = new ArrayList<>();
  private final List<DeliveredRange> dropped = new ArrayList<>();
  private final GroupConfig config;
  private final int deliveryLimit;
  private final long wallMs;

  SharePartition(CommittedOffset stored, List<LockedRange> locks, GroupConfig config, long wallMs) {
    this.config = config;
    this.deliveryLimit = config.shareDeliveryLimit();
    this.wallMs = wallMs;
    states.put(stored.offset(), State.NEW);
    for (DeliveredRange range : stored.deliveries()) {
      states.put(
          range.first(),
          new State(
              range.count(),
              null,
              range.failure(),
              delayLeftMs(range) > 0 ? range.releasedAtMs() : 0));
      states.put(range.end(), State.NEW);
    }
    for (LockedRange range : locks) {
      // A truncation of the log removes delivery counts. Drop the locks on those offsets too.
      update(
          range.first(),
          range.end(),
          old -> old.count == 0 ? old : new State(old.count, range.lock()));
    }
  }

  /** The remaining retry delay of the range, or 0 if it has none. */
  long delayLeftMs(DeliveredRange range) {
    if (!range.awaitsRetry()) {
      return 0;
    }
    long delayMs = config.shareRetryDelayMs(range.count());
    long elapsedMs = wallMs - range.releasedAtMs();
    // A clock that was set far back must not hold the record until it has caught up.
    return elapsedMs < -delayMs ? 0 : Math.max(0, delayMs - elapsedMs);
  }

  private State released(State old) {
    long delayMs = config.shareRetryDelayMs(old.count);
    long stepMs = Math.max(1, delayMs / DELAY_STEPS);
    return new State(
        old.count, null, Failure.NONE, delayMs == 0 ? 0 : (wallMs / stepMs + 1) * stepMs);
  }

  /** Applies all acknowledgements, or returns why this copy must be discarded. */
  Optional<String> acknowledge(List<Acknowledgement> acknowledgements, Lock renewed) {
    for (Acknowledgement one : acknowledgements) {
      // As in Kafka, offsets below the start are ignored: they are never delivered again.
      for (Map.Entry<Long, State> entry : slice(one.first(), one.end()).entrySet()) {
        State old = entry.getValue();
        if (old.lock == null || !renewed.worker().mayAcknowledgeFor(old.lock.worker())) {
          return Optional.of(
              "The member does not hold offset %d. Its lock may have expired."
                  .formatted(entry.getKey()));
        }
        entry.setValue(
            switch (one.action()) {
              case FINISH -> State.DONE;
              case REJECT -> old.failed(Failure.REJECTED);
              case RELEASE -> released(old);
              case RENEW -> new State(old.count, renewed);
              case RETURN -> new State(old.count - 1, null);
            });
      }
    }
    return Optional.empty();
  }

  /** The worker that has the offset locked, if any. */
  Optional<Worker> holder(long offset) {
    return Optional.ofNullable(states.floorEntry(offset))
        .map(entry -> entry.getValue().lock)
        .map(Lock::worker);
  }

  /** Releases the matching locks. If the records were never sent, their delivery does not count. */
  void release(Predicate<Lock> which) {
    states.replaceAll((_, old) -> {
      if (old.lock == null || !which.test(old.lock)) {
        return old;
      }
      return old.lock.send().isSent() ? released(old) : new State(old.count - 1, null);
    });
  }

  /** Unlocks the worker's records that the response left out. Their delivery does not count. */
  void unsend(OffsetRange range, Worker worker) {
    update(
        range.first(),
        range.end(),
        old -> old.isLockedBy(worker) ? new State(old.count - 1, null) : old);
  }

  /** Finishes offsets that have no record, except those that another worker will acknowledge. */
  void skip(OffsetRange range, Worker worker) {
    update(
        range.first(),
        range.end(),
        old -> old.isQueued() || old.isLockedBy(worker) ? State.DONE : old);
  }

  /**
   * Fails the records below the log start, except locked ones, which their workers may still
   * accept.
   */
  void failBelow(long logStart) {
    update(0, logStart, old -> old.isQueued() ? old.failed(Failure.DELETED) : old);
  }

  /**
   * Fails the records that have reached the delivery limit, and drops the failed records that get
   * no dead letter.
   */
  void applyFailures() {
    for (Run run : runs()) {
      boolean isExhausted = run.state.isQueued() && run.state.count >= deliveryLimit;
      State state = isExhausted ? run.state.failed(Failure.EXHAUSTED) : run.state;
      if (isExhausted) {
        exhausted.add(new OffsetRange(run.first, run.end));
        update(run.first, run.end, _ -> state);
      }
      // Records that were deleted before their first delivery get no dead letter. Such a backlog
      // can have millions of offsets, and nothing is left to copy.
      if (state.failure != Failure.NONE
          && (state.count == 0 || config.deadLetterTopic().isEmpty())) {
        dropped.add(new Run(run.first, run.end, state).toRange());
        finish(new OffsetRange(run.first, run.end));
      }
    }
  }

  void finish(OffsetRange range) {
    update(range.first(), range.end(), _ -> State.DONE);
  }

  /** Finishes records whose dead letters are durable, unless a reset has queued them again. */
  void finishFailed(OffsetRange range) {
    update(range.first(), range.end(), old -> old.failure == Failure.NONE ? old : State.DONE);
  }

  /** Gives the finished records all their attempts again. Any other record is left as it is. */
  void reopen(long first, long end) {
    if (first < states.firstKey()) {
      states.put(first, State.DONE);
    }
    update(first, end, old -> old.count == FINISHED ? State.NEW : old);
  }

  /**
   * Locks the lowest available offsets below {@code logEnd}. Unlike in Kafka, finished records do
   * not count against the lock limit, so one slow record does not stop the partition.
   *
   * @param takesNew false to acquire only records that were delivered before
   */
  List<DeliveredRange> acquire(Lock lock, long logEnd, int maxRecords, boolean takesNew) {
    List<DeliveredRange> locked = new ArrayList<>();
    int maxLocks = config.shareMaxRecordLocks();
    // The lock limit also applies to retries, because more of them than it allows can become due
    // together.
    long wanted = Math.clamp(maxLocks - count(state -> state.lock != null), 0, maxRecords);
    long free = takesNew ? maxLocks - count(State::isInFlight) : 0;
    long skipped = 0;
    for (Run run : runs()) {
      if (wanted == 0 || run.first >= logEnd || skipped > MAX_SKIPPED_OFFSETS) {
        break;
      }
      int count = run.state.count;
      long length = Math.min(run.end, logEnd) - run.first;
      if (!run.state.isAvailable() || (count == 0 && free <= 0)) {
        skipped += locked.isEmpty() ? 0 : length;
      } else if (isSuspect(count)) {
        return locked.isEmpty()
            ? List.of(lock(run, Math.min(wanted, suspectLength(count, length)), lock))
            : locked;
      } else {
        long taken = Math.min(length, count == 0 ? Math.min(wanted, free) : wanted);
        locked.add(lock(run, taken, lock));
        wanted -= taken;
        free -= count == 0 ? taken : 0;
      }
    }
    return locked;
  }

  /**
   * Extends the worker's lock on the offset just before {@code range} into that range. The
   * extension stops at the first record that was delivered before, or at the lock limit.
   *
   * @return the newly locked offsets, if any
   */
  Optional<OffsetRange> extendLock(OffsetRange range, Worker worker) {
    Map.Entry<Long, State> before = states.lowerEntry(range.first());
    Lock lock = before == null ? null : before.getValue().lock;
    if (lock == null || !lock.worker().equals(worker)) {
      return Optional.empty();
    }
    long free = config.shareMaxRecordLocks() - count(State::isInFlight);
    for (Run run : runs()) {
      if (run.first == range.first() && run.state.equals(State.NEW) && free > 0) {
        long length = Math.min(free, Math.min(run.end, range.end()) - run.first);
        return Optional.of(new OffsetRange(run.first, lock(run, length, lock).end()));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether records with this delivery count are suspected of crashing their workers. Such records
   * are delivered apart from others.
   */
  boolean isSuspect(int count) {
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

  private DeliveredRange lock(Run run, long length, Lock lock) {
    var range = new DeliveredRange(run.first, run.first + length, run.state.count + 1);
    update(range.first(), range.end(), _ -> new State(range.count(), lock));
    acquired.add(range);
    return range;
  }

  private long count(Predicate<State> which) {
    long count = 0;
    for (Run run : runs()) {
      count += which.test(run.state) ? run.end - run.first : 0;
    }
    return count;
  }

  /** The first offset that is not finished. */
  long startOffset() {
    Run first = runs().getFirst();
    return first.state.count == FINISHED ? first.end : first.first;
  }

  /** The ranges from {@link #startOffset} on. */
  List<DeliveredRange> deliveries() {
    List<DeliveredRange> ranges = new ArrayList<>();
    long start = startOffset();
    for (Run run : runs()) {
      int count = run.state.count;
      if (count == 0 || run.first < start) {
        continue;
      }
      DeliveredRange range = run.toRange();
      boolean continues =
          !ranges.isEmpty()
              && ranges.getLast().equals(range.withOffsets(ranges.getLast().first(), run.first));
      ranges.add(continues ? range.withOffsets(ranges.removeLast().first(), run.end) : range);
    }
    return List.copyOf(ranges);
  }

  List<LockedRange> locks() {
    List<LockedRange> ranges = new ArrayList<>();
    for (Run run : runs()) {
      Lock lock = run.state.lock;
      if (lock != null) {
        ranges.add(new LockedRange(run.first, run.end, lock));
      }
    }
    return List.copyOf(ranges);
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

  /**
   * The longest ranges of offsets with equal states, in order. The last range was never delivered,
   * and has no end.
   */
  private List<Run> runs() {
    List<Run> runs = new ArrayList<>();
    long first = states.firstKey();
    State state = Objects.requireNonNull(states.get(first));
    for (Map.Entry<Long, State> next : states.entrySet()) {
      if (!next.getValue().equals(state)) {
        runs.add(new Run(first, next.getKey(), state));
        first = next.getKey();
        state = next.getValue();
      }
    }
    runs.add(new Run(first, Long.MAX_VALUE, state));
    return runs;
  }

  private void update(long first, long end, UnaryOperator<State> change) {
    slice(first, end).replaceAll((_, old) -> change.apply(old));
  }

  /**
   * A live view of the states of exactly these offsets. It omits the offsets below the first key.
   */
  private Map<Long, State> slice(long first, long end) {
    split(first);
    split(end);
    return states.subMap(first, end);
  }

  private void split(long offset) {
    Map.Entry<Long, State> containing = states.floorEntry(offset);
    if (containing != null) {
      states.put(offset, containing.getValue());
    }
  }
}
