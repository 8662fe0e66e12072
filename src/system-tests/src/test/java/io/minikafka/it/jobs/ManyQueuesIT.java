package io.minikafka.it.jobs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Poll;
import io.minikafka.suite.Slow;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A hundred queues have delayed jobs of 200 bytes in 256 MiB, and the first one has a million. */
@Slow
@Timeout(400)
class ManyQueuesIT {
  private static final int QUEUES = 100;
  private static final int BATCH_JOBS = 500;
  private static final int SMALL_JOBS = 20;
  private static final String VALUE = "x".repeat(200);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private BrokerProcess broker;

  @AfterEach
  void stop() throws Exception {
    http.shutdownNow();
    String output = broker.output();
    broker.close();
    assertFalse(output.contains("ERROR"), output);
  }

  @Test
  void everyQueueDeliversAndCountsBeforeAndAfterACrash(@TempDir Path dir) throws Exception {
    Path data = dir.resolve("data");
    broker = BrokerProcess.startBy(List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"), data);
    createQueues(dir);
    for (int queue = 1; queue < QUEUES; queue++) {
      send(queue, 0, SMALL_JOBS, "+30d");
    }
    long startMs = System.currentTimeMillis();
    for (int first = 0; first < 1_000_000; first += BATCH_JOBS) {
      send(0, first, BATCH_JOBS, "+30d");
    }
    System.out.printf("a million sends took %d ms%n", System.currentTimeMillis() - startMs);
    deliverOneEach(1);

    broker.kill();
    broker = broker.restart(data);
    deliverOneEach(2);
  }

  private void createQueues(Path dir) throws Exception {
    String topics =
        IntStream.range(0, QUEUES)
            .mapToObj("{name: q%d, queue: true}"::formatted)
            .collect(joining(", ", "topics: [", "]"));
    String file = Files.writeString(dir.resolve("queues.yaml"), topics).toString();
    var applied = Launcher.run("apply", "-f", file, "--admin", "127.0.0.1:" + broker.httpPort());
    assertEquals(0, applied.exitCode(), applied::err);
  }

  /** A crash may repeat a job, so a queue can have more than {@code round} of them. */
  private void deliverOneEach(int round) throws Exception {
    long startMs = System.currentTimeMillis();
    for (int queue = 0; queue < QUEUES; queue++) {
      send(queue, -round, 1, "+1s");
    }
    long sentMs = System.currentTimeMillis();
    for (int queue = 0; queue < QUEUES; queue++) {
      int index = queue;
      Poll.await(() -> {
        JsonObject counts = counts(index);
        return counts.getInteger("waiting") >= round
            && (index == 0 || counts.getInteger("delayed") == SMALL_JOBS);
      });
      assertEquals(queue == 0, counts(queue).containsKey("delayedAtLeast"));
    }
    assertTrue(counts(0).getInteger("delayed") > 1_000, counts(0)::encode);
    System.out.printf(
        "round %d: sent in %d ms, all seen %d ms later; q0 counts %d; %s%n",
        round,
        sentMs - startMs,
        System.currentTimeMillis() - sentMs,
        counts(0).getInteger("delayed"),
        Files.readAllLines(Path.of("/proc/%d/status".formatted(broker.pid()))).stream()
            .filter(line -> line.startsWith("RssAnon"))
            .toList());
  }

  private JsonObject counts(int queue) throws Exception {
    return new JsonObject(broker.body("/v1/groups/q" + queue));
  }

  private void send(int queue, int firstId, int jobs, String at) throws Exception {
    String body =
        IntStream.range(firstId, firstId + jobs)
            .mapToObj(
                id -> "{\"id\":\"" + id + "\",\"at\":\"" + at + "\",\"value\":\"" + VALUE + "\"}")
            .collect(joining(",", "{\"jobs\":[", "]}"));
    var url =
        URI.create("http://127.0.0.1:%d/v1/topics/q%d/batch".formatted(broker.httpPort(), queue));
    var request = HttpRequest.newBuilder(url).POST(BodyPublishers.ofString(body)).build();
    var response = http.send(request, BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response::body);
  }
}
