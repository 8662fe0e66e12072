package io.minikafka.it.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of docs/operate/convert.md and docs/recover/bucket-cluster.md, on MinIO. */
@Chaos
class ConversionIT {
  private static final String URL = S3Server.url("events");
  private static final String RESTORE = "-Dminikafka.bucket.restore=true";
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir Path root;
  private S3Server server;
  private BucketProxy proxy;
  private ConditionalBucket bucket;
  private String launcher = Launcher.path().toString();
  private final List<Broker> brokers = new ArrayList<>();
  private final List<String> acknowledged = new ArrayList<>();

  @BeforeEach
  void startMinio() throws Exception {
    server = Minio.start(root.resolve("minio"));
    proxy = new BucketProxy(server);
    bucket = server.open("events");
  }

  @AfterEach
  void stopAll() throws Exception {
    for (Broker broker : brokers) {
      broker.kill();
      System.out.println("== " + broker.log.getFileName() + "\n" + Files.readString(broker.log));
    }
    if (server != null) {
      bucket.close();
      proxy.close();
      server.close();
    }
  }

  @Test
  void aSingleBrokerConvertsToAClusterAndBackAndAgain() throws Exception {
    Broker single = new Broker("disk", "--bucket", "--segment-bytes=65536").serves();
    single.produce(300);
    await(() -> !keys("data/").isEmpty());
    new Broker("a", "--cluster").refuses("belongs to a single broker");
    new Broker("a", "--cluster", RESTORE).refuses("is running or did not stop cleanly");
    single.produce(5).stop();
    List<String> history = keys("data/");

    List<Broker> both =
        List.of(new Broker("a", "--cluster", RESTORE), new Broker("b", "--cluster", RESTORE));
    Broker leader = leaderOf(both);
    Broker standby = both.get(1 - both.indexOf(leader)).prints(" stands by: ");
    standby.produce(5).hasAllRecords();
    assertEquals(history, keys("data/"));
    new Broker("disk", "--bucket").refuses("belongs to a cluster");
    new Broker("new", "--bucket").refuses("belongs to a cluster");
    new Broker("c", "--cluster", "-Dminikafka.cluster-id=other").refuses("belongs to the cluster");

    leader.produce(5);
    standby.signal("STOP");
    leader.kill();
    new Broker("new", "--bucket", RESTORE).refuses("may lack acknowledged records");
    new Broker("c", "--cluster", RESTORE).serves().hasAllRecords().produce(5).stop();
    single =
        new Broker("new", "--bucket", RESTORE).serves().prints("has lost nothing").hasAllRecords();
    assertEquals(List.of("cluster/state"), keys("cluster/"));
    standby.signal("CONT");
    standby.refuses("");
    new Broker("c", "--cluster", RESTORE).refuses("is running or did not stop cleanly");
    new Broker("disk", "--bucket").refuses("has newer data");

    single.produce(5).stop();
    assertContains("Restored", run(0, "backup", "restore", "--bucket", URL, "--cluster", URL));
    new Broker("d", "--cluster").serves().hasAllRecords();
    assertTrue(keys("data/").containsAll(history));
  }

  @Test
  void anEarlierPointReplacesALogThatHasLostObjects() throws Exception {
    Broker first = new Broker("a", "--cluster").serves().produce(5);
    first.stop();
    String at = Instant.now().plusSeconds(1).toString();
    await(() -> Instant.now().isAfter(Instant.parse(at)));
    Broker second = new Broker("a", "--cluster").serves().produce(5);
    String[] restore = {
      "backup", "restore", "--bucket", URL, "--cluster", URL, "--at", at, "--accept-loss"
    };
    assertContains("is running on the cluster", run(1, restore));
    second.signal("STOP");
    for (String key : keys("cluster/1/entries/")) {
      bucket.delete(key);
    }
    Broker stuck = new Broker("b", "--cluster").prints("cluster/1/entries/");
    stuck.kill();
    assertContains("add --accept-loss", run(1, Arrays.copyOf(restore, restore.length - 1)));
    run(0, restore);
    assertEquals(List.of(), keys("cluster/1/"));
    acknowledged.subList(5, 10).clear();
    second.signal("CONT");
    assertEquals(1, second.exitCode());
    new Broker("b", "--cluster").serves().produce(5).hasAllRecords();
  }

