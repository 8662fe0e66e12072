package io.minikafka.undo;

import io.minikafka.TopicIds;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.security.acl.TopicOrigin;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Decides which recovery point a restore uses, and what becomes of a topic that has its name. */
record PointChoice(Topics topics) {

  /** Leaves space for the suffix and a number within Kafka's limit of 249. */
  private static final int MAX_STEM_CHARS = 230;

  /**
   * @param points those of the requested name, newest first
   */
  SavedTopic choose(Request request, List<SavedTopic> points) throws RefusedException {
    String name = Echo.of(request.name());
    if (points.isEmpty()) {
      throw new RefusedException(
          BrokerError.UNKNOWN_TOPIC,
          "no recovery point has a topic '%s'; 'minikafka topic points' lists the deleted topics"
              .formatted(name));
    }
    if (request.atMs().isPresent()) {
      return points.stream()
          .filter(point -> point.timeMs() <= request.atMs().getAsLong())
          .max(Comparator.comparingLong(SavedTopic::timeMs))
          .orElseThrow(() ->
              new RefusedException(
                  BrokerError.UNKNOWN_TOPIC,
                  "the oldest recovery point of topic '%s' is from %s"
                      .formatted(name, Instant.ofEpochMilli(points.getLast().timeMs()))));
    }
    List<SavedTopic> deleted = deleted(points);
    // An empty one was probably auto-created, and deleted again to make way for this restore.
    return deleted.stream()
        .filter(point -> point.endOffsets() > 0)
        .findFirst()
        .or(() -> deleted.stream().findFirst())
        .orElseThrow(() ->
            new RefusedException(
                BrokerError.TOPIC_EXISTS,
                "topic '%s' is not deleted; for an earlier state, give --at with a time from 'minikafka topic points %s'"
                    .formatted(name, name)));
  }

  /**
   * Whether {@link #choose} would have preferred a deleted topic to the chosen point, had any of
   * its records reached the bucket.
   */
  boolean wouldPrefer(UncapturedDeletions.Named lost, SavedTopic chosen, List<SavedTopic> points) {
    return !lost.topic().equals(chosen.id())
        && topics.topic(lost.topic()).isEmpty()
        && points.stream().noneMatch(one -> one.id().equals(lost.topic()) && one.endOffsets() > 0)
        && (lost.timeMs() >= chosen.timeMs() || chosen.endOffsets() == 0);
  }

  /** The last point of each topic that is deleted and has not been restored. Keeps the order. */
  List<SavedTopic> deleted(List<SavedTopic> newestFirst) {
    Map<UUID, SavedTopic> last = new LinkedHashMap<>();
    newestFirst.stream()
        .filter(this::isDeleted)
        .forEach(point -> last.putIfAbsent(point.id(), point));
    return last.values().stream().filter(point -> !isSuperseded(point)).toList();
  }

  boolean isDeleted(SavedTopic point) {
    return topics.topic(point.id()).isEmpty();
  }

  private boolean isSuperseded(SavedTopic point) {
    return (point.endOffsets() == 0
            && topics
                .topic(point.name())
                .filter(live -> TopicIds.isRestored(live.id()))
                .isPresent())
        || TopicIds.forRestoreOf(point.id())
            .flatMap(id -> topics.topic(id).stream())
            .map(Topic::name)
            .anyMatch(name -> name.equals(point.name()) || name.startsWith(stem(point.name())));
  }

  /** The topic that has to make way. One that was created after a deletion needs no consent. */
  Optional<Topic> replaced(Request request, SavedTopic point) throws RefusedException {
    Optional<Topic> live = topics.topic(request.target());
    if (live.filter(topic -> topic.entry().own().forbidsDeletion()).isPresent()) {
      throw new RefusedException(
          BrokerError.TOPIC_DELETION_DISABLED,
          "topic '%s' exists and is protected; choose another name with --as, or set its config deletion.protection.enable to false"
              .formatted(request.target()));
    }
    if (request.replace() || live.filter(topic -> needsConsent(topic, point)).isEmpty()) {
      return live;
    }
    throw new RefusedException(
        BrokerError.TOPIC_EXISTS,
        "topic '%s' exists; choose another name with --as, or add --replace to rename it to '%s'"
            .formatted(request.target(), nameForReplaced(request.target())));
  }

  private boolean needsConsent(Topic live, SavedTopic point) {
    return !isDeleted(point) || !live.name().equals(point.name()) || TopicIds.isRestored(live.id());
  }

  String nameForReplaced(String name) {
    String free = stem(name);
    for (int number = 2; topics.topic(free).isPresent(); number++) {
      free = stem(name) + "-" + number;
    }
    return free;
  }

  private static String stem(String name) {
    return name.substring(0, Math.min(name.length(), MAX_STEM_CHARS)) + TopicOrigin.REPLACED;
  }

  TopicHistory.Point describe(SavedTopic point) {
    return new TopicHistory.Point(
        point.name(),
        point.id(),
        point.timeMs(),
        point.partitions(),
        point.offsets(),
        isDeleted(point),
        point.problems(),
        point.entry().lacksObjects());
  }
}
