package io.minikafka.registry;

import static io.minikafka.registry.SimRegistry.schema;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.codec.Bytes;
import io.minikafka.partition.Durability;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.registry.BuiltInRegistry.Presence;
import io.minikafka.result.Result;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import io.minikafka.topic.Fixtures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Extended
class RegistryStorageTest {
  private final SimRegistry sim = new SimRegistry(new SimDisk(1));

  RegistryStorageTest() throws IOException {}

  private static void assertRefused(RegistryError error, String text, Executable call) {
    var refused = assertThrows(RegistryException.class, call);
    assertEquals(error, refused.error(), refused::getMessage);
    assertTrue(refused.getMessage().contains(text), refused::getMessage);
  }

  @Test
  void onlyAChangeCreatesTheLogAndThenIdsCountFromOne() throws IOException {
    assertRefused(RegistryError.SCHEMA_NOT_FOUND, "1", () -> sim.byId(1));
    assertRefused(RegistryError.INVALID_SCHEMA, "", () -> sim.register("a", schema("\"")));
    assertEquals(Presence.ABSENT, sim.registry.hasId("a", 1));
    assertEquals(List.of(), sim.topics.topics());
    sim.cutPower();
    assertEquals(
        List.of(1, 2, 3),
        Stream.of("x", "y", "z").map(label -> sim.register("a", schema(label))).toList());
    assertEquals(Presence.PRESENT, sim.registry.hasId("a", 2));
    assertEquals(Presence.ABSENT, sim.registry.hasId("b", 2));
  }

  @Test
  void aWrongClockRepeatsNoKnownId() throws IOException {
    long nowMs = sim.clock.millis();
    long cycleMs = IdAllocator.TICKS * IdAllocator.TICK_MS;
    Set<Integer> ids = new HashSet<>();
    for (long startMs :
        List.of(nowMs, nowMs, nowMs, 0L, nowMs + cycleMs, IdAllocator.EPOCH_MS + cycleMs - 300)) {
      sim.clock.setWall(startMs);
      sim.cutPower();
      for (int i = 0; i < 4; i++) {
        int id = sim.register("a", schema(ids.size()));
        assertTrue(id > 0 && ids.add(id), () -> id + " in " + ids);
      }
      sim.purge("a");
    }
  }

  @Test
  void theHighestImportedIdDoesNotUseUpTheIds() {
    sim.importAs(100, "a", schema(1));
    assertTrue(sim.register("b", schema(2)) >= IdAllocator.FIRST_TIMED);
    sim.importAs(Integer.MAX_VALUE, "a", schema(3));
    assertTrue(sim.register("b", schema(4)) >= IdAllocator.FIRST_TIMED);
  }

  @Test
  void aRegistrationWhoseFsyncFailsIsNotVisible() {
    sim.register("a", schema(1));
    sim.disk.failNextForce(".log");
    assertRefused(RegistryError.STORAGE_FAILED, "", () -> sim.register("a", schema(2)));
    assertNotEquals(Presence.PRESENT, sim.registry.hasId("a", 2));
  }

  @Test
  void aFullDiskRefusesSchemasButNotDeletions() {
    sim.register("a", schema(1));
    sim.disk.limitFreeBytes(12 << 10);
    assertRefused(RegistryError.DISK_FULL, "disk is full", () -> sim.register("b", schema(2)));
    sim.purge("a");
    sim.disk.limitFreeBytes(1 << 30);
    assertEquals(schema(2), sim.byId(sim.register("b", schema(2))));
  }

  @Test
  void atTheMemoryLimitDeletionFreesSpaceButNoId() throws IOException {
    sim.register("a", schema(1));
    sim.heapBytes = sim.registry.heapBytes();
    assertEquals(1.0, sim.registry.usage());
    assertRefused(RegistryError.LIMIT_REACHED, "-Xmx", () -> sim.register("b", schema(2)));
    assertEquals(1, sim.register("a", schema(1)));
    for (int i = 0; i < 2 * IdRanges.MAX_RANGES; i++) {
      sim.purge("a");
      sim.register("a", schema("next" + i));
    }
    sim.cutPower();
    assertEquals(sim.heapBytes, sim.registry.heapBytes());
    sim.heapBytes *= 10;
    for (int id : List.of(1, 100, 500)) {
      assertRefused(
          RegistryError.NOT_PERMITTED, "has been used", () -> sim.importAs(id, "b", schema(2)));
    }
  }

