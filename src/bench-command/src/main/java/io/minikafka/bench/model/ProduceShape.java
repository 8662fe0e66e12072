package io.minikafka.bench.model;

import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Produce;
import io.minikafka.record.BatchMarker;
import java.util.UUID;

/**
 * The record size, batch size and pipelining of one producer.
 *
 * @param recordBytes the size of a record's value
 * @param inFlight the most batches that may be unacknowledged at once
 */
public record ProduceShape(int recordBytes, int batchRecords, int inFlight) {
  /** The Java client's default limit on batches in flight. */
  public static final int DEFAULT_IN_FLIGHT = 5;

  private static final int OVERHEAD_BYTES =
      BatchMarker.BYTES
          + Frames.request(Produce.V1, 0, new Produce.Request(new UUID(0, 0), 0, 0, 0, Bytes.EMPTY))
              .remaining();

  /** The size of a whole request, including the frame header and the batch header. */
  public long frameBytes() {
    return OVERHEAD_BYTES + RecordValues.entryBytes(recordBytes) * batchRecords;
  }

  /** The most bytes that one producer has in flight. */
  public long windowBytes() {
    return frameBytes() * inFlight;
  }

  public Work work(long batches, long nanos) {
    long records = batches * batchRecords;
    return new Work(records, records * recordBytes, batches * frameBytes(), nanos);
  }
}
