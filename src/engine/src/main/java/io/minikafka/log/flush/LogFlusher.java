package io.minikafka.log.flush;

import io.minikafka.Pressure;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.journal.JournalEntry;
import io.minikafka.log.journal.JournalFrame;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.IoSupplier;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.state.SegmentSync;
import io.minikafka.partition.FlushPolicy;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Advances the durable offset of one log, and limits how long its bytes stay unflushed. Any thread;
 * flushes run one at a time.
 */
public final class LogFlusher extends FlushTarget {
  private static final long NO_TIMER = Long.MAX_VALUE;

  /** As a limit for staging, it also admits sealed segments and changed names. */
  private static final int ALL_FILES = Integer.MAX_VALUE;

  private final OpenLog log;
  private final FlushScheduler scheduler;
  private final UnflushedBytes unflushed;
  private final Runnable onSealedFlushed;
  private final Lock lock;

  /** This log's part of the unflushed bytes. */
  private final AtomicLong counted = new AtomicLong();

  /** The delay of the shortest running timer, or {@link #NO_TIMER}. */
  private final AtomicLong timerMs = new AtomicLong(NO_TIMER);

  /** Whether the log waits for a round. Guarded by the scheduler's queue. */
  boolean queued;

  // Guarded by lock.
  private long flushedDirectoryChanges;
  private boolean flushedSealed;
  private @Nullable IOException failure;

  // Where the durable offset lies; written under the lock. The segment's name is durable, and all
  // earlier segments are fsynced.
  private volatile @Nullable ActiveSegment durableSegment;
  private volatile int durablePosition;

  /** One log's part of a round, which holds off its other flushes until it is released. */
  record Staged(
      LogFlusher flusher,
      SegmentFile segment,
      LogState state,
      long countedBytes,
      List<SealedSegment> sealed,
      long directoryChanges) {
    boolean hasEntry() {
      return state.durable() < state.end();
    }

    SegmentSync sync() {
      return flusher.log.sync();
    }

    /** Where the pending bytes begin; valid until the release. */
    int position() {
      return flusher.durablePosition;
    }

    void release(boolean committed) {
      try {
        if (committed) {
          sealed.forEach(flusher::markFlushed);
          flusher.flushedDirectoryChanges = directoryChanges;
          flusher.publishDurable(state, countedBytes);
        }
      } finally {
        flusher.lock.unlock();
      }
    }

    /** Call without locks. */
    void acknowledge() {
      flusher.acknowledge(hasEntry() ? state.end() : -1);
      if (!sealed.isEmpty()) {
        flusher.onSealedFlushed.run();
      }
    }
  }

  public LogFlusher(
      OpenLog log, FlushScheduler scheduler, UnflushedBytes unflushed, Runnable onSealedFlushed) {
    this.scheduler = scheduler;
    this.unflushed = unflushed;
    this.durableSegment = log.state().content().active();
    this.durablePosition = log.state().content().endPosition();
    this.log = log;
    this.lock = log.locks().flush();
    this.onSealedFlushed = onSealedFlushed;
  }

  /** Requests a flush for so many waiting appends. Never blocks. */
  public void request(int appends) {
    scheduler.request(this, appends, pendingBytes(log.state()));
  }

  /** The bytes that a journal entry would need; the maximum if the log has rolled. */
  private int pendingBytes(LogState state) {
    LogState.Content content = state.content();
    // A log's first segment is published with a durable name.
    boolean rolled =
        durableSegment == null ? !content.sealed().isEmpty() : content.active() != durableSegment;
    return rolled ? Integer.MAX_VALUE : content.endPosition() - durablePosition;
  }

  /** Like the other form, for a disk that can fsync all logs at once. */
  @Nullable Staged stage() {
    // Any size but that of a log that has rolled.
    return stage(null, Integer.MAX_VALUE - 1);
  }

  /** Like {@link #stage()}, and also for a log that has rolled. */
  @Nullable Staged stageAllFiles() {
    return stage(null, ALL_FILES);
  }

  /** Adds the pending bytes to a journal frame. Null if the log must fsync its own segments. */
  @Nullable Staged stage(@Nullable JournalFrame frame, int maxBytes) {
    // A round must not wait for one log's fsync or repair.
    if (!lock.tryLock()) {
      return null;
    }
    Staged staged = null;
    try {
      staged = stageLocked(frame, maxBytes);
      return staged;
    } finally {
      if (staged == null) {
        lock.unlock();
      }
    }
  }

  private @Nullable Staged stageLocked(@Nullable JournalFrame frame, int maxBytes) {
    long covered = counted.get();
    LogState taken = log.state();
    ActiveSegment active = taken.content().active();
    int bytes = pendingBytes(taken);
    long changes = log.sync().directoryChanges();
    boolean allFiles = frame == null && maxBytes == ALL_FILES;
    if (active == null
        || bytes > maxBytes
        || (changes != flushedDirectoryChanges && !allFiles)
        || failure != null
        || log.isClosed()
        || taken.isOffline()) {
      return null;
    }
    Staged staged =
        new Staged(
            this,
            active.file(),
            taken,
            covered,
            allFiles ? unflushedSegments(taken) : List.of(),
            changes);
    if (frame != null && staged.hasEntry()) {
      try (var lease = active.file().use()) {
        frame.add(
            new JournalEntry(log.id(), active.baseOffset(), durablePosition, bytes, taken.end()),
            lease.file());
      } catch (IOException e) {
        // The segment's own fsync decides whether the bytes are safe.
        return null;
      }
    }
    return staged;
  }

