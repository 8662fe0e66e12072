package io.minikafka.log.remote.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.log.LogBench;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recoverypoint.PartMonitor;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.sim.SimClock;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schedule and cost of the check of remote parts. */
@Extended
class PartMonitorTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;

  private final SimClock clock = new SimClock();
  private OffloadRig rig;
  private MemoryBucket client;
  private PartMonitor monitor;

  @BeforeEach
  void offload(@TempDir Path data) throws IOException {
    rig = new OffloadRig(data, OffloadRig.SETTINGS, 10);
    rig.fill(3);
    rig.waitSeconds(2);
    client = rig.bucket.newClient();
    monitor =
        new PartMonitor(client, rig.bench.directory::remoteLogs, clock, Runnable::run, MINUTE);
    monitor.start();
  }

  @AfterEach
  void stop() throws IOException {
    rig.stop();
  }

  @Test
  void aLossIsFoundWithinAnHourAndEndsWithItsRecords() throws IOException {
    clock.advance(3 * HOUR);
    assertEquals(2 + 3, client.requests().requests());
    RemoteSegment segment = rig.remote().getFirst();
    client.objects().remove(RemoteSegment.key(segment.id(), segment.footer().part()));

    clock.advance(HOUR);
    assertEquals(Map.of(LogBench.ID, List.of(new OffsetRange(0, 20))), monitor.missing());
    rig.store.trimTo(20);
    assertEquals(Map.of(), monitor.missing());
  }

  @Test
  void anOutageIsNotALoss() {
    client.always(MemoryBucket.Fault.UNAVAILABLE);
    clock.advance(HOUR);
    assertTrue(monitor.error().contains("UNAVAILABLE"));
    assertEquals(Map.of(), monitor.missing());

    client.always(MemoryBucket.Fault.NONE);
    clock.advance(MINUTE);
    assertEquals("", monitor.error());
  }

  @Test
  void aListingOfAThousandPagesIsNotRepeatedOften() {
    client.pageSize(1);
    for (int i = 0; i < 1000; i++) {
      client.objects().put("data/" + i, new byte[0]);
    }
    monitor.checkNow().join();
    long before = client.requests().requests();
    monitor.checkNow().join();
    assertEquals(before, client.requests().requests());

    clock.advance(24 * HOUR);
    long requests = client.requests().requests() - before;
    assertTrue(requests > 1000 && requests <= 1.5 * 24 * 60, requests + " requests");
  }
}
