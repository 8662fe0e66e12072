package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** More HTTP workers than the smallest pod has connections do not lock out probes or operators. */
@Chaos
@Timeout(600)
class WaitingWorkersIT {
  private static final int WORKERS = 300;
  private static final int WAITING_PLACES = 96;
  private static final int ROUNDS = 100;
  private static final long MAX_WAIT_MS = 1_000;

  private final Workload load = new Workload();
  private String address = "";

  @Test
  void probesAndCommandsStayFast(@TempDir Path dir) throws Exception {
    try (var pods = new Pods(256, 2);
        var broker = BrokerProcess.startBy(pods.add("broker"), dir.resolve("data"))) {
      address = "127.0.0.1:" + broker.httpPort();
      run("create", "mails");
      // The first use of each loads classes, which has nothing to do with the workers.
      measureRound();
      load.figures().clear();
      var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
      try {
        for (int i = 0; i < WORKERS; i++) {
          load.start("worker", () -> work(client));
        }
        Poll.await(() -> count("429") >= WORKERS - WAITING_PLACES);
        for (int round = 0; round < ROUNDS && load.pause(200); round++) {
          measureRound();
          pods.sample(Duration.ZERO);
        }
        sendAndAwaitJob(client);
      } finally {
        client.shutdownNow();
        assertEquals(List.of(), load.stop());
        load.figures().forEach((name, value) -> System.out.println(name + ": " + value));
        pods.print();
      }
      assertEquals(143, broker.terminate());
      assertFalse(broker.output().contains("ERROR"), broker.output());
      pods.assertPeaks();
    }
    Map<String, Long> figures = load.figures();
    for (String wait : List.of("live probe", "ready probe", "topic list")) {
      assertTrue(count("longest " + wait + " ms") < MAX_WAIT_MS, figures::toString);
    }
  }

  /** Retries as the manual's workers do. */
  private void work(HttpClient client) throws InterruptedException {
    for (long pauseMs = 0; load.pause(pauseMs); ) {
      try {
        var response = post(client, "groups/mailers/topics/mails/next");
        int status = response.statusCode();
        assertTrue(List.of(200, 204, 429).contains(status), response::body);
        load.count("" + status, 1);
        pauseMs = status == 429 ? 1_000 : 0;
      } catch (IOException replaced) {
        load.count("closed connections", 1);
        pauseMs = 1_000;
      }
    }
  }

  private void sendAndAwaitJob(HttpClient client) throws Exception {
    Poll.await(() -> {
      try {
        return post(client, "topics/mails/records").statusCode() == 200;
      } catch (IOException replaced) {
        return false;
      }
    });
    Poll.await(() -> count("200") > 0);
  }

  private HttpResponse<String> post(HttpClient client, String path)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path));
    return client.send(request.POST(BodyPublishers.noBody()).build(), BodyHandlers.ofString());
  }

  /** The time of the command does not include the start of its JVM. */
  private void measureRound() throws IOException {
    probe("live");
    probe("ready");
    long startNanos = System.nanoTime();
    assertTrue(run("list").contains("mails"));
    load.maxMsSince("longest topic list ms", startNanos);
  }

  /** Like a kubelet, it opens a new connection each time. */
  private void probe(String kind) throws IOException {
    long startNanos = System.nanoTime();
    var uri = URI.create("http://" + address + "/q/health/" + kind);
    var connection = (HttpURLConnection) uri.toURL().openConnection();
    try {
      assertEquals(200, connection.getResponseCode());
    } finally {
      connection.disconnect();
    }
    load.maxMsSince("longest " + kind + " probe ms", startNanos);
  }

  private String run(String... words) throws IOException {
    String line = "topic %s --admin=%s".formatted(String.join(" ", words), address);
    Launcher.Result result = WarmCommands.run(line.split(" "));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private long count(String figure) {
    return load.figures().getOrDefault(figure, 0L);
  }
}
