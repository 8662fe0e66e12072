package io.minikafka.serde;

import java.util.List;

/** A dead-letter record keeps its bytes, so its schema id belongs to the topic it came from. */
public final class DeadLetters {
  /** The headers in which share groups, Kafka Connect, Kafka Streams and Spring name that topic. */
  public static final List<String> TOPIC_HEADERS =
      List.of(
          "__dlq.errors.topic",
          "__connect.errors.topic",
          "__streams.errors.topic",
          "kafka_dlt-original-topic");

  private DeadLetters() {}
}
