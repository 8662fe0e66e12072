package io.minikafka.registry;

import static io.minikafka.registry.SimRegistry.schema;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.disk.AtomicFile;
import io.minikafka.log.file.LogFiles;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No ID gets a second meaning, and only a restore loses an acknowledged schema. */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Extended
class RegistrySimulationTest {
  private static final String SECOND_MEANING = "has a second meaning";

  enum Fault {
    NONE,
    CLOCK_IS_RESTORED_TOO,
    RESTORE_IS_NOT_MARKED
  }

  @Test
  @Scaled
  void idsKeepTheirMeaning() throws IOException {
    for (int seed = 0; seed < Scale.of(20, 2000); seed++) {
      new World(seed, Fault.NONE).run();
    }
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void theChecksFindAFault(Fault fault) {
    var found =
        assertThrows(
            AssertionError.class,
            () -> {
              for (int seed = 0; seed < 50; seed++) {
                new World(seed, fault).run();
              }
            });
    assertTrue(found.toString().contains(SECOND_MEANING), found::toString);
  }

  private record Copy(
      Map<Path, byte[]> files, Map<String, Integer> subjects, long timeMs, boolean hasLog) {}

  private static final class World {
    private final int seed;
    private final Fault fault;
    private final Random random;
    private final SimRegistry sim;
    private final List<Copy> copies = new ArrayList<>();

    /** What a client that never restarts has cached. */
    private final Map<Integer, Schema> cached = new HashMap<>();

    private final TreeMap<String, Integer> subjects = new TreeMap<>();
    private int count;

    World(int seed, Fault fault) throws IOException {
      this.seed = seed;
      this.fault = fault;
      random = new Random(seed);
      sim = new SimRegistry(new SimDisk(seed));
      // Small enough that deleted IDs are forgotten.
      sim.heapBytes = 6000;
    }

    void run() throws IOException {
      copy();
      for (int step = 0; step < 60; step++) {
        sim.clock.setWall(sim.clock.millis() + 1 + random.nextInt(200));
        switch (random.nextInt(10)) {
          case 0 -> copy();
          case 1 -> restore(copies.get(random.nextInt(copies.size())));
          case 2 -> crash();
          case 3, 4, 5 -> purgeAndTryToReuse();
          default -> register();
        }
        subjects.values().forEach(this::check);
      }
    }

    private void check(int id) {
      assertEquals(
          cached.get(id),
          assertDoesNotThrow(
              () -> sim.byId(id), () -> "seed %d: ID %d was lost".formatted(seed, id)));
    }

    private void register() {
      for (int i = random.nextInt(4); i >= 0 && subjects.size() < 8; i--) {
        String subject = "s" + ++count;
        Schema schema = schema(random.nextInt(4) == 0 ? random.nextInt(count) : count);
        int id = sim.register(subject, schema);
        assertEquals(
            cached.computeIfAbsent(id, _ -> schema),
            schema,
            "seed %d: ID %d %s".formatted(seed, id, SECOND_MEANING));
        subjects.put(subject, id);
      }
    }

    private void purgeAndTryToReuse() {
      Map.Entry<String, Integer> first = subjects.pollFirstEntry();
      if (first != null) {
        sim.purge(first.getKey());
        var refused =
            assertThrows(
                RegistryException.class,
                () -> sim.importAs(first.getValue(), "imported", schema("other")));
        assertEquals(RegistryError.NOT_PERMITTED, refused.error());
      }
    }

    private void crash() throws IOException {
      sim.disk.stopBefore(sim.disk.operations() + random.nextInt(12));
      try {
        register();
      } catch (PowerOff | RuntimeException e) {
        assertTrue(sim.disk.isOff(), e::toString);
      }
      if (random.nextBoolean()) {
        sim.disk.powerLoss();
      } else {
        sim.disk.processKill();
      }
      sim.start();
    }

    private void copy() throws IOException {
      Map<Path, byte[]> files = new TreeMap<>();
      for (Path file : sim.disk.filesEnding("")) {
        if (!file.equals(LogFiles.reserve(SimRegistry.DATA))) {
          files.put(file, sim.disk.bytes(file));
        }
      }
      copies.add(new Copy(files, Map.copyOf(subjects), sim.clock.millis(), sim.registry.isUsed()));
    }

    /** Only a copy without the log needs the flag. The others stand for volume snapshots. */
    private void restore(Copy copy) throws IOException {
      Map<Path, byte[]> files = new TreeMap<>(copy.files);
      if (!copy.hasLog && fault != Fault.RESTORE_IS_NOT_MARKED) {
        files.put(LogFiles.restored(SimRegistry.DATA), new byte[0]);
      }
      sim.disk = new SimDisk(random.nextLong());
      for (Map.Entry<Path, byte[]> file : files.entrySet()) {
        sim.disk.createDirectories(file.getKey().getParent());
        AtomicFile.replace(sim.disk, file.getKey(), ByteBuffer.wrap(file.getValue()));
      }
      subjects.clear();
      subjects.putAll(copy.subjects);
      if (fault == Fault.CLOCK_IS_RESTORED_TOO) {
        sim.clock.setWall(copy.timeMs);
      }
      sim.start();
    }
  }
}
