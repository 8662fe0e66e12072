package io.minikafka.interop.rebalance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.interop.KafkaInstallation;
import io.minikafka.interop.KafkaNode;
import io.minikafka.interop.clients.Program;
import io.minikafka.interop.rebalance.ObservedGroup.Pauses;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A failing member pauses the healthy ones no longer than on Kafka. The clients have their default
 * timeouts. The table goes to {@code target/rebalance-pauses.md}.
 */
@Interop
class RebalancePausesIT {
  private static final int ROUNDS = Integer.getInteger("rebalance.rounds", 5);
  private static final double MAX_EXCESS_S = 10;
  private static final Map<String, String> KAFKA_CONFIG =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "share.coordinator.state.topic.num.partitions", "1",
          "share.coordinator.state.topic.replication.factor", "1",
          "share.coordinator.state.topic.min.isr", "1");

  private static final String KAFKA_GROUP_DEFAULTS =
      "-Dminikafka.group.defaults=share.auto.offset.reset=latest,share.isolation.level=read_uncommitted,share.retry.backoff.ms=0";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path dir;

  private record Library(String name, Program program, List<String> protocols) {}

  private record Row(ObservedGroup ours, ObservedGroup kafka) {
    boolean isTooLong() {
      return median(ours, Pauses::memberS) > median(kafka, Pauses::memberS) + MAX_EXCESS_S;
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void healthyMembersPauseNoLongerThanOnKafka() throws Exception {
    List<Library> libraries = libraries();
    List<Row> rows = new ArrayList<>();
    try (var process = BrokerProcess.start(dir.resolve("minikafka"), KAFKA_GROUP_DEFAULTS);
        var node = KafkaNode.start(dir, KAFKA_CONFIG);
        var ours = ComparedBroker.connect("minikafka", "127.0.0.1:" + process.port());
        var kafka = ComparedBroker.connect("kafka", node.bootstrap())) {
      List<FaultRounds> runs = new ArrayList<>();
      for (Library library : libraries) {
        List<ObservedGroup> groups = new ArrayList<>();
        for (String protocol : library.protocols) {
          for (var fault : Scenario.Fault.values()) {
            var scenario = new Scenario(library.name, protocol, fault);
            var row =
                new Row(new ObservedGroup(scenario, ours), new ObservedGroup(scenario, kafka));
            rows.add(row);
            groups.addAll(List.of(row.ours, row.kafka));
          }
        }
        runs.add(new FaultRounds(library.program, groups, dir.resolve(library.name + ".log")));
      }
      FaultRounds.concurrently(runs, run -> run.run(ROUNDS));
    }
    String table = table(rows);
    Files.writeString(Path.of("target/rebalance-pauses.md"), table);
    assertEquals(
        List.of(), rows.stream().filter(Row::isTooLong).map(row -> row.ours.id()).toList(), table);
  }

  private static List<Library> libraries() throws InterruptedException {
    var java =
        new KafkaInstallation(System.getProperty("java.class.path"))
            .command(KafkaInstallation.FAST_START, JavaMembers.class.getName());
    return List.of(
        new Library(
            "Java",
            new Program(java.command()),
            List.of("range", "cooperative", "consumer", "share")),
        new Library(
            "librdkafka",
            Program.condaPython("rebalance/members.py", "confluent_kafka"),
            List.of("range", "cooperative", "consumer")),
        new Library(
            "KafkaJS", Program.node("rebalance/members.js", "kafkajs"), List.of("roundrobin")));
  }

  private static String table(List<Row> rows) {
    var table =
        new StringBuilder(
            """
            The longest pause in seconds: the median, and each round.

            | Client | Protocol | Fault | Healthy member | On Kafka | Partition | On Kafka |
            |---|---|---|---|---|---|---|
            """);
    for (Row row : rows) {
      Scenario scenario = row.ours.scenario;
      table.append(
          "| %s | %s | %s | %s | %s | %s | %s |\n"
              .formatted(
                  scenario.library(),
                  scenario.protocol(),
                  scenario.fault(),
                  cell(row.ours, Pauses::memberS),
                  cell(row.kafka, Pauses::memberS),
                  cell(row.ours, Pauses::partitionS),
                  cell(row.kafka, Pauses::partitionS)));
    }
    return table.toString();
  }

  private static String cell(ObservedGroup group, ToDoubleFunction<Pauses> seconds) {
    return group.rounds().stream()
        .map(round -> Long.toString(Math.round(seconds.applyAsDouble(round))))
        .collect(Collectors.joining(" ", Math.round(median(group, seconds)) + " (", ")"));
  }

  private static double median(ObservedGroup group, ToDoubleFunction<Pauses> seconds) {
    return group.rounds().stream().mapToDouble(seconds).sorted().toArray()[ROUNDS / 2];
  }
}
