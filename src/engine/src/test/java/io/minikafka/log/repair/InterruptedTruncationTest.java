package io.minikafka.log.repair;

import static io.minikafka.log.RepairRig.repaired;
import static io.minikafka.log.RepairRig.verified;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.log.KeyedLog;
import io.minikafka.log.LogBench;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A start ends a cut that was begun, whatever gaps lie in what was to go. */
@Extended
class InterruptedTruncationTest {
  private static final Path DATA = Path.of("/data");

  private final SimDisk sim = new SimDisk(1);

  @BeforeAll
  static void quiet() {
    PowerOff.keepOutOfLogs();
  }

  private void flip(Path file) throws IOException {
    byte[] bytes = sim.bytes(file);
    bytes[300] ^= 4;
    sim.replace(file, bytes);
  }

  private void endsAt(long end, LogBench bench, PartitionStore store, StoreSettings settings)
      throws IOException {
    bench.disk.fault =
        (action, path) -> {
          if (action.equals("delete") && path.toString().endsWith(LogFiles.LOG)) {
            throw new IOException("not now");
          }
        };
    assertThrows(IOException.class, () -> store.repair(RepairAction.CUT, end, false));
    sim.processKill();
    PartitionStore again = new LogBench(DATA, sim).open(settings);
    assertEquals("", again.snapshot().offline());
    assertEquals(end, again.snapshot().end());
    assertEquals(List.of(), again.maintenance().damage());
  }

  @Test
  void anInterruptedTruncationCompletesBeforeARangeThatARepairSkipped() throws IOException {
    LogBench bench = new LogBench(DATA, sim);
    StoreSettings settings = LogBench.segments(1600);
    PartitionStore store = bench.open(settings);
    for (int i = 0; i < 8; i++) {
      bench.append(store, 5, 100);
    }
    store.flush(1);
    flip(bench.logFile(20));
    verified(store);
    repaired(store, RepairAction.SKIP, 20);
    flip(bench.logFile(10));
    verified(store);
    endsAt(10, bench, store, settings);
  }

  @Test
  void anInterruptedTruncationCompletesBeforeARangeThatCompactionEmptied() throws IOException {
    StoreSettings settings = KeyedLog.compacting(1024);
    KeyedLog log = new KeyedLog(new LogBench(DATA, sim), settings);
    log.append("x=" + "x".repeat(900)).append("a=1").append("b=" + "b".repeat(700));
    log.append("a=2").append("c=" + "c".repeat(900));
    log.compact();
    flip(log.bench.logFile(0));
    verified(log.store);
    endsAt(0, log.bench, log.store, settings);
  }
}
