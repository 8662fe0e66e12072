package io.minikafka.group;

import static io.minikafka.group.ClassicDriver.REBALANCE_MS;
import static io.minikafka.group.ClassicDriver.SESSION_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.group.consumer.ConsumerHeartbeat;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.group.consumer.ConsumerProtocol;
import io.minikafka.group.consumer.ConsumerResponse;
import io.minikafka.group.consumer.Subscription;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** KIP-848 groups on a fake clock. */
class ConsumerProtocolTest {
  private ClassicDriver driver = new ClassicDriver();
  private long nowMs;
  private int ids;

  @Test
  void noPartitionHasTwoOwnersAndTheGroupConverges() {
    simulate(false);
  }

  @Test
  void simulationDetectsAPrematureRelease() {
    assertTrue(
        assertThrows(AssertionError.class, () -> simulate(true))
            .getMessage()
            .contains("two owners"));
  }

  private void simulate(boolean confirmEarly) {
    for (int seed = 0; seed < 60; seed++) {
      var random = new Random(seed);
      driver = new ClassicDriver();
      int partitions = 5;
      resize(partitions);
      var clients = List.of(new Client(""), new Client(""), new Client("x"), new Client("y"));
      clients.forEach(client -> client.confirmEarly = confirmEarly);
      for (int step = 0; step < 300; step++) {
        Client client = clients.get(random.nextInt(clients.size()));
        switch (random.nextInt(30)) {
          case 0 -> driver.restart();
          case 1 -> resize(++partitions);
          case 2 -> client.close();
          case 3 -> client.assignor = Subscription.ASSIGNORS.get(random.nextInt(2));
          case 4, 5 -> advance(random.nextInt(SESSION_MS / 2));
          case 6, 7, 8 -> client.send(client.epoch); // The response is lost.
          case 9, 10, 11, 12, 13, 14, 15, 16 -> client.release();
          default -> client.heartbeat();
        }
        consumed(clients, seed);
      }
      for (int round = 0; round < 6; round++) {
        clients.forEach(Client::heartbeat);
        clients.forEach(Client::release);
      }
      assertEquals(partitions, consumed(clients, seed), "seed " + seed);
      var stable = ConsumerProtocol.describe(driver.groups, "g").orElseThrow();
      assertTrue(stable.stable());
      assertEquals(driver.groups.snapshot(), driver.replay(false).snapshot());
      driver.restart();
      clients.forEach(Client::heartbeat);
      assertEquals(stable, ConsumerProtocol.describe(driver.groups, "g").orElseThrow());
      advance(SESSION_MS);
      assertEquals(Footprint.ofGroup("g"), driver.groups.memoryBytes());
    }
  }

  private int consumed(List<Client> clients, int seed) {
    var all =
        clients.stream()
            .filter(client -> nowMs < client.sessionEndMs)
            .flatMap(client -> client.owned.stream())
            .toList();
    assertEquals(all.size(), new HashSet<>(all).size(), "two owners with seed " + seed);
    return all.size();
  }

  @Test
  void membersThatReportOnlyChangesConvergeAfterLostResponses() {
    for (int seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      driver = new ClassicDriver();
      resize(12);
      var clients = List.of(new Client(""), new Client(""), new Client(""), new Client(""));
      clients.forEach(client -> client.sendsOnlyChanges = true);
      for (int step = 0; step < 60; step++) {
        Client client = clients.get(random.nextInt(clients.size()));
        switch (random.nextInt(12)) {
          case 0 -> client.close();
          case 1, 2, 3, 4 -> client.send(client.epoch); // The response is lost.
          case 5, 6, 7 -> client.release();
          default -> client.heartbeat();
        }
        consumed(clients, seed);
      }
      for (int round = 0; round < 8; round++) {
        clients.forEach(Client::heartbeat);
        clients.forEach(Client::release);
      }
      assertEquals(
          List.of(3, 3, 3, 3),
          clients.stream().map(client -> client.owned.size()).toList(),
          "seed " + seed);
    }
  }

  @Test
  void memberThatNeverAcknowledgesIsRemoved() {
    resize(1);
    var stuck = new Client("");
    stuck.sendsOnlyChanges = true;
    stuck.rebalanceMs = REBALANCE_MS;
    stuck.heartbeat();
    stuck.heartbeat();
    resize(2);
    stuck.send(stuck.epoch);
    var next = new Client("");
    for (int ms = 0; ms <= 10_000 + REBALANCE_MS; ms += 500) {
      next.heartbeat();
      stuck.send(stuck.epoch);
      advance(500);
    }
    assertEquals(2, next.owned.size());
  }

  @Test
  void memberThatDoesNotReleaseIsRemoved() {
    resize(2);
    var slow = new Client("");
    slow.rebalanceMs = REBALANCE_MS;
    var next = new Client("");
    slow.heartbeat();
    for (int ms = 0; ms < REBALANCE_MS; ms += 500) {
      next.heartbeat();
      slow.heartbeat();
      assertEquals(Set.of(), next.owned);
      advance(500);
    }
    next.heartbeat();
    assertEquals(2, next.owned.size());
    slow.expect(CoordinatorError.UNKNOWN_MEMBER_ID, "not in the group");
  }

