package io.minikafka.frontend.kafka.admin;

import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * AlterPartitionReassignments, as on a Kafka with one broker: the only valid assignment is the
 * current one. Without this API, Terraform's provider deletes and recreates a topic to change its
 * replication factor.
 */
record ReassignmentHandler(KafkaBroker broker)
    implements KafkaHandler<AlterPartitionReassignmentsRequestData> {
  @Override
  public void handle(AlterPartitionReassignmentsRequestData request, KafkaCall call) {
    call.respond(
        new AlterPartitionReassignmentsResponseData()
            .setErrorMessage(null)
            .setAllowReplicationFactorChange(request.allowReplicationFactorChange())
            .setResponses(request.topics().stream().map(topic -> result(topic, call)).toList()));
  }

  private ReassignableTopicResponse result(ReassignableTopic topic, KafkaCall call) {
    var result = new ReassignableTopicResponse().setName(topic.name());
    int count = broker.topic(topic.name()).map(found -> found.partitions().size()).orElse(0);
    for (ReassignablePartition partition : topic.partitions()) {
      ApiError error = check(partition, count, call.node().id());
      result
          .partitions()
          .add(
              new ReassignablePartitionResponse()
                  .setPartitionIndex(partition.partitionIndex())
                  .setErrorCode(call.noteError(error.error()))
                  .setErrorMessage(error.message()));
    }
    return result;
  }

  private static ApiError check(ReassignablePartition partition, int count, int node) {
    if (partition.partitionIndex() < 0 || partition.partitionIndex() >= count) {
      return new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    // Null asks to cancel a reassignment.
    return partition.replicas() == null
        ? new ApiError(Errors.NO_REASSIGNMENT_IN_PROGRESS)
        : AdminErrors.checkReplicas(Stream.of(partition.replicas()), node);
  }
}
