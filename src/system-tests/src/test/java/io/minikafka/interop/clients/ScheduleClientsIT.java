package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Java, librdkafka and KafkaJS schedule, replace and cancel jobs in a secured cluster on a bucket.
 * Its leader is killed twice while jobs fall due. A consumer group and a share group receive them.
 */
@Interop
@Timeout(600)
class ScheduleClientsIT {
  private static final String PASSWORD = "correct-horse-battery";
  private static final int JOBS = 40;

  /** The time that a client has for its replacements and cancellations. */
  private static final long FIRST_DUE_MS = 15_000;

  private static final long INTERVAL_MS = 500;
  private static final Duration POLL = Duration.ofMillis(50);

  @TempDir Path root;
  @AutoClose Minio minio;
  @AutoClose TestCluster cluster;
  @AutoClose KafkaConsumer<String, String> member;
  @AutoClose KafkaShareConsumer<String, String> worker;

  private final List<Broker> brokers = new ArrayList<>();
  private final Set<String> expected = new TreeSet<>();
  private final Set<String> ofMember = new TreeSet<>();
  private final Set<String> ofWorker = new TreeSet<>();
  private Path password;

  /** Sends lines of a key, a due time and an optional value. */
  private interface Client {
    void send(List<String> lines) throws Exception;
  }

  @Test
  void jobsSurviveKillsAndFailovers() throws Exception {
    Map<String, Client> clients =
        Map.of(
            "java", lines -> sendWithJava("app", lines),
            "librdkafka", of(Program.python("python/schedule_jobs.py", "confluent_kafka")),
            "kafkajs", of(Program.node("node/kafkajs-schedule-jobs.js", "kafkajs")));
    start();
    var denied =
        assertThrows(
            ExecutionException.class,
            () -> sendWithJava("outsider", List.of("k " + System.currentTimeMillis() + " v")));
    assertInstanceOf(TopicAuthorizationException.class, denied.getCause());

    for (int round = 0; round < 2; round++) {
      for (var client : clients.entrySet()) {
        schedule(client.getKey() + round, client.getValue());
      }
      int before = ofMember.size();
      receiveUntil(() -> ofMember.size() > before + 5);
      assertTrue(ofMember.size() < expected.size(), "no job was waiting at the kill");
      Node leader = leader().node();
      leader.kill();
      leader.wipe();
      receiveUntil(() -> ofMember.containsAll(expected) && ofWorker.containsAll(expected));
      leader.start().awaitOutput(" stands by: ");
    }

    assertEquals(expected, ofMember);
    assertEquals(expected, ofWorker);
  }

  /** The last job is one that stays, so a wrong delivery cannot come after the test's end. */
  private void schedule(String prefix, Client client) throws Exception {
    long firstMs = System.currentTimeMillis() + FIRST_DUE_MS;
    List<String> jobs = new ArrayList<>();
    List<String> changes = new ArrayList<>();
    for (int i = 0; i < JOBS; i++) {
      String key = prefix + "-" + i;
      long dueMs = firstMs + i * INTERVAL_MS;
      String job = "%s %d original".formatted(key, dueMs);
      jobs.add(job);
      switch (i % 4) {
        case 0 -> changes.add(key + " " + dueMs);
        case 1 -> {
          changes.add("%s %d replaced".formatted(key, dueMs + INTERVAL_MS));
          expected.add(changes.getLast());
        }
        default -> expected.add(job);
      }
    }
    client.send(jobs);
    client.send(changes);
    assertTrue(System.currentTimeMillis() < firstMs, "the client was too slow to cancel its jobs");
  }

  private void receiveUntil(Callable<Boolean> done) throws Exception {
    new Poll(Node.LIMIT_S, 1)
        .until(
            () -> "expected %s, got %s and %s".formatted(expected, ofMember, ofWorker),
            () -> {
              note(member.poll(POLL), ofMember);
              note(worker.poll(POLL), ofWorker);
              return done.call();
            });
  }

  private static void note(ConsumerRecords<String, String> jobs, Set<String> received) {
    for (var job : jobs) {
      assertTrue(job.timestamp() <= System.currentTimeMillis(), () -> "early: " + job);
      received.add("%s %d %s".formatted(job.key(), job.timestamp(), job.value()));
    }
  }

  private void start() throws Exception {
    password = Files.writeString(root.resolve("password"), PASSWORD);
    minio = Minio.start(root.resolve("minio"));
    cluster = new TestCluster(root);
    for (String role : List.of(" serves: ", " stands by: ")) {
      brokers.add(
          cluster.addBrokerOn(
              S3Server.url("prod"),
              List.of(
                  "-Dminikafka.security.enabled=true",
                  "-Dminikafka.security.admin-password-file=" + password)));
      brokers.getLast().node().environment(minio.environment()).start().awaitOutput(role);
    }
    administer("topic create jobs --partitions 3");
    administer("topic create later --config schedule.target.topic=jobs");
    administer("group alter workers --config share.auto.offset.reset=earliest");
    for (String user : List.of("app", "outsider")) {
      administer("user create " + user + " --new-password-file " + password);
      administer("acl create User:" + user + " --operation write --topic later");
    }
    administer("acl create User:app --operation all --topic jobs");
    administer("acl create User:app --operation read --group *");

    var text = new StringDeserializer();
    member =
        new KafkaConsumer<>(
            config("app", "group.id", "members", "auto.offset.reset", "earliest"), text, text);
    member.subscribe(List.of("jobs"));
    worker = new KafkaShareConsumer<>(config("app", "group.id", "workers"), text, text);
    worker.subscribe(List.of("jobs"));
  }

  private void administer(String line) throws Exception {
    String command =
        "%s --admin %s --user admin --password-file %s"
            .formatted(line, leader().adminAddress(), password);
    Launcher.Result result = Launcher.run(command.split(" ", -1));
    assertEquals(0, result.exitCode(), result::err);
  }

  private Broker leader() throws Exception {
    return brokers.get(brokers.getFirst().hasTakenOver() ? 0 : 1);
  }

  private Map<String, Object> config(String user, String... pairs) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", cluster.dataAddresses());
    config.put("security.protocol", "SASL_PLAINTEXT");
    config.put("sasl.mechanism", "SCRAM-SHA-256");
    config.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username='%s' password='%s';"
            .formatted(user, PASSWORD));
    for (int i = 0; i < pairs.length; i += 2) {
      config.put(pairs[i], pairs[i + 1]);
    }
    return config;
  }

  private void sendWithJava(String user, List<String> lines) throws Exception {
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(config(user), text, text)) {
      var results =
          lines.stream()
              .map(line -> line.split(" ", -1))
              .map(words ->
                  new ProducerRecord<>(
                      "later",
                      null,
                      Long.parseLong(words[1]),
                      words[0],
                      words.length > 2 ? words[2] : null))
              .map(producer::send)
              .toList();
      for (var result : results) {
        result.get();
      }
    }
  }

  private Client of(Program program) {
    return lines -> {
      Program signedIn = program.with(cluster.dataAddresses(), "app", PASSWORD);
      var process = new ChildProcess(signedIn, lines, Files.createTempDirectory(root, "client-"));
      try {
        process.output();
      } finally {
        process.kill();
      }
    };
  }
}
