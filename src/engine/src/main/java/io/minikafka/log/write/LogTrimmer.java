package io.minikafka.log.write;

import io.minikafka.log.file.Hold;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.state.RetentionHolds;
import io.minikafka.log.state.RetentionTime;
import io.minikafka.partition.StoreOfflineException;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.DeletionOutlook;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/**
 * Advances the log start offset, for retention and DeleteRecords. A crash must not bring back
 * records that readers have seen disappear, so a trim has three steps:
 *
 * <ol>
 *   <li>Announce the new start, which only sets the value that the next checkpoint will store.
 *   <li>Write and fsync that checkpoint.
 *   <li>Publish the start to readers, and delete the segments below it, oldest first.
 * </ol>
 *
 * <p>Thread-safe. A trim waits for any other trim of the log, and for any replacement of its
 * segments.
 */
public final class LogTrimmer {
  /**
   * Appends wait when size retention lags by a whole segment, and by at least this many bytes.
   * Without this minimum, tiny segments would make every append wait for a checkpoint.
   */
  private static final int MIN_OVERDUE_BYTES = 1 << 20;

  /** A queue's active segment rolls at this fraction of {@code retention.finished.ms}. */
  private static final int FINISHED_STEPS = 8;

  private final OpenLog log;

  public LogTrimmer(OpenLog log) {
    this.log = log;
  }

  /** See {@link io.minikafka.partition.PartitionStore#trimTo}. */
  public void trimTo(long offset) throws IOException {
    prepare(offset);
    if (offset > Math.max(log.state().start(), log.checkpoint().durableStart())) {
      log.context().checkpoints().writeDurably();
    }
    apply();
  }

  /** See {@link io.minikafka.partition.PartitionStore#prepareTrim}. */
  public void prepare(long offset) throws IOException {
    LogState now;
    do {
      now = log.state();
      if (log.isClosed()) {
        throw new StoreOfflineException("the log was closed");
      }
      if (now.isOffline()) {
        throw new StoreOfflineException(now.offline());
      }
      if (offset > now.durable()) {
        throw new IllegalArgumentException(
            "offset %d is above the durable offset %d".formatted(offset, now.durable()));
      }
    } while (offset > now.start() && !announceStart(now, offset));
  }

  /**
   * Begins retention: computes the new log start, and announces it for the next checkpoint.
   *
   * @return whether to write a checkpoint and then call {@link #apply}
   */
  public boolean announce() throws IOException {
    return log.withCurrentState(this::announce);
  }

  private boolean announce(LogState now) throws IOException {
    if (log.isClosed() || now.isOffline()) {
      return false;
    }
    if (!announceStart(now, retainedFrom(now, log.context().holds().time()))) {
      // The log was truncated meanwhile. The next retention check computes a new start.
      return false;
    }
    List<SealedSegment> sealed = now.content().sealed();
    return log.checkpoint().pendingStart() > now.start()
        || (!sealed.isEmpty() && sealed.getFirst().nextOffset() <= now.start());
  }

  boolean mayDelete(LogState state, StoreSettings settings) {
    return !log.isClosed() && !state.isOffline() && deletes(settings);
  }

  /**
   * Advances the log start. Returns false if {@code start} was computed from an outdated state or
   * settings.
   */
  boolean retainFrom(long start, LogState seen, StoreSettings settings) throws IOException {
    if (!settings.equals(log.heldSettings())
        || !mayDelete(log.state(), settings)
        || !announceStart(seen, start)) {
      return false;
    }
    if (start > seen.start()) {
      log.context().checkpoints().writeDurably();
      apply();
    }
    return true;
  }

  /** See {@link io.minikafka.partition.admin.LogMaintenance#findFinished}. */
  public OptionalLong findFinished(long needed) throws IOException {
    return log.withCurrentState(now -> {
      long start = finishedEnd(now, needed);
      return start > now.start() ? OptionalLong.of(start) : OptionalLong.empty();
    });
  }

