package io.minikafka.broker.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.data.StalePositions.Commit;
import io.minikafka.broker.data.StalePositions.Verdict;
import io.minikafka.directory.EpochStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StalePositionsTest extends StalePositionsRig {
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
    assertFalse(commits(6), "its other commits stay fenced");
    positions.onCommitLookup(connect(), "app", "other", id, 7);
    assertEquals(Verdict.STALE, fetch(connect(), 7));
    positions.onCommitLookup(connect(), "app", "g", id, 7);
    assertEquals(Verdict.VALID, fetch(connect(), 7));
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptedResetContinuesAfterTheCheck(Interruption cause) throws IOException {
    Session slow = refuseAndWaitTwoMinutes();
    timers.advanceMs(WATCH_MS);
    assertEquals(3, logEnd(reconnect(slow, cause)));
  }

  @Test
  void aResetOutlastsTheEndOfTheCheckWithoutAConnection() throws IOException {
    refuseAndWaitTwoMinutes().close();
    timers.advanceMs(WATCH_MS - 1);
    assertFalse(positions.isWatching());
    assertEquals(3, logEnd(connect()));
  }

  @Test
  void aLookupThatIsLostInAStopIsRepeatedBesideAnotherReader() throws IOException {
    Session next = reconnect(refuseAndWaitTwoMinutes(), Interruption.RECONNECT);
    assertEquals(3, logEnd(next));
    assertEquals(Verdict.VALID, fetch(connect(), 0));
    assertEquals(3, logEnd(reconnect(next, Interruption.RESTART)));
  }

  @Test
  void aRefusedSeekLeavesNothingBehind() throws IOException {
    refuseAndWaitTwoMinutes().close();
    timers.advanceMs(2 * WATCH_MS);
    assertEquals(List.of(), open().recentLosses().positions());
    assertEquals(13, logEnd(connect()));
    assertEquals(Verdict.VALID, fetch(connect(), 7));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnfinishedResetShowsTheRealEndButCannotContinueThere(boolean oneConnection)
      throws IOException {
    Session refused = refuseAndWaitTwoMinutes();
    Session lookups = oneConnection ? refused : connect();
    timers.advanceMs(2 * WATCH_MS);
    assertEquals(13, logEnd(lookups));
    assertEquals(Verdict.STALE, fetch(refused, 13));
    assertEquals(3, logEnd(lookups));
    assertEquals(Verdict.VALID, fetch(refused, 3));
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptionDoesNotReviveAnExpiredReset(Interruption cause) throws IOException {
    Session former = refuseAndWaitTwoMinutes();
    timers.advanceMs(2 * WATCH_MS);
    assertEquals(13, logEnd(reconnect(former, cause)));
  }

  @Test
  void aRefusedMemberRegainsThePartitionAtItsCommit() throws IOException {
    Session former = refuseAndWaitTwoMinutes();
    timers.advanceMs(2 * WATCH_MS);
    lookUpAsMember(13);
    assertEquals(13, logEnd(former));
    assertEquals(Verdict.VALID, fetch(former, 13));
  }

  private Session refuseAndWaitTwoMinutes() throws IOException {
    broker.epochs.startWithLoss(reuse, () -> {});
    Session session = connect();
    assertEquals(Verdict.STALE, fetch(session, 7));
    timers.advanceMs(Duration.ofMinutes(2).toMillis());
    return session;
  }

  private void assertWatchesForTenMinutes(StalePositions positions) throws IOException {
    timers.advanceMs(WATCH_MS - 1);
    assertTrue(positions.isWatching());
    timers.advanceMs(1);
    assertFalse(positions.isWatching());
    assertTrue(open().recentLosses().isEmpty());
  }
}
