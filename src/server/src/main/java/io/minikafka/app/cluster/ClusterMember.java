package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.process.FatalExit;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.process.TimerThread;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.bookkeeper.StorageOptions;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.cluster.LedgerReplica;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.ReplicaStatus;
import io.minikafka.cluster.member.Election;
import io.minikafka.cluster.member.bucket.BucketElection;
import io.minikafka.directory.StoredFormat;
import io.minikafka.disk.AlreadyLockedException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterClock;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.node.RoleWatch;
import io.minikafka.monitoring.MeterReadings;
import io.minikafka.monitoring.NodeState;
import io.minikafka.net.ClusterPorts;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A broker's part in its cluster: it stands by, takes over once, and hands over when it stops. A
 * leader that is deposed ends the process, and starts again as a standby.
 *
 * <p>{@code minikafka-standby} replays the log and enters the election. {@code minikafka-lease}
 * renews the lease, and ends the process if the writes of {@code minikafka-cache-probe} stall.
 * {@code minikafka-write-watch} ends a leader that cannot write. {@code minikafka-snapshots} and
 * {@code minikafka-cluster-timer} belong to the replica, and outlast the engine's threads.
 */
public final class ClusterMember {
  private static final System.Logger LOG = System.getLogger(ClusterMember.class.getName());
  private static final long POLL_MS = 50;

  /** Each poll transfers the last entry from every holder, and reopens the busy files. */
  private static final long FOLLOW_POLL_MS = 200;

  /** Longer than between two renewals of the default lease, each of which wakes a standby. */
  private static final long IDLE_POLL_MS = 750;

  private static final long RETRY_MS = 500;
  private static final int RENEWALS_PER_SESSION = 6;
  private static final int STALL_SESSIONS = 3;

  /** Time for BookKeeper to replace a silent storage node. */
  private static final long NODE_REPLACEMENT_MS = 30_000;

  /** Longer than a request to ZooKeeper is retried. */
  private static final int REPLAY_STALL_SESSIONS = 4;

  private static final long CLOCK_WAIT_NANOS = MILLISECONDS.toNanos(5_000);
  private static final long CHECK_INTERVAL_NANOS = MILLISECONDS.toNanos(2_000);

  /** How long a broker that cannot write tries to close its connections in good order. */
  private static final long HALT_DELAY_MS = 10_000;

  private final ClusterCandidate candidate;
  private final CacheProbe cacheProbe;
  private final WriteWatch writes;
  private final boolean onBucket;
  private final int renewalsPerSession;
  private final BrokerSettings settings;
  private final ClusterMonitor monitor;
  private final RoleWatch replay;
  private final ClusterClock clock =
      new ClusterClock(InstantSource.system(), ClusterMember::monotonicMs);
  private final ReportExchange reports;

  /** Empty if the broker stops first. */
  private final CompletableFuture<Optional<Disk>> takenOver = new CompletableFuture<>();

  private volatile @Nullable ClusterStorage storage;
  private volatile @Nullable Election leadership;
  private volatile @Nullable Replica replica;
  private volatile @Nullable ClusterRouting routing;
  private volatile NodeState.Standby standby;
  private volatile RequestCounters bucketRequests = new RequestCounters();

  /** A colon and the reason why the lease has expired; otherwise empty. */
  private volatile String leaseError = "";

  private volatile Optional<String> failure = Optional.empty();
  private volatile Optional<String> settingsConflict = Optional.empty();
  private volatile Supplier<Optional<String>> bucketRefusal = Optional::empty;
  private volatile Runnable onLeaderSeen = () -> {};

  /** Why the last takeover failed, until a broker serves. The retries would otherwise hide it. */
  private volatile String takeoverFailure = "";

  private volatile boolean closed;
  private volatile String adminAddress = "";
  private volatile long reachedEndNanos = System.nanoTime();

  // Touched only by the standby thread.
  private boolean caughtUp;
  private boolean announced;
  private long polledPosition;
  private String lastProblem = "";
  private long checkAtNanos = System.nanoTime();

