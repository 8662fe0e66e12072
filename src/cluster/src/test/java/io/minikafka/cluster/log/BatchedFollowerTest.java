package io.minikafka.cluster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.cluster.bucket.BucketStorage;
import io.minikafka.cluster.bucket.SimBucket;
import io.minikafka.cluster.format.LogEntry;
import io.minikafka.cluster.format.Operation.Truncate;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * A standby that follows a leader with 32 objects in flight. Time is counted in round trips: the
 * requests that the standby's own thread sends, one after another.
 */
@NullMarked
class BatchedFollowerTest {
  private static final int WINDOW = SimBucket.LARGEST.objectsInFlight();

  /** As many as in a full object. */
  private static final int ENTRIES_PER_OBJECT = 16;

  /** 500 MB/s with full objects, if a round trip takes 25 ms. */
  private static final int OBJECTS_PER_ROUND_TRIP = 3;

  /** The pause of a standby that has reached the end. */
  private static final int PAUSE_ROUND_TRIPS = 8;

  private final MemoryBucket bucket = new MemoryBucket();
  private final MemoryBucket standbyClient = bucket.newClient().hook((_, _) -> onRequest());
  private final Lifecycle lifecycle = new Lifecycle(_ -> {});
  private final List<Runnable> uploads = new ArrayList<>();
  private final LogEntry.Builder builder = new LogEntry.Builder(0);
  private final Ledgers ledgers;
  private final RootRecord leaderRoot;
  private final RootRecord standbyRoot;
  private final LogFollower follower;
  private LedgerWriter writer;
  private long written;
  private long applied;
  private int roundTrips;
  private boolean isInBackground;
  private boolean isLeaderBusy;

  BatchedFollowerTest() throws IOException {
    BucketStorage leader = SimBucket.direct(bucket, new Random(1), uploads::add, SimBucket.LARGEST);
    ledgers = leader.ledgers();
    leaderRoot = new RootRecord(leader.rootStore(), lifecycle);
    leaderRoot.replace(Root.empty(0));
    writer = addLedger();
    BucketStorage standby =
        SimBucket.direct(standbyClient, new Random(2), this::inBackground, SimBucket.LARGEST);
    standbyRoot = new RootRecord(standby.rootStore(), lifecycle);
    follower =
        new LogFollower(
            standby.ledgers(),
            standbyRoot,
            (_, in, first, count) -> in.read(first, count),
            operation -> assertEquals(new Truncate(1, applied++), operation),
            () -> SimBucket.LARGEST.queuedBytes(/* onBucket= */ true),
            lifecycle);
  }

  @Test
  void theFollowerRepeatedlyReachesTheEndOfABusyLog() throws IOException {
    isLeaderBusy = true;
    for (int i = 0; i < 8; i++) {
      write(PAUSE_ROUND_TRIPS * OBJECTS_PER_ROUND_TRIP);
      long stored = written - (long) WINDOW * ENTRIES_PER_OBJECT;
      // The first poll also opens the ledger, and the second may not know that the log is busy.
      catchUpWithin(i < 2 ? 20 : 5);
      assertTrue(applied >= stored, "it has not applied what was stored when it began");
    }
  }

  @Test
  void refreshesDoNotSlowTheReplayOfAClosedLedger() throws IOException {
    write(100);
    storeAll();
    writer.close();
    writer = addLedger();
    catchUpWithin(14);
    assertEquals(written, applied);
  }

  @Test
  void aTakeoverFindsAWholeWindowAtOnce() throws IOException {
    write(3 * WINDOW);
    storeAll();
    standbyRoot.refresh();
    roundTrips = 0;
    follower.fenceAndFinish();
    assertEquals(written, applied);
    assertTrue(roundTrips <= 6, roundTrips + " round trips");
  }

  @Test
  void theFollowerListsOnlyWhileTheLogIsBusy() throws IOException {
    write(2 * WINDOW);
    storeAll();
    for (int i = 0; i < 20; i++) {
      write(i % 8);
      storeAll();
      catchUpWithin(20);
    }
    assertEquals(written, applied);
    assertEquals(2, standbyClient.requests().requests(Operation.LIST));
  }

  private void catchUpWithin(int maxRoundTrips) throws IOException {
    roundTrips = 0;
    boolean reachedEnd = false;
    while (!reachedEnd) {
      reachedEnd = follower.poll();
      assertTrue(
          roundTrips <= maxRoundTrips, "not at the end after " + roundTrips + " round trips");
    }
  }

  private LedgerWriter addLedger() throws IOException {
    LedgerWriter created = ledgers.create();
    assertTrue(leaderRoot.replace(leaderRoot.current().withLog(created.id())));
    return created;
  }

  /** Leaves a window in flight, so each object's confirmed position lags by that much. */
  private void write(int objects) {
    for (int i = 0; i < objects; i++) {
      if (uploads.size() == WINDOW) {
        uploads.removeFirst().run();
      }
      for (int entry = 0; entry < ENTRIES_PER_OBJECT; entry++) {
        builder.add(new Truncate(1, written++));
        var _ = writer.append(builder.take());
      }
      writer.flush();
    }
  }

  private void storeAll() {
    while (!uploads.isEmpty()) {
      uploads.removeFirst().run();
    }
  }

  private void inBackground(Runnable request) {
    isInBackground = true;
    request.run();
    isInBackground = false;
  }

  private Fault onRequest() {
    if (!isInBackground) {
      roundTrips++;
      write(isLeaderBusy ? OBJECTS_PER_ROUND_TRIP : 0);
    }
    return Fault.NONE;
  }
}
