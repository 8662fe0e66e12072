package io.minikafka.net;

import io.minikafka.broker.session.DataSession;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Serves a protocol only while the broker holds its cluster's lease, the time-limited right to
 * lead. Without the lease, another broker may lead, and a response such as "offset out of range"
 * could be stale. The connection is closed instead, and every client then retries.
 *
 * <p>The lease is checked again for the response, because it can expire while a request waits. Even
 * a successful write does not prove leadership. A new leader fences the old leader's ledger (its
 * part of the shared log), but once that ledger is deleted, storage nodes confirm writes to it
 * again.
 *
 * @param lease called on any thread, before each request and each response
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
  public boolean copiesRecords() {
    return protocol.copiesRecords();
  }

  @Override
  public boolean isProduce(ByteBuffer frame) {
    return protocol.isProduce(frame);
  }

  @Override
  public boolean mayBeOneWay(ByteBuffer frame) {
    return protocol.mayBeOneWay(frame);
  }

  @Override
  public boolean mayBeDeparture(ByteBuffer frame) {
    return protocol.mayBeDeparture(frame);
  }

  @Override
  public boolean recognizes(int firstFour, int fifth) {
    return protocol.recognizes(firstFour, fifth);
  }

  @Override
  public Consumer<Request> open(
      DataSession session, SocketAddress localAddress, SocketAddress remoteAddress) {
    Consumer<Request> handler = protocol.open(session, localAddress, remoteAddress);
    return new Consumer<>() {
      // Stays set even if the lease returns, so that no later produce request overtakes a refused
      // one.
      private boolean refused;

      @Override
      public void accept(Request request) {
        refused |= !lease.getAsBoolean();
        if (refused) {
          request.respond(Response.close(CloseReason.NO_LEASE));
        } else {
          request.leased = LeasedProtocol.this;
          handler.accept(request);
        }
      }
    };
  }

  /** Returns the response, or one that closes the connection if the lease is lost. */
  Response ifLeased(Response response) {
    return lease.getAsBoolean() ? response : new Withheld(response);
  }

  private record Withheld(Response response) implements Response {
    @Override
    public void encode(ResponseEncoder out) {
      discard();
    }

    @Override
    public void discard() {
      response.discard();
    }

    @Override
    public Optional<CloseReason> closes() {
      return Optional.of(CloseReason.NO_LEASE);
    }

    @Override
    public long heapBytes() {
      return response.heapBytes();
    }
  }
}
