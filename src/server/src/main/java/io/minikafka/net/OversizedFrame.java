package io.minikafka.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/**
 * Runs a {@link FrameFilter} over a frame that exceeds the size limit. The filter may split the
 * frame into smaller requests, called parts. Event loop only.
 */
final class OversizedFrame {
  /**
   * A frame that exceeds the limit by more than this is not read: its length is probably garbage.
   */
  static final int MAX_EXCESS_BYTES = 128 << 20;

  final int declaredBytes;
  final FrameFilter filter;
  private final int limitBytes;

  /** What the current part starts with, until the decoder has copied it. */
  ByteBuf prefix = Unpooled.EMPTY_BUFFER;

  private int maxKeptBytes;
  private boolean laterPart;
  private boolean discarded;
  private int unreadBytes;

  // What is left of the current step.
  private int keepBytes;
  private int discardBytes;
  private boolean finishing;
  private boolean splitting;

  OversizedFrame(int declaredBytes, int maxKeptBytes, FrameFilter filter) {
    this.declaredBytes = declaredBytes;
    this.unreadBytes = declaredBytes;
    this.maxKeptBytes = maxKeptBytes;
    this.limitBytes = maxKeptBytes;
    this.filter = filter;
  }

  /**
   * Skips the input that is not needed.
   *
   * @param frame what was kept so far
   * @return how many of the next bytes to keep, or -1 if the frame is rejected
   */
  int advance(ByteBuf in, ByteBuf frame) {
    while (keepBytes == 0) {
      int skipped = Math.min(discardBytes, in.readableBytes());
      in.skipBytes(skipped);
      discarded |= skipped > 0;
      discardBytes -= skipped;
      unreadBytes -= skipped;
      if (discardBytes > 0 || finishing || splitting) {
        break;
      }
      if (!nextStep(frame)) {
        return -1;
      }
    }
    return keepBytes;
  }

  private boolean nextStep(ByteBuf frame) {
    int start = FrameDecoder.HEADROOM_BYTES;
    int keptBytes = frame.writerIndex() - start;
    switch (filter.next(frame.nioBuffer(start, keptBytes).slice())) {
      case FrameFilter.Keep(int bytes) -> keepBytes = bytes;
      case FrameFilter.Discard(int bytes) -> discardBytes = bytes;
      case FrameFilter.Split(int bytes, ByteBuffer next) -> {
        frame.writerIndex(start + bytes);
        prefix = Unpooled.wrappedBuffer(next);
        splitting = true;
        return unreadBytes > 0;
      }
      case FrameFilter.Finish() -> {
        discardBytes = unreadBytes;
        finishing = true;
      }
      case FrameFilter.Reject() -> {
        return false;
      }
    }
    int bytes = keepBytes + discardBytes;
    return bytes >= 0 && bytes <= unreadBytes && keepBytes <= maxKeptBytes - keptBytes;
  }

  void kept(int bytes) {
    keepBytes -= bytes;
    unreadBytes -= bytes;
  }

  /** The bytes of the whole frame that have not passed the filter. */
  int unreadBytes() {
    return unreadBytes;
  }

  boolean isComplete() {
    return finishing && unreadBytes == 0;
  }

  /** Whether the current part is complete, and another follows. */
  boolean isSplitting() {
    return splitting;
  }

  /** Whether a part has been delivered before the current one. */
  boolean isLaterPart() {
    return laterPart;
  }

  boolean hasDiscarded() {
    return discarded;
  }

  /** Starts the next part, and returns the maximum number of its bytes to keep. */
  int nextPart() {
    splitting = false;
    laterPart = true;
    maxKeptBytes = Math.min(limitBytes, prefix.readableBytes() + unreadBytes);
    return maxKeptBytes;
  }
}
