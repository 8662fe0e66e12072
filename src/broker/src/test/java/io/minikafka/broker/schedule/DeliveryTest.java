package io.minikafka.broker.schedule;

import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.SettingChange.set;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.FaultyStores.Fault;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeats and lateness, in simulated time. The schedule "later" delivers to "jobs". */
class DeliveryTest {
  /** With this disk, a scan of {@link #LARGE_JOBS} takes four seconds. */
  private static final int READ_BYTES_PER_MS = 4_000;

  private static final int LARGE_JOBS = 4_000;
  private static final byte[] LARGE = new byte[4_000];
  private static final byte[] SMALL = new byte[1];

  private final Random random = new Random(1);
  private final SimDisk disk = new SimDisk(1);
  private final SimClock clock = new SimClock();
  private final Map<PartitionId, Long> consumed = new HashMap<>();
  private final List<Copy> copies = new ArrayList<>();
  private SimulatedBroker broker;
  private long readingMs;
  private long unpaidReadBytes;
  private final FaultyStores stores =
      new FaultyStores((_, _, _, entries) -> unpaidReadBytes += entries.blob().length());

  private record Copy(String key, long lateMs) {}

  @ParameterizedTest
  @EnumSource(names = {"OFFLINE", "FULL"})
  void aTargetPartitionThatFailsKeepsTheLimitOnRepeats(Fault fault) throws IOException {
    create(10_000, 12);
    stores.faults.put(id("jobs"), fault);
    // Later records with earlier times must not add to the repeats either.
    for (int part = 0; part < 4; part++) {
      for (int i = 0; i < 1_250; i++) {
        send("later", part + "-" + i, clock.millis() - part * 60_000L, SMALL);
      }
      run(3_000);
    }
    assertTrue(problem().contains("cannot append to jobs-0"), this::problem);

    disk.processKill();
    stores.faults.clear();
    start(10_000);
    run(5_000);

    assertEquals(5_000, keys().stream().distinct().count());
    int repeats = copies.size() - 5_000;
    assertTrue(repeats <= (fault == Fault.OFFLINE ? 0 : 1_000), repeats + " repeats");
  }

  @Test
  void anOfflinePartitionDoesNotDelayTheJobsBeforeItsFirstOne() throws IOException {
    create(10, 2);
    stores.faults.put(id("jobs"), Fault.OFFLINE);
    // Only "a" belongs to the offline partition.
    List.of("d", "a", "f").forEach(key -> send("later", key, clock.millis(), SMALL));
    run(1_000);
    assertEquals(List.of("d"), keys());

    send("later", "a", clock.millis(), null);
    run(1_000);
    assertEquals(List.of("d", "f"), keys());
  }

