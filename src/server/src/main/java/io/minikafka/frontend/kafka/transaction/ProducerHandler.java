package io.minikafka.frontend.kafka.transaction;

import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.PartitionId;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.partition.Partition;
import io.minikafka.topic.Topic;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/** AddPartitionsToTxn, AddOffsetsToTxn and EndTxn. */
record ProducerHandler(KafkaBroker broker) {
  private static final int FENCED_SINCE = 2;
  private static final int EPOCH_BUMP_SINCE = 5;

  /** Adds all partitions or none. */
  void addPartitions(AddPartitionsToTxnRequestData request, KafkaCall call) {
    var response = new AddPartitionsToTxnResponseData();
    List<PartitionId> partitions = new ArrayList<>();
    List<AddPartitionsToTxnPartitionResult> valid = new ArrayList<>();
    boolean failed = false;
    for (var sent : request.v3AndBelowTopics()) {
      Optional<Topic> topic = broker.topic(sent.name());
      boolean denied = call.access().denies(WRITE, TOPIC, sent.name());
      var results = new AddPartitionsToTxnTopicResult().setName(sent.name());
      response.resultsByTopicV3AndBelow().add(results);
      for (int index : new LinkedHashSet<>(sent.partitions())) {
        var result = new AddPartitionsToTxnPartitionResult().setPartitionIndex(index);
        results.resultsByPartition().add(result);
        Optional<Partition> partition = topic.flatMap(found -> found.partition(index));
        if (denied || partition.isEmpty()) {
          failed = true;
          result.setPartitionErrorCode(
              call.noteError(
                  denied ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.UNKNOWN_TOPIC_OR_PARTITION));
        } else {
          partitions.add(partition.get().id());
          valid.add(result.setPartitionErrorCode(Errors.OPERATION_NOT_ATTEMPTED.code()));
        }
      }
    }
    if (failed) {
      call.respond(response);
      return;
    }
    var producer =
        new ProducerEpoch(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
    var add = new TransactionRequest.AddPartitions(producer, partitions);
    call.respond(
        TransactionCalls.send(broker, call, request.v3AndBelowTransactionalId(), add)
            .thenApply(outcome -> {
              valid.forEach(result -> result.setPartitionErrorCode(code(outcome, call)));
              return response;
            }));
  }

  void addOffsets(AddOffsetsToTxnRequestData request, KafkaCall call) {
    var add =
        new TransactionRequest.AddOffsets(
            new ProducerEpoch(request.producerId(), request.producerEpoch()), request.groupId());
    call.respond(
        TransactionCalls.send(broker, call, request.transactionalId(), add)
            .thenApply(
                outcome -> new AddOffsetsToTxnResponseData().setErrorCode(code(outcome, call))));
  }

  void end(EndTxnRequestData request, KafkaCall call) {
    var producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
    boolean bumps = call.version() >= EPOCH_BUMP_SINCE;
    LongFunction<TransactionRequest> end =
        spare -> new TransactionRequest.End(producer, request.committed(), bumps, spare);
    var ended =
        bumps && producer.isLast()
            ? TransactionCalls.sendWithSpareId(broker, call, request.transactionalId(), end)
            : TransactionCalls.send(broker, call, request.transactionalId(), end.apply(-1));
    call.respond(
        ended.thenApply(outcome ->
            new EndTxnResponseData()
                .setErrorCode(code(outcome, call))
                .setProducerId(outcome.producer().id())
                .setProducerEpoch(outcome.producer().epoch())));
  }

  private static short code(TransactionCalls.Outcome outcome, KafkaCall call) {
    return call.noteError(outcome.error(call.version() >= FENCED_SINCE));
  }
}
