package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bench.LocalCluster.Signal;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.MinioProcess;
import io.minikafka.bucket.S3Server;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.it.cluster.Node;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Two brokers whose cluster is a bucket on MinIO, behind a proxy that delays each request. */
@Command(
    name = "cluster-on-bucket",
    description =
        "Measure the requests, throughput, latency, failover and start of a cluster on a bucket.")
final class BucketClusterCosts implements Callable<Integer> {
  private static final String TOPIC = "steady";
  private static final int MB = 1_000_000;
  private static final int KAFKAJS_PARTITIONS = 24;
  private static final int FAILOVERS = 4;
  private static final String RENEWAL = "PUT lease";
  private static final long RENEWAL_MS = 2_000;

  /** A real bucket has processors of its own. */
  private static final int MINIO_NICENESS = 5;

  /** In the order in which they run, so that latency is measured while segments are offloaded. */
  enum Row {
    IDLE,
    THROUGHPUT,
    LATENCY,
    LIBRDKAFKA,
    KAFKAJS,
    ADMIN,
    FAILOVER,
    START
  }

  @Option(names = "--rows", split = ",", description = "What to measure.")
  Set<Row> rows = EnumSet.allOf(Row.class);

  @Option(names = "--delay-ms", description = "Added to each request to the bucket.")
  long delayMs = 50;

  @Option(names = "--partitions", description = "Of the topic.")
  int partitions = 100;

  @Option(names = "--seconds", description = "Time for each measurement of latency.")
  int seconds = 40;

  @Option(
      names = "--history-mb",
      split = ",",
      description =
          "Sizes at which a lone broker starts. Throughput is measured on the way to each.")
  List<Integer> historyMb = List.of(1_000, 10_000);

  @Option(names = "--broker-flag", description = "Added to the brokers' command; repeatable.")
  List<String> brokerFlags = new ArrayList<>();

  @Option(
      names = "--out",
      description = "Directory for logs and data; needs three times the history.")
  Path out = Path.of("bench-results/cluster-on-bucket");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--python", description = "An interpreter that has confluent_kafka.")
  String python = "/usr/bin/python3";

  private BucketProxy proxy;
  private MinikafkaCluster cluster;
  private long producedBytes;

  @Override
  public Integer call() throws Exception {
    Path objects = Files.createTempDirectory(Files.createDirectories(out), "minio-");
    try (var minio = new MinioProcess(objects, MINIO_NICENESS);
        var delaying = new BucketProxy(minio);
        var brokers = new MinikafkaCluster(program, out, extras(delaying))) {
      Runtime.getRuntime().addShutdownHook(new Thread(minio::close));
      proxy = delaying;
      cluster = brokers;
      proxy.delay(Duration.ofMillis(delayMs));
      cluster.startBrokers(S3Server.url("cluster"));
      cluster.clients().create(TOPIC, partitions, Map.of());
      countingRequests(this::firstWrite);
      for (Row row : EnumSet.copyOf(rows)) {
        measure(row);
      }
    } finally {
      Disk.deleteTree(new LocalDisk(), objects);
    }
    return 0;
  }

  private MinikafkaCluster.Extras extras(BucketProxy delaying) {
    Map<String, String> variables = delaying.environment();
    variables.put("JAVA_OPTS", "-XX:MaxRAM=512m");
    return new MinikafkaCluster.Extras(List.of(), S3Server.env(variables), brokerFlags);
  }

