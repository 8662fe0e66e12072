package io.minikafka.time;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Processes the items that wait together as one batch, so that they share a write and occupy only
 * one thread. Batches run one at a time, in order. Any thread; callers limit what they submit.
 */
public final class BatchQueue<T, R> {
  private final Executor worker;
  private final Function<List<T>, List<R>> process;

  // Guarded by this.
  private List<Entry<T, R>> waiting = new ArrayList<>();
  private boolean running;

  private record Entry<T, R>(T item, CompletableFuture<R> result) {}

  /**
   * @param process may block; returns the results of the first items, at least one, or throws to
   *     fail them all. The other items begin the next batch.
   */
  public BatchQueue(Executor worker, Function<List<T>, List<R>> process) {
    this.worker = worker;
    this.process = process;
  }

  public CompletableFuture<R> submit(T item) {
    var result = new CompletableFuture<R>();
    synchronized (this) {
      waiting.add(new Entry<>(item, result));
      if (running) {
        return result;
      }
      running = true;
    }
    schedule();
    return result;
  }

  private void schedule() {
    try {
      worker.execute(() -> run(process));
    } catch (RejectedExecutionException stopped) {
      run(_ -> {
        throw stopped;
      });
    }
  }

  private void run(Function<List<T>, List<R>> work) {
    List<Entry<T, R>> batch;
    synchronized (this) {
      batch = waiting;
      waiting = new ArrayList<>();
    }
    try {
      List<R> results = work.apply(batch.stream().map(Entry::item).toList());
      for (int i = 0; i < results.size(); i++) {
        batch.get(i).result.complete(results.get(i));
      }
      synchronized (this) {
        waiting.addAll(0, batch.subList(results.size(), batch.size()));
      }
    } catch (RuntimeException | Error e) {
      batch.forEach(entry -> entry.result.completeExceptionally(e));
    }
    synchronized (this) {
      running = !waiting.isEmpty();
      if (!running) {
        return;
      }
    }
    schedule();
  }
}
