package io.minikafka.broker.offsets;

/**
 * An offset for one partition, as given in a request.
 *
 * @param partition the 0-based partition number
 */
public record PartitionOffset(String topic, int partition, long offset) {}
