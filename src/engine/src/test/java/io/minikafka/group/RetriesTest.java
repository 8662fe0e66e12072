package io.minikafka.group;

import static io.minikafka.group.ShareDriver.LIMIT;
import static io.minikafka.group.ShareDriver.PARTITION;
import static io.minikafka.group.config.GroupConfigKey.SHARE_ORDERED;
import static io.minikafka.group.config.GroupConfigKey.SHARE_RETRY_BACKOFF_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.directory.FormatVersion;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.FailureRequest;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.JobLog;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.Purge;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.group.share.Queues;
import io.minikafka.group.share.RetryDelay;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retries, snoozes and renewals beside new jobs, with the memory of a 256 MiB broker. */
@NullMarked
class RetriesTest {
  private static final int HOUR_MS = 3_600_000;

  private ShareDriver driver = new ShareDriver(5 << 20);
  private long tokens;

  @Test
  void snoozeUsesNoAttemptAndSurvivesARestart() {
    driver.append(1);
    for (int i = 0; i < 2 * LIMIT; i++) {
      Worker worker = http();
      assertEquals(List.of(new DeliveredRange(0, 1, 1)), fetch(worker, 1));
      snooze(worker, 0, 8_000);
      driver.restart();
      driver.advance(7_999);
      assertEquals(new JobCounts(0, 0, 1, 0, false), status().total());
      assertEquals(List.of(), fetch(http(), 1));
      driver.advance(1_001);
    }
  }

  @Test
  void snoozeWakesAParkedFetchAndBlocksAnOrderedQueue() {
    driver.configure(SHARE_ORDERED, true);
    driver.append(2);
    Worker worker = http();
    fetch(worker, 1);
    snooze(worker, 0, 512);
    var parked = driver.send(driver.request(driver.join("a"), 10, 60_000, List.of()));
    driver.advance(511);
    assertFalse(parked.isDone());
    driver.advance(1);
    assertEquals(List.of(new DeliveredRange(0, 1, 1)), ShareDriver.acquired(parked.resultNow()));
  }

  @Test
  void longestSnoozeEndsOnTimeUnlessTheClockIsSetFarBack() {
    var delay = new RetryDelay(driver.groups.config("g"), 0);
    long dayMs = Acknowledgement.MAX_DELAY_MS;
    assertEquals(2 * dayMs, delay.leftMs(0, -2 * dayMs));
    assertEquals(0, delay.leftMs(0, -2 * dayMs - 1));
    driver.append(1);
    Worker worker = http();
    fetch(worker, 1);
    snooze(worker, 0, dayMs);
    driver.advance(dayMs - 1);
    assertEquals(1, status().total().retrying());
    driver.advance(66_000);
    assertEquals(1, status().total().waiting());
  }

  @Test
  void jobsThatKeepSnoozingStarveNeitherNewJobsNorEachOther() {
    driver.append(1_000);
    Set<Long> finished = new HashSet<>();
    Set<Long> seen = new HashSet<>();
    for (int i = 0; i < 4_000; i++) {
      Worker worker = http();
      long offset = fetch(worker, 1).getFirst().first();
      // Every hundredth later job snoozes once.
      if (offset < 320 || (offset % 100 == 0 && seen.add(offset))) {
        snooze(worker, offset, 10);
      } else {
        acknowledge(worker, List.of(new Acknowledgement(offset, offset + 1, Action.FINISH)));
        finished.add(offset);
      }
      driver.advance(10);
    }
    assertEquals(680, finished.size());
  }

  @Test
  void sixtyThousandScatteredRetriesStopNothing() {
    assertEquals(180_000, releaseEvery(3, 180_000));
    driver.restart();
    assertEquals(new JobCounts(0, 0, 60_000, 0, false), status().total());
    assertEquals(Optional.empty(), status().stopped());
    driver.configure(SHARE_RETRY_BACKOFF_MS, 0);
    assertEquals(new JobCounts(60_000, 0, 0, 0, false), status().total());
    driver.send(new Purge(Optional.empty(), _ -> Optional.of(log()), false)).resultNow();
    assertEquals(180_000, driver.stored().offset());
  }

  @Test
  void memoryStopsNewJobsButNeitherDueSnoozesNorAnotherQueue() {
    driver = new ShareDriver(1 << 20);
    driver.append(1);
    Worker worker = http();
    fetch(worker, 1);
    snooze(worker, 0, 1_000);
    driver.take("other", new UUID(1, 0));
    assertTrue(releaseEvery(2, 100_000) < 100_000);
    assertEquals(Optional.of(DeliveryStop.MEMORY), status().stopped());
    assertEquals(
        new ShareResponse.Acquired(Map.of(PARTITION, List.of(new DeliveredRange(1, 2, 1)))),
        driver.take("other", new UUID(1, 1)));

    var parked = driver.send(driver.request(driver.join("a"), 10, 60_000, List.of()));
    driver.advance(1_024);
    assertEquals(List.of(new DeliveredRange(0, 1, 1)), ShareDriver.acquired(parked.resultNow()));
  }

