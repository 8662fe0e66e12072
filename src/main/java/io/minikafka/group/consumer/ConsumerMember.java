package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The stored state of a member. Immutable.
 *
 * @param previousEpoch still accepted in a heartbeat, because a response may have been lost
 * @param assigned each partition with the member epoch in which it was assigned
 * @param revoking partitions that the member owns until it confirms their release
 */
public record ConsumerMember(
    Client client,
    Subscription subscription,
    int epoch,
    int previousEpoch,
    Map<PartitionId, Integer> assigned,
    Map<PartitionId, Integer> revoking) {
  private static final int MEMBER_BYTES = 1_000;
  private static final int STRING_BYTES = 60;

  /** The process behind a member. The instance and the rack are empty if it has none. */
  public record Client(
      String member,
      String instance,
      String rack,
      String clientId,
      String host,
      int sessionMs,
      int rebalanceMs) {}

  public ConsumerMember {
    assigned = Collections.unmodifiableMap(assigned);
    revoking = Collections.unmodifiableMap(revoking);
  }

  public String id() {
    return client.member;
  }

  /** Identifies the member to the assignor, also across restarts of a static member. */
  public String stableId() {
    return client.instance.isEmpty() ? "member " + id() : "instance " + client.instance;
  }

  /** Whether this static member has shut down and is expected back. */
  public boolean isAway() {
    return epoch == ConsumerHeartbeat.LEAVE_TEMPORARILY;
  }

  public Map<PartitionId, Integer> owned() {
    var owned = new HashMap<>(assigned);
    owned.putAll(revoking);
    return owned;
  }

  /** An older epoch is valid for a partition that the member has owned ever since (KIP-1251). */
  public boolean mayCommit(PartitionId partition, int sentEpoch) {
    int since = assigned.getOrDefault(partition, revoking.getOrDefault(partition, epoch));
    return sentEpoch >= since && sentEpoch <= epoch;
  }

  /** The estimated heap use without partitions. */
  public long heapBytes() {
    var texts =
        List.of(
            id(),
            stableId(),
            client.instance,
            client.rack,
            client.clientId,
            client.host,
            subscription.regex());
    return MEMBER_BYTES
        + Stream.of(texts, subscription.names(), subscription.matches())
            .flatMap(List::stream)
            .mapToLong(text -> STRING_BYTES + 2L * text.length())
            .sum();
  }

  ConsumerMember with(
      int newEpoch, Map<PartitionId, Integer> nowAssigned, Map<PartitionId, Integer> nowRevoking) {
    return new ConsumerMember(
        client,
        subscription,
        newEpoch,
        newEpoch == epoch ? previousEpoch : epoch,
        nowAssigned,
        nowRevoking);
  }
}
