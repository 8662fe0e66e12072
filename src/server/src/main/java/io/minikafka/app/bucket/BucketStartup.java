package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.BucketSettings;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.deployment.DeploymentGuard;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Runs the checks that precede serving, and decides what a failure of the bucket means for each.
 * Not for a cluster on a bucket. Blocks; used by the thread that starts the engine.
 */
final class BucketStartup {
  private static final System.Logger LOG = System.getLogger(BucketStartup.class.getName());

  /** Errors for this long are an outage. A slow request has the client's own limit of 30 s. */
  private static final long OUTAGE_MS = 5_000;

  private static final long RETRY_MS = 500;

  private final BucketSettings settings;
  private final ConditionalBucket bucket;
  private final DeploymentGuard deployment;
  private final Executor executor;
  private final boolean isCluster;

  private volatile boolean isFailover;
  private volatile boolean aborted;

  BucketStartup(BrokerSettings broker, ConditionalBucket bucket, Executor executor) {
    this.settings = broker.bucket();
    this.bucket = bucket;
    this.executor = executor;
    this.deployment =
        new DeploymentGuard(DeploymentConfig.of(broker), new BucketOwnerStore(bucket));
    this.isCluster = broker.cluster().peers().isPresent();
  }

  private static boolean isDenial(IOException failure) {
    return failure instanceof BucketException e && !e.isMissing() && !e.mayBeOutage();
  }

  /** See {@link BucketRuntime#expectFailover}. */
  void expectFailover() {
    isFailover = true;
  }

  /** See {@link BucketRuntime#restoreIfEmpty}. */
  void restoreIfEmpty(Path directory, InstantSource clock) {
    Disk disk = new LocalDisk();
    DataDirectory.prepare(disk, directory);
    try {
      if (!new Restore(disk, directory).hasData()
          && awaitDecision(new EmptyStart(settings, bucket, deployment, clock))) {
        // A takeover is stored by the later check, so a failed restore leaves the owner in place.
        var _ =
            new BucketRestore(bucket, executor, System::nanoTime)
                .runIfEmpty(disk, directory, settings.restoreAcceptLoss());
      }
    } catch (IOException e) {
      throw new StartRefused(String.valueOf(e.getMessage()), e);
    }
  }

  private boolean awaitDecision(EmptyStart start) throws IOException {
    for (boolean logged = false; ; logged = true) {
      try {
        return start.mustRestore();
      } catch (BucketException e) {
        if (e.kind() != BucketException.Kind.UNAVAILABLE
            || settings.restore()
            || aborted
            || Thread.currentThread().isInterrupted()) {
          throw new IOException(
              "the data directory is empty, and the bucket cannot be used: " + e.getMessage(), e);
        }
        if (!logged) {
          LOG.log(
              Level.WARNING,
              "The data directory is empty; waiting for the bucket: {0}",
              e.getMessage());
        }
        LockSupport.parkNanos(MILLISECONDS.toNanos(RETRY_MS));
      }
    }
  }

  /** See {@link BucketRuntime#checkPrefix}. */
  PrefixGuard checkPrefix(LogDirectory logs) {
    var guard =
        new PrefixGuard(
            bucket,
            deployment,
            logs.meta(),
            // Without a volume, it stops serving by itself, and an exit would lose records.
            settings.restoreAcceptLoss() || settings.requireOwnership());
    try {
      if (!isCluster) {
        checkWithRetries(
            guard,
            () ->
                settings.restoreAcceptLoss() ? Set.of() : logs.remoteSegmentIds().orElse(Set.of()));
      } else if (!isFailover || guard.wasRefused()) {
        // A failover must not wait for the bucket, and its predecessor has run this check.
        checkWithRetries(guard, Set::of);
      }
    } catch (ForeignDataException e) {
      throw new StartRefused(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      if (!aborted) {
        startUnchecked(guard, e);
      }
    }
    return guard;
  }

  private void checkWithRetries(PrefixGuard guard, Supplier<Set<UUID>> segments)
      throws IOException {
    long deadline = System.nanoTime() + MILLISECONDS.toNanos(OUTAGE_MS);
    while (true) {
      try {
        guard.checkAtStartup(segments);
        return;
      } catch (BucketException e) {
        if (!e.mayBeOutage() || aborted || System.nanoTime() - deadline > 0) {
          throw e;
        }
        LockSupport.parkNanos(MILLISECONDS.toNanos(RETRY_MS));
      }
    }
  }

  private void startUnchecked(PrefixGuard guard, IOException failure) {
    // Revoked keys are the usual state of a volume that has been replaced. A full bucket refuses
    // only writes, and still shows whose data is current.
    if (isDenial(failure) && !settings.restoreAcceptLoss() && !guard.wroteLatestPoint()) {
      throw new StartRefused(
          "the bucket refuses this broker, which cannot tell whether its data is still current: %s. If no other broker has replaced it, minikafka.bucket.restore-accept-loss=true starts it anyway"
              .formatted(failure.getMessage()),
          failure);
    }
    if (guard.wasRefused()) {
      throw new StartRefused(
          "this data was refused at its last start, and the bucket cannot be checked again: "
              + failure.getMessage(),
          failure);
    }
    LOG.log(
        Level.WARNING,
        "Serving before the owner of {0} is known: {1}",
        bucket,
        failure.getMessage());
  }

  /** Ends the retries. Any thread. */
  void abort() {
    aborted = true;
  }
}
