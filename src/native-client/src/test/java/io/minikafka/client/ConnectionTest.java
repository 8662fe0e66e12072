package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.Timers;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Sink;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.Produce;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ConnectionTest {
  private static final Fetch.RequestV2 FETCH =
      new Fetch.RequestV2(0, new Fetch.Request(0, 0, 0, 0, List.of()), List.of());

  private final CountDownLatch closed = new CountDownLatch(1);

  private Connection connect(FakeServer server, Timers timers) throws IOException {
    return new Connection(
        server.client().maxFrameBytes(20 << 20).build(),
        0,
        timers,
        Clients.runtime(timers).threads(),
        connection -> closed.countDown());
  }

  private static Exchange<Metadata.Response> ask(Connection connection, String topic) {
    return connection.call(Metadata.V1, new Metadata.Request(List.of(topic)), 1_000);
  }

  private static Throwable failure(CompletableFuture<?> future) {
    return future.handle((answer, thrown) -> thrown).join();
  }

  @Test
  void responsesAreMatchedToTheirRequestsInAnyOrder() throws Exception {
    List<FakeServer.Request> held = new ArrayList<>();
    try (FakeServer server = new FakeServer()) {
      server.next(
          Api.METADATA,
          held::add,
          held::add,
          request -> {
            request.reply(new Metadata.Response("3", List.of(), List.of()));
            held.get(0).reply(new Metadata.Response("1", List.of(), List.of()));
            held.get(1).reply(new Metadata.Response("2", List.of(), List.of()));
          });
      Connection connection = connect(server, new HandTimers());

      List<Exchange<Metadata.Response>> asked =
          List.of(ask(connection, "a"), ask(connection, "b"), ask(connection, "c"));

      assertEquals(
          List.of("1", "2", "3"),
          asked.stream().map(exchange -> exchange.answer().join().clusterId()).toList());
      connection.close(new ConnectionException("the test is over", null));
    }
  }

  @Test
  void closingFailsPendingRequestsInOrder() throws Exception {
    try (FakeServer server = new FakeServer()) {
      server.next(Api.METADATA, request -> {}, request -> {}, request -> {});
      Connection connection = connect(server, new HandTimers());
      List<String> failed = new ArrayList<>();
      List<CompletableFuture<?>> all = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        all.add(
            ask(connection, name)
                .answer()
                .handle((answer, thrown) -> failed.add(name + ": " + thrown.getMessage())));
      }

      connection.close(new ConnectionException("over", null));

      all.forEach(CompletableFuture::join);
      assertEquals(List.of("a: over", "b: over", "c: over"), failed);
      closed.await();
    }
  }

  @Test
  void aClosedConnectionFailsNewRequestsAsNotSent() throws Exception {
    try (FakeServer server = new FakeServer()) {
      Connection connection = connect(server, new HandTimers());
      connection.close(new ConnectionException("over", null));

      Exchange<?> exchange = ask(connection, "a");

      assertEquals("over", failure(exchange.answer()).getMessage());
      assertFalse(exchange.mayHaveBeenSent());
      assertFalse(connection.isOpen());
    }
  }

  @Test
  void aRequestTimeoutClosesTheConnectionAndNamesTheRequest() throws Exception {
    HandTimers timers = new HandTimers();
    try (FakeServer server = new FakeServer()) {
      server.next(Api.METADATA, request -> {}, request -> {});
      Connection connection = connect(server, timers);
      Exchange<?> patient = connection.call(Metadata.V1, new Metadata.Request(List.of("a")), 5_000);
      timers.advanceMs(500);
      Exchange<?> hasty = ask(connection, "b");
      timers.advanceMs(999);
      assertTrue(connection.isOpen());

      timers.advanceMs(1);

      assertEquals(
          server.address() + " did not respond to METADATA v1 within 1000 ms",
          failure(hasty.answer()).getMessage());
      assertInstanceOf(ConnectionException.class, failure(patient.answer()));
      assertFalse(connection.isOpen());
    }
  }

  @Test
  void aResponseBeforeTheDeadlineLeavesTheConnectionOpen() throws Exception {
    HandTimers timers = new HandTimers();
    try (FakeServer server = new FakeServer().topic("t", 3)) {
      Connection connection = connect(server, timers);
      ask(connection, "t").answer().join();

      timers.advanceMs(100_000);

      assertEquals(3, ask(connection, "t").answer().join().topics().getFirst().partitions().size());
      connection.close(new ConnectionException("the test is over", null));
    }
  }

  @Test
  void eachPipelinedRequestGetsTheFullTimeoutFromASequentialServer() throws Exception {
    HandTimers timers = new HandTimers();
    Semaphore turn = new Semaphore(0);
    FakeServer.Behaviour inTurn =
        request -> {
          turn.acquire();
          request.answer();
        };
    try (FakeServer server = new FakeServer().topic("t", 3)) {
      server.next(Api.METADATA, inTurn, inTurn, inTurn, request -> {});
      Connection connection = connect(server, timers);
      List<Exchange<Metadata.Response>> asked = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        asked.add(ask(connection, "t"));
      }

      for (int i = 0; i < 3; i++) {
        timers.advanceMs(900);
        turn.release();
        assertEquals(3, asked.get(i).answer().join().topics().getFirst().partitions().size());
      }

      timers.advanceMs(999);
      assertTrue(connection.isOpen());
      timers.advanceMs(1);
      assertFalse(connection.isOpen());
    }
  }

  @Test
  void responsesToLaterRequestsDoNotExtendATimeout() throws Exception {
    HandTimers timers = new HandTimers();
    try (FakeServer server = new FakeServer().topic("t", 3)) {
      server.next(Api.METADATA, request -> {});
      Connection connection = connect(server, timers);
      Exchange<?> forgotten = ask(connection, "t");
      for (int i = 0; i < 9; i++) {
        timers.advanceMs(100);
        ask(connection, "t").answer().join();
      }
      assertTrue(connection.isOpen());

      timers.advanceMs(100);

      assertInstanceOf(ConnectionException.class, failure(forgotten.answer()));
    }
  }

  @Test
  void aResponseThatKeepsArrivingDoesNotTimeOut() throws Exception {
    HandTimers clock = new HandTimers();
    AtomicInteger looks = new AtomicInteger();
    Timers timers =
        new Timers() {
          @Override
          public long nanoTime() {
            looks.incrementAndGet();
            return clock.nanoTime();
          }

          @Override
          public Timer after(long delayNanos, Runnable work) {
            return clock.after(delayNanos, work);
          }
        };
    BlockingQueue<byte[]> pieces = new LinkedBlockingQueue<>();
    try (FakeServer server = new FakeServer()) {
      server.next(
          Api.FETCH,
          request -> {
            while (true) {
              request.connection().getOutputStream().write(pieces.take());
            }
          });
      Connection connection = connect(server, timers);
      Exchange<Fetch.ResponseV2> exchange = connection.call(Fetch.V2, FETCH, 1_000);
      server.awaitReceived(Api.FETCH, 1);
      int id = server.received(Api.FETCH).getFirst().correlationId();
      BufferSink answer = FakeServer.head(id, ErrorCode.NONE);
      Fetch.Answer part =
          new Fetch.Answer(TopicInfo.NO_ID, 0, 0, 1, 0, 0, 0, 0, Bytes.of(new byte[400]));
      Fetch.V2.response().write(new Fetch.ResponseV2(true, List.of(part)), answer);
      answer.patchU32(0, answer.length() - Frames.LENGTH_BYTES);
      byte[] bytes = Bytes.of(answer.toBuffer()).toArray();

      for (int at = 0; at < 400; at += 100) {
        clock.advanceMs(900);
        int before = looks.get();
        pieces.add(Arrays.copyOfRange(bytes, at, at + 100));
        // The reader looks at the clock when something came.
        while (looks.get() == before) {
          Thread.onSpinWait();
        }
      }
      pieces.add(Arrays.copyOfRange(bytes, 400, bytes.length));

      assertEquals(List.of(part), exchange.answer().join().answers());
      connection.close(new ConnectionException("the test is over", null));
    }
  }

  @Test
  void anErrorWhileDecodingClosesTheConnectionAndFailsPendingRequests() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 3)) {
      Codec<Metadata.Response> tooLarge =
          new Codec<>() {
            @Override
            public void write(Metadata.Response value, Sink out) {}

            @Override
            public Metadata.Response read(ByteBuffer in) {
              throw new OutOfMemoryError("Java heap space");
            }

            @Override
            public String layout() {
              return "";
            }

            @Override
            public int leastBytes() {
              return 0;
            }
          };
      server.next(Api.METADATA, request -> {});
      Connection connection = connect(server, new HandTimers());
      Exchange<?> waiting = ask(connection, "t");
      Call<Metadata.Request, Metadata.Response> call =
          new Call<>(Api.METADATA, 1, Metadata.V1.request(), tooLarge);

      Exchange<?> exchange = connection.call(call, new Metadata.Request(List.of("t")), 1_000);

      String why =
          "the connection to %s was lost: java.lang.OutOfMemoryError: Java heap space"
              .formatted(server.address());
      assertEquals(why, failure(exchange.answer()).getMessage());
      assertEquals(why, failure(waiting.answer()).getMessage());
      closed.await();
    }
  }

  @Test
  void anOversizedResponseIsRefusedWithTheLimit() throws Exception {
    try (FakeServer server = new FakeServer()) {
      server.next(
          Api.METADATA,
          request -> {
            BufferSink out = new BufferSink(16);
            out.u32((20 << 20) + 1);
            out.u64(0);
            request.connection().getOutputStream().write(Bytes.of(out.toBuffer()).toArray());
          });
      Connection connection = connect(server, new HandTimers());

      Exchange<?> exchange = ask(connection, "a");

      assertTrue(
          String.valueOf(failure(exchange.answer()).getMessage())
              .contains("a response declares 20971521 bytes; maxFrameBytes is 20971520"));
    }
  }

  @Test
  void aServerOfAnotherProtocolIsRecognised() throws Exception {
    try (FakeServer server = new FakeServer()) {
      server.next(
          Api.METADATA,
          request ->
              request
                  .connection()
                  .getOutputStream()
                  .write("HTTP/1.1 400 Bad Request\r\n".getBytes()));
      Connection connection = connect(server, new HandTimers());

      Exchange<?> exchange = ask(connection, "a");

      assertTrue(
          String.valueOf(failure(exchange.answer()).getMessage())
              .endsWith("is this a minikafka data port?"));
    }
  }

  @Test
  void anUnknownCorrelationIdClosesTheConnection() throws Exception {
    try (FakeServer server = new FakeServer()) {
      server.next(
          Api.METADATA,
          request -> FakeServer.send(request.connection(), FakeServer.head(4711, ErrorCode.NONE)));
      Connection connection = connect(server, new HandTimers());

      Exchange<?> exchange = ask(connection, "a");

      assertTrue(
          String.valueOf(failure(exchange.answer()).getMessage())
              .contains("a response has an unknown correlation id"));
    }
  }

  @Test
  void aResponseOfManyMegabytesArrivesWhole() throws Exception {
    byte[] large = new byte[19 << 20];
    for (int i = 0; i < large.length; i++) {
      large[i] = (byte) (i * 31 >> 7);
    }
    try (FakeServer server = new FakeServer()) {
      server.next(
          Api.FETCH,
          request ->
              request.reply(
                  new Fetch.ResponseV2(
                      true,
                      List.of(
                          new Fetch.Answer(
                              TopicInfo.NO_ID, 0, 0, 1, 0, 0, 0, 0, Bytes.of(large))))));
      Connection connection = connect(server, new HandTimers());

      Fetch.ResponseV2 answer = connection.call(Fetch.V2, FETCH, 1_000).answer().join();

      assertEquals(Bytes.of(large), answer.answers().getFirst().entries());
      connection.close(new ConnectionException("the test is over", null));
    }
  }

  @Test
  void largeAndSmallRequestsArriveWholeAndInOrder() throws Exception {
    try (FakeServer server = new FakeServer()) {
      Connection connection = connect(server, new HandTimers());
      List<Exchange<?>> asked = new ArrayList<>();
      List<Bytes> sent = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        byte[] bytes = new byte[i % 4 == 0 ? 3_000_000 : 700 * i];
        java.util.Arrays.fill(bytes, (byte) i);
        sent.add(Bytes.of(bytes));
        server.next(
            Api.PRODUCE, request -> request.reply(new Produce.Response(0, 0, 0, 0, 0, 2, false)));
        asked.add(
            connection.call(
                Produce.V1,
                new Produce.Request(TopicInfo.NO_ID, i, 0, 0, Bytes.of(bytes)),
                100_000));
      }

      asked.forEach(exchange -> exchange.answer().join());

      assertEquals(
          sent,
          server.received(Api.PRODUCE).stream()
              .map(request -> request.as(Produce.Request.class).batch())
              .toList());
      connection.close(new ConnectionException("the test is over", null));
    }
  }
}