  private void measure(Row row) throws Exception {
    switch (row) {
      case IDLE -> {
        Thread.sleep(5_000);
        countingRequests(() -> {
          Thread.sleep(SECONDS.toMillis(seconds) / 2);
          return "Idle";
        });
      }
      case THROUGHPUT -> fillTo(historyMb.getFirst());
      case LATENCY -> {
        // Outlasts the saved burst of PUTs, and the recovery point with the last row's data.
        produce(seconds * 7L / 4 * MB, 1_000, MB, Map.of());
        measureLatency("default producer", Map.of());
        measureLatency("linger.ms=50", Map.of("linger.ms", 50));
        measureLatency(
            "no idempotence, 1,000 in flight",
            Map.of("enable.idempotence", false, "max.in.flight.requests.per.connection", 1_000));
      }
      case LIBRDKAFKA -> {
        measureLibrdkafka(false);
        measureLibrdkafka(true);
      }
      case KAFKAJS -> {
        measureKafkaJs("flushed");
        measureKafkaJs("written");
      }
      case ADMIN -> countingRequests(() -> BulkAdminRequests.measure(cluster.clients(), TOPIC));
      case FAILOVER -> {
        measureFailover(Signal.KILL);
        measureFailover(Signal.TERM);
      }
      case START -> {
        for (int mb : historyMb) {
          fillTo(mb);
          measureStart();
        }
      }
    }
  }

  private String firstWrite() throws IOException {
    long start = System.nanoTime();
    writeToEveryPartition();
    return "First write to %d partitions: %.1f s".formatted(partitions, secondsSince(start));
  }

  private void fillTo(int mb) throws Exception {
    long bytes = (long) mb * MB - producedBytes;
    if (bytes >= MB) {
      countingRequests(() -> {
        long start = System.nanoTime();
        produce(
            bytes,
            10_000,
            Long.MAX_VALUE,
            Map.of(
                "batch.size",
                256 << 10,
                "linger.ms",
                60,
                "max.request.size",
                4 << 20,
                "buffer.memory",
                128 << 20));
        return "Sustained produce of %d MB: %.1f MB/s, resident MB %s"
            .formatted(bytes / MB, bytes / secondsSince(start) / MB, cluster.residentMb());
      });
    }
  }

  private void measureLatency(String name, Map<String, Object> settings) throws Exception {
    printLatency(
        "Produce at 1 MB/s, " + name, () -> produce((long) seconds * MB, 1_000, MB, settings));
  }

  private void measureLibrdkafka(boolean idempotent) throws Exception {
    printLatency(
        "librdkafka at 1 MB/s, enable.idempotence=" + idempotent,
        () -> otherClients().librdkafka(python, TOPIC, partitions, idempotent));
  }

