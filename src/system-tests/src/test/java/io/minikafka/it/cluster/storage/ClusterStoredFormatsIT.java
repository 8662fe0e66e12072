package io.minikafka.it.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.storage.StoredFormatsIT;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves the directories and backups of earlier builds into a cluster, as the manual describes. */
@OnCluster
class ClusterStoredFormatsIT {
  @TempDir Path single;
  @TempDir Path cluster;

  @ParameterizedTest
  @MethodSource("io.minikafka.it.storage.StoredFormatsIT#fixtures")
  void restoresWholeAndAcceptsWrites(Path fixture) throws Exception {
    Launcher.Result unpacked = StoredFormatsIT.unpack(fixture, single);
    assertEquals(0, unpacked.exitCode(), unpacked::err);
    Path archive = single.resolve("archive.backup");
    if (Files.notExists(archive)) {
      try (CommandLineRig rig = new CommandLineRig(single, StoredFormatsIT.OPEN)) {
        rig.ok("backup", "create", archive.toString());
      }
    }
    List<String> restore = new ArrayList<>(List.of("backup", "restore", archive.toString()));
    restore.addAll(SharedStorage.flags(cluster.resolve("data")));
    Launcher.Result restored = Launcher.run(restore.toArray(String[]::new));
    assertEquals(0, restored.exitCode(), restored::err);

    try (CommandLineRig rig = new CommandLineRig(cluster, StoredFormatsIT.OPEN)) {
      String expected = Files.readString(fixture.resolveSibling("expected.txt"));
      // A restore removes the members of groups.
      StoredFormatsIT.assertTranscript(rig, expected.replaceAll("(?<=\"memberCount\":)\\d+", "0"));
      StoredFormatsIT.assertFormat(rig, fixture);
      rig.ok("group", "undo", "audit", "--yes");
      rig.ok("log", "append", "orders", "0", "--value", "in the cluster");
      assertEquals("in the cluster\n", rig.ok("consume", "orders", "--group", "audit"));
      rig.ok("log", "verify");
    }
  }
}
