package io.minikafka.frontend.kafka.group;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.slowclient.SlowClientDetector;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.KafkaOffsetDelete;
import io.minikafka.group.result.GroupResult;
import io.minikafka.topic.Topic;
import io.minikafka.transaction.PartitionOffset;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * OffsetCommit and OffsetDelete. Unknown partitions fail here; the coordinator decides the rest.
 */
final class OffsetWriteHandler {
  private static final int COMMIT_REPORTS_UNKNOWN_GROUP = 9;
  private static final int COMMIT_USES_TOPIC_IDS = 10;

  private final KafkaBroker broker;
  private final CoordinatorCalls coordinator;

  OffsetWriteHandler(KafkaBroker broker, CoordinatorCalls coordinator) {
    this.broker = broker;
    this.coordinator = coordinator;
  }

  void commit(OffsetCommitRequestData request, KafkaCall call) {
    boolean byId = call.version() >= COMMIT_USES_TOPIC_IDS;
    var response = new OffsetCommitResponseData();
    List<PartitionOffset> offsets = new ArrayList<>();
    List<OffsetCommitResponsePartition> undecided = new ArrayList<>();
    for (var sent : request.topics()) {
      Optional<Topic> topic =
          byId ? broker.consumable(sent.topicId()) : broker.consumable(sent.name());
      boolean denied = call.deniesTopic(READ, byId, sent.name(), topic);
      Errors unknown =
          byId && topic.isEmpty() ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
      var results = new OffsetCommitResponseTopic().setName(sent.name()).setTopicId(sent.topicId());
      response.topics().add(results);
      for (var partition : sent.partitions()) {
        var result =
            new OffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        results.partitions().add(result);
        Optional<PartitionId> id = resolve(topic, partition.partitionIndex());
        if (denied) {
          result.setErrorCode(call.noteError(Errors.TOPIC_AUTHORIZATION_FAILED));
        } else if (id.isPresent()) {
          offsets.add(
              new PartitionOffset(
                  id.get(),
                  partition.committedOffset(),
                  partition.committedLeaderEpoch(),
                  Objects.requireNonNullElse(partition.committedMetadata(), "")));
          undecided.add(result);
        } else {
          result.setErrorCode(call.noteError(unknown));
        }
      }
    }
    Optional<SlowClientDetector> detector = call.session().slowClientDetector();
    if (detector.isPresent()) {
      detector.get().onCommit(offsets.stream().map(PartitionOffset::partition).toList());
      call.logIfSlow(detector.get());
    }
    var sender = CoordinatorCalls.identity(request.memberId(), request.groupInstanceId());
    Function<Errors, ApiMessage> onStatus =
        error -> {
          detector.ifPresent(SlowClientDetector::onCommitResponse);
          // Without a generation, the error means that it is a share group.
          boolean tooNew =
              error == Errors.GROUP_ID_NOT_FOUND
                  && request.generationIdOrMemberEpoch() >= 0
                  && call.version() < COMMIT_REPORTS_UNKNOWN_GROUP;
          short code = call.noteError(tooNew ? Errors.ILLEGAL_GENERATION : error);
          undecided.forEach(partition -> partition.setErrorCode(code));
          return response;
        };
    Function<GroupResult, ApiMessage> onResult =
        result -> {
          detector.ifPresent(SlowClientDetector::onCommitResponse);
          Iterator<Errors> errors = CoordinatorCalls.errors(result);
          undecided.forEach(partition -> partition.setErrorCode(call.noteError(errors.next())));
          return response;
        };
    var commit = new KafkaCommit(sender, request.generationIdOrMemberEpoch(), offsets);
    String group = request.groupId();
    if (request.generationIdOrMemberEpoch() >= 0) {
      coordinator.send(call, group, commit, onStatus, onResult);
    } else {
      coordinator.sendAudited(
          call,
          group,
          commit,
          (audited, event) -> audited.commit(call.caller(), group, commit.partitions(), "", event),
          onStatus,
          onResult);
    }
  }

  void delete(OffsetDeleteRequestData request, KafkaCall call) {
    var response = new OffsetDeleteResponseData();
    List<PartitionId> ids = new ArrayList<>();
    List<OffsetDeleteResponsePartition> undecided = new ArrayList<>();
    for (var sent : request.topics()) {
      Optional<Topic> topic = broker.consumable(sent.name());
      boolean denied = call.access().denies(READ, TOPIC, sent.name());
      var results = new OffsetDeleteResponseTopic().setName(sent.name());
      response.topics().add(results);
      // The response is a hash table that takes quadratic time for repeated keys.
      for (int index :
          sent.partitions().stream()
              .map(OffsetDeleteRequestPartition::partitionIndex)
              .distinct()
              .toList()) {
        var result = new OffsetDeleteResponsePartition().setPartitionIndex(index);
        results.partitions().add(result);
        Optional<PartitionId> id = resolve(topic, index);
        if (denied) {
          result.setErrorCode(call.noteError(Errors.TOPIC_AUTHORIZATION_FAILED));
        } else if (id.isPresent()) {
          ids.add(id.get());
          undecided.add(result);
        } else {
          result.setErrorCode(call.noteError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
      }
    }
    coordinator.sendAudited(
        call,
        request.groupId(),
        new KafkaOffsetDelete(ids),
        (audited, event) -> audited.deleteOffsets(call.caller(), request.groupId(), ids, event),
        error -> new OffsetDeleteResponseData().setErrorCode(error.code()),
        result -> {
          Iterator<Errors> errors = CoordinatorCalls.errors(result);
          undecided.forEach(partition -> partition.setErrorCode(call.noteError(errors.next())));
          return response;
        });
  }

  private static Optional<PartitionId> resolve(Optional<Topic> topic, int index) {
    return topic
        .filter(found -> found.partition(index).isPresent())
        .map(found -> new PartitionId(found.id(), index));
  }
}
