package io.minikafka.app.settings;

import io.minikafka.partition.FlushPolicy;
import io.minikafka.topic.SettingKey;
import io.smallrye.config.WithDefault;

/** Defaults of topic settings, {@code minikafka.log.*}. */
public interface LogSettings {
  int DEFAULT_MAX_MESSAGE_BYTES = 32 << 20;

  /** Default {@code segment.bytes}. Smaller segments give finer retention but more files. */
  @Local
  @WithDefault("67108864")
  @RangeOf(SettingKey.SEGMENT_BYTES)
  @KafkaProperty("log.segment.bytes")
  int segmentBytes();

  /** Default {@code segment.ms}. Records can outlive their retention by this much. */
  @Local
  @WithDefault("604800000")
  @RangeOf(SettingKey.SEGMENT_MS)
  @KafkaProperty({"log.roll.ms", "log.roll.hours"})
  long segmentMs();

  /** Default {@code index.interval.bytes}. */
  @Local
  @WithDefault("4096")
  @RangeOf(SettingKey.INDEX_INTERVAL_BYTES)
  @KafkaProperty("log.index.interval.bytes")
  int indexIntervalBytes();

  /** Default {@code retention.bytes}. -1 is unlimited. */
  @Shared
  @WithDefault("-1")
  @RangeOf(SettingKey.RETENTION_BYTES)
  @KafkaProperty("log.retention.bytes")
  long retentionBytes();

  /** Default {@code retention.ms}. -1 is unlimited. */
  @Shared
  @WithDefault("-1")
  @RangeOf(SettingKey.RETENTION_MS)
  @KafkaProperty({"log.retention.ms", "log.retention.minutes", "log.retention.hours"})
  long retentionMs();

  /** Default {@code flush.policy}. Only {@code commit} fsyncs before it acknowledges. */
  @Local
  @WithDefault("commit")
  @KafkaProperty({})
  FlushPolicy flushPolicy();

  /** Default {@code flush.interval.ms}. */
  @Local
  @WithDefault("1000")
  @RangeOf(SettingKey.FLUSH_INTERVAL_MS)
  @KafkaProperty({})
  long flushIntervalMs();

  /**
   * Default {@code max.message.bytes}, the batch size limit. A single record is limited to 16 MiB.
   * So is a batch from a Kafka client, which is therefore told at most 16777200.
   */
  @Local
  @WithDefault("" + DEFAULT_MAX_MESSAGE_BYTES)
  @RangeOf(SettingKey.MAX_MESSAGE_BYTES)
  @KafkaProperty("message.max.bytes")
  int maxMessageBytes();
}
