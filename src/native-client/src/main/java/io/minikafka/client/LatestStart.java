package io.minikafka.client;

import io.minikafka.PartitionId;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.protocol.OffsetFetch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides where a member with {@link ResetPolicy#LATEST} starts in a partition without a committed
 * offset. The policy should skip only what was written before the group began. A partition that was
 * added later therefore does not start at its end. After a lost session, the member reuses its
 * earlier start offset, instead of skipping to the new end.
 *
 * <p>Thread-safe.
 */
final class LatestStart {
  /**
   * A topic's partitions numbered {@code first} or higher were added after the group began. The
   * ListOffsets {@code query} finds their start offsets.
   */
  private record Added(int first, long query) {}

  private static final Added NEW_TOPIC = new Added(0, ListOffsets.START);

  private final GroupSettings group;
  private final int timeoutMs;
  private final Map<UUID, Added> topics = new ConcurrentHashMap<>();
  private final Map<PartitionId, Long> firstPositions = new ConcurrentHashMap<>();

  LatestStart(GroupSettings group, int timeoutMs) {
    this.group = group;
    this.timeoutMs = timeoutMs;
  }

  /**
   * Fetches the group's commits to infer which partitions were added after the group began. This
   * must run before the join. Otherwise, members that started together with this one might already
   * have committed, and a new group would look as if it had run before.
   */
  CompletableFuture<List<TopicInfo>> subscribe(
      Session session, List<TopicInfo> existing, boolean pattern) {
    OffsetFetch.Request all = new OffsetFetch.Request(group.group(), List.of());
    return session
        .connection()
        .call(OffsetFetch.V1, all, timeoutMs)
        .answer()
        .thenApply(response -> {
          learn(existing, response.answers(), pattern);
          return existing;
        });
  }

  private void learn(List<TopicInfo> existing, List<OffsetFetch.Answer> commits, boolean pattern) {
    Set<UUID> subscribed = Set.copyOf(existing.stream().map(TopicInfo::id).toList());
    Map<UUID, Integer> known = new HashMap<>();
    long oldestCommitMs = Long.MAX_VALUE;
    for (OffsetFetch.Answer commit : commits) {
      if (subscribed.contains(commit.topic())) {
        known.merge(commit.topic(), commit.partition() + 1, Math::max);
        oldestCommitMs = Math.min(oldestCommitMs, commit.commitTime());
      }
    }
    // Auto-commit covers every partition, so a partition numbered above all committed ones is new
    // and is read from its start. With manual commits, it may instead be old and idle. To avoid
    // replaying its history, reading then starts at the time of the oldest commit.
    long query = group.autoCommit() ? ListOffsets.START : oldestCommitMs;
    topics.keySet().retainAll(subscribed);
    firstPositions.keySet().removeIf(id -> !subscribed.contains(id.topicId()));
    for (TopicInfo topic : existing) {
      boolean resumed = pattern ? !known.isEmpty() : known.containsKey(topic.id());
      int first = resumed ? known.getOrDefault(topic.id(), 0) : topic.partitions();
      topics.putIfAbsent(
          topic.id(), new Added(first, first < topic.partitions() ? query : ListOffsets.START));
    }
  }

  /** The ListOffsets query for the start of a partition. */
  long query(PartitionId id) {
    Added added = topics.getOrDefault(id.topicId(), NEW_TOPIC);
    return id.partition() < added.first() ? ListOffsets.HIGH_WATERMARK : added.query();
  }

  /**
   * Records a start offset, and returns the lowest one that this member has had for the partition.
   */
  long firstPosition(PartitionId id, long offset) {
    return firstPositions.merge(id, offset, Math::min);
  }
}
