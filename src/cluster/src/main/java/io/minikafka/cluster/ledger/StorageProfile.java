package io.minikafka.cluster.ledger;

import io.minikafka.time.TransferRate;

/**
 * Describes how to use a kind of storage efficiently.
 *
 * @param batchBytes how much a writer collects for one request unless it is flushed; 0 if it sends
 *     each entry at once
 * @param flushIntervalNanos the average time between flushes of small batches
 * @param maxLogEntries the number of entries at which a log becomes slow to replay, however small
 *     they are
 */
public record StorageProfile(int batchBytes, long flushIntervalNanos, int maxLogEntries) {
  /** For storage with fast requests that cost nothing. */
  public static final StorageProfile UNBATCHED = new StorageProfile(0, 0, 100_000);

  /**
   * Whether writers collect entries into batches, because requests are slow and billed. Readers of
   * such storage see an entry without waiting for a later one, so an idle log needs no writes.
   */
  public boolean isBatched() {
    return batchBytes > 0;
  }

  public TransferRate newTransferRate() {
    return isBatched() ? TransferRate.ofBucket() : TransferRate.ofStorageNodes();
  }
}
