package io.minikafka.topic;

import static io.minikafka.topic.SettingSpec.atLeast;
import static io.minikafka.topic.SettingSpec.choice;
import static io.minikafka.topic.SettingSpec.flag;
import static io.minikafka.topic.SettingSpec.range;

import io.minikafka.Names;
import io.minikafka.directory.FormatVersion;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.result.Echo;
import io.minikafka.text.UnknownConfig;
import io.minikafka.topic.SettingSpec.Import;
import io.minikafka.topic.SettingSpec.Kafka;
import io.minikafka.topic.SettingSpec.Unit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Declares every topic config. The order of the constants affects only listings. Immutable. */
public enum SettingKey {
  SEGMENT_BYTES(
      "segment.bytes",
      range(Unit.BYTES, 1 << 10, 1 << 30)
          .readFrom(s -> s.store().segmentBytes())
          .brokerConfig("log.segment.bytes"),
      "Size at which the active segment rolls. Smaller segments make retention and "
          + "recovery finer-grained but need more files. Larger values are capped."),
  SEGMENT_MS(
      "segment.ms",
      atLeast(Unit.MS, 1).readFrom(s -> s.store().segmentMs()).brokerConfig("log.roll.ms"),
      "Age at which the active segment rolls even if it is not full. Records can outlive "
          + "retention.ms by up to this long."),
  INDEX_INTERVAL_BYTES(
      "index.interval.bytes",
      range(Unit.BYTES, 1, 1 << 30)
          .readFrom(s -> s.store().indexIntervalBytes())
          .brokerConfig("log.index.interval.bytes"),
      "Log bytes between index entries. Larger values give smaller indexes and longer scans."
          + " 0 acts as 1, and values above the range are capped."),
  RETENTION_BYTES(
      "retention.bytes",
      atLeast(Unit.BYTES, 0)
          .readFrom(s -> s.store().retentionBytes())
          .orMinusOne()
          .brokerConfig("log.retention.bytes")
          .imported(Import.ALWAYS),
      "Size limit per partition; any negative value for no limit. Only whole segments are deleted, so up "
          + "to two more segments are kept."),
  RETENTION_MS(
      "retention.ms",
      atLeast(Unit.MS, 0)
          .readFrom(s -> s.store().retentionMs())
          .orMinusOne()
          .brokerConfig("log.retention.ms")
          .imported(Import.ALWAYS),
      "Minimum time to keep a record; -1 for no limit."),
  FLUSH_POLICY(
      "flush.policy",
      choice(Arrays.stream(FlushPolicy.values()).map(FlushPolicy::text).toList())
          .readFrom(s -> s.store().flushPolicy().text())
          .kafka(Kafka.LISTED_EXTENSION),
      "commit: acknowledge after fsync. interval: acknowledge at once and fsync every "
          + "flush.interval.ms. none: acknowledge at once and fsync in the background. Changing"
          + " to commit first fsyncs existing data."),
  FLUSH_INTERVAL_MS(
      "flush.interval.ms",
      range(Unit.MS, 1, 24 * 60 * 60 * 1000L)
          .readFrom(s -> s.store().flushIntervalMs())
          .kafka(Kafka.LISTED_EXTENSION),
      "Time between fsyncs when flush.policy is interval. A power failure can lose the "
          + "records written since the last one."),
  MAX_MESSAGE_BYTES(
      "max.message.bytes",
      range(Unit.BYTES, 1, 60 << 20)
          .readFrom(s -> s.maxMessageBytes())
          .brokerConfig("message.max.bytes")
          .imported(Import.ALWAYS),
      "Maximum size of a produced batch, including its header. 0 rejects every batch. Larger"
          + " values are capped."),
  CLEANUP_POLICY(
      "cleanup.policy",
      choice(Arrays.stream(CleanupPolicy.values()).map(CleanupPolicy::text).toList())
          .readFrom(s -> s.store().cleanup().policy().text())
          .brokerConfig("log.cleanup.policy")
          .imported(Import.ALWAYS),
      "delete: remove old segments by retention.bytes and retention.ms. compact: keep the"
          + " newest record of each key, and reject records without a key. compact,delete: "
          + "both. Empty: neither."),
  DELETE_RETENTION_MS(
      "delete.retention.ms",
      atLeast(Unit.MS, 0)
          .readFrom(s -> s.store().cleanup().deleteRetentionMs())
          .brokerConfig("log.cleaner.delete.retention.ms")
          .imported(Import.ALWAYS),
      "Time to keep a tombstone after its first compaction. A consumer that lags by more "
          + "can miss the deletion."),
  MIN_CLEANABLE_DIRTY_RATIO(
      "min.cleanable.dirty.ratio",
      range(Unit.RATIO, 0, 1)
          .readFrom(s -> s.store().cleanup().minDirtyRatio())
          .brokerConfig("log.cleaner.min.cleanable.ratio"),
      "Fraction of sealed bytes that must be uncompacted before compaction runs. Higher "
          + "values mean fewer rewrites and more obsolete records."),
  MIN_COMPACTION_LAG_MS(
      "min.compaction.lag.ms",
      atLeast(Unit.MS, 0)
          .readFrom(s -> s.store().cleanup().minLagMs())
          .brokerConfig("log.cleaner.min.compaction.lag.ms")
          .imported(Import.ALWAYS),
      "Minimum age of a record before compaction may remove it."),
  MAX_COMPACTION_LAG_MS(
      "max.compaction.lag.ms",
      atLeast(Unit.MS, 1)
          .readFrom(s -> s.store().cleanup().maxLagMs())
          .brokerConfig("log.cleaner.max.compaction.lag.ms")
          .imported(Import.ALWAYS),
      "Age at which an uncompacted record triggers a segment roll and a compaction, regardless of"
          + " min.cleanable.dirty.ratio. Must be at least min.compaction.lag.ms."),
  MESSAGE_TIMESTAMP_TYPE(
      "message.timestamp.type",
      choice(List.of("CreateTime", "LogAppendTime"))
          .readFrom(s -> s.timestamps().logAppendTime() ? "LogAppendTime" : "CreateTime")
          .brokerConfig("log.message.timestamp.type")
          .imported(Import.ALWAYS),
      "Whether records keep their timestamp or get the broker's time."),
  MESSAGE_TIMESTAMP_BEFORE_MAX_MS(
      "message.timestamp.before.max.ms",
      atLeast(Unit.MS, 0)
          .readFrom(s -> s.timestamps().beforeMaxMs())
          .brokerConfig("log.message.timestamp.before.max.ms")
          .imported(Import.ALWAYS),
      "How far in the past a Kafka producer's timestamp may be under CreateTime."),
  MESSAGE_TIMESTAMP_AFTER_MAX_MS(
      "message.timestamp.after.max.ms",
      atLeast(Unit.MS, 0)
          .readFrom(s -> s.timestamps().afterMaxMs())
          .brokerConfig("log.message.timestamp.after.max.ms")
          .imported(Import.ALWAYS),
      "How far in the future a Kafka producer's timestamp may be under CreateTime."),
  FLUSH_MS(
      "flush.ms",
      atLeast(Unit.MS, 0).byDefault(Long.MAX_VALUE),
      "Any value below the default (2^63-1) raises flush.policy to at least interval and caps"
          + " flush.interval.ms. 0 raises it to commit."),
  FLUSH_MESSAGES(
      "flush.messages",
      atLeast(Unit.COUNT, 1).byDefault(Long.MAX_VALUE),
      "Any value below the default (2^63-1) raises flush.policy to commit."),
  COMPRESSION_TYPE(
      "compression.type",
      choice(List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"))
          .brokerConfig("compression.type")
          .noEffect(),
      "No effect: batches keep the producer's compression."),
  MIN_INSYNC_REPLICAS(
      "min.insync.replicas",
      range(Unit.COUNT, 1, Integer.MAX_VALUE)
          .byDefault(1)
          .brokerConfig("min.insync.replicas")
          .noEffect(),
      "No effect. In a cluster, minikafka.cluster.replicas sets the number of copies."),
  UNCLEAN_LEADER_ELECTION_ENABLE(
      "unclean.leader.election.enable",
      flag().brokerConfig("unclean.leader.election.enable").noEffect(),
      "No effect. In a cluster, minikafka.cluster.replicas sets the number of copies."),
  LEADER_REPLICATION_THROTTLED_REPLICAS(
      "leader.replication.throttled.replicas",
      range(Unit.REPLICAS, 0, 0).noEffect(),
      "No effect. Only the first 1024 characters are stored."),
  FOLLOWER_REPLICATION_THROTTLED_REPLICAS(
      "follower.replication.throttled.replicas",
      range(Unit.REPLICAS, 0, 0).noEffect(),
      "No effect. Only the first 1024 characters are stored."),
  SEGMENT_INDEX_BYTES(
      "segment.index.bytes",
      range(Unit.BYTES, 4, Integer.MAX_VALUE)
          .byDefault(10485760)
          .brokerConfig("log.index.size.max.bytes")
          .noEffect(),
      "No effect: indexes grow as needed."),
  SEGMENT_JITTER_MS(
      "segment.jitter.ms",
      atLeast(Unit.MS, 0).byDefault(0).brokerConfig("log.roll.jitter.ms").noEffect(),
      "No effect."),
  PREALLOCATE("preallocate", flag().brokerConfig("log.preallocate").noEffect(), "No effect."),
  FILE_DELETE_DELAY_MS(
      "file.delete.delay.ms",
      atLeast(Unit.MS, 0).byDefault(60000).brokerConfig("log.segment.delete.delay.ms").noEffect(),
      "No effect."),
  REMOTE_STORAGE_ENABLE(
      "remote.storage.enable",
      flag(),
      "Whether sealed segments move to the bucket; true requires one. With a bucket, the default is"
          + " true unless the topic is compacted. Segments that are already there stay readable."),
  LOCAL_RETENTION_MS(
      "local.retention.ms",
      atLeast(Unit.MS, -2)
          .readFrom(s -> s.store().localRetentionMs())
          .brokerConfig("log.local.retention.ms"),
      "How long a sealed segment stays on the local disk before it moves to the bucket. -2: no"
          + " delay. -1: no limit by time."),
  LOCAL_RETENTION_BYTES(
      "local.retention.bytes",
      atLeast(Unit.BYTES, -2)
          .readFrom(s -> s.store().localRetentionBytes())
          .brokerConfig("log.local.retention.bytes"),
      "How many of a partition's newest bytes stay on the local disk instead of moving to the"
          + " bucket. -2: no delay. -1: no limit by size."),
  REMOTE_COPY_LAG_MS(
      "remote.copy.lag.ms",
      atLeast(Unit.MS, -1).byDefault(0).brokerConfig("log.remote.copy.lag.ms").noEffect(),
      "No effect."),
  REMOTE_COPY_LAG_BYTES(
      "remote.copy.lag.bytes",
      atLeast(Unit.BYTES, -1).byDefault(-1).brokerConfig("log.remote.copy.lag.bytes").noEffect(),
      "No effect."),
  REMOTE_LOG_COPY_DISABLE(
      "remote.log.copy.disable",
      flag().imported(Import.NEVER),
      "If true, no further segments move to the bucket."),
  REMOTE_LOG_DELETE_ON_DISABLE("remote.log.delete.on.disable", flag().noEffect(), "No effect."),
  COMPRESSION_GZIP_LEVEL(
      "compression.gzip.level",
      range(Unit.COUNT, 1, 9)
          .byDefault(-1)
          .orMinusOne()
          .brokerConfig("compression.gzip.level")
          .noEffect(),
      "No effect."),
  COMPRESSION_LZ4_LEVEL(
      "compression.lz4.level",
      range(Unit.COUNT, 1, 17).byDefault(9).brokerConfig("compression.lz4.level").noEffect(),
      "No effect."),
  COMPRESSION_ZSTD_LEVEL(
      "compression.zstd.level",
      range(Unit.COUNT, -131_072, 22)
          .byDefault(3)
          .brokerConfig("compression.zstd.level")
          .noEffect(),
      "No effect."),
  MAX_DECOMPRESSED_MESSAGE_BYTES(
      "max.decompressed.message.bytes",
      range(Unit.BYTES, 1, Integer.MAX_VALUE - 8)
          .byDefault(2147483639)
          .brokerConfig("max.decompressed.message.bytes")
          .noEffect(),
      "No effect: a record is limited to 16 MiB."),
  ERRORS_DEADLETTERQUEUE_GROUP_ENABLE(
      "errors.deadletterqueue.group.enable",
      flag(),
      "Whether share groups may write their dead letters to this topic."),
  INTERNAL_SEGMENT_BYTES(
      "internal.segment.bytes",
      range(Unit.BYTES, Integer.MIN_VALUE, Integer.MAX_VALUE)
          .byDefault(0)
          .noEffect()
          .kafka(Kafka.INTERNAL),
      "No effect."),
  DELETION_PROTECTION_ENABLE(
      "deletion.protection.enable",
      flag().kafka(Kafka.EXTENSION),
      "If true, the topic cannot be deleted. Retention and the deletion of records still apply."),
  KEY_SCHEMA_VALIDATION(
      "confluent.key.schema.validation",
      flag().kafka(Kafka.EXTENSION),
      "If true, a key must be null or have a schema ID that is registered under TOPIC-key."),
  VALUE_SCHEMA_VALIDATION(
      "confluent.value.schema.validation",
      flag().kafka(Kafka.EXTENSION),
      "If true, a value must be null or have a schema ID that is registered under TOPIC-value."),
  KEY_SUBJECT_NAME_STRATEGY(
      "confluent.key.subject.name.strategy",
      choice(List.of(SettingKey.TOPIC_NAME_STRATEGY)).noEffect().kafka(Kafka.EXTENSION),
      "How validation finds the subject of a key. Strategies that use the record name are refused."),
  VALUE_SUBJECT_NAME_STRATEGY(
      "confluent.value.subject.name.strategy",
      choice(List.of(SettingKey.TOPIC_NAME_STRATEGY)).noEffect().kafka(Kafka.EXTENSION),
      "How validation finds the subject of a value. Strategies that use the record name are refused."),
  RETENTION_FINISHED_MS(
      "retention.finished.ms",
      FormatVersion.QUEUE_TOPICS,
      atLeast(Unit.MS, 0)
          .readFrom(s -> s.store().cleanup().finishedMs())
          .orMinusOne()
          .imported(Import.NEVER)
          .kafka(Kafka.EXTENSION),
      "Age at which a queue's finished jobs are deleted; -1 for never. Unfinished jobs stay, and"
          + " failed ones for 30 days."),
  SCHEDULE_TOPIC(
      "schedule.topic",
      FormatVersion.QUEUE_TOPICS,
      range(Unit.TOPIC, 0, 0).imported(Import.NEVER).kafka(Kafka.EXTENSION),
      "The schedule that holds this topic's delayed jobs. Its target must be this topic."),
  SCHEDULE_TARGET_TOPIC(
      "schedule.target.topic",
      FormatVersion.SCHEDULES,
      range(Unit.TOPIC, 0, 0).imported(Import.NEVER).kafka(Kafka.EXTENSION),
      "Makes the topic a schedule, which copies each record to this topic at the record's"
          + " timestamp. An empty value pauses a schedule.");

  private static final String TOPIC_NAME_STRATEGY =
      "io.confluent.kafka.serializers.subject.TopicNameStrategy";

  private static final Pattern REPLICA = Pattern.compile("[0-9]+:[0-9]+");

  /**
   * A stored replica list is truncated to at most this many characters. This limits a topic's heap
   * use.
   */
  private static final int MAX_LIST_LENGTH = 1024;

  /**
   * Accepts only ASCII digits. Other Unicode digits look alike, but a text search would miss them.
   */
  private static final Pattern WHOLE_NUMBER = Pattern.compile("[-+]?[0-9]+");

  private final String key;
  private final Unit unit;
  private final long min;
  private final long max;
  private final int since;
  private final String doc;

  @SuppressWarnings("ImmutableEnumChecker") // Not changed after the declaration.
  private final SettingSpec spec;

  /** A config that all data can hold. A new config needs a version instead. */
  SettingKey(String key, SettingSpec spec, String doc) {
    this(key, FormatVersion.BASELINE, spec, doc);
  }

  /**
   * @param since the {@link FormatVersion} that introduced this config
   */
  SettingKey(String key, int since, SettingSpec spec, String doc) {
    this.key = key;
    this.since = since;
    this.spec = spec;
    this.unit = spec.unit;
    this.min = spec.min;
    this.max = spec.max;
    this.doc = doc;
  }

  public static Optional<SettingKey> of(String key) {
    return Arrays.stream(values()).filter(known -> known.key.equals(key)).findFirst();
  }

  /** Returns the error message for an unknown config name. */
  public static String unknownError(String key) {
    List<String> known = Arrays.stream(values()).map(SettingKey::key).toList();
    List<String> listed =
        Arrays.stream(values()).filter(SettingKey::hasEffect).map(SettingKey::key).toList();
    // By spelling alone, the broker's log.retention.ms would be corrected to local.retention.ms.
    String meant =
        Arrays.stream(values())
            .filter(one -> one.brokerConfig().equals(Optional.of(key)))
            .map(SettingKey::key)
            .findFirst()
            .orElse(key);
    return "unknown topic config '%s'; %s"
        .formatted(Echo.of(key), UnknownConfig.advice(meant, known, listed));
  }

  /** Returns the name used in requests and responses, such as {@code segment.bytes}. */
  public String key() {
    return key;
  }

  public Unit unit() {
    return unit;
  }

  /**
   * Returns the lowest value allowed in the broker's startup settings. For some configs, a topic
   * may set a lower value.
   */
  public long staticMin() {
    return switch (this) {
      case RETENTION_BYTES, RETENTION_MS -> 1;
      case MAX_MESSAGE_BYTES -> 1 << 10;
      default -> min;
    };
  }

  /** Returns false if the config is stored but ignored, for compatibility with Kafka. */
  public boolean hasEffect() {
    return spec.hasEffect;
  }

  public Import imported() {
    return spec.imported;
  }

  public Kafka kafka() {
    return spec.kafka;
  }

  /**
   * Returns the Kafka broker config that sets the default, if that default can change at run time.
   */
  public Optional<String> brokerConfig() {
    return spec.brokerConfig;
  }

  /** Whether the value is a comma-separated list. */
  public boolean isList() {
    return this == CLEANUP_POLICY || unit == Unit.REPLICAS;
  }

  /** Returns the lowest {@link FormatVersion} that can store this config. */
  int formatVersion() {
    return since;
  }

  private boolean isInRange(long number) {
    return (min <= number && number <= max) || off().equals(OptionalLong.of(number));
  }

  /**
   * Whether the number is a valid value. For some settings, Kafka accepts a wider range than this
   * broker supports. A value in that wider range is stored unchanged, and clamped when it is
   * applied.
   */
  private boolean isAccepted(long number) {
    return switch (this) {
      case SEGMENT_BYTES -> min <= number && number <= Integer.MAX_VALUE;
      case INDEX_INTERVAL_BYTES, MAX_MESSAGE_BYTES -> 0 <= number && number <= Integer.MAX_VALUE;
      case RETENTION_BYTES -> true;
      default -> isInRange(number);
    };
  }

  /** Returns the stored value, clamped to the supported range. */
  long effective(String stored) {
    return Math.clamp(Long.parseLong(stored), off().orElse(min), max);
  }

  /** The valid values of a choice; empty for other units. */
  public List<String> choices() {
    return spec.choices;
  }

  /** Largest effective value; 0 for a choice. */
  public long max() {
    return max;
  }

  /**
   * Returns the special value that is allowed despite being below the minimum, if any, such as -1
   * for unlimited retention.
   */
  public OptionalLong off() {
    return spec.off;
  }

  /** Returns the value that means "unlimited", if any. */
  Optional<String> unlimited() {
    return max == Long.MAX_VALUE
        ? Optional.of(String.valueOf(isInRange(-1) ? -1 : max))
        : Optional.empty();
  }

  /** Returns the description for users. */
  public String doc() {
    return doc;
  }

  /** Returns the value for a topic without an override. */
  public String defaultIn(PartitionSettings defaults) {
    return readFrom(defaults).orElse(spec.byDefault);
  }

  /**
   * Returns this config's value in {@code settings}, or empty if there is no field for the config.
   */
  Optional<String> readFrom(PartitionSettings settings) {
    return spec.reader.map(reader -> reader.apply(settings).toString());
  }

  /** Describes the valid values. */
  public String bounds() {
    if (unit == Unit.CHOICE) {
      // A cleanup policy can contain a comma, so "or" separates those choices.
      return choices().stream()
          .map(choice -> choice.isEmpty() ? "empty" : choice)
          .collect(Collectors.joining(isList() ? " or " : ", "));
    }
    if (unit == Unit.TOPIC) {
      return "a topic name";
    }
    if (unit == Unit.REPLICAS) {
      return "* or a list of partition:broker";
    }
    String range = min + " to " + max;
    if (!unit.text().isEmpty()) {
      range = (max == Long.MAX_VALUE ? "at least " + min : range) + " " + unit.text();
    }
    return off().isPresent() ? off().getAsLong() + " or " + range : range;
  }

  /**
   * Returns an error that names this setting and its valid values, or empty if {@code value} is
   * valid.
   */
  public Optional<String> valueError(String value) {
    return switch (unit) {
      case CHOICE -> choiceError(value);
      case RATIO -> ratioError(value);
      case REPLICAS -> replicasError(value);
      case TOPIC ->
          Names.topicNameError(value).filter(_ -> !value.isEmpty()).map(why -> key + ": " + why);
      case BYTES, MS, COUNT -> numberError(value);
    };
  }

  /**
   * Returns the form in which a valid value is stored. Lists keep their order, because declarative
   * tools compare the stored text with the text that they set.
   */
  String canonical(String legal) {
    return switch (unit) {
      case CHOICE -> parseChoice(legal).orElseThrow();
      case RATIO -> String.valueOf(Double.parseDouble(legal));
      case REPLICAS -> truncate(String.join(",", items(legal)));
      case TOPIC -> legal;
      case BYTES, MS, COUNT -> String.valueOf(Long.parseLong(legal));
    };
  }

  private static String truncate(String list) {
    return list.length() <= MAX_LIST_LENGTH
        ? list
        : list.substring(0, Math.max(0, list.lastIndexOf(',', MAX_LIST_LENGTH)));
  }

  static List<String> items(String list) {
    return Arrays.stream(list.split(","))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  private Optional<String> replicasError(String value) {
    boolean valid = value.equals("*") || items(value).stream().allMatch(REPLICA.asMatchPredicate());
    return valid
        ? Optional.empty()
        : Optional.of("%s is '%s', must be %s".formatted(key, Echo.of(value), bounds()));
  }

  private Optional<String> parseChoice(String value) {
    if (this != CLEANUP_POLICY) {
      return choices().stream().filter(value::equalsIgnoreCase).findFirst();
    }
    // As in Kafka, a repeated item counts once and an empty item is an error.
    List<String> items = Arrays.stream(value.split(",", -1)).map(String::strip).distinct().toList();
    return Optional.of(String.join(",", items))
        .filter(_ -> value.isEmpty() || !items.contains(""))
        .filter(policy -> CleanupPolicy.of(policy).isPresent());
  }

  private Optional<String> choiceError(String value) {
    return parseChoice(value).isPresent()
        ? Optional.empty()
        : Optional.of("%s is '%s', must be one of %s".formatted(key, Echo.of(value), bounds()));
  }

  private Optional<String> ratioError(String value) {
    double number = decimal(value);
    if (Double.isNaN(number)) {
      return Optional.of(
          "%s is '%s', must be a decimal number, %s".formatted(key, Echo.of(value), bounds()));
    }
    return min <= number && number <= max
        ? Optional.empty()
        : Optional.of("%s is %s, must be %s".formatted(key, Echo.of(value), bounds()));
  }

  private static double decimal(String value) {
    try {
      return Double.parseDouble(value);
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  private Optional<String> numberError(String value) {
    long number;
    try {
      if (!WHOLE_NUMBER.matcher(value).matches()) {
        return noWholeNumber(value);
      }
      number = Long.parseLong(value);
    } catch (NumberFormatException e) {
      return noWholeNumber(value);
    }
    return isAccepted(number)
        ? Optional.empty()
        : Optional.of("%s is %d, must be %s".formatted(key, number, bounds()));
  }

  private Optional<String> noWholeNumber(String value) {
    return Optional.of(
        "%s is '%s', must be a whole number%s, %s"
            .formatted(key, Echo.of(value), unitHint(key), bounds()));
  }

  /** For error messages: the units that a broker or topic setting accepts, if any. */
  public static String unitHint(String name) {
    if (name.contains("bytes")) {
      return " (or have a unit, as in 64MiB or 1GB)";
    }
    return name.endsWith("ms") ? " (or have a unit, as in 30s or 7d)" : "";
  }
}
