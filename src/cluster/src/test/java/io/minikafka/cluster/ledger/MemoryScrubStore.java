package io.minikafka.cluster.ledger;

import java.util.SortedMap;
import java.util.TreeMap;

/** The {@link ScrubStore} of a {@link MemoryStorage}. */
public final class MemoryScrubStore implements ScrubStore {
  private final SortedMap<Long, String> corrupt = new TreeMap<>();
  private Progress progress = Progress.completedAt(0);

  @Override
  public synchronized SortedMap<Long, String> corruptLedgers() {
    return new TreeMap<>(corrupt);
  }

  @Override
  public synchronized void markCorrupt(long ledger, String problem) {
    corrupt.put(ledger, problem);
  }

  @Override
  public synchronized void clearCorrupt(long ledger) {
    corrupt.remove(ledger);
  }

  @Override
  public synchronized Progress progress() {
    return progress;
  }

  @Override
  public synchronized void save(Progress next) {
    progress = next;
  }
}
