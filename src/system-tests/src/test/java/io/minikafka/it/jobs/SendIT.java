package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends to a single broker with a small heap. */
@Timeout(120)
class SendIT extends SendContract {
  private static BrokerProcess broker;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-Xmx64m"),
            dir.resolve("data"),
            "-Dminikafka.http.max-connections=" + MAX_CONNECTIONS);
    var created =
        WarmCommands.run("topic", "create", "mails", "--admin", "127.0.0.1:" + broker.httpPort());
    assertEquals(0, created.exitCode(), created::err);
  }

  @AfterAll
  static void stop() throws IOException {
    String output = broker.output();
    broker.close();
    assertFalse(output.contains("ERROR"), output);
  }

  @Override
  int httpPort() {
    return broker.httpPort();
  }

  @Test
  void aMalformedEscapeIsTheClientsError() throws IOException {
    for (String path : List.of(PATH + "?key=100%", "/v1/topics/100%/records")) {
      try (Socket socket = open(path, "localhost", 0)) {
        assertResponse(socket, 400, "{\"message\":\"");
      }
    }
  }

  @Test
  void anOversizedHeadIsRefusedBeforeItIsRouted() throws IOException {
    try (Socket socket = open(PATH, "h".repeat(21 << 10), 0)) {
      assertResponse(socket, 431, "{\"message\":\"The headers");
    }
    try (Socket socket = open(PATH + "?key=" + "k".repeat(14 << 10), "localhost", 0)) {
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      assertTrue(response.matches("(?s)HTTP/1.0 414.*application/json.*\\{.*URL.*}"), response);
    }
  }

  @Test
  void aMalformedHeadGetsAMessage() throws IOException {
    for (String host : List.of("localhost\r\nBad Name: 1", "local host")) {
      try (Socket socket = open(PATH, host, 0)) {
        assertResponse(socket, 400, "{\"message\":\"");
      }
    }
  }

  @Test
  void metricsNameTheRouteAndNotTheTopic() throws Exception {
    try (Socket socket = open("/v1/topics/invented/records", "localhost", 0)) {
      assertResponse(socket, 404, "no topic");
    }
    String metrics = broker.body("/q/metrics");

    assertTrue(
        metrics.contains("minikafka_http_job_responses_total{route=\"send\",status=\"404\"} 1"),
        metrics);
    assertTrue(metrics.contains("minikafka_http_job_request_seconds_count{route=\"send\"}"));
    assertFalse(metrics.contains("invented"), metrics);
  }
}
