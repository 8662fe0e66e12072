package io.minikafka.bench;

import io.minikafka.bench.load.ApiProduce;
import io.minikafka.bench.model.Conditions;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.output.RowFile;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.interop.KafkaNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts both brokers, compares them, writes the settings of both beside the rows. */
@Command(
    name = "compare",
    description = "Compare minikafka with Apache Kafka, each through its own Java client.")
final class CompareWithKafka implements Callable<Integer> {
  private static final long BYTES_PER_REP = 512_000_000;
  private static final long QUICK_BYTES_PER_REP = 8_000_000;

  /** What is listed does not depend on the address. */
  private static final ClientSettings ANYWHERE =
      ClientSettings.of(new ServerAddress("localhost", 9092));

  @Option(names = "--out", description = "Directory for results and temporary data.")
  Path out = Path.of("bench-results");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--quick", description = "Smoke test; the figures are not meaningful.")
  boolean quick;

  @Option(names = "--reps", description = "Repetitions per broker and point.")
  int reps = 3;

  @Option(
      names = "--warm-up-seconds",
      description = "Warm-up per broker before produce, consume and latency.")
  int warmUpSeconds = 10;

  @Option(names = "--heap", description = "Heap options of minikafka.")
  String heap = "-Xmx1g";

  @Option(names = "--kafka-heap", description = "Heap options of Kafka.")
  String kafkaHeap = KafkaSide.DEFAULT_HEAP;

  @Override
  public Integer call() throws Exception {
    Files.createDirectories(out);
    InstantSource clock = InstantSource.system();
    String run = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
    Effort effort = quick ? effort(1, 50, 20, 300, QUICK_BYTES_PER_REP) : full();
    Path home = program.toAbsolutePath().getParent();
    Conditions conditions =
        Conditions.of(run, effort, Conditions.revisionAt(home == null ? out : home));
    Files.write(out.resolve("compare-settings.md"), settings());
    RowFile rows = RowFile.open(out);
    try (OurSide ours = OurSide.start(program.toAbsolutePath(), out, heap);
        KafkaSide kafka = KafkaSide.start(out, kafkaHeap)) {

      new Comparison(effort, conditions, clock, rows, ours, kafka).run();
    }
    System.err.println("rows of run %s: %s".formatted(run, out.resolve("rows.csv")));
    return 0;
  }

  private Effort full() {
    return effort(reps, 1_000, 1_000 * warmUpSeconds, 2_000, BYTES_PER_REP);
  }

  private static Effort effort(int reps, int timeMs, int warmUpMs, int latencyMs, long bytes) {
    return Effort.of(
        reps,
        Duration.ofMillis(timeMs).toNanos(),
        Duration.ofMillis(warmUpMs).toNanos(),
        Duration.ofMillis(latencyMs).toNanos(),
        bytes);
  }

  /** All that differs from the defaults of either. */
  private List<String> settings() {
    List<String> lines = new ArrayList<>();
    lines.add("# Settings of the comparison");
    lines.add("");
    lines.add("- minikafka, JVM: the launcher's options and " + heap);
    lines.add("- Kafka, JVM: %s %s; log level INFO".formatted(kafkaHeap, KafkaSide.GC_OPTIONS));
    lines.add("- Kafka, broker: %s %s".formatted(KafkaNode.SINGLE_NODE_CONFIG, KafkaSide.CONFIG));
    lines.add("");
    for (Point point : Comparison.points()) {
      lines.add("- " + point.inWords());
      switch (point) {
        case Point.Produce produce -> {
          lines.add("  - Kafka, topic: " + KafkaClients.topicSettings(produce.policy()));
          lines.add("  - Kafka, producer: " + KafkaProduce.settings(produce.shape()));
          lines.add("  - minikafka, topic: flush.policy=" + produce.policy().title());
          lines.add("  - minikafka, producer: " + ApiProduce.settings(ANYWHERE, produce.shape()));
        }
        case Point.Consume consume -> {
          lines.add(
              "  - Kafka, consumer: "
                  + KafkaClients.consumerSettings(
                      consume.fetchBytes(), KafkaClients.NO_FETCH_WAIT));
          lines.add(
              "  - minikafka, consumer: fetchMaxBytes=partitionMaxBytes=" + consume.fetchBytes());
        }
        case Point.Latency latency -> {
          lines.add("  - Kafka, producer: " + KafkaClients.pipeSettings(latency.shape()));
          lines.add("  - minikafka, topic: flush.policy=" + latency.policy().title());
          lines.add("  - minikafka, producer: " + OurSide.pipeSettings(ANYWHERE, latency.shape()));
        }
        case Point.Floor _,
            Point.Idle _,
            Point.Parked _,
            Point.Tail _,
            Point.Start _,
            Point.Partitions _ ->
            throw new AssertionError(point);
      }
    }
    return lines;
  }
}
