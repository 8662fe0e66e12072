package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Poll;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queues in 256 MiB whose jobs fail by the thousands, between healthy ones. */
@Slow
@Timeout(400)
class ManyFailuresIT {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private Path data;
  private BrokerProcess broker;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    data = dir.resolve("data");
    broker = BrokerProcess.startBy(List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"), data);
    ok("topic create hooks");
  }

  @AfterEach
  void stop() throws IOException {
    threads.shutdownNow();
    http.shutdownNow();
    String output = broker.output();
    broker.close();
    assertFalse(output.contains("ERROR"), output);
  }

  @Test
  void healthyJobsAndAnotherQueueRunBeside60000Retries() throws Exception {
    ok("group alter hooks --config share.retry.backoff.ms=1h");
    ok("topic create mails");
    send(180_000);
    runMails("before", more(200));

    long startNanos = System.nanoTime();
    var worker =
        threads.submit(() -> work(180_000, offset -> offset % 3 == 0 ? "release" : "accept"));
    runMails("meanwhile", () -> !worker.isDone());
    assertEquals(LongStream.range(0, 180_000).boxed().toList(), worker.get());
    System.out.printf("180,000 jobs took %d ms%n", (System.nanoTime() - startNanos) / 1_000_000);
    runMails("after", more(200));

    broker.kill();
    broker = broker.restart(data);
    String counts = ok("group describe hooks");
    assertTrue(counts.contains("0 waiting, 0 running, 60,000 retrying, 0 failed"), counts);
    assertFalse(counts.contains("no new jobs"), counts);

    // At the memory limit, the queue says that it has stopped, and the other one still runs.
    send(180_000);
    var _ = threads.submit(() -> work(180_000, offset -> offset % 3 == 0 ? "release" : "accept"));
    Poll.await(() ->
        ok("group describe hooks").contains("0 running")
            && run("doctor").out().contains("Queue hooks delivers no new jobs, because"));
    counts = ok("group describe hooks");
    assertTrue(counts.contains("delivers no new jobs, because its running and retrying"), counts);
    System.out.println(counts);
    Poll.await(() ->
        broker
            .body("/q/metrics")
            .matches("(?s).*minikafka_queue_stopped\\{group=\"hooks\",?} 1.*"));
    runMails("at the limit", more(200));
  }

  @Test
  void oneRedriveSendsEachScatteredFailureBackOnce() throws Exception {
    rejectEveryOther(24_000);
    var redrive = threads.submit(this::redrive);
    // A worker that starts earlier can keep up, and the command would never have to wait.
    Poll.await(() -> ok("group describe hooks").contains("5,000 waiting"));
    List<Long> offsets = work(12_000, _ -> "reject");

    assertEquals(0, redrive.get().exitCode(), redrive.get()::err);
    assertEquals("sent 12,000 dead letters back to group hooks\n", redrive.get().out());
    assertEquals(
        LongStream.range(0, 12_000).map(i -> 2 * i).boxed().toList(),
        offsets.stream().sorted().toList());
    assertTrue(
        ok("group describe hooks").contains("0 waiting, 0 running, 0 retrying, 12,000 failed"));
  }

  @Test
  void redriveWithoutWorkersEndsAndSaysHowManyRemain() throws Exception {
    rejectEveryOther(12_000);
    Launcher.Result result = redrive();
    assertEquals(1, result.exitCode());
    assertTrue(result.err().contains("sent 5,000 dead letters back"), result::err);
    assertTrue(
        result.err().contains("no progress for 60 s, with 1,000 dead letters left"), result::err);
  }

  /** It needs a process of its own, because WarmCommands ends a command after a minute. */
  private Launcher.Result redrive() throws Exception {
    return Launcher.run(
        "group", "redrive", "hooks", "--yes", "--admin", "127.0.0.1:" + broker.httpPort());
  }

  private void rejectEveryOther(int jobs) throws Exception {
    send(jobs);
    work(jobs, offset -> offset % 2 == 0 ? "reject" : "accept");
  }

  private List<Long> work(int deliveries, LongFunction<String> action) throws Exception {
    return BatchWorker.run(this::post, "hooks", deliveries, action);
  }

  private static BooleanSupplier more(int times) {
    var left = new AtomicInteger(times);
    return () -> left.getAndDecrement() > 0;
  }

  /** Sends and runs one job at a time in the other queue, and prints how long that took. */
  private void runMails(String when, BooleanSupplier continues) throws Exception {
    List<Double> times = new ArrayList<>();
    while (continues.getAsBoolean()) {
      long startNanos = System.nanoTime();
      post("/v1/topics/mails/records", "{}");
      BatchWorker.run(this::post, "mails", 1, _ -> "accept");
      times.add((System.nanoTime() - startNanos) / 1e6);
    }
    times.sort(null);
    System.out.printf(
        "%s: %d mails, median %.1f ms, p99 %.1f ms, longest %.1f ms%n",
        when,
        times.size(),
        times.get(times.size() / 2),
        times.get(times.size() * 99 / 100),
        times.getLast());
  }

  private void send(int jobs) {
    Map<String, Object> config = Map.of("bootstrap.servers", "127.0.0.1:" + broker.port());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < jobs; i++) {
        var _ = producer.send(new ProducerRecord<>("hooks", "job"));
      }
    }
  }

  private String post(String path, String body) throws Exception {
    var uri = URI.create("http://127.0.0.1:" + broker.httpPort() + path);
    var request = HttpRequest.newBuilder(uri).header("Content-Type", "application/json");
    var response =
        http.send(request.POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response::body);
    return response.body();
  }

  private String ok(String line) throws IOException {
    Launcher.Result result = run(line);
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private Launcher.Result run(String line) throws IOException {
    return WarmCommands.run((line + " --admin 127.0.0.1:" + broker.httpPort()).split(" "));
  }
}
