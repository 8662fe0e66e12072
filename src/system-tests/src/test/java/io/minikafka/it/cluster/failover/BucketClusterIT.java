package io.minikafka.it.cluster.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.jobs.CleanedQueue;
import io.minikafka.suite.Slow;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two brokers on a bucket, which are restarted as a StatefulSet would restart them. */
@Timeout(600)
class BucketClusterIT {
  private static final String URL = S3Server.url("prod");
  private static final String TOPIC = "orders";
  private static final String RETENTION = "-Dminikafka.log.retention-ms=";
  private static final String WEEK = RETENTION + 604_800_000;
  private static final String DAY = RETENTION + 86_400_000;
  private static final String OPEN = "-Dminikafka.security.enabled=false";

  private record Pod(Node node, Operator operator, Map<String, Object> client) {}

  @TempDir Path root;

  private final List<Pod> pods = new ArrayList<>();
  private final List<String> written = new ArrayList<>();
  private Minio minio;

  @BeforeEach
  void startBucket() throws Exception {
    minio = Minio.start(root.resolve("minio"));
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      int port = FreePorts.next();
      int httpPort = FreePorts.next();
      List<String> serve =
          command(
              "serve",
              "--cluster=" + URL,
              "--host=127.0.0.1",
              "--port=" + port,
              "--http-port=" + httpPort,
              "-Dminikafka.topics=" + TOPIC,
              "-Dminikafka.storage.retention-check-interval-ms=1000",
              "-Dminikafka.statefulset-pod=minikafka-" + ordinal);
      pods.add(
          new Pod(
              new Node(root.resolve("pod" + ordinal), serve),
              new Operator("127.0.0.1:" + httpPort),
              Map.of("bootstrap.servers", "127.0.0.1:" + port)));
    }
  }

  @AfterEach
  void stop() {
    try (var _ = minio) {
      pods.forEach(pod -> pod.node.close());
    }
  }

  @Test
  void recordsSurviveAChangeOfSettingsAFailoverAndARestore() throws Exception {
    restart(0, WEEK);
    restart(1, DAY);
    assertServes(WEEK);
    restart(0, DAY);
    assertServes(DAY);

    queue().prepare();
    leader().node.kill();
    assertServes(DAY);
    queue().verify();

    assertEquals(143, leader().node.terminate());
    Process restore =
        new ProcessBuilder(command("backup", "restore", "--bucket", URL, "--cluster", URL))
            .redirectErrorStream(true)
            .start();
    String output = new String(restore.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, restore.waitFor(), output);
    restart(0, DAY);
    assertServes(DAY);
  }

  @Test
  @Slow
  void aRollbackRestoresTheEarlierSettings() throws Exception {
    String version = "-Dminikafka.cluster.settings-version=";
    install(WEEK);
    roll(DAY, version + 1);
    assertServes(DAY);
    roll(WEEK);
    assertServes(WEEK);

    // An upgrade fails after its first pod has led, and the other pod has restarted.
    restart(1, DAY, version + 2);
    restart(0, WEEK);
    assertServes(DAY);
    restart(1, WEEK);
    assertServes(WEEK);
    leader().operator.awaitHealthy();
  }

  @Test
  @Slow
  void aRaisedRetentionServesAndCanGoBackWhileTheOtherPodIsStuck() throws Exception {
    install(DAY);
    restart(1, WEEK);
    awaitProblem(0, "minikafka.log.retention-ms");
    pods.get(0).node.terminate();
    assertServes(WEEK);
    awaitProblem(1, "minikafka.log.retention-ms");
    restart(1, DAY);
    assertServes(DAY);

    restart(1, WEEK);
    assertServes(WEEK);
    restart(0, WEEK);
    leader().node.awaitOutput("Changing the cluster's settings");
    leader().operator.awaitHealthy();
  }

  @Test
  @Slow
  void theStatusFailsIfOnlyTheLeaderKeepsAnAuditTrail() throws Exception {
    restart(0, "-Dminikafka.audit.enabled=true");
    restart(1);
    awaitProblem(0, "minikafka.audit.enabled");
  }

  @Test
  @Slow
  void securityIsTurnedOffOnlyByBothBrokers() throws Exception {
    String[] secured = secured();
    install(secured);
    restart(1, WEEK, OPEN);
    leader().node.kill();
    Operator standby = pods.get(1).operator;
    standby.await("the lease to expire", status -> status.getBrokersCount() == 1);
    assertTrue(standby.isReady(), "a rollout must be able to continue");
    restart(0, secured);
    assertEquals(pods.get(0), leader());

    // After an outage, the last leader starts first, without security.
    pods.get(1).node.terminate();
    pods.get(0).node.terminate();
    pods.get(0).node.start(WEEK, OPEN).awaitOutput("start a second broker");
    assertFalse(pods.get(0).operator.isReady(), "a rollout must not succeed without a leader");

    restart(1, WEEK, OPEN);
    assertServes(WEEK);
  }

  private String[] secured() throws IOException {
    Path password = Files.writeString(root.resolve("password"), "correct-horse-battery");
    return new String[] {
      "-Dminikafka.security.enabled=true", "-Dminikafka.security.admin-password-file=" + password
    };
  }

  @Test
  @Slow
  void aStandbyWithTheLeadersAddressCannotTurnSecurityOff() throws Exception {
    String copied = "-Dminikafka.cluster.admin-address=" + pods.get(0).operator.adminAddress();
    restart(0, secured());
    Node standby = pods.get(1).node;
    standby.start(copied, OPEN).awaitOutput("Another running broker also has the address");
    pods.get(0).node.terminate();
    standby.awaitOutput("cannot take over");
    standby.kill();
    assertFalse(standby.output().contains(" serves: "));
    standby.start(copied, OPEN).awaitOutput("cannot take over");
    restart(0, secured());
    assertEquals(pods.get(0), leader());
  }

  @Test
  @Slow
  void aSingleBrokerChangesItsSettingsAfterACrash() throws Exception {
    restart(0, WEEK);
    pods.get(0).node.kill();
    restart(0, DAY);
    assertServes(DAY);
  }

  @Test
  @Slow
  void aStandbyThatAloneHasARegistryIsUnfit() throws Exception {
    restart(0);
    restart(1, "-Dminikafka.schema-registry.url=http://127.0.0.1:" + FreePorts.next());
    Operator operator = pods.get(1).operator;
    assertTrue(operator.run(0, "topic list").contains(TOPIC));
    awaitProblem(1, "minikafka.schema-registry.url");
  }

  private void awaitProblem(int ordinal, String setting) throws Exception {
    Operator operator = pods.get(ordinal).operator;
    String reason = "differ from the cluster's in " + setting;
    operator.await(reason, status -> status.getProblemsList().toString().contains(reason));
    assertTrue(operator.run(1, "cluster status --check").contains(reason));
  }

  @Test
  @Upgrade
  void theLastReleaseReturnsWithItsOwnSettings() throws Exception {
    String previous =
        Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();
    String audit = "-Dminikafka.audit.enabled=true";
    String[] earlier = {WEEK, audit, "-Dminikafka.cluster.settings-version=7"};
    pods.forEach(pod -> pod.node.useLauncher(previous));
    install(earlier);
    for (String retention : List.of(WEEK, DAY, RETENTION + -1)) {
      pods.forEach(pod -> pod.node.useLauncher(Node.launcher()));
      roll(retention, audit);
      assertServes(retention);
      pods.forEach(pod -> pod.node.useLauncher(previous));
      roll(earlier);
      assertServes(WEEK);
    }
  }

  @Test
  @Slow
  void manyDeletionsThroughTheStandbySurviveAFailoverAndCanBeRestored() throws Exception {
    install();
    Pod leader = leader();
    Operator standby = pods.get(1 - pods.indexOf(leader)).operator;
    List<String> names = IntStream.range(0, 200).mapToObj(i -> "t" + i).toList();
    String topics = "topics: " + names.stream().map("{name: %s}"::formatted).toList();
    standby.run(0, "apply -f " + Files.writeString(root.resolve("topics.yaml"), topics));
    standby.run(0, "log append t150 0 --value kept");

    String output = standby.run(0, "topic delete --yes " + String.join(" ", names));
    assertEquals(names.stream().map("deleted "::concat).toList(), output.lines().toList());

    leader.node.kill();
    leader();
    assertEquals(1, standby.run(0, "topic list --output json").lines().count());
    standby.run(0, "topic restore t150");
    assertTrue(standby.run(0, "search t150").contains("kept"));
  }

  private List<String> command(String... arguments) {
    List<String> words = new ArrayList<>(S3Server.env(minio.environment()));
    words.add(Node.launcher());
    words.addAll(List.of(arguments));
    return words;
  }

  private void install(String... flags) throws Exception {
    restart(0, flags);
    restart(1, flags);
  }

  private void roll(String... flags) throws Exception {
    restart(1, flags);
    restart(0, flags);
  }

  /** Waits until the pod is ready. Its cache is lost, as an emptyDir is. */
  private void restart(int ordinal, String... flags) throws Exception {
    Node node = pods.get(ordinal).node;
    if (node.isAlive()) {
      assertEquals(143, node.terminate(), node.output());
      node.wipe();
    }
    node.start(flags);
    Node.await(
        node + " to be ready",
        () -> {
          assertTrue(node.isAlive(), node.output());
          return node.output().matches("(?s).* (serves|stands by): .*")
              && pods.get(ordinal).operator.isReady();
        });
  }

  private Pod leader() throws Exception {
    Node.await("a leader", () -> leads(pods.get(0)) || leads(pods.get(1)));
    return pods.get(leads(pods.get(0)) ? 0 : 1);
  }

  private static boolean leads(Pod pod) throws Exception {
    return pod.node.isAlive() && pod.node.output().contains(" serves: ");
  }

  /** Checks the default retention, writes one more record, and reads them all. */
  private CleanedQueue queue() throws Exception {
    Pod leader = leader();
    return new CleanedQueue(
        (String) leader.client.get("bootstrap.servers"), leader.operator.adminAddress());
  }

  private void assertServes(String retention) throws Exception {
    Map<String, Object> client = leader().client;
    try (Admin admin = Admin.create(client);
        var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
      var configs = admin.describeConfigs(List.of(topic)).all().get().get(topic);
      assertEquals(retention, RETENTION + configs.get("retention.ms").value());

      written.add("record " + written.size());
      long last =
          producer.send(new ProducerRecord<>(TOPIC, 0, "", written.getLast())).get().offset();
      var partition = new TopicPartition(TOPIC, 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      List<String> read = new ArrayList<>();
      while (consumer.position(partition) <= last) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
      }
      assertEquals(written, read);
    }
  }
}
