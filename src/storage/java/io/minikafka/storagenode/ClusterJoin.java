package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.jspecify.annotations.Nullable;

/** Decides when a node may start its engines, and refuses a node that does not fit its cluster. */
final class ClusterJoin {
  private static final System.Logger LOG = System.getLogger(ClusterJoin.class.getName());
  private static final Duration RETRY = Duration.ofMillis(200);
  private static final Duration FIRST_REPORT = Duration.ofSeconds(5);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

  private final NodeConfig config;
  private final NodeDirectory directory;
  private final Optional<PeerTls> tls;
  private final ClusterMetadata.Reader metadata;
  private long nextReportNanos = System.nanoTime() + FIRST_REPORT.toNanos();

  ClusterJoin(NodeConfig config, NodeDirectory directory, Optional<PeerTls> tls) {
    this.config = config;
    this.directory = directory;
    this.tls = tls;
    metadata = new ClusterMetadata.Reader(config, tls);
  }

  /**
   * Waits until this voter may start ZooKeeper.
   *
   * @param bootstrap null without {@code --bootstrap}
   * @return whether the cluster is new, so that the peer may vote although it is empty
   */
  boolean awaitZooKeeperStart(@Nullable BootstrapCheck bootstrap)
      throws IOException, InterruptedException {
    List<Peer> others = config.otherVoters();
    if (directory.hasZooKeeperData()) {
      // The others may need this vote, so they get only one chance to object.
      metadata.read(others).ifPresent(this::check);
      return false;
    }
    while (true) {
      List<String> unconfirmed = bootstrap == null ? List.of() : bootstrap.unconfirmed();
      if (bootstrap != null && unconfirmed.isEmpty()) {
        return true;
      }
      Optional<ClusterMetadata> found = metadata.read(others);
      if (found.isPresent()) {
        check(found.get());
        return false;
      }
      pause(
          () ->
              bootstrap == null
                  ? "This node is empty and waits for its cluster (%s). A new cluster needs --bootstrap"
                      .formatted(Peer.diagnose(others, tls))
                  : "Waiting for %s to start with --bootstrap and an empty directory"
                      .formatted(String.join(" and ", unconfirmed)));
    }
  }

  /** Waits for ZooKeeper's quorum, and ties a new directory to the cluster. */
  void awaitCluster(ServerConfiguration bookie) throws IOException, InterruptedException {
    boolean isNew = directory.clusterInstance().isEmpty();
    while (true) {
      // Only a bootstrap gives empty voters a quorum; this also completes an interrupted one.
      Optional<ClusterMetadata> found =
          isNew && config.id() == 1 ? metadata.initialize(bookie) : metadata.read(config.voters());
      found.ifPresent(this::check);
      Optional<String> instance = found.flatMap(ClusterMetadata::instance);
      if (instance.isPresent()) {
        if (isNew) {
          directory.saveIdentity(instance.get());
        }
        return;
      }
      pause(
          () ->
              found.isPresent()
                  ? "Waiting for node 1 to initialize the cluster"
                  : "Waiting for ZooKeeper (%s)".formatted(Peer.diagnose(config.voters(), tls)));
    }
  }

  private void check(ClusterMetadata cluster) {
    String voters = Peer.join(config.voters());
    if (!cluster.peers().orElse(voters).equals(voters)) {
      throw new NodeFailure(
          "--peers starts with %s, but the running cluster has %s; the first three peers must be the same on every node",
          voters, cluster.peers().orElseThrow());
    }
    Optional<String> own = directory.clusterInstance();
    if (own.isPresent() && !own.equals(cluster.instance())) {
      throw new NodeFailure(
          "%s belongs to another cluster than the one that runs at %s, and was not touched; check --data-dir",
          config.dataDir(), voters);
    }
    if (!cluster.member() && directory.hasBookieData()) {
      throw new NodeFailure(
          "node %d was decommissioned; to add it again, start it with an empty --data-dir",
          config.id());
    }
    if (config.bootstrap() && cluster.member()) {
      throw new NodeFailure(
          "node %d is already a member of the running cluster; start without --bootstrap, and it refills itself",
          config.id());
    }
  }

  private void pause(Supplier<String> reason) throws InterruptedException {
    if (System.nanoTime() - nextReportNanos > 0) {
      LOG.log(Level.WARNING, reason);
      nextReportNanos = System.nanoTime() + REPORT_INTERVAL.toNanos();
    }
    Thread.sleep(RETRY);
  }
}
