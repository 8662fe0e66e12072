package io.minikafka.log.recoverypoint;

import static io.minikafka.log.recoverypoint.PointRig.DATA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogBench;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.remote.offload.BucketSetup;
import io.minikafka.partition.PartitionStore;
import io.minikafka.record.BatchMarker;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Removes, truncates and corrupts each file of a directory. No wrong point may look sound. */
@Scaled
@Timeout(300)
@Extended
class LocalCorruptionTest {
  private static final MemoryBucket OBJECTS = new MemoryBucket();
  private static final Map<UUID, String> TOPICS = new LinkedHashMap<>();
  private static final Map<Path, byte[]> FILES = new TreeMap<>();

  enum When {
    BEFORE_THE_FIRST_POINT,
    AFTER_A_POINT,
    WHILE_STOPPED
  }

  enum Harm {
    REMOVE,
    TRUNCATE,
    CORRUPT
  }

  @BeforeAll
  @Timeout(300)
  static void writeDirectory(@TempDir Path dir) throws Exception {
    try (var broker = EmbeddedBroker.start(dir, OBJECTS::newClient);
        var producer = broker.producer("transactional.id", "tx", "retry.backoff.ms", "1")) {
      TOPICS.put(broker.createTopic("remote", 1, "segment.bytes", "4096"), "remote");
      TOPICS.put(
          broker.createTopic("local", 1, "segment.bytes", "8192", "remote.storage.enable", "false"),
          "local");
      producer.initTransactions();
      for (int i = 0; i < 40; i++) {
        producer.beginTransaction();
        for (String topic : TOPICS.values()) {
          producer.send(new ProducerRecord<>(topic, new byte[100])).get();
        }
        if (i % 10 == 0) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
      while (broker.controls().bucket().orElseThrow().status().offload().remoteBytes() == 0
          || !hasAbortedIndex(dir)) {
        Thread.sleep(20);
      }
    }
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String path = dir.relativize(file).toString();
        if (!path.matches("reserve|bucket-cache/.*")) {
          FILES.put(DATA.resolve(path), Files.readAllBytes(file));
        }
      }
    }
    // Any value will do, because only a broker decodes it.
    FILES.put(DATA.resolve("meta/security-acls"), FILES.get(DATA.resolve("meta/producer-ids")));
    for (String kind : List.of("/remote", ".aborted", ".timeindex", "/producers.snapshot")) {
      assertTrue(FILES.keySet().stream().anyMatch(file -> file.toString().endsWith(kind)), kind);
    }
  }

  /** The broker saves it in the background. */
  private static boolean hasAbortedIndex(Path dir) throws IOException {
    Path partition = dir.resolve(TOPICS.keySet().iterator().next() + "/0");
    return new LocalDisk().list(partition).stream().anyMatch(name -> name.endsWith(".aborted"));
  }

  @ParameterizedTest
  @EnumSource
  void aPointRestoresEverythingOrSaysThatItDoesNot(When when) throws IOException {
    var first = new PointRig(OBJECTS, TOPICS);
    RecoveryPoint sound = first.store(Opened.on(copy()).directory);
    Map<String, Object> expected = Opened.on(first.restore(sound)).content();
    assertEquals(List.of(), sound.problems());
    List<String> wrong = new ArrayList<>();
    for (Path file : FILES.keySet()) {
      for (Harm harm : Scale.of(List.of(Harm.REMOVE, Harm.CORRUPT), List.of(Harm.values()))) {
        var rig = new PointRig(OBJECTS.copy(), TOPICS);
        if (when != When.BEFORE_THE_FIRST_POINT) {
          rig.resume(sound);
        }
        String name = harm + " " + file;
        RecoveryPoint point;
        try {
          point = storeDamaged(rig, when, file, harm);
        } catch (IOException e) {
          if (!file.startsWith(DATA.resolve("meta")) || when == When.AFTER_A_POINT) {
            wrong.add(name + " stopped the backup: " + e);
          }
          continue;
        }
        Map<String, Object> restored = Opened.on(rig.restore(point)).content();
        boolean bucketHasTheBytes =
            when == When.AFTER_A_POINT
                || (when == When.WHILE_STOPPED
                    && harm != Harm.REMOVE
                    && name.endsWith("00000.log"));
        expected.forEach((part, value) -> {
          boolean reported = point.problems().stream().anyMatch(one -> one.topic().equals(part));
          if (!value.equals(restored.get(part)) && (bucketHasTheBytes || !reported)) {
            wrong.add(name + " changed " + part);
          }
        });
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kafka-batches",
        "transactional",
        "kafka-batches|transactional",
        "kafka-batches|transactions"
      })
  void aRestartWithoutAFlagFileStillHidesAbortedRecords(String names) throws IOException {
    SimDisk disk = copy();
    for (Path file : FILES.keySet()) {
      if (file.getFileName().toString().matches(names)) {
        disk.delete(file);
      }
    }
    assertEquals(Opened.on(copy()).content(), Opened.on(disk).content());
  }

  private static RecoveryPoint storeDamaged(PointRig rig, When when, Path file, Harm harm)
      throws IOException {
    SimDisk disk = copy();
    if (when == When.WHILE_STOPPED) {
      damage(disk, file, harm);
    }
    Opened running = Opened.on(disk);
    running.directory.meta().read("topics");
    running.directory.meta().read("security-acls");
    running.directory.meta().read("producer-ids");
    if (when == When.AFTER_A_POINT) {
      rig.store(running.directory);
    }
    if (when != When.WHILE_STOPPED) {
      damage(disk, file, harm);
    }
    RecoveryPoint point = rig.store(running.directory);
    for (int round = 0; round < 2; round++) {
      RecoveryPoint next = rig.store(running.directory);
      assertEquals(point.problems().isEmpty(), next.problems().isEmpty(), harm + " " + file);
      point = next;
    }
    return point;
  }

  private static void damage(SimDisk disk, Path file, Harm harm) throws IOException {
    byte[] bytes = disk.exists(file) ? disk.bytes(file) : new byte[0];
    int middle = bytes.length / 2;
    if (harm == Harm.REMOVE) {
      disk.delete(file);
    } else if (harm == Harm.TRUNCATE && middle > 0) {
      disk.replace(file, Arrays.copyOf(bytes, middle));
    } else if (middle > 0) {
      disk.damage(file, middle, new byte[] {(byte) (bytes[middle] ^ 4)});
    }
  }

  private static SimDisk copy() throws IOException {
    SimDisk disk = new SimDisk(1);
    for (var file : FILES.entrySet()) {
      disk.createDirectories(file.getKey().getParent());
      AtomicFile.replace(disk, file.getKey(), ByteBuffer.wrap(file.getValue()));
    }
    return disk;
  }

  private record Opened(LogDirectory directory, SimClock clock, Map<String, PartitionStore> logs) {
    static Opened on(SimDisk disk) throws IOException {
      var clock = new SimClock();
      var dependencies =
          new LogDirectory.Dependencies(
              disk, clock, clock, Runnable::run, Runnable::run, EngineObserver.NONE, _ -> {});
      var bucket =
          new BucketSetup(OBJECTS, Runnable::run, Runnable::run, new Random(1), 32 << 20, 1 << 20);
      var directory =
          LogDirectory.open(
              DATA, new DirectorySettingsBuilder().build(), dependencies, Optional.of(bucket));
      Map<String, PartitionStore> logs = new HashMap<>();
      for (var topic : TOPICS.entrySet()) {
        logs.put(
            topic.getValue(),
            directory.open(new PartitionId(topic.getKey(), 0), LogBench.storeSettings()));
      }
      return new Opened(directory, clock, logs);
    }

    /** By topic or metadata name. */
    Map<String, Object> content() {
      Map<String, Object> parts = new HashMap<>();
      logs.forEach((topic, log) -> parts.put(topic, outcome(() -> batches(log))));
      for (String name : List.of("topics", "security-acls")) {
        parts.put(name, outcome(() -> directory.meta().read(name)));
      }
      return parts;
    }

    private static Object outcome(Callable<Object> read) {
      try {
        return read.call();
      } catch (Exception equalsNothing) {
        return equalsNothing;
      }
    }

    private List<Object> batches(PartitionStore log) throws IOException {
      long end = log.snapshot().end();
      List<Object> found = new ArrayList<>(List.of(log.snapshot().offline()));
      // The first read finds that an index file is missing, and schedules its rebuild.
      var _ = outcome(() -> log.transactions().aborted(0, end));
      clock.advance(0);
      var aborted = log.transactions().aborted(0, end);
      for (long offset = 0; offset < end; offset++) {
        ByteBuffer batch = LogBench.bytes(log.read(offset, 1, true, end));
        found.add(List.of(batch, aborted.test(BatchMarker.read(batch, 0))));
      }
      return found;
    }
  }
}
