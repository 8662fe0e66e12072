package io.minikafka.topic;

import static io.minikafka.topic.SettingKey.SCHEDULE_TOPIC;

import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The link from a queue to the schedule that holds its delayed jobs, which is the queue's config
 * {@code schedule.topic}.
 *
 * <p>The link works only while the schedule's last target is the queue. The two topics are created,
 * changed, deleted and restored separately, so the config may name a missing topic, and whatever
 * follows the link must check its {@link #problem} each time.
 */
public record ScheduleLink(String queue, String schedule) {
  private static final String CONFIG = SCHEDULE_TOPIC.key();

  /** Empty if the topic names no schedule. */
  public static Optional<ScheduleLink> of(TopicEntry topic) {
    return Optional.ofNullable(topic.own().own().get(SCHEDULE_TOPIC))
        .filter(schedule -> !schedule.isEmpty())
        .map(schedule -> new ScheduleLink(topic.name(), schedule));
  }

  /** Checks the configs of a new or changed topic. {@link SettingKey} refuses internal names. */
  static Optional<Refusal> check(TopicEntry topic) {
    return of(topic)
        .flatMap(link -> link.conflict(topic.own()))
        .map(message -> Refusal.invalid("settings." + CONFIG, message));
  }

  private Optional<String> conflict(TopicSettings own) {
    if (schedule.equals(queue)) {
      return Optional.of("%s is '%s', must be another topic".formatted(CONFIG, schedule));
    }
    if (own.isSchedule()) {
      return Optional.of("a schedule cannot have " + CONFIG);
    }
    return own.validatedRoles().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "a topic with %s cannot validate schemas, which could refuse a delayed job when it is due"
                .formatted(CONFIG));
  }

  /** The configs for a topic's copy. The schedule still delivers to the original. */
  static TopicSettings removeFrom(TopicSettings own) {
    return switch (own.with(List.of(SettingChange.reset(CONFIG)))) {
      case Result.Done<TopicSettings>(TopicSettings unlinked) -> unlinked;
      // An earlier release has accepted these configs, so they have no link.
      case Result.Refused<TopicSettings> _ -> own;
    };
  }

  /**
   * Why the queue cannot accept delayed jobs; empty if it can. A paused schedule accepts them.
   *
   * @param topics looks up a topic by its name
   */
  public Optional<String> problem(Function<String, Optional<Topic>> topics) {
    TopicSettings own = topics.apply(schedule).map(found -> found.entry().own()).orElse(null);
    if (own == null) {
      return Optional.of("its schedule '%s' does not exist".formatted(schedule));
    }
    if (!own.isSchedule()) {
      return Optional.of("its %s '%s' is not a schedule".formatted(CONFIG, schedule));
    }
    return own.lastScheduleTarget().equals(Optional.of(queue))
        ? Optional.empty()
        : Optional.of("its schedule '%s' does not have it as the target".formatted(schedule));
  }
}
