package io.minikafka.log.write;

import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.journal.JournalEntry;
import io.minikafka.log.journal.JournalFrame;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.FlushScheduler;
import io.minikafka.log.state.Gathering;
import io.minikafka.log.state.IoSupplier;
import io.minikafka.log.state.JournalCommitter;
import io.minikafka.log.state.JournalCommitter.Staged;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.FlushPolicy;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Moves the durable offset of a log, and sees to it that unforced bytes do not stay so for longer
 * than the flush policy allows.
 *
 * <p>{@link #force} by one thread at a time, which the lock enforces between a forcer and a close;
 * everything else by any thread.
 */
public final class LogFlusher implements JournalCommitter.Member {
  private static final long NO_TIMER = Long.MAX_VALUE;

  private final OpenLog log;
  private final ReentrantLock lock = new ReentrantLock();

  /** Bytes that count against the bound of the data directory. */
  private final AtomicLong counted = new AtomicLong();

  /** For how long the timer was set that goes off first, ms; {@link #NO_TIMER}. */
  private final AtomicLong timerMs = new AtomicLong(NO_TIMER);

  private final Gathering gathering = new Gathering();

  /** Guarded by {@link #lock}: names changed before this count are durable. */
  private long forcedNames;

  /** Guarded by {@link #lock}: sealed segments have become durable by the force under way. */
  private boolean forcedSealed;

  /** Guarded by {@link #lock}. */
  private @Nullable IOException failure;

  private final Runnable onSealedForced;
  private final FlushScheduler scheduler;
  private final AtomicBoolean queued = new AtomicBoolean();

  // Where the durable offset lies; written under the lock. The segment's name is durable, and all
  // earlier segments are fsynced.
  private volatile @Nullable ActiveSegment durableSegment;
  private volatile int durablePosition;

  /**
   * @param onSealedForced called when sealed segments have become durable
   */
  public LogFlusher(OpenLog log, FlushScheduler scheduler, Runnable onSealedForced) {
    this.scheduler = scheduler;
    this.durableSegment = log.state().content().active();
    this.durablePosition = log.state().content().endPosition();
    this.log = log;
    this.onSealedForced = onSealedForced;
  }

  /**
   * Asks for a force; returns at once.
   *
   * @param appends how many wait for it
   */
  public void request(int appends) {
    scheduler.request(this, appends, pendingBytes(log.state()));
  }

  /** The bytes that a journal entry would need; the maximum if the log has rolled. */
  private int pendingBytes(LogState state) {
    return state.content().active() == durableSegment
        ? state.content().endPosition() - durablePosition
        : Integer.MAX_VALUE;
  }

  @Override
  public AtomicBoolean queued() {
    return queued;
  }

  @Override
  public @Nullable Staged stage(JournalFrame frame, int maxBytes) {
    return tryStage(frame, maxBytes);
  }

  @Override
  public @Nullable Staged stage() {
    // Any size but that of a log that has rolled.
    return tryStage(null, Integer.MAX_VALUE - 1);
  }

  private @Nullable Staged tryStage(@Nullable JournalFrame frame, int maxBytes) {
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
    if (active == null
        || bytes > maxBytes
        || log.names() != forcedNames
        || failure != null
        || log.isClosed()
        || taken.isOffline()) {
      return null;
    }
    Staged staged = new Staged(this, log.sync(), active.file(), taken, covered);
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

  @Override
  public void release(Staged staged, boolean committed) {
    try {
      if (committed) {
        publishDurable(staged.state(), staged.countedBytes());
      }
    } finally {
      lock.unlock();
    }
  }

  private void publishDurable(LogState taken, long covered) {
    durableSegment = taken.content().active();
    durablePosition = taken.content().endPosition();
    if (taken.durable() < taken.end()) {
      log.update(now -> now.withDurable(taken.end()));
    }
    // Also where an earlier force was faster than the counting.
    counted.addAndGet(-covered);
    log.context().unflushed().remove(covered);
  }

  @Override
  public Gathering gathering() {
    return gathering;
  }

  /** Bytes were published. */
  public void written(long bytes) {
    if (log.settings().flushPolicy() != FlushPolicy.NONE) {
      counted.addAndGet(bytes);
      log.context().unflushed().add(bytes);
      if (log.context().unflushed().exceeded()) {
        // Whoever crosses the bound brings the directory below it again.
        request(1);
      }
    }
    setTimer();
  }

  /**
   * One timer a log: set by the first unforced byte after the last one went off, and another where
   * less time is allowed by now.
   */
  void setTimer() {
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
    if (isDirty() && !log.isClosed()) {
      request(1);
    }
  }

  private boolean isDirty() {
    LogState now = log.state();
    return now.durable() < now.end();
  }

  @Override
  public void force() throws IOException {
    long durable;
    boolean sealed;
    lock.lock();
    try {
      LogState taken = log.state();
      if (log.isClosed() || taken.isOffline()) {
        return;
      }
      forcedSealed = false;
      durable = forceLocked();
      sealed = forcedSealed;
    } finally {
      lock.unlock();
    }
    tell(durable);
    if (sealed) {
      onSealedForced.run();
    }
    log.context().checkpoints().soon();
  }

  /** Fsyncs on the calling thread. A failure is fatal, as it is on a flush thread. */
  public void forceNow() throws IOException {
    try {
      force();
    } catch (OpenFileLimitException e) {
      request(1);
    } catch (IOException e) {
      log.context().committer().fail(toString(), e);
      throw e;
    }
  }

  @Override
  public void tell(long durable) {
    if (durable >= 0) {
      log.listener().onDurable(durable);
    }
  }

  /**
   * The last force of a log: nothing is written to it any more.
   *
   * @param thenClosed runs under the lock, so that no forcer touches the files afterwards
   * @return the new durable offset, or −1 if it did not rise
   */
  public long forceAndClose(Runnable thenClosed) throws IOException {
    long durable = -1;
    lock.lock();
    try {
      if (!log.state().isOffline()) {
        durable = forceLocked();
      }
      if (!log.context().committer().hasFailed()) {
        log.sync().forceJournaled();
      }
    } finally {
      thenClosed.run();
      lock.unlock();
      long never = counted.getAndSet(0);
      log.context().unflushed().remove(never);
    }
    return durable;
  }

  /**
   * Forces what no acknowledgement may overtake: sealed segments, then the directory, then the
   * active segment.
   *
   * @return the new durable offset, or −1 if it did not rise
   */
  private long forceLocked() throws IOException {
    // A second thread can get here before the log is offline, and a repeated fsync may falsely
    // succeed.
    if (failure != null) {
      throw failure;
    }
    try {
      return forceFiles();
    } catch (OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  private long forceFiles() throws IOException {
    // Read before the state: what is counted after it is not covered by this force.
    long covered = counted.get();
    LogState taken = log.state();
    long names = log.names();
    for (SealedSegment segment : unforced(taken)) {
      try {
        log.sync().force(segment.file());
      } catch (NoSuchFileException e) {
        if (log.state().holds(segment.file())) {
          throw e;
        }
        // Given up meanwhile: nobody misses it.
        continue;
      }
      segment.forced();
      forcedSealed = true;
      log.context().openSegments().used(segment);
    }
    if (names != forcedNames) {
      log.context().reserve().run(() -> log.disk().forceDirectory(log.directory()));
      forcedNames = names;
    }
    ActiveSegment active = taken.content().active();
    boolean rises = taken.durable() < taken.end();
    if (rises && active != null && taken.content().endPosition() > 0) {
      log.sync().force(active.file());
    }
    publishDurable(taken, covered);
    return rises ? taken.end() : -1;
  }

  /**
   * Forces all, tells of it, and does something before anything else can be forced. By the holder
   * of the append lock, so that there is nothing that it does not know of.
   */
  public <T> T afterForcingAll(IoSupplier<T> work) throws IOException {
    lock.lock();
    try {
      if (!log.state().isOffline()) {
        long[] durable = {-1};
        log.forcing(() -> durable[0] = forceLocked());
        tell(durable[0]);
      }
      return work.run();
    } finally {
      lock.unlock();
    }
  }

  private static List<SealedSegment> unforced(LogState taken) {
    List<SealedSegment> sealed = taken.content().sealed();
    int from = sealed.size();
    while (from > 0 && !sealed.get(from - 1).isForced()) {
      from--;
    }
    return from == sealed.size() ? List.of() : new ArrayList<>(sealed.subList(from, sealed.size()));
  }

  @Override
  public String toString() {
    return log.id().toString();
  }
}
