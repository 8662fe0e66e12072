package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.Timers;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.CleanStop;
import io.minikafka.log.recoverypoint.OwnershipWatch;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a broker does so that it can be replaced through its bucket: the last recovery point, the
 * {@link CleanStop} and the {@link OwnershipWatch}. Every wait for the bucket has a time limit.
 */
public final class BucketHandover {
  private static final long STARTUP_TIMEOUT_MS = 10_000;
  private static final long RETRY_MS = 500;

  private static final System.Logger LOG = System.getLogger(BucketHandover.class.getName());

  private final Bucket bucket;
  private final Executor executor;
  private final Supplier<Optional<BucketBackup>> backup;

  private volatile @Nullable OwnershipWatch watch;

  private interface Step {
    void run() throws IOException;
  }

  /**
   * @param backup empty until the broker serves
   */
  BucketHandover(Bucket bucket, Executor executor, Supplier<Optional<BucketBackup>> backup) {
    this.bucket = bucket;
    this.executor = executor;
    this.backup = backup;
  }

  /** Returns why the bucket may not know that this broker runs again; empty if it does. */
  public Optional<String> revokeCleanStop(MetaStore meta) {
    return retry(new CleanStop(bucket, meta)::revoke, STARTUP_TIMEOUT_MS)
        .map(e -> String.valueOf(e.getMessage()));
  }

  /** Call before the data port opens, so that a deposed broker does not serve after a restart. */
  public void watchOwnership(MetaStore meta, Topics topics, Timers timers) {
    var started =
        new OwnershipWatch(bucket, meta, this::state, () -> sumOfEnds(topics), timers::nanoTime);
    watch = started;
    var _ = retry(started::poll, STARTUP_TIMEOUT_MS);
    PeriodicTask.blocking(timers, OwnershipWatch.POLL_MS, executor, started::poll).start();
  }

  private BucketBackup.State state() {
    Optional<BucketBackup> running = backup.get();
    return running.isPresent() ? running.get().status().state() : BucketBackup.State.UNKNOWN;
  }

  private static long sumOfEnds(Topics topics) {
    return topics.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .mapToLong(partition -> partition.snapshot().end())
        .sum();
  }

  /** False if the ownership is watched and lost. Never blocks. */
  public boolean mayServe() {
    OwnershipWatch running = watch;
    return running == null || !running.isLost();
  }

  /**
   * Call after the last append, and before the partitions are closed.
   *
   * @param mayResume whether clients may continue their sessions from this state
   * @return why the point is not stored; empty if it is, or if none is expected
   */
  public Optional<String> writeLastPoint(MetaStore meta, boolean mayResume, long timeoutMs) {
    long startNanos = System.nanoTime();
    BucketBackup running = backup.get().orElseThrow();
    try {
      if (!running.stop().copy().completeOnTimeout(false, timeoutMs, MILLISECONDS).join()) {
        String error = running.status().error();
        // A drill's broker, for example, is not meant to write.
        return state() == BucketBackup.State.NOT_OWNER && watch == null
            ? Optional.empty()
            : Optional.of(error.isEmpty() ? timedOut(timeoutMs) : error);
      }
    } catch (CompletionException e) {
      LOG.log(Level.ERROR, "The last recovery point failed", e.getCause());
      return Optional.of(String.valueOf(e.getCause()));
    }
    long leftMs = timeoutMs - NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    return mayResume && running.status().problems() == 0
        ? publishCleanStop(meta, leftMs)
        : Optional.empty();
  }

  private Optional<String> publishCleanStop(MetaStore meta, long timeoutMs) {
    Optional<IOException> error = retry(new CleanStop(bucket, meta)::publish, timeoutMs);
    if (error.filter(CleanStop.NotOwnerException.class::isInstance).isPresent()) {
      // A restore may have claimed the prefix just before the last head arrived.
      return error.map(IOException::getMessage);
    }
    error.ifPresent(e ->
        LOG.log(
            Level.WARNING,
            "The last recovery point is stored, but a restore of it will fence transactional producers: {0}",
            e.getMessage()));
    return Optional.empty();
  }

  /**
   * Returns the last error if the step has not succeeded in time. An attempt may then still run.
   */
  private Optional<IOException> retry(Step step, long timeoutMs) {
    var succeeded = new CompletableFuture<Boolean>();
    var error = new AtomicReference<>(new IOException(timedOut(timeoutMs)));
    executor.execute(() -> {
      while (!succeeded.isDone()) {
        try {
          step.run();
          succeeded.complete(true);
        } catch (BucketException e) {
          error.set(e);
          LockSupport.parkNanos(MILLISECONDS.toNanos(RETRY_MS));
        } catch (IOException e) {
          error.set(e);
          succeeded.complete(false);
        }
      }
    });
    return succeeded.completeOnTimeout(false, timeoutMs, MILLISECONDS).join()
        ? Optional.empty()
        : Optional.ofNullable(error.get());
  }

  private String timedOut(long timeoutMs) {
    return "the requests to %s did not finish within %d ms".formatted(bucket, timeoutMs);
  }
}
