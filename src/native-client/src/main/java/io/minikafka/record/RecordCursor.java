package io.minikafka.record;

import io.minikafka.record.Entry.Problem;
import java.nio.ByteBuffer;

/**
 * Iterates over the entries (records, batch headers and others) in a little-endian buffer without
 * allocating. The cursor starts before the first entry and verifies neither checksums nor offsets.
 * The caller may overwrite the current entry before advancing. Not thread-safe.
 */
public final class RecordCursor {
  /** The entry kinds that this version can read. */
  public enum EntryType {
    BATCH_HEADER,
    RECORD,
    GAP,
    /** A batch in Kafka's format. The broker converts it unless the client requests this kind. */
    KAFKA_BATCH
  }

  private final ByteBuffer buffer;
  private final int limit;
  private int position;
  private int end;

  public RecordCursor(ByteBuffer buffer, int from, int limit) {
    this.buffer = buffer;
    this.limit = limit;
    this.position = from;
    this.end = from;
  }

  /**
   * Advances to the next entry without validating it. Use this only for bytes that this process
   * built or has already validated.
   */
  public boolean nextTrusted() {
    position = end;
    if (position >= limit) {
      return false;
    }
    end += Entry.bytes(buffer, position);
    return true;
  }

  /** Advances to the next well-formed entry. If this returns false, {@link #problem} tells why. */
  public boolean next() {
    position = end;
    return Entry.problem(buffer, position, limit) == Problem.NONE && nextTrusted();
  }

  /** Returns the defect at {@link #position}: NONE at the limit, SHORT for a truncated entry. */
  public Problem problem() {
    return position >= limit ? Problem.NONE : Entry.problem(buffer, position, limit);
  }

  /** Makes the next advance return the current entry again. */
  public void unread() {
    end = position;
  }

  /** The index of the current entry, or the index at which iteration stopped. */
  public int position() {
    return position;
  }

  /** The index after the current entry. */
  public int end() {
    return end;
  }

  public long offset() {
    return Entry.offset(buffer, position);
  }

  /** The offset after the current entry. A batch header takes no offset. */
  public long nextOffset() {
    return offset() + Entry.span(buffer, position);
  }

  /**
   * The type of the current entry.
   *
   * @throws CorruptEntryException for an unknown kind, because skipping it could lose records
   */
  public EntryType type() {
    int kind = Entry.kind(Entry.kword(buffer, position));
    return switch (kind) {
      case Entry.PLAIN, Entry.KIND_ATTRIBUTED -> EntryType.RECORD;
      case Entry.KIND_MARKER -> EntryType.BATCH_HEADER;
      case Entry.KIND_GAP -> EntryType.GAP;
      case Entry.KIND_KAFKA_BATCH -> EntryType.KAFKA_BATCH;
      default -> throw new CorruptEntryException(offset(), "unknown entry kind " + kind);
    };
  }

  /**
   * Whether the current entry is a lost gap. A gap is a placeholder for removed offsets. It counts
   * as lost if a repair discarded the records as corrupt, but not if compaction removed them.
   */
  public boolean isLostGap() {
    return type() == EntryType.GAP
        && (Entry.flags(Entry.kword(buffer, position)) & Entry.FLAG_LOST) != 0;
  }
}
