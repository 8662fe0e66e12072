package io.minikafka.it.week;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.fixture.FakeTime;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The processes of one setup, with TLS, ACLs and otherwise default settings. One thread. */
final class Deployment implements AutoCloseable {
  private static final String URL = S3Server.url("cluster");

  final Setup setup;
  private final Path root;
  private final TestCluster cluster;
  private final TestCertificate ca;
  private final TestCertificate certificate;
  private final List<Broker> brokers = new ArrayList<>();
  private @Nullable S3Server server;
  private @Nullable BucketGateway proxy;
  private volatile Duration skipped = Duration.ZERO;
  private Map<String, String> clock;
  private String clusterId = "minikafka";
  private int restores;

  Deployment(Setup setup, Path root) throws IOException {
    this.setup = setup;
    this.root = root;
    clock = FakeTime.aheadBy(skipped);
    cluster = new TestCluster(root);
    ca = TestCertificate.strictCa(root, "ca");
    certificate = ca.issue("node", 90);
  }

  Access install() throws Exception {
    if (setup.hasBucket()) {
      server = Minio.start(root.resolve("minio"));
      proxy = new BucketGateway(server, root.resolve("bucket-key"), () -> skipped);
    }
    if (setup == Setup.CLUSTER_WITH_STORAGE_NODES) {
      cluster.asShipped().bucket(proxy.environment()).tls(ca, certificate).bootstrap();
    }
    Files.writeString(adminPassword(), "admin-secret");
    int dataPort = FreePorts.next();
    for (int i = 0; i < (setup.isCluster() ? 2 : 1); i++) {
      brokers.add(newBroker(dataPort));
    }
    startBrokers();
    return new Access(
        leader().dataAddress(), brokers.stream().map(Broker::adminAddress).toList(), ca, root);
  }

  private Path adminPassword() {
    return root.resolve("admin.password");
  }

  private Broker newBroker(int dataPort) {
    String[] security = {
      "-Dminikafka.security.enabled=true",
      "-Dminikafka.security.admin-password-file=" + adminPassword(),
      "-Dminikafka.tls.cert-file=" + certificate.cert(),
      "-Dminikafka.tls.key-file=" + certificate.key()
    };
    if (setup == Setup.CLUSTER_WITH_STORAGE_NODES) {
      return cluster.addBroker(security);
    }
    int httpPort = FreePorts.next();
    List<String> words =
        command("serve", "--host=127.0.0.1", "--port=" + dataPort, "--http-port=" + httpPort);
    words.addAll(List.of(security));
    if (setup.hasBucket()) {
      words.add((setup.isCluster() ? "--cluster=" : "--bucket=") + URL);
    }
    Node node = new Node(root.resolve("broker" + (brokers.size() + 1)), words);
    return new Broker(node, "127.0.0.1:" + dataPort, "127.0.0.1:" + httpPort);
  }

  private List<String> command(String... arguments) {
    List<String> words = S3Server.env(proxy == null ? Map.of() : proxy.environment());
    words.add(Node.launcher());
    words.addAll(List.of(arguments));
    return words;
  }

  /** Starts those that are not running. */
  void startBrokers() throws IOException {
    for (Broker broker : brokers) {
      if (!broker.node().isAlive()) {
        Report.log("  starting " + broker.node());
        broker.node().start("-Dminikafka.cluster-id=" + clusterId);
      }
    }
  }

  /** Stops the standby first. */
  void stopBrokers() throws Exception {
    Broker leader = leader();
    for (Broker broker : brokers) {
      if (!broker.equals(leader)) {
        broker.node().terminate();
      }
    }
    leader.node().terminate();
  }

  /** Stops every node, and starts it again with a clock that is so much later. */
  void stopFor(Duration time) throws Exception {
    stopBrokers();
    for (Node node : storageNodes()) {
      node.terminate();
    }
    skipped = skipped.plus(time);
    clock = FakeTime.aheadBy(skipped);
    nodes().forEach(node -> node.environment(clock));
    for (Node node : storageNodes()) {
      node.start();
    }
    startBrokers();
  }

