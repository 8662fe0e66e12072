package io.minikafka.broker.schedule;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.Delivery.Next;
import io.minikafka.broker.schedule.ScheduleStatus.Cause;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.Printable;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.ScheduleRules;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicSettings;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one schedule's {@link Delivery}, retries them after a failure, and keeps its
 * status. It polls instead of waiting for an event, so no wake-up can be lost.
 *
 * <p>Any thread may call the methods. The steps run on the thread of the schedules.
 */
final class ScheduleRunner {
  private static final System.Logger LOG = System.getLogger(ScheduleRunner.class.getName());

  private static final long POLL_MS = 250;

  private static final Refusal STOPPING =
      Refusal.of(BrokerError.SHUTTING_DOWN, "the broker is stopping");

  private static final String CLOCK_HELD =
      "the clock has jumped forward, or the machine has slept, and the retention hold keeps the earlier time; if the clock is right, run 'minikafka broker resume-retention'";

  private final Topics topics;
  private final Target schedule;
  private final Schedules.Dependencies dependencies;
  private final Delivery.Dependencies shared;
  private final Window window = new Window();
  private final Registrations registrations = new Registrations();
  private final PeriodicTask task;

  /** Null until the marks are loaded. */
  private @Nullable Delivery delivery;

  /** Guarded by this. Completes at the next pause. */
  private CompletableFuture<Void> paused = completedFuture(null);

  /** Guarded by this. Whether steps follow each other, so that a registration needs no wake-up. */
  private boolean isRunning;

  /** Guarded by this. Completes when the last step or change has ended. */
  private CompletableFuture<?> lastTurn = completedFuture(true);

  private volatile OptionalLong nextDueMs = OptionalLong.empty();
  private volatile WaitingCount waiting = WaitingCount.UNKNOWN;
  private volatile long deliveredToMs;
  private volatile String storageFailure = "";
  private volatile boolean awaitsTransaction;

  /** Whether the reason why jobs wait is in the broker's log. */
  private boolean hasWarned;

  /** Whether the last step had no topic for its copies. */
  private boolean lacksTarget;

  /** Whether the current hold of the clock is in the broker's log. */
  private boolean hasReportedHold;

  private record Problem(Cause cause, String message) {}

  ScheduleRunner(
      Topics topics,
      Topic schedule,
      Schedules.Dependencies dependencies,
      Delivery.Dependencies shared) {
    this.topics = topics;
    this.schedule = new Target(schedule, schedule.partitions().getFirst());
    this.dependencies = dependencies;
    this.shared = shared;
    this.task = PeriodicTask.async(dependencies.timers(), POLL_MS, this::runUntilPause);
    this.deliveredToMs = shared.clock().getAsLong();
  }

  void start() {
    task.start();
  }

  /** The result completes when the running step has stored its marks. */
  synchronized CompletableFuture<Void> stop() {
    task.stop();
    return paused.thenRun(() -> shared.memory().remove(window));
  }

  /** See {@link Schedules#register}. */
  synchronized CompletableFuture<Result<List<Position>>> register(List<RawRecord> jobs) {
    if (task.isStopped()) {
      return Result.refusedFuture(stopReason());
    }
    CompletableFuture<Result<List<Position>>> result = registrations.add(jobs);
    var _ = runUntilPause();
    return result;
  }

  private Refusal stopReason() {
    return settings().isEmpty() ? Refusal.unknownTopic(schedule.topic().name()) : STOPPING;
  }

  private synchronized CompletableFuture<Void> runUntilPause() {
    if (!isRunning) {
      isRunning = true;
      paused = new CompletableFuture<>();
      continueUntil(paused);
    }
    return paused;
  }

  /** Returns false if a registration waits. */
  private synchronized boolean tryPause() {
    isRunning = !registrations.isEmpty();
    return !isRunning;
  }

  /** Each step is a task of its own, so that a long scan does not delay other schedules. */
  private void continueUntil(CompletableFuture<Void> pause) {
    var _ =
        inTurn(() ->
                completedFuture(true)
                    .thenCompose(_ -> step())
                    .exceptionally(
                        e -> Result.refused(BrokerError.INTERNAL_ERROR, "" + Futures.cause(e)))
                    .thenApplyAsync(this::afterStep, shared.executor()))
            .whenComplete((continues, _) -> {
              if (continues == null) {
                // The executor has stopped.
                registrations.refuseAll(STOPPING);
              }
              if (Boolean.TRUE.equals(continues) || !tryPause()) {
                continueUntil(pause);
              } else {
                pause.complete(null);
              }
            });
  }

