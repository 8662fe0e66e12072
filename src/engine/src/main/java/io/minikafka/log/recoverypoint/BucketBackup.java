package io.minikafka.log.recoverypoint;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.Timers;
import io.minikafka.TransferLimits;
import io.minikafka.bucket.Bucket;
import io.minikafka.directory.Backup;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.Requests;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.retention.HistoryHold;
import io.minikafka.result.Result;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the {@link BackupRounds} of a running broker, and reports their outcome. Thread-safe;
 * only the checks block.
 */
public final class BucketBackup {
  /** Why the history cannot be erased while the latest point has problems. */
  public static final String HISTORY_NEEDED =
      "the history may have the only copy of some records; first solve the problems in 'minikafka bucket status'";

  /** A failed round is repeated after this fraction of the interval. */
  private static final int RETRIES_PER_INTERVAL = 4;

  private static final long EXTRA_POINT_PAUSE_NANOS = MILLISECONDS.toNanos(5_000);

  private static final long LAST_RETRY_NANOS = MILLISECONDS.toNanos(500);

  private static final System.Logger LOG = System.getLogger(BucketBackup.class.getName());

  /** Takes a snapshot of the data directory. */
  public interface Snapshots {
    CompletableFuture<Result<IncrementalSnapshot>> take(IncrementalSnapshot.Baseline baseline);
  }

  /** Finds the remote segments that the logs, their readers and their uploads use. */
  public interface RemoteSegments {
    /** Empty if that is not known for every partition. Blocks. */
    Optional<Set<UUID>> inUse() throws IOException;

    /** See {@link io.minikafka.log.remote.offload.Offloader#segmentVersions}. */
    default Map<UUID, Set<RemoteSegment>> versions(Set<UUID> ids) throws IOException {
      return Map.of();
    }

    /** Includes the segments that only the history needs in later checks of parts. */
    default void checkAlso(List<RemoteSegment> segments) {}

    default PartMonitor.Losses losses() {
      return new PartMonitor.Losses(true, new PartCheck.Missing(Map.of()), Set.of());
    }
  }

  /**
   * @param intervalMs between recovery points
   * @param deleteDelayMs how long an object is kept after it was found to be unused
   * @param historyMs how long a point is kept after a newer one has replaced it
   * @param mayBeCopy false for a cluster on the bucket, whose lease admits only one leader
   */
  public record Settings(long intervalMs, long deleteDelayMs, long historyMs, boolean mayBeCopy) {
    public Settings(long intervalMs, long deleteDelayMs, long historyMs) {
      this(intervalMs, deleteDelayMs, historyMs, true);
    }

    /** Keeps only the latest point and the last sound one. */
    public Settings(long intervalMs, long deleteDelayMs) {
      this(intervalMs, deleteDelayMs, 0);
    }
  }

  /** Keeps objects from being deleted. Close it once. */
  public interface Pin extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * @param executor must be able to run 17 blocking tasks at once
   */
  public record Dependencies(
      InstantSource wallClock,
      Timers timers,
      Executor executor,
      HistoryHold hold,
      int packUploads) {
    public Dependencies(
        InstantSource wallClock, Timers timers, Executor executor, HistoryHold hold) {
      this(wallClock, timers, executor, hold, TransferLimits.SMALLEST.packUploads());
    }

    /** Applies a shorter history at once. */
    public Dependencies(InstantSource wallClock, Timers timers, Executor executor) {
      this(wallClock, timers, executor, HistoryHold.NONE);
    }
  }

  /** Whether this broker may write to the bucket. */
  public enum State {
    /** The bucket has not responded yet, or has not accepted the first recovery point. */
    UNKNOWN,
    OWNER,
    NOT_OWNER
  }

  /**
   * @param recoveryPointMs the wall-clock time of the state that a restore would return, if that is
   *     this broker's
   * @param recoveryPointBytes what a restore would download
   * @param problems those that the recovery point lists for offline or corrupt partitions
   * @param error why the last round failed or the broker is not the owner; otherwise empty
   * @param historyBytes the objects that only earlier points need
   * @param losses the problems that last until {@link #acceptLoss}
   */
  public record Status(
      State state,
      OptionalLong recoveryPointMs,
      long recoveryPointBytes,
      int problems,
      Optional<Backup.Problem> firstProblem,
      String error,
      long failures,
      PointHistory history,
      long historyBytes,
      List<Backup.Problem> losses) {}

  /**
   * What a claim does, or would do.
   *
   * @param replacedPointMs the time of the other owner's recovery point; 0 if there is none
   * @param foreignSegments remote segments that this broker does not use, and will delete
   * @param missingSegments remote segments that this broker uses and the bucket lacks
   */
  public record Claim(
      boolean alreadyOwner, long replacedPointMs, int foreignSegments, int missingSegments) {}

