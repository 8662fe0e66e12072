package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.cluster.ReplicaSettings;
import io.minikafka.disk.AtomicFile;
import io.minikafka.log.PartitionLog;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.ProducerSnapshotFile;
import io.minikafka.log.producer.ProducerRegistry;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreSettings;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How often a cluster rewrites the files that describe all partitions. */
@Extended
class ClusterRewritesTest {
  private static final Path DATA = Path.of("/data");
  private static final int PARTITIONS = 200;

  private final ClusterStack cluster = new ClusterStack();
  private final List<PartitionStore> stores = new ArrayList<>();
  private StoreBench bench;
  private ProducerRegistry producers;

  @BeforeEach
  void lead() throws IOException {
    PowerOff.keepOutOfLogs();
    cluster.settings =
        data -> new ReplicaSettings(data, 1 << 30, 1 << 30, 1 << 30, 900_000, 0, 256 << 20);
    bench = new StoreBench(cluster);
    var settings = new StoreSettings(1 << 30, Long.MAX_VALUE, 4096, -1, -1, FlushPolicy.COMMIT, 50);
    for (int i = 0; i < PARTITIONS; i++) {
      stores.add(bench.stores.open(new PartitionId(StoreBench.ID.topicId(), i), settings));
    }
    producers = ((PartitionLog) stores.getFirst()).openLog().context().producers();
    for (PartitionStore store : stores) {
      bench.append(store, 1);
    }
    producers.saveIfPossible();
    bench.process.settle();
  }

  @Test
  void slowPartitionsCauseOneRewriteAMinute() throws IOException {
    int checkpoints = rewrites(LogFiles.checkpoint(DATA), 130, 1);
    assertTrue(checkpoints == 2 || checkpoints == 3, checkpoints + " checkpoints");
    int snapshots = rewrites(new ProducerSnapshotFile(cluster.disk, DATA).path(), 130, 1);
    assertTrue(snapshots == 2 || snapshots == 3, snapshots + " producer snapshots");
  }

  @Test
  void aBusyClusterKeepsTheUsualInterval() throws IOException {
    assertEquals(5, rewrites(LogFiles.checkpoint(DATA), 5, 3_000));
  }

  private int rewrites(Path file, int seconds, int recordsPerSecond) throws IOException {
    Set<ByteBuffer> versions = new HashSet<>();
    versions.add(AtomicFile.read(cluster.disk, file).orElseThrow());
    for (int second = 0; second < seconds; second++) {
      bench.append(stores.get(second), recordsPerSecond);
      producers.changed();
      bench.process.settle();
      bench.clock.advance(1_000);
      bench.process.settle();
      versions.add(AtomicFile.read(cluster.disk, file).orElseThrow());
    }
    return versions.size() - 1;
  }
}
