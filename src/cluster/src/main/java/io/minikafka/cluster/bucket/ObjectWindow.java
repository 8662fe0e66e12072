package io.minikafka.cluster.bucket;

import io.minikafka.TransferLimits;
import io.minikafka.time.TransferRate;
import java.util.function.LongSupplier;

/**
 * Limits the PUTs that each ledger has in flight. A ledger may always have as many as the smallest
 * broker allows. Beyond that, it may have only as many bytes in flight as the bucket has stored
 * recently, so that a burst on a slow link does not delay the renewal of the lease. Thread-safe.
 */
final class ObjectWindow {
  private static final int MIN_OBJECTS = TransferLimits.SMALLEST.objectsInFlight();

  /** The data of three full objects, so that four exceed it even if they are not quite full. */
  private static final long MIN_BYTES = (MIN_OBJECTS - 1L) * EntryObject.MAX_DATA_BYTES;

  private final int maxObjects;
  private final LongSupplier nanoClock;
  private final TransferRate rate = TransferRate.ofBucket();

  ObjectWindow(int maxObjects, LongSupplier nanoClock) {
    this.maxObjects = maxObjects;
    this.nanoClock = nanoClock;
  }

  boolean isFull(int objects, long bytes) {
    return objects >= maxObjects
        || (bytes > MIN_BYTES && bytes >= rate.windowBytes(nanoClock.getAsLong()));
  }

  void onStored(int bytes) {
    rate.add(bytes, nanoClock.getAsLong());
  }
}
