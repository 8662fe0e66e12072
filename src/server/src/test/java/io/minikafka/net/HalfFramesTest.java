package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.protocol.Api;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients that begin frames and do not end them, where memory is short. */
class HalfFramesTest extends DataPortHarness {
  private static final int TOTAL_BYTES = 8 << 20;
  private static final byte[] LARGE =
      Wire.body().str("t").u32(0).u32(1).blob(new byte[7 << 20]).frame(3, 0, 7);

  @Override
  protected NetSettings settings() {
    return new NetSettings(
        "127.0.0.1",
        0,
        2,
        8 << 20,
        1_000,
        60_000,
        10_000,
        false,
        10_000,
        8 << 20,
        TOTAL_BYTES,
        16 << 10,
        0);
  }

  @BeforeEach
  void createTopic() throws Exception {
    create("t", 1);
  }

  private static byte[] produce(int bytes) {
    return produce(new byte[bytes]);
  }

  private static byte[] produce(byte[] value) {
    return Requests.produce0(1, "t", 0, Wire.record(0, 1234, "k", value));
  }

  /** Sends most of a frame. */
  private void begin() throws IOException {
    send(connect(), Arrays.copyOf(LARGE, 6 << 20));
  }

  /** From a thread of its own, since not all may be read. */
  private static void send(WireClient client, byte[] bytes) {
    Thread.ofVirtual()
        .start(() -> {
          try {
            client.send(bytes);
          } catch (IOException e) {
            // Closed before it was read.
          }
        });
  }

  @Test
  void announcedFramesTakeNoMemory() throws Exception {
    for (int i = 0; i < 20; i++) {
      connect().send(Arrays.copyOf(LARGE, 1000));
    }

    assertEquals(0, connect().ask(produce(900_000)).error());

    await("no memory in use", () -> memory.usedBytes() == 0);
    assertEquals(0, spool.entries());
    assertEquals(List.of(), observed.refused);
  }

  @Test
  void slowFrameStaysInMemoryWhileNobodyWaits() throws Exception {
    var slow = new HalfSent(0);
    await("it has memory", () -> memory.usedBytes() > 0);
    awaitSlowFrameTimers();

    slow.finish();

    assertEquals(0, spool.entries());
  }

  @Test
  void stalledFramesDelayNobodyAndLoseTheirSpaceAtTheFrameTimeout() throws Exception {
    for (int i = 0; i < 8; i++) {
      begin();
    }
    await("all but one are spooled", () -> spool.usedBytes() >= 7 * ((6 << 20) - 4));

    assertEquals(0, connect().ask(produce(15_000)).error());
    assertEquals(0, connect().ask(produce(900_000)).error());
    assertEquals(List.of(), observed.refused);

    long afterMs = advanceUntil("all are closed", () -> observed.refused.size() == 8);
    assertTrue(afterMs >= settings().frameTimeoutMs(), afterMs + " ms");
    await("all is freed", () -> spool.usedBytes() == 0 && memory.usedBytes() == 0);
  }

  @Test
  void slowFramesDelayNobodyAndArriveIntact() throws Exception {
    List<HalfSent> slow = halfSent(20);
    awaitNoContention();

    assertEquals(0, connect().ask(produce(900_000)).error());

    assertTrue(spool.usedBytes() > 0);
    finishAll(slow);
  }

  @Test
  void spooledFrameKeepsItsPlaceAmongTheConnectionsRequests() throws Exception {
    HalfSent slow = spooled();

    slow.client.send(slow.rest(), produce(10), produce(900_000));

    for (long offset = 0; offset < 3; offset++) {
      assertEquals(offset, slow.client.read().body().getLong());
    }
  }

  @Test
  void otherRequestsNeverReachTheDiskAndAreClosedIfTheyStall() throws Exception {
    byte[] login = Wire.body().blob(new byte[7 << 20]).frame(Api.AUTHENTICATE.code(), 1, 7);
    connect().send(Arrays.copyOf(login, 5000));
    await("it has memory", () -> memory.usedBytes() > 0);
    memory.addToFrames(1 << 20);
    WireClient waiting = connect();
    send(waiting, produce(900_000));
    await("contention", memory::isContended);
    awaitSlowFrameTimers();
    assertEquals(0, spool.entries());

    advanceUntil("it is closed", () -> !observed.refused.isEmpty());

    assertEquals(0, waiting.read().error());
    memory.release(1 << 20);
  }

