package io.minikafka.client;

import io.minikafka.Timers;
import java.util.concurrent.CompletableFuture;

/**
 * The heartbeat thread's blocking operations and its stop flag. Only that thread waits. Any thread
 * may signal it or call {@link #stop}.
 */
final class MemberWait {
  private static final Stopped STOPPED = new Stopped();

  private final Timers timers;
  private final PollSignal signal;
  private volatile boolean stopping;

  MemberWait(Timers timers, PollSignal signal) {
    this.timers = timers;
    this.signal = signal;
  }

  /** Unwinds the heartbeat thread when it is to stop. */
  static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1;

    Stopped() {
      super(null, null, false, false);
    }
  }

  void stop() {
    stopping = true;
    signal.signal();
  }

  boolean isStopping() {
    return stopping;
  }

  /** Waits for a signal. */
  void forWork() {
    signal.await(Long.MAX_VALUE);
  }

  /** Waits for a signal or the deadline. */
  void until(long deadlineNanos) {
    long leftNanos = deadlineNanos - timers.nanoTime();
    if (leftNanos > 0) {
      Timers.Timer timer = timers.after(leftNanos, signal::signal);
      signal.await(Long.MAX_VALUE);
      timer.cancel();
    }
  }

  /**
   * Waits for a response.
   *
   * @throws MinikafkaException if the request failed
   * @throws Stopped if the member is stopping
   */
  <T> T forAnswer(CompletableFuture<T> answer) {
    answer.whenComplete((result, thrown) -> signal.signal());
    while (!answer.isDone()) {
      if (stopping) {
        throw STOPPED;
      }
      forWork();
    }
    return Failures.await(answer);
  }

  /**
   * Waits for a response, even if the member is stopping.
   *
   * @throws Stopped if the deadline passes
   */
  <T> T forAnswer(CompletableFuture<T> answer, long deadlineNanos) {
    answer.whenComplete((result, thrown) -> signal.signal());
    while (!answer.isDone()) {
      if (timers.nanoTime() - deadlineNanos >= 0) {
        throw STOPPED;
      }
      until(deadlineNanos);
    }
    return Failures.await(answer);
  }
}
