package io.minikafka.group;

import static io.minikafka.group.ClassicDriver.REBALANCE_MS;
import static io.minikafka.group.ClassicDriver.SESSION_MS;
import static io.minikafka.group.ClassicDriver.WINDOW_MS;
import static io.minikafka.result.CoordinatorError.FENCED_INSTANCE_ID;
import static io.minikafka.result.CoordinatorError.ILLEGAL_GENERATION;
import static io.minikafka.result.CoordinatorError.INCONSISTENT_GROUP_PROTOCOL;
import static io.minikafka.result.CoordinatorError.NONE;
import static io.minikafka.result.CoordinatorError.REBALANCE_IN_PROGRESS;
import static io.minikafka.result.CoordinatorError.UNKNOWN_MEMBER_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.codec.Bytes;
import io.minikafka.group.ClassicDriver.Client;
import io.minikafka.group.classic.ClassicProtocol;
import io.minikafka.group.classic.ClassicResponse.MemberIdRequired;
import io.minikafka.group.classic.ClassicResponse.Synced;
import io.minikafka.group.classic.ClassicState;
import io.minikafka.group.classic.GroupMetadata;
import io.minikafka.group.classic.MemberMetadata;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@SuppressWarnings(
    "FutureReturnValueIgnored") // The driver is synchronous; clients keep the results.
class ClassicGroupTest {
  private final ClassicDriver driver = new ClassicDriver();
  private final Client a = driver.client("");
  private final Client b = driver.client("");

  @Test
  void followerWaitsForTheLeadersAssignment() {
    join(a, b);
    assertEquals(2, a.joined.members().size());
    assertEquals(List.of(), b.joined.members());
    var sync = b.sync();
    assertFalse(sync.isDone());
    assertEquals(NONE, a.heartbeat());
    assertEquals(REBALANCE_IN_PROGRESS, a.commit(1));
    a.sync();
    assertEquals(
        new Synced("consumer", "range", ClassicDriver.bytes(b.id + "@1")), sync.resultNow());
  }

  @Test
  void membersVoteAmongTheirCommonProtocols() {
    Client first = driver.client("", "own", "x", "y");
    join(first, driver.client("", "y", "x"), driver.client("", "y", "x"));
    assertEquals("y", first.joined.protocol());
    assertEquals(INCONSISTENT_GROUP_PROTOCOL, driver.client("", "own").join().resultNow());
  }

  @Test
  void commitsAreFencedByGenerationAndMembership() {
    assertEquals(NONE, b.commit(1));
    stabilize(a);
    assertEquals(UNKNOWN_MEMBER_ID, b.commit(2));
    b.join();
    assertEquals(NONE, a.commit(3));
    stabilize(a);
    a.generation--;
    assertEquals(ILLEGAL_GENERATION, a.commit(4));
    assertEquals(
        3,
        driver.groups.positions("g").orElseThrow().commits().get(ClassicDriver.PARTITION).offset());
  }

  @Test
  void followerCausesARebalanceOnlyWithNewMetadata() {
    stabilize(a, b);
    assertEquals(b.joined, b.join().resultNow());
    assertEquals(NONE, a.heartbeat());
    b.subscription = "changed";
    b.join();
    assertEquals(REBALANCE_IN_PROGRESS, a.heartbeat());
  }

  @Test
  void memberThatOnlyHeartbeatsIsRemovedAtTheRebalanceTimeout() {
    stabilize(a);
    b.join();
    heartbeatUntilRebalanceTimeout(a, REBALANCE_IN_PROGRESS);
    assertEquals(b.id, b.joined.leader());
  }

  @Test
  void leaderThatNeverSyncsIsRemoved() {
    join(a, b);
    var sync = b.sync();
    heartbeatUntilRebalanceTimeout(a, NONE);
    assertEquals(REBALANCE_IN_PROGRESS, sync.resultNow());
  }

  @Test
  void sessionExpiresButNotForABrokerStall() {
    stabilize(a);
    driver.tell(new GroupEvent.Stalled(500));
    driver.advance(SESSION_MS + 499);
    assertEquals(ClassicState.STABLE, driver.metadata().state());
    driver.advance(1);
    assertEquals(ClassicState.EMPTY, driver.metadata().state());
  }

  @Test
  void unusedMemberIdExpires() {
    a.modern = true;
    assertInstanceOf(MemberIdRequired.class, a.join().resultNow());
    driver.advance(SESSION_MS);
    assertEquals(UNKNOWN_MEMBER_ID, a.join().resultNow());
  }

