package io.minikafka.broker.data;

import io.minikafka.Timers;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Position;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the clients' positions, one write at a time. Waiting requests share a write. Any thread.
 */
final class PositionWriter {
  private final EpochStore store;
  private final Timers timers;
  private final Executor worker;
  private final Supplier<List<Position>> positions;

  // Guarded by this.
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private Timers.@Nullable Timer refresh;
  private boolean queued;
  private boolean stopped;

  PositionWriter(
      EpochStore store, Timers timers, Executor worker, Supplier<List<Position>> positions) {
    this.store = store;
    this.timers = timers;
    this.worker = worker;
    this.positions = positions;
  }

  /** Completes when all earlier changes are stored, or the store has logged its failure. */
  synchronized CompletableFuture<Void> request() {
    if (!queued && !stopped && !store.recentLosses().isEmpty()) {
      queued = true;
      last = last.exceptionally(_ -> null).thenRunAsync(this::write, worker);
    }
    return last;
  }

  synchronized CompletableFuture<Void> stop() {
    CompletableFuture<Void> written = request();
    stopped = true;
    return written;
  }

  private void write() {
    synchronized (this) {
      queued = false;
    }
    List<Position> all = positions.get();
    store.storePositions(all);
    if (all.stream()
        .anyMatch(one -> one.kind() == Kind.RESETTING || one.kind() == Kind.UNCOMMITTED)) {
      scheduleRefresh();
    }
  }

  /** A crash would otherwise repeat the resets that have finished since. */
  private synchronized void scheduleRefresh() {
    if (refresh != null) {
      refresh.cancel();
    }
    refresh =
        timers.after(
            PendingResets.GRACE_TIME.toNanos(),
            () -> {
              var _ = request();
            });
  }
}
