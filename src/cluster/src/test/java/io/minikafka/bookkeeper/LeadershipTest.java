package io.minikafka.bookkeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import io.minikafka.it.cluster.Node;
import io.minikafka.suite.Extended;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two brokers on a ZooKeeper server in this JVM. Sessions expire only when a test says so. */
@Extended
class LeadershipTest {
  private static final int SESSION_MS = 60_000;

  @TempDir Path data;

  private final AtomicLong nanos = new AtomicLong();
  private final List<ZooKeeper> clients = new ArrayList<>();
  private ZooKeeperServer server;
  private ServerCnxnFactory port;
  private ZooKeeper firstClient;
  private Leadership first;
  private Leadership second;

  @BeforeEach
  void electTheFirst() throws Exception {
    server = new ZooKeeperServer(data.toFile(), data.toFile(), SESSION_MS / 10);
    port =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    port.startup(server);
    firstClient = connect();
    firstClient.create(
        Leadership.TERM, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    first = new Leadership(firstClient, "", "first:8080", nanos::get);
    second = new Leadership(connect(), "", "second:8080", nanos::get);
    assertTrue(first.tryAcquire());
  }

  @AfterEach
  void stop() throws Exception {
    for (ZooKeeper client : clients) {
      client.close();
    }
    port.shutdown();
    server.getZKDatabase().close();
  }

  @Test
  void aLeaderDoesNotOutlastARestoreOfZooKeeper() throws Exception {
    assertTrue(first.renew());
    byte[] term = firstClient.getData(Leadership.TERM, false, null);
    firstClient.delete(Leadership.TERM, -1);
    firstClient.create(Leadership.TERM, term, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    assertFalse(first.renew());
    assertFalse(first.holdsLease());
  }

  @Test
  void theLoserHasNoLeaseAndKnowsTheLeader() throws Exception {
    assertFalse(second.tryAcquire());
    assertTrue(second.renew());
    assertTrue(first.holdsLease());
    assertFalse(second.holdsLease());
    assertEquals(Optional.of("first:8080"), second.leader());
  }

  @Test
  void theLeaseEndsBeforeTheSessionCanAndReturnsWithARenewal() throws Exception {
    nanos.addAndGet(MILLISECONDS.toNanos(SESSION_MS * 2 / 3) - 1);
    assertTrue(first.holdsLease());
    nanos.incrementAndGet();
    assertFalse(first.holdsLease());
    assertTrue(first.renew());
    assertTrue(first.holdsLease());
  }

  @Test
  void aLeaderOutlastsItsSessionIfNobodyElseHasWon() throws Exception {
    long expired = expireTheFirstSession();
    assertTrue(first.renew());
    assertTrue(first.holdsLease());
    assertNotEquals(expired, firstClient.getSessionId());
    assertFalse(second.tryAcquire());
  }

  @Test
  void aLeaderIsDeposedEvenIfItsSuccessorHasLeftAgain() throws Exception {
    assertFalse(second.tryAcquire());
    expireTheFirstSession();
    assertTrue(second.tryAcquire());
    second.resign();
    assertFalse(first.renew());
    assertFalse(first.holdsLease());
  }

  /** ZooKeeper can expire a session just after a write, if a follower has not reported it yet. */
  @Test
  void nobodyWinsDuringTheLeaseEvenIfTheSessionEndsEarly() throws Exception {
    assertFalse(second.tryAcquire());
    nanos.addAndGet(MILLISECONDS.toNanos(SESSION_MS));
    assertTrue(first.renew());
    endTheFirstSession();
    while (first.holdsLease()) {
      assertFalse(second.tryAcquire());
      nanos.addAndGet(MILLISECONDS.toNanos(SESSION_MS / 10));
    }
    nanos.addAndGet(MILLISECONDS.toNanos(SESSION_MS / 10));
    assertTrue(second.tryAcquire());
  }

  @Test
  void resigningLetsAnotherWinAndNeverRemovesIt() throws Exception {
    first.resign();
    assertFalse(first.holdsLease());
    assertTrue(second.tryAcquire());
    first.resign();
    assertFalse(first.tryAcquire());
    assertTrue(second.renew());
  }

  @Test
  @Timeout(30)
  void aWaitingStandbyIsWokenByARenewalAResignationAndALostSession() throws Exception {
    assertFalse(second.tryAcquire());
    assertTrue(first.renew());
    second.awaitChange(Long.MAX_VALUE);

    assertFalse(second.tryAcquire());
    first.resign();
    second.awaitChange(Long.MAX_VALUE);

    assertTrue(first.tryAcquire());
    assertFalse(second.tryAcquire());
    endTheFirstSession();
    second.awaitChange(Long.MAX_VALUE);
  }

  @Test
  void aRenewalDoesNotReviveAnEndedLease() throws Exception {
    first.endLease();
    assertTrue(first.renew());
    assertFalse(first.holdsLease());
  }

  private long expireTheFirstSession() throws Exception {
    long session = endTheFirstSession();
    nanos.addAndGet(MILLISECONDS.toNanos(SESSION_MS));
    return session;
  }

  private long endTheFirstSession() throws Exception {
    long session = firstClient.getSessionId();
    server.expire(session);
    Node.await("the session to expire", () -> server.getZKDatabase().getNode("/leader") == null);
    return session;
  }

  private ZooKeeper connect() throws Exception {
    clients.add(ZooKeeperSession.open("127.0.0.1:" + port.getLocalPort(), SESSION_MS, SESSION_MS));
    return clients.getLast();
  }
}
