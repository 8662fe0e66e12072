package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.segment.Padding;
import io.minikafka.partition.PartitionStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The broker exits for the faults of a volume that only a restart cures, and for no others. */
class RestartCheckTest {
  private static final String EIO = "Input/output error";

  @TempDir Path data;
  private final Volume volume = new Volume();
  private LogBench bench;
  private PartitionStore store;

  @BeforeEach
  void open() throws IOException {
    bench = new LogBench(data, volume);
    bench.settings = new DirectorySettingsBuilder().paddingBytes(Padding.BLOCK_BYTES).build();
    bench.restart(bench.open());
    store = bench.open();
    bench.append(store, "before");
    store.flush(1);
  }

  @AfterEach
  void close() throws IOException {
    bench.disk.fault = (_, _) -> {};
    store.close();
    bench.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeadHandleIsFatalAfter30SecondsAndARestartCuresIt(boolean rollbackFails)
      throws IOException {
    byte[] stored = segment();
    volume.connection++;
    volume.cachesSizes = !rollbackFails;
    for (int i = 0; i < 29; i++) {
      assertAppendFails();
      runChecks(1);
    }
    assertEquals(rollbackFails, store.snapshot().isOffline());
    assertEquals(List.of(), bench.fatal);

    runChecks(1);

    assertFatal();
    assertArrayEquals(stored, segment());
    LogDirectory failed = bench.directory;
    bench.restart(store);
    assertFalse(failed.hasEndedClean());
    store = bench.open();
    assertAppendWorks();
  }

  @Test
  void aFailedTruncationOfPaddingCounts() throws IOException {
    for (int i = 0; i < 5; i++) {
      bench.append(store, 1, 10_000);
    }
    store.flush(1);
    byte[] stored = segment();
    volume.connection++;
    assertThrows(IOException.class, () -> bench.append(store, 1, LogBench.MIB));
    assertTrue(store.snapshot().offline().startsWith("cannot truncate"));

    runChecks(30);

    assertFatal();
    assertArrayEquals(stored, segment());
  }

  @Test
  void aFileThatHasLostItsLastWritesCounts() throws IOException {
    byte[] durable = segment();
    bench.append(store, "never reached the volume");
    volume.connection++;
    Files.write(bench.logFile(0), durable);
    assertAppendFails();

    runChecks(30);

    assertFatal();
    bench.restart(store);
    store = bench.open();
    assertAppendWorks();
  }

  @Test
  void theExitWaitsUntilTheVolumeIsBack() throws IOException {
    volume.connection++;
    fail(new IOException(EIO), "open");
    assertAppendFails();
    runChecks(100);
    assertEquals(List.of(), bench.fatal);

    bench.disk.fault = (_, _) -> {};
    runChecks(1);
    assertFatal();
  }

  @ParameterizedTest
  @ValueSource(strings = {"full", "files", "size", "permissions", "sector", "read-only", "close"})
  void aFaultThatARestartDoesNotCureIsNotFatal(String fault) throws IOException {
    byte[] stored = segment();
    int openFiles = bench.disk.openFiles.get();
    switch (fault) {
      case "full" -> fail(new DiskFullException("full", new IOException()), "write");
      case "files" -> fail(new OpenFileLimitException("limit", new IOException()), "open", "write");
      case "size" -> volume.maxFileBytes = stored.length + 10L;
      case "permissions" -> fail(new AccessDeniedException("segment"), "open", "write");
      case "sector" -> fail(new IOException(EIO), "write");
      case "read-only" -> fail(new IOException("Read-only"), "open", "write", "truncate");
      default -> {
        volume.connection++;
        volume.failsOnClose = true;
      }
    }
    for (int i = 0; i < 3; i++) {
      assertAppendFails();
      runChecks(40);
    }
    assertArrayEquals(stored, segment());
    assertEquals(openFiles, bench.disk.openFiles.get());

    bench.disk.fault = (_, _) -> {};
    volume.heal();
    runChecks(40);
    assertEquals(List.of(), bench.fatal);
    assertAppendWorks();
  }

  /** The fault ends before each write of the check in turn. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void transientErrorsAreNotFatal(int errors) throws IOException {
    byte[] stored = segment();
    failWrites(errors);
    assertAppendFails();
    runChecks(40);
    int writes = bench.disk.writes.get();
    runChecks(40);

    assertEquals(writes, bench.disk.writes.get());
    assertEquals(List.of(), bench.fatal);
    assertArrayEquals(stored, segment());
    assertAppendWorks();
  }

  @Test
  void aSuccessfulAppendRestartsThe30Seconds() throws IOException {
    failWrites(1);
    assertAppendFails();
    runChecks(20);
    assertAppendWorks();
    store.flush(1);
    volume.connection++;
    assertAppendFails();
    runChecks(29);
    assertEquals(List.of(), bench.fatal);
    runChecks(1);
    assertFatal();
  }

  /** Recovery trusts the size of a sealed segment, so a crash must not bring the byte back. */
  @Test
  void theRemovalOfTheTestByteIsFsyncedBeforeARoll() throws IOException {
    failWrites(1);
    assertAppendFails();
    runChecks(30);
    bench.disk.events.clear();
    bench.disk.fault =
        (_, path) ->
            assertTrue(
                !path.equals(bench.logFile(1))
                    || bench.disk.events.contains("force " + bench.logFile(0).getFileName()));

    bench.append(store, 1, LogBench.MIB);

    assertEquals(List.of(0L, 1L), bench.bases());
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "padding", "roll", "swap", "swap rollback"})
  void anInterruptedChangeIsFatalOnceTheVolumeWorks(String change) throws IOException {
    interrupt(change);
    List<String> names = bench.disk.list(bench.partition());
    var records = KeyedLog.read(store, 0, LogBench.MIB);
    runChecks(29);
    assertEquals(List.of(), bench.fatal);

    runChecks(1);

    assertExitsForRecovery();
    assertEquals(names, bench.disk.list(bench.partition()));
    bench.restart(store);
    store = bench.open();
    assertEquals(records, KeyedLog.read(store, 0, LogBench.MIB));
    bench.append(store, "after");
    runChecks(100);
    assertEquals(1, bench.fatal.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"open", "create", "write", "truncate", "force", "rename", "delete"})
  void theExitForARecoveryWaitsWhileAnyOperationFails(String failing) throws IOException {
    interrupt("append");
    failInPartition(failing);
    runChecks(100);
    assertEquals(List.of(), bench.fatal);

    bench.disk.fault = (_, _) -> {};
    runChecks(1);
    assertExitsForRecovery();
  }

