package io.minikafka.cli.apply;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The responses to calls that change nothing. The calls overlap, so that many items share a round
 * trip. {@link #get} repeats one that has failed, so errors arrive in the caller's order.
 */
final class Prefetched<K, V> {
  /** Fits the memory that the smallest broker has for calls. */
  private static final int MAX_IN_FLIGHT = 32;

  private final Call<K, V> call;
  private final Map<K, V> responses = new ConcurrentHashMap<>();

  interface Call<K, V> {
    V send(K key) throws IOException;
  }

  private Prefetched(Call<K, V> call) {
    this.call = call;
  }

  /** Returns when the calls have ended. None starts after the broker has become unavailable. */
  static <K, V> Prefetched<K, V> of(Collection<K> keys, Call<K, V> call) {
    var all = new Prefetched<>(call);
    var stopped = new AtomicBoolean();
    try (var threads = Executors.newFixedThreadPool(MAX_IN_FLIGHT)) {
      for (K key : keys) {
        var _ = threads.submit(() -> all.fetch(key, stopped));
      }
    }
    return all;
  }

  private void fetch(K key, AtomicBoolean stopped) {
    try {
      if (!stopped.get()) {
        responses.put(key, call.send(key));
      }
    } catch (IOException e) {
      stopped.compareAndSet(false, Plan.isFatal(e));
    }
  }

  /** Makes the call now if it has no response for the key. */
  V get(K key) throws IOException {
    V response = responses.get(key);
    return response != null ? response : call.send(key);
  }
}
