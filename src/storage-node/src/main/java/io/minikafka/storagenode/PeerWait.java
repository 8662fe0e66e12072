package io.minikafka.storagenode;

import java.time.Duration;

/**
 * How long a starting node waits for an absent one that might have newer data. Any thread.
 *
 * <p>A volume snapshot looks like a crash, and only the other nodes can tell them apart. Waiting
 * forever would stop a cluster in which one machine does not survive a power failure. So a node
 * without any sign of a restore trusts its disk after {@link #LIMIT}.
 */
final class PeerWait {
  static final Duration LIMIT = Duration.ofSeconds(30);

  private final boolean unlimited;
  private volatile long sinceNanos = System.nanoTime();

  /**
   * @param unlimited whether the directory is known to be a copy
   */
  PeerWait(boolean unlimited) {
    this.unlimited = unlimited;
  }

  boolean unlimited() {
    return unlimited;
  }

  /** Call when the awaited node's process was seen. */
  void restart() {
    sinceNanos = System.nanoTime();
  }

  boolean isOver() {
    return !unlimited && System.nanoTime() - sinceNanos > LIMIT.toNanos();
  }
}
