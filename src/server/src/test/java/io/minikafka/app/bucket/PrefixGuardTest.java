package io.minikafka.app.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.TestSettings;
import io.minikafka.app.process.StartRefused;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.log.LogBench;
import io.minikafka.log.recoverypoint.BucketBackup.State;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrefixGuardTest {
  private static final UUID WRITER = new UUID(1, 2);
  private static final OwnerKey AFTER_RESTART = new OwnerKey(0, 1, WRITER, 0);
  private static final OwnerKey AFTER_RESTORE = new OwnerKey(1, 0, WRITER, 0);
  private static final String OUTDATED = "has newer data";

  @TempDir Path dir;
  @AutoClose private LogBench logs;
  private final MemoryBucket bucket = new MemoryBucket();

  @BeforeEach
  void ownThePrefix() throws Exception {
    logs = new LogBench(dir);
    var head = new Head(WRITER, 0, false, 1_000, PointHistory.of(WRITER, 0));
    new Ownership(new Prefix(bucket), logs.directory.meta()).advance(Optional.empty(), head);
  }

  @Test
  void aDeniedClusterStartsAndItsFailoverSendsNoRequest() {
    var requests = new AtomicInteger();
    bucket.hook((_, _) -> {
      requests.incrementAndGet();
      return Fault.REFUSED;
    });
    PrefixGuard guard = start("cluster.peers", "127.0.0.1");
    assertEquals(1, requests.get());
    guard.checkAtStartup(true, () -> false);
    assertEquals(1, requests.get());
  }

  @Test
  void anOldSnapshotStopsOnceItCanReadTheBucketAndStaysRefused() throws Exception {
    bucket.put(AFTER_RESTART.toString(), new byte[1]);
    bucket.hook((_, _) -> Fault.REFUSED);
    PrefixGuard guard = start();
    assertEquals(Optional.empty(), guard.poll(State.UNKNOWN));

    // The listing of the heads is enough.
    bucket.hook((operation, _) -> operation == Operation.LIST ? Fault.NONE : Fault.REFUSED);
    assertTrue(guard.poll(State.UNKNOWN).orElse("").contains(OUTDATED));
    bucket.hook((_, _) -> Fault.REFUSED);
    assertRefused("refused at its last start");
  }

  @Test
  void aRunningBrokerStopsOnceARestoreHasReplacedIt() throws Exception {
    PrefixGuard guard = start("deployment.name", "prod");
    assertEquals(Optional.empty(), guard.poll(State.OWNER));

    bucket.put(AFTER_RESTORE.toString(), new byte[1]);
    assertTrue(guard.poll(State.NOT_OWNER).orElse("").contains(OUTDATED));
  }

  @Test
  void aRunningBrokerWithoutANameKeepsServing() throws Exception {
    PrefixGuard guard = start();
    bucket.put(AFTER_RESTORE.toString(), new byte[1]);
    assertEquals(Optional.empty(), guard.poll(State.NOT_OWNER));
  }

  @Test
  void aReplacedClusterIsRefusedBeforeItServes() throws Exception {
    start("deployment.name", "prod");
    bucket.put(AFTER_RESTORE.toString(), new byte[1]);
    assertRefused(OUTDATED, "deployment.name", "prod", "cluster.peers", "127.0.0.1");
  }

  private void assertRefused(String reason, String... settings) {
    var refused = assertThrows(StartRefused.class, () -> start(settings));
    assertTrue(refused.getMessage().contains(reason), refused::getMessage);
  }

  private PrefixGuard start(String... settings) {
    var guard = new PrefixGuard(TestSettings.of(dir, settings), bucket, logs.directory, List::of);
    guard.checkAtStartup(false, () -> false);
    return guard;
  }
}
