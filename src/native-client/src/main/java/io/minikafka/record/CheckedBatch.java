package io.minikafka.record;

import java.nio.ByteBuffer;

/**
 * A produced batch that passed validation. Its batch header and entries are contiguous in one
 * buffer, where the broker assigns offsets in place.
 *
 * <p>The code that submits the batch owns the buffer until the append completes. No unrelated code
 * may write to it meanwhile.
 *
 * @param buffer a little-endian buffer, whose position and limit do not delimit the batch
 * @param markerAt the index of the batch header in {@code buffer}
 * @param bytes the total size of header and entries
 * @param span the number of offsets that the batch occupies, at least 1
 * @param maxTimestamp the largest record timestamp, in milliseconds
 * @param firstKeyless the index in the batch of the first record with a null key (in version 0, an
 *     empty key), or -1
 * @param producerId -1 if the producer is not idempotent
 */
public record CheckedBatch(
    ByteBuffer buffer,
    int markerAt,
    int bytes,
    int span,
    long maxTimestamp,
    int firstKeyless,
    long producerId,
    short producerEpoch,
    int baseSequence)
    implements BatchCheck {

  /** Returns the buffer index after the batch header. */
  public int entriesAt() {
    return markerAt + BatchMarker.BYTES;
  }

  /** Returns the buffer index after the batch. */
  public int limit() {
    return markerAt + bytes;
  }
}
