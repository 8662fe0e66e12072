package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.partition.PartitionStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Background work must leave the directory of a closed log alone, because it may be deleted. */
@NullMarked
class TopicDeletionTest {
  @Test
  void retentionSkipsATopicDeletedAfterItsCheckpoint(@TempDir Path data) throws IOException {
    try (LogBench bench = new LogBench(data)) {
      var log = (PartitionLog) bench.open(LogBench.retention(4096, -1, 1000));
      fillSegments(bench, log);
      bench.worker.hold();
      bench.millis += 2000;
      assertTrue(log.housekeep(bench.millis));
      log.openLog().context().checkpoints().writeDurably();
      log.close();
      bench.directory.deleteTopic(LogBench.ID.topicId());

      log.applyTrim();
      bench.worker.release();

      assertEquals(List.of(), bench.fatal);
      assertFalse(bench.disk.exists(bench.partition()));
    }
  }

  @Test
  void queuedWorkTouchesNoFileOfAClosedLog(@TempDir Path data) throws IOException {
    try (LogBench bench = new LogBench(data)) {
      PartitionStore log = bench.open(LogBench.retention(4096, 8192, -1));
      bench.worker.hold();
      fillSegments(bench, log);
      log.close();
      List<String> touched = new ArrayList<>();
      bench.disk.fault =
          (action, path) -> {
            if (path.startsWith(bench.partition())) {
              touched.add(action + " " + path.getFileName());
            }
          };

      bench.worker.release();

      assertEquals(List.of(), touched);
    }
  }

  private static void fillSegments(LogBench bench, PartitionStore log) throws IOException {
    for (int i = 0; i < 5; i++) {
      bench.append(log, 3, 1000);
      log.flush(1);
    }
  }
}
