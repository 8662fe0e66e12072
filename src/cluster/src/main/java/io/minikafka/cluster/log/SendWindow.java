package io.minikafka.cluster.log;

import java.util.concurrent.TimeUnit;

/**
 * Limits the entries in flight to what the storage nodes confirm quickly.
 *
 * <p>An append's timeout includes its wait behind earlier entries. Without a limit, a burst to slow
 * nodes times out, and BookKeeper sends all of it again until the leader gives up.
 *
 * <p>Not thread-safe.
 */
final class SendWindow {
  private static final int MIN_ENTRIES = 2;

  /** An eighth of the default timeout, because the window can double within one round trip. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private int entries = MIN_ENTRIES;

  boolean isFull(long inFlight) {
    return inFlight >= entries;
  }

  /** Takes the number of entries that were in flight, including the confirmed one. */
  void onConfirmed(long latencyNanos, long inFlight) {
    if (latencyNanos > SLOW_NANOS) {
      entries = Math.max(MIN_ENTRIES, entries - 1);
    } else if (isFull(inFlight)) {
      entries++;
    }
  }
}
