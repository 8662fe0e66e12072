package io.minikafka.broker.topics;

import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.SchedulePauses;
import io.minikafka.topic.ScheduleRules;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.Topics;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Says how a valid request would cancel jobs, run them early or make them wait. The sentences are
 * true both before and after the change. Any thread; never blocks.
 */
public final class ScheduleWarnings {
  /** A client's clock may be this far ahead without meaning a due time. */
  private static final long CLOCK_TOLERANCE_MS = 60_000;

  private final Topics topics;
  private final InstantSource wallClock;
  private final Function<UUID, Optional<ScheduleStatus>> statuses;
  private final Access access;
  private final boolean isSecured;

  ScheduleWarnings(
      Topics topics,
      InstantSource wallClock,
      Function<UUID, Optional<ScheduleStatus>> statuses,
      Access access,
      boolean isSecured) {
    this.topics = topics;
    this.wallClock = wallClock;
    this.statuses = statuses;
    this.access = access;
    this.isSecured = isSecured;
  }

  /** Call it before the deletion. */
  public List<String> ofDeletion(String name) {
    return Stream.of(
            schedule(name).filter(one -> one.endOffsets() > 0).map(this::cancellation).stream(),
            lostSchemas(name, Optional.empty()).stream(),
            blocked(name, "while its target '%s' does not exist".formatted(name)))
        .flatMap(Function.identity())
        .toList();
  }

  /** The topic whose workers read the records of a schedule. Empty for any other topic. */
  public Optional<String> target(String name) {
    return schedule(name).flatMap(one -> one.entry().own().lastScheduleTarget());
  }

  /** The readers of a target may fetch its schedule's schemas only while it is that target. */
  private Optional<String> lostSchemas(String name, Optional<String> newTarget) {
    boolean needsRights = isSecured && topics.topic(BuiltInRegistry.TOPIC).isPresent();
    return target(name)
        .filter(target -> needsRights && !newTarget.equals(Optional.of(target)))
        .map(_ ->
            "workers whose ACLs cover only the target of '%1$s' can then no longer fetch the schemas of subjects such as '%1$s-value'; if unfinished jobs use them, allow the workers to describe '%1$s'"
                .formatted(name));
  }

  public List<String> ofRecordDeletion(String name) {
    return schedule(name)
        .map(_ -> "'%s' is a schedule, so deleting records cancels their jobs".formatted(name))
        .stream()
        .toList();
  }

  /**
   * For a record that an operator has typed.
   *
   * @param timestamp empty for the current time
   */
  public List<String> ofRecord(String name, OptionalLong timestamp, boolean hasEmptyValue) {
    if (schedule(name).isPresent()) {
      return hasEmptyValue && timestamp.isEmpty()
          ? List.of("an empty value is a job that runs now, and not a cancellation")
          : List.of();
    }
    return timestamp.orElse(0) > wallClock.millis() + CLOCK_TOLERANCE_MS
        ? List.of("'%s' is not a schedule, so its consumers get the record at once".formatted(name))
        : List.of();
  }

  /** Call it before the repair. */
  public List<String> ofRepair(String name) {
    return schedule(name)
        .map(_ ->
            "a repair can remove cancellations and end recurring jobs, so it pauses the schedule; "
                + SchedulePauses.resumeAdvice(name))
        .stream()
        .toList();
  }

  /**
   * @param topic as it is after its creation, or after a change of its configs
   */
  public List<String> ofConfigs(TopicEntry topic) {
    Optional<String> missingTarget =
        topic
            .own()
            .scheduleTarget()
            .filter(target -> access.seesTopic(target) && topics.topic(target).isEmpty())
            .map(target ->
                "the jobs of schedule '%s' wait while its target '%s' does not exist"
                    .formatted(topic.name(), target));
    Optional<String> schemas =
        topic.own().scheduleTarget().flatMap(next -> lostSchemas(topic.name(), Optional.of(next)));
    Optional<String> brokenLink =
        ScheduleLink.of(topic)
            .filter(link -> access.seesTopic(link.schedule()))
            .flatMap(link -> link.problem(topics::topic))
            .map(why -> "'%s' refuses delayed jobs while %s".formatted(topic.name(), why));
    return Stream.concat(
            Stream.of(missingTarget, schemas, brokenLink).flatMap(Optional::stream),
            ScheduleRules.targetError(topic).stream()
                .flatMap(error -> blocked(topic.name(), "while " + error)))
        .toList();
  }

  private Optional<Topic> schedule(String name) {
    return topics.topic(name).filter(topic -> topic.entry().own().isSchedule());
  }

  /** The status can lack a job that has just arrived, so there is a warning in any case. */
  private String cancellation(Topic schedule) {
    return statuses.apply(schedule.id()).filter(_ -> isVisible(schedule)).stream()
        .flatMapToLong(status -> status.nextDueMs().stream())
        .mapToObj(dueMs ->
            "jobs wait in schedule '%s', the first until %s; deleting it cancels them"
                .formatted(schedule.name(), Instant.ofEpochMilli(dueMs)))
        .findFirst()
        .orElse(
            "'%s' is a schedule; deleting it cancels any job that waits"
                .formatted(schedule.name()));
  }

  /** One sentence for each schedule with this target. */
  private Stream<String> blocked(String target, String condition) {
    return topics.schedules().stream()
        .filter(topic -> topic.entry().own().scheduleTarget().equals(Optional.of(target)))
        .map(topic -> isVisible(topic) ? "schedule '%s'".formatted(topic.name()) : "a schedule")
        .distinct()
        .map(schedule -> "the jobs of %s wait %s".formatted(schedule, condition));
  }

  /** A schedule's target is one of its configs. */
  private boolean isVisible(Topic schedule) {
    return access.allows(DESCRIBE_CONFIGS, TOPIC, schedule.name());
  }
}
