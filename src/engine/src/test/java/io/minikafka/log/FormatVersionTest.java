package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.StoredFormat;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.NewerVersionException;
import io.minikafka.kafkabatch.Compression;
import io.minikafka.kafkabatch.KafkaBatches;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.MetadataEnvelope;
import io.minikafka.log.file.Reserve;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StampedBatch;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Crc32c;
import io.minikafka.record.PartitionHash;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A build refuses a directory if any of the {@link #GUARDS} has a version that it lacks. */
class FormatVersionTest {
  private static final Path DATA = Path.of("/data");
  private static final List<String> GUARDS =
      List.of("checkpoint", "checkpoint.previous", "meta/topics");
  private static final String FORMAT = "meta/format";
  private static final long PLENTY = 1L << 30;

  private SimDisk disk;
  private LogBench bench;
  private PartitionStore store;

  private void startWithNativeData(long seed) throws IOException {
    disk = new SimDisk(seed);
    open();
    bench.directory.meta().replace("topics", ByteBuffer.allocate(3), 0);
    bench.append(store, "native");
    bench.restart(store);
    store = bench.open();
  }

  private void open() throws IOException {
    bench = new LogBench(DATA, disk);
    store = bench.open();
  }

  private void appendKafkaBatch() throws IOException {
    ByteBuffer batch =
        KafkaBatches.checked(Compression.NONE, new SimpleRecord(5, new byte[1])).buffer();
    PartitionStore.Snapshot now = store.snapshot();
    batch.putLong(BatchMarker.BYTES, now.end());
    BatchMarker.stamp(
        batch,
        0,
        now.end(),
        now.epoch(),
        bench.millis,
        now.durable(),
        PartitionHash.of(LogBench.ID));
    store.append(List.of(new StampedBatch(batch, 0, batch.limit(), now.end(), 1, 5, bench.millis)));
    store.flush(1);
  }

  private Set<Integer> versions() throws IOException {
    Set<Integer> versions = new HashSet<>();
    for (String name : GUARDS) {
      if (disk.exists(DATA.resolve(name))) {
        versions.add(version(name));
      }
    }
    return versions;
  }

  /** Leaves a native record in a directory of this version, without a running broker. */
  private void writeData(long seed, int version, boolean clean) throws IOException {
    startWithNativeData(seed);
    if (clean) {
      store.close();
      bench.directory.close();
    }
    disk.processKill();
    for (String name : GUARDS) {
      setVersion(name, version);
    }
    if (version == FormatVersion.INITIAL) {
      disk.delete(DATA.resolve(FORMAT));
    } else {
      setVersion(FORMAT, version);
    }
    disk.forceDirectory(DATA);
    disk.forceDirectory(LogFiles.meta(DATA));
  }

  private void setVersion(String name, int version) throws IOException {
    ByteBuffer file =
        ByteBuffer.wrap(disk.bytes(DATA.resolve(name))).order(ByteOrder.LITTLE_ENDIAN);
    int end = file.limit() - Integer.BYTES;
    file.putShort(MetadataEnvelope.VERSION_AT, (short) version)
        .putInt(end, Crc32c.of(file, 0, end));
    disk.replace(DATA.resolve(name), file.array());
  }

  private int version(String name) throws IOException {
    return disk.bytes(DATA.resolve(name))[MetadataEnvelope.VERSION_AT];
  }

  private void assertEveryFileHas(int version) throws IOException {
    assertEquals(Set.of(version), versions());
    assertEquals(version, version(FORMAT));
    assertEquals(version, bench.directory.meta().formatVersion());
  }

  private void assertServesTheOldRecord() throws IOException {
    assertEquals(List.of("native"), LogBench.readAll(store, 0, 4096));
    assertEquals(3, bench.directory.meta().read("topics").orElseThrow().value().remaining());
  }

  /** Starts after a crash, on a disk whose reserve is gone too. */
  private void startOnAFullDisk(long seed) throws IOException {
    writeData(seed, 2, false);
    disk.delete(LogFiles.reserve(DATA));
    disk.limitFreeBytes(0);
    open();
  }

  /** Runs a task that stops before a disk operation. Each operation gets four runs. */
  private boolean crashes(int run, Reserve.Task task) throws IOException {
    boolean crashed;
    disk.stopBefore(disk.operations() + run / 4);
    try {
      task.run();
      crashed = disk.isOff();
    } catch (PowerOff expected) {
      crashed = true;
    }
    if (run % 4 == 0) {
      disk.processKill();
    } else {
      disk.powerLoss();
    }
    return crashed;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void aStartRaisesOnlyDataBelowTheBaseline(int version) throws IOException {
    writeData(1, version, true);

    open();

    assertEveryFileHas(Math.max(version, FormatVersion.BASELINE));
    assertServesTheOldRecord();
    assertFalse(store.hasKafkaBatches());
  }

  @ParameterizedTest
  @CsvSource({"1, true, false", "1, false, true", "5, true, true", "5, false, false"})
  void aCrashAtAnyPointOfTheRaiseLosesNothing(int version, boolean clean, boolean full)
      throws IOException {
    PowerOff.keepOutOfLogs();
    Set<Set<Integer>> crashStates = new HashSet<>();
    boolean crashed = true;
    for (int run = 0; crashed; run++) {
      writeData(run, version, clean);
      disk.limitFreeBytes(full ? 0 : PLENTY);
      crashed = crashes(run, this::open);
      crashStates.add(versions());
      disk.limitFreeBytes(PLENTY);

      open();

      assertEveryFileHas(FormatVersion.BASELINE);
      assertServesTheOldRecord();
    }
    int raised = FormatVersion.BASELINE;
    assertEquals(Set.of(Set.of(version), Set.of(version, raised), Set.of(raised)), crashStates);
  }

  @Test
  void aFullDiskIsRaisedFromTheReserve() throws IOException {
    writeData(1, 2, true);
    disk.limitFreeBytes(0);

    open();

    assertEveryFileHas(FormatVersion.BASELINE);
    assertServesTheOldRecord();
  }

  @Test
  void aFullDiskWithoutAReserveServesReadsAndIsRaisedBeforeAValueIsWritten() throws IOException {
    startOnAFullDisk(1);
    MetaStore meta = bench.directory.meta();
    assertServesTheOldRecord();
    assertThrows(DiskFullException.class, () -> meta.replace("acls", ByteBuffer.allocate(1), 0));
    assertEquals(Set.of(2), versions());

    disk.limitFreeBytes(PLENTY);
    assertTrue(meta.replace("acls", ByteBuffer.allocate(1), 0));

    assertEveryFileHas(FormatVersion.BASELINE);
  }

  @Test
  void noCrashAfterAPostponedRaiseLeavesAKafkaBatchWithoutTheVersionAndTheFlag()
      throws IOException {
    PowerOff.keepOutOfLogs();
    boolean crashed = true;
    for (int run = 0; crashed; run++) {
      startOnAFullDisk(run);
      disk.limitFreeBytes(PLENTY);
      crashed = crashes(run, this::appendKafkaBatch);
      Set<Integer> afterCrash = versions();

      open();

      if (store.snapshot().end() == 2) {
        assertTrue(afterCrash.contains(FormatVersion.BASELINE), "run " + run);
        assertTrue(store.hasKafkaBatches(), "run " + run);
      }
      assertEveryFileHas(FormatVersion.BASELINE);
      assertTrue(bench.directory.meta().replace("topics", ByteBuffer.allocate(1), 1));
    }
    assertEquals(2, store.snapshot().end());
  }

  @ParameterizedTest
  @ValueSource(strings = {"checkpoint checkpoint.previous", "meta/format"})
  void theVersionSurvivesLostFiles(String lost) throws IOException {
    startWithNativeData(1);
    bench.directory.meta().raiseToLatestFormat();
    appendKafkaBatch();
    disk.processKill();
    for (String name : lost.split(" ", -1)) {
      disk.delete(DATA.resolve(name));
    }

    open();

    assertTrue(store.hasKafkaBatches());
    assertFalse(
        bench
            .directory
            .open(new PartitionId(LogBench.ID.topicId(), 1), LogBench.storeSettings())
            .hasKafkaBatches());
    assertEveryFileHas(FormatVersion.LATEST);
  }

  @Test
  void aWriteCannotRaiseAFormatAboveTheBaseline() throws IOException {
    startWithNativeData(1);
    MetaStore meta = bench.directory.meta();
    meta.checkRaise(StoredFormat.CATALOG, FormatVersion.BASELINE);
    var refused =
        assertThrows(
            IOException.class, () -> meta.checkRaise(StoredFormat.CATALOG, FormatVersion.LATEST));
    assertTrue(refused.getMessage().contains("upgrade finalize"), refused::getMessage);
    assertEveryFileHas(FormatVersion.BASELINE);

    meta.raiseToLatestFormat();
    assertEveryFileHas(FormatVersion.LATEST);
    for (StoredFormat format : StoredFormat.values()) {
      meta.checkRaise(format, format.latest());
      assertTrue(
          format.latest() == FormatVersion.INITIAL || format.latest() > FormatVersion.BASELINE,
          format + " needs the number of a new directory version");
    }
  }

  @Test
  void aLaterVersionIsRefusedUntouchedEvenWithoutCheckpoints() throws IOException {
    writeData(1, FormatVersion.LATEST + 1, false);
    disk.delete(LogFiles.checkpoint(DATA));
    disk.delete(LogFiles.previousCheckpoint(DATA));
    List<String> before = disk.list(DATA);

    assertThrows(NewerVersionException.class, this::open);
    assertEquals(before, disk.list(DATA));
  }
}
