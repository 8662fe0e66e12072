package io.minikafka.broker.jobid;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What sends wait for: a scan, or another send. Unlike a future, it drops a waiter whose request
 * has ended, so that clients which retry during a stall cannot fill the heap. Thread-safe.
 */
final class Gate {
  private final Set<Waiter> waiting = new LinkedHashSet<>();
  private volatile boolean isOpen;

  private record Waiter(CompletableFuture<Void> opened) {}

  boolean isOpen() {
    return isOpen;
  }

  /** Completes when the gate opens, unless the request has ended by then. */
  synchronized CompletableFuture<Void> await(CompletableFuture<?> request) {
    if (isOpen) {
      return CompletableFuture.completedFuture(null);
    }
    var waiter = new Waiter(new CompletableFuture<>());
    waiting.add(waiter);
    var _ = request.whenComplete((_, _) -> remove(waiter));
    return waiter.opened;
  }

  private synchronized void remove(Waiter waiter) {
    waiting.remove(waiter);
  }

  void open() {
    List<Waiter> woken;
    synchronized (this) {
      isOpen = true;
      woken = List.copyOf(waiting);
      waiting.clear();
    }
    woken.forEach(waiter -> waiter.opened.complete(null));
  }
}
