package io.minikafka.app;

import io.minikafka.Timers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Timers that follow real ones, and can also skip ahead. Any thread. */
final class SkippingTimers implements Timers {
  private final Timers real;
  private final Set<Task> waiting = ConcurrentHashMap.newKeySet();
  private volatile long skippedNanos;

  SkippingTimers(Timers real) {
    this.real = real;
  }

  @Override
  public long nanoTime() {
    return real.nanoTime() + skippedNanos;
  }

  long skippedNanos() {
    return skippedNanos;
  }

  @Override
  public synchronized Timer after(long delayNanos, Runnable work) {
    Task task = new Task(nanoTime() + delayNanos, work);
    waiting.add(task);
    task.schedule();
    return task;
  }

  /** A periodic task runs once, however many of its periods are skipped. */
  synchronized void skip(long nanos) {
    skippedNanos += nanos;
    List.copyOf(waiting).forEach(Task::schedule);
  }

  private final class Task implements Timer {
    private final long dueNanos;
    private final Runnable work;
    private volatile Timer timer = () -> {};

    Task(long dueNanos, Runnable work) {
      this.dueNanos = dueNanos;
      this.work = work;
    }

    void schedule() {
      timer.cancel();
      timer = real.after(Math.max(0, dueNanos - nanoTime()), this::runOnce);
    }

    private void runOnce() {
      if (waiting.remove(this)) {
        work.run();
      }
    }

    @Override
    public void cancel() {
      waiting.remove(this);
      timer.cancel();
    }
  }
}