  @Test
  void anArchiveIsRestoredIntoAnUnusedPrefix() throws Exception {
    Broker first = new Broker("a", "--cluster").serves().produce(5);
    String archive = root.resolve("archive").toString();
    run(0, "backup", "create", archive, first.admin());
    assertContains("is in use", run(1, "backup", "restore", archive, "--cluster", URL));
    first.kill();
    for (String key : keys("")) {
      bucket.delete(key);
    }
    run(0, "backup", "restore", archive, "--cluster", URL);
    new Broker("b", "--cluster").serves().hasAllRecords();
  }

  @Test
  void brokersWaitOutAnOutageAndReportIt() throws Exception {
    proxy.stop();
    Broker leader = new Broker("a", "--cluster").prints("waiting for the bucket");
    proxy.resume();
    leader.serves().produce(5);
    Broker standby = new Broker("b", "--cluster").prints(" stands by: ");
    await(() -> run(0, "cluster", "status", leader.admin()).contains("healthy"));
    assertContains("has no storage nodes", run(1, "cluster", "decommission", "s4", leader.admin()));

    assertContains("127.0.0.1:" + leader.httpPort, standby.get("/ui/broker").body());
    String metrics = leader.get("/q/metrics").body();
    assertContains("minikafka_cluster_standbys{cluster_id=\"minikafka\"} 1", metrics);
    assertContains(
        "minikafka_cluster_storage_nodes{cluster_id=\"minikafka\",state=\"missing\"} NaN", metrics);
    assertContains("minikafka_cluster_clock_skew_seconds{cluster_id=\"minikafka\"} 0.", metrics);

    proxy.stall();
    for (Broker broker : List.of(leader, standby)) {
      await(() -> broker.health("ready") == 503);
      assertEquals(200, broker.health("live"));
      assertContains(
          "the bucket cannot be used", run(1, "cluster", "status", "--check", broker.admin()));
    }
    proxy.resume();
    await(() -> leader.health("ready") == 200 && standby.health("ready") == 200);
    leader.produce(5);
    bucket.delete("cluster/state");
    await(() -> !keys("cluster/state").isEmpty());
    leader.stop();
    standby.serves().produce(5).hasAllRecords();
    proxy.stall();
    standby.stop();
  }

  @Test
  void aDeletedLogIsNotTakenForANewCluster() throws Exception {
    new Broker("a", "--cluster").serves().produce(5).stop();
    for (String key : keys("cluster/1/")) {
      bucket.delete(key);
    }
    Broker next = new Broker("a", "--cluster");
    await(() -> next.hasPrinted("no root record") || next.hasPrinted(" serves: "));
    assertFalse(next.hasPrinted(" serves: "));
    next.stop();
    run(0, "backup", "restore", "--bucket", URL, "--cluster", URL);
    new Broker("a", "--cluster").serves().hasAllRecords();
  }

  @Test
  void aServerWithoutConditionalWritesIsRefused() throws Exception {
    stopAll();
    server = Garage.start(root.resolve("garage"));
    proxy = new BucketProxy(server);
    new Broker("a", "--cluster").refuses("does not enforce conditional writes");
  }

  @Test
  @Upgrade
  void neitherTheCollectorNorTheLastReleaseDeletesTheLog() throws Exception {
    String[] eager = {
      "-Dminikafka.bucket.delete-delay-ms=1000", "-Dminikafka.bucket.recovery-point-interval-ms=500"
    };
    Broker leader =
        new Broker("a", "--cluster", eager).serves().produce(5).prints("This broker owns");
    List<String> log = keys("cluster/");
    List<String> points = keys("recovery/");
    run(0, "bucket", "erase-history", "--yes", leader.produce(5).admin());
    await(() -> !keys("recovery/").containsAll(points));

    launcher = System.getProperty("it.previous.launcher");
    Broker old =
        new Broker("old", "--bucket", eager).serves().prints("belongs to another data directory");
    run(1, "bucket", "claim", "--yes", old.admin());
    run(1, "backup", "restore", "--bucket", URL, "--data-dir=" + root.resolve("restored"));
    assertTrue(keys("cluster/").containsAll(log));
  }

  private static Broker leaderOf(List<Broker> candidates) throws Exception {
    await(
        () ->
            candidates.getFirst().hasPrinted(" serves: ")
                || candidates.getLast().hasPrinted(" serves: "));
    return candidates.getFirst().hasPrinted(" serves: ")
        ? candidates.getFirst()
        : candidates.getLast();
  }