  @Test
  void fullDiskClosesNobodyAndSmallRequestsPass() throws Exception {
    spool.capacityBytes = 0;
    try (var log = new LogLines(Spooler.class.getName())) {
      List<HalfSent> slow = halfSent(12);
      await("the failed moves", () -> spool.entries() == 9 && !log.lines().isEmpty());

      assertEquals(0, connect().ask(Requests.fetch0(1, 0, "t", 0, 0, 1000)).error());

      finishAll(slow);
      assertEquals(1, log.lines().size(), log.lines()::toString);
    }
  }

  @Test
  void spooledFramesReturnToMemoryWhenTheDiskFills() throws Exception {
    List<HalfSent> slow = halfSent(20);
    awaitNoContention();
    spool.capacityBytes = spool.usedBytes() + 100_000;

    finishAll(slow);
  }

  @Test
  void stalledDiskClosesNobodyAndSmallRequestsPass() throws Exception {
    spool.stall();
    List<HalfSent> slow = halfSent(12);
    await("the stalled moves", () -> spool.entries() == 9);

    advanceSeconds(30);
    assertEquals(0, connect().ask(Requests.fetch0(1, 0, "t", 0, 0, 1000)).error());

    spool.resume();
    finishAll(slow);
  }

  @Test
  void memoryOfAClosedConnectionStaysCountedUntilItsWriteEnds() throws Exception {
    spool.stall();
    halfSent(12);
    await("the stalled moves", () -> spool.entries() == 9);
    long usedBytes = memory.usedBytes();

    for (long id = 1; id <= 12; id++) {
      server.openConnections().close(id).join();
    }

    assertEquals(usedBytes, memory.usedBytes());
  }

  @Test
  void unreadableSpoolClosesTheConnectionAndStoresNothing() throws Exception {
    HalfSent slow = spooled();
    spool.unreadable = true;

    slow.client.send(slow.rest());

    assertTrue(slow.client.isClosed());
    assertEquals(List.of("failed"), observed.refused);
    assertEquals(0, connect().ask(produce(10)).body().getLong());
  }

  @Test
  void stalledSmallFramesDelayNoCompleteOneOnAFullDisk() throws Exception {
    spool.capacityBytes = 0;
    memory.addToFrames(TOTAL_BYTES - (1 << 20));
    byte[] half = Arrays.copyOf(produce(15_000), 2000);
    for (int i = 0; i < 80; i++) {
      connect().send(half);
    }
    await("some wait", memory::isContended);

    assertEquals(0, connect().ask(produce(500)).error());

    assertEquals(List.of(), observed.refused);
    memory.release(TOTAL_BYTES - (1 << 20));
  }

  private HalfSent spooled() throws IOException {
    var slow = new HalfSent(0);
    await("it has memory", () -> memory.usedBytes() > 0);
    memory.addToFrames(TOTAL_BYTES);
    WireClient waiting = connect().send(Requests.hello(1));
    await("it is spooled", () -> spool.usedBytes() > 0);
    memory.release(TOTAL_BYTES);
    assertEquals(0, waiting.read().error());
    return slow;
  }

  /** Nine of them fill the memory. */
  private List<HalfSent> halfSent(int count) throws IOException {
    List<HalfSent> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(new HalfSent(i));
    }
    return all;
  }

  private void awaitNoContention() {
    await("nobody waits", () -> spool.entries() >= 11 && !memory.isContended());
  }

  private void finishAll(List<HalfSent> slow) throws IOException {
    slow.forEach(one -> send(one.client, one.rest()));
    for (HalfSent one : slow) {
      one.assertStored();
    }
    assertEquals(List.of(), observed.refused);
  }

  /** A produce request of which only the start has been sent. */
  private final class HalfSent {
    private static final int SENT_BYTES = 20_000;

    final WireClient client = connect();
    private final byte[] value = new byte[900_000];

    HalfSent(long seed) throws IOException {
      new Random(seed).nextBytes(value);
      client.send(Arrays.copyOf(produce(value), SENT_BYTES));
    }

    byte[] rest() {
      byte[] request = produce(value);
      return Arrays.copyOfRange(request, SENT_BYTES, request.length);
    }

    void finish() throws IOException {
      client.send(rest());
      assertStored();
    }

    void assertStored() throws IOException {
      WireClient.Answer stored = client.read();
      assertEquals(0, stored.error());
      byte[] fetched =
          client.ask(Requests.fetch0(2, 0, "t", 0, stored.body().getLong(), 1)).bytes();
      assertArrayEquals(
          value, Arrays.copyOfRange(fetched, fetched.length - value.length, fetched.length));
    }
  }
}
