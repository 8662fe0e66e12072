package io.minikafka.cluster.snapshot;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.Timers;
import io.minikafka.cluster.disk.ArchivedFiles;
import io.minikafka.cluster.disk.FileCopy;
import io.minikafka.cluster.disk.FileSelector;
import io.minikafka.cluster.disk.FileStore;
import io.minikafka.cluster.disk.NeededArchives;
import io.minikafka.cluster.disk.StorageSpace;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.log.Lifecycle;
import io.minikafka.cluster.log.ProducerLimit;
import io.minikafka.cluster.log.RootRecord;
import io.minikafka.cluster.log.SharedLog;
import io.minikafka.cluster.scrub.LedgerRepair;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides, once a second, what the leader archives, snapshots, evicts and deletes. Archives and
 * snapshots never overlap, which {@link Snapshotter} relies on. Failed work is tried again later.
 *
 * <p>With a bucket, most unarchived bytes are deleted soon, so copying them would be wasted. A
 * captured snapshot therefore waits for that, and only segments that stay are archived.
 *
 * <p>Archives and snapshots write a copy before they free anything. They exceed the free space only
 * when no obsolete ledger is left to delete, and then only by the storage nodes' reserve.
 */
public final class Maintenance implements LedgerRepair.Writer {
  private static final System.Logger LOG = System.getLogger(Maintenance.class.getName());

  private static final long INTERVAL_NANOS = SECONDS.toNanos(1);
  private static final long RETRY_NANOS = SECONDS.toNanos(10);

  /** Standbys get this fraction of the deletion delay when space is low. */
  private static final int LOW_SPACE_DELAY_DIVISOR = 10;

  /** Of the storage nodes' capacity, for one round of rewriting sparse archives. */
  private static final int REWRITE_PERCENT = 5;

  /** Limits the rolls between snapshots, in case the emptiest nodes keep failing writes. */
  private static final int MAX_LOG_LEDGERS = 8;

  /** See the fields of the same names in {@code ReplicaSettings}. */
  public record Settings(
      long snapshotBytes, long snapshotIntervalMs, long deleteDelayMs, boolean hasBucket) {}

  /** The parts of the leader. */
  public record Parts(
      Ledgers ledgers,
      RootRecord root,
      SharedLog log,
      ProducerLimit producers,
      BulkWindow bulk,
      LogSpool spool,
      FileStore store,
      StorageSpace space,
      Lifecycle lifecycle) {}

  interface Task {
    void run() throws IOException;
  }

  private final Settings settings;
  private final Parts parts;
  private final InstantSource wallClock;
  private final Timers timers;
  private final Executor executor;
  private final FileSelector selector;
  private final Archiver archiver;
  private final Snapshotter snapshotter;
  private final LogMerger merger;
  private final SnapshotSchedule schedule;
  private final ObsoleteLedgers obsolete;

  /** The snapshot that waits for the bucket. */
  private Snapshotter.@Nullable Pending pending;

  private long measureAtNanos;
  private long scannedPosition = -1;
  private boolean hasSearched;
  private boolean hasRewrittenSinceSearch;
  private long deletedBytesAtSearch;
  private long deletedBytesAtRewrite = -1;
  private boolean hasSparseArchives;
  private boolean waitsForSpace;

  public Maintenance(
      Settings settings, Parts parts, InstantSource wallClock, Timers timers, Executor executor) {
    this.settings = settings;
    this.parts = parts;
    this.wallClock = wallClock;
    this.timers = timers;
    this.executor = executor;
    this.selector = new FileSelector(parts.store);
    this.archiver = new Archiver(parts.ledgers, parts.log, this::onEntry);
    NeededArchives archives = new NeededArchives(parts.store);
    this.snapshotter = new Snapshotter(parts.ledgers, parts.log, selector, archives, this::onEntry);
    this.merger = new LogMerger(parts, this::onEntry);
    this.schedule = new SnapshotSchedule(settings, parts, merger, wallClock);
    this.obsolete = new ObsoleteLedgers(parts.ledgers, parts.root, parts.log, archives);
    this.measureAtNanos = timers.nanoTime();
  }

