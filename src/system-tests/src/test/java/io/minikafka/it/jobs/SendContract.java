package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the HTTP port adds to the route that sends, on a leader and on a standby. */
abstract class SendContract {
  static final int MAX_CONNECTIONS = 32;
  static final String PATH = "/v1/topics/mails/records";
  private static final int MAX_BODY_BYTES = 1 << 20;

  /** Its broker has the topic mails, no security, and {@link #MAX_CONNECTIONS}. */
  abstract int httpPort();

  HttpRequest.Builder post(int bytes) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort() + PATH))
        .POST(BodyPublishers.ofByteArray(new byte[bytes]));
  }

  /** Over HTTP/2, the first request is an upgrade, and the others share its connection. */
  @ParameterizedTest
  @EnumSource
  void theLargestBodiesAreStored(HttpClient.Version version) throws Exception {
    try (var client = HttpClient.newBuilder().version(version).build()) {
      HttpRequest request = post(MAX_BODY_BYTES).build();
      assertEquals(200, client.send(request, BodyHandlers.ofString()).statusCode());
      var responses =
          Stream.generate(() -> client.sendAsync(request, BodyHandlers.ofString()))
              .limit(8)
              .toList();
      for (var response : responses) {
        assertEquals(200, response.get().statusCode(), response.get().body());
      }
    }
  }

  /** Like most clients, this one reads the response only after it has sent the whole body. */
  @Test
  void aHugeBodyGetsAnErrorWithAMessage() throws IOException {
    int bytes = 20 << 20;
    try (Socket socket = open(PATH, "localhost", bytes)) {
      socket.getOutputStream().write(new byte[bytes]);
      assertResponse(socket, 413, "{\"message\":\"The body exceeds the limit");
    }
  }

  @Test
  void aClientThatWaitsIsToldToContinue() throws Exception {
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> response =
          client.send(post(10).expectContinue(true).build(), BodyHandlers.ofString());
      assertEquals(200, response.statusCode(), response.body());
    }
  }

  @Test
  void http10IsNotToldToContinue() throws IOException {
    String rest = " HTTP/1.0\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n{";
    for (String path : List.of(PATH, "/subjects/s/versions")) {
      try (Socket socket = open("POST " + path + rest)) {
        String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
        assertTrue(
            response.startsWith(path.equals(PATH) ? "HTTP/1.0 200" : "HTTP/1.0 4"), response);
      }
    }
  }

  @Test
  void onlyTheTransferCodingChunkedIsAccepted() throws IOException {
    String request =
        "POST %s HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: %s\r\n\r\n1\r\nj\r\n0\r\n\r\n";
    for (String coding : List.of("gzip, chunked", "gzip\r\nTransfer-Encoding: chunked")) {
      try (Socket socket = open(request.formatted(PATH, coding))) {
        assertResponse(socket, 400, "{\"message\":\"Transfer-Encoding must be chunked");
      }
    }
    try (Socket socket = open(request.formatted(PATH, "gzip"))) {
      assertResponse(socket, 400, "\r\n\r\n");
    }
    try (Socket socket = open(request.formatted(PATH, "Chunked"))) {
      assertResponse(socket, 200, "offset");
    }
  }

  @Test
  void aReboundHostNameIsRefused() throws IOException {
    try (Socket socket = open(PATH, "rebound.example.com", 0)) {
      assertResponse(socket, 403, "{\"message\":");
    }
  }

  @Test
  void requestsInProgressSurviveAFloodOfConnections() throws Exception {
    List<Socket> flood = new ArrayList<>();
    try (Socket send = open(PATH, "localhost", 1);
        Socket registry = open("/subjects/s/versions", "localhost", 1)) {
      for (int i = 0; i < 2 * MAX_CONNECTIONS; i++) {
        flood.add(open("/v1/topics/", "localhost", 0));
        assertResponse(flood.getLast(), 404, "Unknown path");
        // Without a request, a connection is in the same group as the two that are under test.
        flood.add(new Socket(InetAddress.getLoopbackAddress(), httpPort()));
      }
      send.getOutputStream().write('j');
      assertResponse(send, 200, "offset");
      registry.getOutputStream().write('{');
      assertResponse(registry, 4, "error_code");
    } finally {
      for (Socket socket : flood) {
        socket.close();
      }
    }
  }

  /** Sends the headers of a POST. */
  Socket open(String path, String host, int bodyBytes) throws IOException {
    return open(
        "POST %s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n\r\n"
            .formatted(path, host, bodyBytes));
  }

  Socket open(String text) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), httpPort());
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  /**
   * @param status the status, or its first digit
   */
  static void assertResponse(Socket socket, int status, String part) throws IOException {
    var text = new StringBuilder();
    for (int next; text.indexOf(part) < 0 && (next = socket.getInputStream().read()) >= 0; ) {
      text.append((char) next);
    }
    assertTrue(text.indexOf("HTTP/1.1 " + status) == 0 && text.indexOf(part) > 0, text::toString);
  }
}
