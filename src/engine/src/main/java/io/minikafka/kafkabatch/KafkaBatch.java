package io.minikafka.kafkabatch;

import io.minikafka.record.BatchMarker;
import io.minikafka.record.Crc32c;
import io.minikafka.record.Entry;
import java.nio.ByteBuffer;

/**
 * The layout of a Kafka record batch (big-endian) and of the log entry that wraps it. The stored
 * base offset is 0; the entry's offset takes its place.
 */
public final class KafkaBatch {
  /** The bytes of an entry before the Kafka batch. */
  public static final int ENTRY_HEADER_BYTES = Entry.BODY + Integer.BYTES;

  /** The bytes that storage adds before a Kafka batch. */
  public static final int PREFIX_BYTES = BatchMarker.BYTES + ENTRY_HEADER_BYTES;

  /** The largest batch that fits an entry. */
  public static final int MAX_BYTES =
      Entry.HEADER_BYTES + Entry.MAX_PAYLOAD_BYTES - ENTRY_HEADER_BYTES;

  /** The limit for the records of one batch after decompression. */
  public static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

  static final int BASE_OFFSET = 0;
  static final int LENGTH = 8;
  static final int LEADER_EPOCH = 12;
  static final int MAGIC = 16;
  static final int CRC = 17;
  static final int ATTRIBUTES = 21;
  static final int LAST_OFFSET_DELTA = 23;
  static final int BASE_TIMESTAMP = 27;
  static final int MAX_TIMESTAMP = 35;
  public static final int PRODUCER_ID = 43;
  public static final int PRODUCER_EPOCH = 51;
  public static final int BASE_SEQUENCE = 53;
  public static final int COUNT = 57;
  public static final int RECORDS = 61;

  static final int CODEC_MASK = 0x07;
  private static final int ZSTD = 4;
  static final int LOG_APPEND_TIME = 0x08;
  static final int TRANSACTIONAL = 0x10;
  static final int CONTROL = 0x20;

  private KafkaBatch() {}

  /** Whether the batch at {@code at} names a codec. Safe on bytes that were not validated. */
  public static boolean isCompressed(ByteBuffer in, int at, int length) {
    return length >= RECORDS && (in.get(at + ATTRIBUTES + 1) & CODEC_MASK) != 0;
  }

  /** Whether the batch at {@code at} names zstd. Safe on bytes that were not validated. */
  public static boolean isZstd(ByteBuffer in, int at, int length) {
    return length >= RECORDS && (in.get(at + ATTRIBUTES + 1) & CODEC_MASK) == ZSTD;
  }

  /** The size that the header at the buffer's position declares; 0 if there is no whole header. */
  public static long declaredBytes(ByteBuffer in) {
    return in.remaining() < RECORDS ? 0 : (long) LEADER_EPOCH + in.slice().getInt(LENGTH);
  }

  /** Whether the log entry at {@code entryAt} holds a Kafka batch. */
  public static boolean isEntry(ByteBuffer in, int entryAt) {
    return Entry.kind(Entry.kword(in, entryAt)) == Entry.KIND_KAFKA_BATCH;
  }

  /** A big-endian view of the batch in a log entry. */
  static ByteBuffer unwrap(ByteBuffer in, int entryAt) {
    return in.slice(entryAt + ENTRY_HEADER_BYTES, Entry.bytes(in, entryAt) - ENTRY_HEADER_BYTES);
  }

  /** Writes the entry header for a finished batch that already follows it in {@code out}. */
  static void wrap(ByteBuffer out, int entryAt, long offset, ByteBuffer batch) {
    out.putLong(entryAt + Entry.OFFSET, offset)
        .putInt(entryAt + Entry.LENGTH, ENTRY_HEADER_BYTES - Entry.HEADER_BYTES + batch.limit())
        .putLong(entryAt + Entry.TIMESTAMP, batch.getLong(MAX_TIMESTAMP))
        .putInt(entryAt + Entry.KWORD, Entry.kwordOf(Entry.KIND_KAFKA_BATCH, 0))
        .putInt(entryAt + Entry.BODY, batch.getInt(LAST_OFFSET_DELTA) + 1);
    Entry.stampChecksum(out, entryAt);
  }

  static int checksum(ByteBuffer batch) {
    return Crc32c.of(batch, ATTRIBUTES, batch.limit() - ATTRIBUTES);
  }

  /** Whether the batch between position and limit is transactional. It need not be valid. */
  public static boolean isTransactional(ByteBuffer in) {
    return in.remaining() >= RECORDS
        && (in.get(in.position() + ATTRIBUTES + 1) & TRANSACTIONAL) != 0;
  }
}
