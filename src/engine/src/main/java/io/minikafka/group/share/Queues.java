package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Groups;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The share groups at one moment, for reading between two events.
 *
 * @param logs must not block. It returns empty if the partition cannot be read.
 */
public record Queues(
    Groups groups, Function<PartitionId, Optional<JobLog>> logs, long nowMs, long wallMs) {
  /** Empty unless there is a share group of that name. */
  public Optional<QueueView> find(String name) {
    return groups.find(name, ShareGroup.class).map(this::view);
  }

  /** Sorted by name. */
  public Stream<QueueView> all() {
    return groups.findAll(ShareGroup.class).map(this::view);
  }

  /** Whether any share group runs the topic's jobs in order. */
  public boolean isOrdered(String topic) {
    return groups
        .findAll(ShareGroup.class)
        .anyMatch(group -> group.config().shareOrdered() && group.topicNames().contains(topic));
  }

  private QueueView view(ShareGroup group) {
    return new QueueView(group, logs, nowMs, wallMs);
  }
}
