package io.minikafka.log.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogBench;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For how long bytes may be unforced, and how many. */
class UnflushedLimitsTest {
  @TempDir Path data;

  @Test
  void aShorterIntervalHoldsFromTheNextAppendOn() throws IOException {
    LogBench bench = new LogBench(data);
    PartitionStore store = bench.open(LogBench.flush(FlushPolicy.INTERVAL, 3_600_000));
    bench.append(store, 5, 100);
    store.configure(LogBench.flush(FlushPolicy.INTERVAL, 100));
    bench.append(store, 5, 100);
    bench.advanceMs(100);
    assertEquals(10, store.snapshot().durable());
  }

  @Test
  void bytesFsyncedBeforeTheyWereCountedDoNotStayUnflushed() throws IOException {
    LogBench bench = new LogBench(data);
    bench.directory.close();
    bench.settings =
        new DirectorySettingsBuilder().unflushedBytes(1 << 20).hotBytes(64L << 20).build();
    bench.directory = bench.openDirectory();
    PartitionStore store = bench.open(LogBench.segments(2 << 20));
    AtomicBoolean forced = new AtomicBoolean();
    bench.disk.fault =
        (action, path) -> {
          boolean behindTheWrite = action.equals("create") && path.endsWith("spare.log");
          if (behindTheWrite && forced.compareAndSet(false, true)) {
            store.flush(1);
          }
        };
    bench.append(store, 12, 100_000);
    assertTrue(forced.get());
    store.flush(1);
    assertEquals(12, store.snapshot().durable());
    assertEquals(0, bench.directory.directoryStats().unflushedBytes());
    assertFalse(store.pressure().exceeded());
  }
}
