package io.minikafka.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A bucket whose large uploads wait while a cluster's log congests the link. Connections share a
 * link evenly, so a burst would otherwise take three times as long, and its producer time out.
 *
 * <p>Uploads wait for about a minute in a row, and for a tenth of the time in the long run. They
 * copy as much as the log writes, so they must keep their share under sustained load. Thread-safe.
 */
final class YieldingBucket extends ForwardingBucket<Bucket> {
  /** Long, so that few checks fall between two requests of a burst. */
  private static final long PAUSE_NANOS = SECONDS.toNanos(2);

  private static final long PAUSE_COST_NANOS = 10 * PAUSE_NANOS;
  private static final long MAX_DEBT_NANOS = 30 * PAUSE_COST_NANOS;

  private final BooleanSupplier shouldYield;
  private final LongSupplier nanoClock;
  private final LongConsumer sleepNanos;

  /** When the pauses so far are paid for. Guarded by this. */
  private long paidNanos;

  YieldingBucket(
      Bucket bucket, BooleanSupplier shouldYield, LongSupplier nanoClock, LongConsumer sleepNanos) {
    super(bucket);
    this.shouldYield = shouldYield;
    this.nanoClock = nanoClock;
    this.sleepNanos = sleepNanos;
    this.paidNanos = nanoClock.getAsLong();
  }

  @Override
  public void put(String key, Source source, long position, int length) throws IOException {
    while (length >= UploadWindow.LARGE_BYTES && shouldYield.getAsBoolean() && tryPause()) {
      sleepNanos.accept(PAUSE_NANOS);
    }
    bucket.put(key, source, position, length);
  }

  /** Metadata does not wait. */
  @Override
  public void put(String key, byte[] content) throws IOException {
    bucket.put(key, content);
  }

  private synchronized boolean tryPause() {
    long nowNanos = nanoClock.getAsLong();
    long debtNanos = Math.max(0, paidNanos - nowNanos) + PAUSE_COST_NANOS;
    if (debtNanos > MAX_DEBT_NANOS) {
      return false;
    }
    paidNanos = nowNanos + debtNanos;
    return true;
  }
}
