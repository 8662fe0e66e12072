package io.minikafka.bucket;

import static io.minikafka.TransferLimits.SMALLEST;

import io.minikafka.TransferLimits;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A bucket as its two large writers use it. Each has its own {@link UploadWindow}. In a shared one,
 * every pack of a recovery point would wait for the whole backlog of the offloads.
 */
public record Uploads(Bucket offloads, Bucket recoveryPoints) {
  private static final long OBJECT_BYTES = 4 << 20;
  private static final long MIN_PART_BYTES =
      OBJECT_BYTES * SMALLEST.offloadThreads() * SMALLEST.partUploads();
  private static final long MIN_PACK_BYTES = OBJECT_BYTES * SMALLEST.packUploads();

  /** Each may have as many bytes in flight as on the smallest broker, and more on a fast link. */
  public static Uploads of(Bucket bucket, TransferLimits limits, LongSupplier nanoClock) {
    if (limits.size() == 1) {
      return new Uploads(bucket, bucket);
    }
    return new Uploads(
        new UploadWindow(bucket, MIN_PART_BYTES, MIN_PART_BYTES, nanoClock),
        new UploadWindow(bucket, MIN_PACK_BYTES, MIN_PACK_BYTES, nanoClock));
  }

  /**
   * For a link that a cluster's log also uses. Connections share a slow link evenly and clients
   * wait for the log, so each writer then uploads one large object at a time.
   *
   * @param linkIsCongested by that log; see {@link YieldingBucket}
   * @param pointIsAwaited a recovery point then does not yield. A deletion waits only briefly for
   *     it, and cannot be undone without it.
   */
  public static Uploads besideLog(
      Bucket bucket,
      BooleanSupplier linkIsCongested,
      BooleanSupplier pointIsAwaited,
      LongSupplier nanoClock) {
    BooleanSupplier packsYield =
        () -> !pointIsAwaited.getAsBoolean() && linkIsCongested.getAsBoolean();
    var parts = new YieldingBucket(bucket, linkIsCongested, nanoClock, LockSupport::parkNanos);
    var packs = new YieldingBucket(bucket, packsYield, nanoClock, LockSupport::parkNanos);
    return new Uploads(
        new UploadWindow(parts, MIN_PART_BYTES, UploadWindow.LARGE_BYTES, nanoClock),
        new UploadWindow(packs, MIN_PACK_BYTES, UploadWindow.LARGE_BYTES, nanoClock));
  }
}
