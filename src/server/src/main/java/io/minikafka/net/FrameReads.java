package io.minikafka.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Chooses the buffer for each socket read. The rest of a large frame goes directly into the frame's
 * own buffer, because another copy would cost as much as computing the frame's checksums. Other
 * input goes into a buffer whose size adapts to the traffic. Event loop only.
 */
final class FrameReads implements RecvByteBufAllocator {
  /**
   * The smallest adaptive read size without TLS. It equals the largest buffer that Netty caches per
   * thread. A read that fills its buffer enlarges the next buffer.
   */
  private static final int LEAST_BYTES = 32 << 10;

  /**
   * The initial read size. It is large, because a system call and a wake-up for each 64 KiB would
   * halve the throughput of small frames.
   */
  private static final int FIRST_BYTES = 256 << 10;

  static final int MOST_BYTES = 1 << 20;

  /**
   * After this many reads, the received batches are written and other connections get their turn.
   */
  private static final int READS_PER_BURST = 4;

  /**
   * The read size after a large frame. The next frame is probably large too. Its first read must be
   * copied into the frame's buffer, so that read is kept small. This size also applies while memory
   * is short, because no limit counts a paused connection's input, and to the reads that Netty
   * forces on a paused connection.
   */
  private static final int LITTLE_BYTES = 16 << 10;

  /**
   * The read size while frames wait for memory. Every connection may then be paused, and each keeps
   * its last read buffer.
   */
  private static final int LEAST_HELD_BYTES = 1 << 10;

  /**
   * TLS reads are small, because an incomplete TLS record retains its read buffer, and a paused
   * connection holds a whole read.
   */
  private static final int MAX_TLS_BYTES = 32 << 10;

  /**
   * A read for the spool is held until it is written. Each takes a sixteenth of what is left of
   * this limit, so that a slow or full disk does not multiply the held input. Two such reads are
   * within what a paused decoder may hold.
   */
  private static final int SPOOL_BYTES = 1 << 20;

  private final RecvByteBufAllocator adaptive;
  private final boolean tls;

  private final FrameDecoder decoder;
  private final Spooler spooler;
  private boolean filledLastRead;

  FrameReads(FrameDecoder decoder, Spooler spooler, boolean tls) {
    this.spooler = spooler;
    this.tls = tls;
    this.adaptive =
        tls
            ? new AdaptiveRecvByteBufAllocator(LEAST_HELD_BYTES, LEAST_HELD_BYTES, MAX_TLS_BYTES)
                .maxMessagesPerRead(MOST_BYTES / MAX_TLS_BYTES)
            : new AdaptiveRecvByteBufAllocator(LEAST_BYTES, FIRST_BYTES, MOST_BYTES)
                .maxMessagesPerRead(READS_PER_BURST);
    this.decoder = decoder;
  }

  /**
   * Whether the latest read filled its buffer, so that the socket may hold more input. If that read
   * took exactly the last bytes, no further read might follow. So rely on this only if bytes have
   * arrived recently.
   */
  boolean hasUnreadInput() {
    return filledLastRead;
  }

  @Override
  @SuppressWarnings("deprecation") // Netty's interface requires the deprecated type.
  public Handle newHandle() {
    return new Reading((ExtendedHandle) adaptive.newHandle());
  }

  private final class Reading extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle handle;

    Reading(ExtendedHandle handle) {
      super(handle);
      this.handle = handle;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      ByteBuf rest = tls ? null : decoder.restOfLargeFrame();
      if (rest != null) {
        return rest;
      }
      if (decoder.isSpooling()) {
        return allocator.ioBuffer(withinFrame((int) (SPOOL_BYTES - spooler.heldBytes()) / 16));
      }
      if (decoder.othersWait()) {
        return allocator.ioBuffer(withinFrame(decoder.holdsMemory() ? MAX_TLS_BYTES : 0));
      }
      return (!tls && decoder.lastWasLarge()) || decoder.isMemoryShort() || decoder.isHeld()
          ? allocator.ioBuffer(LITTLE_BYTES)
          : handle.allocate(allocator);
    }

    /** Limits a read, so that little of the next frame is held. */
    private int withinFrame(int bytes) {
      int most = tls ? Math.min(bytes, MAX_TLS_BYTES) : bytes;
      return Math.max(LEAST_HELD_BYTES, Math.min(most, decoder.missingBytes()));
    }

    @Override
    public void lastBytesRead(int bytes) {
      filledLastRead = bytes == attemptedBytesRead();
      handle.lastBytesRead(bytes);
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
      return handle.continueReading(maybeMoreData);
    }
  }
}
