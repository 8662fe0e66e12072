package io.minikafka.bench;

import io.minikafka.bench.output.RowFormat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "perf-tools",
    description =
        "Run Kafka's producer and consumer perf tools against brokers in alternation. Prints JSON rows.")
final class PerfToolsCommand implements Callable<Integer> {
  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description = "A running broker. Repeatable.")
  List<String> servers = new ArrayList<>();

  @Option(names = "--with-kafka", description = "Also start and measure a Kafka node.")
  boolean withKafka;

  @Option(names = "--out", description = "Directory for that node's data and log.")
  Path out = Path.of("bench-results");

  @Option(
      names = "--record-bytes",
      split = ",",
      defaultValue = "100,1000",
      description = "Value sizes.")
  List<Integer> recordBytes = List.of();

  @Option(names = "--mb", description = "Megabytes of values per run.")
  long megabytes = 200;

  @Option(names = "--partitions", description = "Partitions per topic.")
  int partitions = 1;

  @Option(names = "--warm-ups", description = "Discarded runs per broker and size.")
  int warmUps = 2;

  @Option(names = "--reps", description = "Measured runs per broker and size.")
  int reps = 3;

  @Option(names = "--topic-config", description = "For example flush.messages=1. Repeatable.")
  Map<String, String> topicConfig = new LinkedHashMap<>();

  @Option(names = "--producer-config", description = "For example batch.size=131072. Repeatable.")
  Map<String, String> producerConfig = new LinkedHashMap<>();

  @Option(names = "--consumer-config", description = "For example check.crcs=false. Repeatable.")
  Map<String, String> consumerConfig = new LinkedHashMap<>();

  @Override
  public Integer call() throws Exception {
    if (servers.isEmpty() && !withKafka) {
      System.err.println("Specify --bootstrap-server, --with-kafka or both");
      return 2;
    }
    Map<String, String> brokers = new LinkedHashMap<>();
    servers.forEach(server -> brokers.put(server, server));
    try (KafkaSide kafka = withKafka ? KafkaSide.start(out, KafkaSide.DEFAULT_HEAP) : null) {
      if (kafka != null) {
        brokers.put(kafka.system(), kafka.bootstrap());
      }
      for (int size : recordBytes) {
        PerfTools tools =
            new PerfTools(
                size,
                megabytes * 1_000_000 / size,
                partitions,
                topicConfig,
                producerConfig,
                consumerConfig);
        tools
            .measure(brokers, warmUps, reps)
            .forEach(row -> System.out.println(RowFormat.json(row)));
      }
    }
    return 0;
  }
}
