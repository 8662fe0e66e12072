package io.minikafka.broker.share;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.StillCoordinator;
import io.minikafka.partition.HandExecutor;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShareWatchesTest {
  private final HandExecutor worker = new HandExecutor();
  private final Coordinator coordinator = StillCoordinator.make(worker);
  private final ShareWatches watches = new ShareWatches();
  private final List<PartitionId> partitions =
      IntStream.range(0, 200).mapToObj(i -> new PartitionId(new UUID(1, 1), i)).toList();

  /** A full mailbox would refuse the heartbeats and commits of every group. */
  @Test
  void appendsToManyPartitionsQueueOneEventForEachGroup() {
    for (int group = 0; group < 100; group++) {
      watches.add(coordinator, "g" + group, partitions.getFirst().topicId());
    }
    for (int round = 0; round < 2; round++) {
      partitions.forEach(watches::wake);
      assertEquals(100, coordinator.mailboxDepth());
      worker.runAll();
      assertEquals(0, coordinator.mailboxDepth());
    }
  }
}
