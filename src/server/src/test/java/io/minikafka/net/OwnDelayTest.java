package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.topic.SettingChange;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * While memory is contended, a client is closed for its own delay and for nothing else. The disk is
 * full, so senders keep their memory.
 */
class OwnDelayTest extends DataPortHarness {
  private static final int TOTAL_BYTES = 1 << 20;
  private static final int CHUNK_BYTES = 100_000;
  private static final int HEAD_BYTES = 2000;
  private static final byte[] LARGE = produce(25);

  private long occupiedBytes;
  private int senders;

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
        1 << 20,
        TOTAL_BYTES,
        16 << 10,
        0);
  }

  @BeforeEach
  void createTopic() throws Exception {
    spool.capacityBytes = 0;
    create("t", 1);
    var larger = List.of(SettingChange.set("max.message.bytes", "3000000"));
    broker.topics.alter("t", larger, false).get();
  }

  @AfterEach
  void releaseMemory() {
    memory.release(occupiedBytes);
  }

  @Test
  void requestLargerThanTheMemoryLimitCompletes() throws Exception {
    var sender = new Sender();
    sender.send(HEAD_BYTES);
    sender.send(2_200_000);
    sender.finish();
  }

  @Test
  void steadySenderAndTheNextInTheQueueFinishWithinTheFrameTimeout() throws Exception {
    var waiting = new Sender();
    var steady = new Sender();
    steady.send(3 * CHUNK_BYTES);
    waiting.sendUnread(CHUNK_BYTES);

    for (int second = 0; second < 20; second++) {
      advanceSeconds(1);
      assertEquals(List.of(), observed.refused);
      steady.send(CHUNK_BYTES);
    }

    steady.finish();
    waiting.finish();
  }

  @Test
  void senderThatKeepsSendingHasTheWholeFrameTimeout() throws Exception {
    Sender sender = contendedSender(0);

    for (int gap = 0; gap < 3; gap++) {
      advanceSeconds(9);
      sender.send(100);
    }

    assertEquals(List.of(), observed.refused);
    sender.finish();
  }

  @Test
  void frameTimeoutIsLoggedWithItsSetting() throws Exception {
    try (var log = new LogLines(WrongProtocol.class.getName())) {
      new Sender().send(HEAD_BYTES);

      advanceUntil("it is closed", () -> observed.refused.size() == 1);

      assertEquals(1, log.lines().size());
      assertTrue(log.lines().getFirst().contains("net.frame-timeout-ms"), log.lines()::toString);
    }
  }

  @Test
  void lateCheckClosesNoConnectionButTheNextPunctualOneDoes() throws Exception {
    contendedSender(9);

    pause(60_000);
    assertEquals(List.of(), observed.refused);

    advanceSeconds(1);
    assertEquals(List.of("paused in a frame"), observed.refused);
  }

  @Test
  void brokerThatIsAlwaysLateStillFindsAStalledSender() throws Exception {
    contendedSender(8);

    pause(2000);
    pause(2000);
    pause(2000);
    pause(2000);

    assertEquals(List.of("paused in a frame"), observed.refused);
  }

  @Test
  void checkSeesInputThatArrivedWhileTheEventLoopsWereStalled() throws Exception {
    Sender sender = contendedSender(9);
    var resumed = new CompletableFuture<Void>();
    var running = new AtomicInteger();
    for (EventExecutor loop : vertx.nettyEventLoopGroup()) {
      running.incrementAndGet();
      loop.execute(() -> {
        running.decrementAndGet();
        resumed.join();
      });
    }
    try {
      await("blocked event loops", () -> running.get() == 0);
      sender.write(CHUNK_BYTES);
      timers.advanceMs(1000);
    } finally {
      resumed.complete(null);
    }
    advanceSeconds(0);

    assertEquals(List.of(), observed.refused);
    sender.finish();
  }

  @Test
  void pauseOfTheBrokerDoesNotCountAgainstAReader() throws Exception {
    WireClient reader = connect(4096);
    for (int i = 0; i < 10; i++) {
      assertEquals(0, reader.ask(produce(1)).error());
    }
    for (int id = 2; id < 40; id++) {
      reader.send(Requests.fetch0(id, 0, "t", 0, 0, 1 << 20));
    }
    advanceSeconds(5);

    pause(60_000);

    assertEquals(List.of(), observed.refused);
    advanceUntil("its own timeout", () -> observed.refused.equals(List.of("send timeout")));
  }

  @Test
  void closeIsLoggedOnceWithTheClientAndTheRemedy() throws Exception {
    try (var log = new LogLines(WrongProtocol.class.getName())) {
      List<Sender> stalled = List.of(new Sender(), new Sender());
      var waiting = new Sender();
      stalled.getFirst().send(HEAD_BYTES);
      stalled.getLast().sendUnread(HEAD_BYTES);
      waiting.sendUnread(HEAD_BYTES);

      for (int i = 1; i <= stalled.size(); i++) {
        int senders = i;
        await("the failed move", () -> spool.entries() == senders);
        awaitSlowFrameTimers();
        advanceUntil("it is closed", () -> observed.refused.size() == senders);
      }

      assertEquals(1, log.lines().size(), log.lines()::toString);
      String line = log.lines().getFirst();
      assertTrue(line.matches(".* 'test' at 127.0.0.1:\\d+ .*stopped.*more memory.*"), line);
    }
  }

  @Test
  void requestThatWaitsToBeAdmittedIsNotIdle() throws Exception {
    var sender = new Sender();
    occupy(2 * TOTAL_BYTES);
    sender.sendUnread(HEAD_BYTES);

    advanceSeconds(90);

    assertEquals(List.of(), observed.refused);
  }

  /** A sender that holds all memory, and has been silent this long while another request waits. */
  private Sender contendedSender(int silentSeconds) throws Exception {
    var waiting = new Sender();
    var sender = new Sender();
    sender.send(3 * CHUNK_BYTES);
    waiting.sendUnread(HEAD_BYTES);
    await("the failed move", () -> spool.entries() == 1 && !sender.describe().held());
    advanceSeconds(1 + silentSeconds);
    return sender;
  }

  private void occupy(long bytes) {
    memory.addToFrames(bytes);
    occupiedBytes += bytes;
  }

  private static byte[] produce(int chunks) {
    byte[][] records = new byte[chunks][];
    Arrays.fill(records, Wire.record(0, 1234, "k", new byte[CHUNK_BYTES]));
    return Requests.produce0(1, "t", 0, records);
  }

  /** Sends {@link #LARGE} piece by piece. */
  private final class Sender {
    private final WireClient client = connect();
    private final long id;
    private final long helloBytes;
    private int sentBytes;

    Sender() throws IOException {
      assertEquals(0, client.ask(Requests.hello(1)).error());
      id = ++senders;
      helloBytes = receivedBytes();
    }

    void write(int bytes) throws IOException {
      client.send(Arrays.copyOfRange(LARGE, sentBytes, sentBytes + bytes));
      sentBytes += bytes;
    }

    void send(int bytes) throws IOException {
      write(bytes);
      await("it is read", () -> receivedBytes() == helloBytes + sentBytes);
    }

    void sendUnread(int bytes) throws IOException {
      write(bytes);
      await("it waits", memory::isContended);
    }

    void finish() throws IOException {
      write(LARGE.length - sentBytes);
      assertEquals(0, client.read().error());
    }

    private long receivedBytes() {
      return describe().receivedBytes();
    }

    ConnectionDescription describe() {
      return server.openConnections().describe(id).join().orElseThrow();
    }
  }
}
