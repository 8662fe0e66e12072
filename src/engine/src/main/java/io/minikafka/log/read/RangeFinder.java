package io.minikafka.log.read;

import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.segment.BadEntryException;
import io.minikafka.log.segment.EntryCursor;
import io.minikafka.log.segment.LogSegment;
import io.minikafka.log.segment.OffsetIndex;
import io.minikafka.log.state.LogState;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.util.Optional;

/**
 * Translates a fetch's offset and size limit into a byte range of one segment. It parses only
 * headers, so the range can be sent straight from the file. {@link LogReader} has already chosen
 * the segment by its base offset.
 *
 * <p>A segment is a sequence of entries. An entry is a batch header ("marker" in the code), a
 * native record, a whole Kafka batch, or a gap, which stands for offsets without records.
 *
 * <ol>
 *   <li>Choose where to start. The active segment remembers where its newest batches begin, so a
 *       caught-up consumer needs no search. Otherwise, binary-search the {@link OffsetIndex} for
 *       the last (offset, position) pair at or below the fetch's offset. If a known corrupt range
 *       lies between that start and the offset, start after the range instead.
 *   <li>Scan to the entry that holds the offset, or to the next entry if compaction removed it. The
 *       range starts there, and includes the batch header if that directly precedes the entry.
 *   <li>End the range at the last entry boundary within both the size limit and the offset {@link
 *       Limit}, such as the high watermark. Unless that position is already known, find it by a
 *       second index search and scan.
 * </ol>
 *
 * <p>Each scan is short, because it stops at about the next index pair. Not thread-safe.
 */
final class RangeFinder {
  private static final int NOWHERE = -1;

  private final long baseOffset;
  private final long endOffset;
  private final LogSegment segment;
  private final OffsetIndex index;
  private final DamageRanges damage;
  private final EntryCursor cursor;

  // These describe the last batch header that seekTo passed.
  private long markerOffset;
  private boolean isCompacted;

  /**
   * @param published the part of the segment that readers may see
   * @param file the segment's file, which the caller keeps open
   */
  RangeFinder(LogState.View published, DamageRanges damage, DiskFile file) throws IOException {
    this.segment = published.segment();
    this.baseOffset = segment.baseOffset();
    this.endOffset = published.nextOffset();
    this.index = segment.indexes().offsets();
    this.damage = damage;
    this.cursor = new EntryCursor(file, published.bytes(), EntryCursor.CHUNK_BYTES);
  }

  /**
   * A byte range of the segment.
   *
   * @param nextOffset the offset after the range's last entry
   * @param first whether the offset of the first entry can be trusted
   */
  record Range(int position, int bytes, long nextOffset, First first) {}

  /**
   * Tells the caller whether to verify a range's first batch. An entry's checksum excludes its
   * offset, so only a check of the whole batch detects a corrupt offset.
   */
  enum First {
    /** The range starts at or before the requested offset. */
    AS_ASKED,

    /** Like {@link #AS_ASKED}, but the range starts with the header of a compacted batch. */
    COMPACTED,

    /**
     * The range starts after the requested offset, or with an invalid gap. The cause is either
     * compaction or corruption.
     */
    UNSURE
  }

  /**
   * The point that a range must not pass, such as the high watermark or the segment's end.
   *
   * @param offset the first excluded offset, which is a batch boundary
   * @param position the file position of that offset, or −1 if unknown
   * @param isBarrier whether the segment continues with bytes that must not be read, because they
   *     are corrupt or belong to another object in the bucket
   */
  record Limit(long offset, int position, boolean isBarrier) {}

  /**
   * Returns the range for a fetch. The range is empty if the first entry exceeds {@code maxBytes}
   * or extends past {@code limit}. The range is also empty if the limit is a barrier ({@link
   * Limit#isBarrier}) and compaction left no entry between {@code offset} and the limit. In that
   * case, the range's next offset is the limit's offset.
   *
   * @param offset an offset in this segment, outside any known corruption
   * @param atLeastOne whether to return the first entry even if it exceeds {@code maxBytes}
   * @throws BadEntryException if the index and the segment disagree
   */
  Range find(long offset, int maxBytes, boolean atLeastOne, Limit limit) throws IOException {
    int start = seekTo(offset, limit.isBarrier ? limit.position : NOWHERE);
    if (start == NOWHERE) {
      return new Range(limit.position, 0, limit.offset, First.AS_ASKED);
    }
    int firstEnd = cursor.endPosition();
    boolean fits = firstEnd - start <= maxBytes;
    // Even the first entry may extend past the limit if it is a gap. Compaction writes gaps up to
    // the durable offset, which may be above the limit.
    boolean isBelow = cursor.nextOffset() <= limit.offset;
    if (!isBelow || !(fits || atLeastOne)) {
      return new Range(start, 0, offset, first(start, offset));
    }
    long firstNext = cursor.nextOffset();
    First first = first(start, offset);
    if (!fits) {
      return new Range(start, firstEnd - start, firstNext, first);
    }
    long target = (long) start + maxBytes;
    if (limit.position >= 0 && limit.position <= target) {
      return new Range(start, limit.position - start, limit.offset, first);
    }
    return upTo(start, firstEnd, firstNext, target, limit.offset, first);
  }

