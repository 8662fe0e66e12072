package io.minikafka.net;

import io.minikafka.broker.session.DataSession;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/** A protocol of the data port. A connection's first five bytes select its protocol. */
public interface WireProtocol {
  /**
   * How a protocol delimits its frames. Each starts with the number of bytes that follow, as a
   * 32-bit integer in byte order {@code order}.
   */
  record Framing(ByteOrder order, int minFrameBytes) {}

  Framing framing();

  /**
   * Returns a filter that decides what to keep of one frame above {@code maxFrameBytes}. The
   * default filter closes the connection.
   */
  default FrameFilter oversizedFrameFilter(int maxFrameBytes) {
    return _ -> new FrameFilter.Reject();
  }

  /**
   * Whether the frame might be a request to leave a group, judging by its API key. If such a
   * request is still queued when its connection closes, the handler gets a copy anyway, so that the
   * group need not wait for the member's session timeout. See {@link Request#isConnectionClosed}.
   *
   * @param frame the big-endian request, starting at the buffer's position; do not move that
   *     position
   */
  default boolean mayBeDeparture(ByteBuffer frame) {
    return false;
  }

  /**
   * Whether the frame is a produce request, judging by its API key. No other request is spooled,
   * because it could contain a password.
   *
   * @param frame the request's first bytes, as for {@link #mayBeDeparture}
   */
  default boolean isProduce(ByteBuffer frame) {
    return false;
  }

  /**
   * Whether the frame might be a one-way request, which gets no response. A client never retries
   * such a request, so the handler gets it even after the client has disconnected.
   *
   * @param frame the request's first bytes, as for {@link #mayBeDeparture}
   */
  default boolean mayBeOneWay(ByteBuffer frame) {
    return false;
  }

  /** Whether fetched records are normally copied into the socket, and not sent with sendfile. */
  default boolean copiesRecords() {
    return false;
  }

  /**
   * Whether a connection that starts with these bytes speaks this protocol.
   *
   * @param firstFour the first four bytes, big-endian
   * @param fifth the fifth byte, or -1 if it has not arrived. For -1, return whether any value
   *     would match
   */
  boolean recognizes(int firstFour, int fifth);

  /**
   * Returns the handler of one connection's requests. The handler is called on the event loop in
   * arrival order, must neither block nor throw, and must respond to each request exactly once.
   */
  Consumer<Request> open(
      DataSession session, SocketAddress localAddress, SocketAddress remoteAddress);
}
