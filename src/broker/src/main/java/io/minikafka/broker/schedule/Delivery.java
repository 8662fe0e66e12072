package io.minikafka.broker.schedule;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.RawRecord;
import io.minikafka.broker.schedule.Window.Job;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.OptionalLong;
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
 * duplicated but not lost.
 *
 * <p>Compaction may run meanwhile. If it removes a cancellation that step 2 has not seen yet, it
 * has removed the job before, and step 3 does not find that job in the log.
 *
 * <p>One thread, and one {@link #step} at a time.
 */
final class Delivery {
  /** A step copies at most this much, or one job of any size. It also reads this much. */
  private static final int STEP_BYTES = 1 << 20;

  private static final int STEP_JOBS = 1_000;

  private final Target schedule;
  private final Partition log;
  private final Dependencies dependencies;
  private final Window window = new Window();

  private Marks marks;
  private boolean marksAreStored = true;
  private @Nullable Round round;

  /** The window has seen the records below this offset. */
  private long next;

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
    this.marks = stored;
    this.filledFrom = log.snapshot();
    this.deliveredToMs = dependencies.clock.getAsLong();
    log.maintenance().compactObsolete(stored::isFinished);
  }

  void setWindowCapacity(int jobs) {
    window.setCapacity(jobs);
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
      round = beginRound();
    }
    return next < round.endOffset ? completedFuture(read(round)) : deliver(round, target);
  }

  /** Call after a failed step, so that new records still replace and cancel jobs. */
  void abandonRound() {
    round = null;
  }

  private Round beginRound() {
    long timeMs = dependencies.clock.getAsLong();
    PartitionStore.Snapshot now = log.snapshot();
    if (marks.exceeds(log.resumeOffset())) {
      // A repair has truncated the log, and new jobs will reuse these offsets.
      marks = marks.truncatedTo(log.resumeOffset());
      marksAreStored = false;
    }
    if (now.epoch() != filledFrom.epoch()) {
      firstWaiting = 0;
    }
    if (window.needsRefill()
        || now.epoch() != filledFrom.epoch()
        || now.start() != filledFrom.start()) {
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
    return RawRecord.scanCommitted(schedule, next, to, STEP_BYTES, this::apply)
        .map(
            offset -> {
              advanceTo(offset, false);
              return Next.READ_MORE;
            });
  }

  private boolean apply(long offset, RawRecord record) {
    boolean waits = record.value() != null && !marks.isFinished(offset, record.timestamp());
    window.apply(offset, record, waits);
    advanceTo(offset, false);
    advanceTo(offset + 1, waits);
    return true;
  }

  private void advanceTo(long offset, boolean passesWaitingJob) {
    if (firstWaiting == next && !passesWaitingJob) {
      firstWaiting = offset;
    }
    next = offset;
  }

  private CompletableFuture<Result<Next>> deliver(Round current, Result<Topic> target) {
    // The clock may have been set back during the round.
    Position due = Position.endOf(Math.min(current.timeMs, dependencies.clock.getAsLong()));
    noteProgress(due);
    List<Job> jobs = window.firstJobs(due, STEP_JOBS, STEP_BYTES);
    if (jobs.isEmpty()) {
      round = null;
      // If cancellations have emptied the window, a refill without this mark would fill it with
      // the same jobs, and empty it again.
      return window.needsRefill()
          ? mark(current, window.first())
          : completedFuture(Result.done(Next.PAUSE));
    }
    return target.compose(
        topic -> {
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
    copies.finished().forEach(window::remove);
    // A mark beyond the clock would be true too, but the following marks would not cover it.
    return mark(current, window.first().isBefore(due) ? window.first() : due)
        .thenApply(stored -> stored.flatMap(_ -> result));
  }

  private CompletableFuture<Result<Next>> mark(Round current, Position before) {
    marks = marks.with(current.endOffset, before);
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
