package io.minikafka.broker.schedule;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.Window.Job;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the jobs of one schedule, in rounds. A round has these steps:
 *
 * <ol>
 *   <li>Read the clock, and then the schedule's high watermark.
 *   <li>Apply the committed records up to that offset to the {@link Window}. This waits for the
 *       transactions that are open there.
 *   <li>Copy the first jobs that were due at the time of step 1, and wait until they are durable.
 *   <li>Store the {@link Marks}, and repeat from step 3 while jobs are due.
 * </ol>
 *
 * <p>A cancellation that was acknowledged before its job's due time is below the high watermark of
 * step 1, so it always wins. A crash between steps 3 and 4 repeats step 3, so a job can be
 * duplicated but not lost. At most {@link #MAX_REPEATS} copies lack a mark at any time. If the
 * target refuses a job, no mark can pass it, so the schedule waits when it has reached that limit.
 *
 * <p>Between rounds, a refill reads the log again for the jobs that did not fit into the window.
 * Step 3 sees them only when the refill has caught up with step 2, so they have passed the same
 * cancellations. No job is late as long as half a window lasts longer than the refill.
 *
 * <p>Compaction may run meanwhile. If it removes a cancellation that step 2 or a refill has not
 * seen yet, it has removed the job before, and step 3 does not find that job in the log.
 *
 * <p>One thread, and one {@link #step} at a time.
 */
final class Delivery {
  /** A step copies at most this much, or one job of any size. */
  private static final int STEP_BYTES = 1 << 20;

  /** Small, because each step of another schedule can wait for several such reads. */
  static final int READ_BYTES = 128 << 10;

  private static final int MAX_REPEATS = 1_000;

  private final Target schedule;
  private final Partition log;
  private final Dependencies dependencies;
  private final Window window = new Window();
  private final RefillPace pace;

  /** The finished jobs that no mark covers, because an earlier job was refused. */
  private final NavigableSet<Position> unmarked = new TreeSet<>();

  private Marks marks;
  private boolean marksAreStored = true;
  private @Nullable Round round;

  /** The window has seen the records below this offset. */
  private long next;

  /** The running refill has seen the records below this offset. */
  private long refillNext;

  /** No job waits below this offset, so a refill starts here. */
  private long firstWaiting;

  /** The log's state when the window was last cleared. */
  private PartitionStore.Snapshot filledFrom;

  private long deliveredToMs;
  private OptionalLong nextDueMs = OptionalLong.empty();
  private boolean hasReadAll;

  /**
   * What the deliveries of all schedules share.
   *
   * @param clock the time in ms by which jobs are due
   * @param largeCopy one permit, for copying a job that is larger than a step
   */
  record Dependencies(
      MarkLog markLog, LongSupplier clock, Executor executor, Semaphore largeCopy) {}

  private record Round(long timeMs, long endOffset) {}

  /** After the first two, the next step follows at once. */
  enum Next {
    READ_MORE,
    CONTINUE,
    PAUSE,
    AWAIT_TRANSACTION
  }

  Delivery(Target schedule, Marks stored, Dependencies dependencies) {
    this.schedule = schedule;
    this.log = schedule.partition();
    this.dependencies = dependencies;
    this.pace = new RefillPace(dependencies.clock);
    this.marks = stored;
    this.filledFrom = log.snapshot();
    this.deliveredToMs = dependencies.clock.getAsLong();
    log.maintenance().compactObsolete(stored::isFinished);
  }

  void setWindowCapacity(int jobs) {
    window.setCapacity(jobs);
  }

  FinishedJobs finishedJobs() {
    Marks marked = marks;
    Set<Position> others = Set.copyOf(unmarked);
    return (offset, dueMs) ->
        marked.isFinished(offset, dueMs) || others.contains(new Position(dueMs, offset));
  }

  /** The jobs that were due and in the log before this time are finished. */
  long deliveredToMs() {
    return deliveredToMs;
  }

  /** Empty if no job waits, or the log has not been read yet. */
  OptionalLong nextDueMs() {
    return nextDueMs;
  }

  /**
   * Does a limited amount of work. The result completes on the executor.
   *
   * @param target the topic for the copies, or why there is none
   */
  CompletableFuture<Result<Next>> step(Result<Topic> target) {
    if (!marksAreStored) {
      return storeMarks();
    }
    if (log.snapshot().isOffline()) {
      return Result.refusedFuture(
          BrokerError.PARTITION_OFFLINE, "the schedule is offline: " + log.snapshot().offline());
    }
    if (round == null) {
      if (window.isRefilling() && pace.hasTurn()) {
        return completedFuture(refill());
      }
      round = beginRound();
    }
    return next < round.endOffset ? completedFuture(read(round)) : deliver(round, target);
  }

  /** Call after a failed step, so that new records still replace and cancel jobs. */
  void abandonRound() {
    round = null;
  }

  private Round beginRound() {
    pace.endTurn();
    long timeMs = dependencies.clock.getAsLong();
    PartitionStore.Snapshot now = log.snapshot();
    if (marks.exceeds(log.resumeOffset())) {
      // A repair has truncated the log, and new jobs will reuse these offsets.
      marks = marks.truncatedTo(log.resumeOffset());
      marksAreStored = false;
    }
    if (now.epoch() != filledFrom.epoch()) {
      firstWaiting = 0;
      unmarked.clear();
    }
    if (now.epoch() != filledFrom.epoch() || now.start() != filledFrom.start()) {
      window.clear();
      next = firstWaiting;
      filledFrom = now;
    }
    return new Round(timeMs, log.highWatermark());
  }

  private Result<Next> read(Round current) {
    long to = Math.min(current.endOffset, log.lastStableOffset());
    if (next >= to) {
      if (log.highWatermark() < current.endOffset) {
        // A repair has truncated the log.
        abandonRound();
      }
      return Result.done(Next.AWAIT_TRANSACTION);
    }
    return RawRecord.scanCommitted(schedule, next, to, READ_BYTES, this::apply)
        .map(offset -> {
          next = advance(next, offset);
          return Next.READ_MORE;
        });
  }

  private boolean apply(long offset, RawRecord record) {
    boolean waits = waits(offset, record);
    window.apply(offset, record, waits);
    next = advancePast(next, offset, waits);
    return true;
  }

  private boolean waits(long offset, RawRecord record) {
    return record.value() != null
        && !marks.isFinished(offset, record.timestamp())
        && !unmarked.contains(new Position(record.timestamp(), offset));
  }

  /** Moves a scan over offsets without a waiting job, and returns its new offset. */
  private long advance(long from, long to) {
    if (firstWaiting == from) {
      firstWaiting = to;
    }
    return to;
  }

  private long advancePast(long from, long offset, boolean waits) {
    advance(from, waits ? offset : offset + 1);
    return offset + 1;
  }

  private Result<Next> refill() {
    if (refillNext >= next) {
      window.endRefill();
      pace.onRefillEnded();
      return Result.done(Next.READ_MORE);
    }
    return switch (RawRecord.scanCommitted(schedule, refillNext, next, READ_BYTES, this::reapply)) {
      case Result.Done<Long>(Long offset) -> {
        refillNext = advance(refillNext, offset);
        yield Result.done(Next.READ_MORE);
      }
      case Result.Refused<Long>(var why) -> {
        // The jobs in the window do not depend on this read, which the next turn retries.
        pace.endTurn();
        boolean jobsWait =
            window.needsRefill() && window.first().dueMs() <= dependencies.clock.getAsLong();
        yield jobsWait ? Result.refused(why) : Result.done(Next.PAUSE);
      }
    };
  }

  private boolean reapply(long offset, RawRecord record) {
    boolean waits = waits(offset, record);
    window.reapply(offset, record, waits);
    refillNext = advancePast(refillNext, offset, waits);
    return true;
  }

  private CompletableFuture<Result<Next>> deliver(Round current, Result<Topic> target) {
    // The clock may have been set back during the round.
    Position due = Position.endOf(Math.min(current.timeMs, dependencies.clock.getAsLong()));
    noteProgress(due);
    List<Job> jobs = window.firstJobs(due, MAX_REPEATS - unmarked.size(), STEP_BYTES);
    if (jobs.isEmpty()) {
      return endRound(current, due, target instanceof Result.Done<?>);
    }
    return target.compose(topic -> {
      int permits = jobs.getFirst().bytes() > STEP_BYTES ? 1 : 0;
      if (!dependencies.largeCopy.tryAcquire(permits)) {
        return completedFuture(Result.done(Next.PAUSE));
      }
      return completedFuture(topic)
          .thenCompose(_ -> Copies.append(schedule, jobs, topic, dependencies.executor))
          .whenComplete((_, _) -> dependencies.largeCopy.release(permits))
          .thenCompose(outcome -> finish(current, due, outcome));
    });
  }

  private CompletableFuture<Result<Next>> endRound(Round current, Position due, boolean hasTarget) {
    Position finishedTo = Position.min(window.first(), due);
    if (unmarked.lower(finishedTo) != null) {
      // The refused job was cancelled or replaced.
      return mark(current, finishedTo);
    }
    round = null;
    pace.beginTurn();
    if (pace.allowsRefill(hasTarget) && window.tryBeginRefill()) {
      pace.onRefillBegan();
      refillNext = firstWaiting;
      if (window.needsRefill()) {
        // If cancellations have emptied the window, a restart would fill it with the same jobs.
        return mark(current, window.first());
      }
    }
    return completedFuture(window.isRefilling() ? refill() : Result.done(Next.PAUSE));
  }

  private void noteProgress(Position due) {
    Position first = window.first();
    if (!window.needsRefill()) {
      nextDueMs =
          first.equals(Position.END) ? OptionalLong.empty() : OptionalLong.of(first.dueMs());
    }
    if (!first.isBefore(due)) {
      deliveredToMs = due.dueMs();
    } else if (!hasReadAll || first.dueMs() > deliveredToMs) {
      // A job that arrives with a past time is not late, but one that a startup finds can be.
      deliveredToMs = first.dueMs();
    }
    hasReadAll = true;
  }

  /** Refused jobs stay in the window, and the mark stays before them. */
  private CompletableFuture<Result<Next>> finish(
      Round current, Position due, Copies.Outcome copies) {
    Result<Next> result =
        copies.problem().map(Result::<Next>refused).orElse(Result.done(Next.CONTINUE));
    if (copies.finished().isEmpty()) {
      return completedFuture(result);
    }
    for (Job job : copies.finished()) {
      window.remove(job);
      unmarked.add(job.position());
    }
    // A mark beyond the clock would be true too, but the following marks would not cover it.
    return mark(current, Position.min(window.first(), due))
        .thenApply(stored -> stored.flatMap(_ -> result));
  }

  private CompletableFuture<Result<Next>> mark(Round current, Position before) {
    marks = marks.with(current.endOffset, before);
    unmarked.headSet(before).clear();
    marksAreStored = false;
    return storeMarks();
  }

  private CompletableFuture<Result<Next>> storeMarks() {
    return dependencies
        .markLog
        .store(schedule.topic().id(), marks)
        .thenApplyAsync(
            result -> {
              if (result instanceof Result.Refused<?>(var why)) {
                return Result.refused(
                    BrokerError.STORAGE_FAILED,
                    "cannot write to %s: %s".formatted(MarkLog.TOPIC, why.message()));
              }
              marksAreStored = true;
              log.maintenance().compactObsolete(marks::isFinished);
              return Result.done(Next.CONTINUE);
            },
            dependencies.executor);
  }
}
