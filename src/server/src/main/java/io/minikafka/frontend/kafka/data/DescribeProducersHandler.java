package io.minikafka.frontend.kafka.data;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.partition.OpenTransaction;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ProducerState;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** DescribeProducers: the idempotent producers that partitions remember. */
record DescribeProducersHandler(KafkaBroker broker)
    implements KafkaHandler<DescribeProducersRequestData> {
  @Override
  public void handle(DescribeProducersRequestData request, KafkaCall call) {
    call.respond(
        CompletableFuture.supplyAsync(() -> response(request, call), broker.data().worker()));
  }

  private DescribeProducersResponseData response(
      DescribeProducersRequestData request, KafkaCall call) {
    var response = new DescribeProducersResponseData();
    // Repeating a partition must not multiply the size of the response.
    Set<Map.Entry<String, Integer>> seen = new HashSet<>();
    for (var topic : request.topics()) {
      var results = new TopicResponse().setName(topic.name());
      response.topics().add(results);
      for (int index : topic.partitionIndexes()) {
        if (seen.add(Map.entry(topic.name(), index))) {
          results.partitions().add(partition(topic.name(), index, call));
        }
      }
    }
    return response;
  }

  private PartitionResponse partition(String topic, int index, KafkaCall call) {
    var result = new PartitionResponse().setPartitionIndex(index);
    if (call.access().denies(READ, TOPIC, topic)) {
      return result.setErrorCode(call.noteError(Errors.TOPIC_AUTHORIZATION_FAILED));
    }
    Optional<Partition> found = broker.topic(topic).flatMap(known -> known.partition(index));
    if (found.isEmpty()) {
      return result.setErrorCode(call.noteError(Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }
    if (!found.get().snapshot().readable()) {
      return result.setErrorCode(call.noteError(Errors.KAFKA_STORAGE_ERROR));
    }
    return result.setActiveProducers(
        found.get().producers().stream()
            .filter(ProducerState::hasWritten)
            .map(state ->
                producer(state)
                    .setCurrentTxnStartOffset(
                        found
                            .get()
                            .transactionIndex()
                            .open(state.id())
                            .map(OpenTransaction::firstOffset)
                            .orElse(-1L)))
            .toList());
  }

  private static DescribeProducersResponseData.ProducerState producer(ProducerState state) {
    return new DescribeProducersResponseData.ProducerState()
        .setProducerId(state.id())
        .setProducerEpoch(state.epoch())
        .setLastSequence(
            state.batches().isEmpty() ? -1 : (state.nextSequence() - 1) & Integer.MAX_VALUE)
        .setLastTimestamp(state.lastTimestamp())
        .setCoordinatorEpoch(-1);
  }
}
