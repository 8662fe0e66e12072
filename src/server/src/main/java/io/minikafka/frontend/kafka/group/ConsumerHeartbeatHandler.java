package io.minikafka.frontend.kafka.group;

import static io.minikafka.security.acl.Operation.DESCRIBE;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.consumer.ConsumerHeartbeat;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.group.consumer.ConsumerResponse;
import io.minikafka.group.consumer.Subscription;
import io.minikafka.result.CoordinatorError;
import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ConsumerGroupHeartbeat (KIP-848). */
final class ConsumerHeartbeatHandler {
  private static final int CLIENT_CHOOSES_MEMBER_ID = 1;
  private static final int MAX_MEMBER_ID_LENGTH = 255;

  void handle(ConsumerGroupHeartbeatRequestData request, KafkaCall call) {
    if (call.version() < CLIENT_CHOOSES_MEMBER_ID
        && request.memberEpoch() == ConsumerHeartbeat.JOIN
        && request.memberId().isEmpty()) {
      request.setMemberId(Uuid.randomUuid().toString());
    }
    List<String> topics = Objects.requireNonNullElse(request.subscribedTopicNames(), List.of());
    String problem = validate(request);
    if (call.access().checkTopics(DESCRIBE, topics.stream()).isPresent()) {
      call.respond(failure(Errors.TOPIC_AUTHORIZATION_FAILED, null));
    } else if (problem != null) {
      call.respond(failure(Errors.INVALID_REQUEST, problem));
    } else if (request.serverAssignor() != null
        && !Subscription.ASSIGNORS.contains(request.serverAssignor())) {
      call.respond(
          failure(
              Errors.UNSUPPORTED_ASSIGNOR,
              "Assignor '%s' is not supported. Valid assignors: %s."
                  .formatted(
                      Echo.of(request.serverAssignor()),
                      String.join(", ", Subscription.ASSIGNORS))));
    } else {
      call.session()
          .<ConsumerResponse>ask(
              ticket -> new GroupEvent.Request(ticket, request.groupId(), heartbeat(request, call)),
              reply -> call.guard(() -> respond(request, reply, call)),
              result -> Reply.answer((ConsumerResponse) result));
    }
  }

  private static @Nullable String validate(ConsumerGroupHeartbeatRequestData request) {
    if (Stream.of(request.groupId(), request.memberId(), request.instanceId(), request.rackId())
        .anyMatch(id -> id != null && id.isBlank())) {
      return "The group, member, instance and rack ids must not be empty.";
    }
    if (request.memberId().length() > MAX_MEMBER_ID_LENGTH) {
      return "The member id is longer than %d characters.".formatted(MAX_MEMBER_ID_LENGTH);
    }
    return switch (request.memberEpoch()) {
      case ConsumerHeartbeat.JOIN ->
          request.rebalanceTimeoutMs() < 0
                  || !List.of().equals(request.topicPartitions())
                  || (request.subscribedTopicNames() == null
                      && request.subscribedTopicRegex() == null)
              ? "A join needs a rebalance timeout, a subscription and an empty partition list."
              : null;
      case ConsumerHeartbeat.LEAVE_TEMPORARILY ->
          request.instanceId() == null ? "Only a static member can leave temporarily." : null;
      default -> request.memberEpoch() < ConsumerHeartbeat.LEAVE ? "Invalid member epoch." : null;
    };
  }

  private static ConsumerHeartbeat heartbeat(
      ConsumerGroupHeartbeatRequestData request, KafkaCall call) {
    var sender =
        new ConsumerMember.Client(
            request.memberId(),
            Objects.requireNonNullElse(request.instanceId(), ""),
            Objects.requireNonNullElse(request.rackId(), ""),
            call.clientId(),
            call.caller().host(),
            0,
            request.rebalanceTimeoutMs());
    return new ConsumerHeartbeat(
        sender,
        request.memberEpoch(),
        request.subscribedTopicNames(),
        request.subscribedTopicRegex(),
        request.serverAssignor(),
        request.topicPartitions() == null ? null : owned(request),
        call.access()::seesTopic);
  }

  private static Set<PartitionId> owned(ConsumerGroupHeartbeatRequestData request) {
    Set<PartitionId> owned = new HashSet<>();
    for (var topic : request.topicPartitions()) {
      var id =
          new UUID(
              topic.topicId().getMostSignificantBits(), topic.topicId().getLeastSignificantBits());
      topic.partitions().forEach(index -> owned.add(new PartitionId(id, index)));
    }
    return owned;
  }

  private static void respond(
      ConsumerGroupHeartbeatRequestData request, Reply<ConsumerResponse> reply, KafkaCall call) {
    switch (reply) {
      case Reply.Answer(ConsumerResponse.Accepted(int epoch, int intervalMs, var assigned)) -> {
        if (epoch > 0) {
          call.session().setMember(request.groupId(), request.memberId());
        } else {
          call.session().clearMember();
        }
        call.respond(
            new ConsumerGroupHeartbeatResponseData()
                .setMemberId(request.memberId())
                .setMemberEpoch(epoch)
                .setHeartbeatIntervalMs(intervalMs)
                .setAssignment(assigned.map(ConsumerHeartbeatHandler::assignment).orElse(null)));
      }
      case Reply.Answer(ConsumerResponse.Failed(var error, var message)) -> {
        if (error == CoordinatorError.GROUP_ID_NOT_FOUND) {
          // librdkafka retries this error without reporting it.
          call.warn(
              "Rejected a consumer of group '%s': %s"
                  .formatted(Echo.of(request.groupId()), message));
        }
        call.respond(failure(KafkaErrors.of(error), message));
      }
      case Reply.Failure(var why) ->
          call.respond(failure(KafkaErrors.ofGroupMember(why.error()), why.message()));
      case Reply.Abandoned() -> call.abandon();
    }
  }

  private static Assignment assignment(Set<PartitionId> partitions) {
    List<TopicPartitions> topics = new ArrayList<>();
    GroupViews.byTopic(partitions)
        .forEach((id, indexes) ->
            topics.add(new TopicPartitions().setTopicId(id).setPartitions(indexes)));
    return new Assignment().setTopicPartitions(topics);
  }

  private static ConsumerGroupHeartbeatResponseData failure(
      Errors error, @Nullable String message) {
    return new ConsumerGroupHeartbeatResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }
}