  /**
   * @param state the result of {@link #state}
   */
  public ClusterMember(
      ClusterCandidate candidate, Supplier<NodeState> state, MeterRegistry meters) {
    this.candidate = candidate;
    this.settings = candidate.settings();
    this.onBucket = ClusterMode.isOnBucket(settings);
    this.renewalsPerSession = onBucket ? BucketElection.RENEWALS_PER_TIMEOUT : RENEWALS_PER_SESSION;
    this.cacheProbe = new CacheProbe(STALL_SESSIONS * renewalsPerSession);
    this.writes =
        new WriteWatch(
            onBucket ? settings.cluster().writeIntervalMs() : NODE_REPLACEMENT_MS,
            () -> connected().testWrite());
    this.replay = new RoleWatch(REPLAY_STALL_SESSIONS * renewalsPerSession);
    this.standby = waiting("connecting to " + storageName());
    Monitored monitored = new Monitored(state);
    this.reports = new ReportExchange(monitored::self, clock, new MeterReadings(meters));
    this.monitor = new ClusterMonitor(settings, monitored, reports, clock);
  }

  private String storageName() {
    return onBucket ? "the bucket" : "the storage nodes";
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
    SecuritySetup.check(settings.security(), candidate.kafkaSecurity());
    adminAddress = ClusterSetup.adminAddress(settings, httpPort);
    monitor.start();
    Runnable work =
        () -> {
          try {
            join(standsBy);
          } catch (RuntimeException | Error e) {
            takenOver.completeExceptionally(e);
          }
        };
    NodeThreads.daemon("minikafka-standby", work).start();
    try {
      return takenOver.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StartRefused refused ? refused : e;
    }
  }

  private interface Connector {
    ClusterStorage attempt() throws IOException;
  }

  private Connector connector() {
    if (onBucket) {
      BucketJoin join = new BucketJoin(candidate, bucketRequests);
      return () -> join.attempt(adminAddress, reason -> exit(reason, reason));
    }
    StorageOptions options = ClusterSetup.storage(settings);
    ClusterSetup.tlsWarning(options).ifPresent(line -> LOG.log(Level.WARNING, line));
    return () ->
        NodeConnection.open(candidate, options, adminAddress, reason -> exit(reason, reason));
  }

  private void join(Consumer<String> standsBy) {
    Connector connector = connector();
    long deadline = System.nanoTime() + MILLISECONDS.toNanos(settings.cluster().connectTimeoutMs());
    while (!takenOver.isDone()) {
      try {
        ClusterStorage connected = storage == null ? connector.attempt() : storage;
        storage = connected;
        monitor.checkSoon();
        var check =
            new TakeoverCheck(candidate, adminAddress, connected.brokers(), routing()::holdsPorts);
        var agreement =
            new SettingsAgreement(candidate.shared(), adminAddress, connected.brokers());
        agreement.refuseWrongStart();
        check.refuseWrongStart();
        Election election = connected.election();
        leadership = election;
        Replica opened = openReplica(connected);
        replica = opened;
        NodeThreads.daemon("minikafka-lease", () -> renewLease(election, opened)).start();
        NodeThreads.daemon("minikafka-cache-probe", this::probeCache).start();
        NodeThreads.daemon("minikafka-write-watch", () -> watchWrites(election, opened)).start();
        routing().start(connected.brokers(), adminAddress);
        standBy(opened, election, check, agreement, standsBy);
      } catch (IOException e) {
        // A bucket rejects a wrong name or key at once, so this is an outage.
        boolean ofBucket = onBucket || e instanceof BucketException;
        if (!ofBucket && System.nanoTime() - deadline > 0) {
          throw new StartRefused(
              "the storage nodes cannot be used: %s (check --cluster)".formatted(e.getMessage()),
              e);
        }
        retryAfter("waiting for " + (ofBucket ? "the bucket" : storageName()), e);
      }
    }
  }

  private Replica openReplica(ClusterStorage connected) {
    var replicaSettings = ClusterSetup.replica(settings);
    Disk local = new LocalDisk();
    DataDirectory.prepare(local, replicaSettings.dataDir());
    try {
      return LedgerReplica.open(
          replicaSettings,
          new Replica.Surroundings(
              connected.ledgers(),
              connected.rootStore(),
              local,
              clock,
              new TimerThread(work -> NodeThreads.daemon("minikafka-cluster-timer", work)),
              Executors.newSingleThreadExecutor(
                  work -> NodeThreads.daemon("minikafka-snapshots", work)),
              this::fail));
    } catch (AlreadyLockedException e) {
      throw new StartRefused(
          "the data directory %s is in use; each broker needs its own --data-dir"
              .formatted(replicaSettings.dataDir()),
          e);
    } catch (IOException e) {
      throw new StartRefused(String.valueOf(e.getMessage()), e);
    }
  }

