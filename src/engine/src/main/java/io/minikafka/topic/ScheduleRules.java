package io.minikafka.topic;

import static io.minikafka.topic.SettingKey.MESSAGE_TIMESTAMP_AFTER_MAX_MS;
import static io.minikafka.topic.SettingKey.MESSAGE_TIMESTAMP_BEFORE_MAX_MS;
import static io.minikafka.topic.SettingKey.SCHEDULE_TARGET_TOPIC;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The rules for the configs of a schedule, which is a topic with {@code schedule.target.topic}.
 *
 * <p>An existing topic becomes a schedule only on an explicit request, because all its records are
 * then delivered as jobs. A schedule never becomes an ordinary topic, because retention would
 * delete its jobs. An empty target pauses a schedule instead.
 */
public final class ScheduleRules {
  private static final String TARGET = SCHEDULE_TARGET_TOPIC.key();

  /** A time in seconds or microseconds is decades away, so this limit catches wrong units. */
  private static final long MAX_DISTANCE_MS = Duration.ofDays(366).toMillis();

  /** These replace the broker's defaults. They are not stored, so no reset can remove them. */
  static final Map<SettingKey, String> IMPLIED =
      Map.ofEntries(
          Map.entry(SettingKey.CLEANUP_POLICY, "compact"),
          Map.entry(SettingKey.FLUSH_POLICY, "commit"),
          Map.entry(SettingKey.REMOTE_STORAGE_ENABLE, "false"),
          Map.entry(SettingKey.MESSAGE_TIMESTAMP_TYPE, "CreateTime"),
          Map.entry(MESSAGE_TIMESTAMP_BEFORE_MAX_MS, Long.toString(MAX_DISTANCE_MS)),
          Map.entry(MESSAGE_TIMESTAMP_AFTER_MAX_MS, Long.toString(MAX_DISTANCE_MS)));

  private ScheduleRules() {}

  /** The configs of a schedule that conflict with the implied ones. */
  static List<FieldError> conflicts(Map<SettingKey, String> own) {
    List<FieldError> errors = new ArrayList<>();
    own.forEach((key, value) -> {
      String implied = IMPLIED.getOrDefault(key, value);
      boolean isLimit =
          key == MESSAGE_TIMESTAMP_BEFORE_MAX_MS || key == MESSAGE_TIMESTAMP_AFTER_MAX_MS;
      if (isLimit ? Long.parseLong(value) > MAX_DISTANCE_MS : !value.equals(implied)) {
        errors.add(
            new FieldError(
                "settings." + key.key(),
                "%s is '%s', must be %s%s in a topic with %s"
                    .formatted(key.key(), value, isLimit ? "at most " : "", implied, TARGET)));
      }
    });
    return errors;
  }

  /** Why a topic cannot receive jobs. */
  public static Optional<String> targetError(TopicEntry target) {
    if (target.own().isSchedule()) {
      return Optional.of("the target '%s' is itself a schedule".formatted(target.name()));
    }
    return target.own().validatedRoles().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the target '%s' validates schemas, which could refuse a job when it is due; validate them in the schedule instead"
                .formatted(target.name()));
  }

  /**
   * Checks a new or changed topic. A target that does not exist yet is allowed.
   *
   * @param before the topic's configs, unless it is new
   * @param allTopics includes the changes that share a catalog write with this one
   * @param limit the number of schedules that the memory allows
   */
  static Optional<Refusal> check(
      TopicEntry entry,
      Optional<TopicSettings> before,
      Supplier<Map<String, TopicEntry>> allTopics,
      int limit) {
    Optional<Refusal> linkError = ScheduleLink.check(entry);
    if (linkError.isPresent()) {
      return linkError;
    }
    boolean isSchedule = entry.own().isSchedule();
    if (before.filter(TopicSettings::isSchedule).isPresent() && !isSchedule) {
      return invalid(
          TARGET
              + " cannot be removed, because retention would delete the waiting jobs; make it empty to pause the schedule, or delete the topic");
    }
    if (!isSchedule) {
      return Optional.empty();
    }
    if (entry.partitions() != 1) {
      return Optional.of(
          Refusal.invalid(
              "partitions",
              "partition count is %d, must be 1 in a topic with %s"
                  .formatted(entry.partitions(), TARGET)));
    }
    Optional<String> oldTarget = before.flatMap(TopicSettings::scheduleTarget);
    Optional<String> target = entry.own().scheduleTarget();
    if (target.isEmpty() || target.equals(oldTarget)) {
      return Optional.empty();
    }
    Map<String, TopicEntry> topics = allTopics.get();
    return Optional.ofNullable(target.get().equals(entry.name()) ? entry : topics.get(target.get()))
        .flatMap(ScheduleRules::targetError)
        .flatMap(ScheduleRules::invalid)
        .or(() -> oldTarget.isEmpty() ? limitError(topics, limit) : Optional.empty());
  }

  /**
   * Checks a change that turns an ordinary topic into a schedule. The caller checks its records and
   * its groups.
   *
   * @param confirmed whether the request has asked for the conversion
   */
  static Optional<Refusal> conversionError(
      Topic topic, Map<String, TopicEntry> topics, boolean confirmed) {
    if (topic.partitions().size() != 1) {
      return Optional.of(
          cannotConvert(
              topic,
              "it has %d partitions, and a schedule has one".formatted(topic.partitions().size())));
    }
    if (topics.values().stream()
        .anyMatch(one -> one.own().scheduleTarget().equals(Optional.of(topic.name())))) {
      return Optional.of(cannotConvert(topic, "it is the target of a schedule"));
    }
    return confirmed
        ? Optional.empty()
        : invalid(
            "%s would turn the existing topic '%s' into a schedule, and run its records as jobs. A producer may have auto-created it. This cannot be undone, so use 'minikafka topic alter', or 'minikafka apply --allow-data-loss'"
                .formatted(TARGET, topic.name()));
  }

  /** The error for an ordinary topic that must stay one. */
  public static Refusal cannotConvert(Topic topic, String reason) {
    return Refusal.invalid(
        "settings." + TARGET,
        "%s cannot be added to the existing topic '%s', because %s. If a producer has auto-created it, create another schedule with an empty target, copy the jobs with 'minikafka search --resend-to', and then set the target"
            .formatted(TARGET, topic.name(), reason));
  }

  /** Checks a restored topic, which replaces any topic of its name. */
  static Optional<Refusal> restoreError(
      TopicEntry entry, Map<String, TopicEntry> topics, int limit) {
    boolean replacesActive =
        Optional.ofNullable(topics.get(entry.name()))
            .flatMap(replaced -> replaced.own().scheduleTarget())
            .isPresent();
    return entry.own().scheduleTarget().isEmpty() || replacesActive
        ? Optional.empty()
        : limitError(topics, limit);
  }

  private static Optional<Refusal> limitError(Map<String, TopicEntry> topics, int limit) {
    long active =
        topics.values().stream().filter(topic -> topic.own().scheduleTarget().isPresent()).count();
    return active < limit
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                BrokerError.LIMIT_REACHED,
                "this broker's memory allows %d schedules; delete one or give it more memory"
                    .formatted(limit)));
  }

  private static Optional<Refusal> invalid(String message) {
    return Optional.of(Refusal.invalid("settings." + TARGET, message));
  }
}
