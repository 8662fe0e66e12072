package io.minikafka.log.repair;

import static io.minikafka.log.RepairRig.repaired;
import static io.minikafka.log.RepairRig.verified;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.log.KeyedLog;
import io.minikafka.log.LogBench;
import io.minikafka.log.segment.GapEntry;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.record.BatchMarker;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A log that is cut behind a batch of which compaction took the last records. */
@Extended
class RepairCompactedTest {
  private static final Path DATA = Path.of("/data");

  /** Of a record with a key and a value of one byte each. */
  private static final int RECORD_BYTES = 30;

  private SimDisk disk = new SimDisk(1);

  @BeforeAll
  static void quiet() {
    PowerOff.keepOutOfLogs();
  }

  private KeyedLog open() throws IOException {
    return new KeyedLog(new LogBench(DATA, disk), KeyedLog.compacting(KeyedLog.SEGMENT));
  }

  /** Of the batch from 0 to 3 the first record is left; the one behind it is damaged. */
  private KeyedLog damaged() throws IOException {
    KeyedLog log = open();
    log.append("a=1", "b=1", "c=1").append("d=1").append("b=2", "c=2").compact();
    return damaged(log, 2 * BatchMarker.BYTES + 2 * RECORD_BYTES);
  }

  /**
   * @param end of the record at offset 3
   */
  private KeyedLog damaged(KeyedLog log, int end) throws IOException {
    byte[] bytes = disk.bytes(log.bench.logFile(0));
    bytes[end - 1] ^= 4;
    disk.replace(log.bench.logFile(0), bytes);
    assertEquals(1, verified(log.store).size());
    assertEquals(
        List.of(3L), log.store.maintenance().damage().stream().map(range -> range.from()).toList());
    return log;
  }

  private static void everyReaderReachesTheEnd(KeyedLog log) throws IOException {
    assertEquals("", log.store.snapshot().offline());
    assertEquals(List.of(), verified(log.store));
    assertEquals(3, log.store.snapshot().end());
    assertEquals(Map.of(0L, "a=1"), log.read());
    for (long offset = 0; offset < 3; offset++) {
      ReadResult read = log.store.read(offset, 1000, true, 3);
      LogBench.bytes(read);
      assertEquals(3, ((ReadResult.Entries) read).nextOffset(), "from " + offset);
    }
  }

  @Test
  void readersAtCompactedOffsetsReachTheEndOfATruncatedLog() throws IOException {
    KeyedLog log = damaged();
    repaired(log.store, RepairAction.CUT, 3);
    everyReaderReachesTheEnd(log);
    everyReaderReachesTheEnd(log.restart());
    log.append("e=1").store.flush(1);
    assertEquals(Map.of(0L, "a=1", 3L, "e=1"), log.restart().read());
  }

  @Test
  void readersAtARemovedBatchReachTheEndOfATruncatedLog() throws IOException {
    KeyedLog log = open();
    log.append("a=1", "b=1").append("c=1").append("d=1").append("b=2", "c=2").compact();
    damaged(log, 2 * BatchMarker.BYTES + 2 * RECORD_BYTES + GapEntry.BYTES);
    repaired(log.store, RepairAction.CUT, 3);
    everyReaderReachesTheEnd(log);
    everyReaderReachesTheEnd(log.restart());
  }

  /** The new end is in the checkpoint, but the segment is still the old one. */
  private void cutHalfWay() throws IOException {
    KeyedLog log = damaged();
    log.bench.disk.fault =
        (action, path) -> {
          if (action.equals("rename") && path.equals(log.bench.logFile(0))) {
            throw new IOException("not now");
          }
        };
    assertThrows(IOException.class, () -> log.store.repair(RepairAction.CUT, 3, false));
    disk.processKill();
  }

  @Test
  void readersReachTheEndAfterAStartCompletesTheTruncation() throws IOException {
    cutHalfWay();
    KeyedLog log = open();
    everyReaderReachesTheEnd(log);
    everyReaderReachesTheEnd(log.restart());
  }

  @Test
  void readersReachTheEndAfterAPowerLossAtAnyStepOfThatCompletion() throws IOException {
    int point = 0;
    for (boolean whole = false; !whole; point++) {
      disk = new SimDisk(point);
      cutHalfWay();
      disk.stopBefore(disk.operations() + point);
      try {
        open();
        whole = true;
      } catch (PowerOff e) {
        // As it should be.
      }
      disk.powerLoss();
      everyReaderReachesTheEnd(open());
    }
    assertTrue(point > 10, "only " + point);
  }
}