  @Test
  void schemasTakeTheirMemoryFromNewTopics() {
    sim.topics.shareMemoryWith(
        () -> Fixtures.START.metadataBytes() - (16 << 10) + sim.registry.heapBytes());
    sim.register("a", schema(0));
    assertInstanceOf(Result.Done.class, sim.topics.create("t", 1, List.of(), true).join());
    for (int i = 0; i < 30; i++) {
      sim.register("s" + i, schema(i));
    }
    assertInstanceOf(Result.Refused.class, sim.topics.create("t", 1, List.of(), true).join());
  }

  @Test
  void compactionDropsDeletedTextsAndKeepsWhatIdsMeant() throws IOException {
    int soft = sim.register("soft", schema("soft"));
    sim.write(writes -> writes.deleteSubject("soft", false));
    int purged = sim.register("a", schema("purged"));
    for (int i = 0; i < 70; i++) {
      sim.purge("a");
      sim.register("a", schema(i + "x".repeat(150_000)));
    }
    sim.clock.advance(10_000);
    assertTrue(sim.log().maintenance().stats().orElseThrow().bytes() < 5 << 20);
    assertEquals(schema("soft"), sim.byId(soft));
    sim.cutPower();
    assertEquals(schema("soft"), sim.byId(soft));
    assertRefused(
        RegistryError.NOT_PERMITTED,
        "has been used",
        () -> sim.importAs(purged, "b", schema("other")));
    assertEquals(schema("purged"), sim.byId(sim.importAs(purged, "b", schema("purged"))));
  }

  @ParameterizedTest
  @CsvSource({"SKIP,false", "SKIP,true", "CUT,false", "CUT,true"})
  void corruptionIsNamedAndARepairReusesNoId(RepairAction action, boolean restart)
      throws IOException {
    List.of("first", "second", "third").forEach(name -> sim.register(name, schema(name)));
    sim.register("copy", schema("second"));
    sim.cutPower();
    sim.corrupt("second");
    if (restart) {
      sim.cutPower();
    }
    String problem = "__minikafka_schemas is corrupt at offset 2";
    assertRefused(RegistryError.STORAGE_FAILED, problem, () -> sim.byId(2));
    assertRefused(RegistryError.STORAGE_FAILED, problem, () -> sim.byId(9));
    assertRefused(RegistryError.STORAGE_FAILED, problem, () -> sim.register("new", schema("new")));
    assertRefused(
        RegistryError.STORAGE_FAILED,
        problem,
        () -> sim.write(writes -> writes.reads().subjects("", "", Scope.ALL)));
    assertEquals(schema("third"), sim.byId(3));
    assertEquals(1, sim.register("first", schema("first")));
    assertEquals(Presence.UNKNOWN, sim.registry.hasId("new", 9));

    assertInstanceOf(RepairResult.Done.class, sim.log().repair(action, 2, false).join());
    assertTrue(sim.register("new", schema("new")) > 3);
    assertEquals(Presence.ABSENT, sim.registry.hasId("new", 9));
    int again = sim.register("copy", schema("second"));
    assertEquals(action == RepairAction.SKIP, again == 2);
    sim.cutPower();
    assertEquals(schema("second"), sim.byId(again));
  }

  @Test
  void aRecordOfANewerReleaseStopsOnlyTheRegistry() throws IOException {
    sim.register("a", schema(1));
    var batch =
        new BatchBuilder(64)
            .append(0, new byte[] {99, 0, 0, 0, 0, 0, 0, 0, 0}, new byte[1], List.of());
    sim.log()
        .appendHere(
            (CheckedBatch) BatchCheck.version1(Bytes.of(batch.version1())),
            Durability.FLUSHED,
            _ -> {});
    sim.cutPower();
    assertRefused(
        RegistryError.STORAGE_FAILED,
        "(unknown record type 99); a newer version wrote it",
        () -> sim.byId(1));
    assertEquals(Presence.UNKNOWN, sim.registry.hasId("a", 1));
  }

  @Test
  void aStalledWriterDelaysNoLookupAndItsQueueIsLimited() {
    sim.register("a", schema(1));
    List<Runnable> queued = new ArrayList<>();
    sim.writer = queued::add;
    var waiting =
        sim.registry.write(SubjectAccess.ALL, 4000, writes -> writes.deleteSubject("a", false));
    assertRefused(RegistryError.BUSY, "retry", () -> sim.register("b", schema(2)));
    assertEquals(schema(1), sim.byId(1));
    assertTrue(
        sim.registry
            .parse(SubjectAccess.ALL, 0, matcher -> matcher.registered("a", schema(1), false))
            .resultNow()
            .isPresent());
    sim.clock.advance(5000);
    queued.forEach(Runnable::run);
    assertRefused(RegistryError.BUSY, "retry", () -> SimRegistry.value(waiting));
  }
}
