package io.minikafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupLimits;
import io.minikafka.group.TestLimits;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.nativeprotocol.NativeRequest.CommitPart;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.result.GroupDescription;
import io.minikafka.group.result.GroupResult;
import io.minikafka.partition.FakeStore;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Everything that the coordinator holds stays within the memory limit of groups. */
class GroupMemoryTest {
  private static final int LIMIT = 64 << 10;
  private static final PartitionId FIRST = new PartitionId(Rig.ORDERS, 0);

  private final FakeStore store = new FakeStore();
  private final Rig rig = rig(LIMIT, Long.MAX_VALUE).started();

  @Test
  void aJoinIsChargedForThePartitionsItSubscribesTo() {
    growTopic(1000);
    assertLimitReached(rig.join("g", "m"));
  }

  @Test
  void aJumpOfTheClockEvictsOffsetsOnlyWhenItsHoldEnds() {
    for (int i = 0; i < 200; i++) {
      rig.commit("g" + i, 0, 7);
    }
    assertLimitReached(rig.commit("g200", 0, 7));
    rig.wallTime = rig.wallTime.plusSeconds(3_600);
    assertLimitReached(rig.commit("g200", 0, 7));

    rig.expiryTime = rig.wallTime;
    rig.commit("g200", 0, 7);
    assertEquals(7, rig.committed("g200", 0));
  }

  @Test
  void aSecondMemberIsNotChargedForTheSamePartitions() {
    growTopic(200);
    rig.join("g", "a");
    rig.join("g", "b");
    rig.advanceMs(100);
    assertEquals(2, describe("g").members().size());
  }

  @Test
  void waitingJoinsAreChargedUntilTheirConnectionCloses() {
    for (int i = 0; i < 200; i++) {
      rig.join(2, "g", "m" + i);
    }
    assertLimitReached(rig.join("other", "m"));
    rig.coordinator.disconnected(2);
    rig.join("other", "m").as(NativeResult.Joined.class);
  }

  @Test
  void aTopicThatOutgrowsTheLimitEvictsMembersAndKeepsOffsets() {
    rig.commit("b", 0, 7);
    rig.join("a", "m");
    rig.join("b", "m");
    growTopic(200);
    assertEquals(1, describe("a").summary().members());
    assertEquals(0, describe("b").summary().members());
    assertLimitReached(rig.join("b", "again"));
    assertEquals(7, rig.committed("b", 0));
  }

  @Test
  void theLeastRecentRebalanceHistoryIsDropped() {
    for (int i = 0; i < 300; i++) {
      String group = "g" + i / 10;
      rig.join(group, "m").as(NativeResult.Joined.class);
      rig.ask(1, ticket -> new NativeRequest.Leave(ticket, 1, group, "m", false));
    }
    assertEquals(0, describe("g0").rebalances().size());
    assertEquals(20, describe("g29").rebalances().size());
  }

  @Test
  void aRepeatedPartitionIsCreditedOnce() {
    commit(List.of(part(0, "x".repeat(4000))));
    growTopic(1000);
    List<CommitPart> parts = new ArrayList<>(Collections.nCopies(100, part(0, "")));
    IntStream.range(0, 1000).forEach(i -> parts.add(part(i, "")));
    assertLimitReached(commit(parts));
  }

  @Test
  void aResetThatReplacesUndoDataNeedsNoMoreMemory() {
    rig.commit("g", 0, 1);
    reset(2).as(GroupResult.OffsetsSet.class);
    growTopic(1000);
    IntStream.range(1, 1000).forEach(i -> rig.commit("g", i, 1));
    reset(3).as(GroupResult.OffsetsSet.class);
  }

  @Test
  void requestsAreRefusedWhileTheMailboxIsFull() {
    store.forceOnFlush = false;
    Rig.Reply first = rig.commit("g", 0, 1);
    IntStream.range(0, PendingRounds.MAX_ROUNDS + 2000).forEach(i -> rig.commit("g", 0, 2));
    assertFalse(first.isThere());
    assertEquals(BrokerError.COORDINATOR_LOADING, rig.commit("g", 0, 3).failed().error());
    store.forceOnFlush = true;
    store.force();
    rig.worker.runAll();
    assertEquals(2, rig.committed("g", 0));
  }

  @Test
  void largeResponsesAreReleasedBeforeMoreAreBuilt() {
    List<Integer> depths = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      rig.coordinator.ask(
          1,
          ticket -> new GroupEvent.FetchOffsets(ticket, "g", Collections.nCopies(10_000, FIRST)),
          reply -> depths.add(rig.coordinator.mailboxDepth()));
    }
    rig.worker.runAll();
    assertEquals(List.of(3, 2, 1), depths);
  }

  @Test
  void stateAboveTheLimitLoadsUnlessItWouldExhaustTheHeap() {
    IntStream.range(0, 30).forEach(i -> rig.commit("g" + i, 0, i));
    Rig tooSmall = rig(1000, 10_000);
    tooSmall.start();
    String reason =
        assertInstanceOf(Status.Unavailable.class, tooSmall.coordinator.status()).reason();
    assertTrue(reason.contains("increase the heap"), reason);
    assertEquals(29, rig(1000, LIMIT).started().committed("g29", 0));
  }

  private Rig rig(long maxBytes, long maxLoadBytes) {
    var limits =
        new GroupLimits(
            1000,
            0,
            1000,
            10,
            200,
            4096,
            100,
            60_000,
            50,
            60_000,
            20,
            maxBytes,
            false,
            GroupConfig.DEFAULT);
    return new Rig(
        store,
        new Rig.FakeTopics(store),
        new CoordinatorSettings(limits, 600_000, maxLoadBytes, TestLimits.TRANSACTIONS));
  }

  private void growTopic(int partitions) {
    rig.topics.delete(Rig.ORDERS);
    rig.topics.add("orders", Rig.ORDERS, partitions, 1000);
    rig.coordinator.topicsChanged();
    rig.worker.runAll();
  }

  private GroupDescription describe(String group) {
    var description = rig.coordinator.describe(group);
    rig.worker.runAll();
    return description.join().orElseThrow();
  }

  private static CommitPart part(int partition, String metadata) {
    return new CommitPart(new PartitionId(Rig.ORDERS, partition), 0, 1, 0, metadata);
  }

  private Rig.Reply commit(List<CommitPart> parts) {
    return rig.ask(
        1,
        ticket -> new NativeRequest.Commit(ticket, 1, "g", "", parts, rig.coordinator.logEnds()));
  }

  private Rig.Reply reset(long offset) {
    var change =
        new AdminEvent.OffsetChange(
            FIRST, describe("g").commits().getFirst().commit(), offset, 0, "");
    return rig.ask(
        1,
        ticket ->
            new AdminEvent.SetOffsets(
                ticket,
                "g",
                List.of(change),
                false,
                false,
                OptionalLong.empty(),
                rig.coordinator.logStarts(),
                rig.coordinator.logEnds()));
  }

  private static void assertLimitReached(Rig.Reply reply) {
    assertEquals(BrokerError.LIMIT_REACHED, reply.as(GroupResult.Refused.class).error());
  }
}