  /** Starts work on the thread of the schedules, once the earlier work has completed. */
  private synchronized <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> result = lastTurn.thenComposeAsync(_ -> work.get(), shared.executor());
    lastTurn = result.handle((_, _) -> true);
    // A caller that cancels must not end the turn early.
    return result.copy();
  }

  /** See {@link Schedules#finishedJobs}. */
  CompletableFuture<Result<FinishedJobs>> finishedJobs() {
    return inTurn(() -> completedFuture(load().map(Delivery::finishedJobs)));
  }

  /** See {@link Schedules#betweenSteps}. */
  <T> CompletableFuture<Result<T>> betweenSteps(
      Function<FinishedJobs, CompletableFuture<Result<T>>> change) {
    return inTurn(() ->
        load()
            .compose(loaded -> {
              // The next round reads what the change appends.
              loaded.abandonRound();
              return change.apply(loaded.finishedJobs());
            }));
  }

  private Result<Delivery> load() {
    try {
      if (delivery == null) {
        Marks marks = shared.markLog().load(schedule.topic().id());
        delivery = new Delivery(schedule, marks, window, registrations, shared);
      }
      return Result.done(delivery);
    } catch (IOException e) {
      return Result.refused(BrokerError.STORAGE_FAILED, String.valueOf(e.getMessage()));
    }
  }

  private CompletableFuture<Result<Next>> step() {
    TopicSettings own = settings().orElse(null);
    if (task.isStopped() || own == null) {
      registrations.refuseAll(stopReason());
      return completedFuture(Result.done(Next.PAUSE));
    }
    // A paused schedule is still read, so that its status shows the jobs that are overdue.
    shared.memory().beforeStep(window, own.scheduleTarget().isPresent());
    Result<Topic> target = target(own);
    lacksTarget = target instanceof Result.Refused<?>;
    return load().compose(loaded -> loaded.step(target));
  }

  /** Returns whether the next step follows at once. */
  private boolean afterStep(Result<Next> result) {
    reportHold();
    Delivery current = delivery;
    if (current != null) {
      nextDueMs = current.nextDueMs();
      waiting = current.waiting();
      deliveredToMs = current.deliveredToMs();
    }
    return switch (result) {
      case Result.Done<Next>(Next next) -> {
        awaitsTransaction = next == Next.AWAIT_TRANSACTION;
        if (next != Next.READ_MORE) {
          storageFailure = "";
          hasWarned = false;
        }
        yield next == Next.READ_MORE || next == Next.CONTINUE;
      }
      case Result.Refused<Next>(Refusal why) -> {
        if (!hasWarned && !task.isStopped()) {
          String name = schedule.topic().name();
          LOG.log(
              Level.WARNING,
              Printable.of("The jobs of schedule '%s' wait: %s".formatted(name, why.message())));
        }
        hasWarned = true;
        storageFailure = lacksTarget ? "" : why.message();
        if (current != null) {
          current.abandonRound();
        } else {
          registrations.refuseAll(why);
        }
        yield false;
      }
    };
  }

  /** A hold fails no step, and retention reports one only if it keeps records. */
  private void reportHold() {
    boolean isHeld = isClockHeld(dependencies.wallClock().millis());
    if (isHeld && !hasReportedHold) {
      LOG.log(
          Level.WARNING,
          "The jobs of schedule '%s' are late for up to an hour: %s"
              .formatted(schedule.topic().name(), CLOCK_HELD));
    }
    hasReportedHold = isHeld;
  }

  private boolean isClockHeld(long nowMs) {
    return nowMs - shared.clock().getAsLong() > 1000;
  }

  /** Empty once the schedule is deleted. */
  private Optional<TopicSettings> settings() {
    return topics.topic(schedule.topic().id()).map(topic -> topic.entry().own());
  }

  /**
   * The topic for the copies, or why there is none. It is checked for every step, because both
   * topics can change at any time.
   */
  private Result<Topic> target(TopicSettings own) {
    if (!own.deliversJobs()) {
      String remedy =
          own.scheduleTarget().isEmpty()
              ? "set its schedule.target.topic" + (own.isPaused() ? " and resume it" : "")
              : "run 'minikafka schedule resume %s'".formatted(schedule.topic().name());
      return Result.refused(BrokerError.NOT_POSSIBLE, "the schedule is paused; " + remedy);
    }
    String name = own.scheduleTarget().orElseThrow();
    Topic target = topics.topic(name).orElse(null);
    if (target == null) {
      return Result.refused(
          BrokerError.UNKNOWN_TOPIC,
          "the target '%s' does not exist; create that topic".formatted(name));
    }
    return ScheduleRules.targetError(target.entry())
        .map(error -> Result.<Topic>refused(BrokerError.NOT_POSSIBLE, error))
        .orElse(Result.done(target));
  }

  ScheduleStatus status() {
    TopicSettings own = settings().orElse(TopicSettings.NONE);
    long nowMs = dependencies.wallClock().millis();
    long lateSeconds = Math.max(0, nowMs - deliveredToMs) / 1000;
    Problem problem = problem(own, nowMs, lateSeconds > 0);
    return new ScheduleStatus(
        schedule.topic().name(),
        own.scheduleTarget().orElse(""),
        own.isPaused(),
        nextDueMs,
        waiting,
        lateSeconds,
        problem.cause,
        problem.message);
  }

  private Problem problem(TopicSettings own, long nowMs, boolean isLate) {
    if (target(own) instanceof Result.Refused<?>(Refusal why)) {
      Cause ofTarget =
          why.error() == BrokerError.UNKNOWN_TOPIC ? Cause.TARGET_MISSING : Cause.TARGET_UNUSABLE;
      return new Problem(own.deliversJobs() ? ofTarget : Cause.PAUSED, why.message());
    }
    String failed = storageFailure;
    if (!failed.isEmpty()) {
      return new Problem(Cause.STORAGE, failed);
    }
    if (isLate && isClockHeld(nowMs)) {
      return new Problem(Cause.CLOCK_HELD, CLOCK_HELD);
    }
    return isLate && awaitsTransaction
        ? new Problem(
            Cause.OPEN_TRANSACTION,
            "a transaction in the schedule is open; see 'minikafka transaction list'")
        : new Problem(Cause.NONE, "");
  }
}
