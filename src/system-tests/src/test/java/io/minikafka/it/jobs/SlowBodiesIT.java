package io.minikafka.it.jobs;

import static io.minikafka.it.jobs.SendContract.assertResponse;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.console.Visitor;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * In 256 MiB, incomplete HTTP bodies do not stop other clients. The senders stall until the other
 * client has been served, so no test measures time.
 */
@Timeout(120)
class SlowBodiesIT {
  private static BrokerProcess broker;
  private final List<Socket> senders = new ArrayList<>();
  private final HttpClient client = HttpClient.newHttpClient();

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    // With the default, a timeout would free whatever the stalled senders hold.
    broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"),
            dir.resolve("data"),
            "-Dminikafka.http.request-timeout-ms=10m");
    for (String topic : List.of("events", "large", "small")) {
      var created =
          WarmCommands.run("topic", "create", topic, "--admin", "127.0.0.1:" + broker.httpPort());
      assertEquals(0, created.exitCode(), created::err);
    }
  }

  @AfterEach
  void disconnect() throws IOException {
    client.shutdownNow();
    for (Socket sender : senders) {
      sender.close();
    }
  }

  @AfterAll
  static void stop() throws IOException {
    String output = broker.output();
    broker.close();
    assertFalse(output.contains("ERROR"), output);
  }

  @Test
  void tenSlowSendersOfAMegabyteDoNotStallAProducer() throws Exception {
    byte[] body = new byte[1_000_000];
    new Random(1).nextBytes(body);
    int sentBytes = 900_000;
    List<Future<?>> writes = new ArrayList<>();
    var threads = Executors.newVirtualThreadPerTaskExecutor();
    for (int i = 0; i < 10; i++) {
      Socket sender = open("/v1/topics/large/records", "Content-Length: " + body.length, "");
      writes.add(
          threads.submit(() -> {
            sender.getOutputStream().write(body, 0, sentBytes);
            return null;
          }));
    }
    do {
      produce();
    } while (!writes.stream().allMatch(Future::isDone));
    produce();

    for (Socket sender : senders) {
      sender.getOutputStream().write(body, sentBytes, body.length - sentBytes);
      assertResponse(sender, 200, "offset");
      assertArrayEquals(body, post("/v1/groups/workers/topics/large/next", "").body());
    }
  }

  @Test
  void aHundredSmallBodiesWithoutALengthAreAllStored() throws Exception {
    for (int i = 0; i < 100; i++) {
      open("/v1/topics/small/records", "Transfer-Encoding: chunked", "c\r\n{\"to\":\"ada\"}\r\n");
    }
    assertEquals(200, post("/v1/topics/events/records", "job").statusCode());
    produce();

    for (Socket sender : senders) {
      sender.getOutputStream().write("0\r\n\r\n".getBytes(UTF_8));
    }
    for (Socket sender : senders) {
      assertResponse(sender, 200, "offset");
    }
  }

  @Test
  void slowFormsDoNotStopTheConsole() throws Exception {
    try (var visitor = new Visitor(HttpClient.newBuilder(), url(""))) {
      assertEquals(200, visitor.get("/ui/topics").statusCode());
      for (int i = 0; i < 20; i++) {
        open("/ui/topics/~create", "Content-Length: 100", "name=");
      }
      for (int i = 0; i < 5; i++) {
        assertEquals(200, visitor.get("/ui/topics").statusCode());
      }
      visitor.change("/ui/topics/~create", "name", "created", "partitions", "1");
    }
  }

  /** Together they would exceed the heap. */
  @Test
  void largeIncompleteFormsAreLimitedByMemory() throws Exception {
    for (int i = 0; i < 200; i++) {
      try {
        open("/ui/topics/~create", "Content-Length: 260000", "n".repeat(250_000));
      } catch (SocketException _) {
        // The broker has closed the connection that held the most.
      }
    }
    Poll.await(() -> broker.output().contains("whose open calls held the most memory"));
    assertEquals(200, broker.status("/ui/topics"));
    produce();
  }

  @Test
  void slowSchemasDoNotStopTheRegistry() throws Exception {
    for (int i = 0; i < 100; i++) {
      open("/subjects/slow/versions", "Content-Length: 100000", "{\"schema\":");
    }
    var registered = post("/subjects/fast/versions", "{\"schema\":\"\\\"int\\\"\"}");
    assertEquals(200, registered.statusCode());
    produce();
  }

  /** Its requests are too large for the memory that is kept for small ones. */
  private static void produce() throws IOException {
    var events = new DataRequests("events", Uuid.ZERO_UUID);
    try (var producer = new KafkaWire(broker.port())) {
      for (int i = 0; i < 5; i++) {
        var request = events.produce(1, DataRequests.batch("none", "e".repeat(500_000)));
        assertEquals(Errors.NONE, DataRequests.error(producer.call(request, 12)));
      }
    }
  }

  private Socket open(String path, String header, String firstBytes) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort());
    senders.add(socket);
    socket.setSoTimeout(60_000);
    String head = "POST %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n\r\n".formatted(path, header);
    socket.getOutputStream().write((head + firstBytes).getBytes(UTF_8));
    return socket;
  }

  private HttpResponse<byte[]> post(String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(url(path)))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(BodyPublishers.ofString(body));
    return client.send(request.build(), BodyHandlers.ofByteArray());
  }

  private static String url(String path) {
    return "http://127.0.0.1:" + broker.httpPort() + path;
  }
}
