package io.minikafka.record;

import io.minikafka.record.Entry.Problem;
import io.minikafka.record.RecordCursor.EntryType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Walks the entries blob of a fetch and gives its records: markers and gaps are passed over, an
 * entry cut off at the end ends the walk. One thread.
 *
 * <p>An entry of a kind that may hold records this reader cannot give is refused like a corrupt
 * one: passing over it would lose records without a word. A client says in its fetch which kinds it
 * reads, so none of them should come.
 *
 * <p>Checks what the wire can break: shapes, checksums of records and markers, and that every entry
 * starts where the one before ended ({@link CorruptEntryException} otherwise). A marker's hash over
 * its entries is checked where nothing else tells whether offsets are right: in a compacted batch,
 * if it came whole. A fetch may begin or end inside one.
 */
public final class RecordReader {
  /** Is told of offsets that a repair gave up, when the walk passes over them. */
  public interface LostOffsets {
    /** Tells nobody. */
    LostOffsets IGNORED = (from, to) -> {};

    /**
     * @param to the offset behind the last
     */
    void passed(long from, long to);
  }

  private final Crc32c checksum = new Crc32c();
  private final ByteBuffer in;
  private final int limit;
  private final long fromOffset;
  private final LostOffsets lost;
  private final RecordCursor cursor;
  private long nextOffset = -1;

  /** Behind a marker whose batch was compacted, up to the next one or a gap: offsets may skip. */
  private boolean insideCompacted;

  /** Behind the offsets of the batch whose entries are walked; the largest if it is not known. */
  private long batchEnd;

  /** Where offsets of that batch skipped first, −1 if they did not: from there on none is sure. */
  private long skippedAt = -1;

  private int markerAt = -1;

  /**
   * @param entries little-endian; its remaining bytes are walked, it is not changed
   * @param fromOffset records below it are passed over (the first entry may begin before it)
   */
  public RecordReader(ByteBuffer entries, long fromOffset) {
    this(entries, fromOffset, false);
  }

  /**
   * @param insideCompacted whether the entries before the first marker may belong to a batch that
   *     was compacted, so that their offsets may skip
   */
  public RecordReader(ByteBuffer entries, long fromOffset, boolean insideCompacted) {
    this(entries, fromOffset, insideCompacted ? Long.MAX_VALUE : fromOffset, LostOffsets.IGNORED);
  }

  /**
   * @param batchEnd up to there the entries before the first marker may be of a batch that was
   *     compacted, so that their offsets may skip; {@code Long.MAX_VALUE} if it is not known
   * @param lost told inside of {@link #next}, of no offset below {@code fromOffset}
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
   * The next record, or null at the end.
   *
   * @throws CorruptEntryException if the bytes are not what the format says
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
    // The first entry may lie before fromOffset (a batch, a span) or behind it (compaction).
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

  /** The offset behind the last entry that was walked over; {@code fromOffset} before the first. */
  public long nextOffset() {
    return Math.max(nextOffset, fromOffset);
  }

  /** Bytes that no whole entry has taken; not 0 after the last if that was cut off. */
  public int remaining() {
    return limit - cursor.end();
  }

  /** Whether what follows the last entry walked over may begin at a larger offset. */
  public boolean insideCompacted() {
    return insideCompacted;
  }

  /** Index of the last marker that was walked over; −1 before the first. */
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
