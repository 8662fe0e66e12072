package io.minikafka.security.login;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders the expensive steps of logins on one thread: TLS handshakes on an event loop, or password
 * and token checks on the hasher. Addresses take turns, and so do the users of one address, which
 * may be a proxy's. An address that is alone gets every turn.
 *
 * <p>A turn is only computation, so neither a slow client nor the delay of a failure holds one. The
 * thread gets one step at a time, and does its other work in between.
 *
 * <p>The queue refuses nothing. Each step belongs to an open connection or call, which have their
 * own limits, and leaves the queue when that ends. Thread-safe.
 */
public final class LoginQueue {
  private final Executor thread;

  // Guarded by this. Steps by address and user, next turn first. No collection inside is empty.
  private final SequencedMap<String, SequencedMap<String, SequencedSet<Step<?>>>> waiting =
      new LinkedHashMap<>();
  private boolean running;

  private record Step<T>(
      String address, String user, Supplier<T> work, CompletableFuture<T> result) {
    void run() {
      var _ = result.completeAsync(work, Runnable::run);
    }
  }

  public LoginQueue(Executor thread) {
    this.thread = thread;
  }

  /**
   * Queues a step. Cancel the result when the client has left. It is also cancelled if the thread
   * has stopped.
   *
   * @param user empty if it is not known yet
   */
  public <T> CompletableFuture<T> submit(String address, String user, Supplier<T> work) {
    var step = new Step<>(address, user, work, new CompletableFuture<T>());
    var _ = step.result.whenComplete((_, _) -> remove(step));
    if (add(step)) {
      scheduleTurn();
    }
    return step.result;
  }

  /** Returns whether the queue was idle. */
  private synchronized boolean add(Step<?> step) {
    waiting
        .computeIfAbsent(step.address, _ -> new LinkedHashMap<>())
        .computeIfAbsent(step.user, _ -> new LinkedHashSet<>())
        .add(step);
    boolean idle = !running;
    running = true;
    return idle;
  }

  private synchronized void remove(Step<?> step) {
    waiting.computeIfPresent(
        step.address,
        (_, users) -> {
          users.computeIfPresent(
              step.user, (_, steps) -> steps.remove(step) && steps.isEmpty() ? null : steps);
          return users.isEmpty() ? null : users;
        });
  }

  private void scheduleTurn() {
    try {
      thread.execute(this::takeTurn);
    } catch (RejectedExecutionException stopped) {
      for (Step<?> step = next(); step != null; step = next()) {
        step.result.cancel(false);
      }
    }
  }

  private void takeTurn() {
    Step<?> step = next();
    if (step != null) {
      step.run();
      if (hasMore()) {
        scheduleTurn();
      }
    }
  }

  private synchronized boolean hasMore() {
    running = !waiting.isEmpty();
    return running;
  }

  /** Returns null, and makes the queue idle, if no step waits. */
  private synchronized @Nullable Step<?> next() {
    return hasMore() ? rotate(rotate(waiting)).getFirst() : null;
  }

  /** Moves the first entry to the end, and returns its value. */
  private static <V> V rotate(SequencedMap<String, V> line) {
    var first = line.firstEntry();
    line.putLast(first.getKey(), first.getValue());
    return first.getValue();
  }
}
