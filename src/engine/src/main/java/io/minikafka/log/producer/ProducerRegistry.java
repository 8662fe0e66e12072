package io.minikafka.log.producer;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.disk.FsyncFailedException;
import io.minikafka.log.file.DirectorySettings;
import io.minikafka.log.file.FsyncFailure;
import io.minikafka.log.file.ProducerSnapshotFile;
import io.minikafka.log.file.ProducerSnapshotFile.Entry;
import io.minikafka.log.file.RewritePacer;
import io.minikafka.partition.ProducerState;
import io.minikafka.partition.ProducerStates;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Limits, expires and saves the producer state of a data directory. One snapshot covers all
 * partitions, so the number of fsyncs does not grow with them. Any thread; saving blocks.
 *
 * <p>A snapshot may include batches that are not durable yet. Recovery drops those that the log
 * lost, and a new snapshot is saved before their offsets are reused. The first snapshot is saved
 * before the first idempotent batch, so a directory without one has nothing to replay.
 */
public final class ProducerRegistry {
  /** The heap used by one producer in one partition. */
  public static final int ENTRY_BYTES = 350;

  /** Keeps the snapshot below 32 MiB on large heaps. */
  private static final int MAX_ENTRIES = 200_000;

  /** Limits how much of the logs is replayed after a crash. */
  private static final long SAVE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The default delivery.timeout.ms of Kafka's Java producer. */
  private static final long RETRY_WINDOW_MS = 120_000;

  private static final System.Logger LOG = System.getLogger(ProducerRegistry.class.getName());

  private final ProducerSnapshotFile file;
  private final RewritePacer pacer;
  private final Timers timers;
  private final Executor worker;
  private final FsyncFailure failure;
  private final int maxEntries;
  private final long expirationMs;
  private final Map<PartitionId, ProducerStates> partitions = new ConcurrentHashMap<>();
  private final AtomicInteger entries = new AtomicInteger();
  private final IntConsumer onResize = this::resized;
  private final AtomicBoolean evicting = new AtomicBoolean();
  private final AtomicBoolean evictedActive = new AtomicBoolean();
  private final AtomicBoolean saveScheduled = new AtomicBoolean();

  /** A snapshot may be on disk: set before the first write. */
  private volatile boolean inUse;

  private volatile boolean hasSnapshot;

  /** Guarded by this. */
  private boolean closed;

  /** Whether a failure was logged since the last successful save. Guarded by this. */
  private boolean saveFailed;

  public ProducerRegistry(
      ProducerSnapshotFile file,
      RewritePacer pacer,
      DirectorySettings settings,
      Timers timers,
      Executor worker,
      FsyncFailure failure) {
    this.file = file;
    this.pacer = pacer;
    this.timers = timers;
    this.worker = worker;
    this.failure = failure;
    this.maxEntries = Math.clamp(settings.producerStateBytes() / ENTRY_BYTES, 1, MAX_ENTRIES);
    this.expirationMs = settings.producerExpirationMs();
  }

  /** Call before any log is opened. */
  public void load() throws IOException {
    var saved = file.load();
    for (Entry entry : saved.orElse(List.of())) {
      partitions.put(entry.id(), new ProducerStates(entry.end(), entry.producers(), onResize));
    }
    inUse = saved.isPresent();
    hasSnapshot = saved.isPresent();
  }

  public ProducerStates of(PartitionId id) {
    return partitions.computeIfAbsent(id, _ -> new ProducerStates(0, List.of(), onResize));
  }

  public boolean hasSnapshot() {
    return hasSnapshot;
  }

  public boolean mustSaveBeforeAppend(ProducerStates states, boolean idempotent) {
    return (idempotent && !hasSnapshot) || (inUse && states.hasUnsavedTruncation());
  }

  public void saveBeforeAppend(ProducerStates states, boolean idempotent) throws IOException {
    if (mustSaveBeforeAppend(states, idempotent)) {
      synchronized (this) {
        if (mustSaveBeforeAppend(states, idempotent)) {
          save();
        }
      }
    }
  }

