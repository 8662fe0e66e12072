package io.minikafka.cluster;

import static io.minikafka.TransferLimits.SMALLEST;
import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.SNAPSHOT_INTERVAL_MS;
import static io.minikafka.cluster.SimBroker.afterCrash;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static io.minikafka.cluster.SimBroker.put;
import static io.minikafka.cluster.SimBroker.segment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.sim.PowerOff;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What snapshots write, and what they leave to replay. Sizes are about 1/256 of the defaults. */
@Extended
class SnapshotCostTest {
  private static final int SNAPSHOT_BYTES = 4 << 20;
  private static final int PARTITIONS = 50;
  private static final int SEGMENT_BYTES = 40_000;
  private static final int ACTIVE_BYTES = PARTITIONS * SEGMENT_BYTES;

  private final MemoryStorage storage = new MemoryStorage();
  private final Queue<List<Path>> sealedBySecond = new ArrayDeque<>();
  private final int[] activeSegments = new int[PARTITIONS];
  private SimBroker leader;
  private Disk disk;
  private long writtenBytes;
  private long usedBytes;

  private void lead(long snapshotIntervalMs, boolean hasBucket) throws IOException {
    PowerOff.keepOutOfLogs();
    leader =
        new SimBroker(
            storage,
            new ReplicaSettings(
                DATA,
                1 << 30,
                1 << 30,
                SNAPSHOT_BYTES,
                snapshotIntervalMs,
                0,
                16 << 20,
                hasBucket,
                SMALLEST));
    disk = leader.replica.takeOver();
    leader.client.observe(_ -> {
      writtenBytes += Math.max(0, storage.usedBytes() - usedBytes);
      usedBytes = storage.usedBytes();
    });
  }

  @AfterEach
  void nothingIsLost() throws IOException {
    disk.forceDirectory(DATA);
    assertEquals(contents(disk, DATA), afterCrash(storage));
    assertEquals(List.of(), leader.fatal);
  }

  private Root root() throws IOException {
    return Root.decode(storage.connect().read().orElseThrow().value());
  }

