package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.session.DataSession;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A second protocol on the data port: big-endian, ordered, with optional responses. */
class WireProtocolTest extends DataPortHarness {
  private final Deque<Request> received = new ConcurrentLinkedDeque<>();

  private final class BigEndian implements WireProtocol {
    @Override
    public Framing framing() {
      return new Framing(ByteOrder.BIG_ENDIAN, 2);
    }

    @Override
    public boolean recognizes(int firstFour, int fifth) {
      return firstFour >>> 24 < 4 && fifth <= 0;
    }

    @Override
    public Consumer<Request> open(
        DataSession session, SocketAddress localAddress, SocketAddress remoteAddress) {
      return request -> {
        request.begin(0, true, false);
        received.add(request);
      };
    }
  }

  @Override
  protected List<WireProtocol> protocols() {
    return List.of(new BigEndian(), broker.protocols().getFirst());
  }

  @Test
  void responsesKeepRequestOrderAndMayBeOmitted() throws Exception {
    WireClient client =
        connect().send(Wire.hex("00000002 0001 00000002 0002 00000003 000304 00000002 0005"));
    await("all requests", () -> received.size() == 4);
    received
        .removeLast()
        .respond(
            new Response() {
              @Override
              public void encode(ResponseEncoder out) {}

              @Override
              public Optional<CloseReason> closes() {
                return Optional.of(CloseReason.FAILED);
              }
            });
    echo(received.removeLast());
    received.removeLast().respond(out -> {});
    echo(received.removeLast());

    assertArrayEquals(
        Wire.hex("00000002 0001 00000003 000304"), client.socket().getInputStream().readAllBytes());
    assertEquals(List.of("failed"), observed.refused);
  }

  @Test
  void ambiguousLengthWaitsForTheFifthByte() throws Exception {
    create("t", 1);
    byte[] frame = Wire.body().str("t").raw(new byte[256 - 11]).frame(2, 0, 1);
    WireClient client = connect().send(Arrays.copyOf(frame, 4));
    await(
        "the length",
        () ->
            server
                .openConnections()
                .describe(1)
                .join()
                .filter(c -> c.receivedBytes() == 4)
                .isPresent());
    assertEquals(0, client.ask(Arrays.copyOfRange(frame, 4, frame.length)).error());
    assertTrue(received.isEmpty());
  }

  private static void echo(Request request) {
    ByteBuffer copy = ByteBuffer.allocate(8).put(request.frame()).flip();
    request.respond(out -> out.frame(ByteOrder.BIG_ENDIAN, sink -> sink.raw(copy)));
  }
}
