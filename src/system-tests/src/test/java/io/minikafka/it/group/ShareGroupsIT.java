package io.minikafka.it.group;

import static io.minikafka.suite.Poll.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.smallpod.MemoryCgroup;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Share groups on the packaged broker. */
@Timeout(600)
class ShareGroupsIT {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
  private static final int DELIVERY_LIMIT = 5;

  @TempDir Path dir;

  @Test
  void commandsAndMetricsShowRecordsInFlight() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "jobs");
      rig.produce("jobs", 0, 3);
      rig.ok("group", "reset", "g", "--topic", "jobs", "--to-earliest", "--yes");
      try (var worker =
          ShareWorker.open(rig.broker().port(), "g", Map.of("fetch.max.wait.ms", 20))) {
        assertEquals(3, worker.poll(Duration.ofSeconds(60)).count());
        assertLinesMatch(
            List.of("GROUP .* OWNER +IN-FLIGHT", "g +jobs +0 +0 +3 +3 .* 3"),
            rig.ok("lag").lines().toList());
        String json = rig.ok("group", "describe", "g", "--output", "json").replace(" ", "");
        assertTrue(json.contains("\"totalInFlightRecords\":3,\"kind\":\"share\""), json);
        assertTrue(json.contains("\"inFlightRecords\":3"), json);
        await(() -> rig.broker().body("/q/metrics").contains("in_flight_records{group=\"g\"} 3.0"));
      }
    }
  }

  @Test
  @Chaos
  void noRecordIsLostOrReturnsThrough20Sigkills() throws Exception {
    List<Process> workers = new ArrayList<>();
    var producing = new AtomicBoolean(true);
    int records;
    try (var rig = new CommandLineRig(dir);
        var admin = admin(rig.broker());
        var thread = Executors.newSingleThreadExecutor()) {
      int port = rig.broker().port();
      rig.ok("topic", "create", "jobs");
      admin.alterShareGroupOffsets("g", Map.of(JOBS, 0L)).all().get();
      DeadLettersIT.configure(rig);
      DeadLettersIT.createDeadLetterTopic(rig);
      rig.ok("group", "alter", "g", "--config", "share.retry.backoff.ms=50");
      var produced = thread.submit(() -> produceWhile(producing, port));
      try {
        for (int i = 0; i < 3; i++) {
          workers.add(startWorker(port, i));
        }
        var random = new Random(1);
        for (int kill = 0; kill < Integer.getInteger("kills", 20); kill++) {
          awaitOutput(workers.size(), 2_000 + random.nextInt(10_000));
          workers.get(kill).destroyForcibly().waitFor();
          workers.add(startWorker(port, workers.size()));
          awaitOutput(workers.size(), 2_000 + random.nextInt(10_000));
          rig.broker().kill();
          rig.startAgain();
        }
        producing.set(false);
        records = produced.get();
        await(() -> startOffset(admin, "g") == records);
        checkDeadLetters(rig, records);
      } finally {
        producing.set(false);
        for (Process worker : workers) {
          worker.destroyForcibly().waitFor();
        }
      }
    }
    checkHistory(workers.size(), records);
  }

  private static void checkDeadLetters(CommandLineRig rig, int records) throws Exception {
    String json = rig.ok("group", "dead-letters", "g", "--max", "1000000", "--output", "json");
    Set<Integer> offsets =
        Pattern.compile("\"sourceOffset\":(\\d+)")
            .matcher(json)
            .results()
            .map(match -> Integer.valueOf(match.group(1)))
            .collect(Collectors.toSet());
    for (int offset = 0; offset < records; offset++) {
      boolean fails = ShareWorker.isRejected(offset) || ShareWorker.alwaysFails(offset);
      assertTrue(!fails || offsets.contains(offset), offset + " has no dead letter");
    }
  }

  /** The delivery counts of a record put its deliveries in order, across all processes. */
  private void checkHistory(int workers, int records) throws IOException {
    Map<Integer, Integer> lastDelivery = new HashMap<>();
    Map<Integer, Integer> confirmedAt = new HashMap<>();
    Set<String> deliveries = new HashSet<>();
    for (int i = 0; i < workers; i++) {
      for (String line : Files.readAllLines(output(i))) {
        if (!line.matches("(got|done) \\d+ \\d+ \\.")) {
          continue;
        }
        String[] words = line.split(" ", -1);
        int offset = Integer.parseInt(words[1]);
        int count = Integer.parseInt(words[2]);
        if (words[0].equals("got")) {
          assertTrue(deliveries.add(line), () -> "a delivery count was used twice: " + line);
          lastDelivery.merge(offset, count, Math::max);
        } else {
          confirmedAt.merge(offset, count, Math::min);
        }
      }
    }
    int exhausted = 0;
    for (int offset = 0; offset < records; offset++) {
      Integer last = lastDelivery.get(offset);
      assertTrue(
          last != null && last <= DELIVERY_LIMIT, offset + " was delivered " + last + " times");
      assertEquals(confirmedAt.getOrDefault(offset, last), last, offset + " returned");
      if (ShareWorker.alwaysFails(offset)) {
        // A kill can swallow a delivery that was already counted.
        assertTrue(last >= DELIVERY_LIMIT - 2, offset + " was dropped early");
        exhausted++;
      }
    }
    System.out.printf(
        "%d records, %d deliveries: %d confirmed, %d out of attempts%n",
        records, deliveries.size(), confirmedAt.size(), exhausted);
  }

  @Test
  @Chaos
  void hundredGroupsRunIn256MiB() throws Exception {
    int records = 20_000;
    try (var cgroup = cgroupOrSkip();
        var broker = BrokerProcess.startBy(cgroup.prefix(), dir.resolve("data"));
        var admin = admin(broker);
        var threads = Executors.newCachedThreadPool()) {
      admin.createTopics(List.of(new NewTopic("jobs", 10, (short) 1))).all().get();
      Map<TopicPartition, Long> starts = new HashMap<>();
      IntStream.range(0, 10).forEach(p -> starts.put(new TopicPartition("jobs", p), 0L));
      List<Callable<Integer>> groups = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        String group = "g" + i;
        admin.alterShareGroupOffsets(group, starts).all().get();
        groups.add(() -> consume(broker.port(), group, records));
      }
      var running = groups.stream().map(threads::submit).toList();
      await(() -> broker.body("/q/metrics").contains("minikafka_group_members 100.0"));
      try (var producer = producer(broker.port())) {
        for (int i = 0; i < records; i++) {
          var _ = producer.send(new ProducerRecord<>("jobs", i % 10, null, "x".repeat(200)));
        }
      }
      for (var group : running) {
        assertEquals(records, group.get());
      }
      System.out.println(
          Files.readAllLines(Path.of("/proc/" + broker.pid() + "/status")).stream()
              .filter(line -> line.startsWith("VmHWM") || line.startsWith("RssAnon"))
              .toList());
      assertEquals(143, broker.terminate(), broker.output());
      assertFalse(broker.output().contains("ERROR"), broker.output());
    }
  }

  /** Returns the number of first deliveries. */
  private static int consume(int port, String group, int records) {
    int received = 0;
    long deadlineNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    try (var worker = ShareWorker.open(port, group, Map.of())) {
      while (received < records && System.nanoTime() < deadlineNanos) {
        for (var record : worker.poll(Duration.ofSeconds(1))) {
          received += record.deliveryCount().orElseThrow() == 1 ? 1 : 0;
        }
      }
    }
    return received;
  }

  private static MemoryCgroup cgroupOrSkip() {
    try {
      return new MemoryCgroup(256 << 20);
    } catch (IOException e) {
      return Assumptions.abort(e.getMessage());
    }
  }

  private static int produceWhile(AtomicBoolean producing, int port) throws Exception {
    int count = 0;
    try (var producer = producer(port)) {
      while (producing.get()) {
        var sent =
            IntStream.range(0, 50)
                .mapToObj(_ -> producer.send(new ProducerRecord<>("jobs", "job")))
                .toList();
        for (var result : sent) {
          result.get();
          count++;
        }
      }
    }
    return count;
  }

  private Process startWorker(int port, int number) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx64m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            ShareWorker.class.getName(),
            "" + port)
        .redirectOutput(output(number).toFile())
        .redirectError(dir.resolve("worker-" + number + ".err").toFile())
        .start();
  }

  private Path output(int worker) {
    return dir.resolve("worker-" + worker + ".out");
  }

  private void awaitOutput(int workers, int moreBytes) throws Exception {
    Callable<Long> bytes =
        () -> IntStream.range(0, workers).mapToLong(i -> output(i).toFile().length()).sum();
    long target = bytes.call() + moreBytes;
    await(() -> bytes.call() >= target);
  }

  private static long startOffset(Admin admin, String group) throws Exception {
    var offsets = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
    return offsets.all().get().get(group).get(JOBS).startOffset();
  }

  private static Admin admin(BrokerProcess broker) {
    return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + broker.port()));
  }

  private static KafkaProducer<String, String> producer(int port) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", "127.0.0.1:" + port, "reconnect.backoff.max.ms", "100"),
        new StringSerializer(),
        new StringSerializer());
  }
}
