package io.minikafka.broker.offsets;

import io.minikafka.topic.TopicPrecondition;
import java.util.List;

/**
 * Partitions of one topic, as given in a request.
 *
 * @param partitions the 0-based partition numbers; if empty, all partitions of the topic
 */
public record PartitionSelection(
    String topic, TopicPrecondition expected, List<Integer> partitions) {
  public PartitionSelection {
    partitions = List.copyOf(partitions);
  }

  public PartitionSelection(String topic, List<Integer> partitions) {
    this(topic, TopicPrecondition.NONE, partitions);
  }
}
