package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.bookkeeper.StorageNodes;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.broker.ClusterAdministration;
import io.minikafka.bucket.BucketLocation;
import io.minikafka.caller.Caller;
import io.minikafka.cluster.ReplicaStatus;
import io.minikafka.cluster.disk.StorageSpace;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterDeletion;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.Decommission;
import io.minikafka.membership.StorageNodeStatus;
import io.minikafka.membership.StorageStatus;
import io.minikafka.membership.node.RoleWatch;
import io.minikafka.monitoring.ClusterGauges;
import io.minikafka.monitoring.StorageNodeLog;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks the cluster every two seconds and whenever an operator asks, and removes storage nodes.
 * All of that runs on the thread {@code minikafka-cluster-status}, which nothing else waits for.
 */
public final class ClusterMonitor implements ClusterAdministration {
  private static final System.Logger LOG = System.getLogger(ClusterMonitor.class.getName());
  private static final long INTERVAL_MS = 2_000;
  private static final int CUT_OFF_CHECKS = 5;
  private static final long BUCKET_TIMEOUT_S = 8;

  /** An audit that was requested while no auditor was elected is lost. */
  private static final long AUDIT_INTERVAL_NANOS = SECONDS.toNanos(30);

  /** This broker. Only {@link #storeAgreedSettings} blocks. */
  interface Member {
    BrokerStatus self();

    /** For a leader that took over before all brokers had its settings. */
    void storeAgreedSettings();

    /** Empty until the broker has connected, and once it is stopping. */
    Optional<ClusterStorage> storage();

    Optional<ReplicaStatus> replica();

    /** See {@link io.minikafka.cluster.Replica#setStandbysLag}. */
    void setStandbysLag(boolean lag);

    /** What it waits for while it is not connected. */
    String activity();
  }

