package io.minikafka.group;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TopicIds;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.StartQueue;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Where a new share group starts in a topic that others have used. Each log has 100 records. */
class UsedTopicsTest {
  private StartDriver driver = withRecords(100, 1 << 20);

  @Test
  void jobThatFinishedOutOfOrderUsesTheTopic() {
    driver.work("a", true, 1, 5, _ -> false);
    assertTrue(admitsHttp("b"), "deliveries alone finish nothing");
    driver.work("b", true, 1, 5, offset -> offset == 3);
    assertEquals(List.of(0L, 0L), driver.offsets("b"));
    assertFalse(admitsHttp("c"));
    driver.delete("b");
    assertFalse(admitsHttp("c"));
  }

  @Test
  void firstKafkaQueueRunsWhatAReaderHasRead() {
    driver.reset("peek", 100);
    assertEquals(List.of(0L, 0L), kafkaStart("mailers"));
  }

  @Test
  void deletedReaderLeavesNoTrace() {
    driver.reset("peek", 100);
    driver.delete("peek");
    assertTrue(admitsHttp("first"));
    assertEquals(List.of(0L, 0L), driver.offsets("first"));
  }

  @Test
  void readerDoesNotMoveARenamedOrMistypedQueue() {
    driver.resetQueue("old", 40);
    driver.reset("behind", 5);
    assertEquals(List.of(40L, 40L), kafkaStart("typo"));
    List.of("old", "typo", "behind").forEach(driver::delete);
    driver.reset("ahead", 100);
    assertEquals(List.of(40L, 40L), kafkaStart("renamed"));
  }

  @Test
  void refusalOffersTheEarliestStartOnlyIfNoQueueHasRunTheJobs() {
    driver.reset("peek", 100);
    assertTrue(refusal("new").endsWith("group reset new --topic t --to-earliest"), refusal("new"));
    driver.resetQueue("mailers", 10);
    assertTrue(refusal("new").endsWith("group reset new --topic t --to-latest"), refusal("new"));
    driver.delete("mailers");
    assertTrue(refusal("new").endsWith("group reset new --topic t --to-latest"), refusal("new"));
  }

  @Test
  void historyThatRetentionHasDeletedRefusesNobody() {
    driver.resetQueue("a", 10);
    driver.logStart = 9;
    assertFalse(admitsHttp("b"));
    driver.logStart = 10;
    assertTrue(admitsHttp("b"));
  }

  @Test
  void deletedOrAbandonedGroupDoesNotHoldNewOnesBack() {
    driver.resetQueue("abandoned", 3);
    driver.nowMs += StartDriver.RETENTION_MS;
    driver.resetQueue("typo", 5);
    driver.delete("typo");
    driver.resetQueue("slow", 80);
    driver.resetQueue("fast", 90);
    assertEquals(List.of(80L, 80L), kafkaStart("new"));
    List.of("new", "slow", "fast").forEach(driver::delete);
    assertEquals(List.of(90L, 90L), kafkaStart("newer"));
  }

  @Test
  void partitionWhoseOffsetWasDeletedContinuesThere() {
    assertTrue(admitsHttp("a"));
    driver.resetQueue("a", 40);
    driver.ask(new GroupEvent.DeleteOffsets(1, "a", List.of(driver.partition(1)), false));
    assertEquals(List.of(40L), driver.offsets("a"));
    driver.restart();
    assertEquals(List.of(40L, 40L), driver.offsets("a"));
  }

  @Test
  void evictedQueueStillUsesTheTopic() {
    driver = withRecords(1, 1 << 20);
    driver.resetQueue("evicted", 100);
    driver.nowMs += StartDriver.RETENTION_MS;
    driver.heartbeat("new", ShareRequest.Heartbeat.JOIN);
    assertEquals(List.of(), driver.offsets("evicted"));
    assertEquals(List.of(100L, 100L), kafkaStart("new"));
  }

