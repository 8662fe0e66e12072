package io.minikafka.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;

/**
 * The input that a paused {@link FrameDecoder} has read but not decoded. That is normally one or
 * two socket reads, which no memory limit counts. Event loop only.
 */
final class HeldInput {
  private static final int MAX_BYTES = 128 << 10;

  private final Deque<ByteBuf> reads = new ArrayDeque<>();

  boolean isEmpty() {
    return reads.isEmpty();
  }

  /** The first read does not count, because its buffer may be large and nearly empty. */
  boolean isOverLimit() {
    return reads.stream().skip(1).mapToLong(ByteBuf::capacity).sum() > MAX_BYTES;
  }

  void add(ByteBuf buffer) {
    reads.add(buffer);
  }

  /** Removes the oldest buffer, which the caller then owns. Without input, the buffer is empty. */
  ByteBuf take() {
    return Objects.requireNonNullElse(reads.poll(), Unpooled.EMPTY_BUFFER);
  }

  /** Keeps what is left of the buffer that was being decoded. */
  void putBack(ByteBuf buffer) {
    reads.addFirst(buffer);
  }

  /** Returns a view of all input, which the caller must release. */
  ByteBuf retainedView() {
    return Unpooled.wrappedBuffer(
        reads.stream().map(ByteBuf::retainedSlice).toArray(ByteBuf[]::new));
  }

  void release() {
    while (!reads.isEmpty()) {
      take().release();
    }
  }
}