  @Test
  void oldFormatStopsAt5000RetriesUntilItIsFinalized() {
    driver.format = FormatVersion.SCHEDULES;
    assertEquals(10_000, releaseEvery(2, 12_000));
    assertEquals(Optional.of(DeliveryStop.UPGRADE_NOT_FINALIZED), status().stopped());
    driver.format = FormatVersion.QUEUES;
    assertEquals(List.of(new DeliveredRange(10_000, 10_001, 1)), fetch(http(), 1));
    assertEquals(Optional.empty(), status().stopped());
  }

  @Test
  void partitionStopsAt200000RetriesAndCanStillBeReset() {
    driver = new ShareDriver(64 << 20);
    assertEquals(400_000, releaseEvery(2, 410_000));
    assertEquals(Optional.of(DeliveryStop.TOO_MANY_RETRIES), status().stopped());

    CommittedOffset before = driver.stored();
    var change = List.of(new AdminEvent.OffsetChange(PARTITION, Optional.of(before), 0, 0, ""));
    GroupEvent.LogEnds ends = _ -> OptionalLong.of(driver.logEnd);
    var reset =
        driver.ask(ticket ->
            new AdminEvent.SetOffsets(
                ticket,
                "g",
                change,
                true,
                false,
                OptionalLong.empty(),
                _ -> OptionalLong.of(0),
                ends));
    assertInstanceOf(GroupResult.OffsetsSet.class, reset.resultNow());
    driver.restart();
    driver.ask(ticket -> new AdminEvent.UndoReset(ticket, "g", true, false, ends)).resultNow();
    assertTrue(before.deliveries().equals(driver.stored().deliveries()));
  }

  @Test
  void redriveIgnoresRetries() {
    driver.append(1);
    Worker worker = http();
    fetch(worker, 1);
    acknowledge(worker, List.of(new Acknowledgement(0, 1, Action.REJECT)));
    releaseEvery(2, 8_000);
    var redrive = new ShareRequest.RedriveFailed(Map.of(PARTITION, List.of(new OffsetRange(0, 1))));
    assertInstanceOf(GroupResult.Done.class, driver.send(redrive).resultNow());
    assertEquals(List.of(new DeliveredRange(0, 1, 1)), fetch(http(), 1));
  }

  @Test
  void lastAttemptsShareAnHttpResponseWithNewJobs() {
    failAllButTheLastAttempt(20);
    driver.append(100);
    assertEquals(
        List.of(new DeliveredRange(0, 1, LIMIT), new DeliveredRange(20, 29, 1)), fetch(http(), 10));
  }

  @Test
  void lastAttemptsFarBelowTheNewJobsTakeTurnsWithThem() {
    failAllButTheLastAttempt(20);
    Worker holder = driver.join("a");
    driver.append(3_000);
    finishAllFrom(holder, 20, 2_000);
    assertEquals(List.of(new DeliveredRange(0, 1, LIMIT)), fetch(http(), 10));
    assertEquals(List.of(new DeliveredRange(2_000, 2_010, 1)), fetch(http(), 10));
    assertEquals(List.of(new DeliveredRange(1, 2, LIMIT)), fetch(http(), 10));
  }

  @Test
  void kafkaClientGetsLastAttemptsAloneAndFirst() {
    failAllButTheLastAttempt(20);
    driver.append(100);
    Worker worker = driver.join("a");
    assertEquals(List.of(new DeliveredRange(0, 1, LIMIT)), fetch(worker, 10));
    assertEquals(List.of(new DeliveredRange(1, 2, LIMIT)), fetch(worker, 10));
  }

  @ParameterizedTest
  @CsvSource({"60000, 5000", "5000, 60000"})
  void renewalLastsTheLongerOfTheFirstAndTheCurrentDuration(int firstMs, int currentMs) {
    var token = new UUID(7, 7);
    driver.configure(GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, firstMs);
    driver.append(1);
    driver.take(token);
    driver.configure(GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, currentMs);
    for (int i = 0; i < 2; i++) {
      assertTrue(driver.settle(0, token, Action.RENEW));
      driver.advance(59_999);
    }
    assertEquals(1, status().total().running());
    driver.advance(1);
    assertEquals(List.of(new DeliveredRange(0, 1, 2)), fetch(http(), 1));
    driver.advance(currentMs);
    assertEquals(0, status().total().running(), "a new lock has the current duration");
  }

  @Test
  void restartKeepsTheFirstDurationOfALock() {
    var token = new UUID(7, 7);
    driver.configure(GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, 60_000);
    driver.append(1);
    driver.take(token);
    driver.configure(GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, 5_000);
    driver.restart();
    driver.advance(59_999);
    assertTrue(driver.settle(0, token, Action.RENEW));
    driver.advance(59_999);
    assertEquals(1, status().total().running());
    driver.advance(1);
    assertEquals(0, status().total().running());
  }

