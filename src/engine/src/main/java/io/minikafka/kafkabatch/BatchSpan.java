package io.minikafka.kafkabatch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The offsets and size of one Kafka batch.
 *
 * @param end exclusive
 * @param hasRecords false for an empty batch and for a control batch
 */
public record BatchSpan(long first, long end, int bytes, boolean hasRecords) {
  /** Reads the headers of whole batches in the wire form, between position and limit. */
  public static List<BatchSpan> of(ByteBuffer batches) {
    ByteBuffer in = batches.slice();
    List<BatchSpan> spans = new ArrayList<>();
    for (int at = 0; at < in.limit(); at += spans.getLast().bytes) {
      long first = in.getLong(at + KafkaBatch.BASE_OFFSET);
      spans.add(
          new BatchSpan(
              first,
              first + in.getInt(at + KafkaBatch.LAST_OFFSET_DELTA) + 1,
              KafkaBatch.LEADER_EPOCH + in.getInt(at + KafkaBatch.LENGTH),
              in.getInt(at + KafkaBatch.COUNT) > 0
                  && (in.getShort(at + KafkaBatch.ATTRIBUTES) & KafkaBatch.CONTROL) == 0));
    }
    return spans;
  }

  /** The records of such batches in a range of offsets. Unlike {@link #of}, it builds no list. */
  public static long countRecords(ByteBuffer batches, long from, long to) {
    ByteBuffer in = batches.slice();
    long records = 0;
    for (int at = 0;
        at < in.limit();
        at += KafkaBatch.LEADER_EPOCH + in.getInt(at + KafkaBatch.LENGTH)) {
      if ((in.getShort(at + KafkaBatch.ATTRIBUTES) & KafkaBatch.CONTROL) == 0) {
        long first = in.getLong(at + KafkaBatch.BASE_OFFSET);
        long end = first + in.getInt(at + KafkaBatch.LAST_OFFSET_DELTA) + 1;
        records +=
            Math.clamp(
                Math.min(end, to) - Math.max(first, from), 0, in.getInt(at + KafkaBatch.COUNT));
      }
    }
    return records;
  }
}
