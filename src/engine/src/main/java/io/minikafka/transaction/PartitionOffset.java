package io.minikafka.transaction;

import io.minikafka.PartitionId;

/** An offset that a Kafka client commits for one partition, in a transaction or outside one. */
public record PartitionOffset(
    PartitionId partition, long offset, int leaderEpoch, String metadata) {}
