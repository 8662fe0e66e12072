package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.PatchAgent;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Traffic;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faults that {@link ClusterChaosIT} does not make, and mistakes that need a running cluster. */
@Chaos
class ClusterFaultsIT {
  @TempDir Path root;

  /**
   * A follower gives up if the elected leader opens its port late. With the third node down, the
   * leader must then not wait for it until {@code initLimit}, which here outlasts the test.
   */
  @Test
  void anElectionOverTlsEndsAlthoughTheFollowerGivesUpOnItsWinner() throws Exception {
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
