package io.minikafka.frontend.kafka.data;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.Optional;

/** Finds the partitions that requests name. */
final class Partitions {
  private static final Result<Target> UNKNOWN =
      Result.refused(BrokerError.UNKNOWN_TOPIC, "Unknown topic or partition");

  private Partitions() {}

  static Result<Target> locate(Optional<Topic> topic, int number) {
    Optional<Partition> partition = topic.flatMap(found -> found.partition(number));
    return partition.isEmpty()
        ? UNKNOWN
        : Result.done(new Target(topic.orElseThrow(), partition.get()));
  }
}
