package io.minikafka.topic;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs topic changes one at a time, in submission order. A change starts on the worker executor and
 * may block there. Its turn lasts until its future completes.
 *
 * <p>A change of a single topic can end its turn early with {@link #defer}, which postpones its
 * catalog write. Waiting changes of other topics then start too, and all share one catalog write. A
 * change that is not limited to one topic waits until all deferred changes have completed.
 *
 * <p>A change that is cancelled before its turn is skipped. Any thread may submit changes.
 */
final class ChangeQueue {
  /**
   * The most changes that share one catalog write. Without a limit, a steady stream of changes
   * could postpone the write forever.
   */
  private static final int MAX_CHANGES_PER_WRITE = 1000;

  private final Executor worker;

  // Guarded by itself.
  private final Deque<Change<?>> waiting = new ArrayDeque<>();

  /** Guarded by {@link #waiting}. */
  private boolean busy;

  // Used only by the thread that runs the current change.
  private final Map<String, Change<?>> deferred = new HashMap<>();
  private @Nullable Change<?> current;
  private Runnable write = () -> {};
  private int begunSinceDeferral;

  /**
   * @param ended completes when the work finishes; unlike {@code promise}, callers cannot cancel it
   */
  private record Change<T>(
      @Nullable String topic,
      Supplier<CompletableFuture<T>> work,
      CompletableFuture<T> promise,
      CompletableFuture<Void> ended,
      AtomicBoolean hasTurn) {
    Change(@Nullable String topic, Supplier<CompletableFuture<T>> work) {
      this(
          topic,
          work,
          new CompletableFuture<>(),
          new CompletableFuture<>(),
          new AtomicBoolean(true));
    }
  }

  ChangeQueue(Executor worker) {
    this.worker = worker;
  }

  /**
   * Queues a change and returns its result. Cancelling the future withdraws a change that has not
   * started.
   */
  <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> work) {
    return submit(null, work);
  }

  /**
   * @param topic the only topic that the change reads or modifies; null if it is not limited to one
   */
  <T> CompletableFuture<T> submit(@Nullable String topic, Supplier<CompletableFuture<T>> work) {
    var change = new Change<>(topic, work);
    synchronized (waiting) {
      waiting.add(change);
      if (busy) {
        return change.promise;
      }
      busy = true;
    }
    next();
    return change.promise;
  }

  /**
   * Ends the turn of the running change, which must be limited to one topic.
   *
   * @param sharedWrite runs once for all deferred changes, and must cause them to complete
   */
  void defer(Runnable sharedWrite) {
    Change<?> change = Objects.requireNonNull(current);
    deferred.put(Objects.requireNonNull(change.topic), change);
    write = sharedWrite;
    endTurn(change);
  }

  private void endTurn(Change<?> change) {
    if (change.hasTurn.getAndSet(false)) {
      next();
    }
  }

  private Change<?> nextIndependentOrWrite() {
    if (++begunSinceDeferral < MAX_CHANGES_PER_WRITE) {
      for (var changes = waiting.iterator(); changes.hasNext(); ) {
        Change<?> change = changes.next();
        if (change.topic == null) {
          break;
        }
        if (!deferred.containsKey(change.topic)) {
          changes.remove();
          return change;
        }
      }
    }
    List<Change<?>> batch = List.copyOf(deferred.values());
    deferred.clear();
    begunSinceDeferral = 0;
    var shared =
        new Change<Void>(
            null,
            () -> {
              write.run();
              return CompletableFuture.allOf(
                  batch.stream().map(Change::ended).toArray(CompletableFuture<?>[]::new));
            });
    var _ =
        shared.promise.exceptionally(failure -> {
          batch.forEach(change -> change.promise.completeExceptionally(failure));
          return null;
        });
    return shared;
  }

  private void next() {
    while (true) {
      Change<?> change;
      synchronized (waiting) {
        change = deferred.isEmpty() ? waiting.poll() : nextIndependentOrWrite();
        if (change == null) {
          busy = false;
          return;
        }
      }
      if (change.promise.isDone()) {
        continue;
      }
      try {
        worker.execute(() -> begin(change));
        return;
      } catch (RejectedExecutionException e) {
        change.promise.completeExceptionally(e);
      }
    }
  }

  private <T> void begin(Change<T> change) {
    current = change;
    CompletableFuture<T> done;
    try {
      done = change.promise.isDone() ? change.promise : change.work.get();
    } catch (RuntimeException | Error e) {
      done = CompletableFuture.failedFuture(e);
    }
    done.whenComplete((value, failure) -> {
      if (failure != null) {
        change.promise.completeExceptionally(failure);
      } else {
        change.promise.complete(value);
      }
      change.ended.complete(null);
      endTurn(change);
    });
  }
}
