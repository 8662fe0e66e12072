package io.minikafka.record;

import java.nio.ByteBuffer;

/**
 * The batch header: the 96 bytes before a batch's records. Like a record, it is stored as an {@link
 * Entry}, but it has kind 0 and occupies no offset. It is unrelated to Kafka's transaction markers.
 *
 * <pre>{@code
 *  0 u64 offset         copy of baseOffset for scans, outside the checksum
 *  8 u32 length         80
 * 12 u32 crc32c         covers bytes 16..95
 * 16 i64 maxTimestamp   largest record timestamp in the batch
 * 24 i32 kword          kind 0 and flags
 * 28 u32 magic          "MKB1"
 * 32 u16 version        1
 * 34 i16 producerEpoch  -1 if none
 * 36 i32 baseSequence   -1 if none
 * 40 i64 producerId     -1 if none
 * 48 u32 bytes          total size of the entries
 * 52 u32 span           number of offsets that the batch occupies
 * 56 u32 entriesHash    see EntriesHash
 * 60 u32 logEpoch       rises at each startup and truncation; below 2^31
 * 64 u64 baseOffset
 * 72 i64 appendTime     broker time in milliseconds
 * 80 u64 durableOffset  all lower offsets were durable when this batch was written
 * 88 u64 partitionHash  see PartitionHash
 * }</pre>
 *
 * <p>The producer sets bytes 8 to 59, including a valid checksum, and leaves the rest zero. The
 * broker sets the rest and recomputes the checksum in {@link #stamp}.
 */
