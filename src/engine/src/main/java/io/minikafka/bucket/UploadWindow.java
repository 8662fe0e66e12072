package io.minikafka.bucket;

import io.minikafka.time.TransferRate;
import java.io.IOException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * A bucket whose uploads from files wait while too many bytes are in flight. A large broker has
 * threads for hundreds of them. On a slow link they would all time out, and delay a cluster's
 * lease. Thread-safe.
 */
public final class UploadWindow extends ForwardingBucket<Bucket> {
  /** A large upload that moves less than this in a second shows that the link is slow. */
  static final int LARGE_BYTES = 1 << 20;

  private final long minBytes;
  private final long slowLinkBytes;
  private final LongSupplier nanoClock;
  private final TransferRate rate = TransferRate.ofBucket();

  /** Fair, so that no upload is starved by later ones. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final Condition ended = lock.newCondition();
  private long inFlightBytes;
  private volatile boolean linkIsSlow = true;

  /**
   * @param slowLinkBytes replaces {@code minBytes} unless the last large upload was fast
   */
  UploadWindow(Bucket bucket, long minBytes, long slowLinkBytes, LongSupplier nanoClock) {
    super(bucket);
    this.minBytes = minBytes;
    this.slowLinkBytes = slowLinkBytes;
    this.nanoClock = nanoClock;
  }

  @Override
  public void put(String key, Source source, long position, int length) throws IOException {
    begin(length);
    try {
      long beganNanos = nanoClock.getAsLong();
      bucket.put(key, source, position, length);
      long nowNanos = nanoClock.getAsLong();
      rate.add(length, nowNanos);
      if (length >= LARGE_BYTES) {
        linkIsSlow = nowNanos - beganNanos > 1e9 * length / LARGE_BYTES;
      }
    } finally {
      end(length);
    }
  }

  private void begin(int bytes) {
    lock.lock();
    try {
      while (inFlightBytes >= limitBytes()) {
        ended.awaitUninterruptibly();
      }
      inFlightBytes += bytes;
    } finally {
      lock.unlock();
    }
  }

  private long limitBytes() {
    return Math.max(linkIsSlow ? slowLinkBytes : minBytes, rate.windowBytes(nanoClock.getAsLong()));
  }

  private void end(int bytes) {
    lock.lock();
    try {
      inFlightBytes -= bytes;
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Metadata does not wait. */
  @Override
  public void put(String key, byte[] content) throws IOException {
    bucket.put(key, content);
  }
}