  private final Bucket bucket;
  private final Settings settings;
  private final Dependencies dependencies;
  private final CompletableFuture<Boolean> lastPoint = new CompletableFuture<>();

  /** Its monitor serializes the rounds. */
  private final BackupRounds rounds;

  private volatile Status status =
      new Status(
          State.UNKNOWN,
          OptionalLong.empty(),
          0,
          0,
          Optional.empty(),
          "",
          0,
          PointHistory.EMPTY,
          0,
          List.of());
  private volatile Timers.Timer timer = () -> {};
  private volatile boolean stopping;

  /** Calls of {@link #requestPoint} that no round has covered. */
  private final AtomicInteger extraPoints = new AtomicInteger();

  private final AtomicInteger pins = new AtomicInteger();

  /** Requested rounds that are queued or running. */
  private final AtomicInteger waitingRequests = new AtomicInteger();

  /** Shared by all callers of {@link #capture} until its round begins. Guarded by this. */
  private @Nullable CompletableFuture<Void> nextCapture;

  public BucketBackup(
      Bucket bucket,
      MetaStore meta,
      Snapshots snapshots,
      RemoteSegments segments,
      Settings settings,
      Dependencies dependencies) {
    this.bucket = bucket;
    this.settings = settings;
    this.dependencies = dependencies;
    this.rounds =
        new BackupRounds(new Prefix(bucket), meta, snapshots, segments, settings, dependencies);
  }

  /** Call once, when all partitions are open. */
  public void start() {
    schedule(0);
  }

  public Status status() {
    return status;
  }

  /** Fails if the bucket does not respond, or this broker has lost it since the last round. */
  public void checkOwner() throws IOException {
    rounds.checkOwner();
  }

  /**
   * Fails if the bucket has lost objects of the latest point. The next rounds then replace them.
   */
  public void checkLatestPoint() throws IOException {
    rounds.checkLatestPoint();
  }

  /** Whether the last response of the bucket showed this broker as its owner. */
  public boolean ownsBucket() {
    return rounds.state() == State.OWNER;
  }

  /**
   * Makes this broker the owner, and replaces the recovery point with its own.
   *
   * @return fails with an {@link IOException}
   */
  public CompletableFuture<Claim> claim(boolean validateOnly) {
    CompletableFuture<Claim> result = new CompletableFuture<>();
    dependencies
        .executor()
        .execute(() -> {
          synchronized (rounds) {
            try {
              Claim claim = rounds.previewClaim();
              if (!validateOnly && !claim.alreadyOwner) {
                rounds.claim();
                report("");
              }
              result.complete(claim);
            } catch (IOException | RuntimeException e) {
              result.completeExceptionally(e);
            }
          }
        });
    return result;
  }

  /**
   * Stores a point whose snapshot begins after this call. Call it before a deletion.
   *
   * @return fails with an {@link IOException}
   */
  public CompletableFuture<Void> capture() {
    CompletableFuture<Void> result;
    synchronized (this) {
      if (nextCapture != null) {
        return nextCapture.copy();
      }
      result = new CompletableFuture<>();
      nextCapture = result;
    }
    return request(
            result,
            () -> {
              synchronized (this) {
                nextCapture = null;
              }
              requireRunning();
              rounds.capture();
            })
        .copy();
  }

  /**
   * Stores a point soon, for a change that should not wait for the interval. A series of calls
   * costs one point every five seconds.
   */
  public void requestPoint() {
    if (!stopping && extraPoints.getAndIncrement() == 0) {
      storeExtraPoint();
    }
  }

  private void storeExtraPoint() {
    int covered = extraPoints.get();
    Runnable next =
        () -> {
          if (extraPoints.addAndGet(-covered) > 0 && !stopping) {
            storeExtraPoint();
          }
        };
    // After a failure, the scheduled rounds retry and report it.
    var _ =
        capture()
            .whenComplete((_, _) -> dependencies.timers().after(EXTRA_POINT_PAUSE_NANOS, next));
  }

  /** Drops all points but a new one. Their objects are deleted after the delete delay. */
  public CompletableFuture<Void> eraseHistory() {
    return request(
        new CompletableFuture<>(),
        () -> {
          requireRunning();
          rounds.eraseHistory();
        });
  }

  /** Forgets the {@link Status#losses}, and the earlier points that lack objects. */
  public CompletableFuture<Void> acceptLoss() {
    return request(
        new CompletableFuture<>(),
        () -> {
          requireRunning();
          rounds.acceptLoss();
        });
  }

  /** No head may follow the last one. */
  private void requireRunning() throws IOException {
    if (stopping) {
      throw new IOException("the broker is stopping");
    }
  }

