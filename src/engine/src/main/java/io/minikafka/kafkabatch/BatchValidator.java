package io.minikafka.kafkabatch;

import io.minikafka.kafkabatch.InvalidBatchException.Reason;
import io.minikafka.kafkabatch.SchemaIdCheck.Field;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Checks every record of a produced Kafka batch and gives the batch its stored form. */
public final class BatchValidator {
  private static final int NULL_KEY = 1;
  private static final int NULL_VALUE = 2;

  private BatchValidator() {}

  /**
   * Validates in place. The records keep their bytes; only the batch header may change.
   *
   * @param buffer little-endian; the {@link KafkaBatch#PREFIX_BYTES} before {@code at} are
   *     overwritten
   * @param length the size of the partition's data in the request, which must be exactly one batch
   * @param schemaIds sees every record; the caller acts on what it finds
   */
  public static CheckedBatch validate(
      ByteBuffer buffer,
      int at,
      int length,
      TimestampPolicy timestamps,
      long nowMs,
      boolean keysRequired,
      @Nullable SchemaIdCheck schemaIds)
      throws InvalidBatchException {
    ByteBuffer batch = buffer.slice(at, length);
    checkFraming(batch);
    checkHeader(batch, timestamps);
    long maxTimestamp = Long.MIN_VALUE;
    int firstKeyless = -1;
    // Clients tell the application which records were at fault, so all of them are reported.
    BitSet rejected = new BitSet();
    String timestampError = null;
    try (KafkaRecords records = new KafkaRecords(batch, 0)) {
      for (int index = 0; records.next(); index++) {
        if (records.offset() != index) {
          throw new InvalidBatchException(
              Reason.INVALID_RECORD,
              index,
              "Record %d has offset delta %d".formatted(index, records.offset()));
        }
        int nulls = checkBody(records, index, schemaIds);
        if (!timestamps.allows(records.timestamp(), (nulls & NULL_VALUE) != 0, nowMs)) {
          rejected.set(index);
          if (timestampError == null) {
            timestampError = timestamps.errorMessage(index, records.timestamp(), nowMs);
          }
        }
        maxTimestamp = Math.max(maxTimestamp, records.timestamp());
        if ((nulls & NULL_KEY) != 0) {
          firstKeyless = firstKeyless < 0 ? index : firstKeyless;
          if (keysRequired) {
            rejected.set(index);
          }
        }
      }
    }
    if (timestampError != null) {
      throw new InvalidBatchException(Reason.INVALID_TIMESTAMP, rejected, timestampError);
    }
    if (!rejected.isEmpty()) {
      throw new InvalidBatchException(
          Reason.INVALID_RECORD,
          rejected,
          timestamps.dueTimes()
              ? TimestampPolicy.JOB_NEEDS_KEY
              : "A record has no key; a compacted topic requires keys");
    }
    setTimestamp(
        batch, timestamps.logAppendTime(), timestamps.logAppendTime() ? nowMs : maxTimestamp);
    batch.putInt(KafkaBatch.LEADER_EPOCH, -1);
    boolean transactional = (batch.getShort(KafkaBatch.ATTRIBUTES) & KafkaBatch.TRANSACTIONAL) != 0;
    return store(
        buffer,
        at - KafkaBatch.PREFIX_BYTES,
        batch,
        firstKeyless,
        transactional ? TransactionFlags.DATA : 0);
  }

  static void checkFraming(ByteBuffer batch) throws InvalidBatchException {
    int length = batch.limit();
    require(length > KafkaBatch.MAGIC, "The request has no complete record batch");
    long declared = (long) KafkaBatch.LEADER_EPOCH + batch.getInt(KafkaBatch.LENGTH);
    require(declared <= length, "The request has no complete record batch");
    int magic = batch.get(KafkaBatch.MAGIC);
    require(magic != 0 && magic != 1, "Only record batches with magic 2 are supported");
    if (magic != 2 || declared < KafkaBatch.RECORDS) {
      throw new InvalidBatchException(
          Reason.CORRUPT_MESSAGE,
          "Invalid batch header: magic %d, size %d".formatted(magic, declared));
    }
    require(declared == length, "A request must have exactly one record batch per partition");
    if (length > KafkaBatch.MAX_BYTES) {
      throw new InvalidBatchException(
          Reason.MESSAGE_TOO_LARGE,
          "The batch has %d bytes; the limit is %d".formatted(length, KafkaBatch.MAX_BYTES));
    }
    if (batch.getInt(KafkaBatch.CRC) != KafkaBatch.checksum(batch)) {
      throw new InvalidBatchException(Reason.CORRUPT_MESSAGE, "Batch checksum mismatch");
    }
  }

