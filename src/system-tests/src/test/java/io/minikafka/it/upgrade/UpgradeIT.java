package io.minikafka.it.upgrade;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.CheckedTopic;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Workload;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Follows docs/operate/upgrade.md in each setup, under idempotent, transactional and compacted
 * traffic: from the previous release to this build and back. Then it upgrades again.
 */
@Chaos
@Upgrade
@Timeout(1800)
class UpgradeIT {
  private static final String URL = S3Server.url("cluster");
  private static final int RECOVERY_POINTS = 3;

  enum Setup {
    SINGLE,
    SINGLE_WITH_BUCKET,
    CLUSTER_ON_BUCKET,
    CLUSTER_WITH_STORAGE_NODES
  }

  @TempDir Path root;

  private final String previous =
      Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();
  private final List<Workload> workloads = new ArrayList<>();

  /** The leader comes first. */
  private final List<Broker> brokers = new ArrayList<>();

  private Setup setup;
  private TestCluster cluster;
  private S3Server server;
  private BucketProxy proxy;
  private boolean trafficHasEnded;

  @AfterEach
  void stop() throws Exception {
    try (var _ = server;
        var _ = proxy;
        var _ = cluster) {
      brokers.forEach(broker -> broker.node().close());
      workloads.forEach(Workload::close);
    }
  }

  @ParameterizedTest
  @EnumSource
  void thePreviousReleaseReturnsWithEveryRecord(Setup chosen) throws Exception {
    setup = chosen;
    startPreviousRelease();
    awaitRecoveryPoints(1);

    upgrade();
    String status = operator().run(0, "upgrade status");
    awaitRecoveryPoints(RECOVERY_POINTS);
    assertPreviousReleaseRestoresTheBackups();
    assertEquals(status, operator().run(0, "upgrade status"));

    replaceBrokers(previous);
    replaceStorageNodes(previous);
    awaitRecoveryPoints(1);
    awaitAll("the end of the traffic", Workload::finish);
    trafficHasEnded = true;
    verifyRecords();
    if (setup != Setup.SINGLE) {
      loseBrokerVolumes();
      verifyRecords();
    }

    upgrade();
    verifyRecords();
    operator().run(0, "log verify");
    if (setup != Setup.SINGLE) {
      Node.await("a healthy bucket", () -> operator().bucketStatus().getHealthy());
    }
  }

  private void startPreviousRelease() throws Exception {
    cluster = new TestCluster(root).patient().useLauncher(previous);
    if (setup != Setup.SINGLE) {
      server = Minio.start(root.resolve("minio"));
      proxy = new BucketProxy(server);
    }
    if (setup == Setup.CLUSTER_WITH_STORAGE_NODES) {
      cluster.bucket(proxy).bootstrap();
    }
    brokers.add(newBroker());
    if (isCluster()) {
      brokers.add(newBroker());
    }
    startBrokers();
    String addresses = brokers.stream().map(Broker::dataAddress).collect(joining(","));
    for (CheckedTopic.Kind kind : CheckedTopic.Kind.values()) {
      workloads.add(new CheckedTopic(kind, Workload.clientConfig(addresses)));
    }
    awaitProgressAndHealth();
  }

  /** Each release must get to roll, compact and offload segments, and to take snapshots. */
  private Broker newBroker() throws IOException {
    List<String> flags = new ArrayList<>();
    // The charts of both releases set these two.
    Path fingerprint = Files.writeString(root.resolve("ca.crt"), "the Kubernetes cluster's CA");
    flags.add("-Dminikafka.deployment.name=events/minikafka");
    flags.add("-Dminikafka.deployment.fingerprint-file=" + fingerprint);
    flags.add("-Dminikafka.log.segment-bytes=" + (isCluster() ? "64KiB" : "16KiB"));
    flags.add("-Dminikafka.storage.retention-check-interval-ms=1000");
    if (setup != Setup.SINGLE) {
      flags.add("-Dminikafka.bucket.recovery-point-interval-ms=2000");
    }
    if (isCluster()) {
      flags.add("-Dminikafka.cluster.snapshot-interval-ms=5000");
      flags.add("-Dminikafka.cluster.delete-delay-ms=15000");
    }
    switch (setup) {
      case SINGLE -> {}
      case SINGLE_WITH_BUCKET -> flags.add("--bucket=" + URL);
      case CLUSTER_ON_BUCKET -> {
        flags.add("--cluster=" + URL);
        flags.add("-Dminikafka.cluster.session-timeout-ms=" + TestCluster.PATIENT_SESSION_MS);
      }
      case CLUSTER_WITH_STORAGE_NODES -> {
        return cluster.addBroker(flags.toArray(String[]::new));
      }
    }
    int port = FreePorts.next();
    int httpPort = FreePorts.next();
    flags.addAll(
        0,
        command(
            Node.launcher(),
            "serve",
            "--host=127.0.0.1",
            "--port=" + port,
            "--http-port=" + httpPort));
    Node node = new Node(root.resolve("broker" + (brokers.size() + 1)), flags);
    return new Broker(node.useLauncher(previous), "127.0.0.1:" + port, "127.0.0.1:" + httpPort);
  }

