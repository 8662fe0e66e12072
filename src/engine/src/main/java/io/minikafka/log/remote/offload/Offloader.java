package io.minikafka.log.remote.offload;

import io.minikafka.PartitionId;
import io.minikafka.bucket.BucketException;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.BucketAccess;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.time.PeriodicTask;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Schedules the offloads of a data directory. Once a second, a check on the worker measures the lag
 * and queues each log that has a segment ready, spread over the next second. A log with more to
 * move goes to the back of the queue after each offload. The {@link OffloadLimit} decides how many
 * run at once.
 *
 * <p>A failure of the bucket pauses all logs, because every attempt first reads and verifies its
 * segments. Any other failure pauses only its log. Any thread.
 */
public final class Offloader {
  private static final long CHECK_INTERVAL_MS = 1000;

  private final LogContext context;
  private final BucketAccess bucket;
  private final PeriodicTask checks;
  private final Map<PartitionId, LogOffload> logs = new ConcurrentHashMap<>();
  private final OffloadLimit limit = new OffloadLimit();
  private final Backoff outage = new Backoff();
  private final AtomicLong offloadedBytes = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  /** Recounted at each check, so concurrent offloads can exceed the limit by one each. */
  private final AtomicInteger remoteSegments = new AtomicInteger();

  private volatile Status status = new Status(0, 0, "");

  private record Status(long lagBytes, long lagMs, String error) {}

  public Offloader(LogContext context) {
    this.context = context;
    this.bucket = context.bucket().orElseThrow();
    this.checks =
        PeriodicTask.blocking(context.timers(), CHECK_INTERVAL_MS, context.worker(), this::check);
  }

  public void add(OpenLog log) {
    logs.put(log.id(), new LogOffload(log));
  }

  public void remove(OpenLog log) {
    logs.remove(log.id());
  }

  /** Call once. Nothing is uploaded while the condition is false. */
  public void start(BooleanSupplier ownsBucket) {
    bucket.ownWhile(ownsBucket);
    checks.start();
  }

  /** Does not wait for an upload in flight, which changes nothing once its log is closed. */
  public void stop() {
    checks.stop();
    bucket.store().close();
  }

  private void check() {
    long nowNanos = context.timers().nanoTime();
    long lagBytes = 0;
    long lagMs = 0;
    int segments = 0;
    String error = "";
    boolean saveProducers = false;
    List<LogOffload> queued = new ArrayList<>();
    for (LogOffload offload : logs.values()) {
      LogState state = offload.log().state();
      segments += state.content().remoteCount();
      List<SealedSegment> due = due(offload, state);
      LogOffload.Lag lag = offload.lag(due, nowNanos / 1_000_000);
      lagBytes += lag.bytes();
      lagMs = Math.max(lagMs, lag.ms());
      error = error.isEmpty() ? error(offload, state, due) : error;
      List<SealedSegment> ready = due.isEmpty() ? due : offload.ready(state, due);
      if (!ready.isEmpty() && !offload.busy.get() && !offload.backoff.isWaiting(nowNanos)) {
        saveProducers |= offload.savedProducersEnd() < ready.getLast().nextOffset();
        queued.add(offload);
      }
    }
    remoteSegments.set(segments);
    if (lagBytes == 0) {
      outage.reset();
    }
    status = new Status(lagBytes, lagMs, outage.error().isEmpty() ? error : outage.error());
    if (mayUpload()) {
      if (saveProducers) {
        context.producers().saveIfPossible();
      }
      submitSpread(queued);
    }
  }

  /** Uploads that start together would take every processor, and acknowledgements would wait. */
  private void submitSpread(List<LogOffload> queued) {
    for (int i = 0; i < queued.size(); i++) {
      LogOffload offload = queued.get(i);
      long delayMs = i * CHECK_INTERVAL_MS / queued.size();
      if (delayMs == 0) {
        submit(offload);
      } else {
        context.schedule(delayMs, () -> submit(offload));
      }
    }
  }

  private List<SealedSegment> due(LogOffload offload, LogState state) {
    try {
      List<SealedSegment> due = offload.due(state);
      if (due.isEmpty()) {
        offload.backoff.reset();
      }
      return due;
    } catch (IOException e) {
      onFailure(offload, e);
      return List.of();
    }
  }

  private static String error(LogOffload offload, LogState state, List<SealedSegment> due) {
    String error = offload.backoff.error();
    if (!due.isEmpty() && OffloadRules.firstCorrupt(state) < due.getFirst().nextOffset()) {
      error = "its oldest local segment is corrupt; repair it";
    } else if (!due.isEmpty() && state.isOffline()) {
      error = "it is offline";
    }
    return error.isEmpty() ? "" : "partition %s: %s".formatted(offload.log().id(), error);
  }

  private boolean mayUpload() {
    return !checks.isStopped()
        && bucket.isOwned()
        && !outage.isWaiting(context.timers().nanoTime());
  }

