package io.minikafka.group;

import static io.minikafka.group.ShareDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.PartitionFailures;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The records that fail in a group without a dead-letter topic. */
@NullMarked
class FailedRecordsTest {
  private static final GroupEvent.LogEnds UNKNOWN_ENDS = _ -> OptionalLong.empty();

  private ShareDriver driver = new ShareDriver(16 << 20);
  private final Worker worker = driver.join("a");

  @Test
  void failuresSurviveARestartAndReturnOnce() {
    driver.append(4);
    fetch();
    acknowledge(ack(0, Action.REJECT), ack(1, Action.FINISH), ack(2, Action.RELEASE));
    acknowledge(ack(3, Action.FINISH));
    for (int attempt = 2; attempt <= ShareDriver.LIMIT; attempt++) {
      fetch();
      acknowledge(ack(2, Action.RELEASE));
    }
    assertEquals(4, driver.stored().offset());
    driver.restart();
    assertEquals(
        List.of(
            new FailedRange(0, 1, Failure.REJECTED, 0, 1),
            new FailedRange(2, 3, Failure.EXHAUSTED, 0, ShareDriver.LIMIT)),
        listed());

    redrive(0, 4);
    assertEquals(List.of(new DeliveredRange(0, 1, 1), new DeliveredRange(2, 3, 1)), fetch());
    acknowledge(ack(0, Action.FINISH), ack(2, Action.FINISH));
    redrive(0, 4);
    assertEquals(List.of(), fetch());
    assertEquals(List.of(), pages(driver.replay()));
  }

  @Test
  void listMatchesAModelThroughFailuresRedrivesAndRestarts() {
    var random = new Random(1);
    Set<Long> model = new TreeSet<>();
    for (int round = 0; round < 200; round++) {
      driver.append(random.nextInt(30));
      List<Acknowledgement> acks = new ArrayList<>();
      for (DeliveredRange range : fetch()) {
        for (long offset = range.first(); offset < range.end(); offset++) {
          boolean fails = random.nextBoolean() && model.add(offset);
          acks.add(ack(offset, fails ? Action.REJECT : Action.FINISH));
        }
      }
      acknowledge(acks.toArray(Acknowledgement[]::new));
      long first = random.nextLong(driver.logEnd + 1);
      long end = first + random.nextInt(20);
      redrive(first, end);
      model.removeIf(offset -> offset >= first && offset < end);
      if (round % 20 == 0) {
        driver.restart();
      }
      assertEquals(List.copyOf(model), listedOffsets());
    }
  }

  @Test
  void consecutiveFailuresTakeOneRange() {
    driver.append(100);
    fetch();
    LongStream.of(0, 2, 4, 3, 1).forEach(offset -> acknowledge(ack(offset, Action.REJECT)));
    assertEquals(List.of(new FailedRange(0, 5, Failure.REJECTED, 0, 1)), listed());
  }

  @Test
  void laterFailureKeepsItsOwnTime() {
    driver.append(2);
    fetch();
    acknowledge(ack(0, Action.REJECT));
    driver.advance(1_000);
    fetch();
    acknowledge(ack(1, Action.REJECT));
    assertEquals(List.of(0L, 1_000L), listed().stream().map(FailedRange::atMs).toList());
  }

  @ParameterizedTest
  @CsvSource({"7, EXHAUSTED", "8, EXPIRED"})
  void lastLockThatEndsIsTheReasonSinceFormat8(int format, Failure reason) {
    driver.format = format;
    driver.append(1);
    for (int attempt = 1; attempt < ShareDriver.LIMIT; attempt++) {
      fetch();
      acknowledge(ack(0, Action.RELEASE));
    }
    fetch();
    driver.close(worker);
    driver.restart();
    assertEquals(List.of(new FailedRange(0, 1, reason, 0, ShareDriver.LIMIT)), listed());
  }