  private List<String> keys(String prefix) throws IOException {
    return bucket.list(prefix, false, null).objects().stream().map(Bucket.Item::key).toList();
  }

  private List<String> command(String... words) {
    List<String> command = S3Server.env(proxy.environment());
    command.add(launcher);
    command.addAll(List.of(words));
    return command;
  }

  private String run(int exitCode, String... words) throws Exception {
    Launcher.Result result = Launcher.runCommand(Map.of(), command(words));
    System.out.println(result);
    assertEquals(exitCode, result.exitCode(), result::toString);
    return result.out() + result.err();
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + SECONDS.toNanos(120);
    while (!condition.call()) {
      assertTrue(System.nanoTime() < deadline, "timed out");
      Thread.sleep(200);
    }
  }

  private final class Broker {
    private final int port = FreePorts.next();
    private final int httpPort = FreePorts.next();
    private final Path log;
    private final Process process;

    Broker(String directory, String mode, String... flags) throws IOException {
      List<String> command =
          command(
              "serve",
              mode,
              URL,
              "--data-dir=" + root.resolve(directory),
              "--host=127.0.0.1",
              "--port=" + port,
              "--http-port=" + httpPort,
              "-Dminikafka.storage.retention-check-interval-ms=500");
      command.addAll(List.of(flags));
      log = root.resolve(brokers.size() + "-" + directory + ".out");
      process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      brokers.add(this);
    }

    String admin() {
      return "--admin=127.0.0.1:" + httpPort;
    }

    boolean hasPrinted(String text) throws IOException {
      boolean alive = process.isAlive();
      String output = Files.readString(log);
      assertTrue(alive || output.contains(text), output);
      return output.contains(text);
    }

    Broker prints(String text) throws Exception {
      await(() -> hasPrinted(text));
      return this;
    }

    Broker serves() throws Exception {
      return prints(" serves: ");
    }

    void refuses(String reason) throws Exception {
      assertEquals(1, exitCode());
      assertContains(reason, Files.readString(log));
      assertFalse(Files.readString(log).contains(" serves: "));
    }

    int exitCode() throws Exception {
      await(() -> !process.isAlive());
      return process.exitValue();
    }

    void stop() throws Exception {
      process.destroy();
      assertEquals(143, exitCode());
    }

    void kill() throws Exception {
      process.destroyForcibly();
      exitCode();
    }

    void signal(String name) throws Exception {
      assertEquals(0, new ProcessBuilder("kill", "-" + name, "" + process.pid()).start().waitFor());
    }

    int health(String probe) throws Exception {
      return get("/q/health/" + probe).statusCode();
    }

    HttpResponse<String> get(String path) throws Exception {
      try (HttpClient http = HttpClient.newHttpClient()) {
        URI uri = URI.create("http://127.0.0.1:" + httpPort + path);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
      }
    }

    private Map<String, Object> config() {
      return Map.of("bootstrap.servers", "127.0.0.1:" + port);
    }

    Broker produce(int count) throws Exception {
      if (acknowledged.isEmpty()) {
        try (Admin admin = Admin.create(config())) {
          admin
              .createTopics(
                  List.of(
                      new NewTopic(ORDERS.topic(), 1, (short) 1)
                          .configs(Map.of("local.retention.ms", "1"))))
              .all()
              .get();
        }
      }
      try (var producer =
          new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer())) {
        for (int i = 0; i < count; i++) {
          String key = port + "-" + acknowledged.size();
          producer.send(new ProducerRecord<>(ORDERS.topic(), 0, key, "x".repeat(1_000))).get();
          acknowledged.add(key);
        }
      }
      return this;
    }

    Broker hasAllRecords() throws Exception {
      try (var consumer =
          new KafkaConsumer<>(config(), new StringDeserializer(), new StringDeserializer())) {
        consumer.assign(List.of(ORDERS));
        consumer.seek(ORDERS, 0);
        long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
        List<String> read = new ArrayList<>();
        await(
            () -> {
              consumer.poll(Duration.ofMillis(500)).forEach(record -> read.add(record.key()));
              return consumer.position(ORDERS) >= end;
            });
        assertEquals(acknowledged, read);
      }
      return this;
    }
  }
}
