package io.minikafka.topic;

import java.util.Optional;

/** Kafka's names for the defaults of topic settings. */
public final class BrokerConfigNames {
  private BrokerConfigNames() {}

  /** The broker config that holds a topic setting's default, if that can change at run time. */
  public static Optional<String> of(SettingKey key) {
    return Optional.ofNullable(
        switch (key) {
          case SEGMENT_BYTES,
              INDEX_INTERVAL_BYTES,
              RETENTION_BYTES,
              RETENTION_MS,
              CLEANUP_POLICY,
              MESSAGE_TIMESTAMP_TYPE,
              MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
              MESSAGE_TIMESTAMP_AFTER_MAX_MS,
              PREALLOCATE,
              LOCAL_RETENTION_MS,
              LOCAL_RETENTION_BYTES,
              REMOTE_COPY_LAG_MS,
              REMOTE_COPY_LAG_BYTES ->
              "log." + key.key();
          case DELETE_RETENTION_MS, MIN_COMPACTION_LAG_MS, MAX_COMPACTION_LAG_MS ->
              "log.cleaner." + key.key();
          case COMPRESSION_TYPE,
              MIN_INSYNC_REPLICAS,
              UNCLEAN_LEADER_ELECTION_ENABLE,
              COMPRESSION_GZIP_LEVEL,
              COMPRESSION_LZ4_LEVEL,
              COMPRESSION_ZSTD_LEVEL,
              MAX_DECOMPRESSED_MESSAGE_BYTES ->
              key.key();
          case SEGMENT_MS -> "log.roll.ms";
          case SEGMENT_JITTER_MS -> "log.roll.jitter.ms";
          case SEGMENT_INDEX_BYTES -> "log.index.size.max.bytes";
          case MAX_MESSAGE_BYTES -> "message.max.bytes";
          case MIN_CLEANABLE_DIRTY_RATIO -> "log.cleaner.min.cleanable.ratio";
          case FILE_DELETE_DELAY_MS -> "log.segment.delete.delay.ms";
          case FLUSH_POLICY,
              FLUSH_INTERVAL_MS,
              FLUSH_MS,
              FLUSH_MESSAGES,
              LEADER_REPLICATION_THROTTLED_REPLICAS,
              FOLLOWER_REPLICATION_THROTTLED_REPLICAS,
              REMOTE_STORAGE_ENABLE,
              REMOTE_LOG_COPY_DISABLE,
              REMOTE_LOG_DELETE_ON_DISABLE,
              ERRORS_DEADLETTERQUEUE_GROUP_ENABLE,
              DELETION_PROTECTION_ENABLE,
              KEY_SCHEMA_VALIDATION,
              VALUE_SCHEMA_VALIDATION,
              KEY_SUBJECT_NAME_STRATEGY,
              VALUE_SUBJECT_NAME_STRATEGY,
              INTERNAL_SEGMENT_BYTES ->
              null;
        });
  }
}