  @Test
  void restartedStaticLeaderKeepsItsAssignmentAndFencesTheOldProcess() {
    Client old = driver.client("pod");
    stabilize(old, b);
    Object assignment = old.sync().resultNow();
    Client legacy = driver.client("pod");
    legacy.join();
    assertEquals(old.id, legacy.joined.leader());
    Client next = driver.client("pod");
    next.modern = true;
    next.join();
    assertEquals(next.id, next.joined.leader());
    assertTrue(next.joined.skipAssignment());
    driver.restart();
    assertEquals(assignment, next.sync().resultNow());
    assertEquals(FENCED_INSTANCE_ID, old.commit(1));
    assertEquals(NONE, b.heartbeat());
    assertEquals(NONE, driver.client("pod").leave());
    assertEquals(REBALANCE_IN_PROGRESS, b.heartbeat());
  }

  @Test
  void restartDuringARebalanceNeverReusesAGeneration() {
    join(a, b);
    driver.restart();
    assertEquals(REBALANCE_IN_PROGRESS, a.sync().resultNow());
    stabilize(a, b);
    assertEquals(2, b.generation);
  }

  @Test
  void onlyAnEmptyGroupChangesItsKind() {
    stabilize(a);
    assertEquals(BrokerError.INVALID_REQUEST, driver.joinNative());
    a.leave();
    assertInstanceOf(NativeResult.Joined.class, driver.joinNative());
    assertEquals("range", driver.groups.list().getFirst().assignor());
    assertEquals(INCONSISTENT_GROUP_PROTOCOL, b.join().resultNow());
    assertEquals(UNKNOWN_MEMBER_ID, b.commit(1));
  }

  @Test
  void limitsRefuseMembersMetadataAndAssignments() {
    join(a);
    b.subscription = "x".repeat(40_000);
    assertEquals(BrokerError.LIMIT_REACHED, b.join().resultNow());
    a.padding = b.subscription;
    assertEquals(BrokerError.LIMIT_REACHED, a.sync().resultNow());
    for (int i = 1; i < ClassicDriver.LIMITS.maxMembers(); i++) {
      assertFalse(driver.client("").join().isDone());
    }
    assertEquals(BrokerError.LIMIT_REACHED, driver.client("").join().resultNow());
  }

  @Test
  void malformedConsumerPayloadsAreDescribedAsEmpty() {
    stabilize(a);
    var member = driver.groups.describe("g", 0).orElseThrow().members().getFirst();
    assertEquals(List.of(), member.topics());
    assertEquals(List.of(), member.owned());
  }

  @Test
  void recordsHaveTheDocumentedBytes() {
    var member =
        new MemberMetadata(
            "m",
            "i",
            "c",
            "h",
            1,
            2,
            List.of(new Protocol("p", ClassicDriver.bytes("s"))),
            ClassicDriver.bytes("a"));
    assertValue(
        "01 0500000000000000 0100000070 ffffffffffffffff 03 0100000074 010000006d 01000000"
            + " 010000006d 0100000069 0100000063 0100000068 01000000 02000000"
            + " 01000000 0100000070 0100000073 0100000061",
        ClassicProtocol.groupRecord(
            "g", 5, "p", -1, new GroupMetadata(ClassicState.STABLE, "t", "m", List.of(member))));
    a.commit(9);
    assertValue(
        "0900000000000000 00000000 0000000000000000 00000000 07000000", driver.log.getLast());
  }

  private static void assertValue(String hex, GroupRecord record) {
    assertEquals(
        hex.replace(" ", ""),
        HexFormat.of().formatHex(Bytes.of(GroupRecordCodec.value(record).orElseThrow()).toArray()));
  }

  private void heartbeatUntilRebalanceTimeout(Client client, CoordinatorError meanwhile) {
    for (int ms = 0; ms < REBALANCE_MS; ms += 500) {
      assertEquals(meanwhile, client.heartbeat());
      driver.advance(500);
    }
    assertEquals(UNKNOWN_MEMBER_ID, client.heartbeat());
  }

  private void join(Client... clients) {
    Stream.of(clients).forEach(Client::join);
    driver.advance(WINDOW_MS);
  }

  private void stabilize(Client... clients) {
    join(clients);
    Stream.of(clients).forEach(Client::sync);
    assertEquals(ClassicState.STABLE, driver.metadata().state());
  }
}
