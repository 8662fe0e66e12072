package io.minikafka.broker.schedule;

import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;

/** Counts what happens during refills, which it recognizes as scans of offsets that were read. */
final class RefillCoverage implements FaultyStores.Reads {
  long cancellations;
  long replacements;
  long compactions;
  long deliveries;

  private PartitionStore log;
  private long scannedTo;
  private boolean isRefilling;
  private int revision;

  @Override
  public void onRead(PartitionStore store, long offset, int maxBytes, ReadResult.Entries entries) {
    if (maxBytes != Delivery.READ_BYTES) {
      return;
    }
    if (!store.equals(log)) {
      log = store;
      scannedTo = 0;
      isRefilling = false;
    }
    if (offset < scannedTo) {
      compactions += isRefilling && store.revision() != revision ? 1 : 0;
      revision = store.revision();
      isRefilling = entries.nextOffset() < scannedTo;
    }
    scannedTo = Math.max(scannedTo, entries.nextOffset());
  }

  /** Call for a record whose key an earlier job has. */
  void onChange(boolean isCancellation) {
    cancellations += isRefilling && isCancellation ? 1 : 0;
    replacements += isRefilling && !isCancellation ? 1 : 0;
  }

  void onDelivery() {
    deliveries += isRefilling ? 1 : 0;
  }
}
