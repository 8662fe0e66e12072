package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a member. Immutable.
 *
 * @param previousEpoch still accepted in a heartbeat, because a response may have been lost
 * @param assigned each partition with the member epoch in which it was assigned
 * @param revoking partitions that the member owns until it confirms their release
 * @param classicProtocols from its last JoinGroup; empty unless it uses the classic protocol
 */
public record ConsumerMember(
    Client client,
    Subscription subscription,
    int epoch,
    int previousEpoch,
    Map<PartitionId, Integer> assigned,
    Map<PartitionId, Integer> revoking,
    List<Protocol> classicProtocols) {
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

  public boolean isClassic() {
    return !classicProtocols.isEmpty();
  }

  /** Whether this is a classic member that offered the protocol. */
  boolean supports(String protocol) {
    return classicProtocols.stream().anyMatch(one -> one.name().equals(protocol));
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
    // Twice, as in a classic group, so that becoming one needs no more memory.
    return MEMBER_BYTES
        + 2 * classicProtocols.stream().mapToLong(Protocol::heapBytes).sum()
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
        nowRevoking,
        classicProtocols);
  }

  ConsumerMember with(Client newClient, Subscription newSubscription, List<Protocol> newProtocols) {
    return new ConsumerMember(
        newClient, newSubscription, epoch, previousEpoch, assigned, revoking, newProtocols);
  }

  /** A new process, which takes over the partitions of the member that it replaces, if any. */
  static ConsumerMember joining(Client client, @Nullable ConsumerMember replaced) {
    Map<PartitionId, Integer> kept = replaced == null ? Map.of() : replaced.assigned;
    return new ConsumerMember(client, Subscription.NONE, 0, 0, kept, Map.of(), List.of());
  }
}
