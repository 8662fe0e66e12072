package io.minikafka.broker.jobid;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The hashes of the IDs whose sends are in flight. A send claims all of its IDs or none, because
 * two batches that each held a part would wait for each other. Thread-safe.
 */
final class Claims {
  private final Map<Long, Gate> holders = new HashMap<>();

  /** Claims the hashes, or returns the gate of a send that holds one of them. */
  synchronized Optional<Gate> claim(List<Long> hashes, Gate released) {
    for (Long hash : hashes) {
      Gate holder = holders.get(hash);
      if (holder != null) {
        return Optional.of(holder);
      }
    }
    hashes.forEach(hash -> holders.put(hash, released));
    return Optional.empty();
  }

  void release(List<Long> hashes, Gate released) {
    synchronized (this) {
      hashes.forEach(holders::remove);
    }
    released.open();
  }
}
