package io.minikafka.undo;

import io.minikafka.PartitionId;
import io.minikafka.directory.EpochStore;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.partition.Partition;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Starts the leader epoch of a restored topic. Kafka consumers keep their positions by topic name,
 * so a position can come from any topic that has had the name since the recovery point.
 *
 * @param points all recovery points of topics with the name of {@code point}
 */
record RestoredEpochs(BucketTopicHistory.Engine engine, SavedTopic point, List<SavedTopic> points) {
  /**
   * Call it before the topic is published, while {@code live} takes no appends. Blocks.
   *
   * @return whether consumers can have positions in an unrelated topic
   */
  boolean start(String name, List<Partition> restored, Optional<Topic> live) throws IOException {
    if (live.isEmpty() && !name.equals(point.name())) {
      return false;
    }
    EpochStore store = engine.logs().epochs();
    Optional<Topic> successor = successor(live);
    boolean hadDeletedSuccessor = hadDeletedSuccessor(successor.map(Topic::id).orElse(point.id()));
    Map<PartitionId, EpochStore.Loss> losses = new HashMap<>();
    boolean anyUnrelated = false;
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
      // Native consumers notice the new topic ID.
      losses.put(partition.id(), new EpochStore.Loss(unrelated ? 0 : Math.min(shared, end), 0));
      anyUnrelated |= unrelated;
    }
    store.startWithLoss(losses, () -> {});
    return anyUnrelated;
  }

  /** The live topic, unless it is the one that the point has saved. */
  Optional<Topic> successor(Optional<Topic> live) {
    return live.filter(topic -> !topic.id().equals(point.id()));
  }

  private boolean hadDeletedSuccessor(UUID liveId) {
    return points.stream()
        .filter(later -> later.timeMs() > point.timeMs() && later.endOffsets() > 0)
        .anyMatch(later -> !later.id().equals(point.id()) && !later.id().equals(liveId));
  }
}
