package io.minikafka.log.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.disk.Disk;
import io.minikafka.log.RepairRig;
import io.minikafka.partition.FormatVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a log of directory format 4 and its bucket, as the build that introduced the format wrote
 * them. {@code -Dfixture=FILE} writes a fixture for a new version. Never regenerate a released one.
 */
class RemoteFormatTest {
  private static final Path FIXTURE = Path.of("src/test/resources/formats/v4-remote.zip");
  private static final String OBJECTS = "bucket/";

  @TempDir Path data;

  @Test
  void theFixtureOpensWholeAndItsLastRemoteSegmentGrows(@TempDir Path scratch) throws IOException {
    if (System.getProperty("fixture") != null) {
      write(scratch, Path.of(System.getProperty("fixture")));
    }
    OffloadRig rig = new OffloadRig(data, OffloadRig.SETTINGS, 100);
    rig.stop();
    Disk.deleteTree(rig.bench.disk, data);
    try (var in = new ZipInputStream(Files.newInputStream(FIXTURE))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().startsWith(OBJECTS)) {
          rig.bucket.objects().put(entry.getName().substring(OBJECTS.length()), in.readAllBytes());
        } else {
          Path file = data.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          Files.copy(in, file);
        }
      }
    }
    rig.bench.bucket = Optional.of(OffloadRig.setup(rig.bucket, rig.uploads, 100, 2));
    rig.start();

    assertEquals(FormatVersion.BUCKET, rig.bench.directory.meta().formatVersion());
    assertEquals("0-20 20-50", rig.ranges());
    assertEquals(RepairRig.offsets(3, 60), RepairRig.served(rig.store));
    assertEquals(List.of(), RepairRig.verified(rig.store));
    rig.fill(1);
    rig.waitSeconds(1);
    rig.restart();
    assertEquals("0-20 20-60", rig.ranges());
    assertEquals(RepairRig.offsets(3, 70), RepairRig.served(rig.store));
    rig.stop();
  }

  private static void write(Path data, Path fixture) throws IOException {
    OffloadRig rig = new OffloadRig(data, OffloadRig.SETTINGS, 100);
    rig.fill(3);
    rig.waitSeconds(1);
    rig.store.trimTo(3);
    for (int i = 0; i < 3; i++) {
      rig.fill(1);
      rig.waitSeconds(1);
    }
    rig.stop();
    Map<String, byte[]> files = new TreeMap<>();
    rig.bucket.objects().forEach((key, content) -> files.put(OBJECTS + key, content));
    try (Stream<Path> paths = Files.walk(data)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        files.put(data.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    try (var out = new ZipOutputStream(Files.newOutputStream(fixture))) {
      for (var file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue());
      }
    }
  }
}
