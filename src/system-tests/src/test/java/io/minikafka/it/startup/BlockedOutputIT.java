package io.minikafka.it.startup;

import static io.minikafka.suite.Poll.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.FullPipe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose output nobody reads. */
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class BlockedOutputIT {
  @TempDir Path dir;

  @Test
  void theBrokerServesAndCountsTheLinesThatItDrops() throws Exception {
    Path pipe = dir.resolve("pipe");
    try (var broker = ready(FullPipe.asBothOutputs(pipe));
        var admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + broker.port()))) {
      // Each of these is logged with its name, and together they exceed the queue.
      List<NewTopic> topics =
          IntStream.range(0, 600)
              .mapToObj(i -> new NewTopic("t".repeat(240) + i, 1, (short) 3))
              .toList();
      admin.createTopics(topics).all().get(BrokerProcess.LIMIT_S, SECONDS);
      var partition = new TopicPartition(topics.getFirst().name(), 0);
      admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(0))).all().get();
      assertTrue(
          broker
              .body("/q/metrics")
              .lines()
              .anyMatch(line -> line.matches("minikafka_output_dropped_lines_total [1-9].*")));

      List<String> lines =
          assertTimeoutPreemptively(
              Duration.ofSeconds(BrokerProcess.LIMIT_S), () -> readUntilDropIsReported(pipe));
      assertTrue(lines.getFirst().contains(" serves: "), lines.getFirst());
      assertEquals(143, broker.terminate());
    }
  }

  @Test
  void sigtermEndsTheBroker() throws Exception {
    try (var broker = ready(FullPipe.asBothOutputs(dir.resolve("pipe")))) {
      assertEquals(143, broker.terminate());
    }
  }

  @Test
  void aFatalErrorEndsTheBroker() throws Exception {
    try (var broker = ready(FullPipe.asBothOutputs(dir.resolve("pipe")))) {
      Files.delete(dir.resolve("data/lock"));
      assertEquals(1, broker.exitCode());
    }
  }

  @Test
  void theReasonOfAnExitDoesNotWaitForStandardOutput() throws Exception {
    try (var broker = ready(FullPipe.asStandardOutput(dir.resolve("pipe")))) {
      Files.delete(dir.resolve("data/lock"));
      assertEquals(1, broker.exitCode());
      assertTrue(broker.output().contains("has lost its lock file"), broker.output());
    }
  }

  /** Without the lines about topics, which a client can cause before the ready line is printed. */
  private static List<String> readUntilDropIsReported(Path pipe) throws IOException {
    try (var reader = Files.newBufferedReader(pipe)) {
      return reader
          .lines()
          .filter(line -> !line.isEmpty() && !line.contains("ttt"))
          .takeWhile(line -> !line.matches(".*Dropped \\d+ lines .*"))
          .toList();
    }
  }

  private BrokerProcess ready(List<String> prefix) throws Exception {
    BrokerProcess broker = BrokerProcess.launchBy(prefix, dir.resolve("data"));
    try {
      await(() -> isReady(broker));
      return broker;
    } catch (Exception | AssertionError e) {
      broker.close();
      throw e;
    }
  }

  private static boolean isReady(BrokerProcess broker) throws InterruptedException {
    try {
      return broker.status("/q/health/ready") == 200;
    } catch (IOException notListening) {
      return false;
    }
  }
}
