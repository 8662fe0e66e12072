package io.minikafka.group.share;

/**
 * A member's acknowledgement of the offsets from {@code first} up to, but not including, {@code
 * end}.
 *
 * @param delayMs how long a returned record is snoozed; 0 for any other action
 */
public record Acknowledgement(long first, long end, Action action, long delayMs) {
  /** The longest snooze: 24 hours. */
  public static final long MAX_DELAY_MS = 86_400_000;

  public Acknowledgement(long first, long end, Action action) {
    this(first, end, action, 0);
  }

  /** What happens to the records. */
  public enum Action {
    /** The member accepted the records, or found no records at these offsets. */
    FINISH,
    /** The records go to the dead-letter topic, or are dropped if the group has none. */
    REJECT,
    /** The records can be delivered again, unless they have reached the delivery limit. */
    RELEASE,
    /** Restarts the lock timeout. */
    RENEW,
    /** The records are available again after the delay, and this delivery does not count. */
    RETURN
  }
}
