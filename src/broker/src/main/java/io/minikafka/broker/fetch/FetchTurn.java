package io.minikafka.broker.fetch;

import java.util.concurrent.TimeUnit;

/**
 * Tracks a connection's turn: the time at which it may read again after exceeding its fetch quota.
 * All connections of a principal share that quota. Later fetches on the other connections do not
 * postpone this connection's turn, so the connections alternate. Used only on the connection's
 * thread.
 */
final class FetchTurn {
  /**
   * The longest that a fetch waits for its turn. If the turn is later, the fetch responds without
   * records after this wait (KIP-219). The wait keeps a client that ignores the throttle time from
   * spinning, and is too short to make the client's heartbeats time out.
   */
  static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private boolean reserved;
  private long dueNanos;

  /**
   * Returns the time until the turn. If that is at most {@link #MAX_WAIT_NANOS}, the caller has
   * taken the turn. Otherwise the turn stays reserved for a later fetch.
   *
   * @param delayMs how long the principal must wait to be within its quota
   */
  long take(int delayMs, long nowNanos) {
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(delayMs);
    if (reserved) {
      waitNanos = Math.clamp(dueNanos - nowNanos, 0, waitNanos);
    }
    dueNanos = nowNanos + waitNanos;
    reserved = waitNanos > MAX_WAIT_NANOS;
    return waitNanos;
  }
}
