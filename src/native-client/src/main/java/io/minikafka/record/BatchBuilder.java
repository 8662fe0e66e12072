package io.minikafka.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the batch of a produce request in a growing buffer. Reusable after {@link #clear}. Not
 * thread-safe.
 */
public final class BatchBuilder {
  private final Crc32c checksum = new Crc32c();
  private ByteBuffer buffer;
  private int count;
  private long maxTimestamp = Long.MIN_VALUE;

  public BatchBuilder(int initialBytes) {
    buffer = allocate(BatchMarker.BYTES + Math.max(initialBytes, 64));
    clear();
  }

  /** Discards all records and keeps the buffer. */
  public void clear() {
    buffer.clear().position(BatchMarker.BYTES);
    count = 0;
    maxTimestamp = Long.MIN_VALUE;
  }

  /** Returns the number of appended records. */
  public int count() {
    return count;
  }

  /** Returns the size of the entries (the encoded records), excluding the batch header. */
  public int entriesBytes() {
    return buffer.position() - BatchMarker.BYTES;
  }

  /**
   * Returns the encoded size of a record. {@link #append} rejects sizes above 16 MiB + 16 bytes.
   */
  public static long entryBytes(
      byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    long body = (key == null ? 0L : key.length) + (value == null ? 0L : value.length);
    if (value != null && headers.isEmpty()) {
      return Entry.PLAIN_OVERHEAD_BYTES + body;
    }
    return Attributed.KEY + body + headersBytes(headers);
  }

  /**
   * Appends a record. A record with headers or a null value uses the "attributed" encoding, which
   * has extra fields for them. Other records use the plain encoding.
   *
   * @param timestamp milliseconds since the epoch
   * @throws IllegalArgumentException if the payload would exceed 16 MiB; nothing is added
   */
  public BatchBuilder append(
      long timestamp, byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    long bytes = entryBytes(key, value, headers);
    if (bytes - Entry.HEADER_BYTES > Entry.MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "a record of %d payload bytes; the limit is %d"
              .formatted(bytes - Entry.HEADER_BYTES, Entry.MAX_PAYLOAD_BYTES));
    }
    ByteBuffer out = room((int) bytes);
    int at = out.position();
    out.putLong(0).putInt((int) bytes - Entry.HEADER_BYTES).putInt(0).putLong(timestamp);
    if (value != null && headers.isEmpty()) {
      out.putInt(key == null ? Entry.NULL_KEY : key.length);
      put(key);
    } else {
      int flags =
          (value == null ? Entry.FLAG_NULL_VALUE : 0)
              | (headers.isEmpty() ? 0 : Entry.FLAG_HEADERS);
      out.putInt(Entry.kwordOf(Entry.KIND_ATTRIBUTED, flags));
      out.putInt(key == null ? -1 : key.length).putInt((int) headersBytes(headers));
      put(key);
      putHeaders(headers);
    }
    put(value);
    Entry.stampChecksum(out, at, checksum);
    count++;
    maxTimestamp = Math.max(maxTimestamp, timestamp);
    return this;
  }

  /**
   * Appends a copy of the encoded record at index {@code at} of {@code entries}, a buffer from
   * another builder's {@link #version0}.
   */
  public BatchBuilder appendEntry(ByteBuffer entries, int at) {
    int bytes = Entry.bytes(entries, at);
    room(bytes).put(entries.slice(at, bytes));
    count++;
    maxTimestamp = Math.max(maxTimestamp, Entry.timestamp(entries, at));
    return this;
  }

  /**
   * Returns the batch header and entries, for Produce version 1 or later. The view is valid until
   * the builder changes.
   */
  public ByteBuffer version1() {
    long hash = EntriesHash.start(count);
    RecordCursor records = new RecordCursor(buffer, BatchMarker.BYTES, buffer.position());
    while (records.nextTrusted()) {
      hash = EntriesHash.add(hash, Entry.lengthAndCrc(buffer, records.position()));
    }
    BatchMarker.produced(maxTimestamp, entriesBytes(), count, EntriesHash.finish(hash))
        .write(buffer, 0);
    return view(0);
  }

  /** Like {@link #version1()}, for an idempotent producer. */
  public ByteBuffer version1(long producerId, short producerEpoch, int baseSequence) {
    ByteBuffer batch = version1();
    buffer.putLong(BatchMarker.PRODUCER_ID, producerId);
    buffer.putShort(BatchMarker.PRODUCER_EPOCH, producerEpoch);
    buffer.putInt(BatchMarker.BASE_SEQUENCE, baseSequence);
    Entry.stampChecksum(buffer, 0);
    return batch;
  }

  /**
   * Returns only the entries, for Produce version 0. The view is valid until the builder changes.
   * In that version, the broker rejects null keys, null values and record headers.
   */
  public ByteBuffer version0() {
    return view(BatchMarker.BYTES);
  }

  private ByteBuffer view(int from) {
    return buffer
        .duplicate()
        .order(ByteOrder.LITTLE_ENDIAN)
        .limit(buffer.position())
        .position(from);
  }

  private void put(byte @Nullable [] bytes) {
    if (bytes != null) {
      buffer.put(bytes);
    }
  }

  private static long headersBytes(List<Header> headers) {
    if (headers.isEmpty()) {
      return 0;
    }
    long bytes = 4;
    for (Header header : headers) {
      bytes += 8L + header.key().getBytes(StandardCharsets.UTF_8).length;
      bytes += header.value().map(value -> value.length()).orElse(0);
    }
    return bytes;
  }

  private void putHeaders(List<Header> headers) {
    if (headers.isEmpty()) {
      return;
    }
    buffer.putInt(headers.size());
    for (Header header : headers) {
      byte[] key = header.key().getBytes(StandardCharsets.UTF_8);
      buffer.putInt(key.length).put(key);
      if (header.value().isEmpty()) {
        buffer.putInt(-1);
      } else {
        ByteBuffer value = header.value().get().buffer();
        buffer.putInt(value.remaining()).put(value);
      }
    }
  }

  private ByteBuffer room(int bytes) {
    if (buffer.remaining() < bytes) {
      long wanted = Math.max(2L * buffer.capacity(), (long) buffer.position() + bytes);
      buffer = allocate((int) Math.min(wanted, Integer.MAX_VALUE - 8L)).put(buffer.flip());
    }
    return buffer;
  }

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
