package io.minikafka.record;

import java.nio.ByteBuffer;

/**
 * Converts records for version 0 clients, which read only records without nulls or headers. Null
 * keys and values become empty, and record headers are dropped. A changed record gets a new length
 * and checksum. The caller omits batch headers and gaps (placeholders for removed offsets).
 *
 * <p><b>Verify the stored checksum first.</b> Otherwise the new checksum would hide corruption.
 */
public final class V0Entries {
  private V0Entries() {}

  /** Returns the record's size in version 0. */
  public static int convertedBytes(RecordView record) {
    return Entry.PLAIN_OVERHEAD_BYTES
        + record.key().map(key -> key.length()).orElse(0)
        + record.value().map(value -> value.length()).orElse(0);
  }

  /** Appends the converted record to {@code out}, which needs space for {@link #convertedBytes}. */
  public static void convert(RecordView record, ByteBuffer out) {
    ByteBuffer in = record.buffer();
    if (Entry.kword(in, record.at()) >= 0) {
      out.put(in.slice(record.at(), record.bytes()));
      return;
    }
    int at = out.position();
    out.putLong(record.offset())
        .putInt(convertedBytes(record) - Entry.HEADER_BYTES)
        .putInt(0)
        .putLong(record.timestamp())
        .putInt(record.key().map(key -> key.length()).orElse(0));
    record.key().ifPresent(key -> out.put(key.buffer()));
    record.value().ifPresent(value -> out.put(value.buffer()));
    Entry.stampChecksum(out, at);
  }
}
