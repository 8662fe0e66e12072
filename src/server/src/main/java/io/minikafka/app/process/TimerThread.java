package io.minikafka.app.process;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.Timers;
import java.lang.System.Logger.Level;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * {@link Timers} on one thread and the machine's monotonic clock.
 *
 * <p>Scheduling the earliest timer wakes the thread. Almost every fetch at the end of a log would
 * do so, only to be cancelled. So while timers are being scheduled, a periodic tick stays the
 * earliest one.
 *
 * <p>Any thread. A task's exception is logged. After {@link #stop}, no timer runs.
 */
public final class TimerThread implements Timers {
  private static final System.Logger LOG = System.getLogger(TimerThread.class.getName());

  private static final Timer NEVER = () -> {};

  private static final long TICK_NANOS = MILLISECONDS.toNanos(50);

  private final ScheduledThreadPoolExecutor thread;

  private final AtomicBoolean ticking = new AtomicBoolean();
  private volatile boolean scheduled;

  public TimerThread(ThreadFactory threads) {
    thread = new ScheduledThreadPoolExecutor(1, threads);
    // Most timers are cancelled early, and would keep their tasks in memory.
    thread.setRemoveOnCancelPolicy(true);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Timer after(long delayNanos, Runnable work) {
    try {
      if (delayNanos > TICK_NANOS) {
        keepTicking();
      }
      ScheduledFuture<?> waiting = thread.schedule(() -> run(work), delayNanos, NANOSECONDS);
      return () -> waiting.cancel(false);
    } catch (RejectedExecutionException stopped) {
      return NEVER;
    }
  }

  void stop() {
    thread.shutdownNow();
  }

  private void keepTicking() {
    if (!scheduled) {
      scheduled = true;
    }
    if (!ticking.get() && ticking.compareAndSet(false, true)) {
      var _ = thread.schedule(this::tick, TICK_NANOS, NANOSECONDS);
    }
  }

  /** A timer that races with the last tick only costs one wake-up. */
  private void tick() {
    if (scheduled) {
      scheduled = false;
      var _ = thread.schedule(this::tick, TICK_NANOS, NANOSECONDS);
    } else {
      ticking.set(false);
    }
  }

  private static void run(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "Timer task failed", e);
      FatalExit.ifOutOfMemory(e);
    }
  }
}
