package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.bookkeeper.peer.ReportZnodes;
import io.minikafka.membership.node.StorageRoles;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.zookeeper.KeeperException;

/**
 * Tells the brokers about this node's roles, clock and certificates. Its writes also give the
 * voters of an idle cluster something to log. It never touches the disk.
 */
final class NodeReporter {
  private static final System.Logger LOG = System.getLogger(NodeReporter.class.getName());
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final ReportZnodes reports;
  private final String bookieId;
  private final StorageRoles roles;
  private final Optional<PeerTls> tls;

  NodeReporter(NodeZnodes znodes, StorageRoles roles, Optional<PeerTls> tls) {
    this.reports = new ReportZnodes(znodes.zk(), ReportZnodes.STORAGE_NODES);
    this.bookieId = znodes.bookieId();
    this.roles = roles;
    this.tls = tls;
  }

  /** Call before the bookie registers: brokers trust a bookie that has no report. */
  void start() throws InterruptedException {
    publish();
    Thread.ofPlatform().daemon().name("minikafka-report").start(this::run);
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(roles.problem().isEmpty() ? INTERVAL : StorageRoles.CHECK_INTERVAL);
        publish();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void publish() throws InterruptedException {
    try {
      reports.write(
          bookieId,
          roles.problem().orElse(""),
          tls.map(PeerTls::certificates).orElse(Map.of()),
          new Properties());
    } catch (IOException | KeeperException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not publish this node's report", e);
    }
  }
}
