package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.bucket.StartupRules.Decision;
import io.minikafka.app.bucket.StartupRules.Fact;
import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.process.NewDeployment;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.deployment.DeploymentGuard;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.OwnerRunningException;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Applies the {@link StartupRules} to a single broker without data. Blocks. */
public final class EmptyStart {
  private static final System.Logger LOG = System.getLogger(EmptyStart.class.getName());
  private static final long RETRY_MS = 500;

  private final BrokerSettings settings;
  private final ConditionalBucket bucket;
  private final DeploymentGuard deployment;
  private final StartupRefusals refusals;
  private final CopyMark mark;
  private final Disk disk = new LocalDisk();
  private final Path directory;
  private final InstantSource clock;

  EmptyStart(
      BrokerSettings settings, ConditionalBucket bucket, Path directory, InstantSource clock) {
    this.settings = settings;
    this.bucket = bucket;
    this.deployment =
        new DeploymentGuard(DeploymentConfig.of(settings), new BucketOwnerStore(bucket));
    this.refusals = new StartupRefusals(settings, bucket, List::of);
    this.mark = new CopyMark(settings, bucket, directory, clock);
    this.directory = directory;
    this.clock = clock;
  }

  /** Reserves the prefix for a new cluster with storage nodes, which cannot restore by itself. */
  public static void ofCluster(BrokerSettings broker, ConditionalBucket bucket) throws IOException {
    var deployment = new DeploymentGuard(DeploymentConfig.of(broker), new BucketOwnerStore(bucket));
    var _ = deployment.check(false);
    if (ClusterMarker.read(bucket).isPresent() || !new Prefix(bucket).heads().isEmpty()) {
      throw new ForeignDataException(
          "the cluster '%s' is empty, but %s has data; use another prefix, or restore it with 'backup restore --bucket URL --cluster PEERS'"
              .formatted(broker.clusterId(), bucket));
    }
    deployment.record(false);
  }

  /** See {@link BucketRuntime#restoreIfEmpty}. */
  void run(Executor executor, BooleanSupplier aborted) {
    DataDirectory.prepare(disk, directory);
    try {
      restoreIfEmpty(executor, aborted);
    } catch (IOException e) {
      throw new StartRefused(DeploymentConfig.refusal(settings, e), e);
    }
  }

  private void restoreIfEmpty(Executor executor, BooleanSupplier aborted) throws IOException {
    var restore = new Restore(disk, directory);
    try {
      if (!restore.hasData() && awaitDecision(aborted) == Decision.RESTORE) {
        // A takeover is stored by the later check, so a failed restore leaves the owner in place.
        new BucketRestore(bucket, executor, System::nanoTime)
            .runAtStartup(
                (source, progress) -> {
                  source.requireIdle(mark.owner());
                  restore.run(source, progress);
                },
                settings.bucket().restoreAcceptLoss());
      }
    } catch (IOException e) {
      throw OwnerRunningException.isCauseOf(e) ? mark.set() : e;
    }
  }

  private Decision awaitDecision(BooleanSupplier aborted) throws IOException {
    for (boolean logged = false; ; logged = true) {
      var facts = new StartupFacts(settings, bucket, deployment);
      facts.readForEmptyDirectory(clock.millis());
      try {
        if (facts.decide() == Decision.NEW_LOG) {
          NewDeployment.check();
          deployment.record(false);
        } else if (facts.decide() == Decision.RESTORE && facts.has(Fact.HAS_HEADS)) {
          // Here, so that an outage during the wait does not end the start.
          mark.requireAbsent();
          mark.owner().requireIdle();
        }
      } catch (BucketException e) {
        facts.fail(e);
      }
      switch (facts.decide()) {
        case NEW_LOG, RESTORE -> {
          return facts.decide();
        }
        case WAIT -> pause(facts.failure().orElseThrow(), logged, aborted);
        default -> throw refusals.of(facts);
      }
    }
  }

  private static void pause(IOException outage, boolean logged, BooleanSupplier aborted)
      throws IOException {
    if (aborted.getAsBoolean() || Thread.currentThread().isInterrupted()) {
      throw outage;
    }
    if (!logged) {
      LOG.log(
          Level.WARNING,
          "The data directory is empty; waiting for the bucket: {0}",
          outage.getMessage());
    }
    LockSupport.parkNanos(MILLISECONDS.toNanos(RETRY_MS));
  }
}
