package io.minikafka.log.state;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.AppendMark;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.Reserve;
import io.minikafka.log.recovery.RecoveredLog;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.LogRules;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentRetiredException;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ProducerStates;
import io.minikafka.partition.StoreOfflineException;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.ObsoleteRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state that all operations on one open log share. The offsets and segments are in an immutable
 * {@link LogState}, which each change replaces: appends move the log end, fsyncs move the durable
 * offset, and retention moves the log start. Any thread may make a change while it holds the {@link
 * LogLocks} that the method asserts.
 */
public final class OpenLog {
  private static final PartitionStore.Listener NO_LISTENER =
      new PartitionStore.Listener() {
        @Override
        public void onDurable(long durable) {}

        @Override
        public void onStart(long start) {}

        @Override
        public void onOffline(String reason) {}

        @Override
        public void onRepaired(long end) {}
      };

  private final PartitionId id;
  private final Path directory;
  private final LogContext context;
  private final ProducerStates producers;
  private final LogTransactions transactions = new LogTransactions(this);
  private final KnownDamage damage = new KnownDamage(this);
  private final LogLocks locks = new LogLocks();
  private final LogSegments segments;
  private final CheckpointState checkpoint;
  private final SegmentSync sync;

  /** Held while the state is replaced, and never during I/O. */
  private final Object stateLock = new Object();

  /** Guarded by stateLock, so that it changes together with the state. */
  private int revision;

  private volatile LogState state;
  private volatile StoreSettings settings;
  private volatile PartitionStore.Listener listener = NO_LISTENER;
  private volatile boolean closed;
  private volatile @Nullable Long needsRecoverySinceNanos;
  private volatile ObsoleteRecords obsolete = ObsoleteRecords.NONE;
  private volatile List<AppendMark> appendMarks = List.of();

  public OpenLog(Path directory, RecoveredLog recovered, StoreSettings settings, LogContext context)
      throws IOException {
    this.id = recovered.id();
    this.directory = directory;
    this.context = context;
    this.settings = settings;
    this.producers = context.producers().of(id);
    this.sync = new SegmentSync(id);
    this.checkpoint = new CheckpointState(this, recovered);
    this.segments = new LogSegments(this);
    this.state =
        new LogState(
            segments.open(recovered),
            new LogState.Epoch(recovered.epoch(), recovered.end()),
            recovered.start(),
            recovered.end(),
            recovered.damage(),
            recovered.offline(),
            recovered.readable());
  }

  public PartitionId id() {
    return id;
  }

  public Path directory() {
    return directory;
  }

  public LogContext context() {
    return context;
  }

  public ProducerStates producers() {
    return producers;
  }

  public ObsoleteRecords obsolete() {
    return obsolete;
  }

  public void setObsolete(ObsoleteRecords records) {
    obsolete = records;
  }

  public LogTransactions transactions() {
    return transactions;
  }

  public KnownDamage damage() {
    return damage;
  }

  public LogLocks locks() {
    return locks;
  }

  public LogSegments segments() {
    return segments;
  }

  public CheckpointState checkpoint() {
    return checkpoint;
  }

  public SegmentSync sync() {
    return sync;
  }

  public StoreSettings settings() {
    return settings;
  }

  /**
   * Returns the settings that retention and compaction apply. If an operator lowers a default, the
   * old one stays for a while, so that a mistake can be undone; see {@link RetentionHolds#apply}.
   */
  public StoreSettings heldSettings() {
    return context.holds().apply(id, settings);
  }

  /**
   * Returns the append marks in offset order. A mark says that all records below an offset existed
   * at a wall-clock time. Marks exist only if the log's append times are in the future, as after a
   * clock correction. Retention then takes the records' age from the marks.
   */
  public List<AppendMark> appendMarks() {
    return appendMarks;
  }

  /** Sets the marks, except those beyond the log end. */
  public void setAppendMarks(List<AppendMark> marks) {
    appendMarks = upToEnd(marks);
  }

  /** Call it after a truncation, because new records will reuse the offsets beyond the log end. */
  public void dropMarksBeyondEnd() {
    appendMarks = upToEnd(appendMarks);
  }

