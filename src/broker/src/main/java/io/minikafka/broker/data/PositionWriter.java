package io.minikafka.broker.data;

import io.minikafka.Timers;
import io.minikafka.directory.EpochStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Stores the clients' positions, one write at a time. Waiting requests share a write. Any thread.
 */
final class PositionWriter {
  private final EpochStore store;
  private final Timers timers;
  private final Executor worker;

  // Guarded by this.
  private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);
  private Timers.@Nullable Timer refresh;
  private boolean queued;
  private boolean stopped;

  PositionWriter(EpochStore store, Timers timers, Executor worker) {
    this.store = store;
    this.timers = timers;
    this.worker = worker;
  }

  /** Completes with true when all earlier changes are stored, and with false if that has failed. */
  synchronized CompletableFuture<Boolean> request() {
    if (!queued && !stopped) {
      queued = true;
      last = last.handleAsync((_, _) -> write(), worker);
    }
    return last;
  }

  synchronized CompletableFuture<Boolean> stop() {
    CompletableFuture<Boolean> written = store.recentLosses().isSettled() ? last : request();
    stopped = true;
    return written;
  }

  private boolean write() {
    synchronized (this) {
      queued = false;
    }
    boolean stored = store.storePositions();
    scheduleRefresh();
    return stored;
  }

  /** A crash would otherwise treat the consumers that have resumed since as stale. */
  synchronized void scheduleRefresh() {
    if (refresh != null) {
      refresh.cancel();
    }
    if (store.recentLosses().isSettled()) {
      return;
    }
    refresh =
        timers.after(
            PendingResets.GRACE_TIME.toNanos(),
            () -> {
              var _ = request();
            });
  }
}
