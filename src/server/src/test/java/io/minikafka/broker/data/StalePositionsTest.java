package io.minikafka.broker.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.broker.Entries;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.data.StalePositions.Commit;
import io.minikafka.broker.data.StalePositions.Verdict;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.RecentLosses;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StalePositionsTest {
  private static final long WATCH_MS = StalePositions.WATCH_TIME.toMillis();

  private final HandTimers timers = new HandTimers();
  private TestBroker broker;
  private StalePositions positions;
  private Locator.Target target;
  private PartitionId id;
  private Map<PartitionId, EpochStore.Reuse> reuse;
  private int connections;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    var limits = new BrokerLimits(1 << 20, 1 << 20, 60_000, 10, 1_000);
    broker =
        new TestBroker(
            directory,
            FlushPolicy.NONE,
            limits,
            timers,
            Runnable::run,
            new HeapPool(),
            EngineObserver.NONE);
    positions = broker.data.positions();
    Topic topic = broker.create("t", 1);
    target = new Locator.Target(topic, topic.partitions().getFirst());
    id = target.partition().id();
    reuse = Map.of(id, new EpochStore.Reuse(3, 3, 0));
    for (int i = 0; i < 13; i++) {
      Entries.append(target.partition(), Entries.batch("x"));
    }
  }

  @AfterEach
  void stop() throws Exception {
    broker.close();
  }

  @Test
  void theCheckEndsForGoodTenMinutesAfterTheLastLoss() throws IOException {
    broker.epochs.startWithLoss(reuse, () -> {});
    timers.advanceMs(WATCH_MS - 1);
    broker.epochs.startWithLoss(reuse, () -> {});
    assertWatchesForTenMinutes(positions);
  }

  @Test
  void downtimeAndRecoveryDoNotCount() throws IOException {
    open().startWithLoss(reuse, () -> {});
    EpochStore restarted = open();
    timers.advanceMs(2 * WATCH_MS);
    assertWatchesForTenMinutes(
        new StalePositions(restarted, broker.data.locator(), timers, Runnable::run));
  }

  @Test
  void storingPositionsDoesNotProlongTheCheck() throws IOException {
    broker.epochs.startWithLoss(reuse, () -> {});
    positions.onDeletedCommit("g", id);
    assertTrue(positions.storeResets().join());
    assertFalse(open().recentLosses().positions().isEmpty());
    assertWatchesForTenMinutes(positions);
    timers.advanceMs(WATCH_MS);
    assertTrue(open().recentLosses().positions().isEmpty());
  }

  @Test
  void aResetThatCannotBeStoredProlongsTheCheck() throws IOException {
    broker.stores.full = true;
    broker.epochs.startAfterCrash(reuse);
    broker.epochs.confirmLoss(reuse);
    assertFalse(positions.storeResets().join());
    broker.stores.full = false;
    timers.advanceMs(WATCH_MS);
    assertTrue(open().recentLoss(id).isPresent());
    assertTrue(broker.stores.meta().read(EpochStore.NAME).isPresent());
    assertWatchesForTenMinutes(positions);
  }

  @Test
  void aConsumerThatIsPausedThroughoutTheCheckStillResets() throws IOException {
    Session paused = pauseThroughoutTheCheck();
    assertFalse(commits(5));
    assertEquals(Verdict.VALID, fetch(connect(), 7), "a new connection may seek");
    assertTrue(commits(5));
    assertFalse(commits(7));
    assertTrue(commits(8));
    assertEquals(13, logEnd(paused));
    positions.onCommitLookup(paused, "app", "other", id, 7);

    assertEquals(Verdict.STALE, fetch(paused, 5), "it had prefetched the rest");
    assertEquals(Verdict.STALE, fetch(paused, 7));
    assertEquals(3, logEnd(paused));
    assertEquals(Verdict.VALID, fetch(paused, 3));
    assertEquals(Verdict.VALID, fetch(paused, 7));
    assertEquals(13, logEnd(paused));
    assertTrue(commits(7));
  }

  @Test
  void aMemberThatRegainsAPartitionAfterTheCheckResumesAtItsCommit() throws IOException {
    Session former = pauseThroughoutTheCheck();
    Session toCoordinator = connect();
    toCoordinator.positions().identity().onMemberRequest("g");
    positions.onCommitLookup(toCoordinator, "app", "g", id, 7);
    assertEquals(Verdict.VALID, fetch(former, 7));
  }

  @Test
  void aSlowResetOutlastsALagCheckAndTheEndOfTheCheck() throws IOException {
    Session slow = refuseAndWaitTwoMinutes();
    assertEquals(3, logEnd(slow));
    timers.advanceMs(WATCH_MS);
    assertEquals(3, logEnd(slow));
  }

  @Test
  void aSlowResetOutlastsAReconnect() throws IOException {
    refuseAndWaitTwoMinutes().close();
    assertEquals(3, logEnd(connect()));
  }

  @Test
  void aResetBeyondTheLimitContinuesAfterARestart() throws IOException {
    refuseAndWaitTwoMinutes().close();
    for (int i = 0; i < PendingResets.MAX_PENDING; i++) {
      positions.onDeletedCommit("g" + i, id);
    }
    positions.stop().join();
    positions = new StalePositions(open(), broker.data.locator(), timers, Runnable::run);
    assertEquals(3, logEnd(connect()));
  }

  @Test
  void aConsumerThatHasCommittedInTheNewEpochRestartsAtItsFormerStaleOffset() throws IOException {
    refuseAndWaitTwoMinutes();
    Session toCoordinator = connect();
    positions.onApiVersions(toCoordinator, "app", "librdkafka", 50);
    var commit =
        new Commit("g", target, 7, positions.epochs().current(id), /* transactional= */ false);
    assertTrue(positions.acceptsCommit(toCoordinator, "app", commit));
    positions.onCommitLookup(connect(), "app", "g", id, 7);
    assertEquals(Verdict.VALID, fetch(connect(), 7));
  }

  private Session pauseThroughoutTheCheck() throws IOException {
    Session session = connect();
    assertEquals(Verdict.VALID, fetch(session, 7));
    positions.setNextOffset(session, target.topic(), 0, 7);
    broker.epochs.startWithLoss(reuse, () -> {});
    timers.advanceMs(WATCH_MS);
    assertFalse(positions.isWatching());
    return session;
  }

  private Session refuseAndWaitTwoMinutes() throws IOException {
    broker.epochs.startWithLoss(reuse, () -> {});
    Session session = connect();
    assertEquals(Verdict.STALE, fetch(session, 7));
    timers.advanceMs(Duration.ofMinutes(2).toMillis());
    return session;
  }

  private Session connect() {
    return broker.data.open(TestBroker.caller(++connections), new HandPeer());
  }

  private Verdict fetch(Session session, long offset) {
    positions.beginFetch(session, "app");
    return positions.checkFetch(session, "app", target, offset, LeaderEpochs.UNKNOWN);
  }

  private long logEnd(Session session) {
    return positions.onListed(session, "app", target.partition(), 13, /* isLatest= */ true);
  }

  private boolean commits(long offset) {
    var commit = new Commit("g", target, offset, LeaderEpochs.UNKNOWN, /* transactional= */ false);
    return positions.acceptsCommit(connect(), "app", commit);
  }

  private void assertWatchesForTenMinutes(StalePositions positions) throws IOException {
    timers.advanceMs(WATCH_MS - 1);
    assertTrue(positions.isWatching());
    timers.advanceMs(1);
    assertFalse(positions.isWatching());
    assertTrue(open().recentLosses().isEmpty());
  }

  private EpochStore open() throws IOException {
    MetaStore meta = broker.stores.meta();
    return new EpochStore(
        meta,
        LeaderEpochs.INITIAL,
        Optional.empty(),
        meta.read(RecentLosses.NAME).map(MetaStore.Versioned::value),
        timers::nanoTime);
  }
}
