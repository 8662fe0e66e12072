package io.minikafka.kafkabatch;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The offsets that one import append fills, with batches and gaps. It is sent as a tagged field of
 * a partition in a Produce request that has {@link #ACKS}.
 *
 * @param from the append is refused unless the log ends here
 * @param to the log end afterwards; at most {@link #MAX_SPAN} above {@code from}
 * @param logStart the log start is then raised to this offset; at most {@code to}
 * @param origin identifies the source topic; not negative. It is stored as the base sequence of
 *     each batch, which has no meaning without a producer id.
 */
public record ImportRange(long from, long to, long logStart, int origin) {
  /** Any broker that cannot import rejects this value, and so appends nothing. */
  public static final short ACKS = 0x494d;

  public static final int TAG = 0x494d;

  /** What one entry, and one segment, can span. */
  public static final int MAX_SPAN = Integer.MAX_VALUE;

  /** Limits the heap that an append of tiny batches takes. */
  public static final int MAX_BATCHES = 1024;

  private static final int BYTES = 3 * Long.BYTES + Integer.BYTES;

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .putLong(from)
        .putLong(to)
        .putLong(logStart)
        .putInt(origin)
        .array();
  }

  /** Empty if the bytes are not a valid range. */
  public static Optional<ImportRange> decode(byte[] bytes) {
    if (bytes.length != BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return Optional.of(new ImportRange(in.getLong(), in.getLong(), in.getLong(), in.getInt()))
        .filter(ImportRange::isValid);
  }

  private boolean isValid() {
    return from >= 0 && to >= from && to - from <= MAX_SPAN && logStart <= to && origin >= 0;
  }
}
