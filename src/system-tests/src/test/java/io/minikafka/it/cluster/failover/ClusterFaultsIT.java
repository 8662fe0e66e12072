package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.PatchAgent;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Traffic;
import io.minikafka.it.cluster.failover.DocumentedCluster.Backend;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Faults that {@link ClusterChaosIT} does not make, and mistakes that need a running cluster. */
@Chaos
class ClusterFaultsIT {
  @TempDir Path root;

  /**
   * A follower gives up if the elected leader opens its port late. With the third node down, the
   * leader must then not wait for it until {@code initLimit}, which here outlasts the test.
   */
  @Test
  void anElectionOverTlsEndsAlthoughTheFollowerTimesOutOnItsWinner() throws Exception {
    String slowLeader =
        PatchAgent.delayOnce(
            root, "org.apache.zookeeper.server.quorum.QuorumPeer#makeLeader", 5_000);
    TestCertificate ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
    try (TestCluster cluster = new TestCluster(root).patient().tls(ca, ca.issue("node", 1))) {
      cluster.bootstrap();
      assertBookieRefusesPlaintext(cluster.voters().getFirst());
      cluster.storage().forEach(Node::kill);
      List<Node> majority = cluster.storage().subList(0, 2);
      for (Node node : majority) {
        node.javaOptions(slowLeader)
            .start("-Dzookeeper.leaderConnectDelayDuringRetryMs=100", "-Dzookeeper.initLimit=4000");
      }
      for (Node node : majority) {
        node.awaitOutput(" serves: ");
      }
      String logs = majority.getFirst().output() + majority.getLast().output();
      assertTrue(logs.contains("retries exceeded"), logs);
    }
  }

  private static void assertBookieRefusesPlaintext(Peer node) throws IOException {
    try (Socket socket = node.connect(node.bookiePort())) {
      socket.setSoTimeout(Node.LIMIT_S * 1000);
      // Version 2 of BookKeeper's protocol: read entry 0 of ledger 0.
      int header = 2 << 24 | BookieProtocol.READENTRY << 16;
      socket.getOutputStream().write(ByteBuffer.allocate(24).putInt(20).putInt(header).array());
      assertEquals(
          BookieProtocol.EUA, ByteBuffer.wrap(socket.getInputStream().readNBytes(12)).getInt(8));
    }
  }

  @ParameterizedTest
  @EnumSource
  void theManualsCommandsSurviveAFailover(Backend backend) throws Exception {
    failOver(backend, false);
  }

  @ParameterizedTest
  @EnumSource
  void theManualsCommandsSurviveAFailoverWithOnlyIpv6(Backend backend) throws Exception {
    failOver(backend, true);
  }

  private void failOver(Backend backend, boolean onlyIpv6) throws Exception {
    try (var cluster = new DocumentedCluster(root)) {
      cluster.install(backend, onlyIpv6, Node.launcher());
      Node leader = cluster.brokers.getFirst();
      Node standby = cluster.brokers.getLast();
      leader.start().awaitOutput(" serves: ");
      assertKnownAs(cluster.host(leader), cluster.operator(leader));
      standby.start().awaitOutput(" stands by: ");
      cluster.operator(standby).awaitHealthy();
      writeThrough(cluster, standby);
      leader.wipe();
      standby.awaitOutput(" serves: ");
      assertReadsThrough(cluster, standby);
    }
  }

  private static void assertKnownAs(String host, Operator leader) {
    ServerAddress known = ServerAddress.parse(leader.status().getBrokers(0).getAddress());
    assertEquals(InetAddress.ofLiteral(host), InetAddress.ofLiteral(known.host()));
  }

  private static void writeThrough(DocumentedCluster cluster, Node broker) throws Exception {
    cluster.run(
        "$0 topic create orders --admin '%1$s:8080'; echo hello | $0 produce orders --broker '%1$s:9092'"
            .formatted(cluster.host(broker)));
  }

  private static void assertReadsThrough(DocumentedCluster cluster, Node broker) throws Exception {
    String output = cluster.run("$0 consume orders --from beginning --broker " + broker + ":9092");
    assertEquals(1, output.lines().filter("hello"::equals).count(), output);
  }

  @ParameterizedTest
  @EnumSource
  @Upgrade
  void theManualsClusterIsUpgradedOneHostAtATime(Backend backend) throws Exception {
    String previous =
        Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();
    try (var cluster = new DocumentedCluster(root)) {
      cluster.install(backend, false, previous);
      Node first = cluster.brokers.getFirst();
      Node second = cluster.brokers.getLast();
      first.start().awaitOutput(" serves: ");
      writeThrough(cluster, first);
      second.start().awaitOutput(" stands by: ");
      for (Node node : cluster.storage) {
        cluster.operator(first).awaitHealthy();
        node.terminate();
        node.useLauncher(Node.launcher()).start().awaitOutput(" serves: ");
      }
      cluster.operator(first).awaitHealthy();
      second.terminate();
      second.useLauncher(Node.launcher()).start().awaitOutput(" stands by: ");
      cluster.operator(first).awaitHealthy();
      first.terminate();
      second.awaitOutput(" serves: ");
      first.useLauncher(Node.launcher()).start().awaitOutput(" stands by: ");
      assertReadsThrough(cluster, first);

      first.terminate();
      first.useLauncher(previous).start().awaitOutput(" stands by: ");
      second.terminate();
      first.awaitOutput(" serves: ");
      assertReadsThrough(cluster, first);
    }
  }