  @Test
  void truncationLowersTheOffsetsOfDeletedGroups() {
    driver.resetQueue("a", 90);
    driver.delete("a");
    driver.tell(new GroupEvent.PartitionOpened(driver.partition(1), _ -> 50));
    assertEquals(List.of(90L, 50L), kafkaStart("a"));
  }

  @Test
  void manyDeletionsStayWithinTheMemoryShareAndStillUseTheTopic() {
    for (long maxBytes : List.of(1L << 20, 8_000L)) {
      driver = withRecords(100, maxBytes);
      for (int i = 1; i <= 50; i++) {
        driver.resetQueue("g" + i, 100 - i);
        driver.delete("g" + i);
      }
      long bytes = driver.groups.memoryBytes();
      assertTrue(bytes > 0 && bytes <= Math.min(1_200, maxBytes / 16), bytes + " bytes");
      var declared = (StartQueue.Started) driver.declare("g1", new OffsetReset.Earliest());
      assertTrue(declared.warning().contains("group reset g1"), declared::toString);
      assertEquals(List.of(50L, 50L), kafkaStart("g50"));
      driver.delete("g50");
      assertEquals(List.of(99L, 99L), kafkaStart("g2"));
      driver.replaceTopic(new UUID(2, 2));
      driver.delete("g2");
      assertEquals(0, driver.groups.memoryBytes());
    }
  }

  @Test
  void nothingIsStoredBeforeTheUpgradeIsFinalized() {
    driver.format = FormatVersion.QUEUES - 1;
    driver.restart();
    driver.resetQueue("a", 10);
    assertFalse(admitsHttp("b"));
    driver.delete("a");
    assertTrue(driver.log.values().stream().noneMatch(GroupRecord.UsedTopic.class::isInstance));
  }

  @Test
  void restoredTopicIsUsedOnceItHasRecords() {
    UUID original = UUID.fromString("00000000-0000-4000-8000-000000000001");
    driver.replaceTopic(TopicIds.forRestoreOf(original).findFirst().orElseThrow());
    assertTrue(admitsHttp("a"));
    driver.logEnd = 1;
    assertTrue(refusal("b").endsWith("--to-latest"), refusal("b"));
  }

  @Test
  void groupThatWaitsForATopicGetsItsFirstJobs() {
    driver.heartbeat("late", ShareRequest.Heartbeat.JOIN);
    driver.replaceTopic(new UUID(2, 2));
    driver.logEnd = 10;
    driver.resetQueue("consumer", 10);
    assertEquals(List.of(0L, 0L), kafkaStart("late"));
  }

  @Test
  void declarationKeepsABacklogAndLeavesOtherKindsAlone() {
    driver.declare("a", new OffsetReset.Earliest());
    driver.delete("a");
    driver.declare("a", new OffsetReset.Latest());
    assertEquals(List.of(0L, 0L), driver.offsets("a"));

    var classic = new GroupRecord.GroupKey("b");
    driver.log.put(
        classic, new GroupRecord.Group(classic, GroupRecord.Group.NATIVE, 3, "range", 0));
    driver.restart();
    assertInstanceOf(GroupResult.Refused.class, driver.declare("b", new OffsetReset.Earliest()));
  }

  @Test
  void declarationThatDoesNotFitCreatesNothing() {
    driver = withRecords(100, 1_400);
    assertInstanceOf(GroupResult.Refused.class, driver.declare("a", null));
    assertEquals(List.of(), driver.groups.list());
  }

  private static StartDriver withRecords(int maxGroups, long maxBytes) {
    var driver = new StartDriver(maxGroups, maxBytes);
    driver.logEnd = 100;
    return driver;
  }

  private String refusal(String group) {
    return requireNonNull(driver.work(group, true, 0, 1, _ -> false)).message();
  }

  private boolean admitsHttp(String group) {
    return driver.work(group, true, 0, 1, _ -> false) == null;
  }

  private List<Long> kafkaStart(String group) {
    assertNull(driver.work(group, false, 0, 1, _ -> false));
    return driver.offsets(group);
  }
}
