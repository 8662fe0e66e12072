package io.minikafka.net.relay;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.bookkeeper.client.api.Handle;

/**
 * Counts the buffers that relays have read and not yet written. A socket has one such buffer at a
 * time. Reads become small at half of the limit, so stalled clients cannot stop the others. Any
 * thread.
 */
final class RelayMemory extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int MAX_READ_BYTES = 64 << 10;
  private static final int READS_PER_TURN = 16;

  private final long limitBytes;
  private final int smallReadBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  RelayMemory(long limitBytes, int maxSockets) {
    super(READS_PER_TURN);
    this.limitBytes = limitBytes;
    this.smallReadBytes =
        Integer.highestOneBit(Math.clamp(limitBytes / 2 / maxSockets, 1, MAX_READ_BYTES));
  }

  /** Counts the bytes in any case, and returns whether they fit. */
  boolean add(int bytes) {
    return usedBytes.addAndGet(bytes) <= limitBytes;
  }

  void release(int bytes) {
    usedBytes.addAndGet(-bytes);
  }

  @Override
  @SuppressWarnings("deprecation") // The abstract method has a deprecated return type.
  public Handle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        return usedBytes.get() + MAX_READ_BYTES <= limitBytes / 2 ? MAX_READ_BYTES : smallReadBytes;
      }
    };
  }
}
