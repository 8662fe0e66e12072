package io.minikafka.app.settings;

import io.minikafka.Names;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;

/** The Kafka protocol, {@code minikafka.kafka.*}. */
public interface KafkaSettings {
  /** Whether the data port accepts Kafka clients. */
  @Shared
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  @KafkaProperty({})
  boolean enabled();

  /** Whether a Kafka client creates a missing topic by requesting its metadata. */
  @Local
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  @KafkaProperty("auto.create.topics.enable")
  boolean autoCreateTopics();

  /** Partitions of a topic that a Kafka client creates without giving a count. */
  @Local
  @WithDefault("1")
  @Range(min = 1, max = Names.MAX_PARTITIONS)
  @KafkaProperty("num.partitions")
  int defaultPartitions();

  /**
   * Session timeout of consumers with {@code group.protocol=consumer}, unless a [group
   * config](../develop/groups.md#group-configs) overrides it.
   */
  @Local
  @WithDefault("45000")
  @Range(min = 100, max = 1_800_000)
  @KafkaProperty("group.consumer.session.timeout.ms")
  int consumerSessionMs();

  /**
   * Highest replication factor accepted for a new topic. Only cluster mode replicates, whatever the
   * factor; one above 1 logs a warning. Kafka Connect requests 3 by default. Set 1 to behave like a
   * single Kafka broker.
   */
  @Local
  @WithDefault("3")
  @Range(min = 1, max = Short.MAX_VALUE)
  @KafkaProperty({})
  int maxReplicationFactor();

  /**
   * Transactional ids that the broker keeps. [Memory](limits.md#transactions) can limit them
   * earlier.
   */
  @Local
  @WithDefault("100000")
  @Range(min = 1, max = 10_000_000)
  @KafkaProperty({})
  int maxTransactionalIds();

  /** Highest {@code transaction.timeout.ms} that a producer may request. */
  @Local
  @WithDefault("900000")
  @Range(min = 1, max = Integer.MAX_VALUE)
  @KafkaProperty("transaction.max.timeout.ms")
  int maxTransactionTimeoutMs();

  /**
   * Time an id is kept after its last transaction. Checked every {@code
   * minikafka.group.offsets-check-interval-ms}.
   */
  @Local
  @WithDefault("604800000")
  @Range(min = 1)
  @KafkaProperty("transactional.id.expiration.ms")
  long transactionalIdExpirationMs();

  /**
   * Whether loopback connections, such as those of {@code kubectl port-forward}, are given the
   * loopback address and the data port when {@code advertised-host} names another host. Disable it
   * behind a proxy on the same host.
   */
  @Local
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  @KafkaProperty({})
  boolean advertiseLoopback();
}
