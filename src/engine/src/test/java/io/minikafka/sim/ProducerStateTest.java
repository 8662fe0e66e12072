package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.log.producer.ProducerRegistry;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@Extended
class ProducerStateTest {
  private ProducerFixture log = started(FlushPolicy.COMMIT, CleanupPolicy.DELETE);

  @Test
  void recognizesTheLastFiveBatchesEvenWithinOneBurst() {
    assertEquals("0 1 dup:0 OUT_OF_ORDER_SEQUENCE 2", send(7, 0, 0, 1, 0, 3, 2));
    assertEquals("3 4 5 dup:1 OUT_OF_ORDER_SEQUENCE", send(7, 0, 3, 4, 5, 1, 0));
  }

  @Test
  void aNewEpochStartsAtZeroAndFencesTheOldOne() {
    send(7, 0, 0);
    assertEquals("OUT_OF_ORDER_SEQUENCE 1", send(7, 1, 1, 0));
    assertEquals("FENCED_PRODUCER", send(7, 0, 1));
  }

  @Test
  void sequenceNumbersWrap() {
    assertEquals("0", send(7, 0, Integer.MAX_VALUE));
    assertEquals("1 dup:0", send(7, 0, 0, Integer.MAX_VALUE));
  }

  @Test
  void aDuplicateWaitsForTheFsyncOfTheOriginal() {
    List<AppendResult> results = new ArrayList<>();
    log.append(7, 0, 0, results::add);
    log.append(7, 0, 0, results::add);
    log.process.worker.runAll();
    assertEquals(1, log.partition.snapshot().end());
    assertEquals(List.of(), results);
    log.process.settle();
    assertEquals(2, results.size());
  }

  @Test
  void nothingOvertakesAFailedFirstBatch() {
    send(6, 0, 0);
    log.disk.limitFreeBytes(0);
    assertEquals("DISK_FULL", send(7, 0, 0));
    log.disk.limitFreeBytes(Long.MAX_VALUE);
    assertEquals("OUT_OF_ORDER_SEQUENCE 1 2", send(7, 0, 1, 0, 1));
  }

  @Test
  void aFullDiskIsLoggedOnceUntilASaveSucceeds() {
    try (var logged = new LogLines(ProducerRegistry.class.getName())) {
      for (int episode = 1; episode <= 2; episode++) {
        send(episode, 0, 0);
        log.disk.limitFreeBytes(0);
        for (int retry = 0; retry < 3; retry++) {
          pass(10_000);
        }
        log.disk.limitFreeBytes(Long.MAX_VALUE);
        pass(10_000);
        assertEquals(episode, logged.lines().size(), logged.lines()::toString);
      }
    }
  }

  @Test
  void anExpiredProducerCanContinue() {
    send(7, 0, 0);
    pass(86_000_000);
    assertEquals(1, log.partition.producers().size());
    pass(400_000);
    assertEquals(List.of(), log.partition.producers());
    assertEquals("1", send(7, 0, 1));
  }

  @Test
  void evictsTheLeastRecentlyActiveProducers() {
    int limit = (1 << 20) / ProducerRegistry.ENTRY_BYTES;
    send(0, 0, 0);
    pass(1);
    for (int id = 1; id <= limit; id++) {
      log.append(id, 0, 0, _ -> {});
    }
    log.process.settle();
    pass(1);
    assertEquals(limit - limit / 8, log.partition.producers().size());
    assertTrue(log.partition.producers().stream().noneMatch(state -> state.id() == 0));
    assertEquals("" + (limit + 1), send(0, 0, 1));
  }

  @Test
  void stateOutlivesDeletedRecordsAndACrash() throws IOException {
    send(7, 0, 0, 1);
    log.partition.trimTo(2);
    restart();
    assertEquals("dup:1 OUT_OF_ORDER_SEQUENCE 2", send(7, 0, 1, 3, 2));
  }

  @Test
  void stateOutlivesACrashAndAJumpOfTheClock() {
    send(7, 0, 0);
    send(8, 0, IntStream.range(0, 50).toArray());
    log.crash(true);
    log.clock.advance(2 * 86_400_000L);
    log.start();
    assertEquals("dup:0", send(7, 0, 0));
  }

  @Test
  void rebuildsACorruptSnapshotFromACompactedLog() throws IOException {
    log = started(FlushPolicy.COMMIT, CleanupPolicy.COMPACT);
    send(7, 0, 0);
    send(8, 0, IntStream.range(0, 200).toArray());
    pass(3_000);
    assertTrue(
        log.partition.maintenance().stats().orElseThrow().bytes() < 5_000,
        "old headers are removed");
    log.stop();
    log.disk.damage(ProducerFixture.SNAPSHOT, 9, new byte[] {9});
    restart();
    assertEquals("dup:0", send(7, 0, 0));
    assertEquals("dup:200", send(8, 0, 199));
  }

  @Test
  void aProducerContinuesAfterAcknowledgedBatchesWereLost() throws IOException {
    log = started(FlushPolicy.NONE, CleanupPolicy.DELETE);
    send(7, 0, 0, 1);
    log.crash(false);
    byte[] bytes = log.disk.bytes(segment());
    log.disk.replace(segment(), Arrays.copyOf(bytes, bytes.length / 2));
    log.start();
    assertEquals("1 OUT_OF_ORDER_SEQUENCE", send(7, 0, 2, 4));
  }

  @Test
  void batchesTruncatedByARepairAreNotDuplicates() throws IOException {
    send(7, 0, 0, 1, 2);
    pass(10_000);
    log.disk.damage(segment(), log.disk.size(segment()) / 3 * 2 - 1, new byte[] {9});
    log.partition.read(1, 1, true);
    var repair = log.partition.repair(RepairAction.CUT, 1, false);
    log.process.settle();
    assertInstanceOf(RepairResult.Done.class, repair.resultNow());
    assertEquals("3 4", send(8, 0, 0, 1));
    restart();
    assertEquals("dup:0 5", send(7, 0, 0, 2));
  }

  private static ProducerFixture started(FlushPolicy flush, CleanupPolicy cleanup) {
    ProducerFixture fixture = new ProducerFixture(1, flush, cleanup, -1);
    fixture.start();
    return fixture;
  }

  private Path segment() {
    return log.disk.filesEnding("00.log").getFirst();
  }

  private void restart() {
    log.crash(true);
    log.start();
  }

  private void pass(long ms) {
    log.clock.advance(ms);
    log.process.settle();
  }

  /** Pipelines one batch per sequence number and describes the results. */
  private String send(long producer, int epoch, int... sequences) {
    String[] results = new String[sequences.length];
    for (int i = 0; i < sequences.length; i++) {
      int index = i;
      log.append(producer, epoch, sequences[i], result -> results[index] = describe(result));
    }
    log.process.settle();
    return String.join(" ", results);
  }

  private static String describe(AppendResult result) {
    return switch (result) {
      case AppendResult.Appended done -> (done.duplicate() ? "dup:" : "") + done.baseOffset();
      case AppendResult.Refused refused -> refused.error().name();
    };
  }
}
