package io.minikafka.log.recoverypoint;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.bucket.Bucket;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.remote.RemoteLog;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a {@link PartCheck} of a broker's logs at its start, hourly, and on request. It shares no
 * lock with the recovery points. Thread-safe; no method blocks.
 */
public final class PartMonitor {
  private static final long INTERVAL_NANOS = HOURS.toNanos(1);

  /** Keeps an idle broker with a large history within five requests a minute. */
  private static final long IDLE_NANOS_PER_PAGE = SECONDS.toNanos(40);

  /** Limits the cost of a script that polls the status. */
  private static final long ON_DEMAND_NANOS_PER_REQUEST = SECONDS.toNanos(1);

  private static final int PARALLEL_REQUESTS = 4;
  private static final System.Logger LOG = System.getLogger(PartMonitor.class.getName());

  private final PartCheck check;
  private final Supplier<List<RemoteLog>> logs;
  private final Timers timers;
  private final Executor executor;
  private final long retryNanos;

  private volatile Findings findings = new Findings(new PartCheck.Missing(Map.of()), Map.of());
  private volatile String error = "";
  private volatile boolean hasChecked;
  private volatile List<RemoteSegment> historyOnly = List.of();

  // Guarded by this.
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
  private Timers.Timer timer = () -> {};
  private long earliestNanos;
  private long idleUntilNanos;
  private int checkedHash;
  private boolean stopped;

  /**
   * What the last check found.
   *
   * @param known false until the first check has ended
   * @param partitions those that still lack records
   */
  public record Losses(boolean known, PartCheck.Missing missing, Set<PartitionId> partitions) {}

  /**
   * @param incomplete each log's segments that lack parts, as they were at the check
   */
  private record Findings(
      PartCheck.Missing missing, Map<PartitionId, List<RemoteSegment>> incomplete) {
    static Findings of(PartCheck.Missing missing, List<RemoteLog> logs) {
      Map<PartitionId, List<RemoteSegment>> incomplete = new HashMap<>();
      for (RemoteLog log : logs) {
        incomplete.put(
            log.id(), log.segments().stream().filter(missing.bySegment()::containsKey).toList());
      }
      incomplete.values().removeIf(List::isEmpty);
      return new Findings(missing, incomplete);
    }

    /** Compares IDs, because a segment that has grown since still lacks its parts. */
    List<OffsetRange> in(RemoteLog log) {
      Set<UUID> ids = log.segments().stream().map(RemoteSegment::id).collect(Collectors.toSet());
      return missing.in(
          incomplete.getOrDefault(log.id(), List.of()).stream()
              .filter(segment -> ids.contains(segment.id()))
              .toList(),
          log.start());
    }
  }

  /**
   * @param logs those with remote segments; must not block
   * @param retryMs the delay after a check that failed
   */
  public PartMonitor(
      Bucket bucket,
      Supplier<List<RemoteLog>> logs,
      Timers timers,
      Executor executor,
      long retryMs) {
    this.check = new PartCheck(bucket, executor, PARALLEL_REQUESTS);
    this.logs = logs;
    this.timers = timers;
    this.executor = executor;
    this.retryNanos = MILLISECONDS.toNanos(retryMs);
    this.earliestNanos = timers.nanoTime();
    this.idleUntilNanos = earliestNanos;
  }

  /** Call once, when all partitions are open. */
  public void start() {
    error = logs.get().isEmpty() ? "" : "the first check is still running";
    var _ = checkNow();
  }

  public synchronized void stop() {
    stopped = true;
    timer.cancel();
  }

  /** Starts a check, unless one is running or a costly one has just ended. */
  public synchronized CompletableFuture<Void> checkNow() {
    if (!stopped && running.isDone() && timers.nanoTime() - earliestNanos >= 0) {
      running = CompletableFuture.runAsync(this::run, executor);
    }
    return running;
  }

  /** What the last check found, without the records that have been deleted since. */
  public Map<PartitionId, List<OffsetRange>> missing() {
    Findings last = findings;
    Map<PartitionId, List<OffsetRange>> found = new HashMap<>();
    if (!last.incomplete.isEmpty()) {
      logs.get().forEach(log -> found.put(log.id(), last.in(log)));
      found.values().removeIf(List::isEmpty);
    }
    return found;
  }

  /** See {@link BucketBackup.RemoteSegments#checkAlso}. */
  public void checkAlso(List<RemoteSegment> segments) {
    historyOnly = segments;
  }

  public Losses losses() {
    return new Losses(hasChecked, findings.missing, Set.copyOf(missing().keySet()));
  }

  /** Why {@link #missing} may be out of date; otherwise empty. */
  public String error() {
    return error;
  }

  private void run() {
    long delayNanos = retryNanos;
    try {
      List<RemoteLog> checked = logs.get();
      List<RemoteSegment> segments = segments(checked);
      boolean wasComplete = missing().isEmpty();
      PartCheck.Missing missing =
          check.run(Stream.concat(segments.stream(), historyOnly.stream()).distinct().toList());
      findings = Findings.of(missing, checked);
      hasChecked = true;
      error = "";
      onChecked(segments.hashCode());
      delayNanos = INTERVAL_NANOS;
      if (wasComplete && !missing().isEmpty()) {
        LOG.log(Level.ERROR, "The bucket has lost records; 'minikafka bucket status' names them");
      }
    } catch (IOException | RuntimeException e) {
      error = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
    } finally {
      schedule(delayNanos);
    }
  }

  private static List<RemoteSegment> segments(List<RemoteLog> logs) {
    return logs.stream().flatMap(log -> log.segments().stream()).toList();
  }

  private synchronized void onChecked(int hash) {
    checkedHash = hash;
    long requests = Math.max(check.listingPages(), findings.missing.bySegment().size());
    earliestNanos =
        timers.nanoTime()
            + Math.clamp((requests - 1) * ON_DEMAND_NANOS_PER_REQUEST, 0, INTERVAL_NANOS);
    idleUntilNanos = timers.nanoTime() + check.listingPages() * IDLE_NANOS_PER_PAGE;
  }

  private synchronized void schedule(long delayNanos) {
    timer.cancel();
    if (!stopped) {
      timer = timers.after(delayNanos, this::onDue);
    }
  }

  private synchronized void onDue() {
    schedule(error.isEmpty() ? INTERVAL_NANOS : retryNanos);
    if (!error.isEmpty()
        || timers.nanoTime() - idleUntilNanos >= 0
        || segments(logs.get()).hashCode() != checkedHash) {
      var _ = checkNow();
    }
  }
}
