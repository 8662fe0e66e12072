package io.minikafka.log.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.log.LogBench;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult.Entries;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewestBatchesTest {
  private static final long BASE = 3_000_000_000L;

  @TempDir Path data;

  @Test
  void onlyTheNewestBatchesAreRemembered() {
    NewestBatches newest = new NewestBatches(BASE);
    int last = 3 * NewestBatches.COUNT;

    for (int i = 0; i <= last; i++) {
      newest.add(BASE + 10L * i, 1000 * i);
    }

    for (int i = 0; i <= last; i++) {
      int remembered = i > last - NewestBatches.COUNT ? 1000 * i : -1;
      assertEquals(remembered, newest.position(BASE + 10L * i));
      assertEquals(-1, newest.position(BASE + 10L * i + 1));
    }
  }

  @Test
  void theFarthestPossibleOffsetIsFound() {
    NewestBatches newest = new NewestBatches(BASE);

    newest.add(BASE + Integer.MAX_VALUE, Integer.MAX_VALUE);

    assertEquals(Integer.MAX_VALUE, newest.position(BASE + Integer.MAX_VALUE));
    assertEquals(-1, newest.position(BASE - 1));
  }

  @Test
  void aReadAtTheLogEndReadsOnlyTheHeadersOfItsFirstEntries() throws IOException {
    LogBench bench = new LogBench(data);
    PartitionStore store = bench.open();
    for (int i = 0; i < 100; i++) {
      bench.append(store, 1, 100);
    }
    long before = bench.disk.bytesRead.get();

    Entries toTheEnd = (Entries) store.read(98, LogBench.MIB, true, 100);
    Entries below = (Entries) store.read(97, LogBench.MIB, true, 99);

    assertEquals(2 * 2 * BatchMarker.BYTES, bench.disk.bytesRead.get() - before);
    assertEquals(100, toTheEnd.nextOffset());
    assertEquals(99, below.nextOffset());
    assertEquals(toTheEnd.blob().length(), below.blob().length());
  }
}
