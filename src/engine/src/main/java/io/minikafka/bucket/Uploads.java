package io.minikafka.bucket;

import io.minikafka.TransferLimits;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * A bucket as its two large writers use it. Each has its own {@link UploadWindow}. In a shared one,
 * every pack of a recovery point would wait for the whole backlog of the offloads.
 */
public record Uploads(Bucket offloads, Bucket recoveryPoints) {
  private static final long OBJECT_BYTES = 4 << 20;
  private static final long YIELDING_BYTES = 1 << 20;

  /**
   * Each may have as many bytes in flight as on the smallest broker, and more on a fast link.
   *
   * @param besideLog whether a cluster's log uses the same link. Connections share a slow link
   *     evenly and clients wait for the log, so each then uploads one large object at a time.
   * @param linkIsCongested by that log; see {@link YieldingBucket}
   */
  public static Uploads of(
      Bucket bucket,
      TransferLimits limits,
      boolean besideLog,
      BooleanSupplier linkIsCongested,
      LongSupplier nanoClock) {
    if (limits.size() == 1 && !besideLog) {
      return new Uploads(bucket, bucket);
    }
    TransferLimits smallest = TransferLimits.SMALLEST;
    long partBytes = OBJECT_BYTES * smallest.offloadThreads() * smallest.partUploads();
    long packBytes = OBJECT_BYTES * smallest.packUploads();
    LongFunction<Bucket> window =
        bytes ->
            besideLog
                ? new UploadWindow(
                    new YieldingBucket(bucket, linkIsCongested, nanoClock, LockSupport::parkNanos),
                    bytes,
                    YIELDING_BYTES,
                    nanoClock)
                : new UploadWindow(bucket, bytes, bytes, nanoClock);
    return new Uploads(window.apply(partBytes), window.apply(packBytes));
  }
}
