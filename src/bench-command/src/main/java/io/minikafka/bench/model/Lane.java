package io.minikafka.bench.model;

import io.minikafka.TopicPartition;
import java.util.UUID;

/** The partition one load works on. */
public record Lane(String topic, UUID topicId, int partition) {
  public TopicPartition topicPartition() {
    return new TopicPartition(topic, partition);
  }
}
