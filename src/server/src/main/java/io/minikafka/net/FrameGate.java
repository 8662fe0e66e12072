package io.minikafka.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/** Admits the frames of a {@link FrameDecoder}, and provides their memory. Event loop only. */
interface FrameGate {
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

  /** See {@link SpooledFrame#SpooledFrame}. */
  SpooledFrame newSpooledFrame(int bufferBytes, int totalBytes);

  /** Whether the stored parts of incomplete requests take much of the heap for requests. */
  boolean isMuchHeapRetained();

  /** Whether memory is short, so that reads should be small. */
  boolean isMemoryShort();

  /** Whether other frames wait for memory, so that new input will probably be held. */
  boolean othersWait();
}
