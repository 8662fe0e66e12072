package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.LogBench;
import io.minikafka.log.RepairRig;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.PartitionStore;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Raises the directories that earlier releases wrote, under crashes and on a full disk. */
@Timeout(240)
@Extended
class FixtureRaiseTest {
  private static final Path DATA = Path.of("/data");

  @TempDir Path unpacked;

  @ParameterizedTest
  @ValueSource(strings = {"v1/clean.tar.gz", "v3-share/killed.tar.gz", "v5/clean.tar.gz"})
  void aCrashAtAnyPointOfTheFirstStartLosesNothing(String fixture) throws Exception {
    PowerOff.keepOutOfLogs();
    EmbeddedBroker.unpackFixture(fixture, unpacked);
    Map<String, Object> expected = openAndDescribe(copyToSimDisk(0));

    boolean crashed = true;
    // At each disk operation, one kill and one power loss.
    for (int run = 0; crashed; run++) {
      SimDisk disk = copyToSimDisk(run);
      disk.stopBefore(disk.operations() + run / 2);
      try {
        var _ = new LogBench(DATA, disk);
        crashed = disk.isOff();
      } catch (PowerOff e) {
        crashed = true;
      }
      if (run % 2 == 0) {
        disk.processKill();
      } else {
        disk.powerLoss();
      }

      assertEquals(expected, openAndDescribe(disk), "run " + run);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"v1/killed.tar.gz", "v2/killed.tar.gz"})
  void aDiskTooFullForTheRaiseServesReadsUntilThereIsSpace(String fixture) throws Exception {
    EmbeddedBroker.unpackFixture(fixture, unpacked);
    Files.delete(LogFiles.reserve(unpacked));

    try (var broker = EmbeddedBroker.startOnAFullDisk(unpacked);
        var consumer = broker.consumer("auto.offset.reset", "earliest")) {
      consumer.assign(List.of(new TopicPartition("orders", 0)));
      EngineBench.await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      assertTrue(storedFormat() < FormatVersion.BASELINE);

      broker.failWritesForLackOfSpace(_ -> false);
      broker.createTopic("new", 1);
      assertEquals(FormatVersion.BASELINE, storedFormat());
    }
  }

  private int storedFormat() throws IOException {
    return LocalMeta.storedFormat(new LocalDisk(), LogFiles.meta(unpacked));
  }

  private SimDisk copyToSimDisk(long seed) throws IOException {
    SimDisk disk = new SimDisk(seed);
    try (Stream<Path> walk = Files.walk(unpacked)) {
      for (Path source : walk.sorted().toList()) {
        Path copy = DATA.resolve(unpacked.relativize(source));
        if (Files.isDirectory(source)) {
          disk.createDirectories(copy);
        } else {
          try (DiskFile file = disk.open(copy, Disk.Mode.CREATE)) {
            file.write(ByteBuffer.wrap(Files.readAllBytes(source)), 0);
            file.force();
          }
        }
        disk.forceDirectory(copy.getParent());
      }
    }
    return disk;
  }

  /** Returns the fixture's metadata values, and each partition's offsets and verification. */
  private Map<String, Object> openAndDescribe(SimDisk disk) throws IOException {
    var directory = new LogBench(DATA, disk).directory;
    assertEquals(FormatVersion.BASELINE, LocalMeta.storedFormat(disk, LogFiles.meta(DATA)));
    Map<String, Object> content = new HashMap<>();
    for (String name : new LocalDisk().list(LogFiles.meta(unpacked))) {
      if (!name.contains(".")) {
        content.put(name, directory.meta().read(name));
      }
    }
    for (UUID topic : directory.topicsFound()) {
      for (String number : disk.list(LogFiles.topic(DATA, topic))) {
        var id = new PartitionId(topic, Integer.parseInt(number));
        PartitionStore store = directory.open(id, LogBench.storeSettings());
        content.put(
            id.toString(),
            List.of(store.snapshot().start(), store.snapshot().end(), RepairRig.verified(store)));
      }
    }
    return content;
  }
}
