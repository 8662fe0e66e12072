package io.minikafka.log.recoverypoint;

import static io.minikafka.log.recoverypoint.ModelDirectory.DATA;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.BucketBackup.Claim;
import io.minikafka.log.recoverypoint.BucketBackup.State;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The schedule and cost of recovery points, and what an operator is told. */
@Extended
class BucketBackupTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final int MIB = 1 << 20;

  private final Random random = new Random(1);
  private final SimClock clock = new SimClock();
  private final MemoryBucket bucket = new MemoryBucket();
  private ModelDirectory directory;

  @BeforeEach
  void createDirectory() throws IOException {
    directory = new ModelDirectory(new SimDisk(1));
  }

  @Test
  void anIdleBrokerMakesAtMostFiveRequestsAMinuteAndItsPointStaysFresh() {
    directory.append("0.log", 1000, random);
    BucketBackup backup = start(directory, bucket);
    for (int minute = 0; minute < 130; minute++) {
      long before = bucket.requests().requests();
      clock.advance(MINUTE);
      assertTrue(bucket.requests().requests() - before <= 5, "minute " + minute);
      assertEquals(clock.millis(), backup.status().recoveryPointMs().orElseThrow());
    }
    assertEquals(5, bucket.objects().size());
  }

  @Test
  void aPointIsAwaitedOnlyWhileARequestNeedsIt() {
    BucketBackup backup = start(directory, bucket);
    clock.advance(MINUTE);
    Set<Boolean> awaited = new HashSet<>();
    bucket.hook((_, _) -> {
      awaited.add(backup.isAwaited());
      return Fault.NONE;
    });
    directory.append("0.log", 100, random);
    backup.capture().join();
    assertEquals(Set.of(true), awaited);

    awaited.clear();
    directory.append("0.log", 100, random);
    clock.advance(MINUTE);
    assertEquals(Set.of(false), awaited);

    bucket.always(Fault.UNAVAILABLE);
    assertTrue(backup.capture().isCompletedExceptionally());
    assertFalse(backup.isAwaited());
  }

  @Test
  void requestedPointsComeAtOnceAndThenEveryFiveSeconds() throws IOException {
    BucketBackup backup = start(directory, bucket);
    directory.append("0.log", 100, random);
    backup.requestPoint();
    assertRestores();

    long before = bucket.requests().requests();
    for (int i = 0; i < 100; i++) {
      directory.append("0.log", 100, random);
      backup.requestPoint();
    }
    assertEquals(before, bucket.requests().requests());
    clock.advance(5_000);
    assertRestores();
  }

  @Test
  void onlyNewBytesAreUploadedAlsoAfterARestart() throws IOException {
    directory.append("0.log", 9 * MIB, random);
    BucketBackup backup = start(directory, bucket);
    long first = bucket.requests().uploadedBytes();
    directory.append("0.log", 1000, random);
    backup.stop().join();
    assertRestores();

    directory.append("0.log", 1000, random);
    start(directory, bucket);

    assertTrue(bucket.requests().uploadedBytes() - first < 10_000);
    assertRestores();
  }

  @Test
  void slowAppendsToManyFilesLeaveFewObjects() throws IOException {
    start(directory, bucket);
    for (int minute = 0; minute < 300; minute++) {
      directory.append("0.log", 100, random);
      directory.append((1 + minute % 100) + ".log", 100, random);
      clock.advance(MINUTE);
    }
    clock.advance(2 * HOUR + MINUTE);

    assertTrue(bucket.objects().size() <= 37, () -> bucket.objects().size() + " objects");
    assertTrue(point().files().stream().allMatch(file -> file.extents().size() <= 9));
    assertRestores();
  }

  @Test
  void oneIdleFileDoesNotKeepALargePack() throws IOException {
    directory.append("0.log", 3 * MIB, random);
    directory.append("1.log", 100, random);
    start(directory, bucket);
    directory.files.remove(ModelDirectory.path("0.log"));

    clock.advance(2 * HOUR + MINUTE);

    assertTrue(bucket.objects().values().stream().allMatch(object -> object.length < 1000));
    assertRestores();
  }

  @Test
  void aChangedFileThatEndsWithItsOwnChecksumIsUploaded() throws IOException {
    start(directory, bucket);
    for (int value = 0; value < 2; value++) {
      ByteBuffer file = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putInt(value);
      CRC32C crc = new CRC32C();
      crc.update(file.array(), 0, 4);
      directory.files.put(ModelDirectory.path("damage"), file.putInt((int) crc.getValue()).array());
      clock.advance(MINUTE);
    }
    assertRestores();
  }

  @Test
  void aFailedUploadContinuesWithTheRemainingFiles() throws IOException {
    for (int i = 0; i < 3; i++) {
      directory.append(i + ".log", 3 * MIB, random);
    }
    AtomicInteger puts = new AtomicInteger();
    bucket.hook((op, _) ->
        op == Operation.PUT && puts.incrementAndGet() == 3 ? Fault.UNAVAILABLE : Fault.NONE);
    BucketBackup backup = start(directory, bucket);
    assertEquals(State.UNKNOWN, backup.status().state());
    assertTrue(backup.status().error().contains("UNAVAILABLE"));

    clock.advance(MINUTE / 4);

    assertEquals("", backup.status().error());
    assertTrue(bucket.requests().uploadedBytes() < 12 * MIB);
    assertRestores();
  }

  @Test
  void objectsThatTheBucketHasLostAreUploadedAgain() throws IOException {
    directory.append("0.log", 1000, random);
    start(directory, bucket);
    bucket.objects().keySet().removeIf(key -> key.startsWith("recovery/"));
    clock.advance(HOUR + MINUTE);
    assertRestores();

    bucket.objects().clear();
    clock.advance(MINUTE);
    assertRestores();
  }

  @Test
  void aCorruptPackFailsTheRestoreAndChangesNothing() throws IOException {
    directory.append("0.log", 1000, random);
    BucketBackup backup = start(directory, bucket);
    bucket.objects().get(Prefix.recoveryKey(point().packIds().getFirst()))[500] ^= 1;
    SimDisk disk = new SimDisk(2);

    IOException e = assertThrows(IOException.class, () -> restore().runIfEmpty(disk, DATA));

    assertTrue(e.getMessage().contains("checksum mismatch"), e::getMessage);
    assertEquals(List.of(), disk.list(DATA));
    clock.advance(MINUTE);
    assertTrue(backup.ownsBucket());
  }

  @Test
  void anEmptyPrefixIsNotARestoreAndADirectoryWithDataNeedsNoBucket() throws IOException {
    SimDisk disk = new SimDisk(2);
    IOException e = assertThrows(IOException.class, () -> restore().runIfEmpty(disk, DATA));
    assertTrue(e.getMessage().contains("has no recovery point"), e::getMessage);
    assertFalse(disk.exists(DATA));

    bucket.always(Fault.UNAVAILABLE);
    assertFalse(restore().runIfEmpty(directory.disk, DATA));
  }

  @Test
  void aBrokerWithRemoteSegmentsDoesNotAdoptAnEmptyPrefix() {
    directory.setSegments(List.of(new UUID(1, 2)));
    BucketBackup backup = start(directory, bucket);

    assertEquals(State.NOT_OWNER, backup.status().state());
    assertTrue(backup.status().error().contains("lacks this broker's remote segments"));
    assertEquals(Set.of(), bucket.objects().keySet());
  }

  @Test
  void aFreshCopyLosesToTheRunningOriginalUntilItClaimsThePrefix() throws IOException {
    BucketBackup original = start(directory, bucket);
    clock.advance(MINUTE + 1000);
    MemoryBucket client = bucket.newClient();
    BucketBackup copy = start(directory.copyTo(new SimDisk(2)), client);
    bucket.put("data/%s/part".formatted(new UUID(1, 2)), new byte[1]);
    directory.setSegments(List.of(new UUID(1, 2)));
    clock.advance(3 * MINUTE);
    assertTrue(original.ownsBucket());
    assertEquals(State.NOT_OWNER, copy.status().state());

    Claim plan = new Claim(false, original.status().recoveryPointMs().orElseThrow(), 1, 0);
    assertEquals(plan, copy.claim(true).join());
    assertEquals(0, client.requests().requests(Operation.PUT));
    assertEquals(plan, copy.claim(false).join());
    clock.advance(2 * MINUTE);

    assertTrue(copy.ownsBucket());
    assertFalse(original.ownsBucket());
    assertTrue(original.status().recoveryPointMs().isEmpty());
  }

  @Test
  void aDrillWritesNothingAndARestoreTakesThePrefixFromARunningBroker() throws IOException {
    BucketBackup running = start(directory, bucket);
    Set<String> before = Set.copyOf(bucket.objects().keySet());
    new Restore(new SimDisk(2), DATA).run(restore().open(false));
    assertEquals(before, bucket.objects().keySet());

    SimDisk disk = new SimDisk(3);
    assertTrue(restore().runIfEmpty(disk, DATA));
    assertThrows(IOException.class, running::checkOwner);
    BucketBackup restored = start(ModelDirectory.restored(disk), bucket.newClient());
    clock.advance(MINUTE);

    assertTrue(restored.ownsBucket());
    assertEquals(State.NOT_OWNER, running.status().state());
  }

  @Test
  void aRestoreThatARunningBrokerMayHaveOutlastedFails() throws IOException {
    BucketBackup running = start(directory, bucket);
    Restore.Source source = restore().open(true);
    clock.advance(HOUR);

    IOException e =
        assertThrows(IOException.class, () -> new Restore(new SimDisk(2), DATA).run(source));

    assertTrue(e.getMessage().contains("another broker still writes"), e::getMessage);
    clock.advance(MINUTE);
    assertTrue(running.ownsBucket());
  }

  @Test
  void objectsOfOtherProgramsAreNeverDeleted() throws IOException {
    List<String> keys = List.of("readme", "data/export/1.csv", "recovery/plan.txt", "owner/team");
    for (String key : keys) {
      bucket.put(key, new byte[1]);
    }
    BucketBackup backup = start(directory, bucket);
    clock.advance(3 * HOUR);

    assertTrue(backup.ownsBucket());
    assertTrue(bucket.objects().keySet().containsAll(keys));
  }

  private BucketBackup start(ModelDirectory of, MemoryBucket client) {
    var backup =
        new BucketBackup(
            client,
            of.meta(),
            baseline -> of.snapshot(baseline, clock.millis()),
            new ListedSegments(of::segments),
            new BucketBackup.Settings(MINUTE, HOUR),
            new BucketBackup.Dependencies(clock, clock, Runnable::run));
    backup.start();
    clock.advance(0);
    return backup;
  }

  private BucketRestore restore() {
    return new BucketRestore(bucket.newClient(), Runnable::run, clock);
  }

  private RecoveryPoint point() throws IOException {
    Prefix prefix = new Prefix(bucket.newClient());
    return prefix.readPoint(prefix.readHead(prefix.heads().getLast()).point());
  }

  private void assertRestores() throws IOException {
    SimDisk disk = new SimDisk(9);
    new Restore(disk, DATA).run(restore().open(false));
    var restored = ModelDirectory.restored(disk).files;
    assertEquals(directory.files.keySet(), restored.keySet());
    directory.files.forEach((path, bytes) -> assertArrayEquals(bytes, restored.get(path), path));
  }
}
