package io.minikafka.group.share;

/**
 * What a member says about the offsets from {@code first} up to, but not including, {@code end}.
 */
public record Acknowledgement(long first, long end, Action action) {
  /** What happens to the records. */
  public enum Action {
    /** Accepted or absent. */
    FINISH,
    /** They go to the dead-letter topic, or are dropped if the group has none. */
    REJECT,
    /** They can be delivered again, unless they are out of attempts. */
    RELEASE,
    /** Restarts the lock timeout. */
    RENEW
  }
}
