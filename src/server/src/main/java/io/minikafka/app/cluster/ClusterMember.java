package io.minikafka.app.cluster;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.bookkeeper.StorageOptions;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.ReplicaStatus;
import io.minikafka.cluster.member.Election;
import io.minikafka.directory.StoredFormat;
import io.minikafka.disk.AlreadyLockedException;
import io.minikafka.disk.Disk;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.ClusterClock;
import io.minikafka.monitoring.MeterReadings;
import io.minikafka.monitoring.NodeState;
import io.minikafka.net.ClusterPorts;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A broker's part in its cluster: it stands by, takes over once, and hands over when it stops. A
 * leader that is deposed ends the process, and starts again as a standby.
 *
 * <p>The thread of the {@link StandbyLoop} connects, and then starts the threads of the {@link
 * Lease}.
 */
public final class ClusterMember {
  private static final System.Logger LOG = System.getLogger(ClusterMember.class.getName());

  private final ClusterCandidate candidate;
  private final ClusterStorage.Traits traits;
  private final BrokerSettings settings;
  private final ClusterMonitor monitor;
  private final StandbyLoop standby;
  private final Lease lease;
  private final ClusterClock clock =
      new ClusterClock(InstantSource.system(), ClusterMember::monotonicMs);

  // Set once, by the standby thread.
  private volatile @Nullable ClusterStorage storage;
  private volatile @Nullable Replica replica;
  private volatile Optional<SettingsAgreement> settingsAgreement = Optional.empty();

  // Set before the standby thread starts.
  private volatile @Nullable ClusterRouting routing;
  private volatile String adminAddress = "";
  private volatile Supplier<Optional<String>> bucketRefusal = Optional::empty;
  private volatile Runnable onLeaderSeen = () -> {};
  private volatile RequestCounters bucketRequests = new RequestCounters();

  /**
   * @param state the result of {@link #state}
   */
  public ClusterMember(
      ClusterCandidate candidate, Supplier<NodeState> state, MeterRegistry meters) {
    this.candidate = candidate;
    this.settings = candidate.settings();
    this.traits = ClusterStorage.Traits.of(settings);
    Monitored monitored = new Monitored(state);
    var reports = new ReportExchange(monitored::self, clock, new MeterReadings(meters));
    this.monitor = new ClusterMonitor(settings, monitored, reports, clock);
    this.standby = new StandbyLoop(settings, traits, monitor, reports, clock);
    var writes =
        new WriteWatch(
            traits.writeWaitMs(),
            bytes -> connected().ledgers().transferNanos(bytes),
            () -> connected().testWrite());
    this.lease = new Lease(settings, traits, writes, this::stopWaiting);
  }

  static long monotonicMs() {
    return System.nanoTime() / 1_000_000;
  }

  /**
   * Includes this member's requests in the bucket's metrics. Call before {@link #awaitTakeover}.
   */
  public void countRequestsIn(RequestCounters counters) {
    bucketRequests = counters;
  }

  /** The wall clock for everything that this broker stamps or expires. */
  public InstantSource clock() {
    return clock;
  }

  /** Call it once, before {@link #awaitTakeover}. */
  public void relayFrom(ClusterPorts ports, Supplier<Optional<X509Certificate>> certificate) {
    routing = new ClusterRouting(candidate, ports, certificate, this::holdsLease);
  }

  public ClusterRouting routing() {
    return Objects.requireNonNull(routing);
  }

  public ClusterMonitor monitor() {
    return monitor;
  }

  /**
   * The status does not count a standby that the bucket refuses. It stays ready and can still lead,
   * because a leader without a bucket is better than none.
   *
   * @param onLeaderSeen runs repeatedly while this standby sees a broker serve
   */
  public void watchBucket(Supplier<Optional<String>> refusal, Runnable onLeaderSeen) {
    this.onLeaderSeen = onLeaderSeen;
    bucketRefusal = refusal;
  }