  @Test
  void theExitForARecoveryWaitsForFreeSpace() throws IOException {
    bench.settings =
        new DirectorySettingsBuilder()
            .paddingBytes(Padding.BLOCK_BYTES)
            .reservedDiskBytes(8)
            .build();
    bench.restart(store);
    store = bench.open();
    interrupt("append");
    bench.disk.mostFreeBytes = 0;
    runChecks(100);
    assertEquals(List.of(), bench.fatal);

    bench.disk.mostFreeBytes = Long.MAX_VALUE;
    runChecks(1);
    assertExitsForRecovery();
  }

  /** The test writes cannot see a fault of one file. */
  @Test
  void aFailedRecoveryCausesNoSecondExit() throws IOException {
    interrupt("swap");
    fail(new IOException(EIO), "rename");
    runChecks(30);
    assertExitsForRecovery();

    bench.restart(store);
    store = bench.open();
    runChecks(100);

    assertTrue(store.snapshot().isOffline());
    assertEquals(1, bench.fatal.size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletedSegmentIsNotFatal(boolean rollbackFails) throws IOException {
    if (rollbackFails) {
      interrupt("append");
    }
    Files.delete(bench.logFile(0));
    runChecks(100);

    assertTrue(store.snapshot().isOffline());
    assertEquals(List.of(), bench.fatal);
  }

  @Test
  void aCorruptTailIsNotFatal() throws IOException {
    store.close();
    bench.close();
    Files.write(bench.logFile(0), new byte[segment().length]);
    bench.directory = bench.openDirectory();
    store = bench.open();
    runChecks(100);

    assertTrue(store.snapshot().isOffline());
    assertEquals(List.of(), bench.fatal);
  }

  /** Takes the log offline with a fault that ends at once. */
  private void interrupt(String change) throws IOException {
    for (int i = 0; i < 5; i++) {
      bench.append(store, 1, 10_000);
    }
    store.flush(1);
    switch (change) {
      case "append" -> {
        failInPartition("write", "truncate");
        assertAppendFails();
      }
      case "padding" -> {
        failInPartition("truncate");
        assertThrows(IOException.class, () -> bench.append(store, 1, LogBench.MIB));
      }
      case "roll" -> {
        bench.append(store, 1, LogBench.MIB);
        failInPartition("open", "delete");
        assertThrows(IOException.class, () -> bench.append(store, 1, LogBench.MIB));
      }
      default -> {
        // The next flush compacts the two small segments into one.
        ((PartitionLog) store).roll();
        bench.append(store, "second segment");
        store.configure(KeyedLog.compacting(LogBench.MIB));
        String failing = change.equals("swap") ? "delete .*log" : "rename .*swap|delete .*cleaned";
        bench.disk.fault =
            (action, path) -> Volume.Handle.failIf((action + " " + path).matches(failing));
        ((PartitionLog) store).roll();
      }
    }
    bench.disk.fault = (_, _) -> {};
    assertTrue(store.snapshot().isOffline());
  }

  private void failInPartition(String... actions) {
    bench.disk.fault =
        (action, path) -> {
          if (path.startsWith(bench.partition()) && List.of(actions).contains(action)) {
            throw new IOException(EIO);
          }
        };
  }

  private void assertExitsForRecovery() {
    assertEquals(1, bench.fatal.size());
    String reason = bench.fatal.getFirst();
    assertTrue(reason.contains("its volume works again") && reason.contains(EIO), reason);
  }

  @Test
  void aFailedFsyncIsFatalAtOnce() throws IOException {
    bench.append(store, "not durable");
    volume.connection++;
    store.flush(1);
    assertTrue(bench.fatal.getFirst().startsWith("fsync of"), bench.fatal::toString);
  }

  private void fail(IOException error, String... actions) {
    bench.disk.fault =
        (action, path) -> {
          if (path.equals(bench.logFile(0)) && Set.of(actions).contains(action)) {
            throw error;
          }
        };
  }

  private void failWrites(int count) {
    var left = new AtomicInteger(count);
    bench.disk.fault =
        (action, path) -> {
          if (path.equals(bench.logFile(0))
              && action.equals("write")
              && left.getAndDecrement() > 0) {
            throw new IOException(EIO);
          }
        };
  }

  private void runChecks(int seconds) {
    for (int i = 0; i < seconds; i++) {
      bench.advanceMs(1_000);
      bench.directory.checkFiles();
    }
  }

  private byte[] segment() throws IOException {
    return Files.readAllBytes(bench.logFile(0));
  }

  private void assertAppendFails() {
    assertThrows(IOException.class, () -> bench.append(store, "refused"));
  }

  private void assertAppendWorks() throws IOException {
    bench.append(store, "after");
    assertEquals(List.of("before", "after"), LogBench.readAll(store, 0, LogBench.MIB));
  }

  private void assertFatal() {
    assertEquals(1, bench.fatal.size());
    String reason = bench.fatal.getFirst();
    assertTrue(reason.startsWith("writes to " + bench.logFile(0)) && reason.contains(EIO), reason);
  }

  /** As on sshfs, the page cache still serves the reads of a dead handle. */
  private static final class Volume extends ForwardingDisk {
    int connection;
    boolean cachesSizes = true;
    boolean failsOnClose;
    long maxFileBytes = Long.MAX_VALUE;

    Volume() {
      super(new LocalDisk());
    }

    void heal() {
      connection = 0;
      failsOnClose = false;
      maxFileBytes = Long.MAX_VALUE;
    }

    @Override
    public DiskFile open(Path file, Mode mode) throws IOException {
      DiskFile opened = disk.open(file, mode);
      return file.toString().endsWith(".log") ? new Handle(opened) : opened;
    }

    private final class Handle extends ForwardingFile {
      private final int openedIn = connection;

      Handle(DiskFile file) {
        super(file);
      }

      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        failIf(openedIn != connection || position + source.remaining() > maxFileBytes);
        file.write(source, position);
      }

      @Override
      public long size() throws IOException {
        failIf(openedIn != connection && !cachesSizes);
        return file.size();
      }

      @Override
      public void truncate(long size) throws IOException {
        failIf(openedIn != connection);
        file.truncate(size);
      }

      @Override
      public void force() throws IOException {
        failIf(openedIn != connection);
        file.force();
      }

      @Override
      public void close() throws IOException {
        file.close();
        failIf(failsOnClose);
      }

      private static void failIf(boolean condition) throws IOException {
        if (condition) {
          throw new IOException(EIO);
        }
      }
    }
  }
}
