package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.directory.FormatRaise;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.StoredFormat;
import io.minikafka.disk.NewerVersionException;
import io.minikafka.kafkabatch.Compression;
import io.minikafka.kafkabatch.KafkaBatches;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StampedBatch;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.PartitionHash;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds that know only version 1 refuse any of the {@link #GUARDS} with another version. */
class FormatVersionTest {
  private static final Path DATA = Path.of("/data");
  private static final List<String> GUARDS =
      List.of("checkpoint", "checkpoint.previous", "meta/topics");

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
        versions.add((int) disk.bytes(DATA.resolve(name))[4]);
      }
    }
    return versions;
  }

  @Test
  void nativeDataStaysAtVersion1() throws IOException {
    startWithNativeData(1);

    assertEquals(Set.of(1), versions());
    assertEquals(List.of("topics"), disk.list(DATA.resolve("meta")));
    assertFalse(store.hasKafkaBatches());
  }

  @Test
  void noCrashLeavesAKafkaBatchWithoutVersion2AndTheFlag() throws IOException {
    PowerOff.keepOutOfLogs();
    boolean crashed = true;
    // At each disk operation, one kill and three power losses.
    for (int run = 0; crashed; run++) {
      startWithNativeData(run);
      disk.stopBefore(disk.operations() + run / 4);
      try {
        appendKafkaBatch();
        crashed = disk.isOff();
      } catch (PowerOff expected) {
        crashed = true;
      }
      if (run % 4 == 0) {
        disk.processKill();
      } else {
        disk.powerLoss();
      }
      Set<Integer> afterCrash = versions();
      open();

      if (store.snapshot().end() == 2) {
        assertEquals(Set.of(2), afterCrash, "run " + run);
        assertTrue(store.hasKafkaBatches(), "run " + run);
      }
      assertEquals(Set.of(bench.directory.meta().formatVersion()), versions(), "run " + run);
      assertTrue(bench.directory.meta().replace("topics", ByteBuffer.allocate(1), 1));
    }
    assertEquals(2, store.snapshot().end());
  }

  @ParameterizedTest
  @ValueSource(strings = {"checkpoint checkpoint.previous", "meta/format"})
  void theVersionSurvivesLostFiles(String lost) throws IOException {
    startWithNativeData(1);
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
    assertEquals(2, disk.bytes(DATA.resolve("checkpoint.previous"))[4]);
    assertEquals(2, disk.bytes(DATA.resolve("meta/format"))[4]);
  }

  @Test
  void aWriteCannotRaiseAFormatAboveItsBaseline() throws IOException {
    startWithNativeData(1);
    MetaStore meta = bench.directory.meta();
    var refused = assertThrows(IOException.class, () -> meta.requireFormat(4));
    assertTrue(refused.getMessage().contains("upgrade finalize"), refused::getMessage);
    assertThrows(IOException.class, () -> meta.checkRaise(StoredFormat.CATALOG, 6));
    assertEquals(FormatVersion.INITIAL, meta.formatVersion());

    meta.raiseFormat(FormatRaise.FINALIZE);
    assertEquals(Set.of(FormatVersion.LATEST), versions());
    assertThrows(IOException.class, () -> meta.requireFormat(FormatVersion.LATEST + 1));
    for (StoredFormat format : StoredFormat.values()) {
      meta.checkRaise(format, format.latest());
      assertTrue(
          format == StoredFormat.DIRECTORY
              || format.latest() == format.baseline()
              || format.latest() > FormatVersion.HISTORY,
          format + " needs the number of a new directory version");
    }
  }

  @Test
  void theManualListsEveryCauseOfARaise() throws IOException {
    String page = Files.readString(Path.of("docs/operate/upgrade.md"));
    for (FormatRaise cause : FormatRaise.values()) {
      String row =
          "| %s | %d | %s |"
              .formatted(
                  cause.action(), cause.version(), FormatVersion.firstRelease(cause.version()));
      assertTrue(page.contains(row), row);
    }
  }

  @Test
  void aLaterVersionIsRefusedUntouchedEvenWithoutCheckpoints() throws IOException {
    startWithNativeData(1);
    bench.directory.meta().requireFormat(FormatVersion.KAFKA);
    ((LocalMeta) bench.directory.meta()).adoptFormat(FormatVersion.KAFKA, FormatVersion.LATEST + 1);
    assertEquals(Set.of(FormatVersion.LATEST + 1), versions());
    disk.processKill();
    disk.delete(LogFiles.checkpoint(DATA));
    disk.delete(LogFiles.previousCheckpoint(DATA));
    List<String> before = disk.list(DATA);

    assertThrows(NewerVersionException.class, this::open);
    assertEquals(before, disk.list(DATA));
  }
}
