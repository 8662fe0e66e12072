package io.minikafka.net;

import java.nio.ByteBuffer;

/**
 * Chooses the parts of an oversized frame that its protocol needs in order to respond with an
 * error. The rest is discarded as it arrives. One instance serves one frame, on its event loop.
 */
public interface FrameFilter {
  /** How far the parts that are kept may exceed the frame limit. */
  int EXTRA_BYTES = 256 << 10;

  /** What to do with the next bytes of the frame. */
  sealed interface Step {}

  record Keep(int bytes) implements Step {}

  record Discard(int bytes) implements Step {}

  /** Discards the rest and delivers the frame. */
  record Finish() implements Step {}

  /** Closes the connection: the request is malformed, or has no suitable error response. */
  record Reject() implements Step {}

  /**
   * Called at the start of the frame and after each step.
   *
   * @param kept big-endian; what was kept so far, from index 0 to the limit
   */
  Step next(ByteBuffer kept);
}