  /** See {@link io.minikafka.partition.admin.LogMaintenance#announceFinished}. */
  public boolean announceFinished(long needed, int epoch) throws IOException {
    return log.withCurrentState(now -> {
      long start = finishedEnd(now, needed);
      return now.epoch().number() == epoch && start > now.start() && announceStart(now, start);
    });
  }

  /** Like {@link #retainedFrom}, for {@code retention.finished.ms} and at most {@code needed}. */
  private long finishedEnd(LogState now, long needed) throws IOException {
    StoreSettings settings = log.heldSettings();
    if (!settings.cleanup().deletesFinished() || !mayDelete(now, settings)) {
      return now.start();
    }
    long limitMs = settings.cleanup().finishedMs();
    RetentionTime time = log.context().holds().time();
    long end = Math.min(needed, Math.min(now.durable(), log.transactions().firstUnstableOffset()));
    long start = Math.min(end, log.markedOlderThan(limitMs, time));
    for (SealedSegment segment : now.content().sealed()) {
      if (segment.nextOffset() > end || !segment.isForced() || !isExpired(segment, limitMs, time)) {
        break;
      }
      start = Math.max(start, segment.nextOffset());
    }
    return start;
  }

  /**
   * Whether the active segment should roll, so that its finished jobs can be deleted in time. It
   * does not while a job in an earlier segment is needed, or while many segments wait for another
   * reason, because a quiet queue would then collect tiny segments.
   */
  public boolean needsRollForFinished(long needed) {
    LogState now = log.state();
    StoreSettings settings = log.heldSettings();
    ActiveSegment active = now.content().active();
    long stepMs = settings.cleanup().finishedMs() / FINISHED_STEPS;
    return settings.cleanup().deletesFinished()
        && mayDelete(now, settings)
        && active != null
        && now.content().endPosition() > 0
        && needed > active.baseOffset()
        && now.content().sealed().size() <= 2 * FINISHED_STEPS
        && log.context().holds().time().hasExpired(active.firstAppendTime(), stepMs);
  }

  /** Completes an announced trim. It writes no checkpoint if another log's has stored the start. */
  public void complete() throws IOException {
    if (log.checkpoint().pendingStart() > log.checkpoint().durableStart()) {
      log.context().checkpoints().writeDurably();
    }
    apply();
  }

  /** Whether size retention can delete the oldest segment now. */
  public boolean isDue() {
    LogState.Content content = log.state().content();
    return excessBytes(content) >= 0 && content.sealed().getFirst().isForced();
  }

  /** Whether size retention lags by a whole segment, so that appends must wait for it. */
  public boolean isOverdue() {
    return excessBytes(log.state().content())
        >= Math.max(log.settings().segmentBytes(), MIN_OVERDUE_BYTES);
  }

  /**
   * Returns by how many bytes the log, without its oldest segment, exceeds the retention size.
   * Negative if that segment must be kept.
   */
  private long excessBytes(LogState.Content content) {
    StoreSettings settings = log.settings();
    if (settings.retentionBytes() < 0
        || content.sealed().isEmpty()
        || !isStable(content.sealed().getFirst())
        || !deletes(settings)) {
      return -1;
    }
    long remaining = content.bytes() - content.sealed().getFirst().bytes();
    // A lowered limit applies only after a delay, so the limit in effect may be higher. Every
    // append calls this, so look that up only once the configured limit is reached.
    long limit = remaining < settings.retentionBytes() ? -1 : log.heldSettings().retentionBytes();
    return limit < 0 ? -1 : remaining - limit;
  }

