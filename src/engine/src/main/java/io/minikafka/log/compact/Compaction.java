package io.minikafka.log.compact;

import io.minikafka.kafkabatch.KafkaRecords;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.log.file.CompactionFile;
import io.minikafka.log.file.CompactionHistory;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.segment.EntryCursor;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.BucketAccess;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.state.RetentionTime;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.TransactionIndex;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One compaction of one log. It runs in passes of three phases:
 *
 * <ol>
 *   <li>Map each key in the dirty (not yet compacted) records to its newest offset. This map, the
 *       key table, has a limited size, and mapping stops early if it fills up.
 *   <li>Clean all segments up to the last mapped offset: rewrite them without the superseded
 *       records.
 *   <li>Save the progress in the {@link CompactionHistory}. If the key table filled up, another
 *       pass follows.
 * </ol>
 *
 * <p>Call {@link #ifDue}, and then {@link #step} until it returns {@link #DONE}. A compaction may
 * be abandoned between steps, because each step leaves a valid log.
 *
 * <p>A compaction covers only sealed segments that are fsynced, below the last stable offset, and
 * older than {@code min.compaction.lag.ms}. Corrupt segments stay unchanged. Retention and
 * DeleteRecords may delete segments concurrently.
 *
 * <p>Steps run one at a time, under the lock of {@link LogCompactor}.
 */
final class Compaction {
  /** Returned by {@link #step} when the compaction has ended. */
  static final long DONE = -1;

  /** Returned by {@link #step} between two passes. The key table is empty at that point. */
  static final long PASS_DONE = -2;

  private final OpenLog log;
  private final CompactionBuffers buffers;
  private final Cleanup cleanup;
  private final KeyDigest digest = new KeyDigest();

  // State of the current pass.
  private CompactionHistory history;
  private List<SealedSegment> segments;
  private OffsetMap newest;
  private TransactionCleaning transactions;
  private int mapped;
  private long mappedTo;
  private boolean full;
  private Optional<CompactionFilter> filter = Optional.empty();
  private List<List<SealedSegment>> groups = List.of();
  private int cleaned;

  /** The base offset of the first segment that this pass failed to clean. */
  private long leftFrom;

  // State across all passes.
  /** Every segment from the log start to here was cleaned, so none holds aborted records. */
  private long cleanedTo;

  private long bytesBefore;
  private long bytesAfter;
  private long removedRecords;

  private Compaction(
      OpenLog log,
      CompactionHistory history,
      List<SealedSegment> segments,
      CompactionBuffers buffers) {
    this.log = log;
    this.buffers = buffers;
    this.cleanup = log.heldSettings().cleanup();
    this.history = history;
    this.segments = segments;
    this.transactions = new TransactionCleaning(log.transactions());
    this.newest = beginPass();
  }

  /** Returns a compaction if the dirty ratio, expired tombstones or the maximum lag require one. */
  static Optional<Compaction> ifDue(
      OpenLog log, CompactionHistory history, CompactionBuffers buffers) throws IOException {
    Cleanup cleanup = log.heldSettings().cleanup();
    if (!cleanup.compacts() || log.isClosed() || log.state().isOffline()) {
      return Optional.empty();
    }
    // Only the owner may replace remote segments, and a broker starts before it knows the owner.
    if (log.state().content().remoteCount() > 0
        && log.context().bucket().filter(BucketAccess::isOwned).isEmpty()) {
      return Optional.empty();
    }
    RetentionTime time = log.context().holds().time();
    List<SealedSegment> segments = cleanable(log, cleanup, time);
    long dirty = 0;
    long all = 0;
    for (SealedSegment segment : segments) {
      all += segment.bytes();
      dirty += segment.nextOffset() > history.cleanTo() ? segment.bytes() : 0;
    }
    boolean due =
        (dirty > 0 && dirty >= cleanup.minDirtyRatio() * all)
            || (all > 0 && history.hasDue(time.heldMs(), cleanup.deleteRetentionMs()))
            || exceedsMaxLag(segments, history, cleanup, time.wallMs());
    return due ? Optional.of(new Compaction(log, history, segments, buffers)) : Optional.empty();
  }

  /** Whether the oldest record that no compaction has seen is older than the maximum lag. */
  private static boolean exceedsMaxLag(
      List<SealedSegment> segments, CompactionHistory history, Cleanup cleanup, long nowMs)
      throws IOException {
    if (cleanup.maxLagMs() == Long.MAX_VALUE) {
      return false;
    }
    for (SealedSegment segment : segments) {
      if (segment.nextOffset() > history.cleanTo()) {
        return segment.firstAppendTime() <= nowMs - cleanup.maxLagMs();
      }
    }
    return false;
  }

  /** Returns the longest prefix of the sealed segments that is durable, stable and old enough. */
  private static List<SealedSegment> cleanable(OpenLog log, Cleanup cleanup, RetentionTime time)
      throws IOException {
    LogState now = log.state();
    List<SealedSegment> found = new ArrayList<>();
    long stable =
        Math.min(
            log.transactions().firstUnstableOffset(),
            log.transactions()
                .inDoubt(0)
                .map(TransactionIndex.InDoubt::firstOffset)
                .orElse(Long.MAX_VALUE));
    for (SealedSegment segment : now.content().sealed()) {
      boolean mayBe =
          segment.isForced()
              && segment.nextOffset() <= Math.min(now.durable(), stable)
              && (cleanup.minLagMs() == 0
                  || segment.nextOffset() <= log.markedOlderThan(cleanup.minLagMs(), time)
                  || !isYoung(segment, cleanup, time));
      if (!mayBe) {
        break;
      }
      found.add(segment);
    }
    return found;
  }

  private static boolean isYoung(SealedSegment segment, Cleanup cleanup, RetentionTime time)
      throws IOException {
    long last = segment.lastAppendTime();
    // A corrupt segment's age may be unknown. Treat it as old: it is never rewritten, and must not
    // delay later segments.
    return last != SealedSegment.TIME_NOT_KNOWN && last > time.nowFor(last) - cleanup.minLagMs();
  }

  void report(long nanos) {
    log.context().observer().onCompacted(log.id(), bytesBefore, bytesAfter, removedRecords, nanos);
  }

  /** Returns the history, including the completed passes. */
  CompactionHistory history() {
    return history;
  }

  private OffsetMap beginPass() {
    mapped = 0;
    mappedTo = cleanTo();
    full = false;
    leftFrom = Long.MAX_VALUE;
    filter = Optional.empty();
    return new OffsetMap(log.context().settings().compactionMemoryBytes().getAsLong());
  }

  private long cleanTo() {
    return history.cleanTo();
  }

  /**
   * Maps one segment, rewrites one group of segments, or ends the pass.
   *
   * @return bytes that were read and written, {@link #PASS_DONE} or {@link #DONE}
   */
  long step() throws IOException {
    if (log.isClosed() || log.state().isOffline() || !log.settings().cleanup().compacts()) {
      return DONE;
    }
    if (filter.isEmpty()) {
      if (mapped < segments.size() && !full) {
        return map(segments.get(mapped++));
      }
      beginCleaning();
    }
    if (cleaned < groups.size()) {
      return clean(groups.get(cleaned++), filter.get());
    }
    return endPass(filter.get());
  }

  // Phase 1: map keys to their newest offsets.

  private long map(SealedSegment segment) throws IOException {
    if (segment.nextOffset() <= cleanTo()) {
      return 0;
    }
    long mappedBefore = mappedTo;
    mappedTo = segment.nextOffset();
    if (isDamaged(segment)) {
      return 0;
    }
    try {
      List<DamageRange> damage = SegmentPass.run(buffers.in(), log, segment, this::mapBatch);
      if (!damage.isEmpty()) {
        log.damage().add(damage);
      }
    } catch (NoSuchFileException e) {
      if (wasOffloaded(segment)) {
        // The segment's keys were not mapped, so this pass must stop before the segment.
        mappedTo = mappedBefore;
        full = true;
      }
      // If the segment was not offloaded, retention has deleted it.
      return 0;
    }
    return segment.bytes();
  }

  /** Adds a batch's keys to the key table. Returns false if the table is full. */
  private boolean mapBatch(BatchMarker marker, int position, int bytes) throws IOException {
    long from = cleanTo();
    if (marker.baseOffset() + marker.span() <= from
        || TransactionFlags.isControl(marker.flags())
        || transactions.isAborted(marker)) {
      return true;
    }
    EntryCursor cursor = new EntryCursor(buffers.in(), position, position + bytes);
    while (!full && cursor.nextVerified()) {
      if (cursor.isKafkaBatch()) {
        try (KafkaRecords records = KafkaRecords.ofEntry(cursor.buffer(), cursor.index())) {
          while (!full && records.next()) {
            if (records.offset() >= from && digest.take(records)) {
              mapKey(records.offset());
            }
          }
        }
      } else if (cursor.isRecord()
          && cursor.offset() >= from
          && digest.take(new RecordView(cursor.buffer(), cursor.index()))) {
        mapKey(cursor.offset());
      }
    }
    return !full;
  }

  private void mapKey(long offset) {
    if (!newest.note(digest, offset)) {
      mappedTo = offset;
      full = true;
    }
  }

  // Phase 2: rewrite the segments.

  private void beginCleaning() {
    // Save the transaction state first. A control batch can be removed only once the saved state
    // includes it.
    log.transactions().save();
    long intactTo = Long.MAX_VALUE;
    for (SealedSegment segment : segments) {
      if (isDamaged(segment)) {
        intactTo = Math.min(intactTo, segment.baseOffset());
      }
    }
    groups = grouped();
    cleaned = 0;
    filter =
        Optional.of(
            new CompactionFilter(
                newest,
                history,
                log.obsolete(),
                log.state().start(),
                log.state().end(),
                mappedTo,
                intactTo,
                log.context().holds().time().heldMs(),
                cleanup.deleteRetentionMs()));
  }

  /** Groups adjacent segments that together fit into one segment. */
  private List<List<SealedSegment>> grouped() {
    List<List<SealedSegment>> all = new ArrayList<>();
    List<SealedSegment> group = new ArrayList<>();
    long bytes = 0;
    for (SealedSegment segment : segments) {
      if (segment.baseOffset() >= mappedTo) {
        break;
      }
      boolean damaged = isDamaged(segment);
      boolean fits =
          !group.isEmpty()
              && (segment.remote() == null) == (group.getFirst().remote() == null)
              && bytes + segment.bytes() <= log.settings().segmentBytes()
              && segment.nextOffset() - group.getFirst().baseOffset() <= Integer.MAX_VALUE;
      if (!group.isEmpty() && (damaged || !fits)) {
        all.add(group);
        group = new ArrayList<>();
        bytes = 0;
      }
      if (!damaged) {
        group.add(segment);
        bytes += segment.bytes();
      }
    }
    if (!group.isEmpty()) {
      all.add(group);
    }
    return all;
  }

  private boolean isDamaged(SealedSegment segment) {
    return !log.state().damage().in(segment.baseOffset()).isEmpty();
  }

  /**
   * Whether the segment has moved to the bucket: its file has left the log, but its records have
   * not.
   */
  private boolean wasOffloaded(SealedSegment segment) {
    LogState now = log.state();
    return segment.nextOffset() > now.start() && !now.holds(segment.file());
  }

  private long clean(List<SealedSegment> group, CompactionFilter keeping) throws IOException {
    // Retention deletes the oldest first, so the remaining segments are adjacent.
    List<SealedSegment> left =
        group.stream().filter(log.state().content().sealed()::contains).toList();
    if (group.stream().anyMatch(this::wasOffloaded)) {
      leave(group, keeping);
      return 0;
    }
    if (left.isEmpty()) {
      return 0;
    }
    long before = left.stream().mapToLong(SealedSegment::bytes).sum();
    SegmentReplacement replacement = new SegmentReplacement(log, left);
    try {
      return switch (new GroupCleaning(
              log, buffers, keeping, transactions, left, replacement.swap())
          .run()) {
        case GroupCleaning.Result.Unchanged unchanged -> {
          bytesBefore += before;
          bytesAfter += before;
          onCleaned(left);
          yield before;
        }
        case GroupCleaning.Result.Damaged damaged -> {
          log.damage().add(damaged.ranges());
          leave(left, keeping);
          yield before;
        }
        case GroupCleaning.Result.Written written -> {
          if (replacement.putInPlace(written)) {
            bytesBefore += before;
            bytesAfter += written.bytes();
            removedRecords += written.removedRecords();
            onCleaned(left);
          } else {
            leave(left, keeping);
          }
          yield before + written.bytes();
        }
      };
    } catch (NoSuchFileException e) {
      // Retention has deleted a segment. The rest of the group waits for the next compaction.
      leave(left, keeping);
      return 0;
    }
  }

  private void onCleaned(List<SealedSegment> group) {
    if (group.getFirst().baseOffset() <= Math.max(cleanedTo, log.state().start())) {
      cleanedTo = group.getLast().nextOffset();
    }
  }

  /**
   * Skips a group of segments. They may still hold superseded records, so nothing from there on
   * counts as compacted.
   */
  private void leave(List<SealedSegment> group, CompactionFilter keeping) {
    long from = group.getFirst().baseOffset();
    leftFrom = Math.min(leftFrom, from);
    keeping.leftFrom(from);
  }

  // Phase 3: save the history.

  private long endPass(CompactionFilter keeping) throws IOException {
    log.transactions().pruneBelow(cleanedTo);
    // A clock that was set back must not let tombstones look older than the last append.
    long nowMs =
        Math.max(log.context().wallClock().millis(), log.state().content().lastAppendTime());
    long seenTo = Math.min(mappedTo, leftFrom);
    history = history.after(seenTo, nowMs, cleanup.deleteRetentionMs(), keeping.tombstones());
    log.forcing(() -> CompactionFile.save(log.disk(), log.directory(), history));
    if (!full || seenTo < mappedTo) {
      return DONE;
    }
    segments = cleanable(log, cleanup, log.context().holds().time());
    transactions = new TransactionCleaning(log.transactions());
    newest = beginPass();
    return PASS_DONE;
  }
}
