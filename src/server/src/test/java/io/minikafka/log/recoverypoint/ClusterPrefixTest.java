package io.minikafka.log.recoverypoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.caller.Caller;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.ClusterMarker.State;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a single broker and a restore do with a prefix that has a cluster's log. */
@Extended
class ClusterPrefixTest {
  private static final String ROOT = "cluster/1/root";
  private static final BucketRestore.Options CLAIM =
      new BucketRestore.Options(true, Optional.empty(), false);

  @TempDir Path root;
  private RestoreRig rig;

  @BeforeEach
  void start() throws Exception {
    rig = new RestoreRig(root);
    rig.close();
    rig.bucket.put(ROOT, new byte[1]);
  }

  @AfterEach
  void stop() {
    rig.close();
  }

  @Test
  void onlyADrillUsesAnActiveClustersPrefixEvenWithoutTheMarker() throws Exception {
    assertFails("belongs to a cluster", () -> rig.start("first"));
    assertFails("may lack acknowledged records", () -> rig.restore("second", CLAIM));
    rig.restore("drill", new BucketRestore.Options(false, Optional.empty(), false));
    rig.start("drill");
    assertEquals(List.of(0, 1, 2, 3, 4), rig.consume());
    String claim = rig.admin().claim(Caller.BROKER, false).join().toString();
    assertTrue(claim.contains("belongs to a cluster"), claim);
  }

  @Test
  void onlyASuccessfulRestoreRetiresTheCluster() throws Exception {
    ClusterMarker stopped = marker().with(State.STOPPED).write(rig.bucket);
    var part = rig.removePart(1);
    assertThrows(BucketRestore.IncompletePointException.class, () -> rig.restore("second", CLAIM));
    assertEquals(stopped, marker());
    rig.bucket.put(part.getKey(), part.getValue());

    var takeover =
        new ArchiveReader.Listener() {
          @Override
          public void onFile(String path) throws IOException {
            marker().with(State.ACTIVE).write(rig.bucket);
          }
        };
    assertFails(
        "has just changed",
        () ->
            new Restore(new LocalDisk(), root.resolve("second"))
                .run(rig.restore().open(CLAIM), takeover));
    assertTrue(rig.bucket.objects().containsKey(ROOT));

    ClusterMarker readByStandby = marker().with(State.STOPPED).write(rig.bucket);
    rig.restore("second", CLAIM);
    assertEquals(State.RETIRED, marker().state());
    assertFalse(rig.bucket.objects().containsKey(ROOT));
    assertFails("has just changed", () -> readByStandby.with(State.ACTIVE).write(rig.bucket));
    assertFails("has newer data", () -> rig.start("first"));
  }

  /** Of two brokers that convert a prefix at once, the loser has already reserved a generation. */
  @Test
  void retiringTheClusterDeletesTheGenerationOfAFailedRestore() throws Exception {
    marker().with(State.STOPPED).write(rig.bucket);
    rig.bucket.put(ClusterMarker.leaseKey(2), new byte[1]);
    rig.restore("second", CLAIM);
    assertEquals(List.of(), ClusterMarker.generations(rig.bucket));
    assertEquals(2, marker().generation());
  }

  private ClusterMarker marker() throws IOException {
    return ClusterMarker.read(rig.bucket).orElseThrow();
  }

  private static void assertFails(String reason, Executable action) {
    Exception e = assertThrows(Exception.class, action);
    assertTrue(e.getMessage().contains(reason), e::toString);
  }
}
