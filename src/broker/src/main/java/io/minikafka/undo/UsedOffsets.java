package io.minikafka.undo;

import io.minikafka.PartitionId;
import io.minikafka.directory.ResumeOffsets;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.log.recoverypoint.restore.TopicPoints;
import io.minikafka.partition.Partition;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The highest offsets that the topics of one name have used, which a restored topic must not use
 * again. One thread; blocks.
 */
final class UsedOffsets {
  private final Map<UUID, SavedTopic> newest = new HashMap<>();
  private final Map<Integer, Long> ends = new HashMap<>();

  /** Takes the points of the topics with the name, newest first. */
  void add(SavedTopic point) {
    newest.putIfAbsent(point.id(), point);
  }

  void read(TopicPoints history, UncapturedDeletions uncaptured, String name, int partitions)
      throws IOException {
    for (UncapturedDeletions.Named lost : uncaptured.named(name)) {
      for (int i = 0; i < partitions && !newest.containsKey(lost.topic()); i++) {
        ends.merge(i, lost.endOffsets(), Math::max);
      }
    }
    for (SavedTopic topic : newest.values()) {
      Map<PartitionId, Long> saved = history.resumeOffsets(topic.entry());
      // Only their sum is known, so any partition can have had all of them.
      long unsaved = Math.max(0, uncaptured.endOffsets(topic.id()) - topic.endOffsets());
      for (int i = 0; i < partitions; i++) {
        ends.merge(i, saved.getOrDefault(new PartitionId(topic.id(), i), 0L) + unsaved, Math::max);
      }
    }
  }

  /**
   * Call it before the topic is published, while {@code live} takes no appends. Returns the largest
   * gap.
   */
  long store(ResumeOffsets store, List<Partition> restored, Optional<Topic> live)
      throws IOException {
    for (Partition partition : live.map(Topic::partitions).orElse(List.of())) {
      ends.merge(partition.id().partition(), partition.resumeOffset(), Math::max);
    }
    Map<PartitionId, Long> raised = new HashMap<>();
    long largest = 0;
    for (Partition partition : restored) {
      long used = ends.getOrDefault(partition.id().partition(), 0L);
      long gap = used - partition.snapshot().end();
      if (gap > 0) {
        raised.put(partition.id(), used);
        largest = Math.max(largest, gap);
      }
    }
    return store.raise(raised) ? largest : 0;
  }
}
