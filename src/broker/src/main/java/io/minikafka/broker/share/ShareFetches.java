package io.minikafka.broker.share;

import io.minikafka.broker.fetch.SessionMemory;
import io.minikafka.partition.Partition;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests to share groups that have no response yet. A shutdown keeps the coordinator running
 * for them, because each may still have to give back to the coordinator any acquired records that
 * it cannot send. Any thread.
 */
public final class ShareFetches {
  final ShareWatches watches = new ShareWatches();
  final SessionMemory memory;
  private final Map<Object, ShareWorker> active = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private volatile boolean draining;

  public ShareFetches(SessionMemory memory) {
    this.memory = memory;
  }

  /** Wakes the partition's groups, because new records are visible or a download has ended. */
  public void wake(Partition partition) {
    watches.wake(partition.id());
  }

  /**
   * Registers a request. It must check {@link #isDraining} afterwards, so that {@link #drain}
   * cannot miss it.
   */
  public void add(Object request, ShareWorker worker) {
    active.put(request, worker);
  }

  public void remove(Object request) {
    active.remove(request);
    completeIfDrained();
  }

  /** While this is true, a fetch must not acquire records. */
  public boolean isDraining() {
    return draining;
  }

  /** Ends the wait of parked fetches, and completes when every fetch has its response. */
  public CompletableFuture<Void> drain() {
    draining = true;
    active.values().forEach(worker -> worker.client.peer().execute(worker::stopWaiting));
    completeIfDrained();
    return drained;
  }

  private void completeIfDrained() {
    if (draining && active.isEmpty()) {
      drained.complete(null);
    }
  }
}