  /** Schedules a snapshot. */
  public void changed() {
    if (inUse && !saveScheduled.get() && saveScheduled.compareAndSet(false, true)) {
      timers.after(SAVE_DELAY_NANOS, () -> worker.execute(this::saveIfDue));
    }
  }

  private synchronized void saveIfDue() {
    if (pacer.tryAcquire()) {
      saveIfChanged();
    } else if (saveScheduled.getAndSet(false)) {
      changed();
    }
  }

  private synchronized void saveIfChanged() {
    if (saveScheduled.getAndSet(false)) {
      saveIfPossible();
    }
  }

  /** For callers that must go on when the disk is full. */
  public synchronized void saveIfPossible() {
    if (closed || failure.hasOccurred()) {
      return;
    }
    try {
      save();
    } catch (IOException e) {
      if (!saveFailed) {
        LOG.log(Level.WARNING, "Cannot save producer state: {0}", e.getMessage());
      }
      saveFailed = true;
      changed();
    }
  }

  private void save() throws IOException {
    inUse = true;
    Map<ProducerStates, ProducerStates.Snapshot> taken = new HashMap<>();
    List<Entry> content = new ArrayList<>();
    partitions.forEach((id, states) -> {
      ProducerStates.Snapshot snapshot = states.snapshot();
      taken.put(states, snapshot);
      content.add(new Entry(id, snapshot.end(), snapshot.producers()));
    });
    try {
      file.write(content);
    } catch (FsyncFailedException e) {
      failure.report(file.path().toString(), e);
      throw e;
    }
    taken.forEach(ProducerStates::saved);
    hasSnapshot = true;
    saveFailed = false;
  }

  public synchronized void close() {
    saveIfChanged();
    closed = true;
  }

  public void forgetTopics(Predicate<UUID> deleted) {
    partitions.forEach((id, states) -> {
      if (deleted.test(id.topicId())) {
        partitions.remove(id);
        states.removeIf(_ -> true);
      }
    });
  }

  /** Called periodically. */
  public void expire(long nowMs, EngineObserver observer) {
    if (evictedActive.getAndSet(false)) {
      Map<UUID, Long> byTopic = new HashMap<>();
      partitions.forEach((id, states) ->
          byTopic.merge(id.topicId(), (long) states.snapshot().producers().size(), Long::sum));
      byTopic.entrySet().stream()
          .max(Map.Entry.comparingByValue())
          .ifPresent(
              most -> observer.onProducersEvicted(maxEntries, most.getKey(), most.getValue()));
    }
    removeIf(state -> nowMs - state.lastActiveMs() >= expirationMs);
  }

  private void resized(int change) {
    // On the worker, because the caller holds the lock of one partition.
    if (entries.addAndGet(change) > maxEntries && evicting.compareAndSet(false, true)) {
      timers.after(
          0,
          () ->
              worker.execute(() -> {
                evicting.set(false);
                evictIfFull();
              }));
    }
    changed();
  }

  /**
   * Evicts the least recently active entries, an eighth at a time to spread the cost of sorting.
   */
  public void evictIfFull() {
    if (entries.get() <= maxEntries) {
      return;
    }
    long[] times =
        partitions.values().stream()
            .flatMap(states -> states.snapshot().producers().stream())
            .mapToLong(ProducerState::lastActiveMs)
            .sorted()
            .toArray();
    int target = maxEntries - maxEntries / 8;
    if (times.length > target) {
      long cutoff = times[times.length - target - 1];
      removeIf(state -> state.lastActiveMs() < cutoff);
      AtomicInteger ties = new AtomicInteger(entries.get() - target);
      removeIf(state -> state.lastActiveMs() == cutoff && ties.getAndDecrement() > 0);
      if (times[times.length - 1] - cutoff < RETRY_WINDOW_MS) {
        evictedActive.set(true);
      }
    }
  }

  private void removeIf(Predicate<ProducerState> condition) {
    partitions.values().forEach(states -> states.removeIf(condition));
  }
}