  private void standBy(
      Replica opened,
      Election election,
      TakeoverCheck check,
      SettingsAgreement agreement,
      Consumer<String> standsBy) {
    while (!takenOver.isDone()) {
      try {
        if (monitor.seesLeader()) {
          onLeaderSeen.run();
        }
        boolean reachedEnd = opened.catchUp();
        replay.performed();
        if (!reachedEnd) {
          standby = caughtUp ? standby : waiting("catching up");
          continue;
        }
        caughtUp = true;
        reachedEndNanos = System.nanoTime();
        if (System.nanoTime() - checkAtNanos >= 0 && !canLead(opened, check, agreement)) {
          announce(standsBy);
          pause(RETRY_MS);
          continue;
        }
        if (election.tryAcquire()) {
          // Winning was a write, so this check sees what the last leader has stored.
          if (!canLead(opened, check, agreement)) {
            resign(election);
            continue;
          }
          takeOver(opened, agreement);
          return;
        }
        standby = following(election);
        lastProblem = "";
        takeoverFailure = monitor.seesLeader() ? "" : takeoverFailure;
        announce(standsBy);
        awaitWork(opened, election);
      } catch (IOException e) {
        caughtUp = false;
        resign(election);
        retryAfter("cannot follow or take over the log", e);
      }
    }
  }

  private void announce(Consumer<String> standsBy) {
    // After a restart, the election may still name this broker's previous process.
    Optional<String> leader = standby.leader().filter(one -> !one.equals(adminAddress));
    if (!announced && leader.isPresent()) {
      announced = true;
      standsBy.accept(leader.get());
    }
  }

  /** Polls often only while nobody leads. A watch ends the other waits if the leader is lost. */
  private void awaitWork(Replica opened, Election election) throws IOException {
    long position = opened.status().position();
    if (election.leader().isPresent()) {
      election.awaitChange(position == polledPosition ? IDLE_POLL_MS : FOLLOW_POLL_MS);
    } else {
      pause(POLL_MS);
    }
    polledPosition = position;
  }

  private boolean canLead(Replica opened, TakeoverCheck check, SettingsAgreement agreement)
      throws IOException {
    checkAtNanos = System.nanoTime();
    Optional<String> conflict = agreement.check();
    settingsConflict = conflict;
    Optional<String> obstacle = check.obstacle(opened);
    if (obstacle.isPresent()) {
      report("This broker cannot take over: ", waiting(obstacle.get()));
      return false;
    }
    if (conflict.isPresent()) {
      // It relays its clients. A StatefulSet replaces the next pod only once this one is ready,
      // and must also roll back settings with which no broker can serve. Pod 0 is the last, and
      // waits for a leader so that the rollout cannot succeed without one.
      Optional<String> leader = agreement.otherLeader();
      boolean ready =
          leader.isPresent()
              || settings.statefulsetPod().filter(pod -> !pod.endsWith("-0")).isPresent();
      report(
          "This broker cannot take over: ", new NodeState.Standby(ready, conflict.get(), leader));
      return false;
    }
    checkAtNanos = System.nanoTime() + CHECK_INTERVAL_NANOS;
    return true;
  }

  /** Lets the leader raise a format only if every registered broker can read it. Blocks. */
  public void checkRaise(StoredFormat format, int version) throws IOException {
    connected().brokers().checkRaise(format, version);
  }

  private ClusterStorage connected() {
    return Objects.requireNonNull(storage);
  }

  private void takeOver(Replica opened, SettingsAgreement agreement) throws IOException {
    standby = new NodeState.Standby(true, "taking over", Optional.empty());
    routing().wake();
    long began = System.nanoTime();
    Disk disk;
    try {
      agreement.adopt();
      connected().beginTakeover();
      disk = opened.takeOver();
    } catch (IOException e) {
      takeoverFailure = "its takeover failed: " + e.getMessage();
      throw e;
    }
    takeoverFailure = "";
    LOG.log(
        Level.INFO,
        "Elected as the leader; fenced and replayed the log in %d ms"
            .formatted((System.nanoTime() - began) / 1_000_000));
    awaitClock();
    takenOver.complete(Optional.of(disk));
  }

