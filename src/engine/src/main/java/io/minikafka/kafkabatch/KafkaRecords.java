package io.minikafka.kafkabatch;

import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Streams the records of a Kafka batch without allocating per record or holding a whole record.
 *
 * <p>After {@link #next}, the caller may read the fields in order: key, value, header count, then
 * the key and value of each header. What it leaves unread is skipped. One thread.
 */
public final class KafkaRecords implements AutoCloseable {
  /** Receives bytes in pieces. The buffer is valid only during the call. */
  public interface ByteSink {
    void write(ByteBuffer from, int at, int length) throws IOException;
  }

  private final ByteBuffer batch;
  private final Compression compression;
  private final @Nullable Decompressor decompressor;
  private final long baseOffset;
  private final long baseTimestamp;
  private final boolean logAppendTime;
  private int recordsLeft;

  private ByteBuffer chunk;
  private int position;
  private int limit;

  // Positions in the decompressed stream.
  private long chunkStart;
  private long recordEnd;

  private long timestampDelta;
  private int offsetDelta;

  /** Opens the batch in a log entry whose checksum the caller has verified. */
  public static KafkaRecords ofEntry(ByteBuffer in, int entryAt) throws InvalidBatchException {
    return new KafkaRecords(KafkaBatch.unwrap(in, entryAt), Entry.offset(in, entryAt));
  }

  KafkaRecords(ByteBuffer batch, long baseOffset) throws InvalidBatchException {
    if (batch.limit() < KafkaBatch.RECORDS) {
      throw new InvalidBatchException("The batch header is truncated");
    }
    int attributes = batch.getShort(KafkaBatch.ATTRIBUTES);
    this.batch = batch;
    this.baseOffset = baseOffset;
    this.logAppendTime = (attributes & KafkaBatch.LOG_APPEND_TIME) != 0;
    this.baseTimestamp =
        batch.getLong(logAppendTime ? KafkaBatch.MAX_TIMESTAMP : KafkaBatch.BASE_TIMESTAMP);
    this.recordsLeft = count();
    this.compression = Compression.of(attributes & KafkaBatch.CODEC_MASK);
    this.chunk = batch.slice(KafkaBatch.RECORDS, batch.limit() - KafkaBatch.RECORDS);
    this.decompressor = compression.decompressor(chunk);
    this.limit = decompressor == null ? chunk.limit() : 0;
  }

  public Compression compression() {
    return compression;
  }

  /** The number of records, which compaction can make smaller than the span. */
  public int count() {
    return batch.getInt(KafkaBatch.COUNT);
  }

  /** Advances to the next record; false after the last. */
  public boolean next() throws InvalidBatchException {
    skip(remaining());
    if (recordsLeft <= 0) {
      if (position < limit || refill()) {
        throw new InvalidBatchException("The batch has data after its last record");
      }
      return false;
    }
    recordsLeft--;
    int length = varint();
    recordEnd = chunkStart + position + length;
    skip(1); // Record attributes are unused.
    timestampDelta = varlong(Long.SIZE);
    offsetDelta = varint();
    if (length < 0 || remaining() < 0) {
      throw new InvalidBatchException("Invalid record length " + length);
    }
    return true;
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  /** The timestamp that consumers see. */
  public long timestamp() {
    return logAppendTime ? baseTimestamp : baseTimestamp + timestampDelta;
  }

  long timestampDelta() {
    return timestampDelta;
  }

  /** The unread bytes of the current record. */
  int remaining() {
    return (int) (recordEnd - chunkStart - position);
  }

  /** Skips a key or value and returns its length, -1 for null. */
  public int skipField() throws InvalidBatchException {
    int length = length(-1);
    skip(Math.max(length, 0));
    return length;
  }

  /** The same, and shows the first bytes of the field to {@code check}. */
  int skipField(SchemaIdCheck.Field field, @Nullable SchemaIdCheck check)
      throws InvalidBatchException {
    if (check == null) {
      return skipField();
    }
    int length = length(-1);
    int headBytes = Math.min(length, SchemaIdCheck.HEAD_BYTES);
    if (headBytes <= limit - position) {
      check.field(field, chunk, position, length);
      skip(Math.max(length, 0));
    } else {
      check.field(field, readAcrossChunks(headBytes), 0, length);
      skip(length - headBytes);
    }
    return length;
  }

  private ByteBuffer readAcrossChunks(int length) throws InvalidBatchException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      available();
      bytes.put(chunk.get(position++));
    }
    return bytes;
  }

  /** Copies a key or value and returns its length, -1 for null. */
  public int readField(ByteSink sink) throws IOException {
    int length = length(-1);
    copy(length, sink);
    return length;
  }

  /**
   * Passes all fields of the record to the sink in one piece, which stays valid until {@link
   * #next}. They are copied, to {@code spill}, only if they span several decompressed chunks.
   */
  public void readRest(OutputBuffer spill, ByteSink sink) throws IOException {
    int length = remaining();
    if (length <= limit - position) {
      sink.write(chunk, position, length);
      return;
    }
    spill.truncate(0);
    spill.ensureFree(length);
    copy(length, spill);
    sink.write(spill.buffer(), 0, length);
  }

  int headerCount() throws InvalidBatchException {
    return length(0);
  }

  void copy(int length, ByteSink sink) throws IOException {
    for (int left = length; left > 0; ) {
      int part = Math.min(left, available());
      sink.write(chunk, position, part);
      position += part;
      left -= part;
    }
  }

  private int length(int least) throws InvalidBatchException {
    int length = varint();
    if (length < least || Math.max(length, 0) > remaining()) {
      throw new InvalidBatchException("Invalid length %d in a record".formatted(length));
    }
    return length;
  }

  private void skip(int length) throws InvalidBatchException {
    for (int left = length; left > 0; ) {
      int part = Math.min(left, available());
      position += part;
      left -= part;
    }
  }

  private int varint() throws InvalidBatchException {
    long value = varlong(Integer.SIZE);
    if (value != (int) value) {
      throw new InvalidBatchException("A varint exceeds 32 bits");
    }
    return (int) value;
  }

  private long varlong(int bits) throws InvalidBatchException {
    long zigzag = 0;
    for (int shift = 0; shift < bits; shift += 7) {
      available();
      byte next = chunk.get(position++);
      zigzag |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
    throw new InvalidBatchException("A varint exceeds %d bits".formatted(bits));
  }

  /** Makes at least one byte readable and returns how many are. */
  private int available() throws InvalidBatchException {
    if (position == limit && !refill()) {
      throw new InvalidBatchException("The batch ends before its last record does");
    }
    return limit - position;
  }

  private boolean refill() throws InvalidBatchException {
    ByteBuffer next = decompressor == null ? null : decompressor.next();
    if (next == null) {
      return false;
    }
    chunkStart += limit;
    chunk = next;
    position = 0;
    limit = next.limit();
    return true;
  }

  @Override
  public void close() {
    if (decompressor != null) {
      decompressor.close();
    }
  }
}
