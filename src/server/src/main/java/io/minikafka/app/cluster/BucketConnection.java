package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.bucket.BucketClient;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.cluster.member.Election;
import io.minikafka.cluster.member.bucket.BucketRegistry;
import io.minikafka.cluster.member.bucket.CachedRead;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.ClusterMarker.State;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.node.ClockSample;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A cluster's storage on a bucket. It keeps the {@link ClusterMarker} true. */
final class BucketConnection implements ClusterStorage {
  private static final System.Logger LOG = System.getLogger(BucketConnection.class.getName());
  private static final Duration STATUS_MAX_AGE = Duration.ofSeconds(10);
  private static final long WITHDRAW_TIMEOUT_MS = 4_000;
  private static final long POLL_MS = 100;

  private final BrokerSettings settings;
  private final BucketClient bucket;
  private final int generation;
  private final String adminAddress;
  private final ClusterAdmission admission;
  private final Consumer<String> fatal;
  private final BucketGeneration parts;
  private final BucketRegistry registry;
  private final CachedRead<ClusterMarker> marker;
  private final CachedRead<SortedMap<Long, String>> corruptLedgers;
  private final CompletableFuture<Boolean> withdrawn = new CompletableFuture<>();
  private final AtomicBoolean stopping = new AtomicBoolean();

  /** Whether the marker counts this broker's takeover, which may need several attempts. */
  private volatile boolean counted;

  private volatile boolean lostRoot;

  /** Takes ownership of the client. */
  BucketConnection(
      BrokerSettings settings,
      BucketClient bucket,
      int generation,
      String adminAddress,
      ClusterAdmission admission,
      Consumer<String> fatal) {
    this.settings = settings;
    this.bucket = bucket;
    this.generation = generation;
    this.adminAddress = adminAddress;
    this.admission = admission;
    this.fatal = fatal;
    this.marker = new CachedRead<>(this::readMarker, STATUS_MAX_AGE, System::nanoTime);
    this.parts =
        new BucketGeneration(
            bucket,
            generation,
            settings.cluster().writeIntervalMs(),
            adminAddress,
            settings.cluster().sessionTimeoutMs(),
            marker::refresh);
    this.registry =
        new BucketRegistry(
            bucket,
            ClusterMarker.directory(generation),
            parts.election(),
            () ->
                new ClockSample(
                    bucket.serverTimeMs(),
                    System.currentTimeMillis(),
                    ClusterMember.monotonicMs()));
    this.corruptLedgers =
        new CachedRead<>(ledgers().scrubStore()::corruptLedgers, STATUS_MAX_AGE, System::nanoTime);
  }

  /** Call it first. After a failure, the client is the caller's again. */
  void admit() throws IOException {
    try {
      admission.admit(registry);
    } catch (IOException e) {
      parts.close();
      throw e;
    }
  }

  private ClusterMarker readMarker() throws IOException {
    Optional<ClusterMarker> current =
        ClusterMarker.read(bucket).filter(one -> one.isLive() && one.generation() == generation);
    Optional<String> error =
        current.isEmpty()
            ? Optional.of(
                "the cluster in %s was deleted, or a restore has replaced it".formatted(bucket))
            : otherCluster(current.get(), settings);
    if (error.isPresent()) {
      fatal.accept(error.get());
      throw new IOException(error.get());
    }
    return current.get().etag() == null ? activate(current.get(), 1) : current.get();
  }

  private ClusterMarker activate(ClusterMarker old, long takeovers) throws IOException {
    return new ClusterMarker(
            State.ACTIVE,
            generation,
            settings.clusterId(),
            takeovers,
            settings.cluster().sessionTimeoutMs(),
            old.etag())
        .write(bucket);
  }

  @Override
  public Ledgers ledgers() {
    return parts.storage().ledgers();
  }

  @Override
  public RootStore rootStore() {
    return parts.storage().rootStore();
  }

  @Override
  public Election election() {
    return parts.election();
  }

  @Override
  public BrokerRegistry brokers() {
    return registry;
  }

  @Override
  public Optional<StorageClient> nodes() {
    return Optional.empty();
  }

  @Override
  public Inspection inspect(ReportExchange reports) throws IOException {
    lostRoot =
        reports.isLeader()
            && parts.storage().hasLostRoot(bucket, ClusterMarker.directory(generation));
    reports.run(this);
    long failovers = Math.max(0, marker.get().takeovers() - 1);
    return new Inspection(
        new ClusterStatus.OnBucket(bucket.toString(), failovers),
        Optional.empty(),
        corruptLedgers.get());
  }

  @Override
  public Optional<String> loss() {
    return lostRoot
        ? Optional.of(
            "%s/%sroot is missing or corrupt, so no broker can take over; keep this one running, and see docs/recover/bucket-cluster.md"
                .formatted(bucket, ClusterMarker.directory(generation)))
        : Optional.empty();
  }

  @Override
  public void testWrite() throws IOException {
    parts.storage().testWrite();
  }

  @Override
  public void beginTakeover() throws IOException {
    admission.confirm();
    // If the whole generation is deleted, only the recovery points show that there was a log.
    if (rootStore().read().isEmpty() && !new Prefix(bucket).heads().isEmpty()) {
      throw new IOException(
          "the cluster has recovery points but no root record, %s/%sroot; see docs/recover/bucket-cluster.md"
              .formatted(bucket, ClusterMarker.directory(generation)));
    }
    ClusterMarker old = marker.get();
    marker.set(activate(old, old.takeovers() + (counted ? 0 : 1)));
    counted = true;
  }

  /** Writes wait for the bucket without a limit, which is of no use once the lease has ended. */
  @Override
  public void beginStop() {
    if (stopping.getAndSet(true)) {
      return;
    }
    NodeThreads.daemon("minikafka-withdraw", this::withdraw).start();
    NodeThreads.daemon(
            "minikafka-stop-watch",
            () -> {
              while (parts.election().isLeased()) {
                LockSupport.parkNanos(MILLISECONDS.toNanos(POLL_MS));
              }
              parts.close();
            })
        .start();
  }

  private void withdraw() {
    try {
      registry.withdraw(adminAddress);
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "The registration expires instead", e);
    }
    withdrawn.complete(true);
  }

  /** A standby must not wait for it. */
  @Override
  public boolean wantsLastPoint() throws IOException {
    return election().holdsLease() && !registry.hasStandby();
  }

  @Override
  public void onLastPointStored() throws IOException {
    ClusterMarker current = marker.refresh();
    // Checked after the read, so any later takeover makes the write fail.
    if (!election().holdsLease()) {
      throw new IOException("its lease has expired");
    }
    var _ = current.with(State.STOPPED).write(bucket);
    LOG.log(
        Level.INFO,
        "The cluster has stopped, and the recovery point in {0} has all its records",
        bucket);
  }

  @Override
  public void close() {
    admission.close();
    beginStop();
    var _ = withdrawn.completeOnTimeout(false, WITHDRAW_TIMEOUT_MS, MILLISECONDS).join();
    parts.close();
    bucket.close();
  }

  static Optional<String> otherCluster(ClusterMarker marker, BrokerSettings settings) {
    return marker.clusterId().isEmpty() || marker.clusterId().equals(settings.clusterId())
        ? Optional.empty()
        : Optional.of(
            "%s belongs to the cluster '%s', and minikafka.cluster-id is '%s'; correct that, or use another prefix"
                .formatted(
                    settings.cluster().peers().orElseThrow(),
                    Printable.of(marker.clusterId()),
                    settings.clusterId()));
  }
}
