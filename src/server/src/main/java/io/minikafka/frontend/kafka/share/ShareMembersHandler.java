package io.minikafka.frontend.kafka.share;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.broker.api.Reply;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.frontend.kafka.AuthorizedOperations;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.share.ShareMember;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareRequest.Heartbeat;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.result.Echo;
import io.minikafka.topic.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ShareGroupHeartbeat and ShareGroupDescribe. */
record ShareMembersHandler(KafkaBroker broker) {
  private static final int MAX_MEMBER_ID_LENGTH = 255;

  void heartbeat(ShareGroupHeartbeatRequestData request, KafkaCall call) {
    List<String> topics = Objects.requireNonNullElse(request.subscribedTopicNames(), List.of());
    if (call.access().checkTopics(DESCRIBE, topics.stream()).isPresent()) {
      call.respond(failure(Errors.TOPIC_AUTHORIZATION_FAILED, null));
    } else if (!areValid(request.groupId(), request.memberId()) || "".equals(request.rackId())) {
      call.respond(failure(Errors.INVALID_REQUEST, "Invalid group, member or rack id."));
    } else if (request.memberEpoch() < Heartbeat.LEAVE) {
      call.respond(failure(Errors.INVALID_REQUEST, "Invalid member epoch."));
    } else if (request.memberEpoch() == Heartbeat.JOIN && topics.isEmpty()) {
      call.respond(failure(Errors.INVALID_REQUEST, "A join needs a subscription."));
    } else {
      var beat =
          new Heartbeat(
              request.memberId(),
              request.memberEpoch(),
              request.rackId(),
              call.clientId(),
              call.caller().host(),
              request.subscribedTopicNames());
      call.session()
          .<ShareResponse>ask(
              ticket -> new GroupEvent.Request(ticket, request.groupId(), beat),
              reply -> call.guard(() -> respond(request, reply, call)),
              result -> Reply.answer((ShareResponse) result));
    }
  }

  static boolean areValid(@Nullable String group, @Nullable String member) {
    return group != null
        && member != null
        && !group.isBlank()
        && !member.isBlank()
        && member.length() <= MAX_MEMBER_ID_LENGTH;
  }

  private void respond(
      ShareGroupHeartbeatRequestData request, Reply<ShareResponse> reply, KafkaCall call) {
    switch (reply) {
      case Reply.Answer(ShareResponse.Failed(var error, String message)) ->
          call.respond(failure(KafkaErrors.of(error), message));
      case Reply.Answer(ShareResponse answer) -> {
        var accepted = (ShareResponse.Accepted) answer;
        if (accepted.epoch() == Heartbeat.LEAVE) {
          call.session().clearMember();
        } else {
          call.session().setMember(request.groupId(), request.memberId());
        }
        call.respond(
            new ShareGroupHeartbeatResponseData()
                .setMemberId(request.memberId())
                .setMemberEpoch(accepted.epoch())
                .setHeartbeatIntervalMs(accepted.intervalMs())
                .setAssignment(accepted.topics().map(this::assignment).orElse(null)));
      }
      case Reply.Failure(var why) ->
          call.respond(failure(KafkaErrors.ofGroupMember(why.error()), why.message()));
      case Reply.Abandoned() -> call.abandon();
    }
  }

  private ShareGroupHeartbeatResponseData.Assignment assignment(List<String> topics) {
    return new ShareGroupHeartbeatResponseData.Assignment()
        .setTopicPartitions(
            existing(topics)
                .map(topic ->
                    new ShareGroupHeartbeatResponseData.TopicPartitions()
                        .setTopicId(KafkaBroker.uuid(topic.id()))
                        .setPartitions(numbers(topic)))
                .toList());
  }

  private static ShareGroupHeartbeatResponseData failure(Errors error, @Nullable String message) {
    return new ShareGroupHeartbeatResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }

  void describe(ShareGroupDescribeRequestData request, KafkaCall call) {
    List<String> names = request.groupIds().stream().distinct().toList();
    call.respond(
        broker
            .data()
            .coordinator()
            .query(groups ->
                names.stream()
                    .map(
                        name -> describe(name, ShareProtocol.describe(groups, name), request, call))
                    .toList())
            .exceptionally(cause -> {
              Errors error =
                  KafkaErrors.ofCoordinator(Coordinator.RefusedException.refusal(cause).error());
              return names.stream().map(name -> undescribed(name, error, call)).toList();
            })
            .thenApply(new ShareGroupDescribeResponseData()::setGroups));
  }

  private DescribedGroup describe(
      String name,
      Optional<ShareProtocol.View> found,
      ShareGroupDescribeRequestData request,
      KafkaCall call) {
    if (call.access().denies(DESCRIBE, GROUP, name)) {
      return undescribed(name, Errors.GROUP_AUTHORIZATION_FAILED, call);
    }
    if (found.isEmpty()) {
      return undescribed(name, Errors.GROUP_ID_NOT_FOUND, call)
          .setErrorMessage("Share group %s not found.".formatted(Echo.of(name)));
    }
    List<ShareMember> members = found.get().members();
    Stream<String> topics = members.stream().flatMap(member -> member.topics().stream());
    if (call.access().checkTopics(DESCRIBE, topics.distinct()).isPresent()) {
      return undescribed(name, Errors.TOPIC_AUTHORIZATION_FAILED, call)
          .setErrorMessage("The group consumes topics that you may not describe.");
    }
    Map<List<String>, ShareGroupDescribeResponseData.Assignment> assignments = new HashMap<>();
    var described =
        new DescribedGroup()
            .setGroupId(name)
            .setGroupState(members.isEmpty() ? "Empty" : "Stable")
            .setGroupEpoch(found.get().epoch())
            .setAssignmentEpoch(found.get().epoch())
            .setAssignorName(ShareProtocol.ASSIGNOR);
    for (ShareMember member : members) {
      described
          .members()
          .add(
              new Member()
                  .setMemberId(member.id())
                  .setMemberEpoch(found.get().epoch())
                  .setRackId(member.rack().isEmpty() ? null : member.rack())
                  .setClientId(member.clientId())
                  .setClientHost("/" + member.host())
                  .setSubscribedTopicNames(member.topics())
                  .setAssignment(
                      assignments.computeIfAbsent(member.topics(), this::namedAssignment)));
    }
    return request.includeAuthorizedOperations()
        ? described.setAuthorizedOperations(AuthorizedOperations.group(call.access(), name))
        : described;
  }

  private ShareGroupDescribeResponseData.Assignment namedAssignment(List<String> topics) {
    return new ShareGroupDescribeResponseData.Assignment()
        .setTopicPartitions(
            existing(topics)
                .map(topic ->
                    new ShareGroupDescribeResponseData.TopicPartitions()
                        .setTopicId(KafkaBroker.uuid(topic.id()))
                        .setTopicName(topic.name())
                        .setPartitions(numbers(topic)))
                .toList());
  }

  private Stream<Topic> existing(List<String> topics) {
    return topics.stream().flatMap(name -> broker.topic(name).stream());
  }

  private static List<Integer> numbers(Topic topic) {
    return IntStream.range(0, topic.partitions().size()).boxed().toList();
  }

  private static DescribedGroup undescribed(String name, Errors error, KafkaCall call) {
    return new DescribedGroup().setGroupId(name).setErrorCode(call.noteError(error));
  }
}
