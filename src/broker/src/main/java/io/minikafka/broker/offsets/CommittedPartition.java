package io.minikafka.broker.offsets;

/**
 * A committed offset, with the name of its topic instead of the id.
 *
 * @param partition the 0-based partition number
 * @param offset the next offset to read
 * @param metadata the free text that the client committed with the offset
 */
public record CommittedPartition(String topic, int partition, long offset, String metadata) {}
