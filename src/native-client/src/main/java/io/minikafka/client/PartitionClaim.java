package io.minikafka.client;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import java.util.UUID;

/**
 * A partition that a member owns, with the fencing token of that assignment. Two claims of one
 * partition with different tokens mean that the member lost the partition in between, or that its
 * committed offset was reset.
 *
 * @param grant the fencing token
 */
record PartitionClaim(TopicPartition partition, UUID topicId, long grant) {
  PartitionId id() {
    return new PartitionId(topicId, partition.partition());
  }
}
