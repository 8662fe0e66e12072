package io.minikafka.net;

import io.minikafka.net.WireProtocol.Framing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Admits the frames of a {@link FrameDecoder}, and provides their memory. Event loop only. */
interface FrameGate {
  /**
   * Returns the framing of a connection that starts with these bytes. Null means that the gate has
   * closed the connection or needs the fifth byte.
   *
   * @param firstFour big-endian
   * @param fifth -1 if it has not arrived
   */
  @Nullable Framing framing(int firstFour, int fifth);

  /** Closes the connection and returns true if its client may not send such a long frame. */
  default boolean refuses(int frameBytes) {
    return false;
  }

  /**
   * Reserves a frame's memory. If false, the decoder must wait for {@link FrameDecoder#resume}.
   *
   * @param complete whether all of the frame has arrived
   */
  boolean admit(int frameBytes, boolean complete);

  /** An empty buffer with that capacity, for memory that was granted. */
  ByteBuf allocate(ByteBufAllocator forSmall, int bytes);

  /** Releases the buffer and the memory of a frame that was not delivered, or ends its wait. */
  void release(@Nullable ByteBuf frame);

  /** Whether a frame that starts with these bytes may be written to disk. */
  boolean maySpool(ByteBuffer frame);

  /** See {@link SpooledFrame#SpooledFrame}. */
  SpooledFrame newSpooledFrame(int bufferBytes, int totalBytes);

  /** Closes the connection, because a spooled frame cannot be read back. */
  void spoolFailed();

  /** Whether the stored parts of incomplete requests take much of the heap for requests. */
  boolean isMuchHeapRetained();

  /** Whether memory is short, so that reads should be small. */
  boolean isMemoryShort();

  /** Whether other frames wait for memory, so that new input will probably be held. */
  boolean othersWait();

  /** See {@link WireProtocol#oversizedFrameFilter}. */
  default FrameFilter oversizedFrameFilter() {
    return _ -> new FrameFilter.Reject();
  }

  /** Called when a frame declares an invalid length. Decoding ends. */
  void badLength(int frameBytes);
}
