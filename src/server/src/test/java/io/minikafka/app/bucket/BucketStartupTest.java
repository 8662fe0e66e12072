package io.minikafka.app.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.TestSettings;
import io.minikafka.app.process.StartRefused;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.log.LogBench;
import io.minikafka.log.recoverypoint.BucketBackup.State;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BucketStartupTest {
  @TempDir Path dir;
  private final MemoryBucket bucket = new MemoryBucket();

  @Test
  void aDeniedClusterFailsOverButDoesNotStart() throws Exception {
    var requests = new AtomicInteger();
    bucket.hook(
        (_, _) -> {
          requests.incrementAndGet();
          return MemoryBucket.Fault.REFUSED;
        });
    try (var logs = new LogBench(dir)) {
      BucketStartup first = startup("cluster.peers", "127.0.0.1");
      assertThrows(StartRefused.class, () -> first.checkPrefix(logs.directory));

      BucketStartup standby = startup("cluster.peers", "127.0.0.1");
      standby.expectFailover();
      requests.set(0);
      var _ = standby.checkPrefix(logs.directory);
      assertEquals(0, requests.get());
    }
  }

  @Test
  void aRunningBrokerStopsOnceARestoreHasReplacedIt() throws Exception {
    try (var logs = new LogBench(dir)) {
      var prefix = new Prefix(bucket);
      var id = new UUID(1, 2);
      var head = new Head(id, 0, false, 1_000, PointHistory.of(id, 0));
      new Ownership(prefix, logs.directory.meta()).advance(Optional.empty(), head);
      PrefixGuard guard = startup("deployment.name", "prod").checkPrefix(logs.directory);
      assertEquals(Optional.empty(), guard.poll(State.OWNER));

      bucket.put(new OwnerKey(1, 0, id, 0).toString(), new byte[1]);
      assertTrue(guard.poll(State.NOT_OWNER).orElse("").contains("has replaced"));
    }
  }

  @Test
  void aReplacedClusterIsRefusedBeforeItServes() throws Exception {
    try (var logs = new LogBench(dir)) {
      var id = new UUID(1, 2);
      var head = new Head(id, 0, false, 1_000, PointHistory.of(id, 0));
      new Ownership(new Prefix(bucket), logs.directory.meta()).advance(Optional.empty(), head);
      var _ = startup("deployment.name", "prod").checkPrefix(logs.directory);
      bucket.put(new OwnerKey(1, 0, id, 0).toString(), new byte[1]);

      BucketStartup cluster = startup("deployment.name", "prod", "cluster.peers", "127.0.0.1");
      var refused = assertThrows(StartRefused.class, () -> cluster.checkPrefix(logs.directory));
      assertTrue(refused.getMessage().contains("has replaced"), refused::getMessage);
    }
  }

  private BucketStartup startup(String... settings) {
    return new BucketStartup(TestSettings.of(dir, settings), bucket, Runnable::run);
  }
}