  private List<AppendMark> upToEnd(List<AppendMark> marks) {
    return marks.isEmpty()
        ? List.of()
        : marks.stream().filter(mark -> mark.offset() <= state.end()).toList();
  }

  /**
   * Returns the offset below which all records are older than {@code limitMs}, according to the
   * marks. Returns 0 if no mark applies.
   */
  public long markedOlderThan(long limitMs, RetentionTime time) {
    long offset = 0;
    // Use the marks only while the last append time is in the future. If the clock has caught up,
    // the append times were right, and the marks came from a clock that was behind.
    if (time.isFuture(state.content().lastAppendTime())) {
      for (AppendMark mark : appendMarks) {
        if (!time.hasExpired(mark.wallMs(), limitMs)) {
          break;
        }
        offset = mark.offset();
      }
    }
    return offset;
  }

  public LogState state() {
    return state;
  }

  /** Work on one snapshot of the log, which may be repeated. */
  public interface StateTask<T> {
    T run(LogState state) throws IOException;
  }

  /**
   * Runs a task on the current state. If compaction, retention or an offload removes a segment that
   * the task needs, the task runs again on the new state. The attempts need no limit, because each
   * follows a completed change of the log.
   *
   * @throws SegmentRetiredException if the log has been closed
   */
  public <T> T withCurrentState(StateTask<T> task) throws IOException {
    while (true) {
      LogState seen = state;
      try {
        return task.run(seen);
      } catch (SegmentRetiredException e) {
        if (closed || state.equals(seen)) {
          throw e;
        }
      }
    }
  }

  /** Reports a failed maintenance task, unless the log was closed while the task ran. */
  public void reportUpkeepFailure(String task, IOException cause) {
    if (!closed) {
      context.observer().onUpkeepFailed(id, task, String.valueOf(cause.getMessage()));
    }
  }

  /** See {@link PartitionStore#revision}. */
  public int revision() {
    synchronized (stateLock) {
      return revision;
    }
  }

  public Disk disk() {
    return context.disk();
  }

  /**
   * Installs an empty active segment in a log that has none. The segment's directory entry must
   * already be durable.
   */
  public void setFirstSegment(ActiveSegment first) {
    LogState.Content now = state.content();
    assert now.active() == null : "has an active segment";
    advanceEnd(List.of(), first, 0, now.end(), 0, now.lastAppendTime());
  }

  /** Publishes an append; see {@link LogState.Content#extended}. */
  public void advanceEnd(
      List<SealedSegment> justSealed,
      ActiveSegment active,
      int position,
      long end,
      int markerCrc,
      long appendTime) {
    assert locks.holdsEnd() : "needs the end lock";
    synchronized (stateLock) {
      state =
          state.withContent(
              state.content().extended(justSealed, active, position, end, markerCrc, appendTime));
    }
  }

  /** Continues the log in an empty active segment. */
  public void roll(SealedSegment justSealed, ActiveSegment next) {
    assert locks.holdsEnd() : "needs the end lock";
    synchronized (stateLock) {
      state = state.withContent(state.content().rolled(justSealed, next));
    }
  }

  /**
   * Increments the log epoch, which every batch header stores. Recovery then rejects any bytes that
   * a failed append left after the end, because their epoch is outdated.
   */
  public void beginEpoch() {
    assert locks.holdsEnd() : "needs the end lock";
    synchronized (stateLock) {
      state = state.withEpoch(new LogState.Epoch(state.epoch().number() + 1, state.end()));
    }
  }

  /** Publishes a completed fsync. */
  public void advanceDurable(long durable) {
    assert locks.holdsFlush() : "needs the flush lock";
    synchronized (stateLock) {
      state = state.withDurable(durable);
    }
  }

  /** Publishes a new log start, and drops the segments below it. The caller deletes their files. */
  public void advanceStart(long start) {
    assert locks.holdsSegments() : "needs the segments lock";
    synchronized (stateLock) {
      List<SealedSegment> kept =
          state.content().sealed().stream().filter(s -> s.nextOffset() > start).toList();
      state = state.withStart(start, state.content().withSealed(kept));
    }
  }

