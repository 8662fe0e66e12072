package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Amounts;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reports the schedules that do not deliver their jobs on time, or will not. */
final class ScheduleChecks {
  /** As in the alert MinikafkaScheduleLate. */
  private static final long LATE_SECONDS = 300;

  private ScheduleChecks() {}

  static List<Finding> check(List<ScheduleStatus> schedules, Instant now, Access access) {
    return Finding.summarize(
        schedules.stream()
            .flatMap(status ->
                finding(status, now).stream()
                    .map(found -> found.about(status.name()))
                    // The cause names the target, which is a config.
                    .flatMap(found ->
                        found.shownTo(
                            access, access.allows(DESCRIBE_CONFIGS, TOPIC, status.name())))));
  }

  /** Reports the queues that refuse delayed jobs. */
  static List<Finding> links(
      List<ScheduleLink> links, Function<String, Optional<Topic>> topics, Access access) {
    return Finding.summarize(
        links.stream()
            .flatMap(link ->
                link.problem(topics).stream()
                    .map(why -> refusesDelayedJobs(link, why, topics.apply(link.schedule())))
                    .flatMap(found ->
                        found.shownTo(
                            access,
                            access.allows(DESCRIBE_CONFIGS, TOPIC, link.queue())
                                && access.seesTopic(link.schedule())))));
  }

  private static Finding refusesDelayedJobs(
      ScheduleLink link, String why, Optional<Topic> schedule) {
    String fix =
        schedule.isEmpty()
            ? "Restore the schedule, or run 'minikafka topic create %s --config schedule.target.topic=%s'."
                .formatted(link.schedule(), link.queue())
            : "Set its schedule.topic to a schedule whose target is '%s'.".formatted(link.queue());
    return Check.SCHEDULES
        .risky("Queue '%s' refuses delayed jobs, because %s.".formatted(link.queue(), why), fix)
        .about(link.queue());
  }

  private static Optional<Finding> finding(ScheduleStatus status, Instant now) {
    boolean hasOverdueJobs = status.nextDueMs().orElse(Long.MAX_VALUE) <= now.toEpochMilli();
    String message =
        "Schedule '%s' %s%s."
            .formatted(
                status.name(),
                state(status, hasOverdueJobs),
                status.problem().isEmpty() ? "" : ": " + status.problem());
    Finding risk = Check.SCHEDULES.risky(message, "");
    return switch (status.cause()) {
      case STORAGE -> Optional.of(Check.SCHEDULES.broken(message, ""));
      case TARGET_MISSING, TARGET_UNUSABLE, CLOCK_HELD ->
          Optional.of(Check.SCHEDULES.brokenIf(hasOverdueJobs, message, ""));
      case PAUSED -> Optional.of(risk).filter(_ -> hasOverdueJobs);
      case OPEN_TRANSACTION ->
          Optional.of(risk).filter(_ -> status.lateSeconds() > Thresholds.BLOCKING_TRANSACTION_S);
      case NONE -> Optional.of(risk).filter(_ -> status.lateSeconds() > LATE_SECONDS);
    };
  }

  private static String state(ScheduleStatus status, boolean hasOverdueJobs) {
    if (status.lateSeconds() > 0) {
      return "is %s late".formatted(Amounts.duration(Duration.ofSeconds(status.lateSeconds())));
    }
    return hasOverdueJobs ? "has overdue jobs" : "cannot deliver jobs";
  }
}