  private static void checkHeader(ByteBuffer batch, TimestampPolicy timestamps)
      throws InvalidBatchException {
    int attributes = batch.getShort(KafkaBatch.ATTRIBUTES);
    int count = batch.getInt(KafkaBatch.COUNT);
    require(batch.getLong(KafkaBatch.BASE_OFFSET) == 0, "The base offset must be 0");
    require(count > 0, "The batch has no records");
    require(
        batch.getInt(KafkaBatch.LAST_OFFSET_DELTA) == count - 1,
        "The last offset delta does not match the record count");
    require((attributes & KafkaBatch.CONTROL) == 0, "Clients cannot write control batches");
    require(
        (attributes & KafkaBatch.TRANSACTIONAL) == 0 || batch.getLong(KafkaBatch.PRODUCER_ID) >= 0,
        "A transactional batch must have a producer id");
    require(
        batch.getLong(KafkaBatch.PRODUCER_ID) < 0 || batch.getInt(KafkaBatch.BASE_SEQUENCE) >= 0,
        "The batch has a producer id but a negative sequence");
    if ((attributes & KafkaBatch.LOG_APPEND_TIME) != 0 && !timestamps.logAppendTime()) {
      throw new InvalidBatchException(
          Reason.INVALID_TIMESTAMP, "Producers cannot set the timestamp type to LogAppendTime");
    }
  }

  /** Returns the flags {@link #NULL_KEY} and {@link #NULL_VALUE}. */
  static int checkBody(KafkaRecords records, int index, @Nullable SchemaIdCheck schemaIds)
      throws InvalidBatchException {
    int keyBytes = records.skipField(Field.KEY, schemaIds);
    int valueBytes = records.skipField(Field.VALUE, schemaIds);
    // Native consumers must be able to read the record, so its native size counts.
    long nativeBytes = 24L + Math.max(keyBytes, 0) + Math.max(valueBytes, 0);
    for (int headers = records.headerCount(); headers > 0; headers--) {
      int nameBytes = records.skipField(Field.HEADER_NAME, schemaIds);
      require(nameBytes >= 0, "A record header has a null key");
      nativeBytes += 8L + nameBytes + Math.max(records.skipField(Field.HEADER_VALUE, schemaIds), 0);
    }
    require(records.remaining() == 0, "A record's length does not match its fields");
    if (nativeBytes > Entry.MAX_PAYLOAD_BYTES) {
      throw new InvalidBatchException(
          Reason.MESSAGE_TOO_LARGE,
          index,
          "Record %d has %d bytes uncompressed; the limit is %d"
              .formatted(index, nativeBytes, Entry.MAX_PAYLOAD_BYTES));
    }
    if (schemaIds != null) {
      schemaIds.endRecord(index);
    }
    return (keyBytes < 0 ? NULL_KEY : 0) | (valueBytes < 0 ? NULL_VALUE : 0);
  }

  /** Some clients leave the maximum timestamp unset. */
  private static void setTimestamp(ByteBuffer batch, boolean logAppendTime, long maxTimestamp) {
    if (logAppendTime) {
      int attributes = batch.getShort(KafkaBatch.ATTRIBUTES) | KafkaBatch.LOG_APPEND_TIME;
      batch.putShort(KafkaBatch.ATTRIBUTES, (short) attributes);
    }
    if (logAppendTime || batch.getLong(KafkaBatch.MAX_TIMESTAMP) != maxTimestamp) {
      batch.putLong(KafkaBatch.MAX_TIMESTAMP, maxTimestamp);
      batch.putInt(KafkaBatch.CRC, KafkaBatch.checksum(batch));
    }
  }

  static CheckedBatch store(
      ByteBuffer buffer, int markerAt, ByteBuffer batch, int firstKeyless, int flags) {
    int entryAt = markerAt + BatchMarker.BYTES;
    KafkaBatch.wrap(buffer, entryAt, 0, batch);
    int bytes = Entry.bytes(buffer, entryAt);
    int span = Entry.span(buffer, entryAt);
    long maxTimestamp = Entry.timestamp(buffer, entryAt);
    long producerId = Math.max(-1, batch.getLong(KafkaBatch.PRODUCER_ID));
    short epoch = producerId < 0 ? -1 : batch.getShort(KafkaBatch.PRODUCER_EPOCH);
    int sequence = producerId < 0 ? -1 : batch.getInt(KafkaBatch.BASE_SEQUENCE);
    int hash =
        EntriesHash.finish(
            EntriesHash.add(EntriesHash.start(span), buffer.getLong(entryAt + Entry.LENGTH)));
    new BatchMarker(
            0, maxTimestamp, flags, epoch, sequence, producerId, bytes, span, hash, 0, 0, 0, 0, 0)
        .write(buffer, markerAt);
    return new CheckedBatch(
        buffer,
        markerAt,
        BatchMarker.BYTES + bytes,
        span,
        maxTimestamp,
        firstKeyless,
        producerId,
        epoch,
        sequence);
  }

  static void require(boolean condition, String message) throws InvalidBatchException {
    if (!condition) {
      throw new InvalidBatchException(message);
    }
  }
}
