package io.minikafka.bench;

import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Target;
import io.minikafka.bench.process.Writeback;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Small transactions with kafka-clients on both brokers. Both fsync before they acknowledge; Kafka
 * does so for its internal topics too, because the setting is broker-wide.
 */
@Command(
    name = "transactions",
    description = "Compare small transactions per second, with fsync on both brokers.")
final class CompareTransactions implements Callable<Integer> {
  private static final String TOPIC = "transactions";
  private static final int PARTITIONS = 2;
  private static final byte[] VALUE = new byte[100];

  @Option(names = "--producers", split = ",", description = "Numbers of concurrent producers.")
  List<Integer> producerCounts = List.of(1, 8);

  @Option(names = "--reps", description = "Repetitions per broker and producer count.")
  int reps = 3;

  @Option(names = "--time-ms", description = "Measured time per repetition.")
  long timeMs = 1_500;

  @Option(names = "--jit-ms", description = "Initial warm-up of each broker.")
  long jitMs = 18_000;

  @Option(names = "--kafka-config", description = "A Kafka broker config as NAME=VALUE.")
  Map<String, String> kafkaOverrides = new HashMap<>();

  @Option(names = "--out", description = "Directory for broker logs and temporary data.")
  Path out = Path.of("bench-results");

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    if (reps < 1 || producerCounts.stream().anyMatch(count -> count < 1)) {
      System.err.println("--reps and --producers must be at least 1");
      return 2;
    }
    int most = producerCounts.stream().max(Integer::compare).orElseThrow();
    var command =
        new OwnBroker.Command(
            List.of(program.toAbsolutePath().toString()), List.of(), Optional.empty());
    try (KafkaSide node = KafkaSide.start(out, KafkaSide.DEFAULT_HEAP, kafkaConfig());
        OwnBroker own = OwnBroker.start(command, out, out.resolve("broker.log"));
        var kafka = new Producers(node.bootstrap(), most);
        var ours = new Producers(Target.of(own, OurSide::remove).data().toString(), most)) {
      ours.run(most, jitMs);
      kafka.run(most, jitMs);
      System.out.println(
          "| Producers | Kafka, transactions/s | minikafka, transactions/s | Ratio |");
      System.out.println("|---|---|---|---|");
      for (int count : producerCounts) {
        compare(count, kafka, ours);
      }
    }
    return 0;
  }

  private Map<String, String> kafkaConfig() {
    Map<String, String> config = new HashMap<>();
    config.put("log.flush.interval.messages", "1");
    // Back-to-back transactions would otherwise mostly measure this backoff, 20 ms by default.
    config.put("add.partitions.to.txn.retry.backoff.ms", "1");
    config.putAll(kafkaOverrides);
    return config;
  }

  private void compare(int count, Producers kafka, Producers ours) throws Exception {
    double[] kafkaRates = new double[reps];
    double[] ourRates = new double[reps];
    for (int rep = 0; rep < reps; rep++) {
      // Rotate the order, so that no side is always first.
      if (rep % 2 == 0) {
        kafkaRates[rep] = kafka.run(count, timeMs);
        ourRates[rep] = ours.run(count, timeMs);
      } else {
        ourRates[rep] = ours.run(count, timeMs);
        kafkaRates[rep] = kafka.run(count, timeMs);
      }
    }
    Arrays.sort(kafkaRates);
    Arrays.sort(ourRates);
    System.out.printf(
        Locale.ROOT,
        "| %d | %s | %s | %.2f |%n",
        count,
        summary(kafkaRates),
        summary(ourRates),
        median(ourRates) / median(kafkaRates));
  }

  private static String summary(double[] sorted) {
    return String.format(
        Locale.ROOT,
        "%,.0f (%,.0f to %,.0f)",
        median(sorted),
        sorted[0],
        sorted[sorted.length - 1]);
  }

  private static double median(double[] sorted) {
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /** The transactional producers of one broker. */
  private static final class Producers implements AutoCloseable {
    private final List<KafkaProducer<byte[], byte[]>> all = new ArrayList<>();

    Producers(String bootstrap, int count) throws InterruptedException, ExecutionException {
      var clients = new KafkaClients(bootstrap);
      clients.create(TOPIC, PARTITIONS, Map.of("flush.messages", "1"));
      for (int i = 0; i < count; i++) {
        all.add(
            clients.producer(
                new HashMap<>(Map.of("transactional.id", "bench-" + i, "retry.backoff.ms", 1))));
        all.getLast().initTransactions();
      }
    }

    /** Returns the transactions per second of {@code count} producers together. */
    double run(int count, long millis) throws InterruptedException, ExecutionException {
      Writeback.finish();
      long start = System.nanoTime();
      long end = start + TimeUnit.MILLISECONDS.toNanos(millis);
      try (var threads = Executors.newFixedThreadPool(count)) {
        var results =
            all.stream().limit(count).map(p -> threads.submit(() -> commitUntil(p, end))).toList();
        long committed = 0;
        for (Future<Long> result : results) {
          committed += result.get();
        }
        return committed * 1e9 / (System.nanoTime() - start);
      }
    }

    private static long commitUntil(KafkaProducer<byte[], byte[]> producer, long endNanos) {
      long committed = 0;
      do {
        producer.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          var _ = producer.send(new ProducerRecord<>(TOPIC, partition, null, VALUE));
        }
        // Without this, kafka-clients can send EndTxn before the records
        // (docs/develop/transactions.md).
        producer.flush();
        // Throws if a send failed.
        producer.commitTransaction();
        committed++;
      } while (endNanos - System.nanoTime() > 0);
      return committed;
    }

    @Override
    public void close() {
      all.forEach(KafkaProducer::close);
    }
  }
}
