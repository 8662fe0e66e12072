package io.minikafka.cluster.member.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.directory.StoredFormat;
import io.minikafka.membership.BrokerProfile;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.SharedSettings;
import io.minikafka.membership.StoredSettings;
import io.minikafka.membership.TestBrokers;
import io.minikafka.membership.node.ClockSample;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two brokers on a bucket, at the pace of a running cluster. */
class BucketMembershipTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private long nowMs;
  private final Broker a = new Broker("a");
  private final Broker b = new Broker("b");

  private final class Broker {
    final String address;
    final FakeCluster cluster = new FakeCluster();
    final BucketElection election;
    final BucketRegistry registry;
    boolean leads;

    Broker(String address) {
      this.address = address;
      election =
          new BucketElection(
              bucket,
              "lease",
              new BucketElection.Candidate(address, address + nowMs, 8_000),
              cluster,
              () -> MILLISECONDS.toNanos(nowMs));
      registry =
          new BucketRegistry(bucket, "", election, () -> new ClockSample(nowMs, nowMs, nowMs));
    }

    void tick() throws IOException {
      leads = leads || election.tryAcquire();
      if (nowMs % 2_000 == 0) {
        assertTrue(election.renew());
        registry.publish(
            TestBrokers.status(address, leads ? Role.LEADER : Role.STANDBY, 0), Map.of());
      }
    }

    List<String> sees() throws IOException {
      return registry.brokers().stream().map(one -> one.address() + " " + one.role()).toList();
    }
  }

  private void run(int seconds, Broker... running) throws IOException {
    for (int i = 0; i < seconds; i++) {
      nowMs += 1_000;
      for (Broker broker : running) {
        broker.tick();
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    assertTrue(BucketElection.createReleased(bucket, "lease"));
    run(4, a, b);
    assertEquals(List.of("a LEADER", "b STANDBY"), a.sees());
  }

  @Test
  void anIdleClusterSendsLessThanOnePutASecond() throws IOException {
    run(596, a, b);
    assertTrue(bucket.requests().requests(Operation.PUT) < 480);
    assertEquals(0, bucket.requests().requests(Operation.LIST));
    assertEquals(List.of("a LEADER", "b STANDBY"), b.sees());
  }

  @Test
  void twoRunningBrokersWithOneAddressNoticeEachOther() throws IOException {
    Broker secondA = new Broker("a");
    Broker secondB = new Broker("b");
    run(4, a, b, secondA, secondB);
    for (Broker broker : List.of(a, b, secondA, secondB)) {
      assertTrue(broker.registry.hasSharedAddress());
    }
  }

  @Test
  void aRestartedBrokerDoesNotShareItsAddress() throws IOException {
    Broker restarted = new Broker("a");
    run(20, restarted);
    run(4, restarted, b);
    assertFalse(restarted.registry.hasSharedAddress() || b.registry.hasSharedAddress());
  }

  @Test
  void aSilentLeaderIsReplacedAfterTheTimeout() throws IOException {
    run(7, b);
    assertFalse(a.election.holdsLease() || b.leads);
    run(1, b);
    assertTrue(b.election.holdsLease());
    assertFalse(a.election.renew());
  }

  @Test
  void aReleasePassesOnTheWatermarkAndNotTheRoute() throws IOException {
    a.election.write("line 1\nline=2");
    run(1, b);
    assertEquals(Optional.of("line 1\nline=2"), b.election.read());
    a.cluster.position = "7";
    a.election.resign();
    assertTrue(b.election.tryAcquire());
    assertEquals("7", b.cluster.position);
    assertEquals(Optional.empty(), b.election.read());
  }

  @Test
  void theLeaderOutlastsAnOutageEvenIfTheStandbyIsFirstBack() throws IOException {
    nowMs += 300_000;
    assertFalse(a.election.holdsLease());
    run(2, b);
    run(20, b, a);
    assertEquals(List.of("a LEADER", "b STANDBY"), b.sees());
  }

  @Test
  void aLeaderThatDiedInAnOutageIsReplaced() throws IOException {
    nowMs += 300_000;
    run(6, b);
    assertEquals(List.of("b LEADER"), b.sees());
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "", "a=written-ms=x", "a=written-ms=4000\\nclock=1", "\\u12"})
  void lostOrCorruptObjectsAreWrittenAgain(String content) throws IOException {
    bucket.objects().replaceAll((_, _) -> content.getBytes(UTF_8));
    if (content.equals("deleted")) {
      bucket.objects().clear();
    }
    run(20, b, a);
    assertEquals(List.of("a LEADER", "b STANDBY"), b.sees());
  }

  @Test
  void aReplacedClusterGrantsNoLease() {
    nowMs += 20_000;
    a.cluster.replaced = true;
    assertThrows(IOException.class, a.election::renew);
    assertFalse(a.election.holdsLease());
  }

  @Test
  void aStandbyCountsUntilItIsSilentOrWithdraws() throws IOException {
    run(10, a);
    assertEquals(List.of("a LEADER"), a.sees());
    run(2, a, b);
    assertTrue(a.registry.hasStandby());
    b.registry.withdraw("b");
    run(2, a, b);
    assertFalse(a.registry.hasStandby());
  }

  @Test
  void aBrokerThatHasJustRegisteredPreventsAFormatRaise() throws IOException {
    var old = new BrokerProfile("0.1", Map.of(), Set.of(), "", 0, "", OptionalInt.empty());
    a.registry.checkRaise(StoredFormat.DIRECTORY, 3);
    new Broker("c").registry.publish(new BrokerStatus("c", Role.JOINING, 0, "", old), Map.of());
    assertThrows(IOException.class, () -> a.registry.checkRaise(StoredFormat.DIRECTORY, 3));
  }

  @Test
  void settingsAreReplacedOnlyIfNoOtherBrokerHasChangedThem() throws IOException {
    var secured = new SharedSettings(0, Map.of("minikafka.security.enabled", "true"));
    var first = new StoredSettings(secured, "a", true);
    var ofA = a.registry.settings();
    var ofB = b.registry.settings();
    assertEquals(Optional.empty(), ofA.update(_ -> first));
    assertEquals(Optional.of(first), ofB.update(_ -> new StoredSettings(secured, "b", true)));
    assertEquals("b", ofB.read().orElseThrow().leader());
    assertThrows(
        IOException.class,
        () -> ofB.update(_ -> ofA.update(_ -> first).orElseThrow().withSecondBroker()));
    assertEquals(Optional.of(first), ofA.read());
  }
}
