package io.minikafka.broker.records.scan;

import io.minikafka.kafkabatch.KafkaRecords;
import io.minikafka.kafkabatch.OutputBuffer;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Locates the fields of one record at a time, native or Kafka, without copying or allocating. It is
 * valid until the scan moves on. A length of -1 means null. One thread.
 */
public final class RecordFields implements KafkaRecords.ByteSink {
  private static final int ATTRIBUTES_BYTES = 2 * Integer.BYTES;

  public ByteBuffer buffer = ByteBuffer.allocate(0);
  public long offset;
  public long timestamp;

  /** From the last batch header; the minimum if the scan began inside the batch. */
  long appendTime = Long.MIN_VALUE;

  public TransactionOutcome transaction = TransactionOutcome.NONE;
  public int keyAt;
  public int keyLength;
  public int valueAt;
  public int valueLength;
  public int headerCount;

  // The current header.
  public int nameAt;
  public int nameLength;
  public int headerValueAt;
  public int headerValueLength;

  private boolean kafka;
  private int headersAt;
  private int headersLeft;
  private int position;

  /** The entry's shape has been verified. */
  void setNative(ByteBuffer in, int at) {
    buffer = in;
    kafka = false;
    offset = Entry.offset(in, at);
    timestamp = Entry.timestamp(in, at);
    transaction = TransactionOutcome.NONE;
    int kword = Entry.kword(in, at);
    boolean plain = Entry.kind(kword) == Entry.PLAIN;
    int body = at + Entry.BODY;
    keyLength = plain ? kword : in.getInt(body);
    keyAt = plain ? body : body + ATTRIBUTES_BYTES;
    int afterKey = keyAt + Math.max(keyLength, 0);
    int headersBytes = plain ? 0 : in.getInt(body + Integer.BYTES);
    headerCount = headersBytes == 0 ? 0 : in.getInt(afterKey);
    headersAt = afterKey + Integer.BYTES;
    valueAt = afterKey + headersBytes;
    boolean tombstone = !plain && (Entry.flags(kword) & Entry.FLAG_NULL_VALUE) != 0;
    valueLength = tombstone ? -1 : at + Entry.bytes(in, at) - valueAt;
  }

  void setKafka(KafkaRecords records, TransactionOutcome outcome, OutputBuffer spill)
      throws IOException {
    kafka = true;
    offset = records.offset();
    timestamp = records.timestamp();
    transaction = outcome;
    records.readRest(spill, this);
  }

  /** Takes the fields of a Kafka record, which were validated when it was appended. */
  @Override
  public void write(ByteBuffer from, int at, int length) {
    buffer = from;
    position = at;
    keyLength = readLength();
    keyAt = skip(keyLength);
    valueLength = readLength();
    valueAt = skip(valueLength);
    headerCount = readLength();
    headersAt = position;
  }

  public boolean isKafka() {
    return kafka;
  }

  /** Moves before the first header. */
  public void rewindHeaders() {
    position = headersAt;
    headersLeft = headerCount;
  }

  public boolean nextHeader() {
    if (headersLeft == 0) {
      return false;
    }
    headersLeft--;
    nameLength = readLength();
    nameAt = skip(nameLength);
    headerValueLength = readLength();
    headerValueAt = skip(headerValueLength);
    return true;
  }

  private int skip(int length) {
    int at = position;
    position += Math.max(length, 0);
    return at;
  }

  private int readLength() {
    if (!kafka) {
      return buffer.getInt(skip(Integer.BYTES));
    }
    int zigzag = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = buffer.get(position++);
      zigzag |= (next & 0x7f) << shift;
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
  }

  /** A big-endian view; null for a null field. */
  public @Nullable ByteBuffer slice(int at, int length) {
    return length < 0 ? null : buffer.slice(at, length);
  }
}
