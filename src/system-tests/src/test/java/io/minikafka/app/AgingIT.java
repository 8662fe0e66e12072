package io.minikafka.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.MemoryBudget.Share;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ages a broker with the heap of a 256 MiB container, a week at a time. It runs for a year; {@code
 * -Daging.weeks=261} makes that five. A failed run keeps its directory, with the broker's log.
 */
@Chaos
@Timeout(3600)
class AgingIT {
  private static final int WEEKS = Integer.getInteger("aging.weeks", 52);
  private static final long HEAP_BYTES = 64 << 20;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private final AgingWorkload workload = new AgingWorkload();
  private final List<String> settings = new ArrayList<>();
  private Map<String, String> environment = Map.of();
  private Duration skipped = Duration.ZERO;
  private Process broker;

  @AfterEach
  void kill() {
    if (broker != null) {
      broker.destroyForcibly().onExit().join();
    }
  }

  @Test
  void withoutABucket() throws Exception {
    age(1);
    Path archive = root.resolve("archive");
    ask("backup " + archive);
    stop();
    try (var in = Files.newInputStream(archive)) {
      new Restore(new LocalDisk(), root.resolve("restored")).run(in);
    }
    start("restored");
    check();
  }

  @Test
  void withABucket() throws Exception {
    try (Minio minio = Minio.start(root.resolve("minio"))) {
      environment = minio.environment();
      // The interval gives one recovery point for each step.
      settings.addAll(
          List.of(
              "bucket.url", S3Server.url("aging"), "bucket.recovery-point-interval-ms", "600000"));
      // Each write ends as an object, so weekly ones would take most of an hour.
      age(10);
      stop();
      settings.addAll(List.of("bucket.restore", "true"));
      start("restored");
      check();
    }
  }

  private void age(int weeksBetweenWrites) throws Exception {
    start("data");
    workload.createTopics();
    workload.runWeek(0, 1);
    ask("week");
    long youngBytes = Long.parseLong(ask("heap"));
    for (int week = 1; week < WEEKS; week++) {
      // In the last weeks, the tombstones at the ends of the compacted partitions expire.
      workload.runWeek(week, week < WEEKS - 4 ? weeksBetweenWrites : 0);
      ask("week");
      if (week % 13 == 0) {
        log("week " + week);
      }
    }
    check();
    long oldBytes = Long.parseLong(ask("heap"));
    assertTrue(
        oldBytes - youngBytes <= growingShares(),
        "the heap grew from " + youngBytes + " to " + oldBytes);
    stop();
    start("data");
    check();
  }

  private static long growingShares() {
    return Stream.of(
            Share.SEGMENTS, Share.INDEX_CACHE, Share.GROUPS, Share.METRICS, Share.LAG_HISTORY)
        .mapToLong(new MemoryBudget(HEAP_BYTES)::bytes)
        .sum();
  }

  private void check() throws Exception {
    workload.checkRecordsAndOffsets();
    new Poll(60, 200)
        .untilEqual(
            "" + AgingWorkload.PARTITIONS_PER_TOPIC,
            () -> ask("lag-series " + AgingWorkload.LIVE_GROUP),
            () -> "lag series");
    assertEquals("0.0", ask("gauge minikafka.group.lag.unmeasured"));
    // Every partition can roll once more before the next count.
    double usage = Double.parseDouble(ask("segments"));
    assertTrue(usage < 1.1, "segments use " + usage + " of their share");
    String findings = ask("doctor");
    assertFalse(findings.contains("BROKEN"), findings);
    assertFalse(findings.contains("Segments use"), findings);
    log("checked");
  }

  private void log(String event) throws IOException {
    System.out.printf(
        "%s aging: %s, heap %s bytes, segment usage %s%n",
        Instant.now(), event, ask("heap"), ask("segments"));
  }

  private void start(String directory) throws IOException {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx" + HEAP_BYTES,
            "-XX:+UseSerialGC",
            "-XX:MarkSweepDeadRatio=0",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            AgingBroker.class.getName(),
            root.resolve(directory).toString(),
            skipped.toString());
    builder.command().addAll(settings);
    builder.environment().putAll(environment);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    broker = builder.redirectError(Redirect.appendTo(root.resolve("broker.out").toFile())).start();
    workload.connectTo("127.0.0.1:" + ask("port"));
  }

  private void stop() throws IOException {
    assertEquals("true", ask("stop"), "a clean shutdown");
    skipped = Duration.parse(ask("skipped"));
    kill();
  }

  private String ask(String command) throws IOException {
    broker.outputWriter(UTF_8).append(command).append('\n').flush();
    String response = broker.inputReader(UTF_8).readLine();
    assertNotNull(response, () -> "the broker has exited; see " + root.resolve("broker.out"));
    return response;
  }
}
