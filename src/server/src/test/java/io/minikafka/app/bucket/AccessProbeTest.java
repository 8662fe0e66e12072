package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AccessProbeTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final AtomicLong nanos = new AtomicLong();
  private final AccessProbe probe = new AccessProbe(bucket, Runnable::run, nanos::get);

  @Test
  void revokedKeyIsReportedUntilARequestSucceeds() {
    assertFalse(isRefusedAfter(0, Fault.NONE));
    assertFalse(isRefusedAfter(59, Fault.REFUSED));
    assertTrue(isRefusedAfter(1, Fault.REFUSED));
    assertTrue(isRefusedAfter(5, Fault.UNAVAILABLE));
    assertFalse(isRefusedAfter(5, Fault.NONE));
  }

  @Test
  void outageIsNotARefusal() {
    assertFalse(isRefusedAfter(0, Fault.UNAVAILABLE));
  }

  @Test
  void stalledRequestIsNotRepeated() {
    List<Runnable> started = new ArrayList<>();
    var stalled = new AccessProbe(bucket, started::add, nanos::get);
    assertTrue(stalled.check().isEmpty());
    nanos.addAndGet(SECONDS.toNanos(600));
    assertTrue(stalled.check().isEmpty());
    assertEquals(1, started.size());
  }

  private boolean isRefusedAfter(int seconds, Fault fault) {
    bucket.always(fault);
    nanos.addAndGet(SECONDS.toNanos(seconds));
    return probe.check().isPresent();
  }
}
