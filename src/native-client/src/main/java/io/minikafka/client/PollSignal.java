package io.minikafka.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Blocks the consumer's polling or heartbeat thread until a signal or a wake-up arrives. A signal
 * means that there is work. A wake-up comes from {@link Consumer#wakeup}, and aborts the blocked
 * call.
 */
final class PollSignal {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // Guarded by lock.
  private boolean signalled;
  private boolean wakeup;

  /** Signals that there is work. Any thread may call it. */
  void signal() {
    lock.lock();
    try {
      signalled = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Aborts the polling thread's blocking call. Any thread may call it. */
  void wakeup() {
    lock.lock();
    try {
      wakeup = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * @throws WakeupException if a wake-up is pending, which this clears
   */
  void throwIfWoken() {
    lock.lock();
    try {
      if (wakeup) {
        wakeup = false;
        throw new WakeupException();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for a response. No timeout is needed, because every request has its own.
   *
   * @throws WakeupException if woken first
   * @throws MinikafkaException if the request failed
   */
  <T> T await(CompletableFuture<T> answer) {
    answer.whenComplete((result, thrown) -> signal());
    while (!answer.isDone()) {
      throwIfWoken();
      await(Long.MAX_VALUE);
    }
    return Failures.await(answer);
  }

  /**
   * Waits for a signal, unless one is pending. A wake-up or an interrupt does not end this wait,
   * and stays pending.
   */
  void awaitSignal() {
    lock.lock();
    try {
      while (!signalled) {
        changed.awaitUninterruptibly();
      }
      signalled = false;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits up to {@code nanos} for a signal or wake-up, unless one is pending. An interrupt counts
   * as a wake-up, and its flag stays set.
   */
  void await(long nanos) {
    lock.lock();
    try {
      long left = nanos;
      while (!signalled && !wakeup && left > 0) {
        left = changed.awaitNanos(left);
      }
      signalled = false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      wakeup = true;
    } finally {
      lock.unlock();
    }
  }
}
