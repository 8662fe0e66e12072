package io.minikafka.broker.schedule;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.Window.Job;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the jobs of one schedule, in rounds. A round has these steps:
 *
 * <ol>
 *   <li>Read the clock, and then the schedule's high watermark.
 *   <li>Apply the committed records up to that offset to the {@link Window}. This waits for the
 *       transactions that are open there.
 *   <li>Copy the first jobs that were due at the time of step 1, and wait until they are durable.
 *       Then write the {@link NextRuns} of the recurring ones.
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
 * <p>A {@link RegistrationWrite} is a step too. It ends the round, because it replaces jobs. The
 * next one waits for step 3 of a new round, so that registrations cannot stop the delivery.
 *
 * <p>One thread, and one {@link #step} at a time.
 */
final class Delivery {
  /** Small, because each step of another schedule can wait for several such reads. */
  static final int READ_BYTES = 128 << 10;

  private static final int MAX_REPEATS = 1_000;

  private final Target schedule;
  private final Partition log;
  private final Dependencies dependencies;
  private final Window window;
  private final Registrations registrations;
  private final NextRuns nextRuns;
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
  private WaitingCount waiting = WaitingCount.UNKNOWN;
  private boolean hasReadAll;
  private boolean mayRegister;

  /**
   * What the deliveries of all schedules share.
   *
   * @param clock the time in ms by which jobs are due
   */
  record Dependencies(
      MarkLog markLog,
      LongSupplier clock,
      LongSupplier nanoTime,
      Executor executor,
      WindowMemory memory,
      CopyLimit copies) {
    JobLookup lookup(Target schedule, JobSelection jobs) {
      return new JobLookup(schedule, new RecentWrites(), jobs, executor, nanoTime);
    }
  }

  private record Round(long timeMs, long endOffset) {}

  /**
   * @param problem why the other jobs of a step are not finished
   */
  private record Outcome(List<Job> finished, Optional<Refusal> problem) {}

  /** After the first two, the next step follows at once. */
  enum Next {
    READ_MORE,
    CONTINUE,
    PAUSE,
    AWAIT_TRANSACTION
  }

  Delivery(
      Target schedule,
      Marks stored,
      Window window,
      Registrations registrations,
      Dependencies dependencies) {
    this.window = window;
    this.registrations = registrations;
    this.nextRuns = new NextRuns(schedule, dependencies);
    this.schedule = schedule;
    this.log = schedule.partition();
    this.dependencies = dependencies;
    this.pace = new RefillPace(dependencies.clock);
    this.marks = stored;
    this.filledFrom = log.snapshot();
    this.deliveredToMs = dependencies.clock.getAsLong();
    log.maintenance().compactObsolete(stored::isFinished);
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

  WaitingCount waiting() {
    return waiting;
  }

  /**
   * Does a limited amount of work. The result completes on the executor.
   *
   * @param target the topic for the copies, or why there is none
   */
  CompletableFuture<Result<Next>> step(Result<Topic> target) {
    if (mayRegister && !registrations.isEmpty()) {
      mayRegister = false;
      return register();
    }
    mayRegister = true;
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

  private CompletableFuture<Result<Next>> register() {
    abandonRound();
    noticeDeletions();
    return new RegistrationWrite(schedule, registrations.take(), nextRuns, dependencies)
        .run(window, next, firstWaiting, finishedJobs())
        .thenApply(_ -> Result.done(Next.READ_MORE));
  }

  /** Call after a failed step, so that new records still replace and cancel jobs. */
  void abandonRound() {
    round = null;
  }

  private Round beginRound() {
    pace.endTurn();
    long timeMs = dependencies.clock.getAsLong();
    noticeDeletions();
    return new Round(timeMs, log.highWatermark());
  }

  private void noticeDeletions() {
    PartitionStore.Snapshot now = log.snapshot();
    if (marks.exceeds(log.resumeOffset())) {
      // A repair has truncated the log, and new jobs will reuse these offsets.
      marks = marks.truncatedTo(log.resumeOffset());
      marksAreStored = false;
    }
    if (now.epoch() != filledFrom.epoch()) {
      firstWaiting = 0;
      unmarked.clear();
      nextRuns.clear();
    }
    if (now.epoch() != filledFrom.epoch() || now.start() != filledFrom.start()) {
      window.clear();
      next = firstWaiting;
      filledFrom = now;
    }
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
    dependencies.memory.resize(window);
    return RawRecord.scanCommitted(schedule, next, to, READ_BYTES, this::apply)
        .map(offset -> {
          mayRegister = false;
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
    if (!nextRuns.isEmpty()) {
      return writeNextRuns(List.of(), Optional.empty())
          .thenCompose(outcome -> finish(current, due, outcome));
    }
    List<Job> jobs = dependencies.copies.select(window, due, MAX_REPEATS - unmarked.size());
    if (jobs.isEmpty()) {
      return endRound(current, due, target instanceof Result.Done<?>);
    }
    return target.compose(topic -> {
      Optional<Runnable> release = dependencies.copies.tryAcquire(jobs);
      if (release.isEmpty()) {
        return completedFuture(Result.done(Next.PAUSE));
      }
      return completedFuture(topic)
          .thenCompose(_ -> copy(jobs, topic))
          .whenComplete((_, _) -> release.get().run())
          .thenCompose(outcome -> finish(current, due, outcome));
    });
  }

  private CompletableFuture<Outcome> copy(List<Job> jobs, Topic target) {
    // The clock may have been set back since these jobs were found to be due.
    long timeMs = Math.max(dependencies.clock.getAsLong(), jobs.getLast().position().dueMs());
    return Copies.append(schedule, jobs, target, dependencies.executor)
        .thenCompose(copies -> {
          if (copies.recurring().isEmpty()) {
            return completedFuture(new Outcome(copies.finished(), copies.problem()));
          }
          nextRuns.add(copies.recurring(), timeMs, next);
          return writeNextRuns(copies.finished(), copies.problem());
        });
  }

  /** Adds the recurring jobs to the outcome of the others. */
  private CompletableFuture<Outcome> writeNextRuns(List<Job> others, Optional<Refusal> problem) {
    // The next round reads the new records, or waits for the transaction that prevents one.
    abandonRound();
    return nextRuns
        .write()
        .thenApply(written ->
            switch (written) {
              case Result.Done<List<Job>>(List<Job> jobs) ->
                  new Outcome(Stream.concat(others.stream(), jobs.stream()).toList(), problem);
              case Result.Refused<List<Job>>(Refusal why) -> new Outcome(others, Optional.of(why));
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
    waiting = window.count();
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
  private CompletableFuture<Result<Next>> finish(Round current, Position due, Outcome copies) {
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
