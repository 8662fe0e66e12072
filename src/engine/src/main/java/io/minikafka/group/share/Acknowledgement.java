package io.minikafka.group.share;

/**
 * A member's acknowledgement of the offsets from {@code first} up to, but not including, {@code
 * end}.
 */
public record Acknowledgement(long first, long end, Action action) {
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
    /** The records are available again at once, and this delivery does not count. */
    RETURN
  }
}
