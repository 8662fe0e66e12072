package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.FatalExit;
import io.minikafka.app.process.StartRefused;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.backup.DirectorySnapshot;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a single broker, or a cluster with storage nodes, from serving on a prefix that a cluster
 * on a bucket has taken. A broker must also start while its bucket is down, so the start waits only
 * briefly, and the check is repeated when the broker finds that it is not the owner.
 */
final class ClusterPrefixGuard {
  private static final System.Logger LOG = System.getLogger(ClusterPrefixGuard.class.getName());
  private static final long STARTUP_TIMEOUT_MS = 2_000;

  private final ConditionalBucket bucket;
  private final Executor executor;
  private volatile @Nullable CompletableFuture<Optional<String>> startup;

  /** Whether the current loss of the ownership has been checked. */
  private volatile boolean checked;

  ClusterPrefixGuard(ConditionalBucket bucket, Executor executor) {
    this.bucket = bucket;
    this.executor = executor;
  }

  /**
   * Only the first call has an effect. Does not block.
   *
   * @param meta null for an empty directory
   */
  void beginStartupCheck(@Nullable MetaStore meta) {
    if (startup == null) {
      startup =
          CompletableFuture.supplyAsync(
                  () -> {
                    try {
                      return refusal(meta);
                    } catch (IOException e) {
                      LOG.log(Level.DEBUG, "Cannot look for a cluster", e);
                      return Optional.<String>empty();
                    }
                  },
                  executor)
              .completeOnTimeout(Optional.empty(), STARTUP_TIMEOUT_MS, MILLISECONDS);
    }
  }

  /**
   * @throws StartRefused if the check has found a reason in time
   */
  void awaitStartupCheck() {
    Optional<String> refusal = startup == null ? Optional.empty() : startup.join();
    if (refusal.isPresent()) {
      throw new StartRefused(refusal.get());
    }
  }

  /** Call at intervals. Does not block. Ends the process if it finds a reason. */
  CompletableFuture<Void> poll(MetaStore meta, boolean disowned) {
    if (!disowned) {
      checked = false;
    }
    return disowned && !checked
        ? CompletableFuture.runAsync(() -> check(meta), executor)
        : CompletableFuture.completedFuture(null);
  }

  private void check(MetaStore meta) {
    try {
      refusal(meta).ifPresent(FatalExit::because);
      checked = true;
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot look for a cluster", e);
    }
  }

  /** A claim would make this broker delete the cluster's segments. */
  CompletableFuture<Void> allowClaim() {
    return CompletableFuture.runAsync(
        () -> {
          try {
            if (ClusterMarker.read(bucket).filter(ClusterMarker::isLive).isPresent()) {
              throw new IOException(belongsToCluster());
            }
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        executor);
  }

  private Optional<String> refusal(@Nullable MetaStore meta) throws IOException {
    Optional<ClusterMarker> marker = ClusterMarker.read(bucket);
    if (marker.isEmpty()) {
      return Optional.empty();
    }
    boolean neverOwned = meta != null && meta.read(DirectorySnapshot.OWNER_KEYS).isEmpty();
    if (marker.get().isLive()) {
      // A drill's restore has started an epoch without a claim, and only reads the bucket.
      boolean isDrill = meta != null && neverOwned && LeaderEpochs.load(meta).isPresent();
      return isDrill ? Optional.empty() : Optional.of(belongsToCluster());
    }
    Prefix prefix = new Prefix(bucket);
    List<OwnerKey> heads = prefix.heads();
    return neverOwned
            || heads.isEmpty()
            || (meta != null && new Ownership(prefix, meta).owns(heads.getLast()))
        ? Optional.empty()
        : Optional.of(
            "%s has newer data than this broker; restore it into an empty data directory, as in docs/operate/convert.md"
                .formatted(bucket));
  }

  private String belongsToCluster() {
    return "%s belongs to a cluster on that bucket; join it with --cluster %s and an empty data directory, use another prefix, or see docs/operate/convert.md"
        .formatted(bucket, bucket);
  }
}
