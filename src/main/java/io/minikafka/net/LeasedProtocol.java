package io.minikafka.net;

import io.minikafka.broker.data.Session;
import java.net.SocketAddress;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Serves a protocol only while the broker holds its cluster's lease. Without it, another broker may
 * lead, and an answer such as "offset out of range" could be stale. The connection is closed
 * instead, which every client retries.
 *
 * @param lease called on the event loop before each request
 */
public record LeasedProtocol(WireProtocol protocol, BooleanSupplier lease) implements WireProtocol {
  @Override
  public Framing framing() {
    return protocol.framing();
  }

  @Override
  public FrameFilter oversizedFrameFilter(int maxFrameBytes) {
    return protocol.oversizedFrameFilter(maxFrameBytes);
  }

  @Override
  public boolean recognizes(int firstFour, int fifth) {
    return protocol.recognizes(firstFour, fifth);
  }

  @Override
  public Consumer<Request> open(
      Session session, SocketAddress localAddress, SocketAddress remoteAddress) {
    Consumer<Request> handler = protocol.open(session, localAddress, remoteAddress);
    return new Consumer<>() {
      // A later produce request must not overtake a refused one if the lease returns.
      private boolean refused;

      @Override
      public void accept(Request request) {
        refused |= !lease.getAsBoolean();
        if (refused) {
          request.respond(Response.close(CloseReason.NO_LEASE));
        } else {
          handler.accept(request);
        }
      }
    };
  }
}
