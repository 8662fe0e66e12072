package io.minikafka.topic;

import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.result.Echo;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The one table of what a topic can be told: name, unit, bounds, where its default comes from, and
 * what it does. Immutable; any thread.
 */
public enum SettingKey {
  SEGMENT_BYTES(
      "segment.bytes",
      Unit.BYTES,
      1 << 10,
      1 << 30,
      defaults -> String.valueOf(defaults.store().segmentBytes()),
      "Size at which the active segment rolls. Smaller segments make retention and "
          + "recovery finer-grained but need more files. Larger values are capped."),
  SEGMENT_MS(
      "segment.ms",
      Unit.MS,
      1,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().segmentMs()),
      "Age at which the active segment rolls even if it is not full. Records can outlive "
          + "retention.ms by up to this long."),
  INDEX_INTERVAL_BYTES(
      "index.interval.bytes",
      Unit.BYTES,
      1,
      1 << 30,
      defaults -> String.valueOf(defaults.store().indexIntervalBytes()),
      "Log bytes between index entries. Larger values give smaller indexes and longer scans."
          + " 0 acts as 1, and values above the range are capped."),
  RETENTION_BYTES(
      "retention.bytes",
      Unit.BYTES,
      0,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().retentionBytes()),
      "Size limit per partition; any negative value for no limit. Only whole segments are deleted, so up "
          + "to one more segment is kept."),
  RETENTION_MS(
      "retention.ms",
      Unit.MS,
      0,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().retentionMs()),
      "Minimum time to keep a record; -1 for no limit."),
  FLUSH_POLICY(
      "flush.policy",
      Unit.CHOICE,
      0,
      0,
      defaults -> defaults.store().flushPolicy().text(),
      "commit: acknowledge after fsync. interval: acknowledge at once and fsync every "
          + "flush.interval.ms. none: acknowledge at once and fsync in the background. Changing"
          + " to commit first fsyncs existing data."),
  FLUSH_INTERVAL_MS(
      "flush.interval.ms",
      Unit.MS,
      1,
      24 * 60 * 60 * 1000L,
      defaults -> String.valueOf(defaults.store().flushIntervalMs()),
      "Time between fsyncs when flush.policy is interval. A power failure can lose the "
          + "records written since the last one."),
  MAX_MESSAGE_BYTES(
      "max.message.bytes",
      Unit.BYTES,
      1,
      60 << 20,
      defaults -> String.valueOf(defaults.maxMessageBytes()),
      "Maximum size of a produced batch, including its header. 0 rejects every batch. Larger"
          + " values are capped."),
  CLEANUP_POLICY(
      "cleanup.policy",
      Unit.CHOICE,
      0,
      0,
      defaults -> defaults.store().cleanup().policy().text(),
      "delete: remove old segments by retention.bytes and retention.ms. compact: keep the"
          + " newest record of each key, and reject records without a key. compact,delete: "
          + "both. Empty: neither."),
  DELETE_RETENTION_MS(
      "delete.retention.ms",
      Unit.MS,
      0,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().cleanup().deleteRetentionMs()),
      "Time to keep a tombstone after its first compaction. A consumer that lags by more "
          + "can miss the deletion."),
  MIN_CLEANABLE_DIRTY_RATIO(
      "min.cleanable.dirty.ratio",
      Unit.RATIO,
      0,
      1,
      defaults -> String.valueOf(defaults.store().cleanup().minDirtyRatio()),
      "Fraction of sealed bytes that must be uncompacted before compaction runs. Higher "
          + "values mean fewer rewrites and more obsolete records."),
  MIN_COMPACTION_LAG_MS(
      "min.compaction.lag.ms",
      Unit.MS,
      0,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().cleanup().minLagMs()),
      "Minimum age of a record before compaction may remove it."),
  MAX_COMPACTION_LAG_MS(
      "max.compaction.lag.ms",
      Unit.MS,
      1,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().cleanup().maxLagMs()),
      "Age at which an uncompacted record triggers a segment roll and a compaction, regardless of"
          + " min.cleanable.dirty.ratio. Must be at least min.compaction.lag.ms."),
  MESSAGE_TIMESTAMP_TYPE(
      "message.timestamp.type",
      Unit.CHOICE,
      0,
      0,
      defaults -> defaults.timestamps().logAppendTime() ? "LogAppendTime" : "CreateTime",
      "Whether records keep their timestamp or get the broker's time."),
  MESSAGE_TIMESTAMP_BEFORE_MAX_MS(
      "message.timestamp.before.max.ms",
      Unit.MS,
      0,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.timestamps().beforeMaxMs()),
      "How far in the past a Kafka producer's timestamp may be under CreateTime."),
  MESSAGE_TIMESTAMP_AFTER_MAX_MS(
      "message.timestamp.after.max.ms",
      Unit.MS,
      0,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.timestamps().afterMaxMs()),
      "How far in the future a Kafka producer's timestamp may be under CreateTime."),

  // Kafka's fsync limits. They can only make flush.policy stricter.
  FLUSH_MS(
      "flush.ms",
      Unit.MS,
      0,
      Long.MAX_VALUE,
      String.valueOf(Long.MAX_VALUE),
      "Any value below the default (2^63-1) raises flush.policy to at least interval and caps"
          + " flush.interval.ms. 0 raises it to commit."),
  FLUSH_MESSAGES(
      "flush.messages",
      Unit.COUNT,
      1,
      Long.MAX_VALUE,
      String.valueOf(Long.MAX_VALUE),
      "Any value below the default (2^63-1) raises flush.policy to commit."),

  // Most of the rest are only validated and stored, so that topic definitions written for Kafka
  // work unchanged.
  COMPRESSION_TYPE(
      "compression.type",
      Unit.CHOICE,
      0,
      0,
      "producer",
      "No effect: batches keep the producer's compression."),
  MIN_INSYNC_REPLICAS(
      "min.insync.replicas",
      Unit.COUNT,
      1,
      Integer.MAX_VALUE,
      "1",
      "No effect. In a cluster, minikafka.cluster.replicas sets the number of copies."),
  UNCLEAN_LEADER_ELECTION_ENABLE(
      "unclean.leader.election.enable",
      Unit.CHOICE,
      0,
      0,
      "false",
      "No effect. In a cluster, minikafka.cluster.replicas sets the number of copies."),
  LEADER_REPLICATION_THROTTLED_REPLICAS(
      "leader.replication.throttled.replicas",
      Unit.REPLICAS,
      0,
      0,
      "",
      "No effect. Only the first 1024 characters are stored."),
  FOLLOWER_REPLICATION_THROTTLED_REPLICAS(
      "follower.replication.throttled.replicas",
      Unit.REPLICAS,
      0,
      0,
      "",
      "No effect. Only the first 1024 characters are stored."),
  SEGMENT_INDEX_BYTES(
      "segment.index.bytes",
      Unit.BYTES,
      4,
      Integer.MAX_VALUE,
      "10485760",
      "No effect: indexes grow as needed."),
  SEGMENT_JITTER_MS("segment.jitter.ms", Unit.MS, 0, Long.MAX_VALUE, "0", "No effect."),
  PREALLOCATE("preallocate", Unit.CHOICE, 0, 0, "false", "No effect."),
  FILE_DELETE_DELAY_MS("file.delete.delay.ms", Unit.MS, 0, Long.MAX_VALUE, "60000", "No effect."),
  REMOTE_STORAGE_ENABLE(
      "remote.storage.enable",
      Unit.CHOICE,
      0,
      0,
      "false",
      "Whether sealed segments move to the bucket; true requires one. With a bucket, the default is"
          + " true unless the topic is compacted. Segments that are already there stay readable."),

  // The rest need catalog version 3.
  LOCAL_RETENTION_MS(
      "local.retention.ms",
      Unit.MS,
      -2,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().localRetentionMs()),
      "How long a sealed segment stays on the local disk before it moves to the bucket. -2: no"
          + " delay. -1: no limit by time."),
  LOCAL_RETENTION_BYTES(
      "local.retention.bytes",
      Unit.BYTES,
      -2,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().localRetentionBytes()),
      "How many of a partition's newest bytes stay on the local disk instead of moving to the"
          + " bucket. -2: no delay. -1: no limit by size."),
  REMOTE_COPY_LAG_MS("remote.copy.lag.ms", Unit.MS, -1, Long.MAX_VALUE, "0", "No effect."),
  REMOTE_COPY_LAG_BYTES(
      "remote.copy.lag.bytes", Unit.BYTES, -1, Long.MAX_VALUE, "-1", "No effect."),
  REMOTE_LOG_COPY_DISABLE(
      "remote.log.copy.disable",
      Unit.CHOICE,
      0,
      0,
      "false",
      "If true, no further segments move to the bucket."),
  REMOTE_LOG_DELETE_ON_DISABLE(
      "remote.log.delete.on.disable", Unit.CHOICE, 0, 0, "false", "No effect."),
  COMPRESSION_GZIP_LEVEL("compression.gzip.level", Unit.COUNT, 1, 9, "-1", "No effect."),
  COMPRESSION_LZ4_LEVEL("compression.lz4.level", Unit.COUNT, 1, 17, "9", "No effect."),
  COMPRESSION_ZSTD_LEVEL("compression.zstd.level", Unit.COUNT, -131_072, 22, "3", "No effect."),
  MAX_DECOMPRESSED_MESSAGE_BYTES(
      "max.decompressed.message.bytes",
      Unit.BYTES,
      1,
      Integer.MAX_VALUE - 8,
      "2147483639",
      "No effect: a record is limited to 16 MiB."),
  ERRORS_DEADLETTERQUEUE_GROUP_ENABLE(
      "errors.deadletterqueue.group.enable",
      Unit.CHOICE,
      0,
      0,
      "false",
      "Whether share groups may write their dead letters to this topic."),
  INTERNAL_SEGMENT_BYTES(
      "internal.segment.bytes",
      Unit.BYTES,
      Integer.MIN_VALUE,
      Integer.MAX_VALUE,
      "0",
      "No effect."),

  // The rest need catalog version 5.
  DELETION_PROTECTION_ENABLE(
      "deletion.protection.enable",
      Unit.CHOICE,
      0,
      0,
      "false",
      "If true, the topic cannot be deleted. Retention and the deletion of records still apply."),
  KEY_SCHEMA_VALIDATION(
      "confluent.key.schema.validation",
      Unit.CHOICE,
      0,
      0,
      "false",
      "If true, a key must be null or have a schema ID that is registered under TOPIC-key."),
  VALUE_SCHEMA_VALIDATION(
      "confluent.value.schema.validation",
      Unit.CHOICE,
      0,
      0,
      "false",
      "If true, a value must be null or have a schema ID that is registered under TOPIC-value."),
  KEY_SUBJECT_NAME_STRATEGY(
      "confluent.key.subject.name.strategy",
      Unit.CHOICE,
      0,
      0,
      SettingKey.TOPIC_NAME_STRATEGY,
      "How validation finds the subject of a key. Strategies that use the record name are refused."),
  VALUE_SUBJECT_NAME_STRATEGY(
      "confluent.value.subject.name.strategy",
      Unit.CHOICE,
      0,
      0,
      SettingKey.TOPIC_NAME_STRATEGY,
      "How validation finds the subject of a value. Strategies that use the record name are refused.");

  /** What the value of a setting is. */
  public enum Unit {
    BYTES("bytes"),
    MS("ms"),
    COUNT(""),
    /** A list of partition:broker pairs. */
    REPLICAS(""),
    /** A decimal number. */
    RATIO(""),
    /** One of a few words. */
    CHOICE("");

    private final String text;

    Unit(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  private static final String TOPIC_NAME_STRATEGY =
      "io.confluent.kafka.serializers.subject.TopicNameStrategy";

  private static final Pattern REPLICA = Pattern.compile("[0-9]+:[0-9]+");

  /** Keeps a topic within its share of the heap. */
  private static final int MAX_LIST_LENGTH = 1024;

  /** A computer's digits only: others look alike and are found by no search. */
  private static final Pattern WHOLE_NUMBER = Pattern.compile("[-+]?[0-9]+");

  private final String key;
  private final Unit unit;
  private final long min;
  private final long max;
  private final Function<PartitionSettings, String> defaultOf;
  private final String doc;

  SettingKey(
      String key,
      Unit unit,
      long min,
      long max,
      Function<PartitionSettings, String> defaultOf,
      String doc) {
    this.key = key;
    this.unit = unit;
    this.min = min;
    this.max = max;
    this.defaultOf = defaultOf;
    this.doc = doc;
  }

  SettingKey(String key, Unit unit, long min, long max, String byDefault, String doc) {
    this(key, unit, min, max, _ -> byDefault, doc);
  }

  public static Optional<SettingKey> of(String key) {
    return Arrays.stream(values()).filter(known -> known.key.equals(key)).findFirst();
  }

  /** What to say to an unknown name. */
  public static String unknownError(String key) {
    String known =
        Arrays.stream(values())
            .filter(SettingKey::isPrimary)
            .map(SettingKey::key)
            .collect(Collectors.joining(", "));
    return "unknown topic config '%s'; valid configs: %s".formatted(Echo.of(key), known);
  }

  /** As it stands in requests and answers, for example {@code segment.bytes}. */
  public String key() {
    return key;
  }

  public Unit unit() {
    return unit;
  }

  /** Smallest value in the broker's startup settings, and in the initial data format. */
  public long staticMin() {
    return switch (this) {
      case RETENTION_BYTES, RETENTION_MS -> 1;
      case MAX_MESSAGE_BYTES -> 1 << 10;
      default -> min;
    };
  }

  /** False for the settings that are only stored, or that act through another setting. */
  public boolean isPrimary() {
    return compareTo(FLUSH_MS) < 0;
  }

  /** Whether the value is a comma-separated list. */
  public boolean isList() {
    return this == CLEANUP_POLICY || unit == Unit.REPLICAS;
  }

  /** Whether a build that knows only the initial data format accepts this stored value. */
  boolean fitsInitialFormat(String value) {
    return compareTo(MAX_COMPACTION_LAG_MS) < 0
        && fitsCatalogVersion2(value)
        && switch (unit) {
          case BYTES, MS -> value.equals("-1") || Long.parseLong(value) >= staticMin();
          case RATIO -> !value.contains("E");
          default -> true;
        };
  }

  /** Whether a build that knows only catalog versions 1 and 2 accepts this stored value. */
  boolean fitsCatalogVersion2(String value) {
    return compareTo(REMOTE_STORAGE_ENABLE) <= 0
        && fitsCatalogVersion3(value)
        && switch (unit) {
          case BYTES, MS, COUNT -> isInRange(Long.parseLong(value));
          case CHOICE -> !value.isEmpty();
          case RATIO, REPLICAS -> true;
        };
  }

  /** Whether a build that knows only catalog versions 1 to 3 accepts this stored value. */
  boolean fitsCatalogVersion3(String value) {
    return this != REMOTE_STORAGE_ENABLE || value.equals("false");
  }

  /** Whether a build that knows only catalog versions 1 to 4 accepts this setting. */
  boolean fitsCatalogVersion4() {
    return compareTo(DELETION_PROTECTION_ENABLE) < 0;
  }

  private boolean isInRange(long number) {
    return (min <= number && number <= max) || off().equals(OptionalLong.of(number));
  }

  /** Kafka's range is wider for some settings. Such values are stored, and then capped. */
  private boolean isAccepted(long number) {
    return switch (this) {
      case SEGMENT_BYTES -> min <= number && number <= Integer.MAX_VALUE;
      case INDEX_INTERVAL_BYTES, MAX_MESSAGE_BYTES -> 0 <= number && number <= Integer.MAX_VALUE;
      case RETENTION_BYTES -> true;
      default -> isInRange(number);
    };
  }

  /** The number that applies when {@code stored} is set. */
  long effective(String stored) {
    return Math.clamp(Long.parseLong(stored), off().orElse(min), max);
  }

  /** The valid values of a choice; empty for other units. */
  public List<String> choices() {
    return switch (this) {
      case CLEANUP_POLICY ->
          Arrays.stream(CleanupPolicy.values()).map(CleanupPolicy::text).toList();
      case FLUSH_POLICY -> Arrays.stream(FlushPolicy.values()).map(FlushPolicy::text).toList();
      case MESSAGE_TIMESTAMP_TYPE -> List.of("CreateTime", "LogAppendTime");
      case KEY_SUBJECT_NAME_STRATEGY, VALUE_SUBJECT_NAME_STRATEGY -> List.of(TOPIC_NAME_STRATEGY);
      case COMPRESSION_TYPE -> List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd");
      case UNCLEAN_LEADER_ELECTION_ENABLE,
          PREALLOCATE,
          REMOTE_STORAGE_ENABLE,
          REMOTE_LOG_COPY_DISABLE,
          REMOTE_LOG_DELETE_ON_DISABLE,
          KEY_SCHEMA_VALIDATION,
          VALUE_SCHEMA_VALIDATION,
          DELETION_PROTECTION_ENABLE,
          ERRORS_DEADLETTERQUEUE_GROUP_ENABLE ->
          List.of("false", "true");
      default -> List.of();
    };
  }

  /** Largest effective value; 0 for a choice. */
  public long max() {
    return max;
  }

  /** The one value below {@link #min} that switches the thing off. */
  public OptionalLong off() {
    return this == RETENTION_BYTES || this == RETENTION_MS || this == COMPRESSION_GZIP_LEVEL
        ? OptionalLong.of(-1)
        : OptionalLong.empty();
  }

  /** The value that sets no limit, if there is one. */
  Optional<String> unlimited() {
    return max == Long.MAX_VALUE
        ? Optional.of(String.valueOf(isInRange(-1) ? -1 : max))
        : Optional.empty();
  }

  /** What it does, in sentences. */
  public String doc() {
    return doc;
  }

  /** The value a topic has that says nothing itself. */
  public String defaultIn(PartitionSettings defaults) {
    return defaultOf.apply(defaults);
  }

  /** What values are legal, in words. */
  public String bounds() {
    if (unit == Unit.CHOICE) {
      // A policy may hold a comma.
      return choices().stream()
          .map(choice -> choice.isEmpty() ? "empty" : choice)
          .collect(Collectors.joining(isList() ? " or " : ", "));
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

  /** Why {@code value} is none for this setting, naming it and its bound; empty if it is one. */
  public Optional<String> valueError(String value) {
    return switch (unit) {
      case CHOICE -> choiceError(value);
      case RATIO -> ratioError(value);
      case REPLICAS -> replicasError(value);
      case BYTES, MS, COUNT -> numberError(value);
    };
  }

  /** The stored form. Lists keep their order, because declarative tools compare the text. */
  String canonical(String legal) {
    return switch (unit) {
      case CHOICE -> choice(legal).orElseThrow();
      case RATIO -> String.valueOf(Double.parseDouble(legal));
      case REPLICAS -> truncate(String.join(",", items(legal)));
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

  private Optional<String> choice(String value) {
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
    return choice(value).isPresent()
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
