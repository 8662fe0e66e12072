package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.admin.LogCheck;
import io.minikafka.partition.admin.RepairAction;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever walks a log, time after time, takes no more memory outside the heap: that comes back
 * only when the heap is collected, and a quiet broker's hardly ever is.
 */
class WindowsReuseTest {
  private static final int TIMES = 20;

  @TempDir Path data;
  private KeyedLog log;

  /** What is done to a log again and again. */
  private interface Work {
    void run() throws IOException;
  }

  @BeforeEach
  void open() throws IOException {
    log = new KeyedLog(data);
    log.fill(3, 2).compact();
  }

  @Test
  void compactions() throws IOException {
    assertTakesNoMore(() -> log.fill(3, 2).compact());
  }

  @Test
  void checks() throws IOException {
    assertTakesNoMore(() -> {
      try (LogCheck check = log.store.maintenance().check()) {
        while (!check.isDone()) {
          check.step(1 << 20);
        }
      }
    });
  }

  @Test
  void starts() throws IOException {
    assertTakesNoMore(() -> {
      log.bench.disk.delete(LogFiles.checkpoint(data));
      log.restart();
    });
  }

  @Test
  void plansOfRepairs() throws IOException {
    assertTakesNoMore(() -> log.store.repair(RepairAction.SKIP, 1, true));
  }

  private static void assertTakesNoMore(Work work) throws IOException {
    work.run();
    long before = bytesOutsideTheHeap();
    for (int i = 0; i < TIMES; i++) {
      work.run();
    }
    long more = bytesOutsideTheHeap() - before;
    assertTrue(more < TIMES << 18, () -> more + " bytes more");
  }

  private static long bytesOutsideTheHeap() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