  private void submit(LogOffload offload) {
    if (mayUpload() && offload.busy.compareAndSet(false, true)) {
      bucket.uploads().execute(() -> run(offload));
    }
  }

  private void run(LogOffload offload) {
    boolean moved = false;
    try {
      moved = mayUpload() && offloadOnce(offload);
    } catch (IOException | RuntimeException e) {
      onFailure(offload, e);
    } finally {
      offload.busy.set(false);
    }
    if (moved) {
      submit(offload);
    }
  }

  private boolean offloadOnce(LogOffload offload) throws IOException {
    LogState state = offload.log().state();
    try {
      Optional<OffloadRules.Plan> plan = offload.plan(state);
      if (plan.isEmpty()) {
        return false;
      }
      List<SealedSegment> sources = plan.get().sources();
      long bytes = sources.stream().mapToLong(SealedSegment::bytes).sum();
      try (var _ = limit.acquire(sources.size(), bytes)) {
        return mayUpload() && move(offload, state, plan.get());
      }
    } catch (NoSuchFileException e) {
      if (state.content().local().stream().allMatch(s -> offload.log().state().holds(s.file()))) {
        throw e;
      }
      // Retention or compaction has removed a segment meanwhile.
      return false;
    }
  }

  private boolean move(LogOffload offload, LogState state, OffloadRules.Plan plan)
      throws IOException {
    if (plan.extended() == null) {
      claimSegment();
    }
    long bytes = offload.run(state, plan);
    offloadedBytes.addAndGet(bytes);
    outage.reset();
    offload.backoff.reset();
    return bytes > 0;
  }

  private void claimSegment() throws IOException {
    if (remoteSegments.getAndIncrement() >= bucket.maxSegments()) {
      throw new IOException(
          "this broker's memory allows %d remote segments; shorten retention, delete topics or give it more memory"
              .formatted(bucket.maxSegments()));
    }
  }

  /** Logs only the first of a series of failures. The status shows the latest. */
  private void onFailure(LogOffload offload, Exception cause) {
    if (offload.log().isClosed()) {
      return;
    }
    failures.incrementAndGet();
    String reason =
        cause instanceof IOException ? String.valueOf(cause.getMessage()) : cause.toString();
    boolean isOutage =
        cause instanceof BucketException e && e.kind() != BucketException.Kind.MISSING;
    if ((isOutage ? outage : offload.backoff).onFailure(context.timers().nanoTime(), reason)) {
      context.observer().onUpkeepFailed(offload.log().id(), "offload", reason);
    }
  }

  /** Never blocks. The lag and the error are as of the last check. */
  public OffloadStats stats() {
    long local = 0;
    long remote = 0;
    int segments = 0;
    for (LogOffload offload : logs.values()) {
      LogState.Content content = offload.log().state().content();
      local += content.localBytes();
      remote += content.bytes() - content.localBytes();
      segments += content.remoteCount();
    }
    Status last = status;
    return new OffloadStats(
        local,
        remote,
        segments,
        bucket.maxSegments(),
        last.lagBytes,
        last.lagMs,
        offloadedBytes.get(),
        failures.get(),
        last.error,
        bucket.store().cache().bytes());
  }

  /**
   * The remote segments that any partition, upload or reader uses. Blocks.
   *
   * @throws IOException if they are not all known; nothing may be deleted then
   */
  public Set<UUID> segmentIds() throws IOException {
    // First, because an upload's ID is in its manifest before it leaves this set.
    Set<UUID> ids = new HashSet<>(bucket.store().uploading());
    forEachUsed(segment -> ids.add(segment.id()));
    return ids;
  }

  /**
   * The versions of these segments that any partition or reader uses. It omits a segment that is
   * being uploaded, whose next version is not known yet. Blocks, and fails like {@link
   * #segmentIds}.
   */
  public Map<UUID, Set<RemoteSegment>> segmentVersions(Set<UUID> ids) throws IOException {
    Map<UUID, Set<RemoteSegment>> versions = new HashMap<>();
    ids.forEach(id -> versions.put(id, new HashSet<>()));
    versions.keySet().removeAll(bucket.store().uploading());
    forEachUsed(segment -> {
      Set<RemoteSegment> known = versions.get(segment.id());
      if (known != null) {
        known.add(segment);
      }
    });
    return versions;
  }

  private void forEachUsed(Consumer<RemoteSegment> action) throws IOException {
    bucket.store().openSegments().forEach(action);
    RemoteManifests.forEachSegment(context.disk(), context.data(), action);
    for (LogOffload offload : logs.values()) {
      LogState state = offload.log().state();
      if (state.readable() && state.start() < state.content().firstBase()) {
        throw new IOException(
            "the oldest files of partition %s are missing, and may have listed remote segments"
                .formatted(offload.log().id()));
      }
      state.content().remote().forEach(one -> action.accept(Objects.requireNonNull(one.remote())));
    }
  }
}
