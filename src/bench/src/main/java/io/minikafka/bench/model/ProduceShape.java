package io.minikafka.bench.model;

import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Produce;
import io.minikafka.record.BatchMarker;
import java.util.UUID;

/**
 * How one producer sends.
 *
 * @param recordBytes of a record's value
 * @param inFlight batches sent and not yet answered, at most
 */
public record ProduceShape(int recordBytes, int batchRecords, int inFlight) {
  /** What the Java client has under way if it is told nothing. */
  public static final int CLIENTS_IN_FLIGHT = 5;

  private static final int OVERHEAD_BYTES =
      BatchMarker.BYTES
          + Frames.request(Produce.V1, 0, new Produce.Request(new UUID(0, 0), 0, 0, 0, Bytes.EMPTY))
              .remaining();

  /** Of the whole request: marker and head of the frame included. */
  public long frameBytes() {
    return OVERHEAD_BYTES + RecordValues.entryBytes(recordBytes) * batchRecords;
  }

  /** What one producer has under way. */
  public long windowBytes() {
    return frameBytes() * inFlight;
  }

  public Work work(long batches, long nanos) {
    long records = batches * batchRecords;
    return new Work(records, records * recordBytes, batches * frameBytes(), nanos);
  }
}
