package io.minikafka.group;

import static io.minikafka.group.ShareDriver.LOCK_MS;
import static io.minikafka.group.ShareDriver.PARTITION;
import static io.minikafka.group.ShareDriver.acquired;
import static io.minikafka.group.share.Acknowledgement.Action.FINISH;
import static io.minikafka.group.share.Acknowledgement.Action.RELEASE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShareGroupTest {
  private static final GroupEvent.LogEnds UNKNOWN_ENDS = _ -> OptionalLong.empty();

  private ShareDriver driver = new ShareDriver(1 << 20);

  private List<DeliveredRange> fetch(Worker worker, int maxRecords, Acknowledgement... acks) {
    return acquired(driver.send(driver.request(worker, maxRecords, 0, List.of(acks))).resultNow());
  }

  private boolean acknowledge(Worker worker, Acknowledgement... acks) {
    var result = driver.send(driver.request(worker, 0, 0, List.of(acks))).resultNow();
    return ((ShareResponse.Fetched) result).rejected().isEmpty();
  }

  private static DeliveredRange range(long first, long end, int count) {
    return new DeliveredRange(first, end, count);
  }

  private static Acknowledgement finish(long first, long end) {
    return new Acknowledgement(first, end, FINISH);
  }

  private GroupResult reset(long offset, boolean force) {
    var current = driver.groups.positions("g").map(at -> at.commits().get(PARTITION));
    var change = new AdminEvent.OffsetChange(PARTITION, current, offset, 0, "");
    return driver
        .ask(ticket ->
            new AdminEvent.SetOffsets(
                ticket,
                "g",
                List.of(change),
                force,
                false,
                OptionalLong.empty(),
                _ -> OptionalLong.empty(),
                UNKNOWN_ENDS))
        .resultNow();
  }

  private GroupResult undo() {
    return driver
        .ask(ticket -> new AdminEvent.UndoReset(ticket, "g", true, false, UNKNOWN_ENDS))
        .resultNow();
  }

  @Test
  void anIdleGroupWritesNothing() {
    Worker a = driver.join("a");
    fetch(a, 10);
    int written = driver.log.size();
    for (int i = 0; i < 10; i++) {
      var parked = driver.send(driver.request(a, 10, 500, List.of()));
      assertFalse(parked.isDone());
      driver.advance(500);
      assertEquals(List.of(), acquired(parked.resultNow()));
      assertEquals(
          new ShareResponse.Accepted(1, 5_000, Optional.empty()), driver.heartbeat("a", 1));
    }
    assertEquals(written, driver.log.size());
  }

  @Test
  void oneSlowRecordStopsNothingAndTakesTwoRanges() {
    Worker slow = driver.join("slow");
    Worker fast = driver.join("fast");
    driver.append(100_001);
    fetch(slow, 1);
    for (long first = 1; first < driver.logEnd; first += 50) {
      assertEquals(List.of(range(first, first + 50, 1)), fetch(fast, 50));
      assertTrue(acknowledge(fast, finish(first, first + 50)));
    }
    assertEquals(
        List.of(range(0, 1, 1), range(1, 100_001, DeliveredRange.FINISHED)),
        driver.stored().deliveries());
  }

  @Test
  void theWorkerThatWaitedLongestGetsFreedLocks() {
    Worker a = driver.join("a");
    Worker b = driver.join("b");
    driver.append(500);
    assertEquals(List.of(range(0, 100, 1)), fetch(a, 500));
    var waiting = driver.send(driver.request(b, 500, 500, List.of()));
    assertFalse(waiting.isDone());
    assertEquals(List.of(), fetch(a, 500, finish(0, 100)));
    assertEquals(List.of(range(100, 200, 1)), acquired(waiting.resultNow()));
  }

  @Test
  void aRecordThatCrashesTheBrokerRunsOutOfAttemptsAlone() {
    Worker a = driver.join("a");
    List<GroupNews> news = new ArrayList<>();
    driver.onNews = news::add;
    driver.append(16);
    for (int i = 0; i < 100 && (i == 0 || driver.stored().offset() < 16); i++) {
      List<DeliveredRange> ranges = fetch(a, 100);
      if (ranges.stream().anyMatch(one -> one.first() <= 5 && one.end() > 5)) {
        driver.restart();
      } else {
        ranges.forEach(one -> acknowledge(a, finish(one.first(), one.end())));
      }
    }
    assertEquals(16, driver.stored().offset());
    assertEquals(
        List.of(
            new GroupNews.OutOfAttempts("g", "t", PARTITION, 5, 6),
            new GroupNews.Dropped(
                "g",
                "t",
                PARTITION,
                List.of(new DeliveredRange(5, 6, 5, DeliveredRange.Failure.EXHAUSTED, 0)))),
        news);
  }

  @Test
  void acknowledgementsOfAPartitionApplyTogetherOrNotAtAll() {
    Worker a = driver.join("a");
    driver.append(10);
    fetch(a, 5);
    assertFalse(acknowledge(a, finish(0, 2), finish(4, 6)));
    assertEquals(List.of(range(0, 5, 1)), driver.stored().deliveries());
  }

  @Test
  void aStallExtendsLocks() {
    Worker a = driver.join("a");
    driver.append(1);
    fetch(a, 1);
    driver.tell(new GroupEvent.Stalled(LOCK_MS));
    driver.advance(2 * LOCK_MS - 1);
    assertTrue(acknowledge(a, finish(0, 1)));
    assertEquals(1, driver.stored().offset());
  }

  @Test
  void aLargeGapIsSkippedInOneStep() {
    Worker a = driver.join("a");
    driver.append(1_000_001);
    fetch(a, 10);
    var gap =
        new ShareRequest.Adjustment(
            List.of(new OffsetRange(0, 1_000_000)), List.of(), Optional.empty());
    driver.send(new ShareRequest.Adjust(a, Map.of(PARTITION, gap))).resultNow();
    assertEquals(List.of(range(1_000_000, 1_000_001, 1)), fetch(a, 10));
  }

  @Test
  void offsetsThatATruncatedLogReusesAreDeliveredAgain() {
    Worker a = driver.join("a");
    driver.append(10);
    fetch(a, 10);
    acknowledge(a, finish(2, 8));
    driver.tell(new GroupEvent.PartitionOpened(PARTITION, _ -> 5));
    assertEquals(List.of(range(5, 10, 1)), fetch(a, 10));
  }

  @Test
  void aResetReplaysFinishedRecordsAndItsUndoRestoresThem() {
    Worker a = driver.join("a");
    driver.append(10);
    fetch(a, 10);
    acknowledge(a, finish(2, 8));
    List<DeliveredRange> before = driver.stored().deliveries();
    assertEquals(BrokerError.GROUP_IN_USE, ((GroupResult.Refused) reset(0, false)).error());
    assertInstanceOf(GroupResult.OffsetsSet.class, reset(0, true));
    assertFalse(acknowledge(a, finish(0, 2)));
    driver.restart();
    assertInstanceOf(GroupResult.Undone.class, undo());
    assertEquals(before, driver.stored().deliveries());

    reset(0, true);
    assertEquals(List.of(range(0, 10, 1)), fetch(a, 10));
    assertEquals(BrokerError.STATE_MOVED, ((GroupResult.Refused) undo()).error());
  }

  @Test
  void theAssignmentAfterARestartSurvivesALostResponse() {
    int epoch = ((ShareResponse.Accepted) driver.heartbeat("a", 0)).epoch();
    driver.partitions = 2;
    driver.restart();
    var lost = (ShareResponse.Accepted) driver.heartbeat("a", epoch);
    assertEquals(List.of("t"), lost.topics().orElseThrow());
    assertEquals(lost, driver.heartbeat("a", epoch));
  }

  @Test
  void aGroupThatAResetCreatedBecomesAShareGroupAndStaysOne() {
    driver.append(10);
    reset(7, false);
    Worker a = driver.join("a");
    assertEquals(List.of(range(7, 10, 1)), fetch(a, 10));
    assertTrue(
        driver.log.stream()
            .anyMatch(
                one -> one instanceof GroupRecord.Group g && g.kind() == GroupRecord.Group.SHARE));
    driver.heartbeat("a", -1);
    assertTrue(acknowledge(a, new Acknowledgement(7, 10, RELEASE)));
    assertEquals(List.of(), fetch(a, 10));

    var joined =
        driver.ask(ticket ->
            new NativeRequest.Join(ticket, 1, 1, "g", "n", "", 1000, 1000, "", List.of("t")));
    assertTrue(((GroupResult.Refused) joined.resultNow()).message().contains("share group"));
    var commit = new KafkaCommit(new MemberIdentity("", ""), -1, List.of());
    assertEquals(
        new GroupResult.Status(CoordinatorError.GROUP_ID_NOT_FOUND),
        driver.send(commit).resultNow());
  }

  @Test
  void offsetsOfAnUnusedGroupDoNotExpire() {
    Worker a = driver.join("a");
    driver.append(10);
    fetch(a, 10);
    acknowledge(a, finish(0, 10));
    driver.heartbeat("a", -1);
    driver.nowMs += 100_000;
    // Retention has emptied the log.
    driver.tell(new GroupEvent.Sweep(_ -> OptionalLong.of(10), _ -> OptionalLong.of(10)));
    driver.append(5);
    assertEquals(List.of(range(10, 15, 1)), fetch(driver.join("a"), 20));
  }

  @Test
  void locksOfDeletedGroupsAndTopicsFreeTheirMemory() {
    Worker a = driver.join("a");
    driver.append(10);
    fetch(a, 10);
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.EMPTY));
    assertEquals(Map.of(), driver.groups.describe("g", 0).orElseThrow().inFlight());

    driver.restart();
    fetch(a, 10);
    driver.heartbeat("a", -1);
    driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)).resultNow();
    driver.advance(LOCK_MS);
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.EMPTY));
    assertEquals(0, driver.groups.memoryBytes());
  }

  @Test
  void fragmentationStopsAtTheMemoryLimitAndWorkGoesOn() {
    driver = new ShareDriver(6_000);
    Worker a = driver.join("a");
    driver.append(200);
    fetch(a, 100);
    var everyOther =
        LongStream.range(0, 50)
            .mapToObj(i -> finish(2 * i + 1, 2 * i + 2))
            .toArray(Acknowledgement[]::new);
    assertFalse(acknowledge(a, everyOther));
    assertTrue(driver.groups.memoryBytes() <= 6_000);
    assertEquals(List.of(range(100, 200, 1)), fetch(a, 100, finish(0, 100)));
  }
}
