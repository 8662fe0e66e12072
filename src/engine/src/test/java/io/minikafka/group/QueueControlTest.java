package io.minikafka.group;

import static io.minikafka.group.ShareDriver.PARTITION;
import static io.minikafka.group.config.GroupConfigKey.SHARE_DELIVERY_COUNT_LIMIT;
import static io.minikafka.group.config.GroupConfigKey.SHARE_MAX_DELIVERIES_PER_SECOND;
import static io.minikafka.group.config.GroupConfigKey.SHARE_ORDERED;
import static io.minikafka.group.config.GroupConfigKey.SHARE_RETRY_BACKOFF_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.JobLog;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.Pause;
import io.minikafka.group.share.Purge;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.group.share.Queues;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.StartQueue;
import io.minikafka.group.share.Worker;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The cases of counts, pauses, purges, rate and order that the simulation does not reach. */
@NullMarked
class QueueControlTest {
  private static final UUID TOKEN = new UUID(7, 7);

  private final ShareDriver driver = new ShareDriver(16 << 20);

  @Test
  void declaredQueueHasCountsAndNoWorkersUntilOneAsks() {
    driver.nowMs = 5;
    declare();
    driver.append(1_041);
    var waiting = new JobCounts(1_041, 0, 0, 0, false);
    assertEquals(
        new QueueStatus(
            "g",
            List.of(new QueueStatus.Topic("t", waiting, false)),
            OptionalLong.empty(),
            OptionalLong.empty()),
        status());

    driver.take(TOKEN);
    driver.settle(0, TOKEN, Action.FINISH);
    driver.advance(ShareDriver.SESSION_MS - 1);
    assertTrue(status().topics().getFirst().hasWorkers());
    driver.advance(1);
    assertFalse(status().topics().getFirst().hasWorkers());
  }

  @Test
  void waitingLeavesOutDeletedJobsAndFinalMarkers() {
    declare();
    assertEquals(
        new JobCounts(6, 0, 0, 0, true), status(new JobLog(3, 10, 9, Long.MAX_VALUE)).total());
    assertEquals(new JobCounts(7, 0, 0, 0, false), status(new JobLog(3, 10, 10, 3)).total());
    assertEquals(JobCounts.NONE, status(new JobLog(9, 10, 9, Long.MAX_VALUE)).total());
    driver.configure(GroupConfigKey.SHARE_ISOLATION_LEVEL, "read_uncommitted");
    assertEquals(1, status(new JobLog(9, 10, 9, Long.MAX_VALUE)).total().waiting());
  }

