package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.TestCluster.Machine;
import io.minikafka.it.cluster.Volume;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker is ready only if it could lead. Each test has a cluster ID of its own. */
@Chaos
class StandbyReadinessIT {
  private static final String OPEN = "-Dminikafka.security.enabled=false";
  private static final String FORCED = "-Dminikafka.cluster.settings-version=1";

  @TempDir static Path root;
  private static TestCluster cluster;

  private final int port = FreePorts.next();
  private final List<Broker> brokers = new ArrayList<>();

  @BeforeAll
  static void startStorage() throws Exception {
    cluster =
        new TestCluster(
                root,
                name ->
                    new Machine(
                        name.startsWith("broker") ? "127.0.0." + name.substring(6) : "127.0.0.1",
                        List.of()))
            .patient();
    cluster.bootstrap();
  }

  @AfterEach
  void killBrokers() {
    brokers.forEach(broker -> broker.node().kill());
  }

  @AfterAll
  static void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  private Broker broker() {
    brokers.add(cluster.addBroker("-Dminikafka.cluster-id=c" + port));
    return brokers.getLast();
  }

  @Test
  void aStandbyWithoutTheLeadersSecurityCannotLeadUnlessTheChangeIsDeliberate() throws Exception {
    Path password = Files.writeString(root.resolve("password"), "correct-horse-battery");
    String[] secured = {
      "-Dminikafka.security.enabled=true", "-Dminikafka.security.admin-password-file=" + password
    };
    Broker leader = broker();
    leader.node().start(secured).awaitOutput(" serves: ");

    Broker standby = broker();
    standby.node().start(OPEN).awaitOutput(" stands by");
    assertTrue(standby.node().output().contains("minikafka.security.enabled is the default here"));
    leader.node().kill();
    Node.await("the loss of the leader", () -> readiness(standby) == 503);
    leader.node().start(secured).awaitOutput(" serves: ");
    assertFalse(standby.hasTakenOver());
    standby.node().kill();
    standby.node().start(secured[0], secured[1] + "-missing").assertRefused(1, "password-missing");

    standby.node().start(secured).awaitOutput(" stands by");
    Files.delete(password);
    standby.node().awaitOutput("cannot take over: minikafka.security.admin-password-file");
    assertEquals(503, readiness(standby));
    Files.writeString(password, "correct-horse-battery");
    Node.await("readiness", () -> readiness(standby) == 200);

    standby.node().kill();
    standby.node().start(OPEN, FORCED).awaitOutput(" stands by");
    leader.node().terminate();
    standby.node().awaitOutput(" serves: ");
    assertTrue(standby.node().output().contains("Changing the cluster's settings"));
    leader.node().start(secured).awaitOutput("settings-version=2");

    // The earlier settings return without a version, once both brokers have them.
    standby.node().terminate();
    standby.node().start(secured);
    Node.await(
        "a leader", () -> (leader.node().output() + standby.node().output()).contains(" serves: "));
  }

  @Test
  void aStandbyThatForgetsSecurityWaitsInsteadOfTakingOverAndExiting() throws Exception {
    Broker broker = broker();
    Node node = broker.node();
    node.start("-Dminikafka.security.enabled=true", "-Dminikafka.security.super-users=ops");
    node.awaitOutput(" serves: ");
    node.terminate();

    // A single broker may change the cluster's settings, so only the data's mark stops it.
    node.start().awaitOutput("cannot take over: the cluster's data has served with security");
    assertEquals(503, readiness(broker));
    assertFalse(broker.hasTakenOver());
    node.terminate();

    node.start(OPEN).awaitOutput(" serves: ");
    node.terminate();
    node.start().awaitOutput(" serves: ");
  }

  @Test
  void aStandbyDropsTheBucketOnlyOnRequestAndWithoutRemoteSegments() throws Exception {
    String bucket = "--bucket=" + S3Server.url("readiness");
    String noBucket = "--bucket=none";
    Broker broker = broker();
    Operator operator = new Operator(broker.adminAddress());
    try (var minio = Minio.start(root.resolve("minio"))) {
      Node node = broker.node().environment(minio.environment());
      node.start(bucket).awaitOutput(" serves: ");
      node.terminate();
      node.start().awaitOutput("cannot take over: the cluster's data had a bucket");
      node.terminate();
      node.start(noBucket).awaitOutput(" serves: ");
      node.terminate();

      node.start(bucket, "-Dminikafka.topics=t:1:segment.bytes=1024").awaitOutput(" serves: ");
      for (int i = 0; i < 2; i++) {
        operator.run(0, "log append t 0 --value " + "x".repeat(1024));
      }
      Node.await("a remote segment", () -> operator.bucketStatus().getRemoteBytes() > 0);
      node.terminate();
      node.start(noBucket).awaitOutput("cannot take over: the cluster's data has segments in");
      assertFalse(broker.hasTakenOver());
    }
  }

  @Test
  void aStandbyWhosePortIsTakenWaitsUntilItIsFree() throws Exception {
    Broker leader = broker();
    leader.node().start().awaitOutput(" serves: ");
    Broker standby = broker();
    Operator operator = new Operator(standby.adminAddress());
    try (var _ =
        new ServerSocket(port, 1, InetAddress.getByName(standby.dataAddress().split(":", -1)[0]))) {
      new Operator(leader.adminAddress()).status();
      standby.node().start("-Dminikafka.listeners=OTHER://:" + port);
      String problem = "broker %s is not ready: the data port".formatted(standby.adminAddress());
      operator.await(problem, status -> status.getProblemsList().toString().contains(problem));
      assertEquals(503, readiness(standby));

      leader.node().terminate();
      operator.await(
          "no leader", status -> status.getProblemsList().contains("no broker is serving"));
      assertTrue(operator.run(1, "cluster status --check").contains(problem));
    }
    standby.node().awaitOutput(" serves: ");
  }

  @Test
  void aMistypedClusterIdDoesNotStartAnEmptyClusterAtTheSameAddress() throws Exception {
    String[] address = {"-Dminikafka.advertised-host=brokers", "-Dminikafka.advertised-port=9092"};
    Broker leader = broker();
    leader.node().start(address).awaitOutput(" serves: ");
    new Operator(leader.adminAddress()).status();

    Broker mistyped = cluster.addBroker("-Dminikafka.cluster-id=mistyped");
    brokers.add(mistyped);
    mistyped.node().start(address).awaitOutput("check minikafka.cluster-id");
    assertEquals(503, readiness(mistyped));
    assertFalse(mistyped.hasTakenOver());
  }

  @Test
  void aLeaderWhoseCacheDiskHangsGivesWay() throws Exception {
    Broker leader = broker();
    Volume cache = cluster.loopVolume(leader.node().toString(), 128);
    leader.node().start().awaitOutput(" serves: ");
    new Operator(leader.adminAddress()).run(0, "topic create before");
    Broker standby = broker();
    standby.node().start().awaitOutput(" stands by");

    try (var _ = cache.freeze()) {
      standby.node().awaitOutput(" serves: ");
      assertTrue(new Operator(standby.adminAddress()).run(0, "topic list").contains("before"));
    }
    assertEquals(1, leader.node().exitCode());
    assertTrue(leader.node().output().contains("its cache disk has not completed a write"));
  }

  private static int readiness(Broker broker) throws IOException {
    var url = URI.create("http://" + broker.adminAddress() + "/q/health/ready").toURL();
    var connection = (HttpURLConnection) url.openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }
}
