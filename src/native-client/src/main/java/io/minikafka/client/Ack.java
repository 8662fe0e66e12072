package io.minikafka.client;

import io.minikafka.TopicPartition;

/**
 * The broker's acknowledgement of one record, like Kafka's {@code RecordMetadata}.
 *
 * @param offset the record's offset
 * @param timestamp the record's timestamp as it was sent, in ms since the epoch
 * @param appendTime the broker's time when it appended the batch, in ms
 * @param durability how durable the record was when the broker responded
 * @param durableOffset the offset below which the partition was on stable storage
 */
public record Ack(
    TopicPartition partition,
    long offset,
    long timestamp,
    long appendTime,
    Durability durability,
    long durableOffset) {}
