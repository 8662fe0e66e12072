package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.session.DataSession;
import io.minikafka.net.memory.RequestHeap;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Closing a connection between the parts of a request would make its client repeat the first. */
class SplitRequestTest extends DataPortHarness {
  private static final int HEAP_BYTES = 1 << 20;
  private static final int FRAME_BYTES = 9 << 20;
  private static final byte[] START = ByteBuffer.allocate(4 + 16).putInt(FRAME_BYTES).array();

  private final List<String> parts = new CopyOnWriteArrayList<>();
  private volatile int partHeapBytes = HEAP_BYTES / 4;

  private final class TwoParts implements WireProtocol {
    @Override
    public Framing framing() {
      return new Framing(ByteOrder.BIG_ENDIAN, 2);
    }

    @Override
    public boolean recognizes(int firstFour, int fifth) {
      return true;
    }

    @Override
    public boolean isProduce(ByteBuffer frame) {
      return true;
    }

    @Override
    public FrameFilter oversizedFrameFilter(int maxFrameBytes) {
      var steps =
          List.<FrameFilter.Step>of(
                  new FrameFilter.Keep(8),
                  new FrameFilter.Split(8, ByteBuffer.allocate(2)),
                  new FrameFilter.Keep(100),
                  new FrameFilter.Finish())
              .iterator();
      return _ -> steps.next();
    }

    @Override
    public Consumer<Request> open(DataSession session, SocketAddress local, SocketAddress remote) {
      return request -> {
        request.begin(0, true, false);
        if (request.reserveHeap(partHeapBytes, false)) {
          end(request, "stored");
        } else if (!request.awaitHeap(
            partHeapBytes, partHeapBytes, false, () -> end(request, "stored"))) {
          end(request, "refused");
        }
      };
    }

    private void end(Request request, String outcome) {
      request.respond(_ -> {});
      parts.add(outcome);
    }
  }

  @Override
  protected List<WireProtocol> protocols() {
    return List.of(new TwoParts());
  }

  @Override
  protected long requestHeapBytes() {
    return HEAP_BYTES;
  }

  @Override
  protected NetSettings settings() {
    return new NetSettings(
        "127.0.0.1",
        0,
        2,
        8 << 20,
        100,
        60_000,
        30_000,
        false,
        30_000,
        32 << 20,
        64 << 20,
        16 << 10,
        0);
  }

  @Test
  void slowSendersLeaveMostOfTheHeapToOthers() throws IOException {
    List<WireClient> slow = new ArrayList<>(List.of(begin()));
    for (int i = 1; i <= 5; i++) {
      int senders = i;
      slow.add(connect().send(START));
      await("its first part", () -> parts.size() - 1 + spool.entries() == senders);
    }

    assertTrue(memory.heap().tryReserve(RequestHeap.Kind.PROMPT, HEAP_BYTES / 2));
    memory.heap().release(HEAP_BYTES / 2);

    for (WireClient client : slow) {
      client.send(new byte[FRAME_BYTES - 16]);
    }
    await("all parts", () -> parts.size() == 12);
    assertEquals(Collections.nCopies(12, "stored"), parts);
    awaitEmptyHeap();
    assertFalse(memory.heap().isMuchRetained());
  }

  @Test
  void laterPartsWaitForTheHeapThatFirstPartsHaveFilled() throws IOException {
    spool.capacityBytes = 0;
    for (WireClient client : List.of(begin(), begin(), begin(), begin())) {
      client.send(new byte[FRAME_BYTES - 16]);
    }
    await("all parts", () -> parts.size() == 8);
    assertEquals(Collections.nCopies(8, "stored"), parts);
    awaitEmptyHeap();
  }

  @Test
  void aRequestThatCanNeverFitIsRefused() throws IOException {
    partHeapBytes = HEAP_BYTES / 3 * 2;
    begin().send(new byte[FRAME_BYTES - 16]);
    await("both parts", () -> parts.size() == 2);
    assertEquals(List.of("stored", "refused"), parts);
    awaitEmptyHeap();
  }

  @Test
  void aSenderMayPauseForTenSecondsWhileOthersWaitForMemory() throws IOException {
    spool.capacityBytes = 0;
    begin();
    memory.addToFrames(2 * memory.limitBytes());
    WireClient other = connect().send(Wire.hex("00000002 0001"));
    await("contention", memory::isContended);
    awaitSlowFrameTimers();
    long closedMs = advanceUntil("closed", () -> !observed.refused.isEmpty());
    other.close();
    memory.release(2 * memory.limitBytes());
    assertTrue(closedMs >= 10_000 && closedMs < 20_000, "closed after " + closedMs);
    awaitEmptyHeap();
  }

  private WireClient begin() throws IOException {
    int before = parts.size();
    WireClient client = connect().send(START);
    await("the first part", () -> parts.size() > before);
    // This runs on the event loop, which has then admitted the second part.
    server.openConnections().describe(before + 1).join();
    return client;
  }

  private void awaitEmptyHeap() {
    await("all heap back", () -> memory.heap().tryReserve(RequestHeap.Kind.PROMPT, HEAP_BYTES));
    assertFalse(memory.heap().tryReserve(RequestHeap.Kind.PROMPT, 1));
    memory.heap().release(HEAP_BYTES);
  }
}
