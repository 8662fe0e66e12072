package io.minikafka.sim;

import static io.minikafka.kafkabatch.TransactionalBatches.batch;
import static io.minikafka.kafkabatch.TransactionalBatches.committed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.disk.DiskFile;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.Durability;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions in one partition, on a simulated disk. */
@Extended
class TransactionLogTest {
  private static final short EPOCH = 0;
  private final Map<Long, Integer> sequences = new HashMap<>();
  private ProducerFixture log;

  private void start(CleanupPolicy cleanup, long retentionBytes) {
    log = new ProducerFixture(1, FlushPolicy.NONE, cleanup, retentionBytes);
    log.start();
  }

  private <T> T await(CompletableFuture<T> future) {
    log.process.settle();
    log.clock.advance(1);
    log.process.settle();
    return future.resultNow();
  }

  private AppendResult append(CheckedBatch batch) {
    var done = new CompletableFuture<AppendResult>();
    log.partition.append(batch, Durability.TOPIC, done::complete);
    return await(done);
  }

  private BrokerError refusal(CheckedBatch batch) {
    return assertInstanceOf(AppendResult.Refused.class, append(batch)).error();
  }

  private void write(long producer, String record) {
    log.partition.transactions().admit(producer, EPOCH);
    assertInstanceOf(
        AppendResult.Appended.class,
        append(batch(producer, EPOCH, sequences.merge(producer, 1, Integer::sum) - 1, record)));
  }

  private void end(long producer, boolean commit) {
    assertTrue(await(log.partition.transactions().complete(producer, EPOCH, commit)));
  }

  private void transactions(int count, long producer, String record, boolean commit) {
    for (int i = 0; i < count; i++) {
      write(producer, record);
      end(producer, commit);
    }
  }

  private void housekeep() {
    for (int i = 0; i < 30; i++) {
      log.clock.advance(60_000);
      log.process.settle();
    }
  }

  private void delete(String nameEnd) throws IOException {
    log.disk.delete(log.disk.filesEnding(nameEnd).getFirst());
  }

  @Test
  void onlyAnAdmittedEpochCanWrite() {
    start(CleanupPolicy.DELETE, -1);
    assertEquals(BrokerError.INVALID_TRANSACTION, refusal(batch(1, 0, 0, "k=early")));
    assertEquals(List.of(), log.disk.filesEnding("transactional"));
    write(1, "k=v");
    var plain = new CompletableFuture<AppendResult>();
    log.append(1, 0, 1, plain::complete);
    assertInstanceOf(AppendResult.Refused.class, await(plain));
    assertTrue(await(log.partition.transactions().prepare(1)));
    assertEquals(1, log.partition.snapshot().durable());
    assertEquals(BrokerError.INVALID_TRANSACTION, refusal(batch(1, 0, 1, "k=late")));
    assertTrue(await(log.partition.transactions().complete(1, (short) 1, false)));
    assertEquals(BrokerError.FENCED_PRODUCER, refusal(batch(1, 0, 1, "k=fenced")));
  }

  @Test
  void lastStableOffsetWaitsForTheOldestDurableOutcome() throws IOException {
    start(CleanupPolicy.DELETE, -1);
    write(1, "a=1");
    write(2, "b=2");
    var done = log.partition.transactions().complete(1, EPOCH, true);
    assertEquals(0, log.partition.lastStableOffset());
    assertTrue(await(done));
    assertEquals(1, log.partition.lastStableOffset());
    end(2, false);
    end(2, false);
    assertEquals(4, log.partition.lastStableOffset());
    assertEquals(1, log.partition.transactionIndex().committedRecordsEnd());
    assertEquals(List.of("a=1"), committed(log.partition));
  }

  @Test
  void aTakeoverInAClusterReplaysOnlyTheNewestSegments() {
    List<Long> opened = new ArrayList<>();
    ClusterStack cluster =
        new ClusterStack(
            ledgers -> ledgers,
            replicated ->
                new ForwardingDisk(replicated) {
                  @Override
                  public DiskFile open(Path file, Mode mode) throws IOException {
                    LogFiles.baseOffset(file.getFileName().toString(), LogFiles.LOG)
                        .ifPresent(opened::add);
                    return super.open(file, mode);
                  }
                });
    log = new ProducerFixture(1, FlushPolicy.COMMIT, CleanupPolicy.DELETE, -1);
    log.stack = cluster;
    log.start();
    transactions(100, 1, "k=v", true);
    housekeep();
    log.crash(false);
    opened.clear();

    log.start();

    assertEquals(200, log.partition.lastStableOffset());
    assertTrue(Collections.min(opened) > 180, opened::toString);
  }

  @Test
  void retentionStopsAtAnOpenTransaction() {
    start(CleanupPolicy.DELETE, 600);
    write(1, "k=open");
    transactions(20, 2, "k=v", true);
    housekeep();
    assertEquals(0, log.partition.snapshot().start());
    end(1, true);
    housekeep();
    assertTrue(log.partition.snapshot().start() > 30);
    log.crash(true);
    log.start();
    assertEquals(42, log.partition.lastStableOffset());
  }

  @Test
  void compactionRemovesAbortedRecordsAndUnneededControlBatches() throws IOException {
    start(CleanupPolicy.COMPACT, -1);
    transactions(20, 1, "k=committed", true);
    transactions(40, 1, "k=aborted", false);
    write(2, "k=open");
    transactions(5, 1, "k=aborted", false);
    housekeep();
    assertEquals(List.of("k=committed"), committed(log.partition));
    long bytes = log.partition.maintenance().stats().orElseThrow().bytes();
    assertTrue(bytes < 6000, bytes + " bytes");
    log.stop();
    delete("transactions");
    log.start();
    assertEquals(120, log.partition.lastStableOffset());
    assertEquals(List.of("k=committed"), committed(log.partition));
  }

