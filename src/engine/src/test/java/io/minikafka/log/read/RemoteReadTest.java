package io.minikafka.log.read;

import static io.minikafka.log.read.RemoteBench.PART_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.log.LogBench;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.RemoteSegmentWriter;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.Part;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.DownloadPendingException;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchBuilder;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Scaled
class RemoteReadTest {
  @TempDir Path data;

  private RemoteBench bench;
  private final NonBlockingReader reader = new NonBlockingReader();
  private final AtomicInteger wakeups = new AtomicInteger();

  @AfterEach
  void close() throws IOException {
    bench.close();
  }

  /** One sealed segment of about so many parts, with batches of 2 KiB a second apart. */
  private PartitionStore written(int partition, int parts) throws IOException {
    PartitionStore log = bench.open(partition, parts * PART_BYTES);
    for (int i = 0; i < parts * 8; i++) {
      bench.logs.millis += 1000;
      bench.logs.append(log, 4, 500);
    }
    return log;
  }

  private ReadResult fetch(NonBlockingReader who, PartitionStore log, long offset, int maxBytes)
      throws IOException {
    return who.read(
        wakeups::incrementAndGet, () -> log.read(offset, maxBytes, true, log.snapshot().end()));
  }

  /** The next offset; the same one while a download is pending. */
  private long advance(NonBlockingReader who, PartitionStore log, long offset, int maxBytes)
      throws IOException {
    try {
      var entries = (ReadResult.Entries) fetch(who, log, offset, maxBytes);
      entries.blob().release();
      return entries.nextOffset();
    } catch (DownloadPendingException e) {
      return offset;
    }
  }

  @Test
  void readsAndLookupsGiveWhatTheLocalSegmentsGave() throws IOException {
    bench = new RemoteBench(data, 4);
    PartitionStore log = bench.open(0, 5000);
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      bench.logs.millis += random.nextInt(20);
      BatchBuilder batch = new BatchBuilder(64);
      // Some batches are larger than a part.
      for (int n = i % 60 == 7 ? 200 : 1 + random.nextInt(6); n > 0; n--) {
        byte[] value = new byte[random.nextInt(400)];
        random.nextBytes(value);
        batch.append(bench.logs.millis + random.nextInt(300), null, value, List.of());
      }
      log.append(List.of(bench.logs.stamped(log, log.snapshot().end(), batch)));
    }
    log.flush(1);
    log.trimTo(3);
    List<Object> local = observe(log);

