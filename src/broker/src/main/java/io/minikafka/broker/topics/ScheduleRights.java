package io.minikafka.broker.topics;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.Topics;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rights that a caller needs to connect a schedule and another topic, besides the right to
 * change the configs. A connection that already exists needs none. Any thread; never blocks.
 *
 * <p>A schedule's target receives its records, so setting it needs READ on the schedule and WRITE
 * on the target. A {@link ScheduleLink} also puts the queue's jobs into the schedule, so making one
 * from either side needs READ and WRITE on both. The senders of those jobs have rights only on the
 * queue, so nobody may give the schedule another target while the link exists.
 */
public record ScheduleRights(Topics topics, Access access) {
  /** Checks the configs of a new topic, or a change of an existing one. */
  Optional<Refusal> check(String name, List<SettingChange> changes) {
    Optional<String> target = value(changes, SettingKey.SCHEDULE_TARGET_TOPIC);
    return target
        .flatMap(topic -> checkTarget(name, topic))
        .or(() -> target.flatMap(topic -> checkLeavingQueue(name, topic)))
        .or(() -> target.flatMap(queue -> checkFromSchedule(new ScheduleLink(queue, name))))
        .or(() ->
            value(changes, SettingKey.SCHEDULE_TOPIC)
                .flatMap(schedule -> checkFromQueue(new ScheduleLink(name, schedule))));
  }

  /** Checks a restored topic, which replaces any topic of its name. */
  public Optional<Refusal> checkRestore(TopicEntry restored) {
    return restored
        .own()
        .lastScheduleTarget()
        .flatMap(queue -> checkFromSchedule(new ScheduleLink(queue, restored.name())))
        .or(() -> ScheduleLink.of(restored).flatMap(this::checkFromQueue));
  }

  private static Optional<String> value(List<SettingChange> changes, SettingKey key) {
    return changes.stream()
        .filter(change -> change.key().equals(key.key()))
        .flatMap(change -> change.value().stream())
        .filter(topic -> !topic.isEmpty())
        .findFirst();
  }

  private Optional<Refusal> checkTarget(String schedule, String target) {
    return topics.scheduleTarget(schedule).equals(Optional.of(target))
        ? Optional.empty()
        : access.check(WRITE, TOPIC, target).or(() -> access.check(READ, TOPIC, schedule));
  }

  private Optional<Refusal> checkLeavingQueue(String schedule, String target) {
    return topics
        .topic(schedule)
        .flatMap(found -> found.entry().own().lastScheduleTarget())
        .filter(queue -> !queue.equals(target) && isInQueue(new ScheduleLink(queue, schedule)))
        .map(queue ->
            Refusal.invalid(
                "settings." + SettingKey.SCHEDULE_TARGET_TOPIC.key(),
                "the delayed and recurring jobs of the queue '%1$s' would go to '%2$s', although their senders may have no rights to it; if you want that, first run 'minikafka topic alter %1$s --reset schedule.topic'"
                    .formatted(queue, target)));
  }

  private Optional<Refusal> checkFromQueue(ScheduleLink link) {
    return isInQueue(link) ? Optional.empty() : checkBoth(link);
  }

  private Optional<Refusal> checkFromSchedule(ScheduleLink link) {
    boolean completesLink = isInQueue(link) && link.problem(topics::topic).isPresent();
    return completesLink ? checkBoth(link) : Optional.empty();
  }

  private boolean isInQueue(ScheduleLink link) {
    return topics
        .topic(link.queue())
        .map(Topic::entry)
        .flatMap(ScheduleLink::of)
        .equals(Optional.of(link));
  }

  private Optional<Refusal> checkBoth(ScheduleLink link) {
    return Stream.of(link.queue(), link.schedule())
        .flatMap(topic ->
            access.check(READ, TOPIC, topic).or(() -> access.check(WRITE, TOPIC, topic)).stream())
        .findFirst();
  }
}