  @Test
  void oldestAreArchivedBeyondTheLimitAndNeedTheirPageForARedrive() {
    rejectEveryOther(FailedRecords.MAX_RANGES + 500);
    driver.restart();
    assertEquals(10_500, failures().count());
    assertEquals(10_500 - FailedArchive.PAGE_RANGES, listed().size());

    var first = Map.of(PARTITION, List.of(new OffsetRange(0, 1)));
    assertInstanceOf(
        GroupResult.Refused.class, driver.send(new ShareRequest.RedriveFailed(first)).resultNow());
    var request = new ShareRequest.RedriveFailed(first, archivedPages());
    assertInstanceOf(GroupResult.Done.class, driver.send(request).resultNow());
    assertInstanceOf(GroupResult.Done.class, driver.send(request).resultNow());
    assertEquals(10_499, failures().count());
    assertEquals(List.of(new DeliveredRange(0, 1, 1)), fetch());

    driver.heartbeat("a", -1);
    driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)).resultNow();
    assertEquals(List.of(), driver.replay().list());
  }

  @Test
  void summariesOfTheArchiveAreBoundedToo() {
    driver = new ShareDriver(65_536);
    driver.join("a");
    rejectEveryOther(6_000);
    assertEquals(6_000, failures().count() + failures().forgotten());
    assertTrue(failures().archived().size() * Footprint.ofFailedPage("g", 1) <= 65_536 / 8);
    assertTrue(pageBytes() <= 65_536 / 8);
  }

  private List<GroupRecord.FailedPage> archivedPages() {
    return driver.log.stream()
        .flatMap(record ->
            record instanceof GroupRecord.FailedPage page && page.key().isArchived()
                ? Stream.of(page)
                : Stream.empty())
        .toList();
  }

  @Test
  void beforeFormat8OldestAreForgottenAndCountedBeyondTheLimit() {
    driver.format = 7;
    rejectEveryOther(FailedRecords.MAX_RANGES);
    assertEquals(0, failures().forgotten());
    rejectEveryOther(500);
    driver.restart();
    assertEquals(500, failures().forgotten());
    assertEquals(LongStream.range(500, 10_500).map(i -> 2 * i).boxed().toList(), listedOffsets());
  }

  @Test
  void failureRewritesOnlyASmallPage() {
    rejectEveryOther(2_000);
    driver.append(2);
    fetch();
    int before = driver.log.size();
    acknowledge(ack(4_000, Action.REJECT), ack(4_001, Action.FINISH));
    int written =
        driver.log.stream()
            .skip(before)
            .flatMap(record -> GroupRecordCodec.value(record).stream())
            .mapToInt(ByteBuffer::remaining)
            .sum();
    assertTrue(written < 1_100, written + " bytes");
  }

  @Test
  void positionsStayWithinTheirShareAndYieldToOtherState() {
    driver = new ShareDriver(65_536);
    driver.join("a");
    fetch();
    long withoutFailures = groupsThatFit();

    driver = new ShareDriver(65_536);
    driver.format = 7;
    driver.join("a");
    rejectEveryOther(1_000);
    assertEquals(1_000, listed().size() + failures().forgotten());
    assertEquals(65_536 / 8.0, (double) pageBytes(), 300);
    assertTrue(pageBytes() <= 65_536 / 8);
    assertEquals(withoutFailures, groupsThatFit());

    for (int member = 0; member < 4; member++) {
      driver.heartbeat(member + "x".repeat(1_500), 0);
    }
    assertTrue(driver.groups.memoryBytes() > 65_536 * 7 / 8, "" + driver.groups.memoryBytes());
    assertTrue(driver.groups.memoryBytes() + pageBytes() <= 65_536);
  }

  @Test
  void resetHidesWhatItQueuesAgainUntilItIsUndone() {
    rejectEveryOther(50);
    reset(95);
    assertEquals(94, listedOffsets().getLast());
    driver
        .ask(ticket -> new AdminEvent.UndoReset(ticket, "g", true, false, UNKNOWN_ENDS))
        .resultNow();
    assertEquals(98, listedOffsets().getLast());
  }

  @Test
  void recordThatIsAcceptedAfterAResetHasNotFailed() {
    rejectEveryOther(50);
    reset(95);
    fetch();
    acknowledge(new Acknowledgement(95, 100, Action.FINISH));
    assertEquals(94, listedOffsets().getLast());
  }

  @Test
  void positionsFollowTruncationAndRetention() {
    rejectEveryOther(50);
    driver.tell(new GroupEvent.PartitionOpened(PARTITION, _ -> 9));
    driver.tell(new GroupEvent.Sweep(_ -> OptionalLong.of(5), UNKNOWN_ENDS));
    assertEquals(
        List.of(6L, 8L),
        pages(driver.replay()).stream()
            .flatMap(page -> page.ranges().stream())
            .map(FailedRange::first)
            .toList());
    assertEquals(0, failures().forgotten());
  }

  @Test
  void positionsAreDeletedWithTheirTopic() {
    rejectEveryOther(50);
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.EMPTY));
    assertEquals(List.of(), pages(driver.replay()));
  }

  @Test
  void positionsAreDeletedWithTheirGroup() {
    rejectEveryOther(50);
    driver.heartbeat("a", -1);
    driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)).resultNow();
    assertEquals(List.of(), driver.replay().list());
  }

  @Test
  void recordWithADeadLetterStoresNoPositionOfItsOwn() {
    driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
    rejectEveryOther(50);
    driver
        .send(new ShareRequest.DeadLettersWritten(PARTITION, List.of(new OffsetRange(0, 100))))
        .resultNow();
    assertEquals(List.of(), pages(driver.groups));
  }

  /** Creates groups that have only configs, until one is refused. */
  private long groupsThatFit() {
    Map<GroupConfigKey, String> config = Map.of(GroupConfigKey.SHARE_DELIVERY_COUNT_LIMIT, "3");
    return LongStream.range(0, 1_000)
        .takeWhile(i ->
            driver
                    .ask(ticket ->
                        new AdminEvent.AlterConfig(ticket, "c" + i, config, Set.of(), false))
                    .resultNow()
                instanceof GroupResult.Configured)
        .count();
  }

  private long pageBytes() {
    return pages(driver.groups).stream().mapToLong(Footprint::of).sum();
  }

  /** Fails this many records with even offsets; a multiple of 50. */
  private void rejectEveryOther(int count) {
    for (int done = 0; done < count; done += 50) {
      long first = driver.logEnd;
      driver.append(100);
      assertEquals(List.of(new DeliveredRange(first, first + 100, 1)), fetch());
      acknowledge(
          LongStream.range(first, first + 100)
              .mapToObj(offset -> ack(offset, offset % 2 == 0 ? Action.REJECT : Action.FINISH))
              .toArray(Acknowledgement[]::new));
      driver.advance(1);
    }
  }

  private void reset(long offset) {
    var change =
        new AdminEvent.OffsetChange(PARTITION, Optional.of(driver.stored()), offset, 0, "");
    assertInstanceOf(
        GroupResult.OffsetsSet.class,
        driver
            .ask(ticket ->
                new AdminEvent.SetOffsets(
                    ticket,
                    "g",
                    List.of(change),
                    true,
                    false,
                    OptionalLong.empty(),
                    _ -> OptionalLong.empty(),
                    UNKNOWN_ENDS))
            .resultNow());
  }

  private void redrive(long first, long end) {
    var request =
        new ShareRequest.RedriveFailed(Map.of(PARTITION, List.of(new OffsetRange(first, end))));
    assertInstanceOf(GroupResult.Done.class, driver.send(request).resultNow());
  }

  private PartitionFailures failures() {
    return ShareProtocol.failed(driver.groups, "g", _ -> OptionalLong.empty()).stream()
        .findFirst()
        .orElse(new PartitionFailures(PARTITION, false, List.of(), List.of(), 0));
  }

  private static List<GroupRecord.FailedPage> pages(Groups groups) {
    return groups.find("g", Group.class).orElseThrow().offsets.failed.pages();
  }

  private List<FailedRange> listed() {
    return failures().ranges();
  }

  private List<Long> listedOffsets() {
    return listed().stream()
        .flatMap(one -> LongStream.range(one.first(), one.end()).boxed())
        .toList();
  }

  private List<DeliveredRange> fetch() {
    return ShareDriver.acquired(driver.send(driver.request(worker, 500, 0, List.of())).resultNow());
  }

  private static Acknowledgement ack(long offset, Action action) {
    return new Acknowledgement(offset, offset + 1, action);
  }

  private void acknowledge(Acknowledgement... acks) {
    var request = driver.request(worker, 0, 0, List.of(acks));
    assertEquals(Map.of(), ((ShareResponse.Fetched) driver.send(request).resultNow()).rejected());
  }
}
