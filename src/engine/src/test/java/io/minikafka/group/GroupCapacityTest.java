package io.minikafka.group;

import static io.minikafka.group.ClassicDriver.LIMITS;
import static io.minikafka.group.ClassicDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.classic.ClassicResponse;
import io.minikafka.group.consumer.ConsumerHeartbeat;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.group.consumer.ConsumerResponse;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.PartitionOffset;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Unused groups and finished transactional ids do not lock out other clients. */
class GroupCapacityTest {
  private static final int PARTITIONS = 40;
  private static final long RETENTION_MS = LIMITS.offsetsRetentionMs();

  private final ClassicDriver driver = new ClassicDriver();
  private long producerIds;

  @BeforeEach
  void growTopic() {
    driver.topics =
        TopicsView.of(
            List.of(new TopicsView.TopicView("t", PARTITION.topicId(), PARTITIONS, false)));
    driver.restart();
  }

  @AfterEach
  void logReproducesTheState() {
    assertEquals(driver.groups.snapshot(), driver.replay(true).snapshot());
    assertEquals(driver.groups.snapshot(), driver.replay(false).snapshot());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SHARE") // It takes no commits.
  void existingGroupRejoinsAndCommitsWhileNewOnesAreRefused(GroupSummary.Kind kind) {
    commit("g", 1);
    int admitted = fillWithGroups();
    fillWithIds();

    assertEquals(CoordinatorError.NONE, commit("g", PARTITIONS));
    join(kind, "");
    assertEquals(1 + admitted, names().size());
  }

  @ParameterizedTest
  @EnumSource
  void existingGroupRejoinsWhenOffsetsFillAllMemory(GroupSummary.Kind kind) {
    createWithOffsets(kind, 1);
    fillWithOffsets();
    driver.restart();

    join(kind, "");
    assertEquals(List.of("g", "large"), names());
  }

  @Test
  void onlyGroupsPastTheirRetentionAreEvictedOldestFirst() {
    int admitted = fillWithGroups();
    commit("unused0", PARTITIONS);
    driver.advance(RETENTION_MS - admitted);
    assertEquals(BrokerError.LIMIT_REACHED, commit("unused-new", PARTITIONS));
    assertEquals(admitted, names().size());
    assertTrue(driver.groups.usage(0) >= 1);

    driver.advance(admitted);
    assertEquals(0, driver.groups.usage(2 * RETENTION_MS));
    assertEquals(CoordinatorError.NONE, commit("unused-new", PARTITIONS));
    assertFalse(names().contains("unused1"));
    assertTrue(names().containsAll(List.of("unused0", "unused" + (admitted - 1))));
  }

  @ParameterizedTest
  @EnumSource
  void anotherApplicationCreatesAGroupWhileTheLargestFamilyIsRefused(GroupSummary.Kind kind) {
    int admitted = fillWithSmallGroups("webshop-");
    assertTrue(driver.groups.memoryBytes() >= LIMITS.maxBytes() / 4 * 3);
    driver.restart();

    join(kind, "");

    assertEquals(BrokerError.LIMIT_REACHED, commit("webshop-new", 1));
    assertEquals(1 + admitted, names().size());
  }

  @Test
  void theReserveEndsBeforeThatOfExistingGroups() {
    fillWithSmallGroups("webshop-");
    assertEquals(1, fillWithSmallGroups("billing-"));

    assertEquals(CoordinatorError.NONE, commit("webshop-0", PARTITIONS));
  }

  @Test
  void theCountHasAReserveOnlyIfItIsGivenOne() {
    for (int reserve : new int[] {0, 2}) {
      var limits =
          new GroupLimits(
              10,
              reserve,
              5,
              10,
              200,
              4096,
              100,
              60_000,
              0,
              1000,
              20,
              1 << 20,
              false,
              LIMITS.defaults());
      var groups = new Groups(GroupProtocols.ALL, limits, TestLimits.TRANSACTIONS);
      groups.opened(driver.topics, Optional.empty(), 0, 0);
      for (String family : List.of("webshop-", "billing-")) {
        for (int i = 0; i < 20; i++) {
          groups.on(new GroupEvent.Request(1, family + i, kafkaCommit(1, "")), 0, 0);
        }
        assertEquals(family.equals("webshop-") ? 10 : 10 + reserve, groups.list().size());
      }
    }
  }

  @Test
  void offsetsPastTheirRetentionStayWhileThereIsSpace() {
    commit("old", PARTITIONS);
    driver.advance(10 * RETENTION_MS);
    commit("new", PARTITIONS);
    driver.tell(new GroupEvent.Sweep(_ -> OptionalLong.of(0), _ -> OptionalLong.of(100)));
    assertEquals(List.of("new", "old"), names());
  }

  @Test
  void groupWithoutOffsetsGivesWayAtTheCountLimit() {
    driver.joinNative();
    IntStream.range(1, LIMITS.maxGroups()).forEach(i -> commit("unused" + i, 1));
    assertEquals(BrokerError.LIMIT_REACHED, commit("new", 1));

    driver.ask(ticket -> new NativeRequest.Leave(ticket, 1, "g", "n", false)).resultNow();
    assertEquals(CoordinatorError.NONE, commit("new", 1));
    assertFalse(names().contains("g"));
  }

  @Test
  void theLargestFamilysGroupsAreEvictedBeforeOlderOnes() {
    commit("billing", 1);
    IntStream.range(1, LIMITS.maxGroups()).forEach(i -> commit("webshop-" + i, 1));
    driver.advance(RETENTION_MS);

    assertEquals(CoordinatorError.NONE, commit("webshop-new", 1));
    assertTrue(names().contains("billing"));
  }

  @Test
  void dryRunEvictsNothing() {
    int admitted = fillWithGroups();
    driver.advance(RETENTION_MS);
    var change = new AdminEvent.OffsetChange(PARTITION, Optional.empty(), 0, 0, "");
    var result =
        driver.ask(ticket ->
            new AdminEvent.SetOffsets(
                ticket,
                "new",
                List.of(change),
                false,
                true,
                OptionalLong.empty(),
                _ -> OptionalLong.empty(),
                _ -> OptionalLong.empty()));
    assertInstanceOf(GroupResult.OffsetsSet.class, result.resultNow());
    assertEquals(admitted, names().size());
  }

  @Test
  void groupWithOffsetsInAnOpenTransactionIsNotEvicted() {
    fillWithGroups();
    driver.advance(RETENTION_MS);
    transact("tx", new TransactionRequest.AddOffsets(init("tx"), "unused0"));

    assertEquals(CoordinatorError.NONE, commit("unused-new", PARTITIONS));
    assertTrue(names().contains("unused0"));
    assertFalse(names().contains("unused1"));
  }

  @Test
  void finishedIdsGiveWayOldestFirstAndTheirProducersCannotWrite() {
    ProducerEpoch open = init("open");
    assertEquals(CoordinatorError.NONE, begin("open", open));
    ProducerEpoch zombie = init("id-idle");
    fillWithIds();

    assertEquals(CoordinatorError.NONE, begin("open", open));
    assertTrue(driver.groups.transactions().find("id0").isEmpty());
    assertTrue(driver.groups.transactions().find("id190").isPresent());
    assertEquals(CoordinatorError.INVALID_PRODUCER_ID_MAPPING, begin("id-idle", zombie));

    ProducerEpoch successor = init("id-idle");
    assertEquals(CoordinatorError.INVALID_PRODUCER_ID_MAPPING, begin("id-idle", zombie));
    assertEquals(
        CoordinatorError.PRODUCER_FENCED,
        transact("id-idle", new TransactionRequest.Init(zombie, 60_000, ++producerIds)).error());
    assertEquals(CoordinatorError.NONE, begin("id-idle", successor));
  }

  @Test
  void aSmallFamilyIsNotEvictedForNamesThatAreAllDifferent() {
    List<ProducerEpoch> running = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      driver.advance(1);
      init("x" + (char) ('g' + i % 20) + (char) ('g' + i / 20));
      if (i == 195) {
        running.addAll(List.of(init("billing-0"), init("billing-1")));
      }
    }

    assertEquals(CoordinatorError.NONE, begin("billing-0", running.getFirst()));
  }

