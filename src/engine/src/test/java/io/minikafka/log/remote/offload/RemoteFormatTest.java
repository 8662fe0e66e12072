package io.minikafka.log.remote.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.BucketFixture;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.Disk;
import io.minikafka.log.RepairRig;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a log of directory format 4 and its bucket, as the build that introduced the format wrote
 * them. {@code -Dfixture=FILE} writes a fixture for a new version. Never regenerate a released one.
 */
@Extended
class RemoteFormatTest {
  private static final Path FIXTURE = Path.of("src/test-data/formats/v4-remote.zip");

  @TempDir Path data;

  @Test
  void theFixtureOpensWholeAndItsLastRemoteSegmentGrows(@TempDir Path scratch) throws IOException {
    if (System.getProperty("fixture") != null) {
      write(scratch, Path.of(System.getProperty("fixture")));
    }
    OffloadRig rig = new OffloadRig(data, OffloadRig.SETTINGS, 100);
    rig.stop();
    Disk.deleteTree(rig.bench.disk, data);
    BucketFixture.read(FIXTURE, data, rig.bucket);
    rig.bench.bucket = Optional.of(OffloadRig.setup(rig.bucket, rig.uploads, 100, 2));
    rig.start();

    assertEquals(FormatVersion.BASELINE, rig.bench.directory.meta().formatVersion());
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
    BucketFixture.write(fixture, data, rig.bucket);
  }
}
