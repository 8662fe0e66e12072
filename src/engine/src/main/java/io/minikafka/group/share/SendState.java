package io.minikafka.group.share;

/**
 * Whether the records that one fetch acquired have left the broker. A storage stall can delay the
 * response beyond the client's timeout or the lock's. The connection's thread writes this and the
 * rules read it, so that a normal fetch needs no second event.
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

  /** The time is that of the rules' monotonic clock. */
  public void markSent(long nowMs) {
    sentAtMs = nowMs;
  }

  /** The records will never be sent. */
  public void cancel() {
    sentAtMs = CANCELLED;
  }

  boolean isSent() {
    return sentAtMs < CANCELLED;
  }

  /** The time from which a lock's timeout counts, so far. */
  long lockStartMs(long nowMs) {
    long atMs = sentAtMs;
    if (atMs == CANCELLED) {
      return Long.MIN_VALUE;
    }
    return atMs == PENDING ? nowMs : atMs;
  }
}