  @Test
  void finishedIdsDoNotKeepGroupsOut() {
    fillWithIds();
    assertTrue(fillWithGroups() >= 6);
  }

  @Test
  void transactionsWorkWhenOffsetsFillAllMemory() {
    fillWithOffsets();
    fillWithIds();
    assertEquals(CoordinatorError.NONE, begin("tx", init("tx")));
  }

  @Test
  void abandonedFirstJoinsDoNotFillTheMemory() {
    for (int i = 0; i < 200; i++) {
      var client = driver.client("");
      client.modern = true;
      assertInstanceOf(ClassicResponse.MemberIdRequired.class, client.join().resultNow());
    }
    assertEquals(CoordinatorError.NONE, commit("new", PARTITIONS));
  }

  @ParameterizedTest
  @EnumSource
  void restoreRemovesMembersAndKeepsOffsets(GroupSummary.Kind kind) {
    createWithOffsets(kind, PARTITIONS);
    join(kind, "static");
    var offsets = driver.groups.positions("g").orElseThrow().commits();

    // The second pass is the start after a crash that left the restored flag in place.
    for (int pass = 0; pass < 2; pass++) {
      driver.restart();
      driver.tell(new GroupEvent.Restored());
      driver.restart();
      assertEquals(List.of(), driver.groups.describe("g", 0).orElseThrow().members());
      assertEquals(offsets, driver.groups.positions("g").orElseThrow().commits());
    }
    driver.advance(RETENTION_MS - 1);
    assertEquals(
        kind == GroupSummary.Kind.SHARE
            ? CoordinatorError.GROUP_ID_NOT_FOUND
            : CoordinatorError.NONE,
        commit("g", 1));
    join(kind, "static");
  }

  /** Returns how many groups were admitted, one per millisecond. */
  private int fillWithGroups() {
    int count = 0;
    while (commit("unused" + count, PARTITIONS) == CoordinatorError.NONE) {
      driver.advance(1);
      count++;
    }
    return count;
  }

