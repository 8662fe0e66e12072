package io.minikafka.client;

import java.util.ConcurrentModificationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that one thread at a time uses a consumer, and none after it is closed. Callbacks may
 * reenter the consumer, but only for some operations.
 */
final class SingleThreadGuard {
  private final AtomicReference<@Nullable Thread> user = new AtomicReference<>();

  // Used only by the thread inside the guard.
  private int depth;
  private boolean closed;

  /**
   * @throws ConcurrentModificationException if another thread is using the consumer
   * @throws IllegalStateException if the consumer is closed
   */
  <T> T use(Supplier<T> work) {
    enter();
    try {
      return work.get();
    } finally {
      leave();
    }
  }

  /**
   * Works like {@link #use}, for operations that callbacks must not call.
   *
   * @throws IllegalStateException if called from a callback
   */
  <T> T useOutside(Supplier<T> work) {
    return use(() -> {
      if (depth > 1) {
        throw new IllegalStateException(
            "a callback may not poll, subscribe, assign or close the consumer");
      }
      return work.get();
    });
  }

  void run(Runnable work) {
    use(() -> {
      work.run();
      return true;
    });
  }

  void runOutside(Runnable work) {
    useOutside(() -> {
      work.run();
      return true;
    });
  }

  /**
   * Runs a shutdown operation. A pending interrupt is cleared so that it cannot abort the work, and
   * restored afterwards.
   */
  void runToItsEnd(Runnable work) {
    boolean interrupted = Thread.interrupted();
    try {
      runOutside(work);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Rejects all later calls. The caller is inside the guard. */
  void close() {
    closed = true;
  }

  private void enter() {
    Thread other = user.compareAndExchange(null, Thread.currentThread());
    if (other != null && other != Thread.currentThread()) {
      throw new ConcurrentModificationException(
          "this consumer is being used by thread " + other.getName());
    }
    if (closed) {
      user.set(null);
      throw new IllegalStateException("the consumer is closed");
    }
    depth++;
  }

  private void leave() {
    depth--;
    if (depth == 0) {
      user.set(null);
    }
  }
}
