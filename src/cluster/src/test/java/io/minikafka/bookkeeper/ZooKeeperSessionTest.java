package io.minikafka.bookkeeper;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import io.minikafka.it.cluster.Node;
import io.minikafka.suite.Extended;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class ZooKeeperSessionTest {
  private static final int SESSION_MS = 1_000;

  @TempDir Path data;

  private final int port = FreePorts.next();

  @Test
  void anOutageLeavesOneClientAndClosingLeavesNone() throws Exception {
    ZooKeeperSession[] opened = new ZooKeeperSession[1];
    try (var _ = startServer()) {
      Node.await(
          "a session",
          () -> {
            try {
              opened[0] = ZooKeeperSession.open("127.0.0.1:" + port, SESSION_MS, 120_000);
              return true;
            } catch (KeeperException.ConnectionLossException busyMachine) {
              return false;
            }
          });
    }
    try (ZooKeeperSession session = opened[0]) {
      awaitFailedAttempts(session);
      try (var _ = startServer()) {
        Node.await("one connected client", () -> responds(session) && clientThreads() == 1);
      }
      awaitFailedAttempts(session);
    }
    Node.await("the attempts to end", () -> clientThreads() == 0);
  }

  /** A busy machine can exceed the short session timeout. */
  private static boolean responds(ZooKeeperSession session) throws InterruptedException {
    try {
      return session.exists("/", false) != null;
    } catch (KeeperException e) {
      return false;
    }
  }

  private static void awaitFailedAttempts(ZooKeeperSession session) throws Exception {
    Node.await("the session to expire", () -> !session.getState().isAlive());
    Node.await(
        "a failed attempt",
        () -> {
          try {
            session.waitForConnection();
            return false;
          } catch (KeeperException.ConnectionLossException e) {
            return true;
          }
        });
    assertThrows(KeeperException.ConnectionLossException.class, session::waitForConnection);
  }

  private long clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches(".*SendThread\\(.*:" + port + "\\)"))
        .count();
  }

  private AutoCloseable startServer() throws Exception {
    ZooKeeperServer server = new ZooKeeperServer(data.toFile(), data.toFile(), SESSION_MS / 10);
    ServerCnxnFactory connections =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10);
    connections.startup(server);
    return () -> {
      connections.shutdown();
      server.getZKDatabase().close();
    };
  }
}
