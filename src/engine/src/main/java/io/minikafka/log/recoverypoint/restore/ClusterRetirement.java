package io.minikafka.log.recoverypoint.restore;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.bucket.ParallelRequests;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.ClusterMarker.State;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes a prefix from a cluster that keeps its log there.
 *
 * <ol>
 *   <li>Require that the cluster has stopped with a complete recovery point. If the operator
 *       accepts a loss, require only that nobody renews its lease.
 *   <li>Just before the claim, replace the {@link ClusterMarker}. That fails if a broker has taken
 *       over since step 1, and no broker gets or renews the lease afterwards.
 *   <li>Delete the cluster's objects.
 * </ol>
 */
public final class ClusterRetirement implements ClaimGuard {
  private static final System.Logger LOG = System.getLogger(ClusterRetirement.class.getName());
  private static final long POLL_MS = 500;
  private static final int PARALLEL_DELETES = 16;

  private final ConditionalBucket bucket;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private final boolean acceptLoss;
  private Optional<ClusterMarker> marker = Optional.empty();

  /** The ETag of the lease while step 1 relies on it. */
  private @Nullable String idleLease;

  public ClusterRetirement(
      ConditionalBucket bucket, Executor executor, LongSupplier nanoTime, boolean acceptLoss) {
    this.bucket = bucket;
    this.executor = executor;
    this.nanoTime = nanoTime;
    this.acceptLoss = acceptLoss;
  }

  @Override
  public void beforeDownload() throws IOException {
    requireStopped(ClusterMarker.read(bucket));
  }

  /** Step 1. */
  public void requireStopped(Optional<ClusterMarker> current) throws IOException {
    marker = current;
    State state = marker.map(ClusterMarker::state).orElse(State.RETIRED);
    if (state == State.ACTIVE || state == State.RESTORING) {
      idleLease = leaseEtag();
      long deadline = nanoTime.getAsLong() + MILLISECONDS.toNanos(marker.get().timeoutMs());
      while (nanoTime.getAsLong() - deadline < 0) {
        LockSupport.parkNanos(MILLISECONDS.toNanos(POLL_MS));
        requireIdle();
      }
    }
    // After the wait, because a start must remember that it has found the cluster running.
    if (state == State.ACTIVE && !acceptLoss) {
      throw new BucketRestore.IncompletePointException(
          "the cluster in %s did not stop cleanly, so its recovery point may lack acknowledged records; stop all its brokers, then start one with --cluster and stop it with SIGTERM"
              .formatted(bucket));
    }
  }

  private void requireIdle() throws IOException {
    if (idleLease == null || idleLease.equals(leaseEtag())) {
      return;
    }
    if (marker.orElseThrow().state() == State.ACTIVE) {
      throw new OwnerRunningException(
          "a broker is running on the cluster in %s; stop all its brokers, or add --no-claim for a drill"
              .formatted(bucket));
    }
    throw new BucketException(
        BucketException.Kind.UNAVAILABLE,
        "a broker or another restore is running on the cluster in %s".formatted(bucket));
  }

  private String leaseEtag() throws IOException {
    return bucket
        .read(ClusterMarker.leaseKey(marker.orElseThrow().generation()), 1)
        .map(Tagged::etag)
        .orElse("");
  }

  /** Also retires the generations of other restores, which can no longer replace the marker. */
  @Override
  public void beforeClaim() throws IOException {
    if (marker.isPresent()) {
      ClusterMarker old = marker.get();
      int last = ClusterMarker.generations(bucket).stream().reduce(old.generation(), Math::max);
      replaceWith(
          new ClusterMarker(
              State.RETIRED, last, old.clusterId(), old.takeovers(), old.timeoutMs(), old.etag()));
    }
  }

  /** Step 2. Returns the stored marker. */
  public ClusterMarker replaceWith(ClusterMarker next) throws IOException {
    requireIdle();
    marker = Optional.of(next.write(bucket));
    idleLease = null;
    return marker.get();
  }

  @Override
  public void afterClaim() {
    marker.ifPresent(retired -> delete(generation -> generation <= retired.generation()));
  }

  /** Step 3. The next restore deletes what a failure leaves. */
  public void delete(IntPredicate generations) {
    try {
      for (int generation : ClusterMarker.generations(bucket)) {
        if (generations.test(generation)) {
          delete(ClusterMarker.directory(generation));
        }
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot delete the replaced log: {0}", e.getMessage());
    }
  }

  private void delete(String directory) throws IOException {
    // First, so that the rest is never taken for a cluster that has lost its marker.
    bucket.delete(directory + "root");
    String token = null;
    do {
      Bucket.Page page = bucket.list(directory, false, token);
      ParallelRequests.run(
          executor,
          PARALLEL_DELETES,
          page.objects().size(),
          i -> bucket.delete(page.objects().get(i).key()));
      token = page.next();
    } while (token != null);
  }
}
