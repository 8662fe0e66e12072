package io.minikafka.cluster.ledger;

import java.util.HashMap;
import java.util.Map;

/** The simulations' storage keeps the contract of the real one. */
class MemoryStorageTest extends LedgersContract {
  private final Map<String, MemoryStorage> clusters = new HashMap<>();

  @Override
  protected MemoryStorage.Client ledgers(String clusterId) {
    return clusters.computeIfAbsent(clusterId, _ -> new MemoryStorage()).connect();
  }

  @Override
  protected RootStore rootStore(String clusterId) {
    return ledgers(clusterId);
  }
}
