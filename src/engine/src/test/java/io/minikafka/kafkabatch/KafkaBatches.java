package io.minikafka.kafkabatch;

import io.minikafka.record.CheckedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Locale;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Builds batches with kafka-clients, as an independent encoder. */
public final class KafkaBatches {
  static final TimestampPolicy ANY_TIMESTAMP =
      new TimestampPolicy(false, Long.MAX_VALUE, Long.MAX_VALUE);

  private KafkaBatches() {}

  /** The batch as a producer sends it. */
  public static ByteBuffer wire(Compression codec, SimpleRecord... records) {
    String name = codec.name().toLowerCase(Locale.ROOT);
    return MemoryRecords.withRecords(
            org.apache.kafka.common.compress.Compression.of(name).build(), records)
        .buffer();
  }

  public static CheckedBatch checked(Compression codec, SimpleRecord... records) {
    try {
      return validate(wire(codec, records), ANY_TIMESTAMP, 0);
    } catch (InvalidBatchException e) {
      throw new AssertionError(e);
    }
  }

  static CheckedBatch validate(ByteBuffer wire, TimestampPolicy timestamps, long nowMs)
      throws InvalidBatchException {
    ByteBuffer buffer =
        ByteBuffer.allocate(KafkaBatch.PREFIX_BYTES + wire.limit()).order(ByteOrder.LITTLE_ENDIAN);
    buffer.put(KafkaBatch.PREFIX_BYTES, wire, 0, wire.limit());
    return BatchValidator.validate(
        buffer, KafkaBatch.PREFIX_BYTES, wire.limit(), timestamps, nowMs, false, null);
  }

  /** What a native reader receives for these log entries. */
  public static ByteBuffer expand(ByteBuffer entries, long from, int maxBytes) throws IOException {
    try (OutputBuffer out = new OutputBuffer(16)) {
      BatchExpansion.expand(entries, from, maxBytes, true, _ -> false, out);
      return toHeap(out);
    }
  }

  /** A batch with a valid header and checksum around any bytes. */
  static ByteBuffer around(Compression codec, int count, byte[] records) {
    ByteBuffer batch = ByteBuffer.allocate(KafkaBatch.RECORDS + records.length);
    batch.put(0, wire(codec, new SimpleRecord(1000, new byte[0])), 0, KafkaBatch.RECORDS);
    batch.putInt(KafkaBatch.COUNT, count).putInt(KafkaBatch.LAST_OFFSET_DELTA, count - 1);
    return seal(batch.put(KafkaBatch.RECORDS, records));
  }

  /** Corrects the length and checksum after an edit. */
  static ByteBuffer seal(ByteBuffer batch) {
    batch.putInt(KafkaBatch.LENGTH, batch.limit() - KafkaBatch.LEADER_EPOCH);
    return batch.putInt(KafkaBatch.CRC, KafkaBatch.checksum(batch));
  }

  static byte[] body(ByteBuffer batch) {
    byte[] body = new byte[batch.limit() - KafkaBatch.RECORDS];
    batch.get(KafkaBatch.RECORDS, body);
    return body;
  }

  /** Copies the content, so that it outlives the buffer. */
  static ByteBuffer toHeap(OutputBuffer out) {
    return ByteBuffer.allocate(out.size())
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(0, out.buffer(), 0, out.size());
  }
}
