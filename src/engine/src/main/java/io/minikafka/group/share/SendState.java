package io.minikafka.group.share;

/**
 * Tracks whether the records that one fetch acquired have left the broker. A storage stall can
 * delay the response until the client or the lock has timed out, and that delay must not count
 * against the worker or the record.
 *
 * <p>The connection's thread writes this state and the state machine reads it, so a normal fetch
 * needs no second event to report that it has responded.
 */
public final class SendState {
  /** For records that the worker is known to have. */
  public static final SendState SENT = new SendState(Long.MIN_VALUE);

  private static final long PENDING = Long.MAX_VALUE;
  private static final long CANCELLED = Long.MAX_VALUE - 1;

  private volatile long sentAtMs;

  public SendState() {
    this(PENDING);
  }

  private SendState(long sentAtMs) {
    this.sentAtMs = sentAtMs;
  }

  /**
   * Records the time of the response. {@code nowMs} is from the state machine's monotonic clock.
   */
  public void markSent(long nowMs) {
    sentAtMs = nowMs;
  }

  /** Notes that the records will never be sent. */
  public void cancel() {
    sentAtMs = CANCELLED;
  }

  boolean isSent() {
    return sentAtMs < CANCELLED;
  }

  /**
   * The time from which a lock's timeout counts: when the records were sent, or {@code nowMs} while
   * the response is pending. After {@link #cancel}, it is so early that the timeout has passed.
   */
  long lockStartMs(long nowMs) {
    long atMs = sentAtMs;
    if (atMs == CANCELLED) {
      return Long.MIN_VALUE;
    }
    return atMs == PENDING ? nowMs : atMs;
  }
}
