package io.minikafka.broker.fetch;

import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Crc32c;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import java.nio.ByteBuffer;

/**
 * Verifies the checksums and offsets of fetched log entries, for clients that cannot do so
 * themselves. An entry is a batch header, a native record, a whole Kafka batch or a gap (offsets
 * without records). Not thread-safe.
 */
public final class EntryVerifier {
  private final Crc32c checksum = new Crc32c();
  private final ByteBuffer bytes;
  private final int limit;
  private final long partitionHash;
  private final long fromOffset;

  /** The expected offset of the next entry; -1 before the first. */
  private long nextOffset = -1;

  /**
   * Whether the next entry may skip offsets. That is allowed inside a compacted batch, and before a
   * readable batch header has been seen.
   */
  private boolean maySkip = true;

  public EntryVerifier(ByteBuffer bytes, long partitionHash, long fromOffset) {
    this.bytes = bytes;
    this.limit = bytes.limit();
    this.partitionHash = partitionHash;
    this.fromOffset = fromOffset;
  }

  /**
   * Advances the cursor; false at the end.
   *
   * @throws CorruptEntryException with the cursor on the corrupt entry
   */
  public boolean next(RecordCursor cursor) {
    boolean found = cursor.next();
    if (!found && cursor.problem() == Entry.Problem.NONE) {
      return false;
    }
    String problem = found ? problem(cursor.position()) : cursor.problem().text();
    if (!problem.isEmpty()) {
      throw new CorruptEntryException(Math.max(nextOffset, fromOffset), problem);
    }
    return true;
  }

  /**
   * Verifies the common case: an intact batch header without flags, followed by an intact Kafka
   * batch, both at the expected offset. On success, advances the expected offset. Otherwise returns
   * false and changes nothing, and the caller checks the rest with {@link #verifiedEnd}.
   */
  public boolean acceptPlainKafkaBatch(int at) {
    int entry = at + BatchMarker.BYTES;
    long offset = Math.max(nextOffset, fromOffset);
    boolean accepted =
        Entry.problem(bytes, entry, limit) == Entry.Problem.NONE
            && Entry.kword(bytes, at) == Entry.kwordOf(Entry.KIND_MARKER, 0)
            && KafkaBatch.isEntry(bytes, entry)
            && Entry.offset(bytes, at) == offset
            && Entry.offset(bytes, entry) == offset
            && bytes.getLong(at + BatchMarker.BASE_OFFSET) == offset
            && bytes.getLong(at + BatchMarker.PARTITION_HASH) == partitionHash
            && BatchMarker.check(bytes, at, limit) == BatchMarker.Check.GOOD
            && Entry.checksumHolds(bytes, entry, checksum);
    if (accepted) {
      nextOffset = offset + Entry.span(bytes, entry);
      maySkip = false;
    }
    return accepted;
  }

  /**
   * Verifies the entries from buffer index {@code start}, and returns the index at which the
   * servable entries end.
   *
   * @throws CorruptEntryException if no requested record comes before a corrupt entry
   */
  public int verifiedEnd(int start) {
    RecordCursor cursor = new RecordCursor(bytes, start, limit);
    boolean hasRecords = nextOffset > fromOffset;
    long expected = Math.max(nextOffset, fromOffset);
    long batchEnd = -1;
    int end = start;
    try {
      while (next(cursor)) {
        RecordCursor.EntryType type = cursor.type();
        // An entry's checksum does not cover its offset, so a jump in offsets may be corruption.
        // Serve such an entry only once the next entry, or the batch header's hash of all its
        // entries, confirms the jump. The log has already confirmed the first record's offset.
        boolean confirmed = !hasRecords || cursor.offset() <= expected || cursor.end() == batchEnd;
        end = confirmed ? cursor.end() : cursor.position();
        expected = nextOffset;
        if (type == RecordCursor.EntryType.BATCH_HEADER) {
          batchEnd =
              (long) cursor.end() + bytes.getInt(cursor.position() + BatchMarker.ENTRIES_BYTES);
        } else if (type != RecordCursor.EntryType.GAP) {
          hasRecords |= nextOffset > fromOffset;
        }
      }
    } catch (CorruptEntryException e) {
      if (!hasRecords) {
        throw e;
      }
    }
    return end;
  }

  /**
   * Describes the entry's corruption. For a valid entry, advances the expected offset and returns
   * an empty string.
   */
  private String problem(int at) {
    long offset = Entry.offset(bytes, at);
    int span = Entry.span(bytes, at);
    if (offset < 0 || offset + span < 0) {
      return "invalid offset " + offset;
    }
    if (nextOffset >= 0 && (maySkip ? offset < nextOffset : offset != nextOffset)) {
      return "unexpected entry offset " + offset;
    }
    // Skip the checksum of a record before the requested offset, so that corruption there cannot
    // block later records.
    if (offset + span <= fromOffset && span > 0) {
      nextOffset = offset + span;
      return "";
    }
    if (!Entry.checksumHolds(bytes, at, checksum)) {
      return "checksum mismatch";
    }
    if (span == 0) {
      String ofMarker = headerProblem(at);
      if (!ofMarker.isEmpty()) {
        return ofMarker;
      }
    }
    nextOffset = offset + span;
    return "";
  }

  private String headerProblem(int at) {
    switch (BatchMarker.check(bytes, at, limit)) {
      case BAD -> {
        return "batch header has an invalid magic number";
      }
      case UNKNOWN_VERSION -> maySkip = true;
      case GOOD -> {
        BatchMarker marker = BatchMarker.read(bytes, at);
        if (marker.partitionHash() != partitionHash) {
          return "the batch belongs to another partition";
        }
        if (marker.baseOffset() != marker.offset()) {
          return "unexpected batch base offset " + marker.baseOffset();
        }
        if (!EntriesHash.holesHold(bytes, at, limit)) {
          return "batch offsets do not match the batch hash";
        }
        maySkip = marker.isCompacted();
      }
    }
    return "";
  }
}
