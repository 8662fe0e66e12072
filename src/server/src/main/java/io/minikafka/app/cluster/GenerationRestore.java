package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.ConditionalWrites;
import io.minikafka.cluster.member.Election;
import io.minikafka.cluster.member.bucket.BucketElection;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.CleanStop;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.ClaimGuard;
import io.minikafka.log.recoverypoint.restore.ClusterRetirement;
import io.minikafka.log.recoverypoint.restore.OwnerActivity;
import io.minikafka.log.recoverypoint.restore.RestoreSource;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.ClusterMarker.State;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * One restore into a cluster on a bucket. It writes a new generation, so it needs nothing of the
 * old log, and no broker of the old one can write to the new one.
 *
 * <ol>
 *   <li>Require that the prefix's cluster or single broker has stopped.
 *   <li>Reserve a generation, and extract the files into it. Renew its lease meanwhile, so that
 *       others can tell this restore from an interrupted one.
 *   <li>Point the {@link ClusterMarker} at it, and claim the recovery points. A failure before this
 *       step leaves the old owner able to start.
 *   <li>Open the generation to brokers, and delete the earlier ones.
 * </ol>
 */
final class GenerationRestore implements ClaimGuard {
  /** What standbys show in place of the leader's address. */
  static final String LEADER_NAME = "backup-restore";

  private static final System.Logger LOG = System.getLogger(GenerationRestore.class.getName());

  private final BrokerSettings settings;
  private final BucketClient bucket;
  private final Restore.Source source;
  private final OwnerActivity owner;
  private final boolean acceptLoss;
  private final ClusterRetirement retirement;
  private @Nullable ClusterMarker marker;

  /** Whether the stored marker may name the new generation. */
  private boolean marked;

  GenerationRestore(
      BrokerSettings settings, BucketClient bucket, Restore.Source source, OwnerActivity owner) {
    this.settings = settings;
    this.bucket = bucket;
    this.source = source;
    this.owner = owner;
    this.acceptLoss = source instanceof RestoreSource point && point.options().acceptLoss();
    this.retirement =
        new ClusterRetirement(
            bucket,
            work -> NodeThreads.daemon("minikafka-delete", work).start(),
            System::nanoTime,
            acceptLoss);
  }

  /**
   * @param old the restore fails unless this is still the prefix's marker
   */
  void run(Optional<ClusterMarker> old, Path cache, ArchiveReader.Listener progress)
      throws IOException {
    boolean replacesCluster = old.filter(ClusterMarker::isLive).isPresent();
    checkSource(replacesCluster);
    retirement.requireStopped(old);
    if (source instanceof RestoreSource point) {
      point.requireIdle(owner);
    }
    // A forgotten broker must not take back a prefix that was restored and has not been used yet.
    requireStoppedOwner(old.filter(one -> one.state() == State.RETIRED).isPresent());
    int generation = reserve(old.map(ClusterMarker::generation).orElse(0));
    marker =
        new ClusterMarker(
            State.RESTORING,
            generation,
            replacesCluster ? old.get().clusterId() : "",
            0,
            settings.cluster().sessionTimeoutMs(),
            old.map(ClusterMarker::etag).orElse(null));
    try {
      if (!replacesCluster) {
        mark(State.RESTORING);
      }
      extract(generation, cache, progress);
    } finally {
      if (!marked) {
        retirement.delete(one -> one == generation);
      }
    }
    mark(source instanceof RestoreSource ? State.STOPPED : State.ACTIVE);
    retirement.delete(one -> one < generation);
  }

  private void checkSource(boolean replacesCluster) throws IOException {
    if (source instanceof RestoreSource point) {
      if (!point.location().equals(bucket.toString()) || !point.options().claim()) {
        throw new IOException(
            "a cluster on a bucket keeps all its data under one prefix, so --bucket must be %s, without --no-claim"
                .formatted(bucket));
      }
      point.guardWith(this);
    } else if (replacesCluster || !new Prefix(bucket).heads().isEmpty()) {
      throw new IOException(
          "%s is in use, and nothing was changed; restore the archive into another prefix"
              .formatted(bucket));
    }
  }

  private void requireStoppedOwner(boolean published) throws IOException {
    if (!acceptLoss && !CleanStop.hasStopped(bucket, published)) {
      throw new BucketRestore.IncompletePointException(
          "the broker that owns %s is running or did not stop cleanly, so its recovery point may lack acknowledged records; let it start, and stop it with SIGTERM"
              .formatted(bucket));
    }
  }

  private int reserve(int last) throws IOException {
    int generation = ClusterMarker.generations(bucket).stream().reduce(last, Math::max) + 1;
    while (!BucketElection.createReleased(bucket, ClusterMarker.leaseKey(generation))) {
      generation++;
    }
    return generation;
  }

  private void extract(int generation, Path cache, ArchiveReader.Listener progress)
      throws IOException {
    long timeoutMs = settings.cluster().sessionTimeoutMs();
    try (var parts = new BucketGeneration(bucket, generation, 0, LEADER_NAME, timeoutMs, () -> {});
        var renewals =
            Executors.newSingleThreadScheduledExecutor(
                work -> NodeThreads.daemon("minikafka-lease", work))) {
      Election election = parts.election();
      if (!ConditionalWrites.retry(election::tryAcquire)) {
        throw new IOException("another restore into %s ran at the same time".formatted(bucket));
      }
      long intervalMs = timeoutMs / BucketElection.RENEWALS_PER_TIMEOUT;
      var _ =
          renewals.scheduleWithFixedDelay(
              () -> renew(election), intervalMs, intervalMs, MILLISECONDS);
      try (var target =
          new RestoreReplica(
              settings, parts.storage().ledgers(), parts.storage().rootStore(), cache)) {
        target.extract(source, progress);
      }
      resign(election);
    }
  }

  private static void resign(Election election) {
    try {
      election.resign();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot release the lease; the first broker waits until it expires", e);
    }
  }

  private static void renew(Election election) {
    try {
      var _ = election.renew();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot renew the lease; the marker decides between two restores", e);
    }
  }

  @Override
  public void beforeClaim() throws IOException {
    requireStoppedOwner(false);
    mark(State.RESTORING);
  }

  private void mark(State state) throws IOException {
    marked = true;
    marker = retirement.replaceWith(Objects.requireNonNull(marker).with(state));
  }
}
