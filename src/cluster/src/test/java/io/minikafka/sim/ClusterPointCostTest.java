package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.disk.AtomicFile;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.ListedSegments;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a new leader reads for its first recovery point. */
@Extended
class ClusterPointCostTest {
  private static final long MINUTE = 60_000;

  private final ClusterStack cluster = new ClusterStack();
  private final MemoryBucket bucket = new MemoryBucket();
  private final SimClock clock = new SimClock();
  private StoreBench bench;
  private PartitionStore store;

  @BeforeEach
  void archiveAndUploadSegments() throws IOException {
    PowerOff.keepOutOfLogs();
    bench = new StoreBench(cluster);
    store = bench.open();
    appendAndArchive(200);
    BucketBackup first = startPoints();
    clock.advance(MINUTE);
    first.abort();
  }

  @Test
  void unchangedArchivesAreNotRead() throws IOException {
    assertEquals(0, readsOfTheNextLeadersPoint());
    assertEquals(0, readsOfTheNextLeadersPoint());
  }

  @Test
  void aFileThatWasReplacedByOneOfTheSameSizeIsRead() throws IOException {
    Path segment = LogFiles.log(LogFiles.partition(bench.process.directory, StoreBench.ID), 0);
    AtomicFile.replace(cluster.disk, segment, AtomicFile.read(cluster.disk, segment).orElseThrow());
    appendAndArchive(0);
    assertNotEquals(0, readsOfTheNextLeadersPoint());
  }

  private void appendAndArchive(int batches) throws IOException {
    for (int i = 0; i < batches; i++) {
      bench.append(store, 10);
    }
    store.flush(1);
    for (int second = 0; second < 10; second++) {
      bench.clock.advance(1_000);
      bench.process.settle();
    }
  }

  private int readsOfTheNextLeadersPoint() throws IOException {
    bench.powerLoss();
    store = bench.open();
    clock.advance(1);
    cluster.steps.clear();
    BucketBackup points = startPoints();
    points.abort();
    assertEquals(OptionalLong.of(bench.clock.millis()), points.status().recoveryPointMs());
    assertEquals(0, points.status().problems());
    return cluster.steps.getOrDefault("before read", 0);
  }

  private BucketBackup startPoints() {
    bench.clock.advance(1);
    var directory = (LogDirectory) bench.stores;
    var points =
        new BucketBackup(
            bucket,
            directory.meta(),
            baseline ->
                CompletableFuture.completedFuture(
                    Result.done(
                        assertDoesNotThrow(() ->
                            directory.recoverySnapshot(
                                Map.of(StoreBench.ID.topicId(), "t"), baseline)))),
            new ListedSegments(Set::of),
            new BucketBackup.Settings(MINUTE, 60 * MINUTE, 0, false),
            new BucketBackup.Dependencies(bench.clock, clock, Runnable::run));
    points.start();
    clock.advance(0);
    return points;
  }
}
