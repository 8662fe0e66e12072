package io.minikafka.frontend.kafka;

import io.minikafka.Timers;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.net.Request;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Reads a request while reserving heap for the objects that it becomes. A few bytes on the wire can
 * decode to far more, so the frame size alone is not a limit. Records stay in the frame and are
 * free.
 */
final class BoundedReader extends ByteBufferAccessor {
  /** Estimated heap per field, including its part of the enclosing object and of the response. */
  private static final int FIELD_BYTES = 24;

  private static final int ARRAY_BYTES = 48;
  private static final int STEP_BYTES = 2 << 10;

  /** Kafka's keyed collections take quadratic time for equal keys, so large requests are timed. */
  private static final long UNTIMED_BYTES = 256 << 10;

  private static final long MAX_MILLIS = 500;

  /** One step decodes under 100 fields, so time beyond this is a GC pause or CPU throttling. */
  private static final long MAX_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final int start;
  private final LongPredicate reserve;
  private final Timers timers;
  private long usedBytes;
  private long reservedBytes;
  private int maxFrameBytes = Integer.MAX_VALUE;
  private long stepStartNanos;
  private long spentNanos;

  /** The request may be well-formed, but is too expensive to decode. */
  static final class LimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The heap that it needs at least; unlimited if more heap would not help. */
    final long neededBytes;

    LimitException(String message, long neededBytes) {
      super(message, null, false, false);
      this.neededBytes = neededBytes;
    }
  }

  BoundedReader(ByteBuffer frame, LongPredicate reserve, Timers timers) {
    super(frame);
    this.start = frame.position();
    this.reserve = reserve;
    this.timers = timers;
    this.reservedBytes = Request.OVERHEAD_BYTES;
  }

  /** A reader for a request, which may have heap reserved already and may be oversized. */
  static BoundedReader of(Request request, boolean mayPark, DataPlane data) {
    var reader =
        new BoundedReader(
            request.frame().order(ByteOrder.BIG_ENDIAN),
            bytes -> request.reserveHeap(bytes, mayPark),
            data.timers());
    reader.reservedBytes += request.heapBytes();
    if (request.oversizedBytes() > 0) {
      reader.maxFrameBytes = data.limits().maxFrameBytes();
    }
    return reader;
  }

  /** An estimate for the whole request from the part that was read, with a margin. */
  long estimatedBytes() {
    return usedBytes
        * (buffer().limit() - start)
        / Math.max(1, buffer().position() - start)
        / 8
        * 9;
  }

  private void charge(long bytes) {
    usedBytes += bytes;
    if (usedBytes <= reservedBytes) {
      return;
    }
    long nowNanos = timers.nanoTime();
    if (reservedBytes > UNTIMED_BYTES) {
      spentNanos += Math.min(nowNanos - stepStartNanos, MAX_STEP_NANOS);
    }
    stepStartNanos = nowNanos;
    if (spentNanos > TimeUnit.MILLISECONDS.toNanos(MAX_MILLIS)) {
      throw new LimitException("took more than " + MAX_MILLIS + " ms to decode", Long.MAX_VALUE);
    }
    long more = Math.max(STEP_BYTES, usedBytes - reservedBytes);
    if (!reserve.test(more)) {
      throw new LimitException(
          "needs more heap than is free. Send smaller requests or give the broker more memory",
          usedBytes + STEP_BYTES);
    }
    reservedBytes += more;
  }

  @Override
  public byte readByte() {
    charge(FIELD_BYTES);
    return super.readByte();
  }

  @Override
  public short readShort() {
    charge(FIELD_BYTES);
    return super.readShort();
  }

  @Override
  public int readInt() {
    charge(FIELD_BYTES);
    return super.readInt();
  }

  @Override
  public long readLong() {
    charge(FIELD_BYTES);
    return super.readLong();
  }

  @Override
  public int readUnsignedVarint() {
    charge(FIELD_BYTES);
    return super.readUnsignedVarint();
  }

  @Override
  public byte[] readArray(int size) {
    if (size >= 0 && size <= remaining()) {
      // Twice: strings are decoded from the array, and responses often repeat them.
      charge(ARRAY_BYTES + 2L * size);
    }
    return super.readArray(size);
  }

  @Override
  public ByteBuffer readByteBuffer(int length) {
    charge(4 * ARRAY_BYTES);
    return super.readByteBuffer(length);
  }

  /** Returns a view of the whole frame, so that Produce can use the bytes before the records. */
  @Override
  public @Nullable MemoryRecords readRecords(int length) {
    if (length < 0) {
      return null;
    }
    ByteBuffer view = buffer().duplicate();
    readByteBuffer(OversizedProduce.keptBytes(view.position() - start, length, maxFrameBytes));
    return MemoryRecords.readableRecords(view.limit(buffer().position()));
  }
}
