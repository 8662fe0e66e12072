package io.minikafka.broker.offsets;

import java.util.List;

/**
 * Partitions of one topic, as given in a request.
 *
 * @param partitions the 0-based partition numbers; if empty, all partitions of the topic
 */
public record PartitionSelection(String topic, List<Integer> partitions) {
  public PartitionSelection {
    partitions = List.copyOf(partitions);
  }
}