  private final BrokerSettings settings;
  private final Member member;
  private final ReportExchange reports;
  private final InstantSource clock;
  private final RoleWatch storageAccess = new RoleWatch(CUT_OFF_CHECKS);
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          work -> NodeThreads.daemon("minikafka-cluster-status", work));
  private final PeerProbe peers = new PeerProbe();
  private final StorageNodeLog nodeLog = new StorageNodeLog();

  /** The nodes being decommissioned, and when their next audit may be requested. */
  private final Map<String, Long> auditAtNanos = new HashMap<>();

  private volatile Optional<ClusterStatus> latest = Optional.empty();

  /** The check that has not started yet, which all callers share. Guarded by this. */
  private @Nullable CompletableFuture<ClusterStatus> next;

  ClusterMonitor(
      BrokerSettings settings, Member member, ReportExchange reports, InstantSource clock) {
    this.reports = reports;
    this.clock = clock;
    this.settings = settings;
    this.member = member;
  }

  /** Call once the broker's address is known. */
  void start() {
    var _ = thread.scheduleWithFixedDelay(this::checkSoon, 0, INTERVAL_MS, MILLISECONDS);
  }

  public void register(MeterRegistry registry) {
    long startedNanos = System.nanoTime();
    ToLongFunction<ReplicaStatus> snapshotAgeMs =
        replica ->
            replica.snapshotTimeMs() > 0
                ? clock.millis() - replica.snapshotTimeMs()
                : (System.nanoTime() - startedNanos) / 1_000_000;
    new ClusterGauges(
            settings.clusterId(),
            member::self,
            () -> latest,
            () -> ClusterGauges.value(member.replica(), snapshotAgeMs) / 1000,
            () -> ClusterGauges.value(member.replica(), ReplicaStatus::cachedBytes),
            () -> ClusterGauges.value(member.replica(), ReplicaStatus::files),
            () -> ClusterGauges.value(member.replica(), ReplicaStatus::maxFiles))
        .register(registry);
  }

  Optional<ClusterStatus> latest() {
    return latest;
  }

  /** Whether a broker was serving at the last check. */
  boolean seesLeader() {
    return latest.filter(ClusterStatus::hasLeader).isPresent();
  }

  /**
   * Present if the bucket has failed the last check, or too few storage nodes each of the last
   * ones.
   */
  Optional<String> cutOff() {
    if (latest.map(ClusterStatus::view).orElse(null)
        instanceof ClusterStatus.BucketUnreachable(_, String reason)) {
      return Optional.of("it cannot use the bucket: " + reason);
    }
    return storageAccess.isStalled()
        ? Optional.of("too few storage nodes respond to it")
        : Optional.empty();
  }

  void checkSoon() {
    var _ = nextCheck();
  }

  private synchronized CompletableFuture<ClusterStatus> nextCheck() {
    if (next == null) {
      next =
          CompletableFuture.supplyAsync(
              () -> {
                synchronized (this) {
                  next = null;
                }
                return check();
              },
              thread);
    }
    return next;
  }

  @Override
  public CompletableFuture<Result<ClusterStatus>> describe() {
    CompletableFuture<Result<ClusterStatus>> result = nextCheck().thenApply(Result::done);
    if (!ClusterMode.isOnBucket(settings)) {
      return result;
    }
    // The retries of a request to a stalled bucket can outlast the caller's deadline.
    ClusterStatus silent = unreachable("no response within %d s".formatted(BUCKET_TIMEOUT_S));
    return result.completeOnTimeout(Result.done(silent), BUCKET_TIMEOUT_S, SECONDS);
  }

  private ClusterStatus check() {
    ClusterStatus status;
    try {
      status = inspect(member.storage().orElseThrow(() -> new IOException(member.activity())));
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Cannot check the cluster", e);

      status = unreachable(String.valueOf(e.getMessage()));
    }
    latest = Optional.of(status);
    member.setStandbysLag(BrokerStatus.standbysLag(status.brokers()));
    if (status.reachesEnoughNodes()) {
      storageAccess.performed();
    }
    // Without ZooKeeper, the standby has a better reason of its own.
    if (status.connected().isPresent()) {
      storageAccess.check();
    }
    return status;
  }

  private ClusterStatus unreachable(String reason) {
    ClusterStatus.View view =
        ClusterMode.isOnBucket(settings)
            ? new ClusterStatus.BucketUnreachable(
                BucketLocation.parse(settings.cluster().peers().orElseThrow()).toString(), reason)
            : new ClusterStatus.Unreachable(reason);
    return status(List.of(member.self()), view, Optional.empty(), Collections.emptySortedMap());
  }

  private ClusterStatus inspect(ClusterStorage client) throws IOException {
    member.storeAgreedSettings();
    ClusterStorage.Inspection found = client.inspect(reports);
    // Once the client is closed, every node seems to be missing.
    if (member.storage().isPresent()
        && found.view() instanceof ClusterStatus.Connected(StorageStatus storage, _)) {
      nodeLog.update(storage);
    }
    List<BrokerStatus> brokers = client.brokers().brokers();
    return status(
        client.nodes().isEmpty() ? peers.check(brokers, member.self().address()) : brokers,
        found.view(),
        found.space().map(this::forProducers),
        found.corruptLedgers());
  }

  private Capacity forProducers(Ledgers.Space space) {
    long unarchivedBytes = member.replica().map(ReplicaStatus::unarchivedBytes).orElse(0L);
    long reservedBytes = ClusterSetup.reservedBytes(settings, space.totalBytes());
    return new Capacity(
        Math.max(0, StorageSpace.spareBytes(space, unarchivedBytes) - reservedBytes),
        space.totalBytes());
  }

  private ClusterStatus status(
      List<BrokerStatus> brokers,
      ClusterStatus.View view,
      Optional<Capacity> space,
      SortedMap<Long, String> corruptLedgers) {
    long snapshotTimeMs = member.replica().map(ReplicaStatus::snapshotTimeMs).orElse(0L);
    return new ClusterStatus(
        settings.clusterId(),
        ClusterStorage.Traits.of(settings).replicas(),
        brokers,
        view,
        space,
        snapshotTimeMs,
        corruptLedgers,
        reports.findings());
  }

  @Override
  public CompletableFuture<Result<Decommission>> decommission(
      Caller caller, String address, boolean validateOnly) {
    String full = address.contains(":") ? address : address + ":" + Peer.DEFAULT_PORT;
    return CompletableFuture.supplyAsync(
        () ->
            Decommission.check(check(), full, validateOnly)
                .flatMap(node ->
                    validateOnly
                        ? Result.done(new Decommission(node, false))
                        : advance(caller, node)),
        thread);
  }

  private Result<Decommission> advance(Caller caller, StorageNodeStatus node) {
    StorageNodes nodes = member.storage().flatMap(ClusterStorage::nodes).orElseThrow().nodes();
    long now = System.nanoTime();
    if (auditAtNanos.putIfAbsent(node.address(), now) == null) {
      audit("is being decommissioned", node, caller);
    }
    try {
      if (node.underReplicated().ledgers() == 0 && nodes.remove(node)) {
        auditAtNanos.remove(node.address());
        audit("was removed from the cluster", node, caller);
        return Result.done(new Decommission(node, true));
      }
      if (now - auditAtNanos.getOrDefault(node.address(), now) >= 0) {
        nodes.recoverNow();
        auditAtNanos.put(node.address(), now + AUDIT_INTERVAL_NANOS);
      }
      return Result.done(new Decommission(node, false));
    } catch (IOException e) {
      return Result.refused(BrokerError.NOT_POSSIBLE, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public CompletableFuture<Result<ClusterDeletion>> delete(
      Caller caller, String clusterId, boolean validateOnly) {
    return CompletableFuture.supplyAsync(() -> deleteNow(caller, clusterId, validateOnly), thread);
  }

  private Result<ClusterDeletion> deleteNow(Caller caller, String clusterId, boolean validateOnly) {
    if (ClusterMode.isOnBucket(settings)) {
      return Result.refused(
          BrokerError.NOT_POSSIBLE,
          "this cluster is on a bucket and has no storage nodes; to delete a cluster, stop its brokers and delete its prefix");
    }
    Optional<StorageClient> storage = member.storage().flatMap(ClusterStorage::nodes);
    if (storage.isEmpty()) {
      return Result.refused(BrokerError.NOT_POSSIBLE, member.activity());
    }
    Result<ClusterDeletion> result =
        storage.get().abandonedClusters().delete(clusterId, validateOnly);
    if (!validateOnly && result instanceof Result.Done<ClusterDeletion>(var step)) {
      LOG.log(
          Level.INFO,
          "Cluster %s %s by %s at %s"
              .formatted(
                  clusterId,
                  step.deleted() ? "was deleted" : "is being deleted",
                  caller.principal(),
                  caller.host()));
    }
    return result;
  }

  private static void audit(String what, StorageNodeStatus node, Caller caller) {
    LOG.log(
        Level.INFO,
        "Storage node %s %s by %s at %s"
            .formatted(node.address(), what, caller.principal(), caller.host()));
  }
}
