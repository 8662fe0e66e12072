package io.minikafka.broker.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.records.scan.RawRecord;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WindowMemoryTest {
  private long totalJobs = 10_000;
  private final WindowMemory memory = new WindowMemory(() -> totalJobs * Window.JOB_BYTES);

  @Test
  void aLargeScheduleGetsWhatTheSmallOnesDoNotNeed() {
    List<Window> small = Stream.generate(() -> filled(4)).limit(99).toList();
    Window large = filled(20_000);

    assertEquals(new WaitingCount(10_000 - 99 * 40, false), large.count());
    small.forEach(window -> assertEquals(new WaitingCount(4, true), window.count()));
  }

  @Test
  void largeSchedulesShareEquallyAndNeverExceedTheMemory() {
    Window first = filled(20_000);
    Window second = filled(20_000);
    assertTrue(first.size() + second.size() <= 10_000 + Window.MIN_JOBS);

    memory.beforeStep(first, true);
    memory.beforeStep(second, true);
    assertTrue(second.tryBeginRefill());
    for (int i = 0; i < 20_000; i++) {
      second.reapply(i, job(i), true);
    }
    // The candidates of a refill may yet be cancelled.
    assertEquals(new WaitingCount(Window.MIN_JOBS, false), second.count());
    second.endRefill();
    assertEquals(new WaitingCount(5_000, false), first.count());
    assertEquals(new WaitingCount(5_000, false), second.count());
  }

  @Test
  void aSmallerLoanEvictsOnlyFromTheLargeSchedule() {
    Window small = filled(100);
    Window large = filled(20_000);
    totalJobs = 1_000;
    memory.resize(small);
    memory.beforeStep(large, true);

    assertEquals(new WaitingCount(100, true), small.count());
    assertEquals(1_000 - 232, large.size());
  }

  @Test
  void aScheduleWithoutATargetGivesItsMemoryBack() {
    Window idle = filled(20_000);
    memory.beforeStep(idle, false);

    assertEquals(Window.MIN_JOBS, idle.size());
    assertEquals(10_000, filled(20_000).size());
  }

  private Window filled(int jobs) {
    var window = new Window();
    memory.beforeStep(window, true);
    memory.resize(window);
    for (int i = 0; i < jobs; i++) {
      window.apply(i, job(i), true);
    }
    return window;
  }

  private static RawRecord job(int i) {
    return new RawRecord(i, UTF_8.encode("k" + i), UTF_8.encode("v"), _ -> {});
  }
}
