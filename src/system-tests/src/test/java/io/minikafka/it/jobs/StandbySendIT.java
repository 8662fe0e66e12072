package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.fixture.WarmCommands;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends to a standby, which forwards each request to the leader over HTTP/2. */
@OnCluster
@Timeout(300)
class StandbySendIT extends SendContract {
  private static final List<Node> BROKERS = new ArrayList<>();
  private static int standbyPort;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    standbyPort = FreePorts.next();
    start(dir, "leader", FreePorts.next()).awaitOutput(" serves: ");
    start(dir, "standby", standbyPort).awaitOutput(" stands by: ");
    createTopic("mails");
  }

  private static void createTopic(String name) throws IOException {
    var created = WarmCommands.run("topic", "create", name, "--admin", "127.0.0.1:" + standbyPort);
    assertEquals(0, created.exitCode(), created::err);
  }

  private static Node start(Path dir, String name, int httpPort) throws Exception {
    Path cache = dir.resolve(name);
    SharedStorage.join(cache, dir);
    List<String> command = new ArrayList<>(List.of(Node.launcher(), "serve", "--host=127.0.0.1"));
    command.add("-Dminikafka.http.max-connections=" + MAX_CONNECTIONS);
    command.addAll(SharedStorage.flags(cache));
    command.removeIf(flag -> flag.contains("settings-version"));
    BROKERS.add(new Node(cache, command));
    return BROKERS.getLast().start("--port=" + FreePorts.next(), "--http-port=" + httpPort);
  }

  @AfterAll
  static void stop() throws Exception {
    StringBuilder output = new StringBuilder();
    for (Node broker : BROKERS) {
      output.append(broker.output());
      broker.close();
    }
    assertFalse(output.toString().contains("ERROR"), output::toString);
  }

  @Override
  int httpPort() {
    return standbyPort;
  }

  @Test
  void aWorkerGetsAJobAndItsResponsesWithoutABody() throws Exception {
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertEquals(200, client.send(post(1).build(), BodyHandlers.discarding()).statusCode());
      var job = call(client, "groups/mailers/topics/mails/next");
      String accept =
          "receipts/%s/accept"
              .formatted(job.headers().firstValue("Minikafka-Receipt").orElseThrow());

      assertEquals(204, call(client, accept).statusCode());
      assertEquals(410, call(client, accept).statusCode());
    }
  }

  @Test
  void aRepeatedIdIsADuplicate() throws Exception {
    createTopic("once");
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      String send = "topics/once/records?id=a";
      assertEquals("{\"partition\":0,\"offset\":0}", new String(call(client, send).body(), UTF_8));
      assertEquals(
          "{\"partition\":0,\"offset\":0,\"duplicate\":true}",
          new String(call(client, send).body(), UTF_8));
    }
  }

  @Test
  void theCountsAndJobsOfAQueueAreThoseOfTheLeader() throws Exception {
    createTopic("counted");
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertEquals(200, call(client, "topics/counted/records?key=k").statusCode());
      assertEquals(200, call(client, "groups/counters/topics/counted/next").statusCode());
      String group = "http://127.0.0.1:%d/v1/groups/counters".formatted(standbyPort);
      for (String path : List.of("", "/jobs?key=k")) {
        var request = HttpRequest.newBuilder(URI.create(group + path)).build();
        String body = client.send(request, BodyHandlers.ofString()).body();
        assertTrue(body.contains(path.isEmpty() ? "\"running\":1" : "\"running\""), body);
      }
    }
    var paused =
        WarmCommands.run("group", "pause", "counters", "--admin", "127.0.0.1:" + standbyPort);
    assertEquals("paused counters: 0 waiting, 1 running, 0 retrying, 0 failed\n", paused.out());
  }

  /** The default wait is longer than the request timeouts of both brokers. */
  @Test
  void aWorkerWaitsItsWholeTimeAndGetsTheLargestJob() throws Exception {
    createTopic("large");
    String next = "groups/mailers/topics/large/next";
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertEquals(204, call(client, next).statusCode());

      var send = post(1 << 20).uri(uri("topics/large/records")).build();
      assertEquals(200, client.send(send, BodyHandlers.discarding()).statusCode());
      assertEquals(1 << 20, call(client, next).body().length);
    }
  }

  private HttpResponse<byte[]> call(HttpClient client, String path) throws Exception {
    return client.send(post(0).uri(uri(path)).build(), BodyHandlers.ofByteArray());
  }

  private static URI uri(String path) {
    return URI.create("http://127.0.0.1:" + standbyPort + "/v1/" + path);
  }

  @Test
  void aSlowBodyGetsTheLeadersError() throws IOException {
    try (Socket socket = open(PATH, "localhost", 10)) {
      assertResponse(socket, 408, "did not arrive");
    }
  }
}
