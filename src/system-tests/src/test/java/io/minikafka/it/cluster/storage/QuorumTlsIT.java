package io.minikafka.it.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** ZooKeeper's defaults for TLS change between its patch releases. */
@Chaos
@Timeout(600)
class QuorumTlsIT {
  /** The peers are at 127.0.0.1, whose reverse name is localhost. */
  @Test
  void aCertificateNeedsExactlyTheAddressInPeers(@TempDir Path root) throws Exception {
    TestCertificate ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
    try (var cluster = new TestCluster(root).patient().tls(ca, ca.issueForAddressOnly("node"))) {
      cluster.bootstrap();
      String byName = Peer.join(cluster.voters()).replace("127.0.0.1", "localhost");
      Node refused = cluster.addBrokerOn(byName, List.of()).node().start();
      refused.awaitOutput("No name matching localhost");
      refused.kill();
      cluster.addBroker().node().start().awaitOutput(" serves: ");
    }
  }

  @Test
  void aNodeConnectsToItsPeersWithTls13(@TempDir Path root) throws Exception {
    TestCertificate ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
    TestCertificate node = ca.issue("node", 1);
    try (var cluster = new TestCluster(root).patient().tls(ca, node)) {
      cluster.bootstrap();
      cluster.storage().subList(1, 3).forEach(Node::kill);

      // The remaining node starts an election, and connects to this port.
      int port = cluster.voters().getLast().electionPort();
      try (ServerSocket peer =
          node.context(ca)
              .getServerSocketFactory()
              .createServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
        peer.setSoTimeout(Node.LIMIT_S * 1000);
        try (var socket = (SSLSocket) peer.accept()) {
          assertEquals("TLSv1.3", socket.getSession().getProtocol());
        }
      }
    }
  }
}
