package io.minikafka.net.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that all decoded requests use. A request that does not fit waits in the FIFO
 * queue of its {@link Kind}. Thread-safe.
 */
public final class RequestHeap {
  /**
   * A request's priority. Each kind may fill less of the limit than the kinds declared before it,
   * so parked requests cannot lock out prompt ones.
   */
  public enum Kind {
    /** Completes without waiting for other clients, such as a commit. */
    PROMPT(8),
    /**
     * A small request that may park (wait for other clients), such as a fetch of a few partitions.
     */
    SMALL_PARKING(7),
    /** A large request that may park, such as a fetch of a thousand partitions. */
    LARGE_PARKING(6);

    private static final int MAX_SMALL_FRAME_BYTES = 4 << 10;

    private final int eighthsOfLimit;

    Kind(int eighthsOfLimit) {
      this.eighthsOfLimit = eighthsOfLimit;
    }

    public static Kind of(boolean mayPark, int frameBytes) {
      if (!mayPark) {
        return PROMPT;
      }
      return frameBytes <= MAX_SMALL_FRAME_BYTES ? SMALL_PARKING : LARGE_PARKING;
    }
  }

  private record Waiter(long bytes, Runnable onReserved) {}

  private final long limitBytes;
  private final AtomicLong retainedBytes = new AtomicLong();

  // Guarded by this.
  private final Map<Kind, Queue<Waiter>> waiters = new EnumMap<>(Kind.class);
  private long usedBytes;

  /** Written under the lock. */
  private volatile boolean contended;

  RequestHeap(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns false if the bytes do not fit or an earlier request of the kind waits. */
  public synchronized boolean tryReserve(Kind kind, long bytes) {
    return !waiters.containsKey(kind) && take(kind, bytes);
  }

  /**
   * Returns the most heap that a request may wait for. A larger amount might never become free, and
   * the request would block its queue.
   */
  public long maxWaitBytes(Kind kind) {
    return limitBytes(kind) / 2;
  }

  /**
   * Queues a reservation of {@code bytes}, which must not exceed {@link #maxWaitBytes}.
   *
   * @param onReserved called on any thread, possibly before this returns
   */
  public void reserveLater(Kind kind, long bytes, Runnable onReserved) {
    synchronized (this) {
      waiters.computeIfAbsent(kind, _ -> new ArrayDeque<>()).add(new Waiter(bytes, onReserved));
    }
    release(0);
  }

  public void release(long bytes) {
    List<Waiter> served;
    synchronized (this) {
      usedBytes -= bytes;
      if (waiters.isEmpty()) {
        return;
      }
      served = serveWaiters();
    }
    served.forEach(waiter -> waiter.onReserved.run());
  }

  /** Counts reserved heap that stays reserved until a client has sent more of its request. */
  public void addRetained(long bytes) {
    retainedBytes.addAndGet(bytes);
  }

  public boolean isMuchRetained() {
    return retainedBytes.get() > limitBytes / 8;
  }

  /** Whether any request waits. */
  public boolean isContended() {
    return contended;
  }

  private List<Waiter> serveWaiters() {
    List<Waiter> served = new ArrayList<>();
    waiters.forEach((kind, queue) -> {
      while (!queue.isEmpty() && take(kind, queue.element().bytes)) {
        served.add(queue.remove());
      }
    });
    waiters.values().removeIf(Queue::isEmpty);
    contended = !waiters.isEmpty();
    return served;
  }

  private boolean take(Kind kind, long bytes) {
    boolean fits = usedBytes + bytes <= limitBytes(kind);
    usedBytes += fits ? bytes : 0;
    return fits;
  }

  private long limitBytes(Kind kind) {
    return limitBytes / 8 * kind.eighthsOfLimit;
  }
}
