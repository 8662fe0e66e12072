package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.bookkeeper.peer.StartupStatus;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node may start its engines, and refuses a node that does not fit its cluster.
 *
 * <p>A voter whose disk went back in time could elect a lagging one, which discards committed
 * metadata. So when no quorum runs, the voters first compare their data, and the oldest joins last.
 */
final class ClusterJoin {
  private static final System.Logger LOG = System.getLogger(ClusterJoin.class.getName());
  private static final Duration RETRY = Duration.ofMillis(200);
  private static final Duration CONSENT_RETRY = Duration.ofSeconds(1);
  private static final Duration FIRST_REPORT = Duration.ofSeconds(5);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);
  private static final long FULL_BELOW_BYTES = 1 << 20;

  private final NodeConfig config;
  private final NodeDirectory directory;
  private final Optional<PeerTls> tls;
  private final ClusterMetadata.Reader metadata;
  private final Consent consent;
  private final PeerWait peerWait;
  private volatile StartupStatus status;
  private boolean acceptedOlderCluster;
  private long nextReportNanos = System.nanoTime() + FIRST_REPORT.toNanos();

  ClusterJoin(
      NodeConfig config,
      NodeDirectory directory,
      Optional<PeerTls> tls,
      long counter,
      Consent consent,
      PeerWait peerWait)
      throws IOException {
    this.config = config;
    this.directory = directory;
    this.tls = tls;
    this.consent = consent;
    this.peerWait = peerWait;
    metadata = new ClusterMetadata.Reader(config, tls);
    status =
        directory.hasZooKeeperData()
            ? ZooKeeperPeer.inspect(directory.zooKeeper(), counter)
            : new StartupStatus(StartupStatus.EMPTY, 0, counter, "is empty and waits for a quorum");
  }

  /** For the {@link StartupPort}. Any thread. */
  String statusText() {
    return consent.request().map(status::with).orElse(status).encode();
  }

  /**
   * Waits until this voter may start ZooKeeper.
   *
   * @param bootstrap null without {@code --bootstrap}
   * @return whether the peer may vote although it is empty
   */
  boolean awaitZooKeeperStart(@Nullable BootstrapCheck bootstrap)
      throws IOException, InterruptedException {
    while (true) {
      boolean isNew = bootstrap != null && status.isEmpty();
      List<String> unconfirmed = bootstrap != null && isNew ? bootstrap.unconfirmed() : List.of();
      if (isNew && unconfirmed.isEmpty()) {
        return true;
      }
      OtherVoters others = OtherVoters.probe(config, tls);
      Optional<ClusterMetadata> found =
          others.mayHaveQuorum() ? metadata.read(config.otherVoters()) : Optional.empty();
      if (found.isPresent()) {
        // Joining would discard this node's ZooKeeper data, so it objects first.
        check(found.get());
        if (isAccepted(newerThan(found.get()))) {
          acceptedOlderCluster = true;
          return false;
        }
      } else if (isNew) {
        pause(() ->
            "Waiting for %s to start with --bootstrap and an empty directory"
                .formatted(String.join(" and ", unconfirmed)));
      } else if (status.isEmpty() ? mayReplaceLostVoter(others) : mayVote(others)) {
        return status.isEmpty();
      }
    }
  }

  boolean mayVote(OtherVoters others) throws InterruptedException {
    // A voter that stayed up cannot have been restored, and two restarts should not cost a wait.
    boolean besideRunningVoter = others.running().size() == 1 && others.absent().size() == 1;
    if (directory.clusterInstance().isEmpty()
        || others.isAmongNewestTwo(status)
        || (besideRunningVoter && !peerWait.unlimited())
        || peerWait.isOver()) {
      return true;
    }
    String activity =
        others.absent().isEmpty()
            ? "waits for the voters with newer data to form a quorum"
            : "waits for %s, which may have newer data; %s"
                .formatted(
                    Peer.join(others.absent()),
                    peerWait.unlimited()
                        ? "its own directory is a copy, so start that node, with an empty directory if its disk is lost"
                        : "it goes on %d s after its start".formatted(PeerWait.LIMIT.toSeconds()));
    status = status.with(activity);
    pause(() -> "Waiting for ZooKeeper (%s). This node %s".formatted(diagnoseOthers(), activity));
    return false;
  }

  /** Only one of two empty voters asks for a vote, or they could elect each other. */
  boolean mayReplaceLostVoter(OtherVoters others) throws IOException, InterruptedException {
    Optional<Peer> empty = others.emptyBesideSurvivor();
    if (empty.isPresent() && config.voters().indexOf(empty.get()) >= config.id()) {
      Thread.sleep(RETRY);
      return consent.isGiven(
          "is empty, like %s, so ZooKeeper has no quorum. Going on with the third node loses the metadata changes that it missed"
              .formatted(empty.get()));
    }
    consent.withdraw();
    pause(() ->
        "This node is empty and waits for its cluster (%s). A new cluster needs --bootstrap"
            .formatted(diagnoseOthers()));
    return false;
  }

  private String diagnoseOthers() {
    return Peer.diagnose(config.otherVoters(), tls);
  }

  Optional<String> newerThan(ClusterMetadata cluster) {
    return !acceptedOlderCluster && status.counter() > cluster.counter(config.self()) + 1
        ? Optional.of(
            "has newer data than ZooKeeper, which went back in time. Joining discards what only this node knows")
        : Optional.empty();
  }

  /** Each of the two holds its {@link StartupPort} until it passes this, so both notice. */
  private Optional<String> restoredWithAnother(ClusterMetadata cluster) {
    if (!config.isVoter() || !isRestored(status, cluster.counter(config.self()))) {
      return Optional.empty();
    }
    return config.otherVoters().stream()
        .filter(peer ->
            StartupStatus.of(peer).filter(s -> isRestored(s, cluster.counter(peer))).isPresent())
        .findFirst()
        .map(
            "went back in time, like %s. If the third node was restored too, all changes after its snapshot are lost"
                ::formatted);
  }

  private static boolean isRestored(StartupStatus node, long counterInZooKeeper) {
    return !node.isEmpty() && node.counter() < counterInZooKeeper;
  }

  /** True if there is no loss or the operator has accepted it. Otherwise pauses. */
  private boolean isAccepted(Optional<String> loss) throws IOException, InterruptedException {
    if (loss.isEmpty() || consent.isGiven(loss.get())) {
      consent.withdraw();
      return true;
    }
    metadata.report(consent.request().orElseThrow());
    Thread.sleep(CONSENT_RETRY);
    return false;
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
        ClusterMetadata cluster = found.orElseThrow();
        if (!isAccepted(newerThan(cluster).or(() -> restoredWithAnother(cluster)))) {
          continue;
        }
        if (isNew) {
          directory.saveIdentity(instance.get());
        }
        return;
      }
      pause(() ->
          found.isPresent()
              ? "Waiting for node 1 to initialize the cluster"
              : "Waiting for ZooKeeper (%s)".formatted(Peer.diagnose(config.voters(), tls)));
    }
  }

  void check(ClusterMetadata cluster) {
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
      // A follower that cannot store the new epoch only starts another election.
      if (config.isVoter() && config.dataDir().toFile().getUsableSpace() < FULL_BELOW_BYTES) {
        LOG.log(
            Level.ERROR,
            "The volume of %s is full, and ZooKeeper must write to it to join a quorum; grow the volume"
                .formatted(config.dataDir()));
      }
      nextReportNanos = System.nanoTime() + REPORT_INTERVAL.toNanos();
    }
    Thread.sleep(RETRY);
  }
}
