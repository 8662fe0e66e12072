package io.minikafka.group;

import static io.minikafka.group.ShareDriver.LIMIT;
import static io.minikafka.group.ShareDriver.LOCK_MS;
import static io.minikafka.group.ShareDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pages, stored locks and a group's share of the memory, with the limit of a 256 MiB broker. */
@NullMarked
class PagedQueueTest {
  private static final int MAX_BYTES = 5 << 20;
  private static final int HOUR_MS = 3_600_000;
  private static final UUID TOKEN = new UUID(7, 7);

  private final ShareDriver driver = new ShareDriver(MAX_BYTES);
  private long tokens;

  @BeforeEach
  void send() {
    driver.configure(GroupConfigKey.SHARE_PARTITION_MAX_RECORD_LOCKS, 4_000);
    driver.append(1_000_000);
  }

  @Test
  void jobWritesOnePageBesideThousandsOfRetries() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, HOUR_MS);
    alternate(4_000, Action.RELEASE);
    assertEquals(8_000, driver.stored().deliveries().size());
    assertTrue(bytesOfAJob() < 2_500);
  }

  @Test
  void jobWritesOnePageBesideThousandsOfLocks() {
    for (int i = 0; i < 1_500; i++) {
      assertTrue(driver.take(new UUID(0, ++tokens)).isPresent());
    }
    assertTrue(bytesOfAJob() < 3_500);
  }

  @Test
  void renewalWritesNothing() {
    assertTrue(driver.take(TOKEN).isPresent());
    int records = driver.log.size();
    driver.advance(LOCK_MS / 2);
    assertTrue(driver.settle(0, TOKEN, Action.RENEW));
    assertEquals(records, driver.log.size());
  }

  @Test
  void restoredLockLastsOneFullPeriodAndKeepsItsMember() {
    assertTrue(driver.take(TOKEN).isPresent());
    driver.advance(LOCK_MS - 1);
    driver.restart();
    var member = driver.groups.describe("g", driver.nowMs).orElseThrow().members().getFirst();
    assertEquals(1, member.owned().size());
    driver.advance(LOCK_MS - 1);
    assertEquals(1, run(Action.FINISH));
    driver.advance(1);
    assertFalse(driver.settle(0, TOKEN, Action.FINISH));
    assertEquals(Optional.of(new DeliveredRange(0, 1, 2)), driver.take(new UUID(0, 0)));
  }

  @Test
  void runningLastAttemptDoesNotBecomeADeadLetter() {
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    for (int attempt = 1; attempt < LIMIT; attempt++) {
      run(Action.RELEASE);
    }
    assertEquals(Optional.of(new DeliveredRange(0, 1, LIMIT)), driver.take(TOKEN));
    driver.restart();
    assertEquals(List.of(), ShareProtocol.failures(driver.groups));
    assertTrue(driver.settle(0, TOKEN, Action.FINISH));
  }

  @Test
  void fencedReceiptStaysStaleAfterARestart() {
    assertTrue(driver.take(TOKEN).isPresent());
    driver.tell(new GroupEvent.RecordsLost(Set.of(PARTITION)));
    driver.restart();
    assertFalse(driver.settle(0, TOKEN, Action.FINISH));
  }

  @Test
  void topicRestoreKeepsAttemptsAndDropsClaims() {
    for (int i = 0; i < 100; i++) {
      assertTrue(driver.take(new UUID(0, ++tokens)).isPresent());
    }
    var offsets = Map.of(PARTITION, driver.stored());
    var saved =
        new RestoreOffsets.Saved("copy", GroupRecord.Group.SHARE, offsets, Map.of(), List.of());
    driver.ask(ticket -> new RestoreOffsets(ticket, List.of(saved), List.of())).resultNow();
    assertEquals(
        List.of(new DeliveredRange(0, 100, 1)),
        driver.replay().positions("copy").orElseThrow().commits().get(PARTITION).deliveries());
  }

  @Test
  void retryInASleepingPageWakesAParkedFetch() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 800);
    alternate(1, Action.RELEASE);
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    alternate(200, Action.REJECT);
    driver.logEnd = 402;
    driver.restart();
    var parked = driver.send(driver.request(driver.join("a"), 10, 60_000, List.of()));
    driver.advance(899);
    assertFalse(parked.isDone());
    driver.advance(1);
    assertEquals(List.of(new DeliveredRange(0, 1, 2)), ShareDriver.acquired(parked.resultNow()));
  }

  @Test
  void kafkaFetchTakesRetriesFromSeveralPages() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, 800);
    alternate(300, Action.RELEASE);
    driver.advance(900);
    var fetched = driver.send(driver.request(driver.join("a"), 200, 0, List.of())).resultNow();
    assertEquals(200, ShareDriver.acquired(fetched).size());
  }

  @Test
  void deadLettersOfAllPagesAreFoundAndFinished() {
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    alternate(200, Action.REJECT);
    List<OffsetRange> due =
        ShareProtocol.failures(driver.groups)
            .getFirst()
            .ranges()
            .map(range -> new OffsetRange(range.first(), range.end()))
            .toList();
    assertEquals(200, due.size());
    driver.send(new ShareRequest.DeadLettersWritten(PARTITION, due.reversed())).resultNow();
    assertEquals(400, driver.stored().offset());
    assertEquals(List.of(), driver.stored().deliveries());
  }

  @Test
  void deletedGroupLeavesNoPage() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, HOUR_MS);
    alternate(200, Action.RELEASE);
    driver.advance(2L * ShareDriver.SESSION_MS);
    driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)).resultNow();
    assertEquals(List.of(), driver.replay().list());
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.EMPTY));
    assertEquals(Footprint.ofConfig("g", driver.groups.config("g")), driver.groups.memoryBytes());
  }

  @Test
  void pagesWhoseCommitWasLostAreDeleted() {
    driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, HOUR_MS);
    alternate(200, Action.RELEASE);
    driver.log.removeIf(GroupRecord.Commit.class::isInstance);
    driver.restart();
    assertEquals(0, run(Action.FINISH));
    assertEquals(List.of(), driver.stored().deliveries());
  }

  @Test
  void leakedLocksLeaveMostOfTheMemoryToOtherGroups() {
    var small = new ShareDriver(1 << 20);
    small.configure(GroupConfigKey.SHARE_PARTITION_MAX_RECORD_LOCKS, 4_000);
    small.append(10_000);
    ShareResponse.Outcome outcome;
    do {
      outcome = small.take("g", new UUID(0, ++tokens));
    } while (outcome instanceof ShareResponse.Acquired(var ranges) && !ranges.isEmpty());
    assertInstanceOf(ShareResponse.LimitReached.class, outcome);
    assertEquals(0.41, (double) small.groups.memoryBytes() / (1 << 20), 0.03);
    for (int i = 0; i < 300; i++) {
      assertInstanceOf(ShareResponse.Acquired.class, small.take("other", new UUID(1, i)));
    }
    // The group can still settle its jobs, and then takes new ones.
    for (int offset = 0; offset < 1_000; offset++) {
      assertTrue(small.settle(offset, new UUID(0, offset + 1L), Action.FINISH));
    }
    assertTrue(small.take(TOKEN).isPresent());
  }

  /** Settles every other job with the action, and accepts those between. */
  private void alternate(int times, Action action) {
    for (int i = 0; i < times; i++) {
      run(action);
      run(Action.FINISH);
    }
  }

  /** Returns the job's offset. */
  private long run(Action action) {
    var token = new UUID(0, ++tokens);
    long offset = driver.take(token).orElseThrow().first();
    assertTrue(driver.settle(offset, token, action));
    return offset;
  }

  private int bytesOfAJob() {
    int before = driver.log.size();
    run(Action.FINISH);
    return driver.log.subList(before, driver.log.size()).stream()
        .mapToInt(record ->
            GroupRecordCodec.key(record).remaining()
                + GroupRecordCodec.value(record).map(ByteBuffer::remaining).orElse(0))
        .sum();
  }
}
