package io.minikafka.broker.records.scan;

import io.minikafka.topic.TopicPrecondition;

/** The position of a stored record. */
public record Location(String topic, TopicPrecondition expected, int partition, long offset) {
  public Location(String topic, int partition, long offset) {
    this(topic, TopicPrecondition.NONE, partition, offset);
  }
}
