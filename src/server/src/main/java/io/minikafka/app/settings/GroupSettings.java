package io.minikafka.app.settings;

import static io.minikafka.app.settings.Range.DAY_MS;
import static io.minikafka.app.settings.Range.KIB;

import io.minikafka.topic.SettingKey;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Consumer group limits and timers, {@code minikafka.group.*}. */
public interface GroupSettings {
  String DEFAULT_MAX_GROUPS = "10000";

  /**
   * Groups with members or committed offsets. Unless it is set, a
   * [reserve](limits.md#consumer-groups) comes on top.
   */
  @Local
  @WithDefault(DEFAULT_MAX_GROUPS)
  @Range(min = 1, max = 10_000_000)
  @KafkaProperty({})
  int maxGroups();

  /** Members per group. */
  @Local
  @WithDefault("1000")
  @Range(min = 1, max = 1_000_000)
  @KafkaProperty({"group.max.size", "group.consumer.max.size"})
  int maxMembers();

  /** Subscribed topics per native member. Kafka clients have no such limit. */
  @Local
  @WithDefault("1000")
  @Range(min = 1, max = 1_000_000)
  @KafkaProperty({})
  int maxTopics();

  /**
   * Heap for all group state. New groups [stop at three quarters](limits.md#consumer-groups). 0
   * uses the groups' whole share of the heap. Capped by memory.
   */
  @Local
  @WithDefault("0")
  @Range(min = 64 * KIB, or = 0)
  @KafkaProperty({})
  long maxBytes();

  /** Metadata per committed offset. */
  @Local
  @WithDefault("4096")
  @Range(min = 0, max = 64 * KIB)
  @KafkaProperty("offset.metadata.max.bytes")
  int maxMetadataBytes();

  /**
   * Shortest session timeout, and rebalance timeout of a native member. Must not exceed the
   * maximum.
   */
  @Local
  @WithDefault("100")
  @Range(min = 10, max = DAY_MS)
  @KafkaProperty("group.min.session.timeout.ms")
  int minSessionMs();

  /** Longest session timeout, and rebalance timeout of a native member. */
  @Local
  @WithDefault("1800000")
  @Range(min = 10, max = DAY_MS)
  @KafkaProperty("group.max.session.timeout.ms")
  int maxSessionMs();

  /** Joins within this window share one rebalance. 0 rebalances on every join. */
  @Local
  @WithDefault("50")
  @Range(min = 0, max = 60_000)
  @KafkaProperty("group.initial.rebalance.delay.ms")
  int joinWindowMs();

  /** Time an empty group keeps its offsets at least. */
  @Shared
  @WithDefault("604800000")
  @Range(min = 0)
  @KafkaProperty("offsets.retention.minutes")
  long offsetsRetentionMs();

  /** Whether offsets always [expire](groups.md#committed-offsets) after that time, as in Kafka. */
  @Shared
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  @KafkaProperty({})
  boolean strictOffsetsRetention();

  /** Interval between checks for expired offsets. */
  @Local
  @WithDefault("600000")
  @Range(min = 10, max = DAY_MS)
  @KafkaProperty("offsets.retention.check.interval.ms")
  long offsetsCheckIntervalMs();

  /**
   * Segment size of {@code __consumer_offsets}. Larger segments leave more uncompacted data to read
   * at startup.
   */
  @Local
  @WithDefault("4194304")
  @RangeOf(SettingKey.SEGMENT_BYTES)
  @KafkaProperty("offsets.topic.segment.bytes")
  int offsetsSegmentBytes();

  /** Rebalances kept in each group's history. */
  @Local
  @WithDefault("20")
  @Range(min = 0, max = 10_000)
  @KafkaProperty({})
  int rebalancesKept();

  /**
   * Defaults of [group configs](../develop/groups.md#group-configs) for all groups, for example
   * {@code share.delivery.count.limit=10,share.retry.backoff.ms=1000}.
   */
  @Shared
  @WithDefault("")
  @KafkaProperty({})
  Optional<String> defaults();

  /**
   * What the name of a [dead-letter topic](../develop/queues.md#dead-letters) must start with.
   * Empty allows any name.
   */
  @Local
  @WithDefault("dlq.")
  @KafkaProperty("errors.deadletterqueue.topic.name.prefix")
  Optional<String> deadLetterPrefix();

  /** Whether a missing dead-letter topic is created, with one partition, for its first letter. */
  @Local
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  @KafkaProperty("errors.deadletterqueue.auto.create.topics.enable")
  boolean deadLetterAutoCreate();
}
