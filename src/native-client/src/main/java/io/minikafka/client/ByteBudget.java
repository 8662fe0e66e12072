package io.minikafka.client;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the bytes that a producer buffers. Thread-safe. Waiting threads are served in arrival
 * order, so small records cannot starve a large one.
 */
final class ByteBudget {
  private final int limitBytes;
  private final boolean blocking;
  private final int maxBlockMs;
  private final Runnable onShort;
  private final Semaphore free;

  /**
   * The number of threads that lack space. It rises before {@link #onShort} runs, so {@link
   * #isShort} is already true for any batch created after that callback. Such a batch then does not
   * linger either.
   */
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * @param onShort sends partly filled batches to free space. A thread runs it before waiting.
   */
  ByteBudget(int limitBytes, boolean blocking, int maxBlockMs, Runnable onShort) {
    this.limitBytes = limitBytes;
    this.blocking = blocking;
    this.maxBlockMs = maxBlockMs;
    this.onShort = onShort;
    this.free = new Semaphore(limitBytes, true);
  }

  /**
   * Reserves buffer space.
   *
   * @param mayWait false on a thread that may itself have to free the space
   * @throws BufferFullException if the space is not available in time
   * @throws NotSentException if interrupted while waiting; the interrupt flag stays set
   */
  void take(long bytes, boolean mayWait) {
    if (bytes > limitBytes) {
      throw new BufferFullException(
          "a record of %d bytes is too large; maxBufferedBytes is %d".formatted(bytes, limitBytes),
          null);
    }
    // tryAcquire ignores fairness, which is harmless while no thread is queued.
    if (!free.hasQueuedThreads() && free.tryAcquire((int) bytes)) {
      return;
    }
    waiting.incrementAndGet();
    try {
      onShort.run();
      boolean taken =
          blocking && mayWait
              ? free.tryAcquire((int) bytes, maxBlockMs, TimeUnit.MILLISECONDS)
              : free.tryAcquire((int) bytes);
      if (!taken) {
        throw new BufferFullException(
            "%d bytes are buffered or in flight; maxBufferedBytes is %d%s"
                .formatted(limitBytes - free.availablePermits(), limitBytes, reason(mayWait)),
            null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NotSentException("interrupted while waiting for memory", e);
    } finally {
      waiting.decrementAndGet();
    }
  }

  private String reason(boolean mayWait) {
    if (!blocking) {
      return "";
    }
    return mayWait
        ? ", and none became free within %d ms".formatted(maxBlockMs)
        : ", and a callback cannot wait for buffer space";
  }

  /** Whether a thread is waiting for space. */
  boolean isShort() {
    return waiting.get() > 0;
  }

  void giveBack(long bytes) {
    free.release((int) bytes);
  }
}
