package io.minikafka.log.remote.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.data.ProducerIds;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.directory.Backup;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.disk.Disk;
import io.minikafka.log.LogBench;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreSettings;
import io.minikafka.result.Result;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Restores earlier points of a real log with an hour of retention, on simulated clocks. */
@Extended
class RestoreAtTest {
  private static final Path DATA = Path.of("/data");
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long YEAR = 365 * 24 * HOUR;
  private static final StoreSettings SETTINGS = LogBench.retention(1600, -1, HOUR);

  private final MemoryBucket bucket = new MemoryBucket();
  private final SimClock clock = new SimClock();
  private final List<String> warnings = new ArrayList<>();
  private LogBench bench;
  private PartitionStore log;
  private BucketBackup backup;
  private int starts;

  @BeforeEach
  void writeThirtyRecords() throws IOException {
    bench = new LogBench(DATA, new SimDisk(1));
    bench.directory.close();
    start();
    append(30);
  }

  @Test
  void recordsThatAClockJumpExpiredReturnAndStayUntilRetentionIsResumed() throws IOException {
    List<String> records = records();
    Instant before = now();
    bench.millis += YEAR;
    pass(3 * MINUTE);
    append(5);
    assertEquals(30, log.snapshot().start());
    bench.millis -= YEAR;
    pass(5 * HOUR);
    assertEquals(30, log.snapshot().start(), "append times in the future stall retention");

    restore(Optional.of(before));
    pass(5 * MINUTE);
    assertEquals(records, records());
    assertTrue(log.snapshot().lastAppendTime() <= before.toEpochMilli());

    bench.directory.retentionPause().set(false);
    pass(3 * MINUTE);
    assertEquals(30, log.snapshot().start());
    stop();
    start();
    assertFalse(bench.directory.retentionPause().isPaused());
  }

  @Test
  void aPlainRestoreKeepsThePauseAndTheProducerIdsOfAnEarlierOne() throws IOException {
    allocateProducerId();
    pass(MINUTE);
    Instant before = now();
    pass(MINUTE);
    long issued = allocateProducerId();
    append(5);
    stop();
    extract(Optional.of(before), false);
    extract(Optional.empty(), false);

    start();
    assertEquals(30, log.snapshot().end());
    assertTrue(bench.directory.retentionPause().isPaused());
    bench.millis = before.toEpochMilli();
    assertTrue(allocateProducerId() > issued);
  }

  @Test
  void aRestoreCanBeUndoneAndItsClientsReturnToTheLowestFork() throws IOException {
    Instant first = now();
    append(20);
    Instant second = now();
    List<String> records = records();
    pass(MINUTE);
    restore(Optional.of(first));
    append(10);
    int abandoned = log.snapshot().epoch();

    restore(Optional.of(second));

    assertEquals(records, records());
    LeaderEpochs epochs = bench.directory.restoreState().leaderEpochs().orElseThrow();
    assertEquals(
        new LeaderEpochs.End(abandoned, 30), epochs.endOf(LogBench.ID, abandoned).orElseThrow());
    assertTrue(log.snapshot().epoch() > abandoned);
  }

  @Test
  void recordsThatHavePassedTheirRetentionAreNotALoss() throws IOException {
    stop();
    Instant before = now();
    start();
    append(5);
    pass(8 * HOUR);

    restore(Optional.of(before));

    assertTrue(warnings.toString().contains("starts at offset 30"), warnings::toString);
    assertEquals(30, log.snapshot().start());
    append(5);
    assertEquals(5, records().size());

    stop();
    bench.bucket = Optional.empty();
    bench.openDirectory();
    assertTrue(bench.directory.retentionPause().isPaused());
  }

  @Test
  void aTimeBeforeTheHistoryNamesTheOldestPoint() {
    var e = assertThrows(IOException.class, () -> restore(Optional.of(Instant.EPOCH)));
    assertTrue(e.getMessage().contains("its oldest is of 1970-01-01T00:16:40Z"), e::getMessage);
  }

  @Test
  void aSegmentWithGapsForLostPartsPassesVerification() throws IOException {
    stop();
    bucket
        .objects()
        .entrySet()
        .removeIf(object -> {
          String text = new String(object.getValue(), StandardCharsets.ISO_8859_1);
          return object.getKey().startsWith("data/")
              && (text.contains(";1;1;") || text.contains(";11;11;"));
        });
    extract(Optional.empty(), true);
    start();

    assertEquals(15, LogBench.readAll(log, 15, 1 << 20).size());
    try (Backup archive = bench.directory.backup(Map.of(LogBench.ID.topicId(), "t"))) {
      for (var chunk = archive.read(); chunk.isPresent(); chunk = archive.read()) {
        assertEquals(List.of(), chunk.get().problems());
      }
    }
  }

  private void start() throws IOException {
    bench.bucket = Optional.of(OffloadRig.setup(bucket, Runnable::run, 100, ++starts));
    bench.directory = bench.openDirectory();
    log = bench.open(SETTINGS);
    backup =
        new BucketBackup(
            bucket,
            bench.directory.meta(),
            baseline -> {
              try {
                return CompletableFuture.completedFuture(
                    Result.done(
                        bench.directory.recoverySnapshot(
                            Map.of(LogBench.ID.topicId(), "t"), baseline)));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            bench.directory::remoteSegmentIds,
            new BucketBackup.Settings(MINUTE, HOUR, 7 * 24 * HOUR),
            new BucketBackup.Dependencies(this::now, clock, Runnable::run));
    backup.start();
    clock.advance(0);
    bench.directory.startOffloading(backup::ownsBucket);
  }

  private void stop() throws IOException {
    backup.stop().join();
    log.close();
    bench.directory.close();
  }

  private void restore(Optional<Instant> at) throws IOException {
    stop();
    extract(at, false);
    start();
  }

  private void extract(Optional<Instant> at, boolean acceptLoss) throws IOException {
    Disk.deleteTree(bench.disk, DATA);
    new Restore(bench.disk, DATA)
        .run(
            new BucketRestore(bucket, Runnable::run, clock)
                .open(new BucketRestore.Options(true, at, acceptLoss)),
            new ArchiveReader.Listener() {
              @Override
              public void onWarning(String message) {
                warnings.add(message);
              }
            });
  }

  private void append(int records) throws IOException {
    for (int i = 0; i < records; i += 5) {
      bench.append(log, 5, 100);
    }
    log.flush(1);
    pass(2 * MINUTE);
  }

  private void pass(long ms) {
    for (long passed = 0; passed < ms; passed += MINUTE) {
      bench.advanceMs(MINUTE);
      clock.advance(MINUTE);
    }
  }

  private long allocateProducerId() {
    var ids = new ProducerIds(bench.directory.meta(), this::now, Runnable::run);
    return ((Result.Done<Long>) ids.allocate().join()).value();
  }

  private List<String> records() throws IOException {
    return LogBench.readAll(log, log.snapshot().start(), 1 << 20);
  }

  private Instant now() {
    return Instant.ofEpochMilli(bench.millis);
  }
}
