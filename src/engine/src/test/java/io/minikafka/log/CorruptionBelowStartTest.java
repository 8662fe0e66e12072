package io.minikafka.log;

import static io.minikafka.log.RepairRig.offsets;
import static io.minikafka.log.RepairRig.refused;
import static io.minikafka.log.RepairRig.repaired;
import static io.minikafka.log.RepairRig.served;
import static io.minikafka.log.RepairRig.verified;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.admin.RepairAction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage that nobody can read any more, in a segment that stays for what is behind it. */
class CorruptionBelowStartTest {
  @TempDir Path data;
  private LogBench bench;
  private PartitionStore store;

  @BeforeEach
  void write() throws IOException {
    bench = new LogBench(data);
    store = bench.open(LogBench.segments(1600));
    for (int i = 0; i < 6; i++) {
      bench.millis++;
      bench.append(store, 5, 100);
    }
    store.flush(1);
  }

  @Test
  void aLookupByTimeSkipsCorruptionBelowTheLogStart() throws IOException {
    // The marker's offset in front.
    RepairRig.flip(bench.logFile(0), 6);
    verified(store);
    store.trimTo(5);
    assertEquals(List.of(), store.maintenance().damage());
    assertEquals(5, store.offsetForTime(0, 30).offset());
    assertEquals(offsets(5, 30), served(store));
  }

  @Test
  void truncationAtALogStartAfterCorruptionIsRefusedButSkippingWorks() throws IOException {
    RepairRig.flip(bench.logFile(0), 300);
    RepairRig.flip(bench.logFile(0), 1200);
    verified(store);
    store.trimTo(5);
    assertEquals(
        "the log begins at offset 5, and the preceding range is also corrupt; skip it instead",
        refused(store, RepairAction.CUT, 5).message());
    repaired(store, RepairAction.SKIP, 5);
    assertEquals(offsets(10, 30), served(store));
  }
}
