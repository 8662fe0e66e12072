package io.minikafka.cluster.member.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.PacedBucket;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.WriteLimit;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.TestBrokers;
import io.minikafka.membership.node.ClockSample;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two brokers on a bucket that allows one write a second to a name. */
class PacedMembershipTest {
  private long nowMs;
  private final WriteLimit limit = new WriteLimit(this::nanos);
  private final MemoryBucket server = new MemoryBucket().hook(limit);
  private final Broker a = new Broker("a");
  private final Broker b = new Broker("b");

  /** What another thread does during the next wait for a turn. */
  private Callable<?> meanwhile = () -> null;

  private long nanos() {
    return MILLISECONDS.toNanos(nowMs);
  }

  private void sleep(long nanos) {
    nowMs += nanos / 1_000_000;
    Callable<?> other = meanwhile;
    meanwhile = () -> null;
    assertDoesNotThrow(other::call);
  }

  private final class Broker {
    final String address;
    final BucketElection election;
    final BucketRegistry registry;

    Broker(String address) {
      this.address = address;
      var client = new PacedBucket(server, () -> nanos(), nanos -> sleep(nanos));
      var self = new BucketElection.Candidate(address, address, 8_000);
      election = new BucketElection(client, "lease", self, new FakeCluster(), () -> nanos());
      registry =
          new BucketRegistry(client, "", election, () -> new ClockSample(nowMs, nowMs, nowMs));
    }

    void publish(Role role) throws IOException {
      registry.publish(TestBrokers.status(address, role, 0), Map.of());
    }
  }

  @BeforeEach
  void elect() throws IOException {
    assertTrue(BucketElection.createReleased(server, "lease"));
    nowMs += 1_000;
    assertTrue(a.election.tryAcquire());
    assertFalse(b.election.tryAcquire());
  }

  @Test
  void aHandoverStaysWithinTheLimitAndTheWaitUsesNoneOfTheLease() throws IOException {
    a.election.write("a");
    assertTrue(a.election.renew());
    a.election.delete();
    a.election.resign();
    assertTrue(b.election.tryAcquire());
    assertEquals(List.of(), limit.rejected());
    nowMs += 5_999;
    assertTrue(b.election.holdsLease());
    nowMs++;
    assertFalse(b.election.holdsLease());
  }

  @Test
  void aRouteAndARenewalThatWaitTogetherShareAWrite() throws IOException {
    long puts = server.requests().requests(Operation.PUT);
    meanwhile = a.election::renew;
    a.election.write("first");
    assertEquals(puts + 1, server.requests().requests(Operation.PUT));

    assertTrue(a.election.renew());
    meanwhile =
        () -> {
          a.election.write("second");
          return null;
        };
    assertTrue(a.election.renew());
    assertEquals(puts + 3, server.requests().requests(Operation.PUT));
    assertEquals(Optional.of("second"), b.election.read());
  }

  @Test
  void aRenewalThatWaitsDoesNotUndoARelease() throws IOException {
    meanwhile =
        () -> {
          a.election.resign();
          return null;
        };
    assertTrue(a.election.renew());
    assertFalse(a.election.holdsLease());
    assertTrue(b.election.tryAcquire());
  }

  @Test
  void threeThrottledRenewalsInARowDoNotCostTheLease() throws IOException {
    nowMs += 2_000;
    server.hook((operation, _) -> operation == Operation.PUT ? Fault.UNAVAILABLE : Fault.NONE);
    for (int i = 0; i < 3; i++) {
      assertThrows(BucketException.class, a.election::renew);
      nowMs += 200;
    }
    server.hook(limit);
    meanwhile =
        () -> {
          assertTrue(a.election.holdsLease());
          return null;
        };
    assertTrue(a.election.renew());
    assertTrue(a.election.holdsLease());
    assertFalse(b.election.tryAcquire());
  }

  @Test
  void renewalsOfAlmostThreeSecondsKeepTheLease() throws IOException {
    server.hook((operation, key) -> {
      Fault fault = limit.before(operation, key);
      nowMs += 2_900;
      assertTrue(a.election.holdsLease());
      return fault;
    });
    for (int i = 0; i < 5; i++) {
      assertTrue(a.election.renew());
    }
    assertEquals(List.of(), limit.rejected());
  }

  @Test
  void aRenewalReadsOnlyAfterAnUnknownOutcomeOrAnExpiry() throws IOException {
    long gets = server.requests().requests(Operation.GET);
    server.hook((_, _) -> Fault.LOST_RESPONSE);
    assertThrows(BucketException.class, a.election::renew);
    server.hook(limit);
    assertTrue(a.election.renew());
    assertTrue(a.election.renew());
    assertEquals(gets + 1, server.requests().requests(Operation.GET));

    nowMs += 6_000;
    assertTrue(a.election.renew());
    assertEquals(gets + 2, server.requests().requests(Operation.GET));
  }

  @Test
  void brokersRegisterInTurn() throws IOException {
    assertEquals(List.of(), b.registry.brokers());
    a.publish(Role.TAKING_OVER);
    b.publish(Role.STANDBY);
    a.publish(Role.LEADER);
    assertTrue(a.registry.hasStandby());
    b.registry.withdraw("b");
    assertFalse(a.registry.hasStandby());
    assertEquals(List.of(), limit.rejected());
  }
}
