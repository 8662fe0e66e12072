package io.minikafka.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Selects the departures (requests to leave a group) among the requests that a closing connection
 * drops, so that they still run.
 *
 * <p>A client may retry a dropped request elsewhere. A member that has left its group does not
 * retry, and the group would wait for its session to time out.
 */
final class PendingDepartures {
  /**
   * Larger frames are dropped, because these requests bypass the memory limits. A departure holds
   * only a few names.
   */
  static final int MAX_FRAME_BYTES = 16 << 10;

  /**
   * Only this many of the newest frames are kept. Heartbeats can use the same API as a departure,
   * so many candidates may precede the real departure.
   */
  private static final int MAX_FRAMES = 16;

  private final WireProtocol protocol;
  private final Deque<byte[]> frames = new ArrayDeque<>();

  PendingDepartures(WireProtocol protocol) {
    this.protocol = protocol;
  }

  /** Copies the frame if it may be a departure. Call it in the order of arrival. */
  void offer(ByteBuf frame) {
    if (frame.readableBytes() <= MAX_FRAME_BYTES && protocol.mayBeDeparture(frame.nioBuffer())) {
      frames.add(ByteBufUtil.getBytes(frame));
      if (frames.size() > MAX_FRAMES) {
        frames.remove();
      }
    }
  }

  List<byte[]> frames() {
    return List.copyOf(frames);
  }
}