  private void publishDurable(LogState taken, long covered) {
    durableSegment = taken.content().active();
    durablePosition = taken.content().endPosition();
    if (taken.durable() < taken.end()) {
      log.advanceDurable(taken.end());
    }
    // Even if the offset did not rise: an earlier fsync may have overtaken the counting.
    counted.addAndGet(-covered);
    unflushed.remove(covered);
  }

  public Pressure pressure() {
    return log.settings().flushPolicy() == FlushPolicy.NONE ? Pressure.NONE : unflushed;
  }

  /** Call after an append is published. */
  public void written(long bytes) {
    if (log.settings().flushPolicy() != FlushPolicy.NONE) {
      counted.addAndGet(bytes);
      unflushed.add(bytes);
      if (unflushed.exceeded()) {
        // The log that crosses the limit brings the directory below it again.
        request(1);
      }
    }
    setTimer();
  }

  /** The first unflushed byte sets a timer. A shortened interval sets another. */
  private void setTimer() {
    long afterMs = log.context().settings().dirtyForceIntervalMs();
    if (log.settings().flushPolicy() == FlushPolicy.INTERVAL) {
      afterMs = Math.min(afterMs, log.settings().flushIntervalMs());
    }
    long setMs = timerMs.get();
    if (afterMs < setMs && timerMs.compareAndSet(setMs, afterMs)) {
      long ms = afterMs;
      log.context().timers().after(ms * 1_000_000, () -> onTimer(ms));
    }
  }

  private void onTimer(long ms) {
    timerMs.compareAndSet(ms, NO_TIMER);
    LogState now = log.state();
    if (now.durable() < now.end() && !log.isClosed()) {
      request(1);
    }
  }

  @Override
  public int flush() throws IOException {
    long durable;
    boolean sealed;
    lock.lock();
    try {
      LogState taken = log.state();
      if (log.isClosed() || taken.isOffline()) {
        return 1;
      }
      flushedSealed = false;
      durable = flushLocked();
      sealed = flushedSealed;
    } finally {
      lock.unlock();
    }
    acknowledge(durable);
    if (sealed) {
      onSealedFlushed.run();
    }
    log.context().checkpoints().soon();
    return 1;
  }

  /** Fsyncs on the calling thread. A failure is fatal, as it is on a flush thread. */
  public void flushNow() throws IOException {
    try {
      flush();
    } catch (OpenFileLimitException e) {
      request(1);
    } catch (IOException e) {
      log.fsyncFailed(e);
      throw e;
    }
  }

  public void acknowledge(long durable) {
    if (durable >= 0) {
      log.listener().onDurable(durable);
    }
  }

  /**
   * The last flush of a log. Returns the new durable offset, or -1 if it did not rise.
   *
   * @param thenClosed runs under the lock, so that no flush thread touches the files afterwards
   */
  public long flushAndClose(Runnable thenClosed) throws IOException {
    long durable = -1;
    lock.lock();
    try {
      if (!log.state().isOffline()) {
        durable = flushLocked();
      }
      forceJournaled();
    } catch (OpenFileLimitException e) {
      forceJournaled();
      throw e;
    } finally {
      thenClosed.run();
      lock.unlock();
      unflushed.remove(counted.getAndSet(0));
    }
    return durable;
  }

  /** The journal discards a closed log's entries, so their segment must be fsynced first. */
  private void forceJournaled() throws IOException {
    if (!log.context().failure().hasOccurred()) {
      log.sync().forceJournaled();
    }
  }

  /** Returns the new durable offset, or -1 if it did not rise. */
  private long flushLocked() throws IOException {
    // A second thread can get here before the log is offline, and a repeated fsync may falsely
    // succeed.
    if (failure != null) {
      throw failure;
    }
    try {
      return fsyncFiles();
    } catch (OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /** Fsyncs sealed segments, then the directory, then the active segment. */
  private long fsyncFiles() throws IOException {
    // Read before the state, because this fsync does not cover what is counted later.
    long covered = counted.get();
    LogState taken = log.state();
    long changes = log.sync().directoryChanges();
    for (SealedSegment segment : unflushedSegments(taken)) {
      try {
        log.sync().force(segment.file());
      } catch (NoSuchFileException e) {
        if (log.state().holds(segment.file())) {
          throw e;
        }
        // Retention has deleted it.
        continue;
      }
      markFlushed(segment);
      flushedSealed = true;
    }
    boolean rises = taken.durable() < taken.end();
    if (changes != flushedDirectoryChanges && (rises || !log.disk().omitsOrderingFsyncs())) {
      log.context().reserve().run(() -> log.disk().forceDirectory(log.directory()));
      flushedDirectoryChanges = changes;
    }
    ActiveSegment active = taken.content().active();

    if (rises && active != null && taken.content().endPosition() > 0) {
      log.sync().force(active.file());
    }
    publishDurable(taken, covered);
    return rises ? taken.end() : -1;
  }

  private void markFlushed(SealedSegment segment) {
    segment.forced();
    log.segments().used(segment);
  }

  /** Flushes, and runs work before any other flush. Call while appends are excluded. */
  public <T> T afterFlush(IoSupplier<T> work) throws IOException {
    lock.lock();
    try {
      if (!log.state().isOffline()) {
        long[] durable = {-1};
        log.forcing(() -> durable[0] = flushLocked());
        acknowledge(durable[0]);
      }
      return work.run();
    } finally {
      lock.unlock();
    }
  }

  private static List<SealedSegment> unflushedSegments(LogState taken) {
    List<SealedSegment> sealed = taken.content().sealed();
    int from = sealed.size();
    while (from > 0 && !sealed.get(from - 1).isForced()) {
      from--;
    }
    return from == sealed.size() ? List.of() : sealed.subList(from, sealed.size());
  }

  @Override
  public String toString() {
    return log.id().toString();
  }
}
