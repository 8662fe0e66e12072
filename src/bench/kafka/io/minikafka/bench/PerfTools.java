package io.minikafka.bench;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Spread;
import io.minikafka.bench.process.Writeback;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs kafka-producer-perf-test and kafka-consumer-perf-test against any broker that speaks the
 * Kafka protocol. The tools run in this JVM, so that a warm-up round also warms the clients.
 */
record PerfTools(
    int recordBytes,
    long records,
    int partitions,
    Map<String, String> topicConfig,
    Map<String, ?> producerConfig,
    Map<String, ?> consumerConfig) {
  private static final Pattern PRODUCER_SUMMARY =
      Pattern.compile("(?m)^(\\d+) records sent, ([\\d.]+) records/sec.* 99\\.9th");

  /** Captures data.consumed.in.nMsg and fetch.nMsg.sec, which excludes joining the group. */
  private static final Pattern CONSUMER_SUMMARY =
      Pattern.compile("(?m)^(?:[^,\n]+, ){4}(\\d+), (?:[^,\n]+, ){4}([\\d.]+)$");

  /** Records per second, as the tools report them. */
  private record Rates(double produce, double consume) {}

  /**
   * Alternates between the brokers and returns a produce row and a consume row for each.
   *
   * @param brokers bootstrap addresses by the name to report
   */
  List<Row> measure(Map<String, String> brokers, int warmUps, int reps) throws Exception {
    Map<String, List<Rates>> results = new LinkedHashMap<>();
    for (int rep = -warmUps; rep < reps; rep++) {
      for (Map.Entry<String, String> broker : brokers.entrySet()) {
        Rates rates = run(broker.getValue());
        if (rep >= 0) {
          results.computeIfAbsent(broker.getKey(), _ -> new ArrayList<>()).add(rates);
        }
      }
    }
    List<Row> rows = new ArrayList<>();
    results.forEach((name, runs) -> rows.add(row("produce", name, runs, Rates::produce)));
    results.forEach((name, runs) -> rows.add(row("consume", name, runs, Rates::consume)));
    return rows;
  }

  /** Fills a new topic, reads it and deletes it. */
  private Rates run(String bootstrap) throws Exception {
    KafkaClients clients = new KafkaClients(bootstrap);
    String topic = "perf-" + UUID.randomUUID();
    List<String> common =
        List.of("--bootstrap-server", bootstrap, "--topic", topic, "--num-records", "" + records);
    clients.create(topic, partitions, topicConfig);
    // With --record-size the tool draws a random number for every byte, which limits its rate.
    Path payload = Files.createTempFile("perf-payload-", ".txt");
    try {
      Files.writeString(
          payload,
          Base64.getEncoder()
              .encodeToString(RecordValues.value(recordBytes))
              .substring(0, recordBytes));
      List<String> produce = new ArrayList<>(common);
      produce.addAll(List.of("--throughput", "-1", "--payload-file", payload.toString()));
      if (!producerConfig.isEmpty()) {
        produce.add("--command-property");
        producerConfig.forEach((name, value) -> produce.add(name + "=" + value));
      }
      List<String> consume = new ArrayList<>(common);
      consume.addAll(List.of("--group", topic, "--timeout", "60000"));
      consumerConfig.forEach(
          (name, value) -> consume.addAll(List.of("--command-property", name + "=" + value)));
      Writeback.finish();
      return new Rates(
          rate("ProducerPerformance", produce, PRODUCER_SUMMARY),
          rate("ConsumerPerformance", consume, CONSUMER_SUMMARY));
    } finally {
      Files.delete(payload);
      clients.delete(topic);
    }
  }

  private double rate(String tool, List<String> args, Pattern summary) throws Exception {
    // The tools format numbers in the default locale.
    Locale.setDefault(Locale.ROOT);
    PrintStream stdout = System.out;
    ByteArrayOutputStream captured = new ByteArrayOutputStream();
    System.setOut(new PrintStream(captured, true, StandardCharsets.UTF_8));
    try {
      // By name, so that the build can check this file without downloading Kafka's tools.
      Class.forName("org.apache.kafka.tools." + tool)
          .getMethod("main", String[].class)
          .invoke(null, (Object) args.toArray(String[]::new));
    } finally {
      System.setOut(stdout);
    }
    String output = captured.toString(StandardCharsets.UTF_8);
    Matcher result = summary.matcher(output);
    // Both tools return normally after failed sends or a timeout.
    if (!result.find() || Long.parseLong(result.group(1)) != records) {
      throw new IOException(
          "Expected a summary of %d records, got:%n%s".formatted(records, output));
    }
    return Double.parseDouble(result.group(2));
  }

  private Row row(
      String experiment, String system, List<Rates> runs, ToDoubleFunction<Rates> rate) {
    Spread spread = Spread.of(runs.stream().mapToDouble(rate).toArray());
    return Row.builder()
        .text(Column.EXPERIMENT, experiment)
        .text(Column.SYSTEM, system)
        .text(Column.CLIENT, "perf-tools")
        .count(Column.RECORD_BYTES, recordBytes)
        .count(Column.PARTITIONS, partitions)
        .count(Column.REPS, runs.size())
        .count(Column.RECORDS, records * runs.size())
        .measured(Column.RECORDS_PER_S, spread.median())
        .measured(Column.RECORDS_PER_S_MIN, spread.min())
        .measured(Column.RECORDS_PER_S_MAX, spread.max())
        .measured(Column.MB_PER_S, spread.median() * recordBytes / 1e6)
        .build();
  }
}