  /** A broker that leads right after its start must not run retention by an unchecked clock. */
  private void awaitClock() {
    long deadline = System.nanoTime() + CLOCK_WAIT_NANOS;
    while (!clock.isSetByStorageNodes() && !compareClocks()) {
      if (System.nanoTime() - deadline > 0) {
        LOG.log(Level.WARNING, "Using this machine's clock until it can be compared with others");
        return;
      }
      pause(POLL_MS);
    }
  }

  private boolean compareClocks() {
    try {
      return reports.run(connected());
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot compare the clocks", e);
      return false;
    }
  }

  /** Another broker may still reach the storage nodes that this one cannot. */
  private static void resign(Election election) {
    try {
      election.resign();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Could not resign; the next failure tries again", e);
    }
  }

  private static NodeState.Standby following(Election election) {
    return new NodeState.Standby(true, "standing by", election.leader());
  }

  private static NodeState.Standby waiting(String reason) {
    return new NodeState.Standby(false, reason, Optional.empty());
  }

  private void retryAfter(String what, IOException e) {
    report("Retrying; ", waiting(what + ": " + e.getMessage()));
    pause(RETRY_MS);
  }

  /** Enters the state, and logs its problem unless it is the last one again. */
  private void report(String prefix, NodeState.Standby state) {
    standby = state;
    String problem = state.activity();
    if (!problem.equals(lastProblem) && !takenOver.isDone()) {
      LOG.log(Level.WARNING, prefix + problem);
    }
    lastProblem = problem;
  }

  private void probeCache() {
    Path file = settings.dataDir().resolve(LedgerReplica.CACHE_DIRECTORY).resolve("probe");
    try {
      cacheProbe.run(new LocalDisk(), file, () -> closed);
    } catch (IOException e) {
      fail("its cache disk cannot be written: " + e.getMessage());
    }
  }

