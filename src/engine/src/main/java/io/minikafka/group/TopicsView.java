package io.minikafka.group;

import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** Which topics there are. Immutable; any thread. */
public final class TopicsView {
  /** No topics. */
  public static final TopicsView EMPTY = new TopicsView(List.of());

  private final Map<String, TopicView> byName = new HashMap<>();
  private final Map<UUID, TopicView> byId = new HashMap<>();
  private final List<TopicView> sorted;

  /**
   * A topic.
   *
   * @param internal the broker's own: never assigned to a member, never committed to
   * @param isQueue whether it has {@code schedule.topic}, as a topic created as a queue has
   */
  public record TopicView(String name, UUID id, int partitions, boolean internal, boolean isQueue) {
    public TopicView(String name, UUID id, int partitions, boolean internal) {
      this(name, id, partitions, internal, false);
    }

    /** False also for the audit trail, which patterns and share groups leave out. */
    public boolean isOrdinary() {
      return !internal && !Names.isInternal(name);
    }

    public List<PartitionId> partitionIds() {
      return IntStream.range(0, partitions).mapToObj(i -> new PartitionId(id, i)).toList();
    }
  }

  private TopicsView(Collection<TopicView> topics) {
    for (TopicView topic : topics) {
      if (byName.put(topic.name(), topic) != null || byId.put(topic.id(), topic) != null) {
        throw new IllegalArgumentException("two topics " + topic);
      }
    }
    sorted = topics.stream().sorted(Comparator.comparing(TopicView::name)).toList();
  }

  public static TopicsView of(Collection<TopicView> topics) {
    return new TopicsView(topics);
  }

  /** All of them, by name. */
  public List<TopicView> all() {
    return sorted;
  }

  public Optional<TopicView> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public Optional<TopicView> withId(UUID id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** The number of assignable partitions in these topics. */
  public long partitionCount(Set<String> topics) {
    return topics.stream()
        .flatMap(name -> named(name).stream())
        .filter(topic -> !topic.internal())
        .mapToLong(TopicView::partitions)
        .sum();
  }

  /** Whether members can own the partition and commit to it. */
  public boolean hasPartition(PartitionId partition) {
    TopicView topic = byId.get(partition.topicId());
    return topic != null
        && !topic.internal()
        && partition.partition() >= 0
        && partition.partition() < topic.partitions();
  }

  /** The partition of that name and number; empty if members cannot own it. */
  public Optional<PartitionId> partition(String topic, int partition) {
    return named(topic)
        .map(view -> new PartitionId(view.id(), partition))
        .filter(this::hasPartition);
  }

  /** The partition as people call it; by its id if its topic is gone. */
  public String title(PartitionId partition) {
    String name = nameOf(partition);
    return name.isEmpty()
        ? partition.toString()
        : new TopicPartition(name, partition.partition()).toString();
  }

  /** The name behind an id; empty text for a topic that is gone. */
  public String nameOf(PartitionId partition) {
    TopicView topic = byId.get(partition.topicId());
    return topic == null ? "" : topic.name();
  }

  /** Describes what changed, by topic name. */
  static Map<String, String> changes(TopicsView before, TopicsView now) {
    Map<String, String> changes = new TreeMap<>();
    for (TopicView topic : now.all()) {
      Optional<TopicView> was = before.named(topic.name());
      if (was.isEmpty()) {
        changes.put(topic.name(), "topic %s was created".formatted(topic.name()));
      } else if (!was.get().id().equals(topic.id())) {
        changes.put(topic.name(), "topic %s was recreated".formatted(topic.name()));
      } else if (was.get().partitions() != topic.partitions()) {
        changes.put(
            topic.name(),
            "topic %s has %s now"
                .formatted(topic.name(), Counted.of(topic.partitions(), "partition")));
      }
    }
    for (TopicView topic : before.all()) {
      if (now.named(topic.name()).isEmpty()) {
        changes.put(topic.name(), "topic %s was deleted".formatted(topic.name()));
      }
    }
    return changes;
  }

  public boolean isDeleted(PartitionId partition) {
    return !byId.containsKey(partition.topicId());
  }
}
