package io.minikafka.frontend.kafka.group;

import io.minikafka.PartitionId;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.group.Groups;
import io.minikafka.group.classic.ClassicProtocol;
import io.minikafka.group.classic.ClassicState;
import io.minikafka.group.classic.GroupMetadata;
import io.minikafka.group.classic.MemberMetadata;
import io.minikafka.group.result.GroupDescription;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.result.MemberState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Presents groups in Kafka's terms. Native groups appear as classic consumer groups, so that
 * Kafka's tools show their members and lag. Valid only inside a coordinator lookup.
 */
record GroupViews(KafkaBroker broker, Groups groups) {
  private static final short PAYLOAD_VERSION = 0;

  Stream<ListedGroup> list() {
    return groups.list().stream()
        .map(group ->
            new ListedGroup()
                .setGroupId(group.group())
                .setGroupType(type(group))
                .setProtocolType(protocolType(group))
                .setGroupState(state(group)));
  }

  Optional<DescribedGroup> describe(String name) {
    return groups
        .describe(name, 0)
        .filter(group -> type(group.summary()).equals("classic"))
        .map(this::describe);
  }

  private DescribedGroup describe(GroupDescription group) {
    GroupSummary summary = group.summary();
    Optional<GroupMetadata> classic = ClassicProtocol.describe(groups, summary.group());
    Stream<DescribedGroupMember> members =
        classic.isPresent()
            ? classic.get().members().stream().map(member -> classicMember(member, summary))
            : group.members().stream()
                .filter(member -> member.state() != MemberState.GONE)
                .map(this::nativeMember);
    return new DescribedGroup()
        .setGroupId(summary.group())
        .setGroupState(state(summary))
        .setProtocolType(protocolType(summary))
        .setProtocolData(summary.state() == GroupSummary.State.STABLE ? summary.assignor() : "")
        .setMembers(members.toList());
  }

  private static String type(GroupSummary group) {
    return switch (group.kind()) {
      case NATIVE, CLASSIC -> "classic";
      case CONSUMER -> "consumer";
      case SHARE -> "share";
    };
  }

  private static String protocolType(GroupSummary group) {
    return group.kind() == GroupSummary.Kind.NATIVE && group.generation() > 0
        ? GroupSummary.CONSUMER_PROTOCOL_TYPE
        : group.protocolType();
  }

  private static boolean usesConsumerProtocol(GroupSummary group) {
    return group.kind() == GroupSummary.Kind.CONSUMER;
  }

  /** The sorted partition numbers of each topic. */
  static Map<Uuid, List<Integer>> byTopic(Set<PartitionId> partitions) {
    Map<Uuid, List<Integer>> topics = new TreeMap<>();
    for (PartitionId id : partitions) {
      topics
          .computeIfAbsent(KafkaBroker.uuid(id.topicId()), _ -> new ArrayList<>())
          .add(id.partition());
    }
    topics.values().forEach(Collections::sort);
    return topics;
  }

  private String state(GroupSummary group) {
    if (usesConsumerProtocol(group) && group.state() == GroupSummary.State.REBALANCING) {
      return "Reconciling";
    }
    return switch (group.state()) {
      case EMPTY -> "Empty";
      case STABLE -> "Stable";
      case REBALANCING ->
          ClassicProtocol.describe(groups, group.group())
                  .filter(found -> found.state() == ClassicState.PREPARING_REBALANCE)
                  .isPresent()
              ? "PreparingRebalance"
              : "CompletingRebalance";
    };
  }

  private static DescribedGroupMember classicMember(MemberMetadata member, GroupSummary group) {
    var described = member(member.id(), member.instance(), member.clientId(), member.host());
    return group.state() == GroupSummary.State.STABLE
        ? described
            .setMemberMetadata(member.metadata(group.assignor()).toArray())
            .setMemberAssignment(member.assignment().toArray())
        : described;
  }

  private DescribedGroupMember nativeMember(MemberView member) {
    Map<String, List<Integer>> byTopic = new TreeMap<>();
    for (var owned : member.owned()) {
      PartitionId id = owned.partition();
      broker
          .data()
          .topics()
          .nameOf(id.topicId())
          .ifPresent(
              name -> byTopic.computeIfAbsent(name, _ -> new ArrayList<>()).add(id.partition()));
    }
    var assignment = new ConsumerProtocolAssignment();
    for (var topic : byTopic.entrySet()) {
      assignment
          .assignedPartitions()
          .add(
              new ConsumerProtocolAssignment.TopicPartition()
                  .setTopic(topic.getKey())
                  .setPartitions(topic.getValue()));
    }
    var subscription = new ConsumerProtocolSubscription().setTopics(member.topics());
    Optional<Caller> client = broker.data().clients().on(member.connection());
    return member(
            member.member(),
            member.instance(),
            client.map(Caller::clientName).orElse(""),
            client.map(Caller::host).orElse(""))
        .setMemberMetadata(MessageUtil.toVersionPrefixedBytes(PAYLOAD_VERSION, subscription))
        .setMemberAssignment(MessageUtil.toVersionPrefixedBytes(PAYLOAD_VERSION, assignment));
  }

  private static DescribedGroupMember member(
      String id, String instance, String clientId, String host) {
    // Kafka prints an InetAddress, which starts with a slash.
    return new DescribedGroupMember()
        .setMemberId(id)
        .setGroupInstanceId(CoordinatorCalls.instanceId(instance))
        .setClientId(clientId)
        .setClientHost(host.isEmpty() ? "" : "/" + host);
  }
}