  private void watchWrites(Election election, Replica opened) {
    while (!closed) {
      pause(WriteWatch.INTERVAL_MS);
      Optional<ClusterStatus> cluster = monitor.latest();
      try {
        if (cluster.isPresent()
            && writes.check(
                opened.status(), cache(opened, cluster.get()), holdsLease(), cluster.get())) {
          stepDown(election, writes.problem().orElseThrow());
          return;
        }
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "Cannot measure the cache; its probe reports a failed disk", e);
      }
    }
  }

  private WriteWatch.Cache cache(Replica opened, ClusterStatus cluster) throws IOException {
    long volumeBytes = new LocalDisk().totalBytes(settings.dataDir());
    return new WriteWatch.Cache(
        cacheProbe.isFull() ? 0 : opened.cacheSpaceBytes(),
        ClusterSetup.reservedBytes(
            settings, cluster.space().map(Capacity::totalBytes).orElse(volumeBytes)),
        cacheProbe.isAtFileLimit());
  }

  private void abandonHungDisk(Election election) {
    String reason =
        "its cache disk has not completed a write for %d ms (%s)"
            .formatted(STALL_SESSIONS * settings.cluster().sessionTimeoutMs(), settings.dataDir());
    stepDown(election, reason);
  }

  /** An orderly stop waits for writes, so the election is left first and the stop is limited. */
  private void stepDown(Election election, String reason) {
    fail(reason);
    election.endLease();
    resign(election);
    LOG.log(Level.ERROR, "This broker is leaving its cluster: " + reason);
    pause(HALT_DELAY_MS);
    FatalExit.now();
  }

  private void renewLease(Election election, Replica opened) {
    while (!closed) {
      boolean leading = takenOver.isDone();
      try {
        if (!election.renew()) {
          fail("another broker has become the leader");
          return;
        }
        if (!leaseError.isEmpty()) {
          LOG.log(Level.INFO, "The lease is renewed");
          leaseError = "";
        }
        replay.check();
        if (cacheProbe.isStalled(opened.status().position())) {
          abandonHungDisk(election);
          return;
        }
        pause(settings.cluster().sessionTimeoutMs() / renewalsPerSession);
      } catch (IOException e) {
        if (leading && !closed && !election.holdsLease()) {
          if (leaseError.isEmpty()) {
            LOG.log(Level.WARNING, "Not serving until the lease is renewed: " + e.getMessage());
          }
          leaseError = ": " + e.getMessage();
        }
        pause(onBucket ? FOLLOW_POLL_MS : POLL_MS);
      } catch (RuntimeException | Error e) {
        // The session would keep the other brokers out, while this one serves nothing.
        fail("cannot renew the lease: " + e);
        throw e;
      }
    }
  }

  private static void pause(long ms) {
    LockSupport.parkNanos(MILLISECONDS.toNanos(ms));
  }

  /** Ends the process. Any thread; does not block. */
  public void fail(String reason) {
    exit(
        reason,
        "this broker left its cluster: %s. Acknowledged records are safe; restart it as a standby"
            .formatted(reason));
  }

  private void exit(String reason, String message) {
    if (closed || failure.isPresent()) {
      return;
    }
    failure = Optional.of(reason);
    stopWaiting();
    FatalExit.because(message);
  }

  /** Whether a request may be served now. Never blocks. */
  public boolean holdsLease() {
    Election election = leadership;
    return election != null && election.holdsLease() && failure.isEmpty();
  }

  /** The broker's state, given that of its engine. Never blocks. */
  public NodeState state(NodeState engine) {
    if (failure.isPresent()) {
      return new NodeState.Failed(failure.get());
    }
    return switch (engine) {
      // A standby stays ready during its takeover, so that its address stays in the DNS.
      case NodeState.Starting _, NodeState.Recovering _ -> checked(standby);
      case NodeState.Serving _ when !holdsLease() -> waiting("its lease has expired" + leaseError);
      default -> engine;
    };
  }

  /** What the standby thread cannot notice by itself while it follows a leader. */
  private NodeState.Standby checked(NodeState.Standby reported) {
    if (reported.leader().isEmpty()) {
      return reported;
    }
    if (replay.isStalled()) {
      return new NodeState.Standby(false, "its replay of the log has stalled", reported.leader());
    }
    return monitor
        .cutOff()
        .map(reason -> new NodeState.Standby(false, reason, reported.leader()))
        .orElse(reported);
  }

  /** Call before the engine is stopped. */
  public void stopWaiting() {
    if (routing != null) {
      routing.stop();
    }
    takenOver.complete(Optional.empty());
    if (replica != null && failure.isEmpty()) {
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
    if (closed) {
      return;
    }
    closed = true;
    Election election = leadership;
    // Without a lease, ZooKeeper may be unreachable, and resigning would only delay the exit.
    boolean hadLease = election != null && election.holdsLease();
    if (election != null) {
      election.endLease();
    }
    Replica opened = replica;
    try (var _ = storage) {
      // A standby has nothing to hand over, and its replica may be waiting for a storage node.
      if (opened != null && opened.status().leader()) {
        opened.close();
      }
      if (election != null && hadLease) {
        resign(election);
      }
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
        return status(Role.LEADER, 0, connected().loss().or(writes::problem).orElse(""));
      }
      if (holdsLease()) {
        return status(Role.TAKING_OVER, 0, takeoverFailure);
      }
      long lagMs = (System.nanoTime() - reachedEndNanos) / 1_000_000;
      return switch (now) {
        case NodeState.Standby(boolean ready, String activity, _) ->
            (ready
                    ? bucketRefusal.get().or(() -> settingsConflict).or(writes::problem)
                    : Optional.of(activity))
                .map(reason -> status(Role.JOINING, lagMs, reason))
                .orElseGet(() -> status(Role.STANDBY, lagMs, takeoverFailure));
        case NodeState.Failed(String reason) -> status(Role.JOINING, lagMs, reason);
        default -> status(Role.JOINING, lagMs, "it is stopping");
      };
    }

    private BrokerStatus status(Role role, long lagMs, String reason) {
      return new BrokerStatus(adminAddress, role, lagMs, reason, candidate.profile());
    }

    @Override
    public Optional<ClusterStorage> storage() {
      return closed ? Optional.empty() : Optional.ofNullable(storage);
    }

    @Override
    public Optional<ReplicaStatus> replica() {
      return Optional.ofNullable(replica).map(Replica::status);
    }

    @Override
    public String activity() {
      return closed ? "this broker is stopping" : standby.activity();
    }
  }
}
