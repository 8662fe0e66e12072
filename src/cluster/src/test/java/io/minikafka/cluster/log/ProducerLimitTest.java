package io.minikafka.cluster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.TestBrokers;
import io.minikafka.sim.SimClock;
import io.minikafka.time.TransferRate;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Producers that always fill their limit, on a bucket that confirms it in one round trip. */
class ProducerLimitTest {
  private static final long MIB = 1 << 20;
  private static final long MB = 1_000_000;
  private static final int ROUND_TRIP_MS = 150;
  private static final BrokerStatus LEADER = TestBrokers.status("a", Role.LEADER, 0);

  /** Six seconds, for the standby's registration and the leader's check. */
  private static final int REPORT_ROUND_TRIPS = 40;

  private final SimClock clock = new SimClock();
  private long confirmed;
  private long backlogBytes = Long.MAX_VALUE;
  private long maxBytes = 64 * MIB;
  private final ProducerLimit limit =
      new ProducerLimit(
          8 * MIB,
          () -> backlogBytes,
          () -> maxBytes,
          TransferRate.ofBucket(),
          () -> confirmed,
          clock);

  private void roundTrip(long linkBytesPerSecond) {
    long bytes = Math.max(0, limit.bytes());
    clock.advance(Math.max(ROUND_TRIP_MS, bytes * 1_000 / linkBytesPerSecond));
    confirmed += bytes;
  }

  private void produce(int seconds, long linkBytesPerSecond) {
    for (long end = clock.millis() + seconds * 1_000L; clock.millis() < end; ) {
      roundTrip(linkBytesPerSecond);
    }
  }

  @Test
  void aSlowLinkLowersOnlyTheSmallestWindow() {
    backlogBytes = MIB;
    produce(10, MB);
    assertEquals(MIB, limit.bytes());
    produce(5, 1_000 * MB);
    assertEquals(maxBytes, limit.bytes());
  }

  @Test
  void onlyABurstOnASlowLinkCongestsIt() {
    backlogBytes = MIB;
    assertTrue(limit.congestsSlowLink(MB));
    assertFalse(limit.congestsSlowLink(10_000));
    backlogBytes = 30 * MB;
    assertFalse(limit.congestsSlowLink(maxBytes));
  }

  @Test
  void theLimitFollowsTheStorageAndTheMemory() {
    assertEquals(8 * MIB, limit.bytes());
    produce(2, 1_000 * MB);
    assertEquals(64 * MIB, limit.bytes());
    maxBytes = 20 * MIB;
    assertEquals(20 * MIB, limit.bytes());
    produce(10, 10 * MB);
    assertEquals(8 * MIB, limit.bytes());
  }

  @Test
  void anOutageLowersTheLimitAndARollDoesNot() {
    produce(5, 1_000 * MB);
    assertEquals(64 * MIB, limit.bytes());
    clock.advance(500);
    assertEquals(64 * MIB, limit.bytes());
    clock.advance(5_000);
    assertEquals(8 * MIB, limit.bytes());
  }

  @Test
  void aHungCopyLeavesProducersAMegabyteASecond() {
    limit.setLate(true);
    produce(60, 1_000 * MB);
    assertEquals(61.0, (double) confirmed / MIB, 1);
  }

  @Test
  void aSlowStandbyReachesTheEndAgainAndAgain() {
    checkLag(/* reports= */ true);
  }

  @Test
  void ignoringTheStandbysLagIsFound() {
    assertThrows(AssertionError.class, () -> checkLag(/* reports= */ false));
  }

  private void checkLag(boolean reports) {
    long longestLagMs = follow(160 * MB, reports);
    assertTrue(longestLagMs < 60_000, longestLagMs + " ms");
    assertTrue(confirmed > 600 * 120 * MB, "producers get most of what the standby can replay");
  }

  @Test
  void aHungStandbyLeavesTheSmallestWindow() {
    follow(0, /* reports= */ true);
    assertEquals(8 * MIB, limit.bytes());
  }

  @Test
  void aFastStandbyCostsNothing() {
    follow(500 * MB, /* reports= */ true);
    assertEquals(64 * MIB, limit.bytes());
  }

  /** Returns the longest lag in ten minutes. */
  private long follow(long replayBytesPerSecond, boolean reports) {
    Queue<BrokerStatus> reported = new ArrayDeque<>();
    long replayed = 0;
    long reachedEndMs = clock.millis();
    long longestLagMs = 0;
    for (int i = 0; i < 600_000 / ROUND_TRIP_MS; i++) {
      roundTrip(1_000 * MB);
      replayed = Math.min(confirmed, replayed + replayBytesPerSecond * ROUND_TRIP_MS / 1_000);
      reachedEndMs = replayed == confirmed ? clock.millis() : reachedEndMs;
      long lagMs = clock.millis() - reachedEndMs;
      longestLagMs = Math.max(longestLagMs, lagMs);
      reported.add(TestBrokers.status("b", Role.STANDBY, lagMs));
      if (reports && reported.size() > REPORT_ROUND_TRIPS) {
        limit.setStandbysLag(BrokerStatus.standbysLag(List.of(LEADER, reported.remove())));
      }
    }
    return longestLagMs;
  }

  @Test
  void oneStandbyThatKeepsUpIsEnough() {
    var joining = TestBrokers.status("b", Role.JOINING, 9_000);
    assertFalse(BrokerStatus.standbysLag(List.of(LEADER)));
    assertTrue(BrokerStatus.standbysLag(List.of(LEADER, joining)));
    assertTrue(
        BrokerStatus.standbysLag(
            List.of(LEADER, joining, TestBrokers.status("c", Role.JOINING, 0))));
    assertFalse(
        BrokerStatus.standbysLag(
            List.of(LEADER, joining, TestBrokers.status("c", Role.STANDBY, 0))));
  }
}
