package io.minikafka.broker.data;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.RecentLosses;
import io.minikafka.partition.FakeStores;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StalePositionsTest {
  private static final Map<PartitionId, EpochStore.Reuse> REUSE =
      Map.of(new PartitionId(new UUID(7, 8), 0), new EpochStore.Reuse(3, 3, 0));
  private static final long WATCH_MS = StalePositions.WATCH_TIME.toMillis();

  private final MetaStore meta = new FakeStores().meta();
  private final HandTimers timers = new HandTimers();

  @Test
  void theCheckEndsForGoodTenMinutesAfterTheLastLoss() throws IOException {
    EpochStore store = open();
    var positions = new StalePositions(store, timers, Runnable::run);
    store.startAfterLoss(REUSE);
    timers.advanceMs(WATCH_MS - 1);
    store.startAfterLoss(REUSE);
    assertWatchesForTenMinutes(positions);
  }

  @Test
  void downtimeAndRecoveryDoNotCount() throws IOException {
    open().startAfterLoss(REUSE);
    EpochStore restarted = open();
    timers.advanceMs(2 * WATCH_MS);
    assertWatchesForTenMinutes(new StalePositions(restarted, timers, Runnable::run));
  }

  @Test
  void storingPositionsDoesNotProlongTheCheck() throws IOException {
    EpochStore store = open();
    var positions = new StalePositions(store, timers, Runnable::run);
    store.startAfterLoss(REUSE);
    REUSE.keySet().forEach(id -> positions.onDeletedCommit("g", id));
    positions.storeResets().join();
    assertFalse(open().recentLosses().positions().isEmpty());
    assertWatchesForTenMinutes(positions);
    timers.advanceMs(WATCH_MS);
    assertTrue(open().recentLosses().positions().isEmpty());
  }

  private void assertWatchesForTenMinutes(StalePositions positions) throws IOException {
    timers.advanceMs(WATCH_MS - 1);
    assertTrue(positions.isWatching());
    timers.advanceMs(1);
    assertFalse(positions.isWatching());
    assertTrue(open().recentLosses().isEmpty());
  }

  private EpochStore open() throws IOException {
    return new EpochStore(
        meta,
        LeaderEpochs.INITIAL,
        Optional.empty(),
        meta.read(RecentLosses.NAME).map(MetaStore.Versioned::value),
        timers::nanoTime);
  }
}