  /** Runs until the replica ends. */
  public void start() {
    executor.execute(this::runAndRepeat);
  }

  /** Archives and evicts until the cache fits, and waits for that. Nothing else may write. */
  public void shrinkCache() throws IOException {
    if (parts.store.needsArchiving()) {
      FutureTask<@Nullable Void> archiving =
          new FutureTask<>(() -> {
            archiveForSpace();
            return null;
          });
      executor.execute(archiving);
      try {
        archiving.get();
      } catch (ExecutionException e) {
        Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
        throw new IOException("cannot archive segments: " + cause.getMessage(), cause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while archiving segments");
      }
    }
    parts.store.evict();
  }

  /** Archives the files now, and closes them in any case. Only on this object's executor. */
  @Override
  public void archive(List<FileCopy> files) throws IOException {
    try {
      requireSpace(files.stream().mapToLong(FileCopy::length).sum());
    } catch (IOException e) {
      files.forEach(FileCopy::close);
      throw e;
    }
    abandonSnapshot();
    hasRewrittenSinceSearch = true;
    archiver.archive(files, 0);
  }

  /** Takes a snapshot now. Only on this object's executor. */
  @Override
  public void snapshot() throws IOException {
    requireSpace(parts.store.usage().unarchivedBytes());
    abandonSnapshot();
    archiver.archive(selector.sealed(), 0);
    publish(capture());
  }

  /** See {@link io.minikafka.disk.Replication#eraseDeleted}. Any thread. */
  public CompletableFuture<Void> eraseDeleted() {
    return CompletableFuture.runAsync(
        () -> {
          try {
            ArchivedFiles archived = new ArchivedFiles(parts.store);
            for (long ledger : selector.partlyDeletedArchives()) {
              archive(archived.completeIn(ledger));
            }
            snapshot();
          } catch (IOException e) {
            throw new CompletionException(e);
          } finally {
            parts.producers.setLate(false);
          }
        },
        executor);
  }

  private void requireSpace(long bytes) throws IOException {
    if (bytes > parts.space.backgroundBytes(/* useReserve= */ true)) {
      throw new IOException("the storage nodes have no space for %,d bytes".formatted(bytes));
    }
  }

  private Snapshotter.Pending capture() throws IOException {
    merger.abandon();
    Snapshotter.Pending captured = snapshotter.capture(wallClock.millis());
    schedule.onCapture();
    return captured;
  }

  private void publish(Snapshotter.Pending captured) throws IOException {
    obsolete.add(snapshotter.publish(captured), timers.nanoTime());
    merger.onSnapshot();
  }

  /** The log keeps its additional ledger until the next snapshot. */
  private void abandonSnapshot() {
    if (pending != null) {
      pending.close();
      pending = null;
    }
  }

  private void archiveForSpace() throws IOException {
    abandonSnapshot();
    archiver.archive(selector.sealed(), 0);
    if (parts.store.needsArchiving()) {
      // The last resort, because the next append to such a segment must download it.
      archiver.archive(selector.sealedAndActive(), 0);
    }
  }

  private void runAndRepeat() {
    long delayNanos = RETRY_NANOS;
    try {
      boolean rolled = attempt("roll the log to emptier storage nodes", this::rollIfShortOfSpace);
      // Separately, so that a ledger that cannot be deleted does not stop snapshots, or vice versa.
      boolean deleted = attempt("delete obsolete ledgers", this::deleteObsolete);
      boolean copied = attempt("archive segments or take a snapshot", this::copy);
      delayNanos = rolled && deleted && copied ? INTERVAL_NANOS : RETRY_NANOS;
    } catch (RuntimeException e) {
      var _ = parts.lifecycle.fail("cluster maintenance failed", e);
      throw e;
    } finally {
      parts.producers.setLate(false);
      if (!parts.lifecycle.hasEnded()) {
        timers.after(delayNanos, this::start);
      }
    }
  }

  private boolean attempt(String what, Task work) {
    try {
      parts.lifecycle.check();
      work.run();
      return true;
    } catch (IOException e) {
      if (!parts.lifecycle.hasEnded()) {
        LOG.log(Level.WARNING, "Cannot {0}; will retry: {1}", what, e.getMessage());
      }
      return false;
    }
  }

  /**
   * Producers are offered the space of all nodes, including one that was just added, but the log
   * would stay on its present nodes until the next snapshot and could overfill them.
   */
  private void rollIfShortOfSpace() throws IOException {
    measure();
    // Producers are slowed down at this length at the latest.
    long longLogBytes = 2 * settings.snapshotBytes;
    if (parts.root.current().logs().size() < MAX_LOG_LEDGERS
        && parts.log.shouldRoll(longLogBytes)) {
      // A snapshot can be published only if it was captured at the last roll.
      abandonSnapshot();
      var _ = parts.log.roll(parts.ledgers.create(), LongSupplier::getAsLong);
    }
  }

  private void deleteObsolete() throws IOException {
    if (pending == null) {
      searchIfDue();
    }
    long delayNanos = MILLISECONDS.toNanos(settings.deleteDelayMs);
    if (parts.space.isLow()) {
      delayNanos /= LOW_SPACE_DELAY_DIVISOR;
    }
    obsolete.delete(
        timers.nanoTime() - delayNanos,
        selector.ledgersOfDeletedFiles(),
        () -> whileBusy(Archiver.LEDGER_BYTES));
  }

  /** Snapshots find obsolete ledgers too, but they are rare and need space. */
  private void searchIfDue() throws IOException {
    long deletedBytes = parts.store.usage().deletedArchiveBytes();
    if (!hasSearched) {
      // Standbys have had the time since the snapshot. If the delay began again with each leader,
      // leaders that keep crashing would never delete anything.
      long ageMs = Math.clamp(schedule.ageMs(), 0, settings.deleteDelayMs);
      obsolete.search(timers.nanoTime() - MILLISECONDS.toNanos(ageMs));
    } else if ((deletedBytes != deletedBytesAtSearch || hasRewrittenSinceSearch) && mustFree()) {
      obsolete.search(timers.nanoTime());
    } else {
      return;
    }
    hasSearched = true;
    hasRewrittenSinceSearch = false;
    deletedBytesAtSearch = deletedBytes;
  }

  /** Whether space is low, and waiting will not free any. */
  private boolean mustFree() {
    return parts.space.isLow() && !hasDeletable();
  }

  private boolean hasDeletable() {
    return obsolete.hasDeletable(selector.ledgersOfDeletedFiles());
  }

  private void copy() throws IOException {
    if (parts.store.usableBytes() < Long.MAX_VALUE) {
      // Records need the space. A standby has no such copies, and would seem the better leader.
      parts.spool.retain(List.of());
    }
    if (pending == null) {
      archiveAndCapture();
    }
    if (pending != null) {
      publishIfDue(pending);
    } else {
      mergeIfDue();
    }
    parts.store.evict();
  }

  private void mergeIfDue() throws IOException {
    if (schedule.isMergeDue()) {
      merger.begin(timers.nanoTime() + MILLISECONDS.toNanos(settings.deleteDelayMs));
      schedule.onRoll();
    }
    obsolete.add(
        merger.finishIfDue(timers.nanoTime(), schedule.hasManyEntries()), timers.nanoTime());
  }

  private long budgetBytes() {
    return parts.space.backgroundBytes(hasSearched && !hasDeletable());
  }

  private void archiveAndCapture() throws IOException {
    long position = parts.log.end();
    long budgetBytes = budgetBytes();
    long unarchivedBytes = parts.store.usage().unarchivedBytes();
    boolean fits = unarchivedBytes <= budgetBytes;
    boolean due =
        schedule.isDue(hasSparseArchives)
            || (schedule.freesMoreThan(parts.space.totalBytes() / 100) && mustFree());
    reportWait(due && !fits && !hasDeletable(), unarchivedBytes);
    boolean snapshot = due && fits;
    boolean cacheIsFull = parts.store.needsArchiving();
    if (settings.hasBucket && !cacheIsFull) {
      if (snapshot) {
        long lastSnapshot = parts.root.current().snapshot().logPosition();
        archiver.archive(selector.sealedAndStaying(lastSnapshot), 0);
      }
    } else if (snapshot || (fits && position != scannedPosition)) {
      archiver.archive(selector.sealed(), snapshot || cacheIsFull ? 0 : Archiver.LEDGER_BYTES);
      scannedPosition = position;
    }
    if (snapshot || (mayHaveSparseArchives() && mustFree())) {
      long leftBytes = fits ? budgetBytes - unarchivedBytes : budgetBytes;
      // An unreadable archive must not stop snapshots, or the log would grow for ever.
      attempt("rewrite sparse archives", () -> rewriteSparseArchives(leftBytes));
    }
    if (snapshot) {
      pending = capture();
    }
  }

  private void publishIfDue(Snapshotter.Pending captured) throws IOException {
    if (settings.hasBucket) {
      captured.capture().omitDeletedSegments();
      boolean needsSpace = parts.space.isLow() || parts.store.needsArchiving();
      if (!needsSpace && schedule.waitsForBucket(captured)) {
        return;
      }
      if (captured.capture().contentBytes() > budgetBytes()) {
        abandonSnapshot();
        return;
      }
    }
    pending = null;
    publish(captured);
  }

  private void reportWait(boolean waits, long unarchivedBytes) {
    if (waits && !waitsForSpace) {
      LOG.log(
          Level.WARNING,
          "The storage nodes have no space for a snapshot of {0} bytes; delete data or add a storage node",
          unarchivedBytes);
    }
    waitsForSpace = waits;
  }

  private boolean mayHaveSparseArchives() {
    return hasSparseArchives || parts.store.usage().deletedArchiveBytes() != deletedBytesAtRewrite;
  }

  /** Rewrites only a part: the originals stay for a while, and new segments wait meanwhile. */
  private void rewriteSparseArchives(long budgetBytes) throws IOException {
    long roundBytes =
        Math.min(settings.snapshotBytes, parts.space.totalBytes() / 100 * REWRITE_PERCENT);
    // The selection ends with a whole ledger, so it can exceed what was asked for.
    long enoughBytes = Math.max(1, Math.min(roundBytes, budgetBytes / 2));
    deletedBytesAtRewrite = parts.store.usage().deletedArchiveBytes();
    List<FileCopy> files = selector.inSparseArchives(enoughBytes);
    long bytes = files.stream().mapToLong(FileCopy::length).sum();
    if (bytes > budgetBytes) {
      files.forEach(FileCopy::close);
    } else {
      hasSparseArchives = false;
      hasRewrittenSinceSearch |= bytes > 0;
      archiver.archive(files, 0);
    }
    hasSparseArchives = bytes >= enoughBytes;
  }

  private long onEntry(int bytes) throws IOException {
    whileBusy(bytes);
    return parts.bulk.onEntry(bytes, timers.nanoTime());
  }

  /** Keeps the limits in force during work that takes longer than the interval. */
  private void whileBusy(long progressBytes) throws IOException {
    parts.lifecycle.check();
    parts.producers.onProgress(progressBytes);
    if (measure()) {
      parts.store.evict();
      // Producers must not outrun this work, or the cache and the log would keep growing.
      parts.producers.setLate(parts.store.needsArchiving() || schedule.isLate());
    }
  }

  /** Measures the free space if that is due, and returns whether it was. */
  private boolean measure() {
    long now = timers.nanoTime();
    if (now - measureAtNanos < 0) {
      return false;
    }
    attempt("measure the space on the storage nodes", parts.space::measure);
    measureAtNanos = timers.nanoTime() + INTERVAL_NANOS;
    return true;
  }
}
