package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.SendTest.assertError;
import static io.minikafka.frontend.jobs.SendTest.header;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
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
    assertError(413, "1048576 bytes", server.post(PATH, "j".repeat(RequestBody.MAX_BYTES + 1)));
    assertError(413, "1048576 bytes", sendChunked(RequestBody.MAX_BYTES + 1));

    assertEquals("{\"partition\":0,\"offset\":0}", sendChunked(RequestBody.MAX_BYTES).body());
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
  void bodiesWaitForMemoryUntilTooManyDo() throws Exception {
    memory.addToFrames(memory.limitBytes());
    List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();
    for (int i = 0; i < RequestBody.MAX_WAITING; i++) {
      waiting.add(
          server.send(server.request(PATH).POST(BodyPublishers.ofString("j".repeat(50_000)))));
    }
    Poll.await(() -> memory.waiting() == RequestBody.MAX_WAITING);
    assertError(503, "no free memory", server.post(PATH, "job"));

    memory.release(memory.limitBytes());
    waiting.forEach(response -> assertEquals(200, response.join().statusCode()));
    assertEquals(RequestBody.MAX_WAITING, logEnd());
  }

  @Test
  void waitingProducersOfTheDataPortTakeNoPlaceOfABody() throws Exception {
    memory.addToFrames(memory.limitBytes());
    List<Reservation> frames =
        Stream.generate(() -> new Reservation(50_000, memory.nextArrival(), () -> {}))
            .limit(RequestBody.MAX_WAITING)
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

  private long logEnd() {
    return JobError.orThrow(broker.data().locator().locate("mails", 0))
        .partition()
        .snapshot()
        .end();
  }
}
