package io.minikafka.time;

import io.minikafka.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats work with a fixed delay between the end of one run and the start of the next, so runs
 * never overlap. A failed run does not stop the task.
 */
public final class PeriodicTask {
  private final Timers timers;
  private final long delayMs;
  private final Executor executor;
  private final Supplier<CompletableFuture<?>> work;

  // Guarded by this.
  private boolean stopped;
  private Timers.Timer timer = () -> {};

  private PeriodicTask(
      Timers timers, long delayMs, Executor executor, Supplier<CompletableFuture<?>> work) {
    this.timers = timers;
    this.delayMs = delayMs;
    this.executor = executor;
    this.work = work;
  }

  /** For work that may block. It runs on the executor, which also receives its exceptions. */
  public static PeriodicTask blocking(
      Timers timers, long delayMs, Executor executor, Runnable work) {
    return new PeriodicTask(
        timers,
        delayMs,
        executor,
        () -> {
          work.run();
          return CompletableFuture.completedFuture(null);
        });
  }

  /** For work that starts on the timer thread and ends when its future completes. */
  public static PeriodicTask async(
      Timers timers, long delayMs, Supplier<CompletableFuture<?>> work) {
    return new PeriodicTask(timers, delayMs, Runnable::run, work);
  }

  /** Schedules the first run, one delay from now. Call it once. */
  public synchronized void start() {
    if (!stopped) {
      timer =
          timers.after(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> executor.execute(this::run));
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