  @Test
  void lastAttemptThatARestartEndsCountsAsFailedWithoutAWorker() {
    driver.configure(SHARE_DELIVERY_COUNT_LIMIT, 2);
    Worker worker = driver.join("a");
    driver.append(1);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertEquals(1, fetch(worker, 1).size());
      driver.restart();
    }
    assertEquals(new JobCounts(0, 0, 0, 1, false), status().total());
  }

  @Test
  void pauseIsHiddenSurvivesConfigChangesAndEndsWithItsGroup() {
    declare();
    driver.send(new Pause(true, true)).resultNow();
    assertEquals(OptionalLong.empty(), status().pausedAtMs());
    driver.send(new Pause(true, false)).resultNow();
    assertEquals(List.of(), driver.groups.configured());
    assertEquals(Optional.empty(), GroupConfigKey.of("share.paused.at.ms"));
    assertFalse(driver.groups.config("g").isListed(GroupConfigKey.SHARE_PAUSED_AT_MS));

    driver.advance(10);
    var all = Set.copyOf(GroupConfigKey.settable());
    driver.ask(t -> new AdminEvent.AlterConfig(t, "g", Map.of(), all, false)).resultNow();
    assertEquals(new Pause.Done(false), driver.send(new Pause(true, false)).resultNow());
    assertEquals(OptionalLong.of(0), status().pausedAtMs());

    driver.configure(SHARE_ORDERED, true);
    driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false, "")).resultNow();
    driver.restart();
    assertEquals(Map.of(SHARE_ORDERED, "true"), driver.groups.config("g").overrides());
    assertEquals(BrokerError.UNKNOWN_GROUP, refusal(new Pause(true, false)).error());
  }

  @Test
  void pausedGroupStartsInANewTopicAndDoesNotExpire() {
    driver.configure(GroupConfigKey.SHARE_AUTO_OFFSET_RESET, "latest");
    driver.send(new ShareRequest.Create()).resultNow();
    driver.send(new Pause(true, false)).resultNow();
    driver.advance(10_000_000);
    driver.tell(new GroupEvent.Sweep(_ -> OptionalLong.of(0), _ -> OptionalLong.of(0)));
    Worker worker = driver.join("a");
    assertEquals(List.of(), fetch(worker, 5));
    driver.append(2);
    assertEquals(List.of(), fetch(worker, 5));
    driver.send(new Pause(false, false)).resultNow();
    assertEquals(List.of(new DeliveredRange(0, 2, 1)), fetch(worker, 5));
  }

  @Test
  void beforeFinalizingOnlyAPurgeWorks() {
    driver.format = FormatVersion.SCHEDULES;
    driver.append(3);
    driver.take(TOKEN);
    assertTrue(refusal(new Pause(true, false)).message().contains("upgrade finalize"));
    assertEquals(new Pause.Done(false), driver.send(new Pause(false, false)).resultNow());
    for (var config :
        Map.of(SHARE_ORDERED, "true", SHARE_MAX_DELIVERIES_PER_SECOND, "5").entrySet()) {
      var result =
          driver.ask(
              t -> new AdminEvent.AlterConfig(t, "g", Map.ofEntries(config), Set.of(), false));
      String message = assertInstanceOf(GroupResult.Refused.class, result.resultNow()).message();
      assertTrue(message.startsWith(config.getKey().key() + " needs data format 8"), message);
    }
    driver.configure(SHARE_DELIVERY_COUNT_LIMIT, 3);

    driver.send(new Purge(Optional.empty(), _ -> Optional.of(log()), false)).resultNow();
    driver.restart();
    assertEquals(3, driver.stored().offset());
  }

  @Test
  void purgeRefusesAnOfflinePartitionAndReportsNoDrops() {
    declare();
    driver.append(3);
    assertEquals(
        BrokerError.PARTITION_OFFLINE,
        refusal(new Purge(Optional.empty(), _ -> Optional.empty(), false)).error());
    List<Object> news = new ArrayList<>();
    driver.onNews = news::add;
    driver.send(new Purge(Optional.empty(), _ -> Optional.of(log()), false)).resultNow();
    assertEquals(JobCounts.NONE, status().total());
    assertEquals(List.of(), news);
  }

  @Test
  void resetThatWorkersOvertakeNamesPauseAndPurge() {
    driver.append(3);
    driver.take(TOKEN);
    var change = new AdminEvent.OffsetChange(PARTITION, Optional.of(driver.stored()), 3, 0, "");
    driver.settle(0, TOKEN, Action.FINISH);
    var result =
        driver.ask(ticket ->
            new AdminEvent.SetOffsets(
                ticket,
                "g",
                List.of(change),
                true,
                false,
                OptionalLong.empty(),
                _ -> OptionalLong.of(0),
                _ -> OptionalLong.of(3)));
    String message = assertInstanceOf(GroupResult.Refused.class, result.resultNow()).message();
    assertTrue(message.contains("group purge") && message.contains("group pause"), message);
  }

  @Test
  void restOfAKafkaBatchObeysRateOrderAndPause() {
    driver.configure(SHARE_MAX_DELIVERIES_PER_SECOND, 5);
    Worker worker = driver.join("a");
    driver.append(20);
    fetch(worker, 2);
    assertEquals(Map.of(PARTITION, new OffsetRange(2, 5)), extend(worker, 2));
    assertEquals(List.of(), fetch(worker, 2));

    driver.configure(SHARE_MAX_DELIVERIES_PER_SECOND, 0);
    driver.configure(SHARE_ORDERED, true);
    assertEquals(Map.of(), extend(worker, 5));
    driver.configure(SHARE_ORDERED, false);
    driver.send(new Pause(true, false)).resultNow();
    assertEquals(Map.of(), extend(worker, 5));
    driver.send(new Pause(false, false)).resultNow();
    assertEquals(Map.of(PARTITION, new OffsetRange(5, 20)), extend(worker, 5));
  }

  @Test
  void offsetWithoutARecordCostsNoToken() {
    driver.configure(SHARE_MAX_DELIVERIES_PER_SECOND, 1);
    Worker worker = driver.join("a");
    driver.append(3);
    assertEquals(List.of(new DeliveredRange(0, 1, 1)), fetch(worker, 5));
    adjust(
        worker,
        new ShareRequest.Adjustment(List.of(new OffsetRange(0, 1)), List.of(), Optional.empty()));
    assertEquals(List.of(new DeliveredRange(1, 2, 1)), fetch(worker, 5));
    assertEquals(List.of(), fetch(worker, 5));
  }

  @Test
  void partitionsShareTheRate() {
    driver.partitions = 2;
    driver.restart();
    driver.configure(SHARE_MAX_DELIVERIES_PER_SECOND, 1);
    driver.configure(GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, 60_000);
    Worker worker = driver.join("a");
    var demand =
        new ShareRequest.Demand(
            List.of(PARTITION, new PartitionId(PARTITION.topicId(), 1)),
            1,
            60_000,
            Map.of(),
            _ -> Optional.of(new LogBounds(0, 99, 99)),
            SendState.SENT);
    List<Integer> served = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      var _ =
          driver.ask(
              ticket ->
                  new GroupEvent.Request(
                      ticket, "g", new ShareRequest.Fetch(worker, Map.of(), demand, false)),
              result -> served.add(ShareDriver.acquired(result).isEmpty() ? 1 : 0));
    }
    driver.advance(8_000);
    assertEquals(List.of(0, 0, 1, 0, 1, 0, 1, 0, 1), served);
  }

  @Test
  void retryInAnEarlyPageBlocksAnOrderedPartition() {
    driver.configure(SHARE_RETRY_BACKOFF_MS, 800);
    Worker worker = driver.join("a");
    driver.append(200);
    fetch(worker, 100);
    List<Acknowledgement> acks = new ArrayList<>();
    for (long offset = 0; offset < 100; offset++) {
      acks.add(
          new Acknowledgement(
              offset,
              offset + 1,
              offset % 2 == 0 ? Action.RELEASE : offset < 50 ? Action.FINISH : Action.RETURN));
    }
    driver.send(driver.request(worker, 0, 0, acks)).resultNow();
    driver.configure(SHARE_ORDERED, true);
    var waiting = driver.send(driver.request(worker, 10, 5_000, List.of()));
    driver.advance(899);
    assertFalse(waiting.isDone());
    driver.advance(1);
    assertEquals(List.of(new DeliveredRange(0, 1, 2)), ShareDriver.acquired(waiting.resultNow()));
  }

  private void declare() {
    var start =
        new StartQueue("t", Optional.empty(), _ -> Optional.of(new LogBounds(0, 0, 0)), false);
    assertInstanceOf(StartQueue.Started.class, driver.send(start).resultNow());
  }

  private List<DeliveredRange> fetch(Worker worker, int maxRecords) {
    return ShareDriver.acquired(
        driver.send(driver.request(worker, maxRecords, 0, List.of())).resultNow());
  }

  private Map<PartitionId, OffsetRange> extend(Worker worker, long first) {
    return adjust(
        worker,
        new ShareRequest.Adjustment(List.of(), List.of(), Optional.of(new OffsetRange(first, 20))));
  }

  private Map<PartitionId, OffsetRange> adjust(Worker worker, ShareRequest.Adjustment adjustment) {
    var result = driver.send(new ShareRequest.Adjust(worker, Map.of(PARTITION, adjustment)));
    return assertInstanceOf(ShareResponse.Adjusted.class, result.resultNow()).acquired();
  }

  private GroupResult.Refused refusal(GroupRequest request) {
    return assertInstanceOf(GroupResult.Refused.class, driver.send(request).resultNow());
  }

  private JobLog log() {
    return new JobLog(0, driver.logEnd, Long.MAX_VALUE, 0);
  }

  private QueueStatus status() {
    return status(log());
  }

  private QueueStatus status(JobLog log) {
    return new Queues(driver.groups, _ -> Optional.of(log), driver.nowMs, driver.nowMs)
        .find("g")
        .orElseThrow()
        .status();
  }
}
