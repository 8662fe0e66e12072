package io.minikafka.membership;

/**
 * A running broker.
 *
 * @param address of its HTTP port
 * @param lagMs the time since it last reached the end of the log; 0 for a leader
 */
public record BrokerStatus(String address, Role role, long lagMs) {
  /** In the order in which brokers are listed. */
  public enum Role {
    LEADER,
    /** Elected, but not serving yet. */
    TAKING_OVER,
    /** It follows the log and can take over. */
    STANDBY,
    /** Connecting, or replaying the log. */
    JOINING
  }
}