  private void leadWithSlowPartitions() throws IOException {
    lead(SNAPSHOT_INTERVAL_MS, false);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      put(disk, segment("slow/" + partition, 0), bytes(partition, SEGMENT_BYTES));
    }
    for (int i = 0; i < 24; i++) {
      leader.advance(SNAPSHOT_INTERVAL_MS);
    }
    assertTrue(root().snapshot().bytes() > ACTIVE_BYTES);
    writtenBytes = 0;
  }

  /** Returns the new length. */
  private long append(Path path, int count) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Mode.WRITE)) {
      file.write(bytes(file.size(), count), file.size());
      file.force();
      return file.size();
    }
  }

  @Test
  void slowPartitionsAreCopiedOnceIn24Intervals() throws IOException {
    leadWithSlowPartitions();
    for (int interval = 0; interval < 48; interval++) {
      append(segment("slow/" + interval, 0), 1_000);
      leader.advance(SNAPSHOT_INTERVAL_MS);
    }
    assertEquals(2, writtenBytes / ACTIVE_BYTES);
  }

  @Test
  void deletedActiveSegmentsAreFreedAtTheNextInterval() throws IOException {
    leadWithSlowPartitions();
    for (int partition = 0; partition < 30; partition++) {
      Disk.deleteTree(disk, DATA.resolve("slow/" + partition));
    }
    leader.snapshot();
    assertTrue(storage.usedBytes() < 21 * SEGMENT_BYTES, "used: " + storage.usedBytes());
  }

  @Test
  void deletedArchivesAreFreedAtTheNextInterval() throws IOException {
    leadWithSlowPartitions();
    for (int i = 0; i < 120; i++) {
      put(disk, segment("gone/0", i), bytes(i, SEGMENT_BYTES));
    }
    leader.snapshot();
    Disk.deleteTree(disk, DATA.resolve("gone"));
    leader.snapshot();
    assertTrue(storage.usedBytes() < ACTIVE_BYTES + SEGMENT_BYTES, "used: " + storage.usedBytes());
  }

  @Test
  void erasureRewritesAnArchiveOfWhichLittleWasDeleted() throws IOException {
    lead(SNAPSHOT_INTERVAL_MS, false);
    for (int i = 0; i < 10; i++) {
      put(disk, segment("t/0", i), bytes(i, i == 9 ? 10 : SEGMENT_BYTES));
    }
    leader.snapshot();
    disk.delete(segment("t/0", 0));
    leader.snapshot();
    assertEquals(9, storage.usedBytes() / SEGMENT_BYTES);

    var erased = disk.replication().orElseThrow().eraseDeleted();
    leader.snapshot();

    erased.join();
    assertEquals(8, storage.usedBytes() / SEGMENT_BYTES);
  }

  @Test
  void manySmallEntriesCauseASnapshotBeforeTheirBytesDo() throws IOException {
    lead(900_000, false);
    try (DiskFile file = disk.open(DATA.resolve("small"), Disk.Mode.CREATE)) {
      for (int i = 0; i < 100_000; i++) {
        file.write(bytes(i, 1), 0);
        file.force();
      }
    }
    assertTrue(leader.replica.status().position() < SNAPSHOT_BYTES);
    leader.advance(1_000);
    Root first = root();
    assertTrue(first.snapshot().exists());
    leader.advance(1_000);
    assertEquals(first, root());
  }

  @Test
  void withABucketLittleMoreThanTheLogIsWritten() throws IOException {
    leadWithBusyPartitions();
    long longestLogBytes = 0;
    for (int second = 0; second < 100; second++) {
      produceForASecond(true);
      longestLogBytes =
          Math.max(
              longestLogBytes,
              leader.replica.status().position() - root().snapshot().logPosition());
    }
    double perLogByte = (double) writtenBytes / leader.replica.status().position();
    assertTrue(perLogByte < 1.05, "written per byte of the log: " + perLogByte);
    assertTrue(longestLogBytes < 2 * SNAPSHOT_BYTES, "the log reached " + longestLogBytes);
  }

  @Test
  void segmentsThatDoNotMoveToTheBucketAreArchivedAndTheLogStaysShort() throws IOException {
    leadWithBusyPartitions();
    for (int second = 0; second < 100; second++) {
      produceForASecond(false);
    }
    assertTrue(root().snapshot().bytes() < ACTIVE_BYTES, root()::toString);
    long logBytes = leader.replica.status().position() - root().snapshot().logPosition();
    assertTrue(logBytes < 2 * SNAPSHOT_BYTES, "the log has " + logBytes);
  }

  @Test
  void aWaitingSnapshotIsPublishedAfterAnIntervalOrWhenSpaceIsLow() throws IOException {
    leadWithBusyPartitions();
    produceUntilASnapshotWaits();
    leader.advance(900_000);
    assertEquals(1, root().logs().size());

    produceUntilASnapshotWaits();
    storage.limitTotalBytes(storage.usedBytes() * 2);
    leader.advance(1_000);
    assertEquals(1, root().logs().size());
  }

  private void produceUntilASnapshotWaits() throws IOException {
    for (int second = 0; root().logs().size() == 1; second++) {
      assertTrue(second < 100, "no snapshot waits");
      produceForASecond(true);
    }
  }

  private void leadWithBusyPartitions() throws IOException {
    lead(900_000, true);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      put(disk, segment("busy/" + partition, 0), bytes(1, SEGMENT_BYTES / PARTITIONS * partition));
    }
  }

  /** An offload deletes a segment two seconds after it was sealed. */
  private void produceForASecond(boolean offloads) throws IOException {
    List<Path> sealed = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      Path active = segment("busy/" + partition, activeSegments[partition]);
      if (append(active, SEGMENT_BYTES / 8) >= SEGMENT_BYTES) {
        sealed.add(active);
        put(disk, segment("busy/" + partition, ++activeSegments[partition]), bytes(0, 0));
      }
    }
    sealedBySecond.add(sealed);
    if (offloads && sealedBySecond.size() > 2) {
      for (Path path : sealedBySecond.remove()) {
        disk.delete(path);
      }
    }
    leader.advance(1_000);
  }
}
