package io.minikafka.membership;

import java.util.List;
import java.util.TreeSet;

/**
 * A running broker.
 *
 * @param address of its HTTP port
 * @param lagMs the time since it last reached the end of the log; 0 for a leader
 * @param reason why it cannot take over, or what is wrong with a leader; otherwise empty
 */
public record BrokerStatus(
    String address, Role role, long lagMs, String reason, BrokerProfile profile) {
  private static final long MAX_LAG_MS = 5_000;

  /** Whether clients reach both brokers at one address. */
  boolean sharesAddressWith(BrokerStatus other) {
    return addressKey().equalsIgnoreCase(other.addressKey());
  }

  private String addressKey() {
    // Without an advertised address, a client is given the one that it has connected to.
    return profile.advertised().isEmpty()
        ? address.replaceFirst("\\d+$", "") + new TreeSet<>(profile.dataPorts())
        : profile.advertised();
  }

  /** Whether a broker is far behind the leader, and no standby is near enough to replace it. */
  public static boolean standbysLag(List<BrokerStatus> brokers) {
    return brokers.stream().anyMatch(one -> one.lagMs > MAX_LAG_MS)
        && brokers.stream().noneMatch(one -> one.role == Role.STANDBY && one.lagMs <= MAX_LAG_MS);
  }

  /** In the order in which brokers are listed. */
  public enum Role {
    LEADER,
    /** Elected, but not serving yet. */
    TAKING_OVER,
    /** It follows the log and can take over. */
    STANDBY,
    /** Connecting, replaying the log, or unable to lead. */
    JOINING
  }
}
