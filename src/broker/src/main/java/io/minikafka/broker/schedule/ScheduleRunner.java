package io.minikafka.broker.schedule;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.schedule.Delivery.Next;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.Printable;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.ScheduleRules;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of one schedule's {@link Delivery}, retries them after a failure, and keeps its
 * status. It polls instead of waiting for an event, so no wake-up can be lost.
 *
 * <p>Any thread may call the methods. The steps run on the thread of the schedules.
 */
final class ScheduleRunner {
  private static final System.Logger LOG = System.getLogger(ScheduleRunner.class.getName());

  private static final long PAUSE_MS = 250;

  private final Topics topics;
  private final Target schedule;
  private final Schedules.Dependencies dependencies;
  private final Delivery.Dependencies shared;
  private final IntSupplier windowCapacity;
  private final PeriodicTask task;

  /** Null until the marks are loaded. */
  private @Nullable Delivery delivery;

  /** Guarded by this. Completes at the next pause. */
  private CompletableFuture<Void> paused = completedFuture(null);

  private volatile OptionalLong nextDueMs = OptionalLong.empty();
  private volatile long deliveredToMs;
  private volatile String failure = "";
  private volatile boolean awaitsTransaction;

  ScheduleRunner(
      Topics topics,
      Topic schedule,
      Schedules.Dependencies dependencies,
      Delivery.Dependencies shared,
      IntSupplier windowCapacity) {
    this.topics = topics;
    this.schedule = new Target(schedule, schedule.partitions().getFirst());
    this.dependencies = dependencies;
    this.shared = shared;
    this.windowCapacity = windowCapacity;
    this.task = PeriodicTask.async(dependencies.timers(), PAUSE_MS, this::runUntilPause);
    this.deliveredToMs = shared.clock().getAsLong();
  }

  void start() {
    task.start();
  }

  /** The result completes when the running step has stored its marks. */
  synchronized CompletableFuture<Void> stop() {
    task.stop();
    return paused;
  }

  private synchronized CompletableFuture<Void> runUntilPause() {
    paused = new CompletableFuture<>();
    continueUntil(paused);
    return paused;
  }

  /** Each step is a task of its own, so that a long scan does not delay other schedules. */
  private void continueUntil(CompletableFuture<Void> pause) {
    var _ =
        completedFuture(true)
            .thenComposeAsync(_ -> step(), shared.executor())
            .exceptionally(e -> Result.refused(BrokerError.INTERNAL_ERROR, "" + Futures.cause(e)))
            .thenApplyAsync(this::afterStep, shared.executor())
            .whenComplete(
                (continues, _) -> {
                  if (Boolean.TRUE.equals(continues)) {
                    continueUntil(pause);
                  } else {
                    pause.complete(null);
                  }
                });
  }

  private CompletableFuture<Result<Next>> step() {
    String target = targetName();
    if (task.isStopped() || target.isEmpty()) {
      if (delivery != null) {
        delivery.setWindowCapacity(1);
      }
      return completedFuture(Result.done(Next.PAUSE));
    }
    try {
      if (delivery == null) {
        delivery = new Delivery(schedule, shared.markLog().load(schedule.topic().id()), shared);
      }
    } catch (IOException e) {
      return Result.refusedFuture(BrokerError.STORAGE_FAILED, String.valueOf(e.getMessage()));
    }
    delivery.setWindowCapacity(windowCapacity.getAsInt());
    return delivery.step(locate(target));
  }

  /** Returns whether the next step follows at once. */
  private boolean afterStep(Result<Next> result) {
    Delivery current = delivery;
    if (current != null) {
      nextDueMs = current.nextDueMs();
      deliveredToMs = current.deliveredToMs();
    }
    return switch (result) {
      case Result.Done<Next>(Next next) -> {
        awaitsTransaction = next == Next.AWAIT_TRANSACTION;
        failure = next == Next.READ_MORE ? failure : "";
        yield next == Next.READ_MORE || next == Next.CONTINUE;
      }
      case Result.Refused<Next>(Refusal why) -> {
        if (failure.isEmpty() && !task.isStopped()) {
          String name = schedule.topic().name();
          LOG.log(
              Level.WARNING,
              Printable.of("The jobs of schedule '%s' wait: %s".formatted(name, why.message())));
        }
        failure = why.message();
        if (current != null) {
          current.abandonRound();
        }
        yield false;
      }
    };
  }

  /** Empty if the schedule is paused or deleted. */
  private String targetName() {
    return topics
        .topic(schedule.topic().id())
        .flatMap(topic -> topic.entry().own().scheduleTarget())
        .orElse("");
  }

  /** The target is checked for every step, because it can be created or changed at any time. */
  private Result<Topic> locate(String name) {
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
    String target = targetName();
    if (target.isEmpty()) {
      return ScheduleStatus.PAUSED;
    }
    long nowMs = dependencies.wallClock().millis();
    long lateSeconds = Math.max(0, nowMs - deliveredToMs) / 1000;
    String problem =
        locate(target) instanceof Result.Refused<?>(Refusal why) ? why.message() : failure;
    if (problem.isEmpty() && lateSeconds > 0) {
      if (nowMs - shared.clock().getAsLong() > 1000) {
        problem =
            "the clock has jumped forward; if it is right, run 'minikafka broker resume-retention'";
      } else if (awaitsTransaction) {
        problem = "a transaction in the schedule is open; see 'minikafka transaction list'";
      }
    }
    return new ScheduleStatus(target, nextDueMs, lateSeconds, problem);
  }
}
