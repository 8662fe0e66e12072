package io.minikafka.group.nativeprotocol;

import io.minikafka.PartitionId;
import java.util.Comparator;

/**
 * A partition in a response, which the member now owns.
 *
 * @param topic the topic's name, for version 0
 * @param grant the generation in which it was assigned; the fencing token of commits
 */
public record AssignedPartition(PartitionId partition, String topic, long grant) {
  /** The order in responses. */
  static final Comparator<AssignedPartition> ORDER =
      Comparator.comparing(AssignedPartition::topic)
          .thenComparingInt(granted -> granted.partition.partition());
}