  private List<String> command(String... words) {
    List<String> command = S3Server.env(proxy == null ? Map.of() : proxy.environment());
    command.addAll(List.of(words));
    return command;
  }

  private boolean isCluster() {
    return setup == Setup.CLUSTER_ON_BUCKET || setup == Setup.CLUSTER_WITH_STORAGE_NODES;
  }

  private void startBrokers() throws Exception {
    leader().start().awaitOutput(" serves: ");
    if (isCluster()) {
      brokers.getLast().node().start().awaitOutput(" stands by: ");
    }
  }

  private void upgrade() throws Exception {
    replaceStorageNodes(Node.launcher());
    replaceBrokers(Node.launcher());
  }

  private void replaceStorageNodes(String launcher) throws Exception {
    for (Node node : cluster.storage()) {
      terminate(node);
      awaitAll("progress without " + node, Workload::progress);
      node.useLauncher(launcher).start().awaitOutput(" serves: ");
      awaitProgressAndHealth();
      assertFalse(node.output().contains("Refilling"), node + " does not trust its data");
    }
  }

  private void replaceBrokers(String launcher) throws Exception {
    for (Broker broker : List.copyOf(brokers.reversed())) {
      Node node = broker.node();
      terminate(node);
      if (isCluster() && node == leader()) {
        Collections.reverse(brokers);
        leader().awaitOutput(" serves: ");
      }
      node.useLauncher(launcher).start().awaitOutput(isCluster() ? " stands by: " : " serves: ");
      awaitProgressAndHealth();
    }
  }

  /** Afterwards, only the bucket and the storage nodes can have supplied the records. */
  private void loseBrokerVolumes() throws Exception {
    if (isCluster()) {
      brokers.getLast().node().wipe();
      leader().wipe();
      startBrokers();
    } else {
      terminate(leader());
      leader().wipe();
      leader().start("-Dminikafka.bucket.restore=true").awaitOutput(" serves: ");
    }
    awaitProgressAndHealth();
  }

  private void assertPreviousReleaseRestoresTheBackups() throws Exception {
    String archive = root.resolve("upgraded.backup").toString();
    operator().run(0, "backup create " + archive);
    restore("from-archive", archive);
    if (setup != Setup.SINGLE) {
      restore("from-bucket", "--bucket=" + URL, "--no-claim");
    }
  }

  private void restore(String directory, String... source) throws Exception {
    try (var restore = new Node(root.resolve(directory), command(previous, "backup", "restore"))) {
      assertEquals(0, restore.start(source).exitCode(), restore.output());
    }
  }

  /** Without a bucket, waits for as much traffic. */
  private void awaitRecoveryPoints(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      awaitAll("progress", Workload::progress);
      if (setup != Setup.SINGLE) {
        long now = Instant.now().getEpochSecond();
        Node.await(
            "a new recovery point in a healthy bucket",
            () -> {
              var status = operator().bucketStatus();
              return status.getHealthy() && status.getRecoveryPointAt().getSeconds() > now;
            });
      }
    }
  }

  private void verifyRecords() throws Exception {
    for (Workload workload : workloads) {
      System.out.println(setup + " " + workload.verify());
    }
  }

  private void awaitProgressAndHealth() throws Exception {
    awaitAll("progress", Workload::progress);
    if (isCluster()) {
      operator().awaitHealthy();
      operator().run(0, "cluster status --check");
    }
  }

  private void awaitAll(String what, Function<Workload, BooleanSupplier> goal) throws Exception {
    List<BooleanSupplier> goals = workloads.stream().map(goal).toList();
    Node.await(
        what,
        () -> {
          workloads.forEach(Workload::check);
          assertTrue(leader().isAlive(), "the leader has ended");
          return trafficHasEnded || goals.stream().allMatch(BooleanSupplier::getAsBoolean);
        });
  }

  private static void terminate(Node node) throws Exception {
    assertEquals(143, node.terminate(), node.output());
  }

  private Node leader() {
    return brokers.getFirst().node();
  }

  private Operator operator() {
    return new Operator(brokers.getFirst().adminAddress());
  }
}
