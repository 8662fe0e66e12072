package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.admin.LogCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A segment that changes during a check must not be compared with the epochs of its own end. */
class VerifyWhileWritingTest {
  @TempDir Path data;

  @Test
  void appendsToASegmentFromBeforeARestartAreNotCorruptionAndDoNotProlongTheCheck()
      throws IOException {
    try (LogBench bench = new LogBench(data)) {
      PartitionStore store = bench.open();
      bench.append(store, "first epoch");
      bench.restart(store);
      store = bench.open();
      bench.append(store, "second epoch");

      try (LogCheck check = store.maintenance().check()) {
        for (int step = 0; step < 100 && !check.isDone(); step++) {
          assertEquals(List.of(), check.step(1));
          bench.append(store, "during the check");
        }
        assertTrue(check.isDone());
      }
    }
  }

  @Test
  void segmentsThatCompactionMergesDuringTheCheckAreNotCorrupt() throws IOException {
    KeyedLog log = new KeyedLog(data);
    try (var _ = log.bench) {
      log.append("old=first epoch");
      log.restart();
      log.fill(2, 2);
      long secondEpoch = log.bench.bases().getLast();
      log.fill(6, 2);

      try (LogCheck check = log.store.maintenance().check()) {
        while (check.resumeOffset() <= secondEpoch) {
          assertEquals(List.of(), check.step(1));
        }
        log.compact().fill(8, 2).compact();
        while (!check.isDone()) {
          assertEquals(List.of(), check.step(1));
        }
      }
    }
  }
}