  /**
   * Publishes a compacted, repaired or uploaded segment.
   *
   * @param damage updates the corrupt ranges; it is a function because a reader may report
   *     corruption at any time
   */
  public void replaceSegments(
      List<SealedSegment> originals, SealedSegment fresh, UnaryOperator<DamageRanges> damage) {
    assert locks.holdsSegments() : "needs the segments lock";
    synchronized (stateLock) {
      state =
          state
              .withContent(state.content().replacing(originals, fresh))
              .withDamage(damage.apply(state.damage()));
      revision++;
    }
  }

  /**
   * Publishes the durable result of repairing the log's end, and returns the new state. {@code
   * damage} and {@code offline} are functions of the current state, because other threads can
   * change both values despite the caller's locks.
   */
  public LogState replaceEnd(
      LogState.Content content,
      LogState.Epoch epoch,
      Function<LogState, DamageRanges> damage,
      Function<LogState, String> offline) {
    assert locks.holdsSegments() : "needs the segments lock";
    assert locks.holdsEnd() : "needs the end lock";
    assert locks.holdsFlush() : "needs the flush lock";
    synchronized (stateLock) {
      state =
          new LogState(
              content,
              epoch,
              state.start(),
              content.end(),
              damage.apply(state),
              offline.apply(state),
              state.readable());
      revision++;
      return state;
    }
  }

  /** The caller needs no lock, so readers can report corruption too. */
  void changeDamage(Function<LogState, DamageRanges> change) {
    synchronized (stateLock) {
      state = state.withDamage(change.apply(state));
      revision++;
    }
  }

  public void configure(StoreSettings changed) {
    settings = changed;
  }

  public PartitionStore.Listener listener() {
    return listener;
  }

  public void listen(PartitionStore.Listener changed) {
    listener = changed;
  }

  public boolean isClosed() {
    return closed;
  }

  public void requireWritable() throws StoreOfflineException {
    if (closed) {
      throw new StoreOfflineException("the log is closed");
    }
    if (state.isOffline()) {
      throw new StoreOfflineException(state.offline());
    }
  }

  public void markClosed() {
    closed = true;
  }

  /** Returns the current rules for validating batch headers. */
  public LogRules rules() {
    LogState.Epoch now = state.epoch();
    return LogRules.of(id, now.openOffset(), now.number());
  }

  /** Refuses all further appends. The first reason is kept. */
  public void goOffline(String reason) {
    goOffline(reason, null);
  }

  /**
   * Goes offline because an I/O error has interrupted a change of the log's files, which only
   * recovery can finish or roll back. The broker exits once the volume works again.
   */
  public void goOfflineUntilRecovery(String reason) {
    goOffline(reason, context.timers().nanoTime());
  }

  /** Whether {@link #goOfflineUntilRecovery} took the log offline at least this long ago. */
  public boolean hasNeededRecoveryFor(Duration duration) {
    Long since = needsRecoverySinceNanos;
    return since != null && context.timers().nanoTime() - since >= duration.toNanos();
  }

  private void goOffline(String reason, @Nullable Long interruptedAtNanos) {
    synchronized (stateLock) {
      if (state.isOffline()) {
        return;
      }
      state = state.withOffline(reason);
      needsRecoverySinceNanos = interruptedAtNanos;
    }
    if (!closed) {
      // Report on the worker, because the caller may hold a lock.
      context.worker().execute(() -> reportOffline(reason));
    }
  }

  private void reportOffline(String reason) {
    if (!context.mode().hasEnded()) {
      context.observer().onOffline(id, reason);
    }
    listener.onOffline(reason);
  }

  /**
   * Runs a task that ends with an fsync, using a reserved file descriptor if no other is free. A
   * failure is fatal for the data directory, except for a lack of space or descriptors.
   */
  public void forcing(Reserve.Task task) throws IOException {
    try {
      context.reserve().run(task);
    } catch (DiskFullException | OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      fsyncFailed(e);
      throw e;
    }
  }

  public void fsyncFailed(IOException cause) {
    context.failure().report(id.toString(), cause);
  }
}