  /**
   * Stands by until this broker leads.
   *
   * @param standsBy told the leader's address once, if this broker has caught up with another
   * @return the engine's disk; empty after {@link #stopWaiting}
   * @throws StartRefused if the storage nodes or the data directory cannot be used
   */
  public Optional<Disk> awaitTakeover(int httpPort, Consumer<String> standsBy) {
    SecuritySetup.check(settings, candidate.kafkaSecurity());
    adminAddress = AdminAddress.of(settings, httpPort);
    monitor.start();
    return standby.awaitTakeover(() -> join(standsBy));
  }

  private interface Connector {
    ClusterStorage attempt() throws IOException;
  }

  private Connector connector() {
    if (ClusterMode.isOnBucket(settings)) {
      BucketJoin join = new BucketJoin(candidate, bucketRequests);
      return () -> join.attempt(adminAddress, reason -> lease.exit(reason, reason));
    }
    StorageOptions options = ClusterSetup.storage(settings);
    ClusterSetup.tlsWarning(options).ifPresent(line -> LOG.log(Level.WARNING, line));
    return () ->
        NodeConnection.open(candidate, options, adminAddress, reason -> lease.exit(reason, reason));
  }

  private void join(Consumer<String> standsBy) {
    Connector connector = connector();
    long beganMs = monotonicMs();
    while (!standby.isDone()) {
      try {
        ClusterStorage connected = storage == null ? connector.attempt() : storage;
        storage = connected;
        monitor.checkSoon();
        var check =
            new TakeoverCheck(candidate, adminAddress, connected.brokers(), routing()::holdsPorts);
        var agreement =
            new SettingsAgreement(candidate.shared(), adminAddress, connected.brokers());
        settingsAgreement = Optional.of(agreement);
        agreement.refuseWrongStart();
        check.refuseWrongStart();
        lease.use(connected.election());
        Replica opened = openReplica(connected);
        replica = opened;
        lease.start(opened, standby, monitor);
        routing().start(connected.brokers(), adminAddress);
        standby.run(
            new StandbyLoop.Joined(adminAddress, connected, opened, routing(), check, agreement),
            onLeaderSeen,
            standsBy);
      } catch (IOException e) {
        // A bucket rejects a wrong name or key at once, so this is an outage.
        boolean ofBucket = e instanceof BucketException;
        if (!ofBucket && monotonicMs() - beganMs > traits.connectTimeoutMs()) {
          throw new StartRefused(
              "%s cannot be used: %s (check --cluster)".formatted(traits.name(), e.getMessage()),
              e);
        }
        standby.retryAfter("waiting for " + (ofBucket ? "the bucket" : traits.name()), e);
      }
    }
  }

  private Replica openReplica(ClusterStorage connected) {
    var replicaSettings = ClusterSetup.replica(settings);
    try {
      return ClusterSetup.openReplica(
          replicaSettings, connected.ledgers(), connected.rootStore(), clock, this::fail);
    } catch (AlreadyLockedException e) {
      throw new StartRefused(
          "the data directory %s is in use; each broker needs its own --data-dir"
              .formatted(replicaSettings.dataDir()),
          e);
    } catch (IOException e) {
      throw new StartRefused(String.valueOf(e.getMessage()), e);
    }
  }

  /** Lets the leader raise a format only if every registered broker can read it. Blocks. */
  public void checkRaise(StoredFormat format, int version) throws IOException {
    connected().brokers().checkRaise(format, version);
  }

  private ClusterStorage connected() {
    return Objects.requireNonNull(storage);
  }

  /** Ends the process. Any thread; does not block. */
  public void fail(String reason) {
    lease.fail(reason);
  }

  /** Whether a request may be served now. Never blocks. */
  public boolean holdsLease() {
    return lease.isHeld();
  }

  /** The broker's state, given that of its engine. Never blocks. */
  public NodeState state(NodeState engine) {
    Optional<String> failure = lease.failure();
    if (failure.isPresent()) {
      return new NodeState.Failed(failure.get());
    }
    return switch (engine) {
      // A standby stays ready during its takeover, so that its address stays in the DNS.
      case NodeState.Starting _, NodeState.Recovering _ -> standby.state();
      case NodeState.Serving _ when !holdsLease() -> StandbyLoop.waiting(lease.expiryReason());
      default -> engine;
    };
  }

