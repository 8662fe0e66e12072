package io.minikafka.partition;

import io.minikafka.kafkabatch.SchemaPolicy;
import io.minikafka.kafkabatch.TimestampPolicy;

/**
 * The settings of a topic as its partitions see them.
 *
 * @param store those that concern the store
 * @param maxMessageBytes largest batch taken, marker included
 * @param timestamps the timestamp type, and the limits for Kafka producers
 */
public record PartitionSettings(
    StoreSettings store, int maxMessageBytes, TimestampPolicy timestamps, SchemaPolicy schemas) {
  public PartitionSettings(StoreSettings store, int maxMessageBytes, TimestampPolicy timestamps) {
    this(store, maxMessageBytes, timestamps, SchemaPolicy.NONE);
  }

  /** With Kafka's default: the producer's timestamps, at most one hour in the future. */
  public PartitionSettings(StoreSettings store, int maxMessageBytes) {
    this(store, maxMessageBytes, new TimestampPolicy(false, Long.MAX_VALUE, 3_600_000));
  }
}
