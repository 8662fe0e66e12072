package io.minikafka.time;

import io.minikafka.Timers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Repeats work with a delay between the end of one run and the start of the next, so runs never
 * overlap. A failed run does not stop the task.
 */
public final class PeriodicTask {
  private final Timers timers;
  private final Supplier<Duration> delay;
  private final Executor executor;
  private final Supplier<CompletableFuture<?>> work;

  // Guarded by this.
  private boolean stopped;
  private Timers.Timer timer = () -> {};

  private PeriodicTask(
      Timers timers,
      Supplier<Duration> delay,
      Executor executor,
      Supplier<CompletableFuture<?>> work) {
    this.timers = timers;
    this.delay = delay;
    this.executor = executor;
    this.work = work;
  }

  /** For work that may block. It runs on the executor, which also receives its exceptions. */
  public static PeriodicTask blocking(
      Timers timers, long delayMs, Executor executor, Runnable work) {
    return blocking(timers, () -> Duration.ofMillis(delayMs), executor, work);
  }

  private static PeriodicTask blocking(
      Timers timers, Supplier<Duration> delay, Executor executor, Runnable work) {
    return new PeriodicTask(
        timers,
        delay,
        executor,
        () -> {
          work.run();
          return CompletableFuture.completedFuture(null);
        });
  }

  /**
   * For work that may block and returns the delay until its next run. The first delay is a second,
   * and a failed run keeps the previous one.
   */
  public static PeriodicTask paced(Timers timers, Executor executor, Supplier<Duration> work) {
    var delay = new AtomicReference<>(Duration.ofSeconds(1));
    return blocking(timers, delay::get, executor, () -> delay.set(work.get()));
  }

  /** For work that starts on the timer thread and ends when its future completes. */
  public static PeriodicTask async(
      Timers timers, long delayMs, Supplier<CompletableFuture<?>> work) {
    return new PeriodicTask(timers, () -> Duration.ofMillis(delayMs), Runnable::run, work);
  }

  /** Schedules the first run, one delay from now. Call it once. */
  public synchronized void start() {
    if (!stopped) {
      timer = timers.after(delay.get().toNanos(), () -> executor.execute(this::run));
    }
  }

  /** Schedules no further runs. It does not wait for a run in progress. */
  public synchronized void stop() {
    stopped = true;
    timer.cancel();
  }

  public synchronized boolean isStopped() {
    return stopped;
  }

  private void run() {
    CompletableFuture<?> done = CompletableFuture.completedFuture(null);
    try {
      done = work.get();
    } finally {
      var _ = done.whenComplete((_, _) -> start());
    }
  }
}
