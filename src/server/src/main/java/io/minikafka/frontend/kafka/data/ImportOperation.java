package io.minikafka.frontend.kafka.data;

import static io.minikafka.security.acl.Operation.ALTER;
import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.WRITE;

import io.minikafka.broker.append.ImportAppend;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * A Produce request of {@code minikafka import}: each partition has an {@link ImportRange} and any
 * number of batches. A connection writes one partition at a time, so it holds one copy of records
 * at most. The fsyncs overlap with later writes.
 */
final class ImportOperation {
  /** Topic ids keep an append out of a topic that was created again. */
  private static final int SINCE = 13;

  private final KafkaBroker broker;
  private final KafkaCall call;
  private final ProduceResponseData response = new ProduceResponseData();
  private final List<Part> parts = new ArrayList<>();

  /** They complete when a partition's result is set, and its audit event is durable. */
  private final List<CompletableFuture<?>> results = new ArrayList<>();

  private record Part(ImportAppend append, ByteBuffer records) {}

  private ImportOperation(KafkaBroker broker, KafkaCall call) {
    this.broker = broker;
    this.call = call;
  }

  static boolean handles(ProduceRequestData request, KafkaCall call) {
    return request.acks() == ImportRange.ACKS && call.version() >= SINCE;
  }

  static void start(KafkaBroker broker, ProduceRequestData request, KafkaCall call) {
    var operation = new ImportOperation(broker, call);
    request.topicData().forEach(operation::add);
    long bytes = operation.parts.stream().mapToLong(part -> part.records.remaining()).sum();
    operation.response.setThrottleTimeMs(call.session().chargeProduce(bytes));
    operation.write(0);
  }

  private void add(TopicProduceData data) {
    Optional<Topic> topic = broker.topic(data.topicId());
    var topicResult = new TopicProduceResponse().setTopicId(data.topicId());
    response.responses().add(topicResult);
    // An import also bypasses the topic's limits and moves its log start.
    boolean denied =
        Stream.of(WRITE, ALTER, DELETE).anyMatch(need -> call.deniesTopic(need, true, "", topic));
    for (PartitionProduceData one : data.partitionData()) {
      var result = new PartitionProduceResponse().setIndex(one.index()).setBaseOffset(-1);
      topicResult.partitionResponses().add(result);
      Optional<ImportRange> range =
          one.unknownTaggedFields().stream()
              .filter(field -> field.tag() == ImportRange.TAG)
              .findFirst()
              .flatMap(field -> ImportRange.decode(field.data()));
      if (denied) {
        fail(
            result,
            Errors.TOPIC_AUTHORIZATION_FAILED,
            "An import needs write, alter and delete on the topic");
      } else if (!(Partitions.locate(topic, one.index())
          instanceof Result.Done<Target>(Target target))) {
        fail(
            result,
            topic.isEmpty() ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION,
            null);
      } else if (range.isEmpty() || !(one.records() instanceof MemoryRecords records)) {
        fail(result, Errors.INVALID_REQUEST, "An import needs a valid range and its records");
      } else if (call.isOversized()
          || records.sizeInBytes() > broker.data().limits().maxBatchBytes()) {
        fail(result, Errors.MESSAGE_TOO_LARGE, "The batch exceeds minikafka.net.max-frame-bytes");
      } else {
        var append = new ImportAppend(broker.data(), call.caller(), target, range.get());
        // The writes begin after this loop. A part whose audit is refused is never written.
        results.add(
            append
                .begin(() -> parts.add(new Part(append, records.buffer())))
                .thenAccept(outcome -> {
                  if (outcome instanceof Result.Refused<?>(var why)) {
                    fail(result, KafkaErrors.of(why.error()), why.message());
                  }
                }));
      }
    }
  }

  private void write(int index) {
    if (index < parts.size()) {
      Part part = parts.get(index);
      call.await(part.append.write(part.records), _ -> write(index + 1));
      return;
    }
    call.respond(
        CompletableFuture.allOf(
                parts.stream().map(part -> part.append.durable()).toArray(CompletableFuture[]::new))
            .thenRunAsync(() -> parts.forEach(part -> part.append.finish()), broker.data().worker())
            .thenCompose(_ -> CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)))
            .thenApply(_ -> response));
  }

  private void fail(PartitionProduceResponse result, Errors error, @Nullable String message) {
    result.setErrorCode(call.noteError(error)).setErrorMessage(message);
  }
}
