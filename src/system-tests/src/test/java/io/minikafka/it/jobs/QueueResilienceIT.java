package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queues in a broker with the heap of a 256 MiB container: restarts, backlogs and leaked locks. */
@Timeout(300)
class QueueResilienceIT {
  private static final int WORKERS = 15;

  /** A take and an accept each write one page. */
  private static final int MAX_JOB_BYTES = 4_000;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private Path data;
  private BrokerProcess broker;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    data = dir.resolve("data");
    var smallest = List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m -Xmx64m -XX:TieredStopAtLevel=1");
    broker = BrokerProcess.startBy(smallest, data);
    // No lock and no delay may end while a slow machine runs the test.
    run(
        "group alter workers --config share.record.lock.duration.ms=1h --config share.retry.backoff.ms=1h");
  }

  @AfterEach
  void stop() throws IOException {
    http.shutdownNow();
    String output = broker.output();
    broker.close();
    assertFalse(output.contains("ERROR"), output);
  }

  @Test
  void runningJobStaysWithItsWorkerThroughARestartAndACrash() throws Exception {
    send("jobs", 1, 1);
    HttpResponse<String> job = next("workers", "jobs");

    broker.terminate();
    broker = broker.restart(data);
    assertEquals(204, next("workers", "jobs").statusCode(), "a second worker's request");
    assertEquals(204, settle(job, "renew"));

    broker.kill();
    broker = broker.restart(data);
    assertEquals(204, next("workers", "jobs").statusCode(), "a second worker's request");
    assertEquals(204, settle(job, "accept"));
    assertEquals(410, settle(job, "accept"));
  }

  @Test
  void jobWritesLittleBesideThousandsOfRetries() throws Exception {
    send("jobs", 1, 8_000);
    releaseEveryOther(8_000);
    assertJobsWriteLittle();
  }

  @Test
  void jobWritesLittleBesideThousandsOfRunningJobs() throws Exception {
    send("jobs", 1, 3_000);
    // The finished jobs between the running ones keep their ranges apart.
    inEachWorker(() -> {
      for (int i = 0; i < 1_500 / WORKERS; i++) {
        assertEquals(200, next("workers", "jobs").statusCode());
        assertEquals(204, settle(next("workers", "jobs"), "accept"));
      }
      return null;
    });
    assertJobsWriteLittle();
  }

  @Test
  void workerThatNeverSettlesDoesNotStopOtherQueues() throws Exception {
    send("jobs", 16, 32_000);
    send("mails", 1, 200);
    int leaked = takeUntilRefused("workers", "jobs");
    System.out.println("leaked locks: " + leaked);
    assertTrue(leaked > 2_000, "only " + leaked + " jobs can run at once");
    assertEquals(200, takeUntilRefused("mailers", "mails"), "jobs of the other queue");
    assertTrue(next("workers", "jobs").body().contains("running jobs"));
  }

  /** Takes the median, because a page may split or the offsets log may be compacted meanwhile. */
  private void assertJobsWriteLittle() throws Exception {
    var sizes = new long[7];
    for (int i = 0; i < sizes.length; i++) {
      long before = offsetsLogBytes();
      assertEquals(200, post("topics/jobs/records").statusCode());
      assertEquals(204, settle(next("workers", "jobs"), "accept"));
      sizes[i] = offsetsLogBytes() - before;
    }
    Arrays.sort(sizes);
    long bytes = sizes[sizes.length / 2];
    System.out.println("bytes in the offsets log for each job: " + bytes);
    assertTrue(bytes > 0 && bytes < MAX_JOB_BYTES, bytes + " bytes for each job");
  }

  private long offsetsLogBytes() throws IOException {
    String json = run("topic describe __consumer_offsets --output json");
    return new ObjectMapper().readTree(json).findValue("sizeBytes").asLong();
  }

  private void releaseEveryOther(int jobs) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", "127.0.0.1:" + broker.port(),
            "group.id", "workers",
            "share.acknowledgement.mode", "explicit");
    try (var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("jobs"));
      for (int seen = 0; seen < jobs; ) {
        for (var job : worker.poll(Duration.ofMillis(100))) {
          worker.acknowledge(
              job, seen++ % 2 == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        }
        worker.commitSync().values().forEach(error -> assertTrue(error.isEmpty(), error::toString));
      }
    }
  }

  private int takeUntilRefused(String group, String topic) throws Exception {
    var taken = new AtomicInteger();
    inEachWorker(() -> {
      while (next(group, topic).statusCode() == 200) {
        taken.incrementAndGet();
      }
      return null;
    });
    return taken.get();
  }

  private static void inEachWorker(Callable<Void> work) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result : threads.invokeAll(Collections.nCopies(WORKERS, work))) {
        result.get();
      }
    }
  }

  private void send(String topic, int partitions, int jobs) throws IOException {
    run("topic create %s --partitions %d".formatted(topic, partitions));
    Map<String, Object> config =
        Map.of("bootstrap.servers", "127.0.0.1:" + broker.port(), "batch.size", 1_000);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < jobs; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, i % partitions, null, "job"));
      }
    }
  }

  private HttpResponse<String> next(String group, String topic) throws Exception {
    return post("groups/%s/topics/%s/next?wait=0s".formatted(group, topic));
  }

  private int settle(HttpResponse<String> job, String action) throws Exception {
    String receipt = job.headers().firstValue("Minikafka-Receipt").orElseThrow();
    return post("receipts/" + receipt + "/" + action).statusCode();
  }

  private HttpResponse<String> post(String path) throws Exception {
    var uri = URI.create("http://127.0.0.1:%d/v1/%s".formatted(broker.httpPort(), path));
    return http.send(
        HttpRequest.newBuilder(uri).POST(BodyPublishers.noBody()).build(), BodyHandlers.ofString());
  }

  private String run(String command) throws IOException {
    var result =
        WarmCommands.run((command + " --admin 127.0.0.1:" + broker.httpPort()).split(" ", -1));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }
}
