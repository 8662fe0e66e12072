package io.minikafka.kafka.data;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.kafka.KafkaErrors;
import io.minikafka.partition.Partition;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.topic.Result;
import io.minikafka.topic.Topic;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Finds the partitions that requests name, and translates their errors. */
final class Partitions {
  private static final Result<Target> UNKNOWN =
      Result.refused(ErrorCode.UNKNOWN_TOPIC, "Unknown topic or partition");

  private Partitions() {}

  static Result<Target> locate(Optional<Topic> topic, int number) {
    Optional<Partition> partition = topic.flatMap(found -> found.partition(number));
    return partition.isEmpty()
        ? UNKNOWN
        : Result.done(new Target(topic.orElseThrow(), partition.get()));
  }

  /** As in Kafka, versions that predate KAFKA_STORAGE_ERROR get another retriable error. */
  static Errors error(ErrorCode code, boolean knowsStorageError) {
    Errors error = KafkaErrors.of(code);
    return error == Errors.KAFKA_STORAGE_ERROR && !knowsStorageError
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : error;
  }
}
