package io.minikafka.frontend.kafka.group;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.PartitionId;
import io.minikafka.frontend.kafka.AuthorizedOperations;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.group.Groups;
import io.minikafka.group.consumer.ConsumerGroupView;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.group.consumer.ConsumerProtocol;
import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;

/** ConsumerGroupDescribe (KIP-848). Clients fall back to DescribeGroups for the other kinds. */
record ConsumerDescribeHandler(KafkaBroker broker) {
  private static final byte CLASSIC_MEMBER_TYPE = 0;
  private static final byte CONSUMER_MEMBER_TYPE = 1;

  void handle(ConsumerGroupDescribeRequestData request, KafkaCall call) {
    List<String> names = request.groupIds().stream().distinct().toList();
    call.respond(
        broker
            .data()
            .coordinator()
            .query(groups ->
                names.stream().map(name -> describe(groups, name, request, call)).toList())
            .exceptionally(cause ->
                names.stream()
                    .map(name -> failure(name, GroupAdminHandler.unavailable(cause), call))
                    .toList())
            .thenApply(new ConsumerGroupDescribeResponseData()::setGroups));
  }

  private DescribedGroup describe(
      Groups groups, String name, ConsumerGroupDescribeRequestData request, KafkaCall call) {
    if (call.access().denies(DESCRIBE, GROUP, name)) {
      return failure(name, Errors.GROUP_AUTHORIZATION_FAILED, call);
    }
    ConsumerGroupView group = ConsumerProtocol.describe(groups, name).orElse(null);
    if (group == null) {
      return failure(name, Errors.GROUP_ID_NOT_FOUND, call)
          .setErrorMessage("Consumer group %s not found.".formatted(Echo.of(name)));
    }
    List<Member> members = group.members().stream().map(this::member).toList();
    Stream<String> topics =
        members.stream()
            .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
            .flatMap(assignment -> assignment.topicPartitions().stream())
            .map(TopicPartitions::topicName);
    if (call.access().checkTopics(DESCRIBE, topics.distinct()).isPresent()) {
      return failure(name, Errors.TOPIC_AUTHORIZATION_FAILED, call)
          .setErrorMessage("The group consumes topics that you may not describe.");
    }
    String state = group.stable() ? "Stable" : "Reconciling";
    var described =
        new DescribedGroup()
            .setGroupId(name)
            .setGroupState(members.isEmpty() ? "Empty" : state)
            .setGroupEpoch(group.epoch())
            .setAssignmentEpoch(group.epoch())
            .setAssignorName(group.assignor())
            .setMembers(members);
    return request.includeAuthorizedOperations()
        ? described.setAuthorizedOperations(AuthorizedOperations.group(call.access(), name))
        : described;
  }

  private Member member(ConsumerGroupView.Entry entry) {
    ConsumerMember member = entry.member();
    var client = member.client();
    return new Member()
        .setMemberId(member.id())
        .setMemberType(member.isClassic() ? CLASSIC_MEMBER_TYPE : CONSUMER_MEMBER_TYPE)
        .setMemberEpoch(member.epoch())
        .setInstanceId(CoordinatorCalls.instanceId(client.instance()))
        .setRackId(client.rack().isEmpty() ? null : client.rack())
        .setClientId(client.clientId())
        .setClientHost("/" + client.host())
        .setSubscribedTopicNames(member.subscription().names())
        .setSubscribedTopicRegex(member.subscription().regex())
        .setAssignment(assignment(member.owned().keySet()))
        .setTargetAssignment(assignment(entry.target()));
  }

  private Assignment assignment(Set<PartitionId> partitions) {
    List<TopicPartitions> topics = new ArrayList<>();
    for (var entry : GroupViews.byTopic(partitions).entrySet()) {
      var assigned =
          new TopicPartitions().setTopicId(entry.getKey()).setPartitions(entry.getValue());
      broker
          .topic(entry.getKey())
          .ifPresent(topic -> topics.add(assigned.setTopicName(topic.name())));
    }
    return new Assignment().setTopicPartitions(topics);
  }

  private static DescribedGroup failure(String name, Errors error, KafkaCall call) {
    return new DescribedGroup().setGroupId(name).setErrorCode(call.noteError(error));
  }
}
