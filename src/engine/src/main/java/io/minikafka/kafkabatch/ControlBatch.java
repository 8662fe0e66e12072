package io.minikafka.kafkabatch;

import io.minikafka.record.CheckedBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** The Kafka batch that ends a transaction. It takes one offset. */
public final class ControlBatch {
  private static final int KEY_BYTES = 4;
  private static final int VALUE_BYTES = 6;
  private static final int RECORD_BYTES = 6 + KEY_BYTES + VALUE_BYTES;
  private static final int BYTES = KafkaBatch.RECORDS + 1 + RECORD_BYTES;

  private static final int KEY_AT = KafkaBatch.RECORDS + 5;

  private ControlBatch() {}

  /** The control batch at {@code offset} aborts a transaction of this producer. */
  public record Abort(long producerId, long offset) {}

  /** Finds the aborts in whole batches of the wire form, between position and limit. */
  public static List<Abort> aborts(ByteBuffer batches) {
    ByteBuffer in = batches.slice();
    List<Abort> aborts = new ArrayList<>();
    for (int at = 0;
        at < in.limit();
        at += KafkaBatch.LEADER_EPOCH + in.getInt(at + KafkaBatch.LENGTH)) {
      if ((in.getShort(at + KafkaBatch.ATTRIBUTES) & KafkaBatch.CONTROL) != 0
          && in.getInt(at + KEY_AT) == 0) {
        aborts.add(
            new Abort(
                in.getLong(at + KafkaBatch.PRODUCER_ID), in.getLong(at + KafkaBatch.BASE_OFFSET)));
      }
    }
    return aborts;
  }

  /** The stored form, ready to be appended. */
  public static CheckedBatch stored(long producerId, short epoch, boolean commit, long timestamp) {
    ByteBuffer buffer =
        ByteBuffer.allocate(KafkaBatch.PREFIX_BYTES + BYTES).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer batch = encode(0, producerId, epoch, commit, timestamp);
    buffer.put(KafkaBatch.PREFIX_BYTES, batch, 0, BYTES);
    return BatchValidator.store(
        buffer, 0, batch, -1, commit ? TransactionFlags.COMMIT : TransactionFlags.ABORT);
  }

  /** The wire form. */
  public static ByteBuffer encode(
      long offset, long producerId, short epoch, boolean commit, long timestamp) {
    ByteBuffer batch =
        ByteBuffer.allocate(BYTES)
            .putLong(KafkaBatch.BASE_OFFSET, offset)
            .putInt(KafkaBatch.LENGTH, BYTES - KafkaBatch.LEADER_EPOCH)
            .putInt(KafkaBatch.LEADER_EPOCH, -1)
            .put(KafkaBatch.MAGIC, (byte) 2)
            .putShort(
                KafkaBatch.ATTRIBUTES, (short) (KafkaBatch.TRANSACTIONAL | KafkaBatch.CONTROL))
            .putLong(KafkaBatch.BASE_TIMESTAMP, timestamp)
            .putLong(KafkaBatch.MAX_TIMESTAMP, timestamp)
            .putLong(KafkaBatch.PRODUCER_ID, producerId)
            .putShort(KafkaBatch.PRODUCER_EPOCH, epoch)
            .putInt(KafkaBatch.BASE_SEQUENCE, -1)
            .putInt(KafkaBatch.COUNT, 1);
    // Lengths are zigzag varints. The value (version, coordinator epoch) and header count are 0.
    batch
        .position(KafkaBatch.RECORDS)
        .put((byte) (2 * RECORD_BYTES))
        .put(new byte[3]) // attributes, timestamp delta, offset delta
        .put((byte) (2 * KEY_BYTES))
        .putInt(commit ? 1 : 0) // version, type
        .put((byte) (2 * VALUE_BYTES))
        .rewind();
    return batch.putInt(KafkaBatch.CRC, KafkaBatch.checksum(batch));
  }
}
