package io.minikafka.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.minikafka.FreePorts;
import io.minikafka.app.EmbeddedBroker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaScriptsTest {
  @TempDir Path dir;
  private EmbeddedBroker broker;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(dir.resolve("data"));
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void anInitContainerCanRunTwice() {
    String create =
        "kafka-topics --create --topic orders --partitions 2 --replication-factor 1"
            + " --config cleanup.policy=compact,delete";

    assertEquals(List.of("Created topic orders."), run(0, create));
    assertEquals(List.of(), run(0, create + " --if-not-exists"));
    assertLinesMatch(List.of("kafka-topics: .*TopicExistsException.*"), run(1, create));
    assertEquals(List.of("orders"), run(0, "kafka-topics --list --exclude-internal"));
    assertLinesMatch(
        List.of(
            "Topic: orders\tTopicId: \\S+\tPartitionCount: 2",
            "\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1",
            "\tTopic: orders\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1"),
        run(0, "kafka-topics --describe --topic orders"));
  }

  @Test
  void mistakesAndUnsupportedActionsFail() {
    run(1, "kafka-topics --describe --topic missing");
    run(1, "kafka-topics --create --topic a --config retention.ms=soon --if-not-exists");
    run(2, "kafka-topics --create");
    run(2, "kafka-topics --delete --topic a");
  }

  @Test
  void aHealthCheckSucceedsOnlyWhileTheBrokerRuns() throws Exception {
    Path config =
        Files.writeString(
            dir.resolve("client.properties"), "request.timeout.ms=200\ndefault.api.timeout.ms=200");
    assertLinesMatch(List.of(".*:\\d+ \\(id: 1 .*"), run(0, "kafka-broker-api-versions"));

    String check = "kafka-broker-api-versions --command-config " + config;
    String address = broker.address();
    broker.stop();

    assertLinesMatch(List.of(".*TimeoutException.*"), run(1, check, address));
  }

  @Test
  void cubWaitsForEnoughBrokers() {
    String address = broker.address();
    assertEquals(List.of(), execute(0, "cub kafka-ready -b " + address + " 1 60"));
    assertLinesMatch(
        List.of("kafka-ready: (expected 2 brokers but found 1|.*TimeoutException.*)"),
        execute(1, "cub kafka-ready 2 1 -s PLAINTEXT -b " + address));
    assertLinesMatch(
        List.of("Name the broker with -b .*", ">> usage >>"),
        execute(2, "cub kafka-ready -z zookeeper:2181 1 60"));
    execute(2, "cub zk-ready zookeeper:2181 60");
    execute(2, "cub");

    broker.stop();
    execute(1, "cub kafka-ready -b " + address + " 1 0");
    int port = FreePorts.next();
    var waiting =
        CompletableFuture.supplyAsync(
            () -> execute(0, "cub kafka-ready -b 127.0.0.1:" + port + " 1 60"));
    broker.restart("port", "" + port);
    assertEquals(List.of(), waiting.join());
  }

  private List<String> run(int exitCode, String line) {
    return run(exitCode, line, broker.address());
  }

  private static List<String> run(int exitCode, String line, String address) {
    return execute(exitCode, line + " --bootstrap-server " + address);
  }

  private static List<String> execute(int exitCode, String line) {
    var output = new StringWriter();
    int actual =
        KafkaScripts.commandLine()
            .setOut(new PrintWriter(output))
            .setErr(new PrintWriter(output))
            .execute(line.split(" ", -1));
    assertEquals(exitCode, actual, output.toString());
    return output.toString().lines().toList();
  }
}