  private void measureKafkaJs(String durability) throws Exception {
    String name = "kafkajs-" + durability;
    cluster.clients().create(name, KAFKAJS_PARTITIONS, Map.of());
    try (Admin admin = cluster.clients().admin()) {
      var set =
          new AlterConfigOp(
              new ConfigEntry("commit.durability", durability), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), List.of(set)))
          .all()
          .get();
    }
    printLatency(
        "KafkaJS from end to end, commit.durability=" + durability,
        () -> otherClients().kafkaJs(name, KAFKAJS_PARTITIONS));
  }

  private OtherClients otherClients() throws IOException {
    return new OtherClients(cluster.directAddress(), seconds, out);
  }

  private void printLatency(String name, Callable<double[]> sortedMs) throws Exception {
    countingRequests(() -> {
      double[] ms = sortedMs.call();
      return "%s: p50 %.0f ms, p99 %.0f ms, max %.0f ms"
          .formatted(name, ms[ms.length / 2], ms[ms.length * 99 / 100], ms[ms.length - 1]);
    });
  }

  /** A failover's time depends on the lease's age, so the signals are spread over its renewal. */
  private void measureFailover(Signal signal) throws Exception {
    List<Double> seconds = new ArrayList<>();
    for (int i = 0; i < FAILOVERS; i++) {
      seconds.add(failOver(signal, RENEWAL_MS * (2 * i + 1) / (2 * FAILOVERS)));
    }
    System.out.printf(
        "Writes resume after SIG%s: mean %.2f s of %s%n",
        signal,
        seconds.stream().mapToDouble(one -> one).average().orElseThrow(),
        seconds.stream().map("%.1f"::formatted).toList());
  }

  /** The longest wait of a record is the time without writes. */
  private double failOver(Signal signal, long leaseAgeMs) throws Exception {
    Node leader = cluster.leader(TOPIC);
    var load = new FutureTask<>(() -> produce(10 * MB, 1_000, MB, Map.of("linger.ms", 60)));
    Thread.ofPlatform().daemon().start(load);
    Thread.sleep(2_000);
    long renewals = proxy.requestsByKind().get(RENEWAL);
    Poll.await(() -> proxy.requestsByKind().get(RENEWAL) != renewals);
    Thread.sleep(leaseAgeMs);
    signal.send(leader);
    double[] ms = load.get();
    leader.kill();
    leader.start();
    cluster.awaitCaughtUp(leader, TOPIC);
    return ms[ms.length - 1] / 1e3;
  }

  /** A starting broker empties its cache. The time includes the expiry of the old lease. */
  private void measureStart() throws Exception {
    Node leader = cluster.leader(TOPIC);
    Node standby = cluster.standby();
    standby.kill();
    leader.kill();
    long downloaded = proxy.responseBytes();
    long start = System.nanoTime();
    leader.start();
    leader.awaitOutput(MinikafkaCluster.SERVES);
    writeToEveryPartition();
    System.out.printf(
        "A lone broker starts after SIGKILL with %d MB of history: %.1f s, %d MB downloaded%n",
        producedBytes / MB, secondsSince(start), (proxy.responseBytes() - downloaded) / MB);
    standby.start();
    cluster.awaitCaughtUp(standby, TOPIC);
  }

  private void writeToEveryPartition() throws IOException {
    produce(partitions, 1, Long.MAX_VALUE, Map.of());
  }

  private void countingRequests(Callable<String> measurement) throws Exception {
    Map<String, Long> before = proxy.requestsByKind();
    long start = System.nanoTime();
    String result = measurement.call();
    double elapsed = secondsSince(start);
    Map<String, Long> counts = proxy.requestsByKind();
    counts.replaceAll((kind, count) -> count - before.getOrDefault(kind, 0L));
    long puts =
        counts.keySet().stream()
            .filter(kind -> kind.startsWith("PUT"))
            .mapToLong(counts::get)
            .sum();
    System.out.printf(
        "%s; %.2f PUTs a second%n    %s%n",
        result,
        puts / elapsed,
        counts.entrySet().stream()
            .filter(kind -> kind.getValue() > 0)
            .map(kind -> "%s %.2f".formatted(kind.getKey(), kind.getValue() / elapsed))
            .collect(Collectors.joining(", ")));
  }

  /** An open loop. Returns the sorted times from each record's due time to its acknowledgement. */
  private double[] produce(
      long bytes, int recordBytes, long bytesPerSecond, Map<String, Object> settings)
      throws IOException {
    byte[] value = Arrays.copyOf(RecordValues.value(10_000), recordBytes);
    double[] ms = new double[(int) (bytes / recordBytes)];
    long gapNanos = SECONDS.toNanos(recordBytes) / bytesPerSecond;
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (var producer = cluster.clients().producer(new HashMap<>(settings))) {
      // Connecting and getting a producer ID are not a part of the measurement.
      var _ = producer.send(new ProducerRecord<>(TOPIC, value));
      producer.flush();
      long start = System.nanoTime();
      for (int i = 0; i < ms.length && failure.get() == null; i++) {
        int index = i;
        long due = start + i * gapNanos;
        while (System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, i % partitions, null, value),
                (_, error) -> {
                  ms[index] = (System.nanoTime() - due) / 1e6;
                  failure.compareAndSet(null, error);
                });
      }
    }
    if (failure.get() != null) {
      throw new IOException("a write failed", failure.get());
    }
    producedBytes += bytes;
    Arrays.sort(ms);
    return ms;
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
