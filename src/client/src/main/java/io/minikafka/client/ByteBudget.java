package io.minikafka.client;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The bytes a producer may hold. Any thread; who waits is served in the order they came, so a large
 * record is not starved by small ones.
 */
final class ByteBudget {
  private final int limitBytes;
  private final boolean blocking;
  private final int maxBlockMs;
  private final Runnable onShort;
  private final Semaphore free;

  /**
   * Who has asked for more than there is. Counted before {@link #onShort}: from then on it holds.
   */
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * @param onShort called by who is about to wait: send what lies in half-full batches
   */
  ByteBudget(int limitBytes, boolean blocking, int maxBlockMs, Runnable onShort) {
    this.limitBytes = limitBytes;
    this.blocking = blocking;
    this.maxBlockMs = maxBlockMs;
    this.onShort = onShort;
    this.free = new Semaphore(limitBytes, true);
  }

  /**
   * Takes so many bytes.
   *
   * @param mayWait false on a thread that may have to make the room
   * @throws BufferFullException if there is no room, or none in time
   * @throws NotSentException if interrupted while waiting; the interrupt stays set
   */
  void take(long bytes, boolean mayWait) {
    if (bytes > limitBytes) {
      throw new BufferFullException(
          "a record of %d bytes is too large; maxBufferedBytes is %d".formatted(bytes, limitBytes),
          null);
    }
    // Without a queue barging takes nobody's place.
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

  /** Whether somebody waits for bytes. */
  boolean isShort() {
    return waiting.get() > 0;
  }

  void giveBack(long bytes) {
    free.release((int) bytes);
  }
}
