package io.minikafka.frontend.kafka.share;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.offsets.CommittedPartition;
import io.minikafka.broker.offsets.GroupDeletion;
import io.minikafka.broker.offsets.PartitionOffset;
import io.minikafka.broker.offsets.PartitionSelection;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** AlterShareGroupOffsets, which is a reset that can be undone, and DeleteShareGroupOffsets. */
record ShareOffsetWriteHandler(KafkaBroker broker) {
  void alter(AlterShareGroupOffsetsRequestData request, KafkaCall call) {
    var response = new AlterShareGroupOffsetsResponseData();
    List<PartitionOffset> offsets = new ArrayList<>();
    for (var asked : request.topics()) {
      String name = asked.topicName();
      var topic = new AlterShareGroupOffsetsResponseTopic().setTopicName(name);
      Errors topicError = check(name, call);
      Optional<Topic> found = broker.topic(name).filter(_ -> topicError == Errors.NONE);
      found.ifPresent(one -> topic.setTopicId(KafkaBroker.uuid(one.id())));
      for (var partition : asked.partitions()) {
        int number = partition.partitionIndex();
        Errors error = topicError;
        if (found.flatMap(one -> one.partition(number)).isPresent()) {
          offsets.add(new PartitionOffset(name, number, partition.startOffset()));
        } else if (found.isPresent()) {
          error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        topic
            .partitions()
            .add(
                new AlterShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(number)
                    .setErrorCode(call.noteError(error)));
      }
      response.responses().add(topic);
    }
    if (request.groupId().isEmpty()) {
      call.respond(response.setErrorCode(Errors.INVALID_GROUP_ID.code()));
    } else if (offsets.isEmpty()) {
      call.respond(response);
    } else {
      call.respond(
          reset(request.groupId(), offsets, call)
              .thenApply(result ->
                  result instanceof Result.Refused<?>(Refusal why)
                      ? response.setErrorCode(code(why)).setErrorMessage(why.message())
                      : response));
    }
  }

  private CompletableFuture<? extends Result<?>> reset(
      String group, List<PartitionOffset> offsets, KafkaCall call) {
    var resets = broker.controls().resets();
    var target = new ResetTarget.Offsets(offsets);
    return broker
        .data()
        .coordinator()
        .ask(ticket -> new GroupEvent.Request(ticket, group, new ShareRequest.Create()))
        .thenApply(result -> result.flatMap(ShareOffsetWriteHandler::created))
        .thenCompose(
            result -> result.compose(_ -> resets.plan(call.access(), group, List.of(), target)))
        .thenCompose(result ->
            result.compose(plan -> resets.apply(call.caller(), plan.token(), false, false)));
  }

  private static Result<GroupResult> created(GroupResult result) {
    if (result instanceof ShareResponse.Failed(var error, String message)) {
      boolean otherKind = error == CoordinatorError.GROUP_ID_NOT_FOUND;
      return Result.refused(
          otherKind ? BrokerError.UNKNOWN_GROUP : BrokerError.LIMIT_REACHED, message);
    }
    return Result.done(result);
  }

  void delete(DeleteShareGroupOffsetsRequestData request, KafkaCall call) {
    var response = new DeleteShareGroupOffsetsResponseData();
    List<PartitionSelection> selected = new ArrayList<>();
    for (String name :
        request.topics().stream()
            .map(DeleteShareGroupOffsetsRequestTopic::topicName)
            .distinct()
            .toList()) {
      Errors error = check(name, call);
      var topic =
          new DeleteShareGroupOffsetsResponseTopic()
              .setTopicName(name)
              .setErrorCode(call.noteError(error));
      if (error == Errors.NONE) {
        broker.topic(name).ifPresent(found -> topic.setTopicId(KafkaBroker.uuid(found.id())));
        selected.add(new PartitionSelection(name, List.of()));
      }
      response.responses().add(topic);
    }
    call.respond(
        delete(request.groupId(), selected, call)
            .thenApply(result ->
                switch (result) {
                  case Result.Done<List<CommittedPartition>>(var deleted) ->
                      markUnused(response, deleted);
                  case Result.Refused<List<CommittedPartition>>(Refusal why) ->
                      response.setErrorCode(code(why)).setErrorMessage(why.message());
                }));
  }

  private CompletableFuture<Result<List<CommittedPartition>>> delete(
      String group, List<PartitionSelection> topics, KafkaCall call) {
    Result<List<CommittedPartition>> nothing = Result.done(List.of());
    Result<List<CommittedPartition>> unknown =
        Result.refused(
            BrokerError.UNKNOWN_GROUP, "Share group %s not found.".formatted(Echo.of(group)));
    return broker
        .data()
        .coordinator()
        .query(groups -> ShareProtocol.describe(groups, group).isPresent() ? nothing : unknown)
        .exceptionally(GroupInspection::refused)
        .thenCompose(found ->
            found.compose(_ ->
                topics.isEmpty()
                    ? CompletableFuture.completedFuture(nothing)
                    : broker
                        .controls()
                        .deletions()
                        .offsets(call.caller(), group, topics, "", false)
                        .thenApply(result -> result.map(GroupDeletion.Deleted::offsets))));
  }

  private static DeleteShareGroupOffsetsResponseData markUnused(
      DeleteShareGroupOffsetsResponseData response, List<CommittedPartition> deleted) {
    Set<String> used = deleted.stream().map(CommittedPartition::topic).collect(Collectors.toSet());
    for (var topic : response.responses()) {
      if (topic.errorCode() == Errors.NONE.code() && !used.contains(topic.topicName())) {
        topic
            .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
            .setErrorMessage("The group has no offsets in this topic.");
      }
    }
    return response;
  }

  private Errors check(String topic, KafkaCall call) {
    if (call.access().denies(READ, TOPIC, topic)) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    return broker.topic(topic).isPresent() ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }

  private static short code(Refusal why) {
    return (why.error() == BrokerError.SHUTTING_DOWN
            ? Errors.NOT_COORDINATOR
            : KafkaErrors.of(why.error()))
        .code();
  }
}
