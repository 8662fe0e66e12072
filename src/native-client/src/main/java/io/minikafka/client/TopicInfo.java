package io.minikafka.client;

import io.minikafka.protocol.ErrorCode;
import java.util.Optional;
import java.util.UUID;

/** The client's metadata for a topic. */
record TopicInfo(
    String name, UUID id, int partitions, boolean internal, boolean schedule, boolean hasSchedule) {
  static final UUID NO_ID = new UUID(0, 0);

  /** Creates the error for a topic that does not exist. */
  static ServerException unknown(String name) {
    return unknownTopic("there is no topic '%s'".formatted(name));
  }

  /** Creates the error for a partition that does not exist. */
  ServerException noPartition(int partition) {
    return unknownTopic(
        "topic '%s' has no partition %d; valid partitions are 0 to %d"
            .formatted(name, partition, partitions - 1));
  }

  private static ServerException unknownTopic(String what) {
    return new ServerException(ErrorCode.UNKNOWN_TOPIC, "UNKNOWN_TOPIC: " + what);
  }

  TopicDescription description() {
    Optional<UUID> known = id.equals(NO_ID) ? Optional.empty() : Optional.of(id);
    return new TopicDescription(name, known, partitions, internal);
  }
}