  /**
   * Sets the log start for the next checkpoint. Returns false instead if the log has been truncated
   * meanwhile, because {@code start} could then lie beyond the log end.
   *
   * @param seen the state from which {@code start} was computed
   */
  private boolean announceStart(LogState seen, long start) {
    if (start > seen.start() && log.producers().hasUnsavedBelow(start)) {
      log.context().producers().saveIfPossible();
    }
    if (start > seen.start() && log.transactions().committedRecordsEnd() < start) {
      // Save where the committed records end, which recovery cannot find once they are deleted.
      // Without that offset, a group that has read them all would seem to have missed records.
      log.transactions().save();
    }
    try (var _ = log.locks().changeSegments()) {
      if (log.state().epoch().number() != seen.epoch().number()) {
        return false;
      }
      log.checkpoint().raisePendingStart(start);
      return true;
    }
  }

  /** Publishes the log start of the last durable checkpoint, and deletes the segments below it. */
  public void apply() throws IOException {
    long before;
    long start;
    long bytes;
    try (var _ = log.locks().changeSegments()) {
      if (log.isClosed()) {
        // A closed log's directory may be deleted. If the log is reopened instead, recovery applies
        // the checkpoint's start.
        return;
      }
      before = log.state().start();
      start = Math.max(before, log.checkpoint().durableStart());
      bytes = removeBelow(start);
    }
    if (start > before) {
      log.listener().onStart(start);
      log.context().observer().onTrim(log.id(), start, bytes);
    }
  }

  /** Returns the number of bytes deleted. */
  private long removeBelow(long start) throws IOException {
    List<SealedSegment> gone =
        log.state().content().sealed().stream().filter(s -> s.nextOffset() <= start).toList();
    if (!gone.isEmpty()) {
      // Make the remaining segments' directory entries durable first. Otherwise a crash could lose
      // those segments but keep a deleted one, and the log would end at an unexpected offset.
      log.context().orderNames(log.directory(), log.id().toString());
      if (gone.getFirst().remote() != null) {
        log.segments()
            .saveManifest(
                log.state().content().remote().stream()
                    .filter(s -> s.nextOffset() > start)
                    .toList(),
                true);
      }
    }
    log.advanceStart(start);
    long bytes = 0;
    for (SealedSegment segment : gone) {
      log.context().openSegments().forget(segment);
      segment.delete();
      bytes += segment.bytes();
    }
    return bytes;
  }

  /**
   * Returns the log start that the size and time limits allow, at most the durable offset. The
   * start advances by whole sealed segments, unless a wrong clock left append times in the future.
   * {@link OpenLog#markedOlderThan} then dates the records without those times, and the start may
   * fall within a segment.
   */
  private long retainedFrom(LogState now, RetentionTime time) throws IOException {
    StoreSettings settings = log.heldSettings();
    long bytes = now.content().bytes();
    long start = now.start();
    if (!deletes(settings)) {
      return start;
    }
    for (SealedSegment segment : now.content().sealed()) {
      boolean tooMuch =
          settings.retentionBytes() >= 0 && bytes - segment.bytes() >= settings.retentionBytes();
      boolean mayGo =
          segment.isForced() && segment.nextOffset() <= now.durable() && isStable(segment);
      if (!mayGo || !(tooMuch || isExpired(segment, settings.retentionMs(), time))) {
        break;
      }
      bytes -= segment.bytes();
      start = Math.max(start, segment.nextOffset());
    }
    long stable = Math.min(now.durable(), log.transactions().firstUnstableOffset());
    return Math.max(start, Math.min(stable, log.markedOlderThan(settings.retentionMs(), time)));
  }

  private boolean deletes(StoreSettings settings) {
    return settings.cleanup().deletes() && !log.context().retentionPause().isPaused();
  }

  private boolean isStable(SealedSegment segment) {
    return segment.nextOffset() <= log.transactions().firstUnstableOffset();
  }

  private static boolean isExpired(SealedSegment segment, long retentionMs, RetentionTime time)
      throws IOException {
    if (retentionMs < 0) {
      return false;
    }
    long last = segment.lastAppendTime();
    return last == SealedSegment.NO_BATCH || time.hasExpired(last, retentionMs);
  }