  @Test
  void retriesWithoutADelayLeaveMemoryForAnotherQueue() {
    driver = new ShareDriver(256 << 10);
    driver.join("a");
    driver.append(100_000);
    driver.take("other", new UUID(1, 0));
    // An HTTP worker gets one last attempt at a time, but many new jobs, so retries pile up.
    for (int i = 0; i < 3_000 && status().stopped().isEmpty(); i++) {
      Worker worker = http();
      acknowledge(worker, settlingEvery(2, fetch(worker, 100), Action.RELEASE));
    }
    assertEquals(Optional.of(DeliveryStop.MEMORY), status().stopped());
    assertEquals(
        new ShareResponse.Acquired(Map.of(PARTITION, List.of(new DeliveredRange(1, 2, 1)))),
        driver.take("other", new UUID(1, 1)));

    while (status().stopped().isPresent()) {
      Worker worker = http();
      List<DeliveredRange> retries = fetch(worker, 100);
      assertFalse(retries.isEmpty(), "the retries still run");
      acknowledge(worker, settlingEvery(1, retries, Action.FINISH));
    }
  }

  @Test
  void dismissalClearsTheCountOfForgottenFailures() {
    driver.format = FormatVersion.SCHEDULES;
    settleEvery(2, 21_000, Action.REJECT);
    var all = Map.of(PARTITION, List.of(new OffsetRange(0, 21_000)));
    driver.send(new FailureRequest.Dismiss(all, List.of())).resultNow();
    driver.restart();
    assertEquals(List.of(0L, 0L), List.of(status().total().failed(), status().forgotten()));
  }

  @Test
  void statusCountsTheFailuresThatTheOldFormatForgets() {
    driver.format = FormatVersion.SCHEDULES;
    settleEvery(2, 21_000, Action.REJECT);
    assertEquals(List.of(10_000L, 500L), List.of(status().total().failed(), status().forgotten()));
  }

  private void failAllButTheLastAttempt(int jobs) {
    driver.append(jobs);
    Worker worker = driver.join("a");
    for (int attempt = 1; attempt < LIMIT; attempt++) {
      for (long taken = 0; taken < jobs; ) {
        taken += fetch(worker, jobs).stream().mapToLong(DeliveredRange::length).sum();
      }
      acknowledge(worker, List.of(new Acknowledgement(0, jobs, Action.RELEASE)));
    }
  }

  /** The worker holds the earlier jobs meanwhile, and then returns them. */
  private void finishAllFrom(Worker worker, long first, long end) {
    for (long held = 0; held < first; held++) {
      fetch(worker, 1);
    }
    for (long at = first; at < end; at += 20) {
      fetch(worker, 20);
      acknowledge(worker, List.of(new Acknowledgement(at, at + 20, Action.FINISH)));
    }
    acknowledge(worker, List.of(new Acknowledgement(0, first, Action.RETURN)));
  }

  private long releaseEvery(int nth, int jobs) {
    driver.configure(SHARE_RETRY_BACKOFF_MS, HOUR_MS);
    return settleEvery(nth, jobs, Action.RELEASE);
  }

  /** Appends jobs, and accepts those between. Returns how many were delivered. */
  private long settleEvery(int nth, int jobs, Action action) {
    driver.append(jobs);
    Worker worker = driver.join("a");
    long delivered = 0;
    for (var ranges = fetch(worker, 100); !ranges.isEmpty(); ranges = fetch(worker, 100)) {
      List<Acknowledgement> acks = settlingEvery(nth, ranges, action);
      acknowledge(worker, acks);
      delivered += acks.size();
    }
    return delivered;
  }

  private static List<Acknowledgement> settlingEvery(
      int nth, List<DeliveredRange> ranges, Action action) {
    return ranges.stream()
        .flatMapToLong(range -> LongStream.range(range.first(), range.end()))
        .mapToObj(at -> new Acknowledgement(at, at + 1, at % nth == 0 ? action : Action.FINISH))
        .toList();
  }

  private Worker http() {
    return Worker.withToken("http:ann:t", new UUID(0, ++tokens));
  }

  private List<DeliveredRange> fetch(Worker worker, int maxRecords) {
    var fetch = driver.request(worker, maxRecords, 0, List.of());
    GroupRequest request =
        worker.token() == null ? fetch : new ShareRequest.JoinAndFetch("t", fetch);
    return ShareDriver.acquired(driver.send(request).resultNow());
  }

  private void snooze(Worker worker, long offset, long delayMs) {
    acknowledge(worker, List.of(new Acknowledgement(offset, offset + 1, Action.RETURN, delayMs)));
  }

  private void acknowledge(Worker worker, List<Acknowledgement> acks) {
    GroupResult result = driver.send(driver.request(worker, 0, 0, acks)).resultNow();
    assertEquals(Map.of(), assertInstanceOf(ShareResponse.Fetched.class, result).rejected());
  }

  private JobLog log() {
    return new JobLog(0, driver.logEnd, Long.MAX_VALUE, 0);
  }

  private QueueStatus status() {
    return new Queues(driver.groups, _ -> Optional.of(log()), driver.nowMs, driver.nowMs)
        .find("g")
        .orElseThrow()
        .status();
  }
}
