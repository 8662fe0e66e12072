package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.BucketAdministration;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.registry.CompatibilityLevel;
import io.minikafka.registry.Mode;
import io.minikafka.registry.RegistryReads;
import io.minikafka.registry.Schema;
import io.minikafka.registry.Scope;
import io.minikafka.registry.StoredSchema;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.suite.Extended;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Schemas and their IDs across real archives and recovery points. */
@Timeout(120)
@Extended
class RegistryRestoreTest {
  @TempDir Path dir;
  private final Map<Integer, Schema> assigned = new HashMap<>();

  private int register(EmbeddedBroker broker) {
    var schema =
        new Schema(SchemaType.AVRO, "{\"type\":\"int\",\"n\":" + assigned.size() + "}", List.of());
    int id =
        broker
            .controls()
            .registry()
            .orElseThrow()
            .write(SubjectAccess.ALL, 0, writes -> writes.register("s", schema, false))
            .join()
            .stored()
            .id();
    assertNull(assigned.put(id, schema), () -> "ID " + id + " was assigned twice");
    return id;
  }

  private static <T> T read(EmbeddedBroker broker, Function<RegistryReads, T> call) {
    return broker.controls().registry().orElseThrow().read(SubjectAccess.ALL, call).join();
  }

  private void assertHas(EmbeddedBroker broker, int id) {
    assertEquals(assigned.get(id), read(broker, reads -> reads.byId(id, "")).schema());
  }

  private EmbeddedBroker restore(byte[] archive) throws IOException {
    Path data = Files.createTempDirectory(dir, "restored");
    new Restore(new LocalDisk(), data).run(new ByteArrayInputStream(archive));
    return EmbeddedBroker.start(data);
  }

  @Test
  void archivesRepeatNoIdEvenFromBeforeTheFirstSchema() throws IOException {
    byte[] empty;
    byte[] withOne;
    try (var broker = EmbeddedBroker.start(dir.resolve("data"))) {
      empty = broker.archive();
      assertEquals(1, register(broker));
      withOne = broker.archive();
      assertEquals(2, register(broker));
    }
    for (int i = 0; i < 2; i++) {
      try (var broker = restore(withOne)) {
        assertHas(broker, 1);
        register(broker);
      }
    }
    try (var broker = restore(empty)) {
      broker.restart();
      register(broker);
    }
  }

  @Test
  void aBrokerWithoutAVolumeKeepsItsSchemasAndRepeatsNoId() throws IOException {
    var bucket = new MemoryBucket();
    for (int life = 0; life < 3; life++) {
      try (var broker =
          EmbeddedBroker.start(
              dir.resolve("life" + life), bucket::newClient, "bucket.restore", "" + (life > 0))) {
        register(broker);
        assertHas(broker, 1);
        if (life == 0) {
          broker.stop();
        } else {
          broker.stopWithoutRecoveryPoint();
          CrashedOwner.skipWait(bucket);
        }
      }
    }
  }

  @Test
  void aRegistrationDoesNotWaitForTheNextRecoveryPoint() throws Exception {
    var bucket = new MemoryBucket();
    try (var broker = EmbeddedBroker.start(dir.resolve("lost"), bucket::newClient)) {
      BucketAdministration backups = broker.controls().bucket().orElseThrow();
      EngineBench.await(() -> backups.status().recoveryPoint().timeMs().isPresent());
      OptionalLong first = backups.status().recoveryPoint().timeMs();
      register(broker);
      EngineBench.await(() -> !backups.status().recoveryPoint().timeMs().equals(first));
      var point = backups.status().recoveryPoint();
      assertTrue(point.timeMs().orElseThrow() - first.orElseThrow() < point.intervalMs() / 2);
      broker.stopWithoutRecoveryPoint();
    }
    CrashedOwner.skipWait(bucket);
    try (var broker =
        EmbeddedBroker.start(dir.resolve("new"), bucket::newClient, "bucket.restore", "true")) {
      assertHas(broker, 1);
    }
  }

  @Test
  void theStoredFixtureOpens() throws IOException {
    try (var broker =
        restore(Files.readAllBytes(Path.of("src/test-data/schema-log/0.5.0.backup")))) {
      assertEquals(
          List.of("address", "json", "person", "proto"),
          read(broker, reads -> reads.subjects("", "", Scope.LIVE).toList()));
      assertEquals(List.of(2), read(broker, reads -> reads.referencedBy("address", 1, Scope.LIVE)));
      assertTrue(read(broker, reads -> reads.byId(5, "")).deleted());
      assertEquals(6, read(broker, RegistryReads::highestId));
      assertEquals(Mode.READONLY, read(broker, reads -> reads.mode("json")));
      assertEquals(
          Optional.of(CompatibilityLevel.FULL),
          read(broker, reads -> reads.config("")).compatibility());
      // A changed canonical text or fingerprint would give running producers new versions.
      for (int id : List.of(1, 2, 3, 4)) {
        StoredSchema stored = read(broker, reads -> reads.byId(id, ""));
        assertEquals(
            stored,
            broker
                .controls()
                .registry()
                .orElseThrow()
                .parse(
                    SubjectAccess.ALL,
                    0,
                    matcher -> matcher.find(stored.subject(), stored.schema(), false, Scope.LIVE))
                .join());
      }
    }
  }
}
