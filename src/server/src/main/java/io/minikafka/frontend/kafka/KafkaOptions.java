package io.minikafka.frontend.kafka;

/**
 * The broker settings that apply only to Kafka clients.
 *
 * @param defaultPartitions of auto-created topics, and of those created with a count of -1
 */
public record KafkaOptions(boolean autoCreateTopics, int defaultPartitions) {}