  @Test
  void aBrokerWithSeveralAddressesChoosesOneThatItsPeersReach() throws Exception {
    try (var cluster = new DocumentedCluster(root)) {
      cluster.install(Backend.BUCKET, false, Node.launcher());
      Node broker = cluster.brokers.getFirst();
      String own = cluster.host(broker);
      String floating = own.replaceFirst("\\d+$", "100");
      cluster.network.configure(
          "b1",
          """
          address add %s/24 dev eth0
          link add second index 900 type veth peer name other
          address add 192.0.2.1/24 dev second
          link set other up
          link set second up\
          """
              .formatted(floating));
      Map<String, String> byAdvertised = Map.of(floating, own, "192.0.2.2", "192.0.2.1");
      for (var expected : new TreeMap<>(byAdvertised).entrySet()) {
        var advertised = InetAddress.ofLiteral(expected.getKey());
        cluster.network.nameServer().set("brokers.example", List.of(advertised));
        broker.start().awaitOutput(" serves: ");
        assertKnownAs(expected.getValue(), cluster.operator(broker));
        broker.terminate();
      }

      cluster.network.setHostsEntry("b1", floating + " b1");
      broker.start().awaitOutput(" serves: ");
      assertKnownAs(floating, cluster.operator(broker));
    }
  }

  @Test
  void aStorageNodeWhoseNameIsOnLoopbackNamesTheCause() throws Exception {
    try (var cluster = new DocumentedCluster(root)) {
      Node node = cluster.node("s1", "storage --id 1 --peers s1,s2,s3 --bootstrap");
      node.start().assertRefused(2, "--host s1");
      node.start("--host=s1").assertRefused(1, "s1 resolves to the loopback address 127.0.1.1");
      cluster.network.setHostsEntry("s1", cluster.host(node) + " s1");
      node.start("--host=s1").awaitOutput("to start with --bootstrap");
    }
  }

  @Test
  void aClusterOnOneMachineStaysOnLoopback() throws Exception {
    try (var cluster = new DocumentedCluster(root)) {
      String peers = "b1:2181,b1:2191,localhost:2201";
      List<Node> storage = new ArrayList<>();
      for (int id = 1; id <= 3; id++) {
        storage.add(
            cluster
                .node("b1", "s" + id, "storage --bootstrap --id " + id + " --peers " + peers)
                .start());
      }
      for (Node node : storage) {
        node.awaitOutput(" serves: ");
      }
      Node broker = cluster.node("b1", "serve --cluster " + peers);
      broker.start().awaitOutput(" serves: ");
      assertEquals(
          "localhost:8080",
          cluster.run("b1", "$0 cluster status | grep -o '^localhost:8080'").strip());
      broker.terminate();
      broker.start("--host=0.0.0.0").awaitOutput(" serves: ");
      assertKnownAs("127.0.1.1", cluster.operator(broker));
    }
  }

  @Test
  void aStandbyAndTheOtherNodesOutlastALossOfQuorum() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().bootstrap()) {
      Broker standby = cluster.addBroker();
      cluster.addStorage().start().awaitOutput(" serves: ");
      Broker leader = cluster.addBroker();
      leader.node().start().awaitOutput(" serves: ");
      standby.node().start().awaitOutput(" stands by: ");
      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        traffic.awaitProgress();
        // A leader ends if it cannot write, so only the standby is sure to last.
        leader.node().kill();
        List<Node> stopped = cluster.storage().subList(0, 2);
        stopped.forEach(Node::kill);
        standby.node().awaitOutput("Retrying; ");
        for (Node node : stopped) {
          node.start();
        }
        standby.node().awaitOutput(" serves: ");
        traffic.awaitProgress();
        traffic.stopAndVerify();
        assertTrue(cluster.storage().stream().allMatch(Node::isAlive));
      }
    }
  }

  @Test
  void aWipedNodeWithBootstrapGetsNoVoteWhileItsClusterIsDown() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().bootstrap()) {
      Node wiped = cluster.storage().get(0);
      Node down = cluster.storage().get(1);
      wiped.wipe();
      down.kill();
      wiped.start("--bootstrap").awaitOutput("to start with --bootstrap and an empty directory");
      assertFalse(Files.exists(wiped.dataDir().resolve("zookeeper")));
      down.start().awaitOutput(" serves: ");
      wiped.assertRefused(1, "already a member of the running cluster");
    }
  }

  @Test
  void nodesAndBrokersThatDoNotFitTheClusterAreRefused() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().bootstrap()) {
      Node tooMany = cluster.addBroker("-Dminikafka.cluster.replicas=3").node();
      tooMany.start("-Dminikafka.cluster.connect-timeout-ms=0");
      tooMany.assertRefused(1, "needs 4 storage nodes, but 3 have joined");

      Node first = cluster.storage().getFirst();
      assertEquals(143, first.terminate());
      List<Peer> voters = cluster.voters();
      String swapped = Peer.join(List.of(voters.get(0), voters.get(2), voters.get(1)));
      try (Node wrongPeers =
          new Node(
              root.resolve("wrong"),
              List.of(Node.launcher(), "storage", "--id", "1", "--peers", swapped))) {
        wrongPeers.start().assertRefused(1, "the running cluster has " + Peer.join(voters));
      }

      Path identity = first.dataDir().resolve("storage.properties");
      String own = Files.readString(identity);
      Files.writeString(identity, own.replace("cluster=", "cluster=other-"));
      first.start().assertRefused(1, "belongs to another cluster");
      Files.writeString(identity, own);
      first.start().awaitOutput(" serves: ");
      assertFalse(first.output().contains("Refilling"));
    }
  }
}
