package io.minikafka.group;

import static io.minikafka.group.ShareDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Retry delays, dropped records, and records that wait for their dead letters. */
class ShareFailuresTest {
  private final List<DeliveredRange> dropped = new ArrayList<>();
  private final ShareDriver driver = new ShareDriver(60_000);
  private final Worker worker = driver.join("a");

  @BeforeEach
  void listen() {
    driver.onNews =
        news -> {
          if (news instanceof GroupNews.Dropped drop) {
            dropped.addAll(drop.ranges());
          }
        };
  }

  @Test
  void delayDoublesUpToItsLimitSurvivesARestartAndWakesAParkedFetch() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 800);
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MAX_MS, 4_000);
    driver.append(1);
    fetch();
    int count = 1;
    for (int delayMs : List.of(800, 1_600, 3_200, 4_000)) {
      acknowledge(0, 1, Action.RELEASE);
      driver.advance(delayMs / 2);
      driver.restart();
      var parked = driver.send(driver.request(worker, 1, 60_000, List.of()));
      driver.advance(delayMs / 2 - 1);
      assertFalse(parked.isDone());
      driver.advance(delayMs / 8 + 1);
      assertEquals(ranges(0, 1, ++count), ShareDriver.acquired(parked.resultNow()));
    }
  }

  @Test
  void expiredLockIsDelayedUntilTheDelayIsTurnedOff() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 60_000);
    driver.append(1);
    fetch();
    driver.advance(ShareDriver.LOCK_MS);
    assertEquals(List.of(), fetch());
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 0);
    assertEquals(ranges(0, 1, 2), fetch());
  }

  @Test
  void clockThatIsSetBackDoesNotHoldARecord() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 100);
    driver.advance(50_000);
    driver.append(1);
    fetch();
    acknowledge(0, 1, Action.RELEASE);
    driver.nowMs = 0;
    driver.restart();
    assertEquals(ranges(0, 1, 2), fetch());
  }

  @Test
  void waitingRecordsDoNotFillTheWindow() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 8_000);
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    driver.append(10_000);
    for (long first = 0; first < 10_000; first += 100) {
      assertEquals(ranges(first, first + 100, 1), fetch());
      acknowledge(first, first + 100, first < 5_000 ? Action.RELEASE : Action.REJECT);
      driver.advance(1);
    }
    assertEquals(2, driver.stored().deliveries().size());
    driver.advance(9_000);
    assertEquals(ranges(0, ShareDriver.MAX_LOCKS, 2), fetch());
  }

  @Test
  void newRecordsPauseBeforeWaitingOnesFillTheMemory() {
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    driver.append(1_000_000);
    long next = 0;
    for (; !fetch().isEmpty(); next += 100) {
      acknowledge(next, next + 1, Action.REJECT);
      acknowledge(next + 1, next + 100, Action.FINISH);
    }
    assertEquals(25_000, (double) driver.groups.memoryBytes(), 1_000);
    driver
        .send(new ShareRequest.DeadLettersWritten(PARTITION, List.of(new OffsetRange(0, next))))
        .resultNow();
    assertEquals(ranges(next, next + 100, 1), fetch());
    assertEquals(List.of(), dropped);
  }

  @Test
  void pausingNewRecordsDoesNotReportAFullLimit() {
    List<GroupNews> news = new ArrayList<>();
    driver.onNews = news::add;
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    driver.append(1_000_000);
    for (long next = 0; !fetch().isEmpty(); next += 100) {
      acknowledge(next, next + 1, Action.REJECT);
      acknowledge(next + 1, next + 100, Action.FINISH);
    }

    assertEquals(List.of(), driver.groups.highLimits(0));
    assertEquals(
        List.of(), news.stream().filter(GroupNews.RefusedAtLimit.class::isInstance).toList());
  }

  @Test
  void withoutTheConfigsEveryDropIsReportedAndTheFormatStays() {
    driver.append(2);
    fetch();
    acknowledge(0, 1, Action.REJECT);
    driver.append(3);
    driver.logStart = 4;
    assertEquals(ranges(4, 5, 1), fetch());
    acknowledge(1, 2, Action.FINISH);
    assertEquals(
        List.of(
            new DeliveredRange(0, 1, 1, Failure.REJECTED, 0),
            new DeliveredRange(2, 4, 0, Failure.DELETED, 0)),
        dropped);
    assertTrue(driver.log.stream().noneMatch(ShareFailuresTest::storesWaitingRecords));
  }

  private static boolean storesWaitingRecords(GroupRecord record) {
    return record instanceof GroupRecord.Commit commit
        && commit.value().count(DeliveredRange::isDeferred) > 0;
  }

  @Test
  void retentionKeepsLettersDueAndRemovingTheTopicReportsThem() {
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    driver.append(2);
    fetch();
    acknowledge(0, 1, Action.REJECT);
    acknowledge(1, 2, Action.RELEASE);
    assertTrue(storesWaitingRecords(driver.log.getLast()));
    driver.logStart = 2;
    fetch();
    driver.restart();
    var due =
        List.of(
            new DeliveredRange(0, 1, 1, Failure.REJECTED, 0),
            new DeliveredRange(1, 2, 1, Failure.DELETED, 0));
    assertEquals(due, driver.stored().deliveries());
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "");
    assertEquals(due, dropped);
  }

  @Test
  void marksOfLettersThatWereSentBackFollowTruncationAndDeletion() {
    driver
        .send(new ShareRequest.Redrive(PARTITION, List.of(new OffsetRange(2, 9)), Map.of()))
        .resultNow();
    driver.tell(new GroupEvent.PartitionOpened(PARTITION, _ -> 5));
    driver.restart();
    assertEquals(
        ranges(2, 5, DeliveredRange.FINISHED),
        ShareProtocol.redriven(driver.groups, "g").get(PARTITION).deliveries());
    driver.heartbeat("a", -1);
    driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)).resultNow();
    assertEquals(0, driver.groups.memoryBytes());
  }

  private static List<DeliveredRange> ranges(long first, long end, int count) {
    return List.of(new DeliveredRange(first, end, count));
  }

  private List<DeliveredRange> fetch() {
    return ShareDriver.acquired(driver.send(driver.request(worker, 500, 0, List.of())).resultNow());
  }

  private void acknowledge(long first, long end, Action action) {
    var request = driver.request(worker, 0, 0, List.of(new Acknowledgement(first, end, action)));
    assertEquals(Map.of(), ((ShareResponse.Fetched) driver.send(request).resultNow()).rejected());
  }
}