    for (int i = 0; i < 12; i++) {
      bench.offload(log, 1 + i % 4, i % 5 != 0);
    }
    assertEquals(local, observe(log));
    bench.offloadCold(log);
    assertEquals(local, observe(log));
    assertTrue(bench.gets() > 0);
    assertEquals(Set.of(), bench.store.openSegments());
  }

  private static List<Object> observe(PartitionStore log) throws IOException {
    List<Object> seen = new ArrayList<>();
    long end = log.snapshot().end();
    for (long offset = log.snapshot().start(); offset < end; offset += 7) {
      int maxBytes = 1 + (int) (offset * 7919 % 40_000);
      seen.add(LogBench.bytes(log.read(offset, maxBytes, true, end)));
      seen.add(log.appendTime(offset, end));
    }
    for (long time = 999_990; time < 1_004_000; time += 37) {
      seen.add(log.offsetForTime(time, end));
    }
    seen.add(log.latestTimestamp(end));
    return seen;
  }

  @Test
  void remoteFileIsTheConcatenationAndOutlivesItsSegment() throws IOException {
    bench = new RemoteBench(data, 4);
    PartitionStore log = bench.open(0, 7000);
    for (int i = 0; i < 50; i++) {
      bench.logs.append(log, 4, 500);
    }
    var expected = new ByteArrayOutputStream();
    for (long base : bench.logs.bases().subList(0, 12)) {
      expected.writeBytes(Files.readAllBytes(bench.logs.logFile(base)));
    }
    bench.offload(log, 5, false);
    OffloadedSegment segment = bench.offload(log, 7, true);
    segment.discardCachedParts();

    try (var lease = segment.file().use()) {
      bench.offload(log, 1, true);
      assertEquals(Set.of(segment.remote()), bench.store.openSegments());
      ByteBuffer read = ByteBuffer.allocate(expected.size() + 10);
      lease.file().read(read, 0);
      assertEquals(ByteBuffer.wrap(expected.toByteArray()), read.flip());
    }
    assertEquals(Set.of(), bench.store.openSegments());
  }

  @Test
  void uploadedPartsAreReadWithoutTheBucket() throws IOException {
    bench = new RemoteBench(data, 16);
    PartitionStore log = written(0, 4);
    List<String> values = LogBench.readAll(log, 0, 3000);
    bench.offload(log, 1, false);
    bench.bucket.always(Fault.UNAVAILABLE);
    assertEquals(values, LogBench.readAll(log, 0, 3000));
  }

  @Test
  void corruptSourceIsNotUploaded() throws IOException {
    bench = new RemoteBench(data, 4);
    PartitionStore log = written(0, 2);
    flip(bench.logs.logFile(0), 3000);
    var thrown =
        assertThrows(
            RemoteSegmentWriter.CorruptSourceException.class, () -> bench.offloadCold(log));
    assertEquals(4, thrown.damage().getFirst().from());
    assertEquals(Set.of(), bench.bucket.objects().keySet());
  }

  @Test
  void fetchStartsTheDownloadAndIsWoken() throws IOException {
    bench = new RemoteBench(data, 8);
    PartitionStore log = written(0, 4);
    bench.offloadCold(log);
    bench.transfers.hold();

    assertTrue(log.readMayBlock(40, 100));
    assertTrue(log.readHere(40, 100, true, log.snapshot().end()).isEmpty());
    assertThrows(DownloadPendingException.class, () -> fetch(reader, log, 40, 100));
    assertThrows(DownloadPendingException.class, () -> fetch(reader, log, 40, 100));
    assertEquals(0, bench.gets());
    assertEquals(1, bench.transfers.waiting());

    bench.transfers.release();
    assertEquals(1, wakeups.get());
    assertEquals(41, advance(reader, log, 40, 100));
    assertEquals(2, bench.gets(), "the footer and one part");
  }

  @Test
  void manyPartitionsShareASmallCacheWithoutRepeatedDownloads() throws IOException {
    bench = new RemoteBench(data, 8);
    List<PartitionStore> logs = new ArrayList<>();
    List<OffloadedSegment> segments = new ArrayList<>();
    for (int i = 0; i < Scale.of(50, 1000); i++) {
      logs.add(written(i, 3));
      segments.add(bench.offloadCold(logs.getLast()));
    }
    bench.transfers.hold();

    long[] offsets = new long[logs.size()];
    boolean done = false;
    for (int round = 0; !done; round++) {
      assertTrue(round < 20 * offsets.length, "no progress");
      done = true;
      for (int i = 0; i < offsets.length; i++) {
        if (offsets[i] < segments.get(i).nextOffset()) {
          offsets[i] = advance(reader, logs.get(i), offsets[i], PART_BYTES / 4);
          done = false;
        }
      }
      // The bucket is faster than the consumer, which is slower than the idle timeout.
      while (bench.transfers.runNext()) {
        assertTrue(bench.store.cache().bytes() <= 8 * PART_BYTES);
      }
      bench.logs.timers.advanceMs(4000);
    }
    long stored = segments.stream().mapToLong(OffloadedSegment::bytes).sum();
    assertTrue(
        bench.downloadedBytes() < stored * 1.05, bench.downloadedBytes() + " bytes for " + stored);
  }

  @Test
  void aReaderOfManyPartitionsLeavesSpaceForOthersAndFreesItWhenItCloses() throws IOException {
    bench = new RemoteBench(data, 8);
    List<PartitionStore> logs = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      logs.add(written(i, 2));
      bench.offloadCold(logs.getLast());
    }
    for (PartitionStore log : logs.subList(0, 14)) {
      advance(reader, log, 0, 100);
    }
    NonBlockingReader other = new NonBlockingReader();
    for (PartitionStore log : logs.subList(14, 20)) {
      advance(other, log, 0, 100);
    }
    assertEquals(1, advance(other, logs.get(14), 0, 100));
    assertEquals(0, advance(other, logs.get(19), 0, 100));

    reader.close();
    bench.logs.timers.advanceMs(1000);
    assertEquals(1, advance(other, logs.get(19), 0, 100));
  }

  /** As a Streams join does. Its fetch is a long poll, which is repeated only after a wakeup. */
  @Test
  void pausedPartitionsDoNotStallTheOthersOfTheirReader() throws IOException {
    List<PartitionStore> waiting = coldPartitions(20);
    int seenWakeups = -1;
    for (int ms = 0; !waiting.isEmpty(); ms += 50) {
      assertTrue(ms < 3000, waiting.size() + " partitions have delivered nothing");
      if (seenWakeups != wakeups.get()) {
        seenWakeups = wakeups.get();
        for (PartitionStore log : List.copyOf(waiting)) {
          if (advance(reader, log, 0, 100) > 0) {
            waiting.remove(log);
          }
        }
      }
      bench.logs.timers.advanceMs(50);
    }
    assertEquals(2 * 20, bench.gets(), "a footer and a part each");
  }

  @Test
  void pausedReadersDoNotStallANewOne() throws IOException {
    for (PartitionStore log : coldPartitions(20)) {
      NonBlockingReader next = new NonBlockingReader();
      for (int ms = 0; advance(next, log, 0, 100) == 0; ms += 50) {
        assertTrue(ms < 1500, "stalled");
        bench.logs.timers.advanceMs(50);
      }
    }
  }

  private List<PartitionStore> coldPartitions(int count) throws IOException {
    bench = new RemoteBench(data, 8);
    List<PartitionStore> logs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      logs.add(written(i, 2));
      bench.offloadCold(logs.getLast());
    }
    return logs;
  }

  @Test
  void readAheadGrowsWithSequentialReading() throws IOException {
    bench = new RemoteBench(data, 64);
    PartitionStore log = written(0, 100);
    OffloadedSegment segment = bench.offloadCold(log);
    bench.transfers.hold();

    // Each round stands for one round trip to the bucket.
    int rounds = 0;
    for (long offset = 0; offset < segment.nextOffset(); rounds++) {
      for (long before = -1; offset > before && offset < segment.nextOffset(); ) {
        before = offset;
        offset = advance(reader, log, offset, PART_BYTES / 4);
      }
      assertTrue(rounds > 1 || bench.transfers.waiting() <= 2, "a short read downloads little");
      for (int n = bench.transfers.waiting(); n > 0; n--) {
        bench.transfers.runNext();
      }
    }
    assertTrue(rounds <= 16, rounds + " round trips for " + segment.remote().parts() + " parts");
    assertEquals(segment.remote().parts() + 1, bench.gets());
  }

  @Test
  void outageIsAnErrorOfTheBucketAndEndsByItself() throws IOException {
    bench = new RemoteBench(data, 8);
    PartitionStore log = written(0, 4);
    OffloadedSegment segment = bench.offloadCold(log);
    long end = log.snapshot().end();
    bench.bucket.always(Fault.LOST_RESPONSE);

    assertThrows(BucketException.class, () -> log.read(0, 100, true, end));
    assertThrows(BucketException.class, () -> log.offsetForTime(0, end));
    advance(reader, log, 0, 100);
    long requests = bench.gets();
    assertThrows(BucketException.class, () -> fetch(reader, log, 0, 100));
    assertEquals(requests, bench.gets(), "retries are paced");
    assertEquals(List.of(), log.maintenance().damage());

    // None of these needs the bucket.
    assertEquals(end, advance(reader, log, segment.nextOffset(), 1 << 20));
    assertEquals(
        segment.nextOffset(), log.offsetForTime(segment.lastAppendTime() + 1, end).offset());
    assertEquals(bench.logs.millis, log.latestTimestamp(end).timestamp());
    assertTrue(log.maintenance().segments(0, 10).getFirst().remote());
    var estimate =
        (AppendTimeLookup.Found) NonBlockingReader.cachedOnly(() -> log.appendTime(40, end));
    assertEquals(1_011_000, (double) estimate.appendTime(), 1000);
    assertEquals(requests, bench.gets());

    bench.bucket.always(Fault.NONE);
    wakeups.set(0);
    bench.logs.timers.advanceMs(1000);
    assertEquals(1, wakeups.get());
    assertEquals(1, advance(reader, log, 0, 100));
  }

  @Test
  void lostObjectsAreNeitherRetentionNorCorruption() throws IOException {
    bench = new RemoteBench(data, 8);
    PartitionStore log = written(0, 4);
    OffloadedSegment segment = bench.offloadCold(log);
    long end = log.snapshot().end();
    Part second = segment.partAt(40);
    bench.bucket.objects().remove(key(segment, segment.partAt(0)));
    bench.bucket.objects().put(key(segment, second), new byte[10]);

    assertTrue(assertThrows(BucketException.class, () -> log.read(0, 100, true, end)).isMissing());
    assertTrue(assertThrows(BucketException.class, () -> log.read(40, 100, true, end)).isMissing());
    assertEquals(second.nextOffset() + 1, advanceTwice(log, second.nextOffset()));

    byte[] last =
        bench.bucket.objects().get(key(segment, segment.partAt(segment.nextOffset() - 1)));
    segment.discardCachedParts();
    last[last.length - 20] ^= 1;
    var thrown = assertThrows(BucketException.class, () -> log.read(100, 100, true, end));
    assertTrue(thrown.getMessage().contains("footer"), thrown.getMessage());
    assertEquals(List.of(), log.maintenance().damage());
  }

  private long advanceTwice(PartitionStore log, long offset) throws IOException {
    return advance(reader, log, advance(reader, log, offset, 100), 100);
  }

  @Test
  void corruptObjectCostsOneBatch() throws IOException {
    bench = new RemoteBench(data, 8);
    PartitionStore log = written(0, 4);
    OffloadedSegment segment = bench.offloadCold(log);
    Part second = segment.partAt(40);
    long from = second.firstOffset();
    // The length of its first entry, which an index entry points to.
    bench.bucket.objects().get(key(segment, second))[9] ^= 0x40;

    assertEquals(from, advanceTwice(log, from));
    assertEquals(new ReadResult.Damaged(from, from + 4), fetch(reader, log, from, 100));
    assertEquals(from + 5, advance(reader, log, from + 4, 100));
    assertEquals(from, advance(reader, log, 0, 1 << 20));
    long time = 1_000_000 + (from / 4 + 1) * 1000;
    assertEquals(from + 4, log.offsetForTime(time, log.snapshot().end()).offset());
  }

  @Test
  void corruptOrDeletedCacheIsDownloadedAgain() throws IOException {
    bench = new RemoteBench(data, 8);
    PartitionStore log = written(0, 4);
    bench.offloadCold(log);
    long end = log.snapshot().end();
    ByteBuffer intact = LogBench.bytes(log.read(0, 1, true, end));

    for (Path file : cacheFiles()) {
      flip(file, Math.min(200, (int) Files.size(file) - 1));
    }
    assertEquals(intact, LogBench.bytes(log.read(0, 1, true, end)));
    for (Path file : cacheFiles()) {
      Files.delete(file);
    }
    Files.delete(LogFiles.bucketCache(data));
    assertEquals(intact, LogBench.bytes(log.read(0, 1, true, end)));
    assertEquals(List.of(), log.maintenance().damage());
  }

  @Test
  void cacheYieldsUnreadPartsToAppendsOnlyIfThatHelps() throws IOException {
    bench = new RemoteBench(data, 8);
    PartitionStore log = written(0, 4);
    bench.offloadCold(log);
    assertEquals(1, advanceTwice(log, 0));
    ReadResult inFlight = fetch(reader, log, 0, 100);

    bench.store.releaseSpace(1 << 20);
    assertEquals(1, cacheFiles().size());
    assertFalse(bench.store.releaseSpace(1 << 20));
    assertTrue(bench.store.releaseSpace(1000));
    assertEquals(List.of(), cacheFiles());

    assertTrue(LogBench.bytes(inFlight).hasRemaining());
    assertEquals(2, advanceTwice(log, 1));
  }

  private List<Path> cacheFiles() throws IOException {
    try (Stream<Path> files = Files.list(LogFiles.bucketCache(data))) {
      return files.toList();
    }
  }

  private static String key(OffloadedSegment segment, Part part) {
    return RemoteSegment.key(segment.remote().id(), part.range().part());
  }

  private static void flip(Path file, int position) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= 1;
    Files.write(file, bytes);
  }
}
