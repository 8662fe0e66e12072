package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import io.minikafka.group.TopicsView;
import io.minikafka.group.classic.ConsumerPayloads;
import io.minikafka.group.classic.ConsumerPayloads.Assigned;
import io.minikafka.group.classic.ConsumerPayloads.Subscribed;
import io.minikafka.group.classic.GroupMetadata;
import io.minikafka.group.classic.MemberMetadata;
import io.minikafka.group.consumer.ConsumerMember.Client;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Translates the members of a running group between the classic protocol and KIP-848. Each keeps
 * its id, its generation and every partition that it may still be consuming. No side effects.
 */
final class Conversion {
  private Conversion() {}

  /** Why a classic group cannot be upgraded; empty if it can. */
  static Optional<String> obstacle(GroupMetadata classic, TopicsView topics) {
    Set<PartitionId> taken = new HashSet<>();
    for (MemberMetadata member : classic.members()) {
      if (!classic.protocolType().equals(GroupSummary.CONSUMER_PROTOCOL_TYPE)) {
        return Optional.of("its protocol type is '%s'".formatted(Echo.of(classic.protocolType())));
      }
      Optional<Assigned> assigned = ConsumerPayloads.assigned(member.assignment(), topics);
      if (assigned.isEmpty() || subscribed(member, topics).isEmpty()) {
        return Optional.of("a member's subscription or assignment is malformed");
      }
      if (assigned.get().hasUserData()
          || !assigned.get().partitions().stream().allMatch(taken::add)) {
        return Optional.of("a custom assignor adds user data or shares partitions");
      }
    }
    return Optional.empty();
  }

  /** The members of a classic group that has no {@link #obstacle}. */
  static List<ConsumerMember> upgrade(GroupMetadata classic, int generation, TopicsView topics) {
    Set<PartitionId> taken = new HashSet<>();
    for (MemberMetadata member : classic.members()) {
      taken.addAll(ConsumerPayloads.partitions(member.assignment(), topics));
    }
    List<ConsumerMember> members = new ArrayList<>();
    for (MemberMetadata member : classic.members()) {
      Subscribed subscribed = subscribed(member, topics).orElseThrow();
      Map<PartitionId, Integer> assigned = new HashMap<>();
      ConsumerPayloads.partitions(member.assignment(), topics)
          .forEach(partition -> assigned.put(partition, generation));
      // A cooperative member consumes what the leader took from it until it has rejoined.
      Map<PartitionId, Integer> revoking = new HashMap<>();
      for (PartitionId partition : subscribed.owned()) {
        if (taken.add(partition)) {
          revoking.put(partition, generation);
        }
      }
      members.add(
          new ConsumerMember(
              client(member.id(), member.instance(), member, subscribed),
              Subscription.of(subscribed.topics()),
              generation,
              generation,
              assigned,
              revoking,
              member.protocols()));
    }
    return members;
  }

  /**
   * A classic group has one generation. A member in an older epoch would be fenced and lose its
   * uncommitted progress, so the downgrade waits until it has rejoined.
   */
  static boolean canDowngrade(Collection<ConsumerMember> members, int groupEpoch) {
    return !members.isEmpty()
        && members.stream().allMatch(member -> member.isClassic() && member.epoch() == groupEpoch);
  }

  static MemberMetadata downgrade(ConsumerMember member, TopicsView topics) {
    Client client = member.client();
    return new MemberMetadata(
        client.member(),
        client.instance(),
        client.clientId(),
        client.host(),
        client.sessionMs(),
        client.rebalanceMs(),
        member.classicProtocols(),
        ConsumerPayloads.assignment(member.owned().keySet(), topics));
  }

  /** A consumer's protocols differ only in their user data. Empty if there is no valid one. */
  static Optional<Subscribed> subscribed(MemberMetadata member, TopicsView topics) {
    return member.protocols().stream()
        .findFirst()
        .flatMap(protocol -> ConsumerPayloads.subscribed(protocol.metadata(), topics));
  }

  static Client client(String id, String instance, MemberMetadata sent, Subscribed subscribed) {
    return new Client(
        id,
        instance,
        subscribed.rack(),
        sent.clientId(),
        sent.host(),
        sent.sessionMs(),
        sent.rebalanceMs());
  }
}