  @Test
  void copiesAfterARefusedJobAreNotRepeatedByAPauseOrACleanStop() throws IOException {
    create(10, 2);
    stores.faults.put(id("jobs"), Fault.FULL);
    List.of("a", "d", "f").forEach(key -> send("later", key, clock.millis(), SMALL));
    run(1_000);
    for (String target : List.of("", "jobs")) {
      var change = List.of(set("schedule.target.topic", target));
      done(broker.await(broker.topics.alter("later", change, false)));
      run(1_000);
    }
    send("later", "a", clock.millis(), null);
    run(1_000);

    broker.await(broker.schedules.stop());
    broker.close();
    start(10);
    run(1_000);
    assertEquals(List.of("d", "f"), keys());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refillsDelayNoJobOfAnySchedule(boolean shuffled) throws IOException {
    create(2 * 150, 1);
    createSchedule("other");
    long firstMs = fill(shuffled);
    for (int i = 0; i < 120; i++) {
      send("other", "other" + i, firstMs + 500L * i, SMALL);
    }
    run(firstMs + 61_000 - clock.millis());

    List<String> keys = keys();
    assertEquals(120, keys.stream().filter(key -> key.startsWith("other")).count());
    assertEquals(
        numbers(600), keys.stream().filter(key -> !key.startsWith("other")).limit(600).toList());
    long worstMs = copies.stream().mapToLong(Copy::lateMs).max().orElseThrow();
    assertTrue(worstMs <= 1_000, worstMs + " ms late");
  }

  /** With a few more than the schedules that may take full steps at once. */
  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void manySchedulesDrainTheirBacklogsTogether(int valueBytes) throws IOException {
    create(1_000, 1);
    int jobs = valueBytes == 1 ? 300 : 3;
    List<String> schedules = numbers(8).stream().map(number -> "s" + number).toList();
    schedules.forEach(this::createSchedule);
    for (String schedule : schedules) {
      numbers(jobs)
          .forEach(
              key -> send(schedule, schedule + "-" + key, clock.millis(), new byte[valueBytes]));
    }
    run(5_000);

    assertEquals(8 * jobs, copies.size());
    assertEquals(8L * jobs, keys().stream().distinct().count());
  }

  @Test
  void cancellationsAndReplacementsWinDuringARefill() throws IOException {
    create(150, 1);
    long firstMs = fill(false);
    List<String> expected = new ArrayList<>();
    run(firstMs - clock.millis());
    // Each change precedes its job by 2 to 20 seconds: in the window, in the refill, or beyond it.
    for (int i = 200; i < 600; i++) {
      int job = i;
      long dueMs = firstMs + 100L * job;
      if (i % 2 == 0) {
        expected.add("" + job);
      } else {
        clock.after(
            (dueMs - clock.millis() - random.nextInt(2_000, 20_000)) * 1_000_000,
            () -> send("later", "" + job, dueMs + 3_600_000, job % 4 == 1 ? null : SMALL));
      }
    }
    run(61_000);

    assertEquals(expected, keys().subList(200, 400));
  }

  @Test
  void aRefillThatFailsDelaysOnlyTheJobsAfterTheWindow() throws IOException {
    create(150, 1);
    long firstMs = fill(false);
    run(firstMs - clock.millis());
    stores.faults.put(id("later"), Fault.UNREADABLE);
    run(20_000);
    assertTrue(copies.size() >= 150 && copies.size() < 160, copies.size() + " copies");
    assertTrue(problem().contains("cannot be read"), this::problem);

    stores.faults.clear();
    run(10_000);
    assertEquals(numbers(250), keys().subList(0, 250));
    assertEquals("", problem());
  }

  @Test
  void aScheduleWithoutATargetSpendsLittleTimeOnRefills() throws IOException {
    create(150, 1);
    fill(false);
    var change = List.of(set("schedule.target.topic", ""));
    done(broker.await(broker.topics.alter("later", change, false)));
    run(5_000);
    numbers(500).forEach(key -> send("later", key, clock.millis(), null));
    readingMs = 0;
    run(100_000);
    assertTrue(readingMs > 4_000 && readingMs < 20_000, readingMs + " ms");

    change = List.of(set("schedule.target.topic", "jobs"));
    done(broker.await(broker.topics.alter("later", change, false)));
    run(30_000);
    assertEquals("500", keys().getFirst());
  }

  /** Sends ten jobs for each second, and returns the first due time. */
  private long fill(boolean shuffled) {
    long firstMs = clock.millis() + 10_000;
    List<String> keys = new ArrayList<>(numbers(LARGE_JOBS));
    if (shuffled) {
      Collections.shuffle(keys, random);
    }
    keys.forEach(key -> send("later", key, firstMs + 100 * Long.parseLong(key), LARGE));
    return firstMs;
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  private void start(int windowJobs) throws IOException {
    clock.forgetTimers();
    broker = new SimulatedBroker(random, disk, clock, clock::millis, windowJobs, stores::wrap);
    broker.schedules.start();
  }

  private void create(int windowJobs, int targetPartitions) throws IOException {
    start(windowJobs);
    createTopic("jobs", targetPartitions, set("retention.ms", "-1"), set("retention.bytes", "-1"));
    createSchedule("later");
  }

  private void createSchedule(String name) {
    createTopic(name, 1, set("schedule.target.topic", "jobs"));
    broker.schedules.onChanged(topic(name));
  }

  private void createTopic(String name, int partitions, SettingChange... configs) {
    List<SettingChange> all = new ArrayList<>(List.of(configs));
    all.add(set("segment.bytes", "2MiB"));
    done(broker.await(broker.topics.create(name, partitions, all, false)));
  }

  private Topic topic(String name) {
    return broker.topics.topic(name).orElseThrow();
  }

  private PartitionId id(String topic) {
    return topic(topic).partitions().getFirst().id();
  }

  private String problem() {
    return broker.schedules.status(topic("later").id()).orElseThrow().problem();
  }

  private List<String> keys() {
    return copies.stream().map(Copy::key).toList();
  }

  private void send(String schedule, String key, long dueMs, byte[] value) {
    var builder = new BatchBuilder(64).append(dueMs, key.getBytes(UTF_8), value, List.of());
    var batch = (CheckedBatch) BatchCheck.version1(Bytes.of(builder.version1()));
    var _ = topic(schedule).partitions().getFirst().appendUnchecked(batch);
  }

  /** Time passes while the broker is idle, and while it reads. */
  private void run(long ms) {
    for (long endMs = clock.millis() + ms; clock.millis() < endMs; ) {
      boolean isBusy = broker.step();
      readingMs += unpaidReadBytes / READ_BYTES_PER_MS;
      clock.advance(isBusy ? unpaidReadBytes / READ_BYTES_PER_MS : 10);
      topic("jobs").partitions().forEach(this::consume);
      unpaidReadBytes = 0;
    }
  }

  private void consume(Partition partition) {
    long end = Math.min(partition.highWatermark(), partition.snapshot().durable());
    long offset = consumed.getOrDefault(partition.id(), 0L);
    while (offset < end) {
      offset =
          RawRecord.scan(
              new Target(topic("jobs"), partition),
              offset,
              end,
              (_, copy) ->
                  copies.add(
                      new Copy(
                          UTF_8.decode(copy.key()).toString(), clock.millis() - copy.timestamp())),
              _ -> {});
    }
    consumed.put(partition.id(), offset);
  }
}
