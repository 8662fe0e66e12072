package io.minikafka.it.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades data that the previous release has served with security or a bucket, and goes back. */
@Chaos
@Upgrade
@Timeout(600)
class DataMarksUpgradeIT {
  private static final String SECURED = "-Dminikafka.security.enabled=true";
  private static final String OPEN = "-Dminikafka.security.enabled=false";
  private static final String NO_BUCKET = "--bucket=none";

  @TempDir Path root;

  private final String previous =
      Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();
  private String admin;
  private String login;

  @BeforeEach
  void writePassword() throws IOException {
    Path password = Files.writeString(root.resolve("password"), "correct-horse-battery");
    admin = "-Dminikafka.security.admin-password-file=" + password;
    login = " --user admin --password-file " + password;
  }

  @Test
  void aSingleBrokerNeedsOnlyItsOwnSettings() throws Exception {
    int httpPort = FreePorts.next();
    var operator = new Operator("127.0.0.1:" + httpPort);
    String bucket = "--bucket=" + S3Server.url("marks");
    List<String> serve =
        List.of(
            Node.launcher(), "serve", "--host=127.0.0.1", "--port=0", "--http-port=" + httpPort);
    try (var minio = Minio.start(root.resolve("minio"));
        var node = new Node(root.resolve("data"), serve).environment(minio.environment())) {
      node.useLauncher(previous).start(SECURED, admin, bucket).awaitOutput("This broker owns");
      createAcl(operator);

      replace(node, Node.launcher(), bucket).assertRefused(1, "has served with security");
      node.start(SECURED, admin).assertRefused(1, "had a bucket");
      node.start(SECURED, admin, bucket).awaitOutput(" serves: ");

      replace(node, previous, SECURED, admin, bucket).awaitOutput("This broker owns");
      operator.run(0, "backup create " + root.resolve("archive") + login);

      replace(node, Node.launcher(), OPEN, NO_BUCKET).awaitOutput(" serves: ");
      replace(node, previous).awaitOutput(" serves: ");
      replace(node, Node.launcher()).awaitOutput(" serves: ");
    }
  }

  @Test
  void aSecuredClusterRollsAndGoesBack() throws Exception {
    try (var cluster = new TestCluster(root).patient().useLauncher(previous).bootstrap()) {
      Broker first = cluster.addBroker(SECURED, admin);
      Broker second = cluster.addBroker(SECURED, admin);
      first.node().start().awaitOutput(" serves: ");
      createAcl(new Operator(first.adminAddress()));

      rollAndGoBack(first.node(), second.node());
    }
  }

  @Test
  void aClusterThatThePreviousReleaseHasOpenedRollsWithoutASetting() throws Exception {
    try (var cluster = new TestCluster(root).patient().useLauncher(previous).bootstrap()) {
      Broker first = cluster.addBroker();
      Broker second = cluster.addBroker();
      first.node().start(SECURED, admin).awaitOutput(" serves: ");
      createAcl(new Operator(first.adminAddress()));

      second.node().useLauncher(Node.launcher()).start().awaitOutput("has served with security");
      assertFalse(new Operator(second.adminAddress()).isReady());
      assertEquals(143, second.node().terminate());

      replace(first.node(), previous, OPEN).awaitOutput(" serves: ");
      rollAndGoBack(first.node(), second.node());
    }
  }

  /** Each leader is stopped only once the other broker could follow it at once. */
  private void rollAndGoBack(Node leader, Node other) throws Exception {
    other.useLauncher(Node.launcher()).start().awaitOutput(" stands by: ");
    assertEquals(143, leader.terminate());
    other.awaitOutput(" serves: ");
    leader.start().awaitOutput(" stands by: ");
    assertEquals(143, other.terminate());
    leader.awaitOutput(" serves: ");
  }

  private void createAcl(Operator operator) throws Exception {
    operator.run(0, "acl create bob --topic t --operation read" + login);
  }

  private static Node replace(Node node, String launcher, String... flags) throws Exception {
    assertEquals(143, node.terminate(), node.output());
    return node.useLauncher(launcher).start(flags);
  }
}
