package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Measurement;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a schedule with many jobs of 200 bytes in a 256 MiB cgroup, with Kafka's Java client.
 *
 * <p>{@code schedule.jobs} is the number of jobs, and {@code schedule.fill-ms} the time that is
 * allowed for sending them.
 */
@Measurement
@EnabledIfSystemProperty(
    named = "schedule.jobs",
    matches = "\\d+",
    disabledReason = "a measurement that needs root; enable with -Dschedule.jobs=1000000")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ScheduleRateIT {
  private static final String VALUE = "x".repeat(200);
  private static final int NEAR_JOBS = 2_000;
  private static final int JOBS_PER_SECOND = 300;
  private static final Poll PATIENT = new Poll(600, 1);

  private final int jobs = Integer.getInteger("schedule.jobs", 0);

  @TempDir Path data;
  private BrokerProcess broker;

  /**
   * While the jobs wait, this measures a restart and the lateness of other jobs. While they drain,
   * it measures their rate and the latency of another topic.
   */
  @Test
  void backlog() throws Exception {
    try (var cgroup = new MemoryCgroup(256 << 20)) {
      broker = BrokerProcess.startBy(cgroup.prefix(), data);
      try {
        createTopics();
        measureDrain("alone");
        try (var admin = Admin.create(config())) {
          admin.deleteTopics(List.of("later", "jobs", "steady")).all().get();
        }
        createTopics();
        restart("without jobs");
        long distantMs = System.currentTimeMillis() + Duration.ofDays(30).toMillis();
        fill("distant", i -> distantMs + i);
        restart("with jobs");
        measureLateness();
        measureDrain("beside the distant jobs");
        System.out.println("anonymous MiB: " + (cgroup.anonymousBytes() >> 20));
        assertEquals(143, broker.terminate(), broker.output());
      } finally {
        broker.close();
      }
    }
  }

  /**
   * The jobs fall due at a steady rate, and this measures their lateness for {@code
   * schedule.seconds}. They are in the order of their due times, which gives a refill the least
   * time. With {@code schedule.shuffled}, each delivery needs its own read instead.
   */
  @Test
  void steady() throws Exception {
    int seconds = Integer.getInteger("schedule.seconds", 300);
    assertTrue(jobs >= seconds * JOBS_PER_SECOND, "too few jobs for this duration");
    try (var cgroup = new MemoryCgroup(256 << 20)) {
      broker = BrokerProcess.startBy(cgroup.prefix(), data);
      try {
        createTopics();
        long firstMs =
            System.currentTimeMillis() + Long.getLong("schedule.fill-ms", 10_000 + jobs / 40);
        // A prime above any number of jobs, so that the product visits each rank once.
        long stride = Boolean.getBoolean("schedule.shuffled") ? 2_654_435_761L : 1;
        fill("job", i -> firstMs + i * stride % jobs * 1000 / JOBS_PER_SECOND);
        printTimeLeft(firstMs);

        var listings = CompletableFuture.supplyAsync(() -> listJobs(firstMs, seconds));
        List<Arrival> arrivals = receive(firstMs + seconds * 1000L, seconds * JOBS_PER_SECOND);
        print("lateness", arrivals.stream().map(Arrival::lateMs).toList());
        for (Listing listing : listings.get()) {
          print(
              "'schedule jobs' took %d ms; lateness meanwhile"
                  .formatted(listing.toMs - listing.fromMs),
              arrivals.stream().filter(listing::overlaps).map(Arrival::lateMs).toList());
        }
        System.out.println("anonymous MiB: " + (cgroup.anonymousBytes() >> 20));
        restartOnce("which scans the schedule once");
        assertEquals(143, broker.terminate(), broker.output());
        listings.get().forEach(one -> assertEquals(0, one.result.exitCode(), one.result.err()));
      } finally {
        broker.close();
      }
    }
  }

  private record Arrival(long dueMs, long atMs) {
    long lateMs() {
      return atMs - dueMs;
    }
  }

  private record Listing(long fromMs, long toMs, Launcher.Result result) {
    boolean overlaps(Arrival job) {
      return job.dueMs <= toMs && job.atMs >= fromMs;
    }
  }

  /** Runs the command after each quarter of the time but the last. It is outside the cgroup. */
  private List<Listing> listJobs(long firstMs, int seconds) {
    List<Listing> listings = new ArrayList<>();
    try {
      for (int quarter = 1; quarter <= 3; quarter++) {
        Thread.sleep(Math.max(0, firstMs + 250L * quarter * seconds - System.currentTimeMillis()));
        long fromMs = System.currentTimeMillis();
        var result =
            Launcher.run("schedule", "jobs", "later", "--admin=127.0.0.1:" + broker.httpPort());
        listings.add(new Listing(fromMs, System.currentTimeMillis(), result));
      }
    } catch (IOException | InterruptedException e) {
      throw new CompletionException(e);
    }
    return listings;
  }

  /** The jobs that are due before a time. */
  private List<Arrival> receive(long beforeMs, int count) throws Exception {
    Map<String, Arrival> arrivals = new HashMap<>();
    try (var consumer = consumerFrom(0)) {
      new Poll((beforeMs - System.currentTimeMillis()) / 1000 + 300, 1)
          .until(
              arrivals::size,
              () -> {
                for (var job : consumer.poll(Duration.ofMillis(100))) {
                  var arrival = new Arrival(job.timestamp(), System.currentTimeMillis());
                  assertTrue(arrival.lateMs() >= 0, "no job is early");
                  if (arrival.dueMs < beforeMs) {
                    assertNull(arrivals.put(job.key(), arrival), "each job arrives once");
                  }
                }
                return arrivals.size() >= count;
              });
    }
    return List.copyOf(arrivals.values());
  }

  private static void printTimeLeft(long dueMs) {
    long leftMs = dueMs - System.currentTimeMillis();
    assertTrue(leftMs > 0, "raise schedule.fill-ms by more than " + -leftMs);
    System.out.printf("filled %d ms before the due time%n", leftMs);
  }

  private Map<String, Object> config() {
    return Map.of("bootstrap.servers", "127.0.0.1:" + broker.port());
  }

  private KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer());
  }

  private KafkaConsumer<String, String> consumerFrom(long offset) {
    var consumer =
        new KafkaConsumer<>(config(), new StringDeserializer(), new StringDeserializer());
    var target = new TopicPartition("jobs", 0);
    consumer.assign(List.of(target));
    consumer.seek(target, offset);
    return consumer;
  }

  private void createTopics() throws Exception {
    try (var admin = Admin.create(config())) {
      var schedule =
          new NewTopic("later", 1, (short) 1).configs(Map.of("schedule.target.topic", "jobs"));
      var target = new NewTopic("jobs", 1, (short) 1);
      admin
          .createTopics(List.of(schedule, target, new NewTopic("steady", 1, (short) 1)))
          .all()
          .get();
    }
  }

  private void fill(String prefix, IntToLongFunction dueMs) throws Exception {
    try (var producer = producer();
        var admin = Admin.create(config())) {
      long before = endOfSchedule(admin);
      for (int i = 0; i < jobs; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>("later", null, dueMs.applyAsLong(i), prefix + i, VALUE));
      }
      producer.flush();
      assertEquals(before + jobs, endOfSchedule(admin));
    }
  }

  private static long endOfSchedule(Admin admin) throws Exception {
    var schedule = new TopicPartition("later", 0);
    var result = admin.listOffsets(Map.of(schedule, OffsetSpec.latest()));
    return result.partitionResult(schedule).get().offset();
  }

  private void restart(String name) throws Exception {
    for (int i = 1; i <= 3; i++) {
      restartOnce(i + " " + name);
    }
  }

  /** The restart follows SIGKILL, and ends when a job that is due has arrived. */
  private void restartOnce(String name) throws Exception {
    broker.kill();
    long startNanos = System.nanoTime();
    broker = broker.restart(data);
    double readyS = secondsSince(startNanos);
    try (var producer = producer();
        var consumer = consumerFrom(0)) {
      producer.send(new ProducerRecord<>("later", name, VALUE)).get();
      Set<String> keys = new HashSet<>();
      PATIENT.until(
          () -> name,
          () -> {
            consumer.poll(Duration.ofMillis(20)).forEach(job -> keys.add(job.key()));
            return keys.contains(name);
          });
    }
    System.out.printf(
        "restart %s: ready after %.1f s, first job after %.1f s%n",
        name, readyS, secondsSince(startNanos));
  }

  /** A hundred jobs a second, each due two seconds after it is sent. */
  private void measureLateness() throws Exception {
    List<Long> lateMs = new ArrayList<>();
    try (var producer = producer();
        var consumer = consumerFrom(0)) {
      var sending =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < NEAR_JOBS; i++) {
              long dueMs = System.currentTimeMillis() + 2_000;
              var _ = producer.send(new ProducerRecord<>("later", null, dueMs, "near" + i, VALUE));
              LockSupport.parkNanos(10_000_000);
            }
          });
      PATIENT.until(
          lateMs::size,
          () -> {
            for (var job : consumer.poll(Duration.ofMillis(20))) {
              if (job.key().startsWith("near")) {
                lateMs.add(System.currentTimeMillis() - job.timestamp());
              }
            }
            return lateMs.size() >= NEAR_JOBS;
          });
      sending.join();
    }
    print("lateness", lateMs);
  }

  private void measureDrain(String name) throws Exception {
    long dueMs = System.currentTimeMillis() + Long.getLong("schedule.fill-ms", 15_000);
    fill("due", _ -> dueMs);
    printTimeLeft(dueMs);
    List<Long> latencyMs = new ArrayList<>();
    try (var steady = producer()) {
      var record = new ProducerRecord<String, String>("steady", VALUE);
      while (System.currentTimeMillis() < dueMs) {
        steady.send(record).get();
      }
      var drained = CompletableFuture.runAsync(this::receiveDueJobs);
      while (!drained.isDone()) {
        long startNanos = System.nanoTime();
        steady.send(record).get();
        latencyMs.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
      }
      drained.join();
    }
    double seconds = (System.currentTimeMillis() - dueMs) / 1e3;
    System.out.printf("drain %s: %.1f s, %.0f jobs/s%n", name, seconds, jobs / seconds);
    print("another topic's acknowledgements", latencyMs);
  }

  private void receiveDueJobs() {
    var received = new BitSet();
    try (var consumer = consumerFrom(0)) {
      while (received.length() < jobs) {
        for (var job : consumer.poll(Duration.ofMillis(100))) {
          if (job.key().startsWith("due")) {
            int number = Integer.parseInt(job.key().substring("due".length()));
            assertEquals(received.length(), number, "the jobs arrive once and in order");
            received.set(number);
          }
        }
      }
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void print(String name, List<Long> ms) {
    if (ms.isEmpty()) {
      System.out.println(name + ": no samples");
      return;
    }
    List<Long> sorted = ms.stream().sorted().toList();
    System.out.printf(
        "%s: %d samples, min %d, p50 %d, p99 %d, max %d ms%n",
        name,
        sorted.size(),
        sorted.getFirst(),
        sorted.get(sorted.size() / 2),
        sorted.get(sorted.size() * 99 / 100),
        sorted.getLast());
  }
}
