package io.minikafka.cluster;

import static io.minikafka.TransferLimits.SMALLEST;
import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static io.minikafka.cluster.SimBroker.put;
import static io.minikafka.cluster.SimBroker.segment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.cluster.bucket.SimBucket;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.sim.PowerOff;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Light traffic beside large active segments, on a bucket. Sizes are a 25th of 10 KB/s and 150 MB.
 */
@Extended
class BucketCopyCostTest {
  private static final int PARTITIONS = 30;
  private static final int ACTIVE_BYTES = 6_000_000;
  private static final int WRITE_BYTES = 100;
  private static final ReplicaSettings SETTINGS =
      new ReplicaSettings(
          DATA, 1 << 30, 20 << 20, 40 << 20, 900_000, 300_000, 48 << 20, true, SMALLEST);

  private final MemoryBucket bucket = new MemoryBucket();
  private final Random ids = new Random(1);
  private SimBroker leader;
  private Disk disk;
  private int writes;

  @BeforeEach
  void writeActiveSegments() throws IOException {
    PowerOff.keepOutOfLogs();
    lead(broker(bucket));
    for (int i = 0; i < PARTITIONS; i++) {
      put(disk, segment("t/" + i, 0), bytes(i, ACTIVE_BYTES / PARTITIONS));
    }
    snapshot();
  }

  @Test
  void steadyTrafficUploadsLittleMoreThanItsLogTwice() throws IOException {
    SimBroker standby = broker(bucket.newClient());
    long uploaded = bucket.requests().uploadedBytes();
    AtomicInteger downloads = countDownloads(bucket);
    for (int minute = 0; minute < 43; minute++) {
      write(30);
      standby.catchUp();
      write(30);
    }

    long perByte = (bucket.requests().uploadedBytes() - uploaded) / ((long) writes * WRITE_BYTES);
    assertTrue(perByte < 4, "uploaded per byte: " + perByte);
    assertEquals(0, downloads.get());
    assertReplaysWithin(1_400);
    assertEquals(contents(disk, DATA), contents(standby.replica.takeOver(), DATA));
  }

  @Test
  void aNewLeaderKeepsTheSnapshot() throws IOException {
    write(200);
    lead(broker(bucket));
    long uploaded = bucket.requests().uploadedBytes();
    for (int minute = 0; minute < 35; minute++) {
      leader.advance(60_000);
    }
    assertTrue(bucket.requests().uploadedBytes() - uploaded < 2L * writes * WRITE_BYTES);
    assertReplaysWithin(20);
    assertTrue(bucket.objects().size() < 20, bucket.objects().keySet()::toString);
  }

  @Test
  void aCrashBeforeAnyWriteOfAMergeLosesNothing() throws IOException {
    write(760);
    List<MemoryBucket> crashes = new ArrayList<>();
    bucket.hook((operation, _) -> {
      if (operation == Operation.PUT) {
        crashes.add(bucket.copy());
      }
      return MemoryBucket.Fault.NONE;
    });
    leader.advance(300_000);
    assertEquals(4, crashes.size());
    for (MemoryBucket crashed : crashes) {
      assertEquals(contents(disk, DATA), contents(broker(crashed).replica.takeOver(), DATA));
    }
  }

  @Test
  void aCorruptLocalCopyOfTheLogCausesASnapshot() throws IOException {
    write(700);
    Path cache = DATA.resolve("cluster-cache/1");
    String copy =
        leader.local.list(cache).stream()
            .filter(name -> name.startsWith("ledger-"))
            .findAny()
            .orElseThrow();
    leader.local.damage(cache.resolve(copy), 100, new byte[4]);
    write(60);
    long uploaded = bucket.requests().uploadedBytes();
    for (int minute = 0; minute < 25; minute++) {
      leader.advance(60_000);
    }
    assertEquals(1, (bucket.requests().uploadedBytes() - uploaded) / ACTIVE_BYTES);
    assertReplaysWithin(20);
  }

  @Test
  void aNearlyFullDiskKeepsNoLocalCopyOfTheLog() throws IOException {
    write(700);
    Path cache = DATA.resolve("cluster-cache/1");
    leader.local.limitFreeBytes(1 << 20);
    write(60);
    assertEquals(
        List.of(),
        leader.local.list(cache).stream().filter(name -> name.startsWith("ledger-")).toList());
    leader.advance(300_000);
    assertReplaysWithin(100);
  }

  @Test
  void aScanOfAnArchiveReadsAhead() throws IOException {
    ByteBuffer content = bytes(1, 8 << 20);
    put(disk, segment("compacted/0", 0), content);
    put(disk, segment("compacted/0", 1), bytes(1, 1));
    snapshot();
    lead(broker(bucket));
    AtomicInteger downloads = countDownloads(bucket);
    ByteBuffer read = ByteBuffer.allocate(content.remaining());
    try (DiskFile file = disk.open(segment("compacted/0", 0), Disk.Mode.READ)) {
      for (int at = 0; at < read.capacity(); at += 64 << 10) {
        file.read(read.slice(at, 64 << 10), at);
      }
    }
    assertEquals(content, read);
    assertTrue(downloads.get() <= 12, "requests: " + downloads);
  }

  private SimBroker broker(MemoryBucket client) throws IOException {
    return new SimBroker(SimBucket.direct(client, ids), SETTINGS);
  }

  private void lead(SimBroker broker) throws IOException {
    leader = broker;
    disk = broker.replica.takeOver();
  }

  private void snapshot() {
    var done = disk.replication().orElseThrow().eraseDeleted();
    leader.advance(0);
    done.join();
  }

  /** Four writes a second, to each partition in turn. */
  private void write(int seconds) throws IOException {
    for (int i = 0; i < 4 * seconds; i++) {
      try (DiskFile file = disk.open(segment("t/" + writes++ % PARTITIONS, 0), Disk.Mode.WRITE)) {
        file.write(bytes(writes, WRITE_BYTES), file.size());
        file.force();
      }
      leader.advance(250);
    }
  }

  private void assertReplaysWithin(int requests) throws IOException {
    MemoryBucket copy = bucket.copy();
    AtomicInteger downloads = countDownloads(copy);
    assertEquals(contents(disk, DATA), contents(broker(copy).replica.takeOver(), DATA));
    assertTrue(downloads.get() <= requests, "requests: " + downloads);
  }

  private static AtomicInteger countDownloads(MemoryBucket client) {
    AtomicInteger count = new AtomicInteger();
    client.hook((operation, key) -> {
      count.addAndGet(operation == Operation.GET && key.startsWith("entries/") ? 1 : 0);
      return MemoryBucket.Fault.NONE;
    });
    return count;
  }
}