  /** They reach the limit on memory before that on their number, and leave a reserve. */
  private int fillWithSmallGroups(String prefix) {
    int count = 0;
    while (commit(prefix + count, 31) == CoordinatorError.NONE) {
      count++;
    }
    return count;
  }

  /** Leaves less free memory than a member or a transactional id needs. */
  private void fillWithOffsets() {
    commit("large", PARTITIONS);
    int length = 1;
    for (int step : new int[] {250, 25, 5}) {
      while (commit("large", PARTITIONS, "x".repeat(length + step)) == CoordinatorError.NONE) {
        length += step;
      }
    }
  }

  private void fillWithIds() {
    for (int i = 0; i < 200; i++) {
      driver.advance(1);
      init("id" + i);
    }
  }

  private Object commit(String group, int partitions) {
    return commit(group, partitions, "");
  }

  private Object commit(String group, int partitions, String metadata) {
    var commit = kafkaCommit(partitions, metadata);
    return driver.ask(ticket -> new GroupEvent.Request(ticket, group, commit)).resultNow();
  }

  private static KafkaCommit kafkaCommit(int partitions, String metadata) {
    var offsets =
        IntStream.range(0, partitions)
            .mapToObj(i -> new PartitionId(PARTITION.topicId(), i))
            .map(partition -> new PartitionOffset(partition, 1, -1, metadata))
            .toList();
    return new KafkaCommit(new MemberIdentity("", ""), -1, offsets);
  }

  /** A commit would create a consumer group, which share members cannot join. */
  private void createWithOffsets(GroupSummary.Kind kind, int partitions) {
    if (kind != GroupSummary.Kind.SHARE) {
      commit("g", partitions);
      return;
    }
    var ids =
        IntStream.range(0, partitions)
            .mapToObj(i -> new PartitionId(PARTITION.topicId(), i))
            .toList();
    var demand =
        new ShareRequest.Demand(
            ids, 1, 0, Map.of(), _ -> Optional.of(new LogBounds(1, 1, 1)), SendState.SENT);
    for (ShareRequest request :
        List.<ShareRequest>of(
            new ShareRequest.Heartbeat("m", 0, null, "c", "h", List.of("t")),
            new ShareRequest.Fetch(new Worker("m", 1), Map.of(), demand, false),
            new ShareRequest.Heartbeat("m", -1, null, "c", "h", null))) {
      driver.ask(ticket -> new GroupEvent.Request(ticket, "g", request)).resultNow();
    }
    // A share group starts all partitions of a topic at once.
    assertEquals(PARTITIONS, driver.groups.positions("g").orElseThrow().commits().size());
  }

  private void join(GroupSummary.Kind kind, String instance) {
    switch (kind) {
      case NATIVE -> {
        var joined =
            driver.ask(ticket ->
                new NativeRequest.Join(
                    ticket, 1, 1, "g", "m" + ticket, instance, 1000, 1000, "", List.of("t")));
        assertInstanceOf(NativeResult.Joined.class, joined.resultNow());
      }
      case CLASSIC -> {
        var client = driver.client(instance);
        var joined = client.join();
        driver.advance(ClassicDriver.WINDOW_MS);
        assertInstanceOf(ClassicResponse.Joined.class, joined.resultNow());
        assertInstanceOf(ClassicResponse.Synced.class, client.sync().resultNow());
      }
      case SHARE -> {
        var result =
            driver.ask(ticket ->
                new GroupEvent.Request(
                    ticket,
                    "g",
                    new ShareRequest.Heartbeat("m" + ticket, 0, null, "c", "h", List.of("t"))));
        assertInstanceOf(ShareResponse.Accepted.class, (ShareResponse) result.resultNow());
      }
      case CONSUMER -> {
        var result =
            driver.ask(ticket -> new GroupEvent.Request(ticket, "g", first(ticket, instance)));
        assertInstanceOf(ConsumerResponse.Accepted.class, (ConsumerResponse) result.resultNow());
      }
    }
  }

  private static ConsumerHeartbeat first(long member, String instance) {
    var sender = new ConsumerMember.Client("m" + member, instance, "", "c", "h", 1000, 1000);
    return new ConsumerHeartbeat(sender, 0, List.of("t"), null, null, Set.of(), _ -> true);
  }

  private ProducerEpoch init(String id) {
    return transact(id, new TransactionRequest.Init(ProducerEpoch.NONE, 60_000, ++producerIds))
        .producer();
  }

  private CoordinatorError begin(String id, ProducerEpoch producer) {
    return transact(id, new TransactionRequest.AddPartitions(producer, List.of(PARTITION))).error();
  }

  private GroupResult.Transactional transact(String id, TransactionRequest request) {
    return assertInstanceOf(
        GroupResult.Transactional.class,
        driver.ask(ticket -> new GroupEvent.Transactional(ticket, id, request)).resultNow());
  }

  private List<String> names() {
    return driver.groups.list().stream().map(GroupSummary::group).toList();
  }
}