  /** Leaves all aborted transactions in sealed segments that are not compacted yet. */
  private void startWithAborts(int aborts) {
    start(CleanupPolicy.COMPACT, -1);
    // An open transaction holds compaction back.
    write(3, "0=v");
    transactions(aborts, 1, "a=aborted", false);
    for (int i = 1; i < 5; i++) {
      transactions(1, 2, i + "=v", true);
    }
    end(3, true);
  }

  private void assertOnlyCommittedRecords() throws IOException {
    assertEquals(List.of("0=v", "1=v", "2=v", "3=v", "4=v"), committed(log.partition));
  }

  @Test
  void compactionDeletesOnlyTheIndexFilesThatItHasPassed() throws IOException {
    startWithAborts(2200);
    transactions(1, 1, "a=aborted in the active segment", false);
    List<Path> before = log.disk.filesEnding(".aborted");
    assertEquals(2, before.size());
    housekeep();
    assertEquals(List.of(before.getLast()), log.disk.filesEnding(".aborted"));
    assertOnlyCommittedRecords();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrashAtAnyStepOfCompactionRevealsNoAbortedRecord(boolean powerLoss) throws IOException {
    boolean interrupted = true;
    for (int step = 0; interrupted; step++) {
      sequences.clear();
      startWithAborts(6);
      log.disk.stopBefore(log.disk.operations() + step);
      try {
        housekeep();
      } catch (PowerOff expected) {
        // The crash under test.
      }
      interrupted = log.disk.isOff();
      log.crash(powerLoss);
      log.start();
      assertOnlyCommittedRecords();
    }
    assertEquals(List.of(), log.disk.filesEnding(".aborted"));
  }

  @Test
  void compactionDuringAReadRevealsNoAbortedRecord() throws IOException {
    startWithAborts(40);
    log.stop();
    log.stack =
        ChangedStores.stack(
            log.stack,
            store ->
                new ForwardingStore(store) {
                  @Override
                  public ReadResult read(
                      long offset, int maxBytes, boolean atLeastOne, long limitOffset)
                      throws IOException {
                    ReadResult read = super.read(offset, maxBytes, atLeastOne, limitOffset);
                    housekeep();
                    return read;
                  }
                });
    log.start();
    assertOnlyCommittedRecords();
    assertEquals(List.of(), log.disk.filesEnding(".aborted"));
  }

  @Test
  void aSegmentThatCompactionSkipsKeepsItsIndexFile() throws IOException {
    startWithAborts(40);
    log.disk.damage(log.disk.filesEnding(".log").get(1), BatchMarker.PRODUCER_ID, new byte[] {9});
    housekeep();
    long corrupt = log.partition.maintenance().damage().getFirst().from();
    assertInstanceOf(
        RepairResult.Done.class, await(log.partition.repair(RepairAction.SKIP, corrupt, false)));
    assertOnlyCommittedRecords();
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 2200})
  void aLostIndexFileIsRebuilt(int aborts) throws IOException {
    start(CleanupPolicy.DELETE, -1);
    write(2, "long=aborted");
    transactions(aborts, 1, "k=aborted", false);
    transactions(1, 1, "k=committed", true);
    end(2, false);
    assertEquals(1 + aborts / 2048, log.disk.filesEnding(".aborted").size());
    delete(".aborted");
    assertThrows(IOException.class, () -> committed(log.partition));
    housekeep();
    assertEquals(List.of("k=committed"), committed(log.partition));
  }

  @ParameterizedTest
  @EnumSource(names = {"SKIP", "CUT"})
  void aCorruptAbortNeverRevealsItsRecords(RepairAction action) throws IOException {
    start(CleanupPolicy.DELETE, -1);
    write(1, "k=aborted");
    Path segment = log.disk.filesEnding("000.log").getFirst();
    long controlAt = log.disk.size(segment);
    end(1, false);
    transactions(5, 1, "k=committed", true);
    log.stop();
    log.disk.damage(segment, controlAt + BatchMarker.PRODUCER_ID, new byte[] {9});
    log.start();
    assertTrue(
        assertThrows(IOException.class, () -> committed(log.partition))
            .getMessage()
            .contains("Damaged"));
    write(2, "k=later");

    assertInstanceOf(RepairResult.Done.class, await(log.partition.repair(action, 1, false)));

    assertEquals(action == RepairAction.SKIP, await(log.partition.transactions().prepare(2)));
    end(2, false);
    for (int restarts = 0; restarts < 2; restarts++) {
      assertEquals(log.partition.highWatermark(), log.partition.lastStableOffset());
      assertEquals(
          Stream.generate(() -> "k=committed").limit(action == RepairAction.SKIP ? 5 : 0).toList(),
          committed(log.partition));
      log.crash(true);
      log.start();
    }
  }

  @Test
  void lostWritesAreReportedUntilTransactionsWereRecovered() {
    start(CleanupPolicy.DELETE, -1);
    write(1, "k=open");
    log.crash(true);
    log.start();
    for (boolean recovered : List.of(false, true)) {
      ((LogDirectory) log.stores).rememberLostWritesUntil(() -> recovered);
      log.stop();
      log.start();
      assertEquals(!recovered, log.partition.transactions().mayHaveLostWrites());
    }
  }
}