public record BatchMarker(
    long offset,
    long maxTimestamp,
    int flags,
    short producerEpoch,
    int baseSequence,
    long producerId,
    int bytes,
    int span,
    int entriesHash,
    int logEpoch,
    long baseOffset,
    long appendTime,
    long durableOffset,
    long partitionHash) {
  public static final int BYTES = 96;
  public static final int PAYLOAD_BYTES = BYTES - Entry.HEADER_BYTES;

  /** "MKB1" read as a little-endian word. */
  public static final int MAGIC = 'M' | 'K' << 8 | 'B' << 16 | '1' << 24;

  public static final int VERSION = 1;

  /** Flag: compaction removed entries, so the batch's offsets may not be consecutive. */
  public static final int FLAG_COMPACTED = 1;

  /** Flag: {@code entriesHash} also covers which offsets are missing from the batch. */
  public static final int FLAG_HOLES_BOUND = 1 << 3;

  /**
   * Flag: the batch already had missing offsets when it was appended, as in an import. Recovery
   * normally assumes that a compacted batch was fsynced, because the broker compacts only fsynced
   * batches. This flag turns that assumption off.
   */
  public static final int FLAG_IMPORTED = 1 << 5;

  public static final int MAX_TIMESTAMP = 16;
  public static final int MAGIC_AT = 28;
  public static final int VERSION_AT = 32;
  public static final int PRODUCER_EPOCH = 34;
  public static final int BASE_SEQUENCE = 36;
  public static final int PRODUCER_ID = 40;
  public static final int ENTRIES_BYTES = 48;
  public static final int SPAN = 52;
  public static final int ENTRIES_HASH = 56;
  public static final int LOG_EPOCH = 60;
  public static final int BASE_OFFSET = 64;
  public static final int APPEND_TIME = 72;
  public static final int DURABLE_OFFSET = 80;
  public static final int PARTITION_HASH = 88;

  /** Returns whether the entry's kind is that of a batch header. Needs 28 bytes from {@code at}. */
  public static boolean isMarker(ByteBuffer in, int at) {
    return Entry.kind(Entry.kword(in, at)) == Entry.KIND_MARKER;
  }

  /**
   * Returns whether the batch header has {@link #FLAG_COMPACTED}. Needs 28 bytes from {@code at}.
   */
  public static boolean isCompacted(ByteBuffer in, int at) {
    return isCompacted(Entry.flags(Entry.kword(in, at)));
  }

  private static boolean isCompacted(int flags) {
    return (flags & FLAG_COMPACTED) != 0;
  }

  /** Returns whether this batch has {@link #FLAG_COMPACTED}. */
  public boolean isCompacted() {
    return isCompacted(flags);
  }

  /**
   * Checks that the 96 bytes from {@code at} are a batch header with a valid checksum and a
   * supported version.
   */
  public static Check check(ByteBuffer in, int at, int limit) {
    if (limit - at < BYTES
        || Entry.payloadBytes(in, at) != PAYLOAD_BYTES
        || !isMarker(in, at)
        || in.getInt(at + MAGIC_AT) != MAGIC
        || !Entry.checksumHolds(in, at)) {
      return Check.BAD;
    }
    return (in.getShort(at + VERSION_AT) & 0xffff) == VERSION ? Check.GOOD : Check.UNKNOWN_VERSION;
  }

  /** Reads all fields. Call {@link #check} first. */
  public static BatchMarker read(ByteBuffer in, int at) {
    return new BatchMarker(
        Entry.offset(in, at),
        in.getLong(at + MAX_TIMESTAMP),
        Entry.flags(Entry.kword(in, at)),
        in.getShort(at + PRODUCER_EPOCH),
        in.getInt(at + BASE_SEQUENCE),
        in.getLong(at + PRODUCER_ID),
        in.getInt(at + ENTRIES_BYTES),
        in.getInt(at + SPAN),
        in.getInt(at + ENTRIES_HASH),
        in.getInt(at + LOG_EPOCH),
        in.getLong(at + BASE_OFFSET),
        in.getLong(at + APPEND_TIME),
        in.getLong(at + DURABLE_OFFSET),
        in.getLong(at + PARTITION_HASH));
  }

  /** Writes all fields and the checksum. */
  public void write(ByteBuffer out, int at) {
    out.putLong(at + Entry.OFFSET, offset);
    out.putInt(at + Entry.LENGTH, PAYLOAD_BYTES);
    out.putLong(at + MAX_TIMESTAMP, maxTimestamp);
    out.putInt(at + Entry.KWORD, Entry.kwordOf(Entry.KIND_MARKER, flags));
    out.putInt(at + MAGIC_AT, MAGIC);
    out.putShort(at + VERSION_AT, (short) VERSION);
    out.putShort(at + PRODUCER_EPOCH, producerEpoch);
    out.putInt(at + BASE_SEQUENCE, baseSequence);
    out.putLong(at + PRODUCER_ID, producerId);
    out.putInt(at + ENTRIES_BYTES, bytes);
    out.putInt(at + SPAN, span);
    out.putInt(at + ENTRIES_HASH, entriesHash);
    out.putInt(at + LOG_EPOCH, logEpoch);
    out.putLong(at + BASE_OFFSET, baseOffset);
    out.putLong(at + APPEND_TIME, appendTime);
    out.putLong(at + DURABLE_OFFSET, durableOffset);
    out.putLong(at + PARTITION_HASH, partitionHash);
    Entry.stampChecksum(out, at);
  }

  /** Returns the batch header of a non-idempotent producer. The broker's fields are zero. */
  public static BatchMarker produced(long maxTimestamp, int bytes, int span, int entriesHash) {
    return new BatchMarker(
        0, maxTimestamp, 0, (short) -1, -1, -1, bytes, span, entriesHash, 0, 0, 0, 0, 0);
  }

  /**
   * Writes the broker's fields and recomputes the checksum. The producer's fields stay unchanged.
   */
  public static void stamp(
      ByteBuffer out,
      int at,
      long baseOffset,
      int logEpoch,
      long appendTime,
      long durableOffset,
      long partitionHash) {
    out.putLong(at + Entry.OFFSET, baseOffset);
    out.putInt(at + LOG_EPOCH, logEpoch);
    out.putLong(at + BASE_OFFSET, baseOffset);
    out.putLong(at + APPEND_TIME, appendTime);
    out.putLong(at + DURABLE_OFFSET, durableOffset);
    out.putLong(at + PARTITION_HASH, partitionHash);
    Entry.stampChecksum(out, at);
  }

  /** The result of {@link #check}. */
  public enum Check {
    GOOD,
    /** A newer broker wrote the header. Its checksum is valid, so this is not corruption. */
    UNKNOWN_VERSION,
    BAD
  }
}