  /** The cursor must be on the range's first entry that is not a batch header. */
  private First first(int start, long offset) {
    boolean hasMarker = start < cursor.position();
    boolean startsAfterOffset = (hasMarker ? markerOffset : cursor.offset()) > offset;
    if (startsAfterOffset || (cursor.isGap() && !cursor.checkGap())) {
      return First.UNSURE;
    }
    return hasMarker && isCompacted ? First.COMPACTED : First.AS_ASKED;
  }

  /**
   * Moves the cursor to the first entry, other than a batch header, that holds {@code offset} or a
   * later offset.
   *
   * @return the position of the batch header directly before that entry, if any; otherwise the
   *     entry's position
   */
  int seekTo(long offset) throws IOException {
    return seekTo(offset, NOWHERE);
  }

  /**
   * Like {@link #seekTo(long)}, but returns {@link #NOWHERE} on reaching the position {@code stop}.
   */
  private int seekTo(long offset, int stop) throws IOException {
    int position = segment.positionOfNewest(offset);
    long expected = offset;
    // If one of the newest batches starts at the offset, only its header precedes the entry.
    int toWalk = BatchMarker.BYTES;
    if (position < 0) {
      int floor = index.floorByOffset(offset);
      position = index.positionOrZero(floor);
      expected = floor < 0 ? baseOffset : index.offset(floor);
      toWalk = bytesToNextPair(floor);
    }
    Optional<DamageRange> before = damage.lastBefore(offset, baseOffset);
    if (before.isPresent() && before.get().toPosition() > position) {
      expected = before.get().to();
      position = before.get().toPosition();
    }
    cursor.seek(position, toWalk);
    int markerPosition = -1;
    boolean exact = true;
    while (cursor.position() != stop && cursor.read()) {
      check(expected, exact);
      exact = false;
      expected = cursor.nextOffset();
      if (cursor.isMarker()) {
        markerPosition = cursor.position();
        markerOffset = cursor.offset();
        isCompacted = cursor.isOfCompacted();
      } else if (expected > offset) {
        return markerPosition >= 0 ? markerPosition : cursor.position();
      } else {
        markerPosition = -1;
      }
      cursor.advance();
    }
    if (cursor.position() == stop) {
      return NOWHERE;
    }
    throw new BadEntryException(
        cursor.position(), "the segment ends before offset %d is reached".formatted(offset));
  }

  EntryCursor cursor() {
    return cursor;
  }

  /**
   * Finds the range's end, at or before the position {@code target}. The cursor must be on the
   * range's first entry, which must not extend past {@code target}.
   */
  private Range upTo(
      int start, int firstEnd, long firstNext, long target, long limitOffset, First first)
      throws IOException {
    int end = firstEnd;
    long next = firstNext;
    int jump = Math.min(index.floorByPosition(target), index.floorByOffset(limitOffset - 1));
    if (jump >= 0 && index.position(jump) >= firstEnd) {
      cursor.seek(index.position(jump), bytesToNextPair(jump));
      if (!cursor.read()) {
        throw new BadEntryException(cursor.position(), "the index points at the end");
      }
      check(index.offset(jump), true);
      end = cursor.position();
      next = cursor.offset();
    } else {
      cursor.advance();
    }
    long expected = next;
    while (cursor.read()) {
      check(expected, false);
      boolean isBelow = cursor.offset() < limitOffset && cursor.nextOffset() <= limitOffset;
      if (!isBelow || cursor.endPosition() > target) {
        break;
      }
      expected = cursor.nextOffset();
      if (!cursor.isMarker()) {
        end = cursor.endPosition();
        next = expected;
      }
      cursor.advance();
    }
    return new Range(start, end - start, next, first);
  }

  /**
   * Checks the offset at the cursor. Compaction removes records, so an offset may be higher than
   * expected, but never lower.
   */
  private void check(long expected, boolean exact) throws BadEntryException {
    if (exact ? cursor.offset() != expected : cursor.offset() < expected) {
      throw new BadEntryException(
          cursor.position(), "found offset %d, expected %d".formatted(cursor.offset(), expected));
    }
    // Reject an entry beyond the segment's end offset. It would seem not yet visible, and a
    // consumer would wait for it forever.
    if (cursor.nextOffset() > endOffset && !cursor.isGap()) {
      throw new BadEntryException(
          cursor.position(),
          "offset %d in a segment that ends at %d".formatted(cursor.offset(), endOffset));
    }
  }

  /**
   * Returns the distance from an index pair to the next, which tells the cursor how much to read.
   */
  private int bytesToNextPair(int ordinal) {
    if (ordinal + 1 >= index.count()) {
      return EntryCursor.CHUNK_BYTES;
    }
    return index.position(ordinal + 1) - index.positionOrZero(ordinal);
  }
}
