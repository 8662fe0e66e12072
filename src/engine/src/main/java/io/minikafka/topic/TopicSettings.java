package io.minikafka.topic;

import io.minikafka.directory.FormatVersion;
import io.minikafka.kafkabatch.TimestampPolicy;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.Tiering;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import io.minikafka.result.Result;
import io.minikafka.serde.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A topic's validated config overrides. A setting without an override is not stored, so it follows
 * changes to the broker's default. Immutable and thread-safe.
 */
public final class TopicSettings {
  /** No overrides. */
  public static final TopicSettings NONE =
      new TopicSettings(new EnumMap<>(SettingKey.class), false, "");

  static final FieldError FINISHED_WITH_COMPACTION =
      new FieldError(
          "settings.retention.finished.ms",
          "retention.finished.ms must be -1 in a compacted topic or a schedule; it needs cleanup.policy=delete");

  private final Map<SettingKey, String> values;

  // A schedule's state. It is not a config, so no tool that sets configs can change it.
  private final boolean paused;
  private final String lastTarget;

  /**
   * @param earlierTarget kept if {@code values} has an empty target
   */
  private TopicSettings(Map<SettingKey, String> values, boolean paused, String earlierTarget) {
    this.values = Collections.unmodifiableMap(values);
    this.paused = paused;
    String target = values.getOrDefault(SettingKey.SCHEDULE_TARGET_TOPIC, "");
    this.lastTarget = target.isEmpty() ? earlierTarget : target;
  }

  /** Where a value comes from. */
  public enum Source {
    /** The topic's override. */
    TOPIC,
    /** The broker's default. */
    BROKER_DEFAULT
  }

  /** A setting's effective value and its source. */
  public record EffectiveSetting(SettingKey key, String value, Source source) {}

  /**
   * Returns a copy with all the changes applied. If any is invalid, the result is {@link
   * BrokerError#INVALID_REQUEST} with one field error for each invalid change.
   */
  public Result<TopicSettings> with(List<SettingChange> changes) {
    Map<SettingKey, String> changed = new EnumMap<>(SettingKey.class);
    changed.putAll(values);
    Set<String> seen = new HashSet<>();
    List<FieldError> errors = new ArrayList<>();
    for (SettingChange change : changes) {
      String field = "settings." + Echo.of(change.key());
      var key = SettingKey.of(change.key());
      if (key.isEmpty()) {
        errors.add(new FieldError(field, SettingKey.unknownError(change.key())));
      } else if (!seen.add(change.key())) {
        errors.add(new FieldError(field, change.key() + " is given twice"));
      } else if (change.value().isEmpty()) {
        changed.remove(key.get());
      } else if (change.operation() != SettingChange.Operation.SET && !key.get().isList()) {
        errors.add(
            new FieldError(
                field, "cannot %s: %s is not a list".formatted(change.operation(), change.key())));
      } else {
        // As in Kafka, a list that is not set starts from the built-in default.
        String unset =
            key.get() == SettingKey.CLEANUP_POLICY ? Cleanup.DEFAULT.policy().text() : "";
        String value = change.applyTo(values.getOrDefault(key.get(), unset));
        key.get()
            .valueError(value)
            .ifPresentOrElse(
                error -> errors.add(new FieldError(field, error)),
                () -> changed.put(key.get(), key.get().canonical(value)));
      }
    }
    String minLag = changed.get(SettingKey.MIN_COMPACTION_LAG_MS);
    String maxLag = changed.get(SettingKey.MAX_COMPACTION_LAG_MS);
    if (minLag != null && maxLag != null && Long.parseLong(maxLag) < Long.parseLong(minLag)) {
      errors.add(
          new FieldError(
              "settings.max.compaction.lag.ms",
              "max.compaction.lag.ms is %s, must be at least min.compaction.lag.ms (%s)"
                  .formatted(maxLag, minLag)));
    }
    if (changed.containsKey(SettingKey.SCHEDULE_TARGET_TOPIC)) {
      errors.addAll(ScheduleRules.conflicts(changed));
    }
    finishedConflict(changed).ifPresent(errors::add);
    return errors.isEmpty()
        ? Result.done(new TopicSettings(changed, paused, lastTarget))
        : Result.refused(Refusal.invalid(errors));
  }

