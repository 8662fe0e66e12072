package io.minikafka.frontend.kafka.admin;

import static io.minikafka.security.acl.Operation.ALTER;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.result.Refusal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** CreatePartitions. */
record CreatePartitionsHandler(KafkaBroker broker)
    implements KafkaHandler<CreatePartitionsRequestData> {
  @Override
  public void handle(CreatePartitionsRequestData request, KafkaCall call) {
    BiFunction<CreatePartitionsTopic, ApiError, CreatePartitionsTopicResult> result =
        (topic, error) ->
            new CreatePartitionsTopicResult()
                .setName(topic.name())
                .setErrorCode(call.noteError(error.error()))
                .setErrorMessage(error.message());
    call.respond(
        RequestItems.eachOnce(
                request.topics(),
                CreatePartitionsTopic::name,
                topic ->
                    expand(topic, request.validateOnly(), call)
                        .thenApply(error -> result.apply(topic, error)),
                result)
            .thenApply(new CreatePartitionsResponseData()::setResults));
  }

  private CompletableFuture<ApiError> expand(
      CreatePartitionsTopic topic, boolean validateOnly, KafkaCall call) {
    Optional<Refusal> denial = call.access().check(ALTER, TOPIC, topic.name());
    if (denial.isPresent()) {
      return CompletableFuture.completedFuture(AdminErrors.denied(denial.get()));
    }
    ApiError error =
        broker
            .topic(topic.name())
            .map(found -> check(topic, found.partitions().size(), call.node().id()))
            .orElseGet(() -> AdminErrors.unknownTopic(topic.name()));
    return error.isFailure()
        ? CompletableFuture.completedFuture(error)
        : broker
            .controls()
            .topics()
            .addPartitions(call.caller(), topic.name(), topic.count(), validateOnly)
            .thenApply(AdminErrors::of);
  }

  private static ApiError check(CreatePartitionsTopic topic, int current, int node) {
    // As in Kafka. Tools such as MirrorMaker take this error to mean that there is nothing to add.
    if (topic.count() == current) {
      return new ApiError(
          Errors.INVALID_PARTITIONS, "Topic already has %d partition(s).".formatted(current));
    }
    if (topic.assignments() == null || topic.count() < current) {
      return ApiError.NONE;
    }
    int added = topic.count() - current;
    return topic.assignments().size() == added
        ? AdminErrors.checkReplicas(
            topic.assignments().stream().map(CreatePartitionsAssignment::brokerIds), node)
        : new ApiError(
            Errors.INVALID_REPLICA_ASSIGNMENT,
            "Expected one assignment per new partition (%d), got %d"
                .formatted(added, topic.assignments().size()));
  }
}
