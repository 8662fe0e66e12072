package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.SendTest.assertError;
import static io.minikafka.frontend.jobs.SendTest.header;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.net.BufferLeaks;
import io.minikafka.net.http.HttpSettings;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.Reservation;
import io.minikafka.suite.Poll;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Bodies that are slow, incomplete, too large or too many. */
@ExtendWith(BufferLeaks.class)
class SendLimitsTest {
  private static final String PATH = "/v1/topics/mails/records";
  private static final String HEAD = "POST " + PATH + " HTTP/1.1\r\nHost: h\r\n";
  private static final String HALF = HEAD + "Content-Length: 6\r\n\r\nabc";

  /** No part of it repeats, so that bytes in the wrong order would show. */
  private static final String LARGE =
      IntStream.range(0, 50_000).mapToObj(Integer::toString).collect(joining(","));

  private EmbeddedBroker broker;
  private JobServer server;
  private NetMemory memory;

  @BeforeEach
  void start(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory);
    broker.createTopic("mails", 1);
    memory = broker.server().memory();
    server = new JobServer(broker);
  }

  private void restart(int maxConnections, long requestTimeoutMs) {
    server.close();
    server = new JobServer(broker, new HttpSettings(maxConnections, requestTimeoutMs, 0, 60_000));
  }

  @AfterEach
  void hasFreedItsMemory() throws Exception {
    try {
      Poll.await(() -> memory.usedBytes() == 0 && memory.waiting() == 0);
    } finally {
      server.close();
      broker.close();
    }
  }

  @Test
  void aSlowBodyGetsAnErrorAndStoresNothing() throws IOException {
    restart(256, 200);
    try (Socket socket = server.open(HALF)) {
      String response = response(socket);
      assertTrue(response.startsWith("HTTP/1.1 408"), response);
      assertTrue(response.contains("minikafka.http.request-timeout-ms"), response);
    }
    assertEquals(0, logEnd());
  }

  @Test
  void aDisconnectDuringTheBodyStoresNothing() throws Exception {
    for (String half : List.of(HALF, HEAD + "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n")) {
      try (Socket _ = server.open(half)) {
        Poll.await(() -> memory.usedBytes() > 0);
      }
      Poll.await(() -> memory.usedBytes() == 0);
    }
    assertEquals("{\"partition\":0,\"offset\":0}", server.post(PATH, "job").body());
  }

  @Test
  void aDisconnectDuringTheFsyncKeepsTheMemoryUntilItsEnd() throws Exception {
    restart(2, 60_000);
    var reached = new CompletableFuture<Void>();
    var release = new CompletableFuture<Void>();
    broker.beforeFsync(() -> {
      reached.complete(null);
      release.join();
    });
    try {
      try (Socket _ = server.open(HALF + "def")) {
        Poll.await(reached::isDone);
      }
      // The one place for a request is free once the server has seen the disconnect.
      Poll.await(() -> server.post("/v1/topics/other/records", "").statusCode() == 404);
      assertTrue(memory.usedBytes() > 0);
    } finally {
      release.complete(null);
    }
  }

  @Test
  void aBodyAboveTheLimitIsRefusedWithOrWithoutItsLength() {
    assertError(
        413, "1048576 bytes", server.post(PATH, "j".repeat(JobsReader.MAX_VALUE_BYTES + 1)));
    assertError(413, "1048576 bytes", sendChunked(JobsReader.MAX_VALUE_BYTES + 1));

    assertEquals("{\"partition\":0,\"offset\":0}", sendChunked(JobsReader.MAX_VALUE_BYTES).body());
  }

  private HttpResponse<String> sendChunked(int bytes) {
    var body = BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[bytes]));
    return server.send(server.request(PATH).POST(body)).join();
  }

  @Test
  void onlyAnAcceptableBodyIsToldToContinue() throws IOException {
    try (Socket socket =
        server.open(HEAD + "Expect: 100-continue\r\nContent-Length: 2000000\r\n\r\n")) {
      String response = response(socket);
      assertTrue(
          response.startsWith("HTTP/1.1 413") && response.contains("Connection: close"), response);
    }
    var request = server.request(PATH).expectContinue(true).POST(BodyPublishers.ofString("job"));
    assertEquals(200, server.send(request).join().statusCode());
  }

  @Test
  void onlyWhatHasArrivedIsCounted() throws Exception {
    for (String length : List.of("Content-Length: 1000000", "Transfer-Encoding: chunked")) {
      try (Socket _ = server.open(HEAD + length + "\r\n\r\n3\r\nabc\r\n")) {
        Poll.await(() -> memory.usedBytes() > 0);
        assertTrue(memory.usedBytes() < 20, length);
      }
      Poll.await(() -> memory.usedBytes() == 0);
    }
  }

  @Test
  void aBodyThatFindsFreeMemoryIsNotSpooled() {
    var writes = new AtomicInteger();
    broker.beforeSpoolWrite(writes::incrementAndGet);

    assertEquals(200, server.post(PATH, "job").statusCode());
    assertEquals(200, sendChunked(JobsReader.MAX_VALUE_BYTES).statusCode());
    assertEquals(0, writes.get());
  }

  @Test
  void aStalledBodyLeavesMemoryThatIsShort() throws Exception {
    long half = memory.limitBytes() / 2;
    memory.addToFrames(half);
    var writes = new AtomicInteger();
    broker.beforeSpoolWrite(writes::incrementAndGet);
    String head = HEAD + "Content-Length: %d\r\n\r\n".formatted(LARGE.length() + 1);
    try (Socket socket = server.open(head + LARGE.substring(0, 20_000))) {
      Poll.await(() -> writes.get() > 0 && memory.usedBytes() < half + 9000);
      socket.getOutputStream().write((LARGE.substring(20_000) + "!").getBytes(UTF_8));
      assertTrue(response(socket).startsWith("HTTP/1.1 200"));
    }
    memory.release(half);
    assertEquals(LARGE + "!", stored(0));
  }

  @Test
  void completeBodiesWaitWithoutMemory() throws Exception {
    memory.addToFrames(memory.limitBytes());
    List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();
    for (int i = 1; i <= 48; i++) {
      waiting.add(server.send(server.request(PATH).POST(BodyPublishers.ofString(LARGE))));
      Poll.await(() -> memory.waiting() == waiting.size());
    }
    Poll.await(() -> memory.usedBytes() == memory.limitBytes());

    memory.release(memory.limitBytes());
    waiting.forEach(response -> assertEquals(200, response.join().statusCode()));
    for (int offset = 0; offset < waiting.size(); offset++) {
      assertEquals(LARGE, stored(offset));
    }
  }

  @Test
  void bodiesWaitInTheirSocketsForAStalledDisk() throws Exception {
    var resumed = new CompletableFuture<Void>();
    broker.beforeSpoolWrite(resumed::join);
    memory.addToFrames(memory.limitBytes());
    List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
    try {
      for (int i = 0; i < 60; i++) {
        long before = memory.usedBytes();
        responses.add(server.send(server.request(PATH).POST(BodyPublishers.ofString(LARGE))));
        Poll.await(() -> memory.usedBytes() > before + (16 << 10) || !server.responses.isEmpty());
      }
      assertEquals(List.of(), server.responses);
      assertTrue(memory.usedBytes() - memory.limitBytes() <= responses.size() * (128L << 10));
    } finally {
      memory.release(memory.limitBytes());
      resumed.complete(null);
    }
    responses.forEach(response -> assertEquals(200, response.join().statusCode()));
    for (int offset = 0; offset < responses.size(); offset++) {
      assertEquals(LARGE, stored(offset));
    }
  }

  @Test
  void aBodyIsRefusedIfPausedOnesHaveUsedUpTheReserve() {
    memory.addToFrames(3 * memory.limitBytes());
    assertError(503, "no free memory", server.post(PATH, LARGE));
    memory.release(3 * memory.limitBytes());
    assertEquals(200, server.post(PATH, LARGE).statusCode());
  }

  @Test
  void theConnectionOfABodyThatTimedOutDuringAPauseIsReadAgain() throws Exception {
    restart(256, 1000);
    var resumed = new CompletableFuture<Void>();
    broker.beforeSpoolWrite(resumed::join);
    memory.addToFrames(memory.limitBytes());
    try (Socket socket = server.open(HEAD + "Content-Length: 30001\r\n\r\n" + "j".repeat(30_000))) {
      assertTrue(response(socket).startsWith("HTTP/1.1 503"));
      socket
          .getOutputStream()
          .write(("j" + HEAD.replace("mails", "other") + "\r\n").getBytes(UTF_8));
      assertTrue(response(socket).startsWith("HTTP/1.1 404"));
    } finally {
      memory.release(memory.limitBytes());
      resumed.complete(null);
    }
  }

  @Test
  void aFullDiskRefusesOnlyLargeBodiesWhileMemoryIsShort() {
    broker.beforeSpoolWrite(() -> {
      throw new IOException("No space left on device");
    });
    long others = memory.limitBytes() * 7 / 8;
    memory.addToFrames(others);
    assertError(503, "no free memory", server.post(PATH, LARGE));
    assertEquals(200, server.post(PATH, "small").statusCode());
    memory.release(others);

    assertEquals(200, server.post(PATH, LARGE).statusCode());
    assertEquals(List.of("small", LARGE), List.of(stored(0), stored(1)));
  }

  @Test
  void aDisconnectDuringASpoolWriteKeepsItsMemoryUntilItsEnd() throws Exception {
    var reached = new CompletableFuture<Void>();
    var resumed = new CompletableFuture<Void>();
    broker.beforeSpoolWrite(() -> {
      reached.complete(null);
      resumed.join();
    });
    memory.addToFrames(memory.limitBytes());
    try {
      try (Socket _ = server.open(HALF + "def")) {
        Poll.await(reached::isDone);
      }
      Poll.await(() -> memory.waiting() == 0);
      assertEquals(memory.limitBytes() + 6, memory.usedBytes());
    } finally {
      memory.release(memory.limitBytes());
      resumed.complete(null);
    }
    assertEquals(0, logEnd());
  }

  @Test
  void waitingProducersOfTheDataPortTakeNoPlaceOfABody() throws Exception {
    memory.addToFrames(memory.limitBytes());
    List<Reservation> frames =
        Stream.generate(() -> new Reservation(50_000, memory.nextArrival(), () -> {}))
            .limit(24)
            .toList();
    frames.forEach(frame -> memory.reserve(frame, false));
    var response = server.send(server.request(PATH).POST(BodyPublishers.ofString("job")));
    Poll.await(() -> response.isDone() || memory.waiting() > frames.size());

    memory.release(memory.limitBytes());
    frames.forEach(memory::cancel);
    assertEquals(200, response.join().statusCode());
  }

  @Test
  void aBodyThatGetsNoMemoryInTimeIsNotBlamed() {
    restart(256, 200);
    memory.addToFrames(memory.limitBytes());
    assertError(503, "no free memory", server.post(PATH, "job"));
    memory.release(memory.limitBytes());
  }

  @Test
  void requestsGetHalfOfTheConnections() throws Exception {
    restart(4, 60_000);
    try (Socket first = server.open(HALF)) {
      Poll.await(() -> memory.usedBytes() > 0);
      long oneBody = memory.usedBytes();
      try (Socket _ = server.open(HALF)) {
        Poll.await(() -> memory.usedBytes() > oneBody);
        var refused = server.post(PATH, "job");
        assertError(429, "minikafka.http.max-connections", refused);
        assertEquals("1", header(refused, "retry-after"));

        first.getOutputStream().write("def".getBytes(UTF_8));
        assertTrue(response(first).startsWith("HTTP/1.1 200"));
        assertEquals(200, server.post(PATH, "job").statusCode());
      }
    }
    server.post("/v1/topics/mails/invented", "");
    assertEquals(List.of("send 429", "send 200", "send 200", "unknown 404"), server.responses);
  }

  @Test
  void sendersLeavePlacesForWorkers() throws Exception {
    server.post(PATH, "job");
    String next = "/v1/groups/mailers/topics/mails/next?wait=0s";
    List<Socket> senders = new ArrayList<>();
    try {
      for (int i = 0; i < JobServer.DEFAULTS.maxConnections(); i++) {
        senders.add(server.open(HALF));
      }
      Poll.await(() -> Collections.frequency(List.copyOf(server.responses), "send 429") >= 128);

      var job = server.post(next, "");
      assertEquals(200, job.statusCode(), job.body());
      assertEquals(204, new HttpWorker(server).settle(job, "accept"));
      // 120 of the 128 places are open to senders.
      Poll.await(() -> Collections.frequency(List.copyOf(server.responses), "send 429") == 136);
    } finally {
      for (Socket sender : senders) {
        sender.close();
      }
    }
  }

  /** Reads a response whose body is a flat JSON object. */
  static String response(Socket socket) throws IOException {
    var text = new StringBuilder();
    for (int next; (next = socket.getInputStream().read()) >= 0 && next != '}'; ) {
      text.append((char) next);
    }
    return text.toString();
  }

  private String stored(long offset) {
    return JobError.orThrow(
        RawRecord.read(
            JobError.orThrow(broker.data().locator().locate("mails", 0)),
            offset,
            record -> UTF_8.decode(record.value()).toString()));
  }

  private long logEnd() {
    return JobError.orThrow(broker.data().locator().locate("mails", 0))
        .partition()
        .snapshot()
        .end();
  }
}