  private CompletableFuture<Void> request(CompletableFuture<Void> result, Requests.Task round) {
    waitingRequests.incrementAndGet();
    dependencies
        .executor()
        .execute(() -> {
          try {
            synchronized (rounds) {
              try {
                round.run();
              } finally {
                waitingRequests.decrementAndGet();
              }
              report("");
            }
            result.complete(null);
          } catch (IOException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** Whether a deletion, another request or a shutdown waits for the round in progress. */
  public boolean isAwaited() {
    return stopping || waitingRequests.get() > 0;
  }

  /** Protects the points of any history that is read after this call. */
  public Pin pin() {
    pins.incrementAndGet();
    return pins::decrementAndGet;
  }

  /**
   * Writes a last recovery point, and retries until {@link #abort}. Meanwhile {@link #status} has
   * the latest error. Call it after the last append, before the logs are closed.
   *
   * @return whether the point is stored; false after an abort, or if this broker is not the owner
   */
  public CompletableFuture<Boolean> stop() {
    stopping = true;
    timer.cancel();
    dependencies.executor().execute(this::runLast);
    return lastPoint;
  }

  private void runLast() {
    synchronized (rounds) {
      try {
        rounds.finish();
        report("");
      } catch (IOException e) {
        report(String.valueOf(e.getMessage()));
      } catch (RuntimeException e) {
        lastPoint.completeExceptionally(e);
      }
      if (rounds.hasStoredLastPoint() || rounds.state() == State.NOT_OWNER) {
        lastPoint.complete(rounds.hasStoredLastPoint());
      } else if (!lastPoint.isDone()) {
        timer =
            dependencies
                .timers()
                .after(LAST_RETRY_NANOS, () -> dependencies.executor().execute(this::runLast));
      }
    }
  }

  /** Writes no further recovery point, because the data directory can no longer be trusted. */
  public void abort() {
    stopping = true;
    lastPoint.complete(false);
    timer.cancel();
    rounds.abort();
  }

  private void schedule(long delayNanos) {
    if (!stopping) {
      timer =
          dependencies.timers().after(delayNanos, () -> dependencies.executor().execute(this::run));
    }
  }

  private void run() {
    long intervalNanos = MILLISECONDS.toNanos(settings.intervalMs);
    long startNanos = dependencies.timers().nanoTime();
    long nextNanos = startNanos + intervalNanos / RETRIES_PER_INTERVAL;
    synchronized (rounds) {
      try {
        if (!stopping) {
          nextNanos = runRound(startNanos, intervalNanos);
          report("");
        }
      } catch (IOException e) {
        nextNanos = dependencies.timers().nanoTime() + intervalNanos / RETRIES_PER_INTERVAL;
        report(String.valueOf(e.getMessage()));
      } catch (RuntimeException e) {
        report(e.toString());
        throw e;
      } finally {
        schedule(Math.max(0, nextNanos - dependencies.timers().nanoTime()));
      }
    }
  }

  /** Returns when the next round is due. */
  private long runRound(long startNanos, long intervalNanos) throws IOException {
    long waitMs = rounds.write();
    long nowNanos = dependencies.timers().nanoTime();
    if (waitMs > 0) {
      return nowNanos + MILLISECONDS.toNanos(waitMs);
    }
    // Early by the time that the upload took, so that the next point is stored within the interval.
    long nextNanos =
        startNanos + Math.max(intervalNanos / 2, intervalNanos - (nowNanos - startNanos));
    report("");
    // Deletion gets some time even if uploads take all of the interval.
    long untilNanos = nowNanos + Math.max(nextNanos - nowNanos, (nowNanos - startNanos) / 4);
    rounds.deleteUnused(() ->
        !stopping
            && pins.get() == 0
            && waitingRequests.get() == 0
            && untilNanos - dependencies.timers().nanoTime() > 0);
    return nextNanos;
  }

  private void report(String failure) {
    Status old = status;
    status = rounds.status(failure, old.failures + (failure.isEmpty() ? 0 : 1));
    if (status.state == State.NOT_OWNER && old.state != State.NOT_OWNER) {
      LOG.log(
          Level.ERROR,
          "No recovery points are written and nothing is offloaded: {0}",
          status.error);
    } else if (!failure.isEmpty() && old.error.isEmpty()) {
      LOG.log(Level.WARNING, "Cannot write a recovery point to {0}: {1}", bucket, failure);
    } else if (status.state == State.OWNER
        && failure.isEmpty()
        && (old.state != State.OWNER || !old.error.isEmpty())) {
      LOG.log(Level.INFO, "This broker owns {0} and writes recovery points to it", bucket);
    }
  }
}
