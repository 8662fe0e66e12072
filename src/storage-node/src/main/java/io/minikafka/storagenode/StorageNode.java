package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.membership.node.StorageRoles;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.jspecify.annotations.Nullable;

/** Starts the parts of a storage node in order, and logs how their state changes. */
final class StorageNode {
  private static final System.Logger LOG = System.getLogger(StorageNode.class.getName());
  private static final Duration AUTO_RECOVERY_RETRY = Duration.ofSeconds(5);

  /** Without a quorum the bookie cannot unregister. Its journal makes an abrupt end safe. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final NodeConfig config;
  private final Consumer<String> failed;
  private final ZooKeeperPeer zooKeeper = new ZooKeeperPeer();
  private final HealthServer health = new HealthServer();
  private final WriteStats writes = new WriteStats();
  private final Consent consent;
  private final StorageRoles roles;
  private volatile Optional<PeerTls> tls = Optional.empty();
  private volatile @Nullable Bookie bookie;
  private volatile boolean stopping;

  // Touched only by the main thread.
  private OptionalInt loggedTransactions = OptionalInt.empty();

  /**
   * @param failed told, on any thread, why the process must end
   */
  StorageNode(NodeConfig config, Consumer<String> failed) {
    this.config = config;
    roles = new StorageRoles(config.isVoter());
    consent = new Consent(config.dataDir());
    this.failed =
        reason -> {
          if (!stopping) {
            failed.accept(reason);
          }
        };
  }

  /** Returns after {@link #stop}. */
  void run(Runnable ready) throws Exception {
    InetAddress listen = config.listenAddress();
    NodeDirectory directory = openDirectory();
    requireFreePorts(listen);
    config.httpPort().ifPresent(port -> health.start(listen, port, this::metrics));
    tls = installTls(directory);
    ServerConfiguration settings = BookieSettings.of(config, directory, listen, tls);
    WriteCounter counter = new WriteCounter(directory);
    PeerWait peerWait = new PeerWait(counter.isCopy());
    ClusterJoin join = new ClusterJoin(config, directory, tls, counter.value(), consent, peerWait);
    if (config.isVoter()) {
      BootstrapCheck bootstrap = config.bootstrap() ? new BootstrapCheck(config) : null;
      try (var _ =
          bootstrap == null
              ? new StartupPort(config.self(), listen, true, join::statusText)
              : new StartupPort(config.self(), listen, false, bootstrap::text)) {
        boolean votesEmpty = join.awaitZooKeeperStart(bootstrap);
        zooKeeper.start(config, directory.zooKeeper(), listen, votesEmpty, failed);
        join.awaitCluster(settings);
      }
    } else {
      join.awaitCluster(settings);
    }
    Bookie started =
        new Bookie(
            settings,
            new Bookie.Node(directory, counter, consent, peerWait, writes, roles, tls),
            failed);
    bookie = started;
    directory.fsyncStartupFiles();
    ready.run();
    if (tls.isEmpty() && !listen.isLoopbackAddress()) {
      LOG.log(
          Level.WARNING,
          "TLS is off: anyone who can reach this node can read and delete all data."
              + " Set --tls-cert, --tls-key and --tls-ca");
    }
    Thread.ofPlatform().daemon().name("minikafka-auto-recovery").start(() -> recover(started));
    try {
      watch(started);
    } finally {
      // It holds the lock.
      Reference.reachabilityFence(directory);
    }
  }

  private NodeDirectory openDirectory() {
    try {
      return new NodeDirectory(config);
    } catch (IOException e) {
      throw new NodeFailure("the data directory %s cannot be used: %s", config.dataDir(), e);
    }
  }

  private void requireFreePorts(InetAddress listen) {
    Peer self = config.self();
    for (int port = config.isVoter() ? self.port() : self.bookiePort();
        port <= self.bookiePort();
        port++) {
      try {
        new ServerSocket(port, 0, listen).close();
      } catch (IOException e) {
        throw new NodeFailure(
            "%s:%d cannot be opened: %s; check --id and --peers",
            listen.getHostAddress(), port, String.valueOf(e.getMessage()));
      }
    }
  }

  private Optional<PeerTls> installTls(NodeDirectory directory) {
    try {
      return config.tls().isPresent()
          ? Optional.of(PeerTls.install(config.tls().get(), directory.keyStore()))
          : Optional.empty();
    } catch (IOException e) {
      throw new NodeFailure("%s", String.valueOf(e.getMessage()));
    }
  }

  private void recover(Bookie started) {
    try {
      while (!stopping) {
        started.ensureAutoRecovery();
        Thread.sleep(AUTO_RECOVERY_RETRY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void watch(Bookie started) throws InterruptedException {
    String role = "";
    boolean readOnly = false;
    while (!stopping) {
      if (config.isVoter() && !role.equals(zooKeeper.role())) {
        role = zooKeeper.role();
        LOG.log(Level.INFO, "ZooKeeper " + role);
      }
      if (readOnly != started.isReadOnly()) {
        readOnly = !readOnly;
        LOG.log(
            readOnly ? Level.WARNING : Level.INFO,
            readOnly
                ? "The bookie is read-only; free space in " + config.dataDir()
                : "The bookie is writable again");
      }
      checkRoles();
      health.report(
          started.hasQuorum() && !role.contains("no quorum"),
          started.isRefilling(),
          readOnly,
          roles.problem());
      Thread.sleep(StorageRoles.CHECK_INTERVAL);
    }
  }

  private void checkRoles() {
    OptionalInt logged = zooKeeper.loggedTransactions();
    if (logged.isPresent()
        && loggedTransactions.isPresent()
        && !logged.equals(loggedTransactions)) {
      roles.votes().performed();
    }
    loggedTransactions = logged;
    Optional<String> before = roles.problem();
    roles.check(logged.isPresent());
    Optional<String> problem = roles.problem();
    if (!problem.equals(before) && !stopping) {
      LOG.log(
          problem.isPresent() ? Level.WARNING : Level.INFO,
          "This node " + problem.orElse("performs all its roles"));
    }
  }

  private String metrics() {
    Optional<Bookie> started = Optional.ofNullable(bookie);
    return NodeMetrics.of(
        new NodeMetrics.State(
            health.isReady(),
            started.filter(Bookie::hasQuorum).isPresent(),
            started.filter(Bookie::isReadOnly).isPresent(),
            consent.request().isPresent() || started.filter(Bookie::hasLostData).isPresent()),
        started.map(Bookie::usage).orElse(new Bookie.Usage(0, 0)),
        writes,
        config.dataDir(),
        tls);
  }

  /** Any thread. ZooKeeper goes last, because the bookie needs it. */
  void stop() {
    stopping = true;
    Thread closing =
        Thread.ofPlatform()
            .daemon()
            .name("minikafka-stop")
            .start(() -> {
              Bookie started = bookie;
              if (started != null) {
                started.stop();
              }
              zooKeeper.close();
            });
    try {
      closing.join(STOP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
