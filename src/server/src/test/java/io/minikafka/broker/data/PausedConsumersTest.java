package io.minikafka.broker.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.Entries;
import io.minikafka.broker.data.StalePositions.Verdict;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Position;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PausedConsumersTest extends StalePositionsRig {
  @Test
  void aConsumerThatIsPausedThroughoutTheCheckStillResets() throws IOException {
    Session paused = pauseThroughoutTheCheck();
    assertFalse(commits(5));
    Session other = readTo(6);
    assertEquals(Verdict.VALID, fetch(other, 7), "a new connection may seek");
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
    lookUpAsMember(7);
    assertEquals(Verdict.VALID, fetch(former, 7));
  }

  @ParameterizedTest
  @EnumSource
  void aStaleOffsetOutlastsEachInterruptionUntilTheReset(Interruption cause) throws IOException {
    Session session = reconnect(pauseThroughoutTheCheck(), cause);
    timers.advanceMs(3 * WATCH_MS);
    assertFalse(positions.isWatching());
    assertFalse(commits(7));
    assertEquals(13, logEnd(session));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertEquals(Verdict.STALE, fetch(session, 7));
      assertTrue(positions.storeResets().join());
      session = reconnect(session, cause);
    }
    assertEquals(3, logEnd(session));
    assertEquals(Verdict.STALE, fetch(session, 7));
    assertEquals(Verdict.VALID, fetch(session, 3));

    assertTrue(commits(7));
    assertEquals(Verdict.VALID, fetch(connect(), 7));
    timers.advanceMs(2 * WATCH_MS);
    assertEquals(List.of(), open().recentLosses().positions());
  }

  @Test
  void aConsumerResetsIfTheBrokerHasNotNoticedItsDisconnect() throws IOException {
    pauseThroughoutTheCheck();
    assertEquals(Verdict.STALE, fetch(connect(), 7));
  }

  @Test
  void aRefusedSeekDoesNotRaiseAStaleOffset() throws IOException {
    Session session = readTo(7);
    loseRecords();
    assertEquals(Verdict.STALE, fetch(session, 11));
    session.close();
    timers.advanceMs(WATCH_MS);
    assertEquals(Verdict.VALID, fetch(connect(), 11));
    assertEquals(Verdict.STALE, fetch(connect(), 7));
  }

  @Test
  void aRollbackForgetsTheStaleOffsets() throws IOException {
    pauseThroughoutTheCheck();
    assertFalse(open().recentLosses().isSettled());
    open().forgetAll();
    assertTrue(open().recentLosses().isSettled());
  }

  @Test
  void theOldestDisconnectedConsumerIsForgottenAtTheLimit() {
    var all = new DisconnectedConsumers();
    for (int i = 0; i <= DisconnectedConsumers.MAX_OFFSETS; i++) {
      all.add(new Position(Kind.PAUSED, new Client("::1", i / 2), id, 1, i, 0));
    }
    assertEquals(DisconnectedConsumers.MAX_OFFSETS, all.all().size());
    assertEquals(1, all.all().getFirst().offset());
  }

  @Test
  void eachDisconnectedConsumerOfAClientIdResets() throws IOException {
    List<Session> consumers = List.of(readTo(7), readTo(7), readTo(9));
    loseRecords();
    consumers.forEach(Session::close);
    timers.advanceMs(WATCH_MS);
    assertEquals(Verdict.VALID, fetch(connect(), 10));
    for (long offset : List.of(7L, 9L, 7L)) {
      Session next = connect();
      assertEquals(Verdict.FENCED, fetchInEpoch(next, offset, 0));
      assertEquals(Verdict.STALE, fetch(next, offset));
      assertEquals(Verdict.VALID, fetch(next, 3));
    }
    assertEquals(Verdict.VALID, fetch(connect(), 7));
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 5})
  void aValidReaderWithTheSameIdContinuesAfterARestart(long offset) throws IOException {
    Session paused = pauseThroughoutTheCheck();
    readTo(offset).close();
    Session next = reconnect(paused, Interruption.RESTART);
    assertEquals(Verdict.VALID, fetch(connect(), offset));
    assertEquals(Verdict.STALE, fetch(next, 6), "it had prefetched the rest");
  }

  @Test
  void aRestartedConsumerStartsAtItsCommit() throws IOException {
    pauseThroughoutTheCheck().close();
    positions.onCommitLookup(connect(), "app", "g", id, 5);
    Session successor = readTo(5);
    assertEquals(Verdict.VALID, fetch(successor, 7));
    assertTrue(commits(7));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5})
  void aNeighborWithTheSameIdDoesNotEraseTheStaleOffset(long start) throws IOException {
    Session neighbor = reconnect(pauseThroughoutTheCheck(), Interruption.CRASH);
    assertEquals(start == 0 ? Verdict.VALID : Verdict.STALE, fetch(neighbor, start));
    assertEquals(Verdict.VALID, fetch(neighbor, 3));
    readTo(6);

    Session paused = reconnect(neighbor, Interruption.RESTART);
    assertEquals(Verdict.STALE, fetch(paused, 7));
    paused = reconnect(paused, Interruption.RECONNECT);
    assertEquals(Verdict.STALE, fetch(paused, 7));
    assertEquals(3, logEnd(paused));
    assertEquals(Verdict.VALID, fetch(paused, 3));
    readTo(7);
  }

  @Test
  void aRefusedIncrementalFetchAtTheRealEndIsAlsoRefusedInFull() throws IOException {
    Session session = pauseThroughoutTheCheck();
    assertEquals(Verdict.STALE, fetch(session, 7));
    timers.advanceMs(2 * WATCH_MS);
    assertEquals(13, logEnd(session));
    assertEquals(Verdict.STALE, fetch(session, 13));
    assertEquals(Verdict.STALE, fetch(session, 13));
  }

  @Test
  void aLaterLossDoesNotAdmitAStaleCommitBelowIt() throws IOException {
    Session session = pauseThroughoutTheCheck();
    broker.epochs.startWithLoss(Map.of(id, new EpochStore.Reuse(6, 6, 0)), () -> {});
    session.close();
    assertFalse(commits(5));
  }

  @Test
  void aConsumerThatOnlyALaterCrashHasFencedIsNotStale() throws IOException {
    loseRecords();
    broker.epochs.startAfterCrash(Map.of(id, new EpochStore.Reuse(13, 13, 0)));
    Session session = connect();
    positions.onApiVersions(session, "app", "apache-kafka-java", 50);
    assertEquals(Verdict.FENCED, fetchInEpoch(session, 13, 1));
    assertEquals(Verdict.VALID, fetchInEpoch(session, 13, 2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLagCheckDoesNotAdmitAConsumerThatHasPrefetched(boolean reconnects) throws IOException {
    Session session = readTo(7);
    loseRecords();
    assertRefusedAfterALagCheck(reconnects ? reconnect(session, Interruption.CRASH) : session);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLagCheckDoesNotAdmitAConsumerBeyondTheLimit(boolean reconnects) throws IOException {
    Session wide = connect();
    for (int i = 1; i <= FetchConnections.MAX_OFFSETS; i++) {
      positions.setNextOffset(wide, target.topic(), i, 0);
    }
    aLagCheckDoesNotAdmitAConsumerThatHasPrefetched(reconnects);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStaleOffsetOutlastsATopicRestoreAndItsCheck(boolean reconnects) throws Exception {
    Session session = pauseThroughoutTheCheck();
    if (reconnects) {
      session = reconnect(session, Interruption.RECONNECT);
    }
    assertResetsAfterATopicRestore(session, "copy");
  }

  @Test
  void aStaleOffsetOutlastsADeletionDuringTheCheck() throws Exception {
    Session session = readTo(7);
    loseRecords();
    broker.delete("t");
    timers.advanceMs(WATCH_MS);
    assertResetsAfterATopicRestore(session, "t");
  }

  private void assertResetsAfterATopicRestore(Session session, String name) throws Exception {
    Topic copy = broker.create(name, 1);
    for (int i = 0; i < 13; i++) {
      Entries.append(copy.partitions().getFirst(), Entries.batch("x"));
    }
    target = new Locator.Target(copy, copy.partitions().getFirst());
    broker.epochs.startWithTopicRestore(
        name,
        copy.id(),
        List.of(id.topicId()),
        Map.of(target.partition().id(), new EpochStore.Reuse(13, 13, 0)));
    timers.advanceMs(WATCH_MS);
    assertEquals(Verdict.STALE, fetch(session, 7));
    assertEquals(3, logEnd(session));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 10})
  void theLowerOfTwoLossesApplies(long second) throws IOException {
    Session connected = readTo(7);
    pauseThroughoutTheCheck().close();
    broker.epochs.startWithLoss(Map.of(id, new EpochStore.Reuse(second, second, 0)), () -> {});
    timers.advanceMs(WATCH_MS);
    for (Session session : List.of(connected, connect())) {
      assertEquals(Verdict.STALE, fetch(session, 7));
      assertEquals(Math.min(3, second), logEnd(session));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusedConsumerMayContinueAtATimeOrCommit(boolean atCommit) throws IOException {
    Session session = pauseThroughoutTheCheck();
    assertEquals(Verdict.STALE, fetch(session, 7));
    if (atCommit) {
      positions.onCommitLookup(connect(), "app", "other", id, 7);
      assertEquals(Verdict.STALE, fetch(session, 7));
      positions.onCommitLookup(connect(), "app", "g", id, 5);
    } else {
      positions.onListed(session, "app", target.partition(), 5, /* isLatest= */ false);
    }
    assertEquals(Verdict.VALID, fetch(session, 5));
  }

  @Test
  void aResetEndsAtTheLogStartIfThatIsLater() throws Exception {
    Session session = pauseThroughoutTheCheck();
    target.partition().flush().join();
    target.partition().trimTo(5);
    assertEquals(Verdict.STALE, fetch(session, 7));
    assertEquals(5, logEnd(session));
    assertEquals(Verdict.VALID, fetch(session, 5));
  }

  private void assertRefusedAfterALagCheck(Session session) {
    assertEquals(
        5, positions.onListed(session, "app", target.partition(), 5, /* isLatest= */ true));
    assertEquals(Verdict.STALE, fetch(session, 5));
    assertEquals(3, logEnd(session));
  }

  private Verdict fetchInEpoch(Session session, long offset, int epoch) {
    positions.beginFetch(session, "app");
    return positions.checkFetch(session, "app", target, offset, epoch);
  }

  private Session pauseThroughoutTheCheck() throws IOException {
    Session session = readTo(7);
    loseRecords();
    timers.advanceMs(WATCH_MS);
    assertFalse(positions.isWatching());
    return session;
  }

  private Session readTo(long offset) {
    Session session = connect();
    assertEquals(Verdict.VALID, fetch(session, offset));
    positions.setNextOffset(session, target.topic(), 0, offset);
    return session;
  }

  private void loseRecords() throws IOException {
    broker.epochs.startWithLoss(reuse, () -> {});
  }
}
