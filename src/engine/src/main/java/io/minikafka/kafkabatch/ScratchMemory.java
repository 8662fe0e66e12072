package io.minikafka.kafkabatch;

import java.util.concurrent.Semaphore;

/**
 * Limits the memory that threads use while they decompress, convert or copy a batch. A batch can
 * expand to many MiB, and its size is not known in advance. So a thread that needs more than {@link
 * #SMALL_BYTES} takes one of a few permits, and waits if there is none.
 *
 * <p>Scopes nest, and the permit is returned when the thread closes its outermost one. A scope must
 * never wait for a client, which keeps the wait for a permit short. Not for event loops.
 */
public final class ScratchMemory implements AutoCloseable {
  private static final int SMALL_BYTES = 1 << 20;

  /** The heap stands for the memory limit, of which it is a quarter. */
  private static final long HEAP_BYTES_PER_PERMIT = 48 << 20;

  static final int PERMITS =
      Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_PERMIT, 1, 1024);

  private static final Semaphore FREE = new Semaphore(PERMITS, true);
  private static final ThreadLocal<ScratchMemory> OF_THREAD =
      ThreadLocal.withInitial(ScratchMemory::new);

  private int depth;
  private boolean hasPermit;

  private ScratchMemory() {}

  /** Opens a scope, which the same thread must close once. */
  public static ScratchMemory open() {
    ScratchMemory scope = OF_THREAD.get();
    scope.depth++;
    return scope;
  }

  /** Call it before allocating a buffer of this size. Waits for a permit if that is large. */
  public void require(long bytes) {
    if (bytes > SMALL_BYTES) {
      acquire();
    }
  }

  /** Waits for a permit, unless the thread has one. */
  public void acquire() {
    if (!hasPermit) {
      FREE.acquireUninterruptibly();
      hasPermit = true;
    }
  }

  @Override
  public void close() {
    if (--depth == 0 && hasPermit) {
      hasPermit = false;
      FREE.release();
    }
  }
}
