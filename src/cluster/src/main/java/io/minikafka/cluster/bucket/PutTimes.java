package io.minikafka.cluster.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Estimates the latency and the transfer rate of a PUT from those that have completed. The progress
 * of a PUT in flight shows neither, because the buffers of sockets and proxies can take a whole
 * object at once. Thread-safe.
 */
final class PutTimes {
  /** The time of a PUT up to this size counts as latency. */
  private static final int SMALL_BYTES = 64 << 10;

  /** The slowest supported link, which is assumed until a large PUT has completed. */
  private static final double SLOWEST_NANOS_PER_BYTE = 1e9 / (64 << 10);

  /**
   * The shortest time after which a PUT counts as stalled. It is several times the duration of a
   * normal PUT, so that few requests are hedged and billed twice.
   */
  private static final long MIN_LATE_NANOS = MILLISECONDS.toNanos(400);

  private static final int LATE_FACTOR = 3;

  /**
   * How many uploads {@link #lateNanos} allows for. Uploads of ledgers and of a recovery point can
   * begin to share the link at any time.
   */
  private static final int SHARING_UPLOADS = 8;

  private static final long BACKLOG_NANOS = SECONDS.toNanos(1);
  private static final long MIN_BACKLOG_BYTES = 512 << 10;

  // Guarded by this.
  private long latencyNanos;
  private double nanosPerByte = SLOWEST_NANOS_PER_BYTE;

  synchronized void add(int bytes, long tookNanos) {
    if (bytes <= SMALL_BYTES) {
      latencyNanos = latencyNanos == 0 ? tookNanos : latencyNanos + (tookNanos - latencyNanos) / 8;
      return;
    }
    double sample = (double) tookNanos / bytes;
    // A short PUT consists mostly of latency, so it cannot show that the link is slow.
    nanosPerByte = tookNanos > backlogNanos() ? sample : Math.min(nanosPerByte, sample);
  }

  /** The time after which a PUT has probably stalled. */
  synchronized long lateNanos(long bytes) {
    double shared =
        Math.min(SHARING_UPLOADS * nanosPerByte, Math.max(SLOWEST_NANOS_PER_BYTE, nanosPerByte));
    return Math.max(MIN_LATE_NANOS, LATE_FACTOR * latencyNanos)
        + (long) (Math.max(0, bytes - SMALL_BYTES) * shared);
  }

  /** The bytes that one connection stores in a second plus two round trips. */
  synchronized long backlogBytes() {
    return Math.max(MIN_BACKLOG_BYTES, (long) (backlogNanos() / nanosPerByte));
  }

  private long backlogNanos() {
    return BACKLOG_NANOS + 2 * latencyNanos;
  }
}
