package io.minikafka.log.recoverypoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.recoverypoint.BucketBackup.State;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@Extended
class OwnershipWatchTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final SimClock clock = new SimClock();
  private State rounds = State.OWNER;
  private long appends;

  @Test
  void checksOnlyAfterAppendsAndDistinguishesAnOutageFromATakeover() throws IOException {
    MetaStore meta = new ModelDirectory(new SimDisk(1)).meta();
    claim(meta);
    var watch = new OwnershipWatch(bucket, meta, () -> rounds, () -> appends, clock::nanoTime);
    assertEquals(1, requestsIn(watch, 60, 0));
    assertEquals(12, requestsIn(watch, 60, 1));

    bucket.always(Fault.UNAVAILABLE);
    requestsIn(watch, 600, 1);
    assertFalse(watch.isLost());

    bucket.always(Fault.NONE);
    claim(new ModelDirectory(new SimDisk(2)).meta());
    requestsIn(watch, 5, 1);
    assertTrue(watch.isLost());

    bucket.always(Fault.UNAVAILABLE);
    requestsIn(watch, 60, 0);
    assertTrue(watch.isLost());

    bucket.always(Fault.NONE);
    rounds = State.NOT_OWNER;
    assertEquals(0, requestsIn(watch, 60, 0));
    claim(meta);
    rounds = State.OWNER;
    assertEquals(1, requestsIn(watch, 60, 0));
    assertFalse(watch.isLost());
  }

  private long requestsIn(OwnershipWatch watch, int seconds, int appendsPerSecond) {
    long before = bucket.requests().requests();
    for (int i = 0; i < seconds; i++) {
      appends += appendsPerSecond;
      clock.advance(1_000);
      watch.poll();
    }
    return bucket.requests().requests() - before;
  }

  private void claim(MetaStore meta) throws IOException {
    Prefix prefix = new Prefix(bucket);
    new Ownership(prefix, meta)
        .claim(
            prefix.heads().stream().max(OwnerKey::compareTo),
            0,
            new Head(new UUID(0, 1), 0, false, 0, PointHistory.of(new UUID(0, 1), 0)));
  }
}
