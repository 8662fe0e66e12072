package io.minikafka.record;

import io.minikafka.record.Entry.Problem;
import io.minikafka.record.RecordCursor.EntryType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records from the entries of a fetch response. The reader skips batch headers and gaps
 * (placeholders for removed offsets), and stops at a truncated last entry. Not thread-safe.
 *
 * <p>The reader verifies each entry's structure and checksum, and that its offset follows the
 * previous entry. A failed check throws {@link CorruptEntryException}. A compacted batch has holes
 * (missing offsets), so its offsets can be verified only against the {@link EntriesHash} in its
 * header. The reader checks that hash only if the whole batch is present; a fetch may begin or end
 * inside a batch.
 *
 * <p>An unsupported entry kind also counts as corrupt, because skipping it could silently lose
 * records. Such entries should not arrive, since a fetch request lists the kinds that the client
 * reads.
 */
public final class RecordReader {
  /** A listener for lost offsets. An offset is lost if a repair discarded its corrupt record. */
  public interface LostOffsets {
    /** Ignores lost offsets. */
    LostOffsets IGNORED = (from, to) -> {};

    /** Called when the reader skips the lost offsets {@code from} to {@code to - 1}. */
    void passed(long from, long to);
  }

  private final Crc32c checksum = new Crc32c();
  private final ByteBuffer in;
  private final int limit;
  private final long fromOffset;
  private final LostOffsets lost;
  private final RecordCursor cursor;
  private long nextOffset = -1;

  /** True from a compacted batch's header until the next header or gap. Holes are allowed there. */
  private boolean insideCompacted;

  /** The offset after the current batch, or {@code Long.MAX_VALUE} if unknown. */
  private long batchEnd;

  /**
   * The first missing offset of the current batch, or -1. An apparent hole may really be a corrupt
   * offset field, so a later offset mismatch is reported at this offset.
   */
  private long skippedAt = -1;

  private int markerAt = -1;

  /**
   * Creates a reader for entries that do not begin inside a compacted batch.
   *
   * @param entries a little-endian buffer, whose remaining bytes are read but not consumed or
   *     modified
   * @param fromOffset the lowest offset to return; earlier records are skipped
   */
  public RecordReader(ByteBuffer entries, long fromOffset) {
    this(entries, fromOffset, false);
  }

  /**
   * @param insideCompacted whether the entries before the first batch header may belong to a
   *     compacted batch, and so have holes
   */
  public RecordReader(ByteBuffer entries, long fromOffset, boolean insideCompacted) {
    this(entries, fromOffset, insideCompacted ? Long.MAX_VALUE : fromOffset, LostOffsets.IGNORED);
  }

  /**
   * @param batchEnd the offset after the first batch, if {@code entries} begins in the middle of
   *     that batch; {@code Long.MAX_VALUE} if unknown. Without the batch's header, compaction
   *     cannot be ruled out, so the reader allows holes up to this offset
   * @param lost the listener that {@link #next} calls, never for offsets below {@code fromOffset}
   */
  public RecordReader(ByteBuffer entries, long fromOffset, long batchEnd, LostOffsets lost) {
    this.in = entries;
    this.insideCompacted = fromOffset < batchEnd;
    this.batchEnd = insideCompacted ? batchEnd : Long.MAX_VALUE;
    this.cursor = new RecordCursor(entries, entries.position(), entries.limit());
    this.limit = entries.limit();
    this.fromOffset = fromOffset;
    this.lost = lost;
  }

  /**
   * Returns the next record, or null at the end.
   *
   * @throws CorruptEntryException if an entry is corrupt or has an unsupported kind
   */
  public @Nullable RecordView next() {
    while (cursor.next()) {
      try {
        if (accept(cursor.position()) == EntryType.RECORD && cursor.offset() >= fromOffset) {
          return new RecordView(in, cursor.position());
        }
      } catch (CorruptEntryException e) {
        // Another call must fail again instead of skipping the entry.
        cursor.unread();
        throw e;
      }
    }
    Problem problem = cursor.problem();
    if (problem != Problem.NONE && problem != Problem.SHORT) {
      throw new CorruptEntryException(nextOffset(), problem.text());
    }
    return null;
  }

  /** Verifies the current entry and moves the expected offset past it. */
  private EntryType accept(int at) {
    if (!Entry.checksumHolds(in, at, checksum)) {
      throw new CorruptEntryException(nextOffset(), "checksum mismatch");
    }
    long offset = cursor.offset();
    long end = cursor.nextOffset();
    if (offset < 0 || end < 0) {
      throw new CorruptEntryException(nextOffset(), "invalid offset " + offset);
    }
    EntryType type = cursor.type();
    if (type == EntryType.KAFKA_BATCH) {
      throw new CorruptEntryException(offset, "unknown entry kind " + Entry.KIND_KAFKA_BATCH);
    }
    // The first entry need not start at fromOffset. A batch header or an entry with several offsets
    // may start earlier. After compaction, the first entry may start later.
    if ((nextOffset >= 0 && !follows(offset, type == EntryType.RECORD))
        || (type == EntryType.RECORD && end > batchEnd)
        || (type == EntryType.BATCH_HEADER && offset != in.getLong(at + BatchMarker.BASE_OFFSET))) {
      throw new CorruptEntryException(
          skippedAt >= 0 ? skippedAt : nextOffset(), "found an entry with offset " + offset);
    }
    if (type == EntryType.BATCH_HEADER) {
      markerAt = at;
      batchEnd = offset + in.getInt(at + BatchMarker.SPAN);
      skippedAt = -1;
      insideCompacted = BatchMarker.isCompacted(in, at);
      if (!EntriesHash.holesHold(in, at, limit)) {
        throw new CorruptEntryException(
            Math.max(offset, fromOffset), "the offsets of its batch are corrupt");
      }
    } else if (type == EntryType.GAP) {
      insideCompacted = false;
      batchEnd = Long.MAX_VALUE;
    } else if (skippedAt < 0 && offset > nextOffset()) {
      skippedAt = nextOffset();
    }
    nextOffset = end;
    if (type == EntryType.GAP && cursor.isLostGap() && end > fromOffset) {
      lost.passed(Math.max(offset, fromOffset), end);
    }
    return type;
  }

  /** Returns the offset after the last entry read, but at least {@code fromOffset}. */
  public long nextOffset() {
    return Math.max(nextOffset, fromOffset);
  }

  /** Returns the number of unread bytes. It stays above 0 if the last entry is truncated. */
  public int remaining() {
    return limit - cursor.end();
  }

  /** Returns whether compaction may have left a hole after the last entry read. */
  public boolean insideCompacted() {
    return insideCompacted;
  }

  /** Returns the buffer index of the last batch header read, or -1. */
  public int markerAt() {
    return markerAt;
  }

  private boolean follows(long offset, boolean isOfBatch) {
    boolean maySkip = insideCompacted && (isOfBatch || batchEnd == Long.MAX_VALUE);
    return offset == nextOffset
        || (maySkip && offset > nextOffset)
        || (insideCompacted && offset == batchEnd);
  }
}
