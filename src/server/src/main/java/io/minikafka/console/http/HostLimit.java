package io.minikafka.console.http;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** A {@link Limit} for each client address that has a request in progress. Thread-safe. */
final class HostLimit {
  private record Shared(Limit limit, int requests) {}

  private final Supplier<Limit> newLimit;

  // Guarded by this.
  private final Map<String, Shared> hosts = new HashMap<>();

  HostLimit(Supplier<Limit> newLimit) {
    this.newLimit = newLimit;
  }

  <T> T call(String host, Supplier<T> work) {
    Limit limit = count(host, 1);
    try (var _ = limit.acquire()) {
      return work.get();
    } finally {
      count(host, -1);
    }
  }

  private synchronized Limit count(String host, int change) {
    Shared old = hosts.computeIfAbsent(host, _ -> new Shared(newLimit.get(), 0));
    if (old.requests + change == 0) {
      hosts.remove(host);
    } else {
      hosts.put(host, new Shared(old.limit, old.requests + change));
    }
    return old.limit;
  }
}
