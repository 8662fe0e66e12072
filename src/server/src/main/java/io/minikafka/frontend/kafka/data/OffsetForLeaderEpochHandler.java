package io.minikafka.frontend.kafka.data;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.directory.LeaderEpochs;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.partition.Partition;
import java.util.Optional;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** OffsetForLeaderEpoch, with which a consumer validates its position in a new epoch. */
record OffsetForLeaderEpochHandler(KafkaBroker broker)
    implements KafkaHandler<OffsetForLeaderEpochRequestData> {
  @Override
  public void handle(OffsetForLeaderEpochRequestData request, KafkaCall call) {
    var response = new OffsetForLeaderEpochResponseData();
    for (var topic : request.topics()) {
      var results = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      boolean denied = call.access().denies(DESCRIBE, TOPIC, topic.topic());
      for (OffsetForLeaderPartition asked : topic.partitions()) {
        var result = new EpochEndOffset().setPartition(asked.partition());
        Errors error =
            denied ? Errors.TOPIC_AUTHORIZATION_FAILED : lookUp(topic.topic(), asked, result);
        results.partitions().add(result.setErrorCode(call.noteError(error)));
      }
      response.topics().add(results);
    }
    call.respond(response);
  }

  private Errors lookUp(String topic, OffsetForLeaderPartition asked, EpochEndOffset result) {
    LeaderEpochs epochs = broker.data().epochs();
    Optional<Partition> found =
        broker.consumable(topic).flatMap(one -> one.partition(asked.partition()));
    if (found.isEmpty()) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    Partition partition = found.get();
    int current = epochs.current(partition.id());
    if (epochs.fences(partition.id(), asked.currentLeaderEpoch())) {
      return Errors.FENCED_LEADER_EPOCH;
    }
    if (!partition.snapshot().readable()) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    LeaderEpochs.End end =
        epochs
            .endOf(partition.id(), asked.leaderEpoch())
            .orElseGet(() -> new LeaderEpochs.End(current, partition.snapshot().end()));
    // Below the log start, the consumer would reset, by default to the end.
    result
        .setLeaderEpoch(end.epoch())
        .setEndOffset(Math.max(end.offset(), partition.snapshot().start()));
    return Errors.NONE;
  }
}
