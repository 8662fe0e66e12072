package io.minikafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.directory.FormatVersion;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Groups start, work, are reset, declared and deleted in a random order, amid crashes and
 * retention. A model remembers every job that each name has finished, and checks each start.
 */
@Scaled
class StartSimulationTest {
  private static final int SEEDS = Integer.getInteger("seeds", Scale.of(20, 500));
  private static final List<String> NAMES = List.of("a", "b", "c", "d");

  @Test
  void newGroupNeitherRepeatsAHistoryNorSkipsOpenWork() {
    simulate(_ -> {});
  }

  @Test
  void usedTopicThatACrashLosesIsFound() {
    assertFound(driver -> driver.loses = GroupRecord.UsedTopic.class::isInstance);
  }

  @Test
  void deletionThatStoresNothingIsFound() {
    assertFound(driver -> {
      driver.format = FormatVersion.QUEUES - 1;
      driver.restart();
    });
  }

  private static void assertFound(Consumer<StartDriver> fault) {
    String message = assertThrows(AssertionError.class, () -> simulate(fault)).getMessage();
    assertTrue(String.valueOf(message).contains("start of"), message);
  }

  private static void simulate(Consumer<StartDriver> fault) {
    long first = Long.getLong("seed", 0);
    for (long seed = first; seed < first + SEEDS; seed++) {
      var world = new World(seed);
      fault.accept(world.driver);
      for (int step = 0; step < 400; step++) {
        world.step();
      }
    }
  }

  /** The jobs that a group has finished, or was told to skip, in each partition. */
  private static final class Model {
    final List<BitSet> finished = List.of(new BitSet(), new BitSet());
    boolean deleted;
    long usedMs;

    long unfinished(int partition) {
      return finished.get(partition).nextClearBit(0);
    }

    boolean hasHistory(long logStart) {
      return finished.stream().anyMatch(jobs -> jobs.length() > logStart);
    }
  }

  private static final class World {
    final StartDriver driver = new StartDriver(100, 1 << 20);
    private final Map<String, Model> models = new HashMap<>();
    private final Random random;
    private final long seed;
    private long readerOffset = -1;

    World(long seed) {
      this.seed = seed;
      this.random = new Random(seed);
    }

    void step() {
      String name = NAMES.get(random.nextInt(NAMES.size()));
      boolean exists = models.containsKey(name) && !models.get(name).deleted;
      switch (random.nextInt(21)) {
        case 0, 1, 2 -> driver.logEnd += random.nextInt(6);
        case 3 -> driver.logStart = random.nextLong(driver.logStart, driver.logEnd + 1);
        case 4 -> driver.restart();
        case 5 -> driver.nowMs += random.nextInt(4) == 0 ? StartDriver.RETENTION_MS : 1;
        case 6, 7, 8 -> delete(name, exists);
        case 9 -> reset(name);
        case 10, 11 -> declare(name, exists);
        case 12 -> replaceTopic();
        case 13 -> read();
        default -> work(name, exists);
      }
    }

    private void delete(String name, boolean exists) {
      if (exists) {
        driver.delete(name);
        models.get(name).deleted = true;
      }
    }

    /** A consumer group moves or is deleted, which must not change where a queue starts. */
    private void read() {
      if (readerOffset >= 0 && random.nextBoolean()) {
        driver.delete("reader");
        readerOffset = -1;
      } else {
        readerOffset = random.nextLong(driver.logStart, driver.logEnd + 1);
        driver.reset("reader", readerOffset);
      }
    }

    private void replaceTopic() {
      if (random.nextInt(5) == 0) {
        driver.replaceTopic(new UUID(1, random.nextLong()));
        models.clear();
        readerOffset = -1;
      }
    }

    /** Only forward, because a group that is sent back has asked to repeat its jobs. */
    private void reset(String name) {
      if (driver.offsets(name).equals(List.of(driver.logEnd, driver.logEnd))) {
        return;
      }
      driver.resetQueue(name, driver.logEnd);
      started(name, List.of(driver.logEnd, driver.logEnd));
    }

    private void declare(String name, boolean exists) {
      List<Long> before = driver.offsets(name);
      boolean hasRun = models.containsKey(name) && models.get(name).hasHistory(driver.logStart);
      driver.declare(name, new OffsetReset.Earliest());
      List<Long> expected = exists || hasRun ? before : List.of(driver.logStart, driver.logStart);
      assertEquals(expected, driver.offsets(name), about(name));
      if (!exists && !hasRun) {
        started(name, expected);
      }
    }

    private void work(String name, boolean exists) {
      boolean http = random.nextBoolean();
      int partition = random.nextInt(2);
      boolean isUsed =
          readerOffset > driver.logStart
              || models.values().stream().anyMatch(one -> one.hasHistory(driver.logStart));
      List<Long> safe = List.of(safeStart(name, 0), safeStart(name, 1));
      BitSet accepted = new BitSet();
      Predicate<Long> accepts =
          offset -> {
            accepted.set(offset.intValue(), random.nextInt(4) > 0 || offset % 3 > 0);
            return accepted.get(offset.intValue());
          };
      var refused = driver.work(name, http, partition, 3, accepts);
      assertEquals(http && !exists && isUsed, refused != null, about(name));
      if (refused != null) {
        assertEquals(List.of(), driver.offsets(name));
        return;
      }
      if (!exists) {
        assertEquals(safe.get(1 - partition), driver.offsets(name).get(1 - partition), about(name));
        started(name, safe);
      }
      Model model = models.get(name);
      BitSet finished = model.finished.get(partition);
      assertTrue(!finished.intersects(accepted), about(name) + " repeats a job");
      finished.or(accepted);
      long offset = driver.offsets(name).get(partition);
      finished.set(0, (int) Math.min(offset, driver.logStart));
      assertEquals(model.unfinished(partition), offset, about(name));
      model.usedMs = driver.nowMs;
    }

    private long safeStart(String name, int partition) {
      Predicate<Model> hasWork =
          one -> !one.deleted && driver.nowMs - one.usedMs < StartDriver.RETENTION_MS;
      long furthest = unfinished(_ -> true, partition).max(Long::compare).orElse(0L);
      long start =
          models.containsKey(name)
              ? models.get(name).unfinished(partition)
              : unfinished(hasWork, partition).min(Long::compare).orElse(furthest);
      return Math.max(driver.logStart, start);
    }

    private Stream<Long> unfinished(Predicate<Model> which, int partition) {
      return models.values().stream().filter(which).map(one -> one.unfinished(partition));
    }

    private void started(String name, List<Long> offsets) {
      var model = new Model();
      model.usedMs = driver.nowMs;
      for (int partition = 0; partition < offsets.size(); partition++) {
        model.finished.get(partition).set(0, offsets.get(partition).intValue());
      }
      models.put(name, model);
    }

    private String about(String name) {
      return "seed %d: start of %s".formatted(seed, name);
    }
  }
}
