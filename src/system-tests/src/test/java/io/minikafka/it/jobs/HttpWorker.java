package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.LongFunction;
import java.util.regex.Pattern;

/**
 * A client of the topic {@code jobs} and its group {@code workers}. Like the manual's workers, it
 * repeats a request a second after a lost connection, a 429 or a 5xx. It then uses the next broker,
 * as a load balancer would. One thread.
 */
public final class HttpWorker implements AutoCloseable {
  public record Job(String value, int attempt, String receipt, Duration lock) {}

  private static final Pattern RECEIPT = Pattern.compile("\"receipt\":(\"[^\"]+\")");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<String> addresses;
  private int failures;

  HttpWorker(List<String> addresses) {
    this.addresses = addresses;
  }

  public void send(String value) throws InterruptedException {
    HttpResponse<String> response = post("topics/jobs/records", value);
    assertEquals(200, response.statusCode(), response::body);
  }

  public Optional<Job> next(Duration wait) throws InterruptedException {
    var response = post("groups/workers/topics/jobs/next?wait=" + wait.toMillis() + "ms", "");
    if (response.statusCode() == 204) {
      return Optional.empty();
    }
    assertEquals(200, response.statusCode(), response::body);
    var headers = response.headers();
    return Optional.of(
        new Job(
            response.body(),
            (int) headers.firstValueAsLong("Minikafka-Attempt").orElseThrow(),
            headers.firstValue("Minikafka-Receipt").orElseThrow(),
            Duration.ofMillis(headers.firstValueAsLong("Minikafka-Lock-Ms").orElseThrow())));
  }

  /** Returns the status: 204, or 410 if the lock is gone. */
  public int settle(Job job, String action) throws InterruptedException {
    return post("receipts/" + job.receipt + "/" + action, "").statusCode();
  }

  /** Sends and takes an even number of jobs in one batch, and rejects every other one. */
  public void sendAndRejectHalf(int jobs, String error) throws InterruptedException {
    sendBatch(jobs);
    String taken = batch("groups/workers/topics/jobs/work?wait=20s&max=" + jobs, "{}");
    List<String> receipts = RECEIPT.matcher(taken).results().map(found -> found.group(1)).toList();
    assertEquals(jobs, receipts.size(), taken);
    var accepted = new StringJoiner(",");
    var rejected = new StringJoiner(",");
    for (int i = 0; i < jobs; i += 2) {
      accepted.add(receipts.get(i));
      rejected.add("{\"receipt\":%s,\"error\":\"%s\"}".formatted(receipts.get(i + 1), error));
    }
    batch(
        "groups/workers/topics/jobs/work?max=0",
        "{\"accept\":[%s],\"reject\":[%s]}".formatted(accepted, rejected));
  }

  public void sendBatch(int jobs) throws InterruptedException {
    String values = String.join(",", Collections.nCopies(jobs, "{\"value\":\"bulk\"}"));
    batch("topics/jobs/batch", "{\"jobs\":[" + values + "]}");
  }

  /** See {@link BatchWorker#run}. */
  public List<Long> work(int deliveries, LongFunction<String> action) throws Exception {
    BatchWorker.Http route = (path, body) -> batch(path.substring("/v1/".length()), body);
    return BatchWorker.run(route, "workers", "jobs", deliveries, action);
  }

  private String batch(String path, String body) throws InterruptedException {
    HttpResponse<String> response = post(path, body);
    assertEquals(200, response.statusCode(), response::body);
    return response.body();
  }

  private HttpResponse<String> post(String path, String body) throws InterruptedException {
    Instant limit = Instant.now().plusSeconds(Node.LIMIT_S);
    for (; ; failures++) {
      var uri = URI.create("http://" + addresses.get(failures % addresses.size()) + "/v1/" + path);
      var request =
          HttpRequest.newBuilder(uri)
              .timeout(Duration.ofSeconds(90))
              .POST(BodyPublishers.ofString(body));
      Object problem;
      try {
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        if (response.statusCode() != 429 && response.statusCode() < 500) {
          return response;
        }
        problem = response.body();
      } catch (IOException e) {
        problem = e;
      }
      assertTrue(Instant.now().isBefore(limit), uri + " keeps failing: " + problem);
      Thread.sleep(1_000);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
