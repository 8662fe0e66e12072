package io.minikafka.broker.data;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StaleOffsetsTest {
  private static final Client CLIENT = new Client("::1", 1);
  private static final Client NEIGHBOR = new Client("::1", 2);
  private static final PartitionId ID = new PartitionId(new UUID(7, 8), 0);

  private final StaleOffsets stale = new StaleOffsets();

  @Test
  void anOffsetBeyondTheLimitCountsAfterARestartUntilTheCheckEnds() {
    for (int i = 1; i <= StaleOffsets.MAX_OFFSETS; i++) {
      stale.add(StaleOffsets.position(CLIENT, new PartitionId(ID.topicId(), i), 1));
    }
    stale.add(StaleOffsets.position(CLIENT, ID, 7));
    List<Position> stored = new ArrayList<>();
    stale.saveTo(stored);
    var restarted = new StaleOffsets();
    stored.forEach(restarted::add);

    assertTrue(restarted.hasReached(CLIENT, ID, 7));
    assertFalse(restarted.hasReached(CLIENT, ID, 8));
    restarted.clear();
    assertFalse(restarted.hasReached(CLIENT, ID, 7));
  }

  @Test
  void anOffsetOfAnUnknownPartitionCountsOnlyForItsClientAndHost() {
    stale.add(StaleOffsets.position(CLIENT, Position.ANY_PARTITION, 7));

    assertTrue(stale.hasReached(CLIENT, ID, 7));
    assertTrue(stale.hasReached(CLIENT.wholeHost(), ID, 7));
    assertTrue(stale.anotherHasReached(NEIGHBOR, ID, 7));
    assertFalse(stale.anotherHasReached(CLIENT, ID, 7));
    assertFalse(stale.hasReached(NEIGHBOR, ID, 7));
    assertFalse(stale.hasReached(new Client("::2", 1), ID, 7));
  }
}
