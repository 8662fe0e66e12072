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
}