  /** On the nodes' clock. */
  Instant now() {
    return Instant.now().plus(skipped);
  }

  void rotateBucketKey() throws IOException {
    proxy.rotateKey();
  }

  List<Node> nodes() {
    return Stream.concat(brokers.stream().map(Broker::node), storageNodes().stream()).toList();
  }

  /** A deposed leader exits, and relies on its supervisor. A single broker must not exit. */
  private void supervise() throws IOException {
    if (setup.isCluster()) {
      startBrokers();
    } else {
      assertTrue(brokers.getFirst().node().isAlive(), "the broker has exited");
    }
  }

  /** Supervises the brokers until the condition holds. Returns false after a timeout. */
  boolean eventually(Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + SECONDS.toNanos(Node.LIMIT_S);
    for (int pauseMs = 100;
        System.nanoTime() - deadline < 0;
        pauseMs = Math.min(pauseMs + 50, 1000)) {
      supervise();
      if (condition.call()) {
        return true;
      }
      Thread.sleep(pauseMs);
    }
    return false;
  }

  Broker leader() throws Exception {
    List<Broker> leaders = new ArrayList<>();
    boolean found =
        eventually(() -> {
          leaders.clear();
          for (Broker broker : brokers) {
            if (broker.hasTakenOver()) {
              leaders.add(broker);
            }
          }
          return leaders.size() == 1;
        });
    assertTrue(found, () -> "the leaders are " + leaders);
    return leaders.getFirst();
  }

  List<Node> storageNodes() {
    return cluster.storage();
  }

  /** Runs a command as the superuser. */
  Result attempt(String line) throws Exception {
    return WarmCommands.run(
        "%s --admin %s --ca-file %s --user admin --password-file %s"
            .formatted(line, leader().adminAddress(), ca.cert(), adminPassword())
            .split(" ", -1));
  }

  /** Returns the output of a command that must succeed. */
  String run(String line) throws Exception {
    Report.log("  " + line);
    Result result = attempt(line);
    assertEquals(0, result.exitCode(), () -> line + ": " + result);
    return result.out();
  }

  void awaitHealthy() throws Exception {
    // Polling with commands would take CPU time from a broker that starts.
    for (Broker broker : brokers) {
      eventually(() -> broker.hasTakenOver() || broker.node().output().contains(" stands by: "));
    }
    awaitSuccess(setup.isCluster() ? "cluster status --check" : "broker info");
    if (setup.hasBucket()) {
      awaitSuccess("bucket status --check");
    }
  }

  private void awaitSuccess(String line) throws Exception {
    if (!eventually(() -> attempt(line).exitCode() == 0)) {
      run(line);
    }
  }

  /** Replaces the data of the stopped brokers. The source is an archive, or {@code --at=TIME}. */
  void restore(String source) throws Exception {
    List<String> words = command("backup", "restore", source);
    if (setup.hasBucket()) {
      words.add("--bucket=" + URL);
    }
    switch (setup) {
      case SINGLE, SINGLE_WITH_BUCKET -> {
        Node node = brokers.getFirst().node();
        node.wipe();
        words.add("--data-dir=" + node.dataDir());
      }
      case CLUSTER_ON_BUCKET -> words.add("--cluster=" + URL);
      case CLUSTER_WITH_STORAGE_NODES -> {
        words.addAll(0, Launcher.AS_SHIPPED);
        clusterId = "restored-" + ++restores;
        words.add("--cluster=" + Peer.join(cluster.voters()));
        words.add("-Dminikafka.cluster-id=" + clusterId);
        words.add("-Dminikafka.cluster.tls-cert-file=" + certificate.cert());
        words.add("-Dminikafka.cluster.tls-key-file=" + certificate.key());
        words.add("-Dminikafka.cluster.tls-ca-file=" + ca.cert());
      }
    }
    Report.log("  backup restore " + source);
    Result result = Launcher.runCommand(clock, words);
    assertEquals(0, result.exitCode(), result::toString);
  }

  @Override
  public void close() throws IOException {
    try (var _ = server;
        var _ = proxy;
        cluster) {
      brokers.forEach(broker -> broker.node().close());
    }
  }
}
