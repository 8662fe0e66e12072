package io.minikafka.undo;

import io.minikafka.PartitionId;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.partition.Partition;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Starts the leader epoch of a restored topic. Kafka consumers keep their positions by topic name,
 * so a position can come from any topic that has had the name since the recovery point.
 *
 * @param points all recovery points of topics with the name of {@code point}
 */
record RestoredEpochs(BucketTopicHistory.Engine engine, SavedTopic point, List<SavedTopic> points) {
  /** Call it before the topic is published, while {@code live} takes no appends. Blocks. */
  void start(String name, List<Partition> restored, Optional<Topic> live) throws IOException {
    if (live.isEmpty() && !name.equals(point.name())) {
      return;
    }
    EpochStore store = engine.logs().epochs();
    Optional<Topic> successor = live.filter(topic -> !topic.id().equals(point.id()));
    boolean hadDeletedSuccessor = hadDeletedSuccessor(successor.map(Topic::id).orElse(point.id()));
    List<UUID> earlierIds = List.of(point.id(), live.map(Topic::id).orElse(point.id()));
    Map<PartitionId, EpochStore.Reuse> reused = new HashMap<>();
    for (Partition partition : restored) {
      int number = partition.id().partition();
      long end = partition.snapshot().end();
      boolean unrelated =
          hadDeletedSuccessor
              || successor
                  .flatMap(topic -> topic.partition(number))
                  .filter(one -> one.snapshot().end() > 0)
                  .isPresent();
      // The original may have been truncated since. Opening the copy has raised its log epoch by
      // one.
      long shared =
          store
              .epochs()
              .endOfLogEpoch(new PartitionId(point.id(), number), partition.snapshot().epoch() - 1);
      // A consumer may not have noticed an earlier loss yet.
      for (UUID topic : earlierIds) {
        shared =
            Math.min(
                shared,
                store.recentLoss(new PartitionId(topic, number)).map(Loss::from).orElse(end));
      }
      // Native consumers notice the new topic ID.
      reused.put(
          partition.id(), new EpochStore.Reuse(unrelated ? 0 : Math.min(shared, end), end, 0));
    }
    // First, because the members are stored with the loss.
    engine.coordinator().expectRemoval(Set.of(name)).join();
    store.startWithTopicRestore(name, restored.getFirst().id().topicId(), earlierIds, reused);
  }

  private boolean hadDeletedSuccessor(UUID liveId) {
    return points.stream()
        .filter(later -> later.timeMs() > point.timeMs() && later.endOffsets() > 0)
        .anyMatch(later -> !later.id().equals(point.id()) && !later.id().equals(liveId));
  }
}
