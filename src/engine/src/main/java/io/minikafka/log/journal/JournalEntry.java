package io.minikafka.log.journal;

import io.minikafka.PartitionId;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Locates whole batches in a segment.
 *
 * @param endOffset the offset after the last batch
 */
public record JournalEntry(
    PartitionId id, long segmentBase, int position, int bytes, long endOffset) {
  static final int HEADER_BYTES = 44;

  void write(ByteBuffer out) {
    out.putLong(id.topicId().getMostSignificantBits())
        .putLong(id.topicId().getLeastSignificantBits())
        .putInt(id.partition())
        .putLong(segmentBase)
        .putInt(position)
        .putInt(bytes)
        .putLong(endOffset);
  }

  static JournalEntry read(ByteBuffer in) {
    PartitionId id = new PartitionId(new UUID(in.getLong(), in.getLong()), in.getInt());
    return new JournalEntry(id, in.getLong(), in.getInt(), in.getInt(), in.getLong());
  }
}