  /** Compaction removes jobs whether or not they are finished. A schedule is always compacted. */
  private static Optional<FieldError> finishedConflict(Map<SettingKey, String> own) {
    boolean compacts =
        own.containsKey(SettingKey.SCHEDULE_TARGET_TOPIC)
            || CleanupPolicy.of(own.getOrDefault(SettingKey.CLEANUP_POLICY, ""))
                .orElseThrow()
                .compacts();
    return compacts && !own.getOrDefault(SettingKey.RETENTION_FINISHED_MS, "-1").equals("-1")
        ? Optional.of(FINISHED_WITH_COMPACTION)
        : Optional.empty();
  }

  /** Returns the overrides in {@link SettingKey} order. */
  public Map<SettingKey, String> own() {
    return values;
  }

  /**
   * Returns the effective settings in {@link SettingKey} order. A config that the broker ignores,
   * and accepts only for compatibility with Kafka, is listed only if the topic sets it.
   *
   * @param effective the settings that the topic's partitions use
   */
  List<EffectiveSetting> effectiveSettings(PartitionSettings effective, boolean hasBucket) {
    return Arrays.stream(SettingKey.values())
        .filter(key -> key.hasEffect() || values.containsKey(key))
        .filter(key -> key != SettingKey.SCHEDULE_TARGET_TOPIC || isSchedule())
        .map(key ->
            new EffectiveSetting(
                key,
                effectiveValue(key, effective, hasBucket),
                values.containsKey(key) ? Source.TOPIC : Source.BROKER_DEFAULT))
        .toList();
  }

  private String effectiveValue(SettingKey key, PartitionSettings effective, boolean hasBucket) {
    if (key == SettingKey.REMOTE_STORAGE_ENABLE && !values.containsKey(key)) {
      StoreSettings store = effective.store();
      return String.valueOf(
          hasBucket && Tiering.byDefault(store.cleanup(), store.internal()).enabled());
    }
    return key.readFrom(effective).orElseGet(() -> value(key, effective));
  }

  /** Returns the lowest {@link FormatVersion} that can store these overrides. */
  int formatVersion() {
    int version = FormatVersion.BASELINE;
    for (SettingKey key : values.keySet()) {
      version = Math.max(version, key.formatVersion());
    }
    return version;
  }

  /** Whether the topic's own overrides set this flag to true. */
  public boolean isTrue(SettingKey flag) {
    return Boolean.parseBoolean(values.get(flag));
  }

  /** Applies these overrides to {@code defaults}. */
  public PartitionSettings over(PartitionSettings defaults) {
    StoreSettings store =
        new StoreSettings(
            Math.toIntExact(number(SettingKey.SEGMENT_BYTES, defaults)),
            number(SettingKey.SEGMENT_MS, defaults),
            Math.toIntExact(number(SettingKey.INDEX_INTERVAL_BYTES, defaults)),
            number(SettingKey.RETENTION_BYTES, defaults),
            number(SettingKey.RETENTION_MS, defaults),
            flushPolicy(defaults),
            Math.clamp(
                number(SettingKey.FLUSH_MS, defaults),
                1,
                number(SettingKey.FLUSH_INTERVAL_MS, defaults)),
            new Cleanup(
                CleanupPolicy.of(value(SettingKey.CLEANUP_POLICY, defaults)).orElseThrow(),
                number(SettingKey.DELETE_RETENTION_MS, defaults),
                Double.parseDouble(value(SettingKey.MIN_CLEANABLE_DIRTY_RATIO, defaults)),
                number(SettingKey.MIN_COMPACTION_LAG_MS, defaults),
                number(SettingKey.MAX_COMPACTION_LAG_MS, defaults),
                number(SettingKey.RETENTION_FINISHED_MS, defaults)),
            defaults.store().internal());
    return new PartitionSettings(
        store.withTiering(tiering(store, defaults)),
        Math.toIntExact(number(SettingKey.MAX_MESSAGE_BYTES, defaults)),
        new TimestampPolicy(
            value(SettingKey.MESSAGE_TIMESTAMP_TYPE, defaults).equals("LogAppendTime"),
            number(SettingKey.MESSAGE_TIMESTAMP_BEFORE_MAX_MS, defaults),
            number(SettingKey.MESSAGE_TIMESTAMP_AFTER_MAX_MS, defaults),
            isSchedule()));
  }

  /**
   * Internal topics are never tiered, because the broker must read them at startup without the
   * bucket.
   */
  private Tiering tiering(StoreSettings store, PartitionSettings defaults) {
    String own = values.get(SettingKey.REMOTE_STORAGE_ENABLE);
    boolean wanted = own == null ? store.remoteStorage() : Boolean.parseBoolean(own);
    boolean disabled = isTrue(SettingKey.REMOTE_LOG_COPY_DISABLE);
    return new Tiering(
        wanted && !disabled && !store.internal(),
        number(SettingKey.LOCAL_RETENTION_MS, defaults),
        number(SettingKey.LOCAL_RETENTION_BYTES, defaults));
  }

