package io.minikafka.security.login;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Queues password and token checks for the hasher thread. It takes the hosts in turn, so that one
 * host cannot starve the rest. The limits per host and in total count slots, of which a check takes
 * at least one. Thread-safe.
 */
final class HashQueue {
  static final int MAX_PER_HOST = 256;
  static final int MAX_WAITING = 1024;

  private final Executor hasher;

  // Guarded by this.
  private final LinkedHashMap<String, Queue<Check>> byHost = new LinkedHashMap<>();
  private int waiting;

  private record Check(Runnable work, int slots) {}

  HashQueue(Executor hasher) {
    this.hasher = hasher;
  }

  /**
   * Queues a check that takes one slot. Returns false if the queue or the host's share of it is
   * full, or if the broker is stopping.
   */
  boolean offer(String host, Runnable check) {
    return offer(host, 1, check);
  }

  /** Queues a check that may take several slots, because it keeps a long token in memory. */
  boolean offer(String host, int slots, Runnable check) {
    if (!add(host, new Check(check, slots))) {
      return false;
    }
    try {
      hasher.execute(() -> next().run());
      return true;
    } catch (RejectedExecutionException stopping) {
      return false;
    }
  }

  private synchronized boolean add(String host, Check check) {
    if (waiting + check.slots > MAX_WAITING) {
      return false;
    }
    Queue<Check> checks = byHost.computeIfAbsent(host, _ -> new ArrayDeque<>());
    if (checks.stream().mapToInt(Check::slots).sum() + check.slots > MAX_PER_HOST) {
      return false;
    }
    waiting += check.slots;
    return checks.add(check);
  }

  private synchronized Runnable next() {
    var first = Objects.requireNonNull(byHost.pollFirstEntry());
    Check check = first.getValue().remove();
    if (!first.getValue().isEmpty()) {
      byHost.putLast(first.getKey(), first.getValue());
    }
    waiting -= check.slots;
    return check.work;
  }
}
