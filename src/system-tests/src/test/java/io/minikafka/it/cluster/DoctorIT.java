package io.minikafka.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.FreePorts;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code minikafka doctor} against real processes of each setup, first sound and then broken. */
@Chaos
@Timeout(600)
class DoctorIT {
  @TempDir Path root;
  private final List<Node> nodes = new ArrayList<>();
  private TestCertificate ca;
  private TestCertificate certificate;
  private Path password;

  private record Broker(Node node, String admin) {}

  @BeforeEach
  void createSecrets() throws IOException {
    var volume = Files.getFileStore(root);
    assumeTrue(
        volume.getUsableSpace() > volume.getTotalSpace() / 100 * 21,
        "this machine's disk is nearly full");
    ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
    certificate = ca.issue("broker", 60);
    password = Files.writeString(root.resolve("password"), "correct-horse-battery");
  }

  @AfterEach
  void stop() {
    nodes.forEach(Node::close);
  }

  @Test
  void singleBroker() throws Exception {
    Broker broker = broker(List.of());
    awaitBroken(login(broker.admin), "connection", "Connection refused");
    broker.node.start(secured(certificate)).awaitOutput(" serves: ");
    assertTrue(run(0, "doctor" + login(broker.admin)).contains("0 broken, 2 risky, 0 unchecked"));
    run(1, "doctor --strict" + login(broker.admin));
    run(0, "backup create " + root.resolve("archive") + login(broker.admin));
    awaitNothingFound(broker.admin);

    Path wrong = Files.writeString(root.resolve("wrong"), "another-long-password");
    awaitBroken(
        login(broker.admin).replace("=" + password, "=" + wrong), "connection", "check --user");
    Path otherCa = TestCertificate.ca(root, "other", TestCertificate.EC).cert();
    awaitBroken(
        login(broker.admin).replace("=" + ca.cert(), "=" + otherCa),
        "connection",
        "not signed by a trusted CA");

    broker.node.kill();
    broker
        .node
        .start(secured(ca.issue("misnamed", 3, List.of("127.0.0.2"))))
        .awaitOutput(" serves: ");
    String byName = login(broker.admin) + " --tls-server-name=localhost";
    awaitBroken(byName, "advertised-address", "for another host name");
    assertTrue(run(1, "doctor" + byName).contains("The TLS certificate expires in 2d"));

    broker.node.kill();
    int closed = FreePorts.next();
    broker
        .node
        .start("-Dminikafka.security.enabled=false", "-Dminikafka.advertised-port=" + closed)
        .awaitOutput(" serves: ");
    awaitBroken(" --admin=" + broker.admin, "advertised-address", "127.0.0.1:" + closed);

    // As after a copied configuration: another broker with the same cluster ID is at the address.
    try (var _ = EmbeddedBroker.start(root.resolve("other"), "port", "" + closed)) {
      awaitBroken(" --admin=" + broker.admin, "advertised-address", "leads to another broker");
    }
  }

  @Test
  void bucketWithASingleBroker() throws Exception {
    try (var minio = Minio.start(root.resolve("minio"));
        var proxy = new BucketProxy(minio)) {
      Broker broker = broker(S3Server.env(proxy.environment()), "--bucket=" + S3Server.url("prod"));
      broker.node.start(secured(certificate)).awaitOutput(" serves: ");
      awaitNothingFound(broker.admin);
      proxy.stall();
      awaitBroken(login(broker.admin), "bucket", "the bucket cannot be used");
    }
  }

  @Test
  void clusterOnABucket() throws Exception {
    try (var minio = Minio.start(root.resolve("minio"));
        var proxy = new BucketProxy(minio)) {
      List<String> environment = S3Server.env(proxy.environment());
      Broker leader = broker(environment, "--cluster=" + S3Server.url("prod"));
      Broker standby = broker(environment, "--cluster=" + S3Server.url("prod"));
      leader.node.start(secured(certificate)).awaitOutput(" serves: ");
      awaitBroken(login(leader.admin), "cluster", "no standby is ready");
      standby.node.start(secured(certificate)).awaitOutput(" stands by: ");
      awaitNothingFound(standby.admin);

      proxy.stop();
      leader.node.kill();
      // The reason is from the status check or from the replay, whichever has failed last.
      awaitBroken(login(standby.admin), "cluster", "no leader can be reached.*(the bucket|s3://)");
    }
  }