  @Test
  void newRegexMatchIsSharedInOneRebalance() {
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.EMPTY));
    var clients = List.of(new Client(""), new Client(""));
    clients.forEach(Client::heartbeat);
    resize(4);
    clients.forEach(Client::heartbeat);
    clients.forEach(client -> assertEquals(2, client.owned.size()));
  }

  @Test
  void limitsAreNamed() {
    for (int i = 0; i < ClassicDriver.LIMITS.maxMembers(); i++) {
      new Client("").heartbeat();
    }
    new Client("").expect(CoordinatorError.GROUP_MAX_SIZE_REACHED, "max-members");
    resize(1_000);
    new Client("").expect(CoordinatorError.GROUP_MAX_SIZE_REACHED, "max-bytes");
    assertEquals(Footprint.ofGroup("g"), driver.groups.memoryBytes());
  }

  @Test
  void oversizedRegexIsRejectedWithoutCreatingTheGroup() {
    var client = new Client("");
    for (String regex : List.of("((a{1000}){1,1000}){1000,}", "a{1000}\\Q\\E{1000}")) {
      client.regex = regex;
      client.expect(CoordinatorError.INVALID_REGULAR_EXPRESSION, "repetitions");
    }
    assertEquals(List.of(), driver.groups.list());
    client.regex = "t|\\w{8}(-\\w{4}){3}-\\w{12}";
    client.heartbeat();
    assertEquals(1, client.owned.size());
  }

  @Test
  void nativeAndOpaqueMembersNeedAnEmptyGroup() {
    var client = new Client("");
    client.heartbeat();
    assertEquals(BrokerError.INVALID_REQUEST, driver.joinNative());
    assertEquals(
        CoordinatorError.INCONSISTENT_GROUP_PROTOCOL, driver.client("").join().resultNow());
    client.close();
    assertInstanceOf(NativeResult.Joined.class, driver.joinNative());
    driver.restart();
    client.expect(CoordinatorError.GROUP_ID_NOT_FOUND, "another protocol");
  }

  @Test
  void membersRejoinAfterALostTombstone() {
    var client = new Client("");
    client.heartbeat();
    client.close();
    client.heartbeat();
    driver.log.removeIf(GroupRecord.Tombstone.class::isInstance);
    driver.restart();
    client.expect(CoordinatorError.UNKNOWN_MEMBER_ID, "not in the group");
  }

  private void advance(int ms) {
    nowMs += ms;
    driver.advance(ms);
  }

  private void resize(int partitions) {
    driver.topics =
        TopicsView.of(
            List.of(
                new TopicsView.TopicView(
                    "t", ClassicDriver.PARTITION.topicId(), partitions, false)));
    driver.tell(new GroupEvent.TopicsChanged(driver.topics));
  }

  /** Takes new partitions at once, but keeps revoked ones until {@link #release}. */
  private final class Client {
    final String instance;
    final Set<PartitionId> owned = new HashSet<>();
    Set<PartitionId> assigned = Set.of();
    String id = "m" + ids++;
    String regex = "t";
    String assignor;
    int rebalanceMs = Integer.MAX_VALUE;
    int epoch;
    long sessionEndMs;
    boolean confirmEarly;

    /** Like librdkafka, which does not send a full request after a timeout. */
    boolean sendsOnlyChanges;

    boolean owesAcknowledgement;

    Client(String instance) {
      this.instance = instance;
    }

    ConsumerResponse send(int sentEpoch) {
      var sender = new ConsumerMember.Client(id, instance, "", "c", "h", SESSION_MS, rebalanceMs);
      var request =
          new ConsumerHeartbeat(sender, sentEpoch, null, regex, assignor, reported(), _ -> true);
      var result = driver.ask(ticket -> new GroupEvent.Request(ticket, "g", request)).resultNow();
      return (ConsumerResponse) result;
    }

    private Set<PartitionId> reported() {
      if (sendsOnlyChanges && epoch > 0 && !(owesAcknowledgement && owned.equals(assigned))) {
        return null;
      }
      return confirmEarly ? assigned : owned;
    }

    void heartbeat() {
      if (send(epoch) instanceof ConsumerResponse.Accepted accepted) {
        var received =
            sendsOnlyChanges
                ? accepted.assignment().orElse(assigned)
                : accepted.assignment().orElseThrow();
        owesAcknowledgement =
            !received.equals(assigned) || (owesAcknowledgement && reported() == null);
        epoch = accepted.epoch();
        assigned = received;
        owned.addAll(assigned);
        sessionEndMs = nowMs + SESSION_MS;
      } else {
        reset();
      }
    }

    void expect(CoordinatorError error, String text) {
      var failed = assertInstanceOf(ConsumerResponse.Failed.class, send(epoch));
      assertEquals(error, failed.error());
      assertTrue(failed.message().contains(text), failed.message());
    }

    void release() {
      owned.retainAll(assigned);
    }

    void close() {
      reset();
      send(instance.isEmpty() ? ConsumerHeartbeat.LEAVE : ConsumerHeartbeat.LEAVE_TEMPORARILY);
      id = "m" + ids++;
    }

    private void reset() {
      epoch = 0;
      assigned = Set.of();
      owned.clear();
    }
  }
}