  /** See {@link io.minikafka.partition.admin.LogMaintenance#deletionOutlook}; may block. */
  public DeletionOutlook outlook(long offset) throws IOException {
    return log.withCurrentState(now -> outlook(now, offset));
  }

  private DeletionOutlook outlook(LogState now, long offset) throws IOException {
    StoreSettings settings = log.settings();
    int ordinal = now.ordinalOf(offset);
    if (ordinal < 0 || now.isOffline() || !deletes(settings)) {
      return DeletionOutlook.NONE;
    }
    return new DeletionOutlook(
        settings.retentionMs() < 0 ? OptionalLong.empty() : expiry(now, ordinal, offset, settings),
        settings.retentionBytes() < 0
            ? OptionalLong.empty()
            : OptionalLong.of(bytesLeft(now, ordinal, offset, settings)));
  }

  /** Estimates when a segment expires. It cannot be deleted before the earlier segments. */
  private OptionalLong expiry(LogState now, int ordinal, long offset, StoreSettings settings)
      throws IOException {
    for (int i = 0; i < ordinal; i++) {
      // A corrupt segment of unknown age is kept, and so are all later segments.
      SealedSegment earlier = now.content().sealed().get(i);
      if (!now.damage().in(earlier.baseOffset()).isEmpty()
          && earlier.lastAppendTime() == SealedSegment.TIME_NOT_KNOWN) {
        return OptionalLong.empty();
      }
    }
    return switch (now.view(ordinal).segment()) {
      case OffloadedSegment remote when RemoteRetention.hasSections(remote, settings) ->
          OptionalLong.of(heldExpiry(remote.estimateAppendTime(offset), settings));
      case SealedSegment sealed -> {
        long last = sealed.lastAppendTime();
        yield last == SealedSegment.TIME_NOT_KNOWN
            ? OptionalLong.empty()
            : OptionalLong.of(heldExpiry(last, settings));
      }
      case ActiveSegment _ -> OptionalLong.of(heldExpiry(now.content().lastAppendTime(), settings));
    };
  }

  /**
   * Returns when a record expires, allowing for holds. After a limit is lowered or the clock jumps,
   * a hold keeps the earlier limit and clock in effect for a while. Until the hold ends, a record
   * expires only if it is also too old by that earlier limit and clock.
   */
  private long heldExpiry(long lastAppendTime, StoreSettings settings) {
    RetentionHolds.Snapshot now = log.context().holds().snapshot();
    StoreSettings held = log.heldSettings();
    long jumpMs = now.wallMs() - now.time().nowFor(lastAppendTime);
    long earlierMs =
        held.retentionMs() < 0 ? Long.MAX_VALUE : plus(expiry(lastAppendTime, held), jumpMs);
    long endMs = now.wallMs() + now.holds().stream().mapToLong(Hold::remainingMs).min().orElse(0);
    return Math.max(expiry(lastAppendTime, settings), Math.min(earlierMs, endMs));
  }

  /** Returns the first time at which {@link #isExpired} is true. */
  private static long expiry(long lastAppendTime, StoreSettings settings) {
    return plus(plus(lastAppendTime, settings.retentionMs()), 1);
  }

  /** Adds, saturating at {@code Long.MAX_VALUE}. */
  private static long plus(long time, long ms) {
    long sum = time + ms;
    return ms > 0 && sum < time ? Long.MAX_VALUE : sum;
  }

  /** Returns how many more bytes can be appended before size retention deletes {@code offset}. */
  private static long bytesLeft(LogState now, int ordinal, long offset, StoreSettings settings) {
    long behind = now.views().skip(ordinal + 1L).mapToLong(LogState.View::bytes).sum();
    if (now.view(ordinal).segment() instanceof OffloadedSegment remote
        && RemoteRetention.hasSections(remote, settings)) {
      long offsets = remote.nextOffset() - remote.baseOffset();
      behind += remote.bytes() * Math.max(0, remote.nextOffset() - offset - 1) / offsets;
    }
    return Math.max(0, settings.retentionBytes() - behind);
  }
}
