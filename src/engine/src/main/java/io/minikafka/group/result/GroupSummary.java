package io.minikafka.group.result;

/**
 * A group in a list.
 *
 * @param members live ones and kept seats
 * @param commits partitions that have a committed offset
 * @param protocolType what the members of a Kafka group are, such as "consumer"; otherwise empty
 */
public record GroupSummary(
    String group,
    State state,
    long generation,
    String assignor,
    int members,
    int commits,
    Kind kind,
    String protocolType) {

  /** The protocol type of Kafka consumers. */
  public static final String CONSUMER_PROTOCOL_TYPE = "consumer";

  public boolean isShareGroup() {
    return kind == Kind.SHARE;
  }

  /** The membership protocol. */
  public enum Kind {
    NATIVE,
    CLASSIC,
    CONSUMER,
    SHARE
  }

  /** How a group is. */
  public enum State {
    /** No members. */
    EMPTY,
    /** Every partition is with its owner. */
    STABLE,
    /** Partitions are moving. */
    REBALANCING
  }
}
