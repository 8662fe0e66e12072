package io.minikafka.log.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.log.LogBench;
import io.minikafka.log.RepairRig;
import io.minikafka.partition.PartitionStore;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class KnownDamageTest {
  private static final Path DATA = Path.of("/data");

  @BeforeAll
  static void quiet() {
    PowerOff.keepOutOfLogs();
  }

  /**
   * Both batches became durable by one force, so that the second bears no witness for the first.
   */
  @Test
  void batchesAfterKnownCorruptionAreNotATornTail() throws IOException {
    SimDisk sim = new SimDisk(1);
    LogBench bench = new LogBench(DATA, sim);
    PartitionStore store = bench.open();
    bench.append(store, 5, 100);
    bench.append(store, 5, 100);
    store.flush(1);
    byte[] bytes = sim.bytes(bench.logFile(0));
    bytes[300] ^= 4;
    sim.replace(bench.logFile(0), bytes);
    RepairRig.verified(store);
    sim.processKill();

    PartitionStore again = new LogBench(DATA, sim).open();

    assertEquals(10, again.snapshot().end());
    assertEquals(
        List.of(0L), again.maintenance().damage().stream().map(range -> range.from()).toList());
    assertEquals(RepairRig.offsets(5, 10), RepairRig.served(again));
  }
}