  /** Call before the engine is stopped. */
  public void stopWaiting() {
    if (routing != null) {
      routing.stop();
    }
    standby.stop();
    if (replica != null && lease.failure().isEmpty()) {
      replica.beginHandover();
    }
    if (storage != null) {
      storage.beginStop();
    }
  }

  /**
   * Lets the last broker of a cluster on a bucket leave a complete recovery point. Call it after
   * the last append.
   *
   * @param writeLastPoint returns why the point is not stored
   */
  public void offerLastPoint(Supplier<Optional<String>> writeLastPoint) {
    try {
      if (holdsLease() && connected().wantsLastPoint()) {
        Optional<String> error = writeLastPoint.get();
        if (error.isPresent()) {
          throw new IOException(error.get());
        }
        connected().onLastPointStored();
      }
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "The latest records are in the cluster's log, but not in its recovery point: "
              + e.getMessage());
    }
  }

  /** Call after the engine has stopped. Closes the ledger, then leaves the election. */
  public void handOver() {
    if (lease.isClosed()) {
      return;
    }
    // Without a lease, ZooKeeper may be unreachable, and resigning would only delay the exit.
    Optional<Election> held = lease.close();
    Replica opened = replica;
    try (var _ = storage) {
      // A standby has nothing to hand over, and its replica may be waiting for a storage node.
      if (opened != null && opened.status().leader()) {
        opened.close();
      }
      held.ifPresent(StandbyLoop::resign);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "The next leader will recover the log: " + e.getMessage());
    }
  }

  private final class Monitored implements ClusterMonitor.Member {
    private final Supplier<NodeState> state;

    Monitored(Supplier<NodeState> state) {
      this.state = state;
    }

    @Override
    public BrokerStatus self() {
      NodeState now = state.get();
      if (now instanceof NodeState.Serving) {
        return status(
            Role.LEADER,
            0,
            connected().loss().or(lease::writeProblem).or(this::disagreement).orElse(""));
      }
      if (holdsLease()) {
        return status(Role.TAKING_OVER, 0, standby.takeoverFailure());
      }
      long lagMs = standby.lagMs();
      return switch (now) {
        case NodeState.Standby(boolean ready, String activity, _) ->
            (ready
                    ? bucketRefusal.get().or(standby::settingsConflict).or(lease::writeProblem)
                    : Optional.of(activity))
                .map(reason -> status(Role.JOINING, lagMs, reason))
                .orElseGet(() -> status(Role.STANDBY, lagMs, standbyProblem()));
        case NodeState.Failed(String reason) -> status(Role.JOINING, lagMs, reason);
        default -> status(Role.JOINING, lagMs, "it is stopping");
      };
    }

    private String standbyProblem() {
      String failure = standby.takeoverFailure();
      return failure.isEmpty() ? disagreement().orElse("") : failure;
    }

    private Optional<String> disagreement() {
      return settingsAgreement.flatMap(SettingsAgreement::disagreement);
    }

    @Override
    public void storeAgreedSettings() {
      try {
        if (state.get() instanceof NodeState.Serving) {
          SettingsAgreement agreement = settingsAgreement.orElseThrow();
          agreement.recordSharedAddress();
          if (agreement.disagreement().isPresent()) {
            agreement.adopt();
          }
        }
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "Cannot store the settings; the next check tries again", e);
      }
    }

    private BrokerStatus status(Role role, long lagMs, String reason) {
      return new BrokerStatus(adminAddress, role, lagMs, reason, candidate.profile());
    }

    @Override
    public Optional<ClusterStorage> storage() {
      return lease.isClosed() ? Optional.empty() : Optional.ofNullable(storage);
    }

    @Override
    public Optional<ReplicaStatus> replica() {
      return Optional.ofNullable(replica).map(Replica::status);
    }

    @Override
    public void setStandbysLag(boolean lag) {
      Optional.ofNullable(replica).ifPresent(opened -> opened.setStandbysLag(lag));
    }

    @Override
    public String activity() {
      return lease.isClosed() ? "this broker is stopping" : standby.activity();
    }
  }
}
