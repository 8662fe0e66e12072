package io.minikafka.app.settings;

import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;

/** The Kafka protocol, {@code minikafka.kafka.}. */
public interface KafkaSettings {
  /** Whether the data port accepts Kafka clients. */
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  boolean enabled();

  /** Whether a Kafka client creates a missing topic by requesting its metadata. */
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  boolean autoCreateTopics();

  /** Partitions of a topic that a Kafka client creates without giving a count. */
  @WithDefault("1")
  int defaultPartitions();

  /** Session timeout of consumers with group.protocol=consumer, which cannot set their own. */
  @WithDefault("45000")
  int consumerSessionMs();

  /** Highest replication factor accepted; one copy is stored. Kafka Connect requests 3. */
  @WithDefault("3")
  int maxReplicationFactor();

  /** Whether loopback connections are given the loopback address instead of advertised-host. */
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  boolean advertiseLoopback();

  /** Transactional ids that the broker keeps. Each has at most one open transaction. */
  @WithDefault("100000")
  int maxTransactionalIds();

  /** Highest transaction.timeout.ms that a producer may request. */
  @WithDefault("900000")
  int maxTransactionTimeoutMs();

  /** How long a transactional id is kept after its last transaction. */
  @WithDefault("604800000")
  long transactionalIdExpirationMs();
}
