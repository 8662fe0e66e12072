package io.minikafka.security;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs password checks on the hasher, taking hosts in turn so that one cannot starve the rest. Any
 * thread.
 */
final class HashQueue {
  static final int MAX_PER_HOST = 256;
  private static final int MAX_WAITING = 1024;

  private final Executor hasher;

  // Guarded by this.
  private final LinkedHashMap<String, Queue<Runnable>> byHost = new LinkedHashMap<>();
  private int waiting;

  HashQueue(Executor hasher) {
    this.hasher = hasher;
  }

  /** False if the queue is full or the broker is stopping. */
  boolean offer(String host, Runnable check) {
    if (!add(host, check)) {
      return false;
    }
    try {
      hasher.execute(() -> next().run());
      return true;
    } catch (RejectedExecutionException stopping) {
      return false;
    }
  }

  private synchronized boolean add(String host, Runnable check) {
    if (waiting == MAX_WAITING) {
      return false;
    }
    Queue<Runnable> checks = byHost.computeIfAbsent(host, _ -> new ArrayDeque<>());
    if (checks.size() == MAX_PER_HOST) {
      return false;
    }
    waiting++;
    return checks.add(check);
  }

  private synchronized Runnable next() {
    var first = Objects.requireNonNull(byHost.pollFirstEntry());
    Runnable check = first.getValue().remove();
    if (!first.getValue().isEmpty()) {
      byHost.putLast(first.getKey(), first.getValue());
    }
    waiting--;
    return check;
  }
}
