package io.minikafka.frontend.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.net.http.HttpSettings;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With 16 connections, there are 8 places. Six requests may wait. */
class JobPlacesTest {
  private static final String SEND = "/v1/topics/jobs/records";

  private final List<Socket> sockets = new ArrayList<>();
  private EmbeddedBroker broker;
  private JobServer server;
  private HttpWorker worker;

  @BeforeEach
  void start(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory);
    broker.createTopic("jobs", 1);
    broker.createTopic("idle", 1);
    server = new JobServer(broker, new HttpSettings(16, 60_000, 0, 60_000));
    worker = new HttpWorker(server);
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    server.close();
    broker.close();
  }

  @Test
  void slowSendersGetOnlyHalfOfThePlacesFromWaits() throws Exception {
    server.post(SEND, "job");
    var job = worker.take();
    var next =
        server.request("/v1/groups/idlers/topics/idle/next?wait=60s").POST(BodyPublishers.noBody());
    var waits = Stream.generate(() -> server.send(next)).limit(7).toList();
    awaitRefusals("next", 1);

    for (int i = 0; i < 7; i++) {
      sockets.add(
          server.open("POST " + SEND + " HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\n"));
    }
    awaitRefusals("send", 3);
    awaitRefusals("next", 1 + 2);

    assertEquals(204, worker.settle(job, "accept"));
    assertEquals(
        200,
        server
            .post(
                "/v1/topics/idle/batch",
                "{\"jobs\":[%s]}"
                    .formatted(String.join(",", Collections.nCopies(4, "{\"value\":\"\"}"))))
            .statusCode());
    assertEquals(
        List.of(200, 200, 200, 200, 429, 429, 429),
        waits.stream().map(CompletableFuture::join).map(one -> one.statusCode()).sorted().toList());
  }

  @Test
  void aResponseThatFailsInItsBodyFreesItsPlace() throws IOException {
    for (int i = 0; i < 9; i++) {
      assertEquals(200, server.post(SEND, "j".repeat(300_000)).statusCode());
      server.onHead = () -> server.holdsLease = false;
      try (Socket socket =
          server.open("POST " + HttpWorker.NEXT + " HTTP/1.1\r\nHost: h\r\n\r\n")) {
        int bytes = socket.getInputStream().readAllBytes().length;
        assertTrue(bytes > 0 && bytes < 300_000, bytes + " bytes");
      }
      server.onHead = () -> {};
      server.holdsLease = true;
    }
  }

  private void awaitRefusals(String route, int count) throws Exception {
    new Poll(60, 5)
        .untilEqual(
            count,
            () -> Collections.frequency(List.copyOf(server.responses), route + " 429"),
            () -> server.responses);
  }
}
