package io.minikafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Pause;
import io.minikafka.group.share.StartQueue;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which queues a leak of groups may evict. The limit is four groups. */
class QueueEvictionTest {
  private final StartDriver driver = new StartDriver(4, 1 << 20);

  @BeforeEach
  void sendJobs() {
    driver.logEnd = 10;
  }

  @Test
  void pausedQueueStaysEvenInTheLeakingFamily() {
    declare("leak-0", new OffsetReset.Latest());
    driver.send("leak-0", new Pause(true, false));
    leakQueues(new OffsetReset.Latest());
    assertEquals(List.of("leak-0", "leak-7", "leak-8", "leak-9"), groups());
  }

  @Test
  void noQueueIsEvictedFromATopicThatDeletesFinishedJobs() {
    driver.groups.useFinishedRetention(_ -> true);
    List.of("leak-0", "leak-1", "leak-2", "leak-3")
        .forEach(name -> declare(name, new OffsetReset.Latest()));
    driver.nowMs += StartDriver.RETENTION_MS;
    assertInstanceOf(GroupResult.Refused.class, driver.declare("leak-4", new OffsetReset.Latest()));
  }

  @Test
  void queueWithAFailedJobStaysEvenInTheLeakingFamily() {
    declare("leak-0", new OffsetReset.Earliest());
    driver.work("leak-0", true, 0, 10, _ -> true);
    driver.work("leak-0", true, 1, 10, _ -> true, Acknowledgement.Action.REJECT);
    assertEquals(List.of(10L, 10L), driver.offsets("leak-0"));
    driver.restart();
    leakQueues(new OffsetReset.Latest());
    assertEquals(List.of("leak-0", "leak-7", "leak-8", "leak-9"), groups());
  }

  @Test
  void anotherApplicationsLeakIsRefusedBeforeItEvictsWaitingJobs() {
    declare("mailers", new OffsetReset.Earliest());
    driver.nowMs += StartDriver.RETENTION_MS;
    List.of("leak-1", "leak-2", "leak-3").forEach(name -> declare(name, new OffsetReset.Latest()));
    assertInstanceOf(GroupResult.Refused.class, driver.declare("leak-4", new OffsetReset.Latest()));
    assertEquals(List.of(0L, 0L), driver.offsets("mailers"));
  }

  @Test
  void leakedQueuesWithWaitingJobsStillGo() {
    declare("mailers", new OffsetReset.Earliest());
    leakQueues(new OffsetReset.Earliest());
    assertEquals(List.of("leak-7", "leak-8", "leak-9", "mailers"), groups());
  }

  @Test
  void queueWithoutJobsGoesBeforeOlderOnesWithJobs() {
    List.of("leak-1", "leak-2", "leak-3")
        .forEach(name -> declare(name, new OffsetReset.Earliest()));
    driver.nowMs++;
    declare("done", new OffsetReset.Latest());
    driver.nowMs += StartDriver.RETENTION_MS;
    declare("leak-4", new OffsetReset.Earliest());
    assertEquals(List.of("leak-1", "leak-2", "leak-3", "leak-4"), groups());
  }

  @Test
  void jobsThatRetentionHasDeletedProtectNoQueue() {
    List.of("a", "b", "c", "d").forEach(name -> declare(name, new OffsetReset.Earliest()));
    driver.logStart = driver.logEnd;
    driver.nowMs += StartDriver.RETENTION_MS;
    declare("e", new OffsetReset.Earliest());
    assertEquals(List.of("b", "c", "d", "e"), groups());
  }

  private void leakQueues(OffsetReset start) {
    for (int i = 1; i <= 9; i++) {
      driver.nowMs += StartDriver.RETENTION_MS;
      declare("leak-" + i, start);
    }
  }

  private void declare(String group, OffsetReset start) {
    assertInstanceOf(StartQueue.Started.class, driver.declare(group, start));
  }

  private List<String> groups() {
    return driver.groups.list().stream().map(GroupSummary::group).toList();
  }
}
