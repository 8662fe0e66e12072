package io.minikafka.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.security.TestCertificate;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Faults and mistakes that need a running cluster, one scenario each. */
@EnabledIfSystemProperty(named = "chaos", matches = "true")
class ClusterFaultsIT {
  @TempDir Path root;

  @Test
  void dataSurvivesWipingEveryStorageNodeInTurnOverTls() throws Exception {
    TestCertificate ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
    try (TestCluster cluster =
        new TestCluster(root).patient().tls(ca, ca.issue("node", 1)).bootstrap()) {
      assertBookieRefusesPlaintext(cluster.voters().getFirst());
      Node broker = cluster.addBroker().node();
      broker.start().awaitOutput(" serves: ");
      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        for (Node node : cluster.storage()) {
          traffic.awaitProgress();
          node.wipe();
          traffic.awaitProgress();
          node.start().awaitOutput("Refilled");
        }
        broker.wipe();
        broker.start();
        traffic.awaitProgress();
        traffic.stopAndVerify();
      }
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
  void aPausedLeaderIsReplacedAndAnswersNothingWhenItWakes() throws Throwable {
    // A paused process keeps its port, so the brokers need an address each.
    try (TestCluster cluster =
        new TestCluster(
                root,
                name ->
                    new TestCluster.Machine(
                        name.equals("broker2") ? "127.0.0.2" : "127.0.0.1", List.of()))
            .patient()
            .bootstrap()) {
      Broker leader = cluster.addBroker();
      Node paused = leader.node();
      Node standby = cluster.addBroker().node();
      paused.start().awaitOutput(" serves: ");
      standby.start().awaitOutput(" stands by: ");
      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        traffic.awaitProgress();
        int port = Integer.parseInt(leader.dataAddress().replaceFirst(".*:", ""));
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
          assertTrue(isAnswered(client, () -> {}));
          paused.suspend();
          standby.awaitOutput(" serves: ");
          traffic.awaitProgress();
          assertFalse(isAnswered(client, paused::resume), "it answered without a lease");
        }
        paused.assertRefused(1, "this broker left its cluster");
        traffic.stopAndVerify();
      }
    }
  }

  /** Sends Kafka's ApiVersions request, and waits for the response or the connection's end. */
  private static boolean isAnswered(Socket socket, Executable afterSending) throws Throwable {
    socket.setSoTimeout(Node.LIMIT_S * 1000);
    socket.getOutputStream().write(ByteBuffer.allocate(14).putInt(10).putShort((short) 18).array());
    afterSending.execute();
    try {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      in.skipNBytes(in.readInt());
      return true;
    } catch (EOFException | SocketException closed) {
      return false;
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