  /** Whether the topic is a schedule, which may be paused. See {@link ScheduleRules}. */
  public boolean isSchedule() {
    return values.containsKey(SettingKey.SCHEDULE_TARGET_TOPIC);
  }

  /** Empty unless the topic is a schedule with a target. */
  public Optional<String> scheduleTarget() {
    return Optional.ofNullable(values.get(SettingKey.SCHEDULE_TARGET_TOPIC))
        .filter(name -> !name.isEmpty());
  }

  /** The target or, while it is empty, the one before. Its ACLs decide who may write jobs. */
  public Optional<String> lastScheduleTarget() {
    return lastTarget.isEmpty() ? Optional.empty() : Optional.of(lastTarget);
  }

  /** Whether the schedule delivers nothing until it is resumed, whatever its target. */
  public boolean isPaused() {
    return paused;
  }

  /** Whether the topic is a schedule that has a target and is not paused. */
  public boolean deliversJobs() {
    return !paused && scheduleTarget().isPresent();
  }

  /** Has no effect unless the topic is a schedule. */
  public TopicSettings withPaused(boolean pause) {
    return new TopicSettings(values, pause && isSchedule(), lastTarget);
  }

  /** Has no effect unless the topic is a schedule. */
  TopicSettings withTarget(String target) {
    Map<SettingKey, String> copied = new EnumMap<>(SettingKey.class);
    copied.putAll(values);
    copied.replace(SettingKey.SCHEDULE_TARGET_TOPIC, target);
    return new TopicSettings(copied, paused, lastTarget);
  }

  /** The settings for a copy of the topic, which must not deliver a schedule's jobs again. */
  public TopicSettings forCopy() {
    return withTarget("").withPaused(false);
  }

  public boolean forbidsDeletion() {
    return isTrue(SettingKey.DELETION_PROTECTION_ENABLE);
  }

  /** The parts of a record that need a registered schema ID. */
  Set<Role> validatedRoles() {
    Set<Role> roles = EnumSet.noneOf(Role.class);
    if (isTrue(SettingKey.KEY_SCHEMA_VALIDATION)) {
      roles.add(Role.KEY);
    }
    if (isTrue(SettingKey.VALUE_SCHEMA_VALIDATION)) {
      roles.add(Role.VALUE);
    }
    return roles;
  }

  boolean requiresBucket() {
    return isTrue(SettingKey.REMOTE_STORAGE_ENABLE);
  }

  /** Whether flush.ms or flush.messages asks for an fsync before the response, even with acks=1. */
  public boolean requiresFsync() {
    String messages = values.get(SettingKey.FLUSH_MESSAGES);
    return "0".equals(values.get(SettingKey.FLUSH_MS))
        || (messages != null && Long.parseLong(messages) < Long.MAX_VALUE);
  }

  /** The weakest policy that satisfies flush.policy, flush.ms and flush.messages. */
  private FlushPolicy flushPolicy(PartitionSettings defaults) {
    long flushMs = number(SettingKey.FLUSH_MS, defaults);
    if (requiresFsync()) {
      return FlushPolicy.COMMIT;
    }
    FlushPolicy policy = FlushPolicy.of(value(SettingKey.FLUSH_POLICY, defaults)).orElseThrow();
    return policy == FlushPolicy.NONE && flushMs < Long.MAX_VALUE ? FlushPolicy.INTERVAL : policy;
  }

  private long number(SettingKey key, PartitionSettings defaults) {
    return key.effective(value(key, defaults));
  }

  private String value(SettingKey key, PartitionSettings defaults) {
    String own = values.get(key);
    return own != null ? own : implied(key).orElseGet(() -> key.defaultIn(defaults));
  }

  /** The value that replaces the broker's default, because the topic is a schedule. */
  public Optional<String> implied(SettingKey key) {
    return isSchedule() ? Optional.ofNullable(ScheduleRules.IMPLIED.get(key)) : Optional.empty();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TopicSettings that
        && values.equals(that.values)
        && paused == that.paused
        && lastTarget.equals(that.lastTarget);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.entrySet().stream()
        .map(value -> value.getKey().key() + "=" + value.getValue())
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
