package io.minikafka.frontend.kafka.admin;

import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.topics.LogStart;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** DeleteRecords. Each partition succeeds or fails on its own. */
record DeleteRecordsHandler(KafkaBroker broker) implements KafkaHandler<DeleteRecordsRequestData> {
  @Override
  public void handle(DeleteRecordsRequestData request, KafkaCall call) {
    call.respond(
        RequestItems.inOrder(request.topics(), topic -> delete(topic, call))
            .thenApply(results -> {
              var response = new DeleteRecordsResponseData();
              response.topics().addAll(results);
              return response;
            }));
  }

  private CompletableFuture<DeleteRecordsTopicResult> delete(
      DeleteRecordsTopic topic, KafkaCall call) {
    return RequestItems.inOrder(
            topic.partitions(), partition -> delete(topic.name(), partition, call))
        .thenApply(partitions -> {
          var result = new DeleteRecordsTopicResult().setName(topic.name());
          result.partitions().addAll(partitions);
          return result;
        });
  }

  private CompletableFuture<DeleteRecordsPartitionResult> delete(
      String topic, DeleteRecordsPartition partition, KafkaCall call) {
    var start = new LogStart(partition.partitionIndex(), partition.offset());
    var result =
        new DeleteRecordsPartitionResult().setPartitionIndex(start.partition()).setLowWatermark(-1);
    Errors error =
        call.access().denies(DELETE, TOPIC, topic)
            ? Errors.TOPIC_AUTHORIZATION_FAILED
            : check(topic, start);
    if (error != Errors.NONE) {
      return CompletableFuture.completedFuture(result.setErrorCode(call.noteError(error)));
    }
    return broker
        .controls()
        .topics()
        .deleteRecords(call.caller(), topic, List.of(start), false)
        .thenApply(outcome ->
            switch (outcome) {
              case Result.Done<List<LogStart>>(var starts) ->
                  result.setLowWatermark(starts.getFirst().offset());
              case Result.Refused<List<LogStart>>(var refusal) ->
                  result.setErrorCode(call.noteError(KafkaErrors.of(refusal.error())));
            });
  }

  private Errors check(String name, LogStart start) {
    Optional<Topic> topic =
        broker.consumable(name).filter(found -> found.partition(start.partition()).isPresent());
    if (topic.isEmpty()) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (topic.get().settings().store().cleanup().policy() == CleanupPolicy.COMPACT) {
      return Errors.POLICY_VIOLATION;
    }
    return start.offset() < LogStart.HIGH_WATERMARK ? Errors.OFFSET_OUT_OF_RANGE : Errors.NONE;
  }
}
