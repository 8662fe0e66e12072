package io.minikafka.it.cluster;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The three storage nodes of an {@link OnCluster} class. Each data directory stands for a cluster
 * of its own, so tests start empty and find their data again after a restart. One class at a time.
 */
public final class SharedStorage implements BeforeAllCallback, AfterAllCallback {
  private static final Map<Path, String> CLUSTER_IDS = new HashMap<>();
  private static final AtomicInteger SETTINGS_VERSION = new AtomicInteger();
  private static TestCluster running;

  private Path root;

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    if (context.getEnclosingTestClasses().isEmpty()) {
      root = Files.createTempDirectory("storage");
      running = new TestCluster(root).patient();
      running.bootstrap();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (context.getEnclosingTestClasses().isEmpty()) {
      try (var _ = running) {
        running = null;
        CLUSTER_IDS.clear();
      } finally {
        Disk.deleteTree(new LocalDisk(), root);
      }
    }
  }

  public static TestCluster cluster() {
    return running;
  }

  /** Makes a broker in {@code dataDir} a member of the cluster of {@code other}. */
  public static void join(Path dataDir, Path other) {
    CLUSTER_IDS.put(dataDir, clusterId(other));
  }

  /**
   * The flags of a broker or restore in this directory. There are none outside an {@link OnCluster}
   * class, or if the directory has a single broker's data.
   */
  public static List<String> flags(Path dataDir) {
    return running == null || Files.exists(dataDir.resolve("checkpoint"))
        ? List.of()
        : flags(running.voters(), clusterId(dataDir));
  }

  /** With limits so low that even short tests take snapshots and read evicted segments. */
  public static List<String> flags(List<Peer> peers, String clusterId) {
    return List.of(
        "--cluster=" + Peer.join(peers),
        "-Dminikafka.cluster-id=" + clusterId,
        "-Dminikafka.cluster.session-timeout-ms=" + TestCluster.PATIENT_SESSION_MS,
        // Tests restart their broker with other settings.
        "-Dminikafka.cluster.settings-version=" + SETTINGS_VERSION.incrementAndGet(),
        "-Dminikafka.cluster.cache-bytes=1MiB",
        "-Dminikafka.cluster.snapshot-interval-ms=2000");
  }

  private static String clusterId(Path dataDir) {
    return CLUSTER_IDS.computeIfAbsent(dataDir, _ -> "minikafka-" + CLUSTER_IDS.size());
  }
}
