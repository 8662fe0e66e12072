package io.minikafka.topic;

import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionSettings;
import java.util.Arrays;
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
          + "recovery finer-grained but need more files."),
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
      "Log bytes between index entries. Larger values give smaller indexes and longer scans."),
  RETENTION_BYTES(
      "retention.bytes",
      Unit.BYTES,
      1,
      Long.MAX_VALUE,
      defaults -> String.valueOf(defaults.store().retentionBytes()),
      "Size limit per partition; -1 for no limit. Only whole segments are deleted, so up "
          + "to one more segment is kept."),
  RETENTION_MS(
      "retention.ms",
      Unit.MS,
      1,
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
      1 << 10,
      60 << 20,
      defaults -> String.valueOf(defaults.maxMessageBytes()),
      "Maximum size of a produced batch, including its header."),
  CLEANUP_POLICY(
      "cleanup.policy",
      Unit.CHOICE,
      0,
      0,
      defaults -> defaults.store().cleanup().policy().text(),
      "delete: remove old segments by retention.bytes and retention.ms. compact: keep the"
          + " newest record of each key, and reject records without a key. compact,delete: "
          + "both."),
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
          + " min.cleanable.dirty.ratio. Must be at least min.compaction.lag.ms.");

  /** What the value of a setting is. */
  public enum Unit {
    BYTES("bytes"),
    MS("ms"),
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

  /** No exponent, no infinity, nothing but digits and a point. */
  private static final Pattern RATIO_TEXT = Pattern.compile("-?[0-9]{1,9}([.][0-9]{0,20})?");

  /** A computer's digits only: others look alike and are found by no search. */
  private static final Pattern WHOLE_NUMBER = Pattern.compile("-?[0-9]+");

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

  public static Optional<SettingKey> of(String key) {
    return Arrays.stream(values()).filter(known -> known.key.equals(key)).findFirst();
  }

  /** What to say to an unknown name. */
  public static String unknownError(String key) {
    String known = Arrays.stream(values()).map(SettingKey::key).collect(Collectors.joining(", "));
    return "unknown topic config '%s'; valid configs: %s".formatted(Echo.of(key), known);
  }

  /** As it stands in requests and answers, for example {@code segment.bytes}. */
  public String key() {
    return key;
  }

  public Unit unit() {
    return unit;
  }

  /** Smallest value; 0 for a choice. */
  public long min() {
    return min;
  }

  /** Largest value; 0 for a choice. */
  public long max() {
    return max;
  }

  /** The one value below {@link #min} that switches the thing off. */
  public OptionalLong off() {
    return this == RETENTION_BYTES || this == RETENTION_MS
        ? OptionalLong.of(-1)
        : OptionalLong.empty();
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
      return this == CLEANUP_POLICY
          ? Arrays.stream(CleanupPolicy.values())
              .map(CleanupPolicy::text)
              .collect(Collectors.joining(" or "))
          : Arrays.stream(FlushPolicy.values())
              .map(FlushPolicy::text)
              .collect(Collectors.joining(", "));
    }
    if (unit == Unit.RATIO) {
      return min + " to " + max;
    }
    String range = max == Long.MAX_VALUE ? "at least " + min : min + " to " + max;
    String withUnit = range + " " + unit.text();
    return off().isPresent() ? off().getAsLong() + " or " + withUnit : withUnit;
  }

  /** Why {@code value} is none for this setting, naming it and its bound; empty if it is one. */
  public Optional<String> valueError(String value) {
    return switch (unit) {
      case CHOICE -> choiceError(value);
      case RATIO -> ratioError(value);
      case BYTES, MS -> numberError(value);
    };
  }

  /** The same value is always the same text: no leading zeros, words in order. */
  String canonical(String legal) {
    return switch (unit) {
      case CHOICE -> CleanupPolicy.of(legal).map(CleanupPolicy::text).orElse(legal);
      case RATIO -> String.valueOf(Double.parseDouble(legal));
      case BYTES, MS -> String.valueOf(Long.parseLong(legal));
    };
  }

  private Optional<String> choiceError(String value) {
    boolean known =
        this == CLEANUP_POLICY
            ? CleanupPolicy.of(value).isPresent()
            : FlushPolicy.of(value).isPresent();
    return known
        ? Optional.empty()
        : Optional.of("%s is '%s', must be one of %s".formatted(key, Echo.of(value), bounds()));
  }

  private Optional<String> ratioError(String value) {
    boolean isNumber = RATIO_TEXT.matcher(value).matches();
    if (!isNumber) {
      return Optional.of(
          "%s is '%s', must be a decimal number, %s".formatted(key, Echo.of(value), bounds()));
    }
    double number = Double.parseDouble(value);
    return min <= number && number <= max
        ? Optional.empty()
        : Optional.of("%s is %s, must be %s".formatted(key, Echo.of(value), bounds()));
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
    boolean within = (min <= number && number <= max) || off().equals(OptionalLong.of(number));
    return within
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
