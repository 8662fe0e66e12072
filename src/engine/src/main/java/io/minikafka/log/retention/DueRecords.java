package io.minikafka.log.retention;

import io.minikafka.log.file.CompactionHistory;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.state.RetentionTime;
import io.minikafka.log.write.RemoteRetention;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StoreSettings;
import java.io.IOException;
import java.util.List;

/** An estimate of what retention and compaction delete from a log. Never contacts the bucket. */
record DueRecords(long records, long bytes, long localBytes) {
  static final DueRecords NONE = new DueRecords(0, 0, 0);

  /** What only the holds, or the pause, keep at this time. May block. */
  static DueRecords held(RetainedLog retained, RetentionTime time) throws IOException {
    OpenLog log = retained.openLog();
    LogState state = log.state();
    StoreSettings settings = log.settings();
    StoreSettings held =
        log.context().retentionPause().isPaused()
            ? log.heldSettings().withRetention(-1, -1)
            : log.heldSettings();
    boolean lowered = Retention.of(settings).isLowerThan(Retention.of(held));
    if (settings.internal() || state.isOffline() || (!lowered && time.jumps().isEmpty())) {
      return NONE;
    }
    DueRecords due = NONE;
    if (settings.cleanup().deletes()) {
      due = of(log, state, settings, time.released()).minus(of(log, state, held, time));
    }
    if (settings.cleanup().compacts()
        && (!time.jumps().isEmpty() || !held.cleanup().equals(settings.cleanup()))) {
      due = due.max(heldFromCompaction(retained, state, held.cleanup(), time));
    }
    return due;
  }

  /** Whether a held default was already exceeded before a stop and the next start. May block. */
  static boolean wereDueAtStop(OpenLog log, long stopMs, long startMs) throws IOException {
    LogState state = log.state();
    StoreSettings settings = log.settings();
    StoreSettings held = log.heldSettings();
    if (state.isOffline()
        || !settings.cleanup().deletes()
        || !Retention.of(settings).isLowerThan(Retention.of(held))) {
      return false;
    }
    long limitBytes = settings.retentionBytes();
    if (limitBytes >= 0 && limitBytes < state.content().bytes()) {
      limitBytes += bytesAfter(state.content(), startMs);
      // A remote segment is estimated by the byte, but deleted in steps of a local segment.
      limitBytes += state.content().remoteCount() > 0 ? settings.segmentBytes() : 0;
    }
    var time = new RetentionTime(stopMs, List.of());
    return of(log, state, settings.withRetention(settings.retentionMs(), limitBytes), time).records
        > of(log, state, held, time).records;
  }

  /** Whether only a hold keeps a log that was never compacted from it. May block. */
  static boolean awaitFirstCompaction(RetainedLog retained, long nowMs) throws IOException {
    OpenLog log = retained.openLog();
    Cleanup cleanup = log.settings().cleanup();
    List<SealedSegment> sealed = log.state().content().sealed();
    return cleanup.compacts()
        && log.heldSettings().cleanup().minLagMs() > cleanup.minLagMs()
        && !sealed.isEmpty()
        && sealed.getFirst().lastAppendTime() <= nowMs - cleanup.minLagMs()
        && retained.compactions().cleanTo() == 0;
  }

  /** The size of the segments that were written to after this time. */
  private static long bytesAfter(LogState.Content content, long timeMs) throws IOException {
    long bytes = content.lastAppendTime() > timeMs ? content.endPosition() : 0;
    for (SealedSegment segment : content.sealed().reversed()) {
      if (segment.lastAppendTime() <= timeMs) {
        break;
      }
      bytes += segment.bytes();
    }
    return bytes;
  }

  /**
   * The tombstones that only a hold keeps, or the records that only a hold keeps within the minimum
   * lag. The latter is an upper bound, because compaction keeps the newest record of each key.
   */
  private static DueRecords heldFromCompaction(
      RetainedLog retained, LogState state, Cleanup held, RetentionTime time) throws IOException {
    OpenLog log = retained.openLog();
    Cleanup cleanup = log.settings().cleanup();
    CompactionHistory history = retained.compactions();
    var tombstones =
        new DueRecords(
            history.dueTombstones(time.wallMs(), cleanup.deleteRetentionMs())
                - history.dueTombstones(time.heldMs(), held.deleteRetentionMs()),
            0,
            0);
    if (held.minLagMs() == 0) {
      return tombstones;
    }
    StoreSettings lag = log.settings().withRetention(cleanup.minLagMs(), -1);
    StoreSettings heldLag = log.settings().withRetention(held.minLagMs(), -1);
    return tombstones.max(
        of(log, state, lag, time.released()).minus(of(log, state, heldLag, time)));
  }

  private static DueRecords of(
      OpenLog log, LogState state, StoreSettings settings, RetentionTime time) throws IOException {
    if (settings.retentionMs() < 0 && settings.retentionBytes() < 0) {
      return NONE;
    }
    long surplus =
        settings.retentionBytes() < 0 ? -1 : state.content().bytes() - settings.retentionBytes();
    long marked = log.markedOlderThan(settings.retentionMs(), time);
    DueRecords due = NONE;
    double share = 1;
    for (int i = 0; i < state.viewCount() && share == 1; i++) {
      LogState.View view = state.view(i);
      share =
          view.nextOffset() <= marked
              ? 1
              : dueShare(state, view, settings, surplus - due.bytes, time);
      long base = view.segment().baseOffset();
      long end = base + (long) Math.ceil(share * (double) (view.nextOffset() - base));
      long bytes = (long) (share * view.bytes());
      due =
          new DueRecords(
              Math.max(0, end - state.start()),
              due.bytes + bytes,
              due.localBytes + (view.segment() instanceof OffloadedSegment ? 0 : bytes));
    }
    return due;
  }

  /** From 0 to 1. Only a merged remote segment is deleted in parts. */
  private static double dueShare(
      LogState state,
      LogState.View view,
      StoreSettings settings,
      long surplusBytes,
      RetentionTime time)
      throws IOException {
    long limitMs = settings.retentionMs();
    if (!(view.segment() instanceof SealedSegment sealed)) {
      return time.hasExpired(state.content().lastAppendTime(), limitMs) ? 1 : 0;
    }
    if (surplusBytes >= view.bytes()
        || (limitMs >= 0 && time.hasExpired(sealed.lastAppendTime(), limitMs))) {
      return 1;
    }
    if (!(sealed instanceof OffloadedSegment remote)
        || !RemoteRetention.hasSections(remote, settings)) {
      return 0;
    }
    long firstMs = remote.firstAppendTime();
    double byTime =
        time.hasExpired(firstMs, limitMs)
            ? (double) (time.nowFor(firstMs) - limitMs - firstMs)
                / (double) (remote.lastAppendTime() - firstMs)
            : 0;
    return Math.clamp(Math.max(byTime, (double) surplusBytes / view.bytes()), 0, 1);
  }

  DueRecords plus(DueRecords other) {
    return new DueRecords(
        records + other.records, bytes + other.bytes, localBytes + other.localBytes);
  }

  private DueRecords minus(DueRecords other) {
    return new DueRecords(
        records - other.records, bytes - other.bytes, localBytes - other.localBytes);
  }

  DueRecords max(DueRecords other) {
    return other.records > records ? other : this;
  }
}
