package io.minikafka.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.ReplicaStatus;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.TestBrokers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** A leader and its standby, which see each other's reports three checks late. */
class WriteWatchTest {
  private static final long RESERVE = 800;

  private final class Broker {
    final WriteWatch watch =
        new WriteWatch(
            250,
            bytes -> bytes * 1_000_000,
            () -> {
              testWrites++;
              if (storageRefuses) {
                throw new IOException("quota exceeded");
              }
            });
    long spaceBytes = Long.MAX_VALUE;
    long maxFiles = 1_000;
    boolean atFileLimit;

    boolean check(boolean leads, ClusterStatus seen) {
      var replica =
          new ReplicaStatus(leads, position, 0, 0, leads ? queuedBytes : 0, 0, 0, 0, 100, maxFiles);
      return watch.check(
          replica, new WriteWatch.Cache(spaceBytes, RESERVE, atFileLimit), leads && leased, seen);
    }

    BrokerStatus report(String address, Role role) {
      return new BrokerStatus(address, role, 0, watch.problem().orElse(""), TestBrokers.PROFILE);
    }
  }

  private final Broker leader = new Broker();
  private final Broker standby = new Broker();
  private long position;
  private long progress;
  private long queuedBytes;
  private boolean leased = true;
  private boolean storageRefuses;
  private int testWrites;

  @Test
  void anIdleOrBusyLeaderStaysAndSoDoesOneInAnOutage() {
    assertFalse(stepsDown());
    queuedBytes = 1;
    progress = 1;
    assertFalse(stepsDown());
    progress = 0;
    leased = false;
    assertFalse(stepsDown());
    assertEquals(List.of(), status().problems());
    assertEquals(0, testWrites);
  }

  @Test
  void aFullLeaderStepsDownOnlyForClearlyMoreSpace() {
    leader.spaceBytes = RESERVE + 1;
    standby.spaceBytes = RESERVE * 5 / 4;
    assertStays("full");
    standby.spaceBytes = 2 * RESERVE;
    assertTrue(stepsDown());
  }

  @Test
  void aStalledLeaderStepsDownOnlyIfTheStandbyCanWrite() {
    queuedBytes = 1;
    storageRefuses = true;
    assertStays("do not complete");
    assertTrue(status().problems().getLast().endsWith("quota exceeded"));
    storageRefuses = false;
    assertTrue(stepsDown());
  }

  @Test
  void anUploadHasStalledOnlyAfterTheTimeForItsTransfer() {
    queuedBytes = 20_000;
    int checks = 0;
    for (; leader.watch.problem().isEmpty() && checks < 100; checks++) {
      assertFalse(leader.check(true, status()));
      queuedBytes += 5_000;
    }
    assertEquals(WriteWatch.STALL_CHECKS + 20, checks);
  }

  @Test
  void aLeaderWithTooManyFilesStepsDownOnlyForMoreMemory() {
    leader.maxFiles = 100;
    standby.maxFiles = 100;
    assertStays("100 files");
    standby.maxFiles = 200;
    assertTrue(stepsDown());
  }

  @Test
  void aLeaderWithoutFileDescriptorsStepsDownOnlyIfTheStandbyHasSome() {
    leader.atFileLimit = true;
    standby.atFileLimit = true;
    assertStays("open files");
    standby.atFileLimit = false;
    assertTrue(stepsDown());
  }

  @Test
  void theClusterIsHealthyOnceTheProblemEnds() {
    leader.spaceBytes = 0;
    storageRefuses = true;
    assertStays("full");
    leader.spaceBytes = Long.MAX_VALUE;
    assertFalse(stepsDown());
    assertEquals(List.of(), status().problems());
  }

  private void assertStays(String reason) {
    assertFalse(stepsDown());
    String problem = status().problems().getFirst();
    assertTrue(
        problem.startsWith("leader a: it cannot write") && problem.contains(reason), problem);
  }

  private boolean stepsDown() {
    Queue<ClusterStatus> reports = new ArrayDeque<>(Collections.nCopies(3, status()));
    for (int check = 0; check < 100; check++) {
      position += progress;
      ClusterStatus seen = reports.remove();
      assertFalse(standby.check(false, seen));
      if (leader.check(true, seen)) {
        return true;
      }
      reports.add(status());
    }
    return false;
  }

  private ClusterStatus status() {
    Role role = standby.watch.problem().isEmpty() ? Role.STANDBY : Role.JOINING;
    return new ClusterStatus(
        "id",
        1,
        List.of(leader.report("a", Role.LEADER), standby.report("b", role)),
        new ClusterStatus.OnBucket("s3://logs", 0),
        Optional.empty(),
        0);
  }
}