  @Test
  void clusterWithStorageNodes() throws Exception {
    var volume = Files.getFileStore(root);
    assumeTrue(
        volume.getUsableSpace() > volume.getTotalSpace() / 3,
        "this machine's disk is nearly full for storage nodes, which keep 15% free");
    try (var cluster = new TestCluster(root)) {
      cluster.patient().tls(ca, certificate).bootstrap();
      var leader = cluster.addBroker();
      var standby = cluster.addBroker();
      leader.node().start(secured(certificate)).awaitOutput(" serves: ");
      standby.node().start(secured(certificate)).awaitOutput(" stands by: ");
      run(0, "backup create " + root.resolve("archive") + login(leader.adminAddress()));
      awaitNothingFound(standby.adminAddress());

      cluster.storage().getFirst().kill();
      awaitBroken(
          login(standby.adminAddress()), "cluster", cluster.voters().getFirst() + " is missing");

      cluster.storage().getLast().kill();
      leader.node().kill();
      standby.node().kill();
      standby.node().start();
      awaitBroken(
          " --admin=" + standby.adminAddress(), "cluster", "the storage nodes cannot be checked");
    }
  }

  private Broker broker(List<String> environment, String... flags) {
    int httpPort = FreePorts.next();
    List<String> words = new ArrayList<>(environment);
    words.addAll(
        List.of(
            Node.launcher(),
            "serve",
            "--host=127.0.0.1",
            "-Dminikafka.node-id=" + (nodes.size() + 1),
            "--port=" + FreePorts.next(),
            "--http-port=" + httpPort));
    words.addAll(List.of(flags));
    nodes.add(new Node(root.resolve("broker" + nodes.size()), words));
    return new Broker(nodes.getLast(), "127.0.0.1:" + httpPort);
  }

  private String[] secured(TestCertificate served) {
    return new String[] {
      "-Dminikafka.security.enabled=true",
      "-Dminikafka.security.admin-password-file=" + password,
      "-Dminikafka.tls.cert-file=" + served.cert(),
      "-Dminikafka.tls.key-file=" + served.key()
    };
  }

  private String login(String admin) {
    return " --admin=%s --ca-file=%s --user=admin --password-file=%s"
        .formatted(admin, ca.cert(), password);
  }

  private void awaitNothingFound(String admin) throws Exception {
    run(0, "topic create orders" + login(admin));
    run(0, "acl create shop --producer --topic orders" + login(admin));
    Node.await(
        "no findings",
        () -> {
          Launcher.Result result = run("doctor --strict" + login(admin));
          return result.exitCode() == 0 && result.out().startsWith("Nothing is broken or risky");
        });
  }

  private static void awaitBroken(String options, String check, String cause) throws Exception {
    Node.await(
        cause,
        () -> {
          Launcher.Result result = run("doctor --output=json" + options);
          return result.exitCode() == 1
              && new ObjectMapper()
                  .readTree(result.out())
                  .path("findings")
                  .valueStream()
                  .anyMatch(one ->
                      one.path("severity").asText().equals("broken")
                          && one.path("check").asText().equals(check)
                          && Pattern.compile(cause).matcher(one.path("message").asText()).find());
        });
  }

  private static String run(int exitCode, String line) throws IOException {
    Launcher.Result result = run(line);
    assertEquals(exitCode, result.exitCode(), result::toString);
    return result.out();
  }

  private static Launcher.Result run(String line) throws IOException {
    Launcher.Result result = WarmCommands.run(line.split(" "));
    System.out.print(result.out() + result.err());
    return result;
  }
}
