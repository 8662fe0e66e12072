package io.minikafka.log.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.directory.Backup;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.disk.NewerVersionException;
import io.minikafka.log.PersianNames;
import io.minikafka.log.file.CheckpointFile;
import io.minikafka.log.file.LogFiles;
import io.minikafka.sim.SimDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreTest {
  private static final Path DATA = Path.of("/data");
  private static final List<String> PATHS =
      List.of(new UUID(1, 2) + "/0/" + LogFiles.logName(0), "meta/topics", "checkpoint");
  private static final byte[] ARCHIVE = archive(FormatVersion.LATEST, PATHS);

  @Test
  void refusesEveryTruncationAndEveryAlteredByte() throws IOException {
    for (int i = 0; i < ARCHIVE.length; i++) {
      assertRefused(Arrays.copyOf(ARCHIVE, i), "truncated");
      byte[] altered = ARCHIVE.clone();
      altered[i] ^= 1;
      assertRefused(altered, "archive");
    }
    assertRefused(Arrays.copyOf(ARCHIVE, ARCHIVE.length + 1), "data follows its end");
  }

  @Test
  void refusesAnArchiveThatLostAWholeFrame() throws IOException {
    int endFrame = 9;
    int lastDataFrame = 9 + "checkpoint".length();
    byte[] shorter = Arrays.copyOf(ARCHIVE, ARCHIVE.length - lastDataFrame);
    System.arraycopy(
        ARCHIVE, ARCHIVE.length - endFrame, shorter, shorter.length - endFrame, endFrame);
    assertRefused(shorter, "checksum mismatch");
  }

  @Test
  void aFileIsArchivedUpToItsEnd(@TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("file"), "--checkpoint");
    byte[] expected = archive(1, List.of("checkpoint"));
    for (int length : List.of(10, 11)) {
      ArchiveWriter writer = new ArchiveWriter(new Backup.Manifest(1, 0, 1, 1, 100));
      writer.file("checkpoint");
      try (DiskFile in = new LocalDisk().open(file, Disk.Mode.READ)) {
        assertEquals(10, writer.data(in, 2, length));
      }
      writer.end();
      assertArrayEquals(expected, writer.drain().array());
    }
  }

  @Test
  void refusesForeignPathsAndNewerFormats() throws IOException {
    for (String path : List.of("../x", "/x", "meta/..", "meta/../../x", "lock", "")) {
      assertRefused(archive(1, List.of(path)), "invalid path");
    }
    assertRefused(archive(1, List.of("meta/topics")), "no checkpoint");
    assertRefused(archive(FormatVersion.LATEST + 1, PATHS), "newer minikafka");
  }

  @Test
  void restoresNamesWithOtherDigitsInAscii() throws IOException {
    String segment = LogFiles.logName(0);
    String persian = PATHS.getFirst().replace(segment, PersianNames.of(segment));
    SimDisk disk = volume(1);
    restore(disk, archive(1, List.of(persian, "checkpoint")));
    assertArrayEquals(persian.getBytes(UTF_8), disk.bytes(DATA.resolve(PATHS.getFirst())));
  }

  @Test
  void neverOverwritesData() throws IOException {
    SimDisk disk = volume(1);
    restore(disk, ARCHIVE);
    IOException refusal = assertThrows(IOException.class, () -> restore(disk, new byte[0]));
    assertTrue(refusal.getMessage().contains("is not empty"));
    assertComplete(disk);
  }

  @Test
  void givesOthersNoRightsToARestoredDirectoryAndLeavesARefusedOneAlone(@TempDir Path data)
      throws IOException {
    var open = PosixFilePermissions.fromString("rwxr-xr-x");
    Files.setPosixFilePermissions(data, open);
    Restore restore = new Restore(new LocalDisk(), data);

    restore.run(new ByteArrayInputStream(ARCHIVE));
    assertEquals(PosixFilePermissions.fromString("rwxr-x---"), Files.getPosixFilePermissions(data));
    for (String path : PATHS) {
      assertFalse(Files.getPosixFilePermissions(data.resolve(path)).contains(OTHERS_READ), path);
    }

    Files.setPosixFilePermissions(data, open);
    assertThrows(IOException.class, () -> restore.run(new ByteArrayInputStream(ARCHIVE)));
    assertEquals(open, Files.getPosixFilePermissions(data));
  }

  @Test
  void powerLossAtAnyStepLeavesNoUsablePartialDirectory() throws IOException {
    SimDisk whole = volume(0);
    restore(whole, ARCHIVE);
    long operations = whole.operations();
    whole.powerLoss();
    assertComplete(whole);
    for (int seed = 0; seed < 20; seed++) {
      for (long step = volume(seed).operations() + 1; step < operations; step++) {
        SimDisk disk = volume(seed);
        disk.stopBefore(step);
        assertThrows(Throwable.class, () -> restore(disk, ARCHIVE));
        disk.powerLoss();
        if (new Restore(disk, DATA).isIncomplete()) {
          assertThrows(NewerVersionException.class, new CheckpointFile(disk, DATA)::load);
          restore(disk, ARCHIVE);
        } else if (!disk.exists(LogFiles.checkpoint(DATA))) {
          assertEquals(List.of(), disk.filesEnding(".log"));
          restore(disk, ARCHIVE);
        }
        assertComplete(disk);
      }
    }
  }

  private static void assertRefused(byte[] archive, String message) throws IOException {
    SimDisk disk = volume(1);
    IOException refusal = assertThrows(IOException.class, () -> restore(disk, archive));
    assertTrue(refusal.getMessage().contains(message), refusal::getMessage);
    assertEquals(Set.of("lost+found", ".DS_Store"), Set.copyOf(disk.list(DATA)));
    assertEquals(0, disk.openFiles());
  }

  private static void assertComplete(SimDisk disk) throws IOException {
    for (String path : PATHS) {
      assertArrayEquals(path.getBytes(UTF_8), disk.bytes(DATA.resolve(path)));
    }
  }

  private static SimDisk volume(long seed) throws IOException {
    SimDisk disk = new SimDisk(seed);
    disk.createDirectories(DATA.resolve("lost+found"));
    disk.createDirectories(DATA.resolve(".DS_Store"));
    return disk;
  }

  private static void restore(SimDisk disk, byte[] archive) throws IOException {
    new Restore(disk, DATA).run(new ByteArrayInputStream(archive), new ArchiveReader.Listener() {});
  }

  /** Each file contains its own path. */
  private static byte[] archive(int format, List<String> paths) {
    ArchiveWriter writer = new ArchiveWriter(new Backup.Manifest(format, 0, 1, 1, 100));
    for (String path : paths) {
      writer.file(path);
      writer.data(UTF_8.encode(path));
    }
    writer.end();
    return writer.drain().array();
  }
}
