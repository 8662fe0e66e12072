package io.minikafka.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The input that a paused {@link FrameDecoder} has read but not decoded. That is normally one or
 * two socket reads, which no memory limit counts.
 *
 * <p>When the client disconnects, Netty's epoll transport delivers all remaining input, even if
 * reading is paused. Each buffer of that <em>backlog</em> needs a reservation, which ends when the
 * decoder takes the buffer. Event loop only.
 */
final class HeldInput {
  /** The limit for several reads without a reservation. */
  private static final int MAX_UNRESERVED_BYTES = 128 << 10;

  private final FrameGate gate;
  private final Deque<Read> reads = new ArrayDeque<>();

  private record Read(ByteBuf buffer, int reservedBytes) {}

  HeldInput(FrameGate gate) {
    this.gate = gate;
  }

  boolean isEmpty() {
    return reads.isEmpty();
  }

  /**
   * Appends a socket read, and returns false if that exceeds the limit. The read is kept even then,
   * because closing the connection looks for {@link PendingDepartures} in it.
   */
  boolean add(ByteBuf buffer, boolean keepsBacklog) {
    int bytes = buffer.capacity();
    boolean isFree =
        reads.isEmpty() || (!hasBacklog() && heldBytes() + bytes <= MAX_UNRESERVED_BYTES);
    reads.add(new Read(buffer, 0));
    if (isFree) {
      return true;
    }
    if (!keepsBacklog || !gate.reserveBacklog(bytes)) {
      return false;
    }
    reads.removeLast();
    reads.add(new Read(buffer, bytes));
    return true;
  }

  private boolean hasBacklog() {
    return reads.getLast().reservedBytes > 0;
  }

  private long heldBytes() {
    return reads.stream().mapToLong(read -> read.buffer.capacity()).sum();
  }

  /** Removes the oldest buffer, which the caller then owns. Without input, the buffer is empty. */
  ByteBuf take() {
    Read oldest = reads.poll();
    if (oldest == null) {
      return Unpooled.EMPTY_BUFFER;
    }
    gate.releaseBacklog(oldest.reservedBytes);
    return oldest.buffer;
  }

  /** Keeps what is left of the buffer that was being decoded. */
  void putBack(ByteBuf buffer) {
    reads.addFirst(new Read(buffer, 0));
  }

  /** Returns a view of all input, which the caller must release. */
  ByteBuf retainedView() {
    return Unpooled.wrappedBuffer(
        reads.stream().map(read -> read.buffer.retainedSlice()).toArray(ByteBuf[]::new));
  }

  void release() {
    while (!reads.isEmpty()) {
      take().release();
    }
  }
}
