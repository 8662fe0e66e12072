package io.minikafka.frontend.http;

import java.util.HashMap;
import java.util.Map;

/**
 * Permits that a client may hold for as long as it likes. Each client gets at most half of those
 * that the others leave, so one cannot take them all. Thread-safe.
 */
public final class FairPermits {
  private final long limit;

  // Guarded by this.
  private final Map<String, Integer> byClient = new HashMap<>();
  private int total;

  public FairPermits(long limit) {
    this.limit = limit;
  }

  public synchronized boolean tryAcquire(String client) {
    if (heldBy(client) >= limit - total) {
      return false;
    }
    byClient.merge(client, 1, Integer::sum);
    total++;
    return true;
  }

  public synchronized void release(String client) {
    byClient.computeIfPresent(client, (_, own) -> own == 1 ? null : own - 1);
    total--;
  }

  public synchronized int heldBy(String client) {
    return byClient.getOrDefault(client, 0);
  }

  public synchronized int held() {
    return total;
  }
}
