package io.minikafka.transaction;

import static io.minikafka.result.CoordinatorError.CONCURRENT_TRANSACTIONS;
import static io.minikafka.result.CoordinatorError.INVALID_PRODUCER_ID_MAPPING;
import static io.minikafka.result.CoordinatorError.INVALID_TRANSACTION_TIMEOUT;
import static io.minikafka.result.CoordinatorError.INVALID_TXN_STATE;
import static io.minikafka.result.CoordinatorError.NONE;
import static io.minikafka.result.CoordinatorError.PRODUCER_FENCED;
import static io.minikafka.transaction.PartitionTask.Action.ABORT;
import static io.minikafka.transaction.PartitionTask.Action.COMMIT;
import static io.minikafka.transaction.PartitionTask.Action.FLUSH;
import static io.minikafka.transaction.TransactionDriver.PARTITION;
import static io.minikafka.transaction.TransactionDriver.TIMEOUT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.TopicsView;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.CoordinatorError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionsTest {
  private final TransactionDriver driver = new TransactionDriver();
  private final ProducerEpoch producer = granted(driver.init("tx", ProducerEpoch.NONE));

  @BeforeEach
  void begin() {
    granted(driver.add(producer));
    assertInstanceOf(GroupResult.Statuses.class, driver.stage(producer, true, 7).resultNow());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commitFlushesFirstWritesOneBatchAndCanBeRetried(boolean bumps) {
    int before = driver.batches;
    var response = driver.end(producer, true, bumps);
    assertEquals("pending", driver.offset());
    assertError(CONCURRENT_TRANSACTIONS, driver.add(producer));
    assertError(CONCURRENT_TRANSACTIONS, driver.end(producer, true, bumps));
    assertEquals(FLUSH, driver.finish(true).action);
    assertFalse(response.isDone());
    assertEquals(List.of(COMMIT), driver.finishAll());
    assertEquals(bumps ? producer.bumped() : producer, granted(response));
    assertEquals(before + 1, driver.batches);

    driver.restart(true);
    assertEquals(List.of(COMMIT), driver.finishAll());
    assertEquals("7", driver.offset());
    assertEquals(granted(response), granted(driver.end(producer, true, bumps)));
    assertError(INVALID_TXN_STATE, driver.end(producer, false, bumps));
  }

  @Test
  void delayedRequestsCannotEnterTheNextTransaction() {
    granted(driver.add(end(producer, false)));
    assertError(PRODUCER_FENCED, driver.add(producer));
    assertError(PRODUCER_FENCED, driver.end(producer, false, true));
    assertError(PRODUCER_FENCED, driver.stage(producer, true, 8));
    assertEquals("none", driver.offset());
  }

  @Test
  void withoutATransactionOnlyAbortSucceeds() {
    ProducerEpoch next = end(producer, true);
    assertError(INVALID_TXN_STATE, driver.stage(next, false, 8));
    assertError(INVALID_TXN_STATE, driver.end(next, true, true));
    assertEquals(next.bumped(), end(next, false));
  }

  @Test
  void truncationAborts() {
    driver.tell(new GroupEvent.PartitionTruncated(PARTITION));
    assertAborted();
  }

  @Test
  void failedFlushAborts() {
    var response = driver.end(producer, true, true);
    driver.finish(false);
    assertError(PRODUCER_FENCED, response);
    assertAborted();
  }

  @Test
  void failedControlBatchesAreRetriedPastTheTimeout() {
    var response = driver.end(producer, true, true);
    driver.finish(true);
    driver.finish(false);
    assertError(CONCURRENT_TRANSACTIONS, driver.add(granted(response)));
    driver.advance(TIMEOUT_MS);
    assertEquals(List.of(COMMIT), driver.finishAll());
    granted(driver.add(granted(response)));
  }

  @Test
  void timeoutDuringTheFlushIgnoresItsLateResult() {
    var response = driver.end(producer, true, true);
    driver.advance(TIMEOUT_MS);
    assertError(PRODUCER_FENCED, response);
    assertEquals(FLUSH, driver.finish(true).action);
    assertError(CONCURRENT_TRANSACTIONS, driver.init("tx", producer));
    assertAborted();
  }

  @Test
  void restartKeepsTheTransactionAndItsDeadline() {
    driver.advance(2_000);
    driver.restart(false);
    assertEquals(List.of(producer), driver.admitted);
    driver.advance(TIMEOUT_MS - 2_001);
    assertEquals("pending", driver.offset());
    driver.advance(1);
    assertAborted();
    assertEquals(producer.bumped(), granted(driver.init("tx", producer)));
  }

  @Test
  void restartThatMayHaveLostRecordsAborts() {
    driver.restart(true);
    assertEquals(List.of(), driver.admitted);
    assertAborted();
  }

  @Test
  void newInstanceFencesTheOldOneForGood() {
    assertError(CONCURRENT_TRANSACTIONS, driver.init("tx", ProducerEpoch.NONE));
    assertAborted();
    assertError(PRODUCER_FENCED, driver.end(producer, false, true));
    granted(driver.init("tx", ProducerEpoch.NONE));
    assertError(PRODUCER_FENCED, driver.init("tx", producer));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void exhaustedEpochChangesTheProducerId(boolean timesOut) {
    var last = new ProducerEpoch(producer.id(), (short) (Short.MAX_VALUE - 1));
    driver.log.add(
        new GroupRecord.Transactional(
            driver.groups.transactions().open().getFirst().withProducer(last, ProducerEpoch.NONE)));
    driver.restart(false);
    if (timesOut) {
      driver.advance(TIMEOUT_MS);
    } else {
      assertFalse(driver.end(last, false, true).isDone());
    }
    driver.restart(false);
    assertEquals(last.bumped(), driver.finish(true).producer);
    ProducerEpoch next = end(last, false);
    assertTrue(next.id() != last.id() && next.epoch() == 0);
    assertEquals(next, end(last, false));
    granted(driver.add(next));
  }

  @Test
  void resetIsRefusedUnlessForcedToAbort() {
    assertRefused("pending offsets in transaction 'tx'", reset(false));
    assertRefused(
        "pending offsets", driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)));
    assertInstanceOf(GroupResult.OffsetsSet.class, reset(true).resultNow());
    assertEquals(List.of(ABORT), driver.finishAll());
    assertEquals("3", driver.offset());
  }

  @Test
  void laterPlainCommitReplacesThePendingOffset() {
    assertTrue(
        driver
            .ask(ticket -> new GroupEvent.Request(ticket, "g", TransactionDriver.commit(9)))
            .isDone());
    end(producer, true);
    assertEquals("9", driver.offset());
  }

  @Test
  void offsetsOfADeletedTopicAreNotCommitted() {
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.of(List.of())));
    end(producer, true);
    assertEquals("none", driver.offset());
  }

  @Test
  void recordsUnknownToTheCoordinatorAbortTheirWholeTransaction() {
    driver.tell(new GroupEvent.OpenInPartitions(Map.of(producer, List.of(PARTITION))));
    assertEquals(List.of(), driver.finishAll());
    var unknown = List.of(new PartitionId(PARTITION.topicId(), 1));
    driver.tell(new GroupEvent.OpenInPartitions(Map.of(producer, unknown)));
    assertEquals(unknown, driver.finish(true).partitions);
    assertAborted();
  }

  @Test
  void limitsAreNamedAndIdleIdsExpire() {
    assertError(
        INVALID_TRANSACTION_TIMEOUT,
        driver.send("b", new TransactionRequest.Init(ProducerEpoch.NONE, TIMEOUT_MS + 1, 0)));
    assertRefused("memory limit", driver.init("x".repeat(20_000), ProducerEpoch.NONE));
    assertRefused(
        "memory limit",
        driver.send("tx", new TransactionRequest.AddOffsets(producer, "x".repeat(20_000))));
    granted(driver.init("evicted", ProducerEpoch.NONE));
    granted(driver.add(producer));
    ProducerEpoch other = granted(driver.init("b", ProducerEpoch.NONE));
    granted(driver.send("b", new TransactionRequest.AddOffsets(other, "g")));
    assertRefused("max-transactional-ids is 2", driver.init("c", ProducerEpoch.NONE));
    var aborted = driver.send("b", new TransactionRequest.End(other, false, false, -1));
    driver.finishAll();
    granted(aborted);
    end(producer, true);
    sweepAfter(TransactionDriver.EXPIRATION_MS - 1);
    assertEquals(2, driver.groups.transactions().size());
    assertEquals(List.of(), driver.finishAll());
    sweepAfter(1);
    assertEquals(0, driver.groups.transactions().bytes());
    assertError(INVALID_PRODUCER_ID_MAPPING, driver.add(producer));
  }

  @Test
  void theAdviceAfterATimeoutFitsEverySetup() {
    driver.advance(TIMEOUT_MS);
    String events = driver.events.toString();
    assertTrue(events.contains("raise transaction.timeout.ms"), events);
    assertFalse(events.contains("bucket"), events);
  }

  private void sweepAfter(long ms) {
    driver.advance(ms);
    driver.tell(new GroupEvent.Sweep(_ -> OptionalLong.empty(), _ -> OptionalLong.empty()));
    driver.restart(false);
  }

  private CompletableFuture<GroupResult> reset(boolean force) {
    var change = new AdminEvent.OffsetChange(PARTITION, Optional.empty(), 3, 0, "");
    return driver.ask(ticket ->
        new AdminEvent.SetOffsets(
            ticket,
            "g",
            List.of(change),
            force,
            false,
            OptionalLong.empty(),
            _ -> OptionalLong.empty(),
            _ -> OptionalLong.empty()));
  }

  private ProducerEpoch end(ProducerEpoch current, boolean commit) {
    var response = driver.end(current, commit, true);
    driver.finishAll();
    return granted(response);
  }

  private void assertAborted() {
    assertEquals(List.of(ABORT), driver.finishAll());
    assertEquals("none", driver.offset());
    assertError(PRODUCER_FENCED, driver.add(producer));
    assertError(PRODUCER_FENCED, driver.end(producer, true, false));
    assertError(PRODUCER_FENCED, driver.end(producer, true, true));
  }

  private static ProducerEpoch granted(CompletableFuture<GroupResult> response) {
    assertError(NONE, response);
    return ((GroupResult.Transactional) response.resultNow()).producer();
  }

  private static void assertError(
      CoordinatorError expected, CompletableFuture<GroupResult> response) {
    assertEquals(expected, ((GroupResult.Transactional) response.resultNow()).error());
  }

  private static void assertRefused(String expected, CompletableFuture<GroupResult> response) {
    String message = ((GroupResult.Refused) response.resultNow()).message();
    assertTrue(message.contains(expected), message);
  }
}
