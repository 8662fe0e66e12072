package io.minikafka.bench;

import io.minikafka.bench.model.Usage;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.MinioProcess;
import io.minikafka.bucket.S3Server;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/**
 * Slows the storage and the servers' clocks alike, so that a small machine's processors are not the
 * limit. The rates show what a broker's windows and threads allow, not what a real machine does.
 */
@Command(
    name = "modelled",
    description = "Measure the top rate of brokers of several sizes on modelled storage.")
final class ModelledRates implements Callable<Integer> {
  private static final String TOPIC = "modelled";
  private static final Duration FSYNC = Duration.ofNanos(2_600_000);

  /** Empty queues and caches absorb the first writes. */
  private static final int WARM_UP_MB = 500;

  private static final double POLL_S = 0.01;

  enum Setup {
    BUCKET(100, 32),
    SINGLE(300, 8),
    NODES(100, 8);

    final int partitions;
    final int connections;

    Setup(int partitions, int connections) {
      this.partitions = partitions;
      this.connections = connections;
    }
  }

  record Row(Setup setup, String memory, int cores) {
    static final class Parser implements ITypeConverter<Row> {
      @Override
      public Row convert(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 3) {
          throw new IllegalArgumentException("expected SETUP:MEMORY:CORES");
        }
        return new Row(
            Setup.valueOf(parts[0].toUpperCase(Locale.ROOT)), parts[1], Integer.parseInt(parts[2]));
      }
    }
  }

  /** The work beside the producers that a run must include. A single broker has none. */
  interface Background {
    default void begin() {}

    /** Called once in each modelled second. */
    default String sample() throws IOException {
      return "";
    }

    default boolean isCovered() {
      return true;
    }

    default void failOver(List<StampedProduce> producers, AcknowledgedBatches acknowledged)
        throws IOException, InterruptedException {}
  }

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "SETUP:MEMORY:CORES",
      converter = Row.Parser.class,
      defaultValue = "bucket:512m:2,bucket:8g:16,single:8g:2,single:8g:16,nodes:512m:2,nodes:8g:16",
      description = "A cluster on a bucket, a single broker or storage nodes; and a broker's size.")
  List<Row> rows = new ArrayList<>();

  @Option(names = "--slowdown", description = "Real seconds for each modelled second.")
  int slowdown = 50;

  @Option(names = "--seconds", description = "Shortest modelled time after the warm-up.")
  int seconds = 3;

  @Option(names = "--failover", description = "Kill a cluster's leader at the end of its row.")
  boolean failover;

  @Option(names = "--broker-flag", description = "Added to a cluster's brokers; repeatable.")
  List<String> brokerFlags = new ArrayList<>();

  @Option(names = "--out", description = "Directory for logs and data; needs 25 GB.")
  Path out = Path.of("bench-results/modelled");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--baseline", description = "Another launcher, which repeats each row.")
  @Nullable Path baseline;

  @Override
  public Integer call() throws Exception {
    for (Row row : rows) {
      run(row, program);
      if (baseline != null) {
        run(row, baseline);
      }
    }
    return 0;
  }

  private void run(Row row, Path launcher) throws Exception {
    System.out.printf("%s, %s, %d cores: %s%n", row.setup, row.memory, row.cores, launcher);
    Path directory = Files.createTempDirectory(Files.createDirectories(out), "row-");
    var clock = new SlowClock(slowdown, directory);
    Map<String, String> variables = new TreeMap<>(clock.environment(FSYNC));
    variables.put(
        "JAVA_OPTS", "-XX:MaxRAM=%s -XX:ActiveProcessorCount=%d".formatted(row.memory, row.cores));
    switch (row.setup) {
      case SINGLE -> {
        List<String> command = S3Server.env(variables);
        command.add(launcher.toString());
        try (Side broker = OurSide.start("broker", command, directory, Optional.empty())) {
          measure(row.setup, clock, broker.bootstrap(), broker::usage, new Background() {});
        }
      }
      case NODES -> {
        Map<String, String> storage = new TreeMap<>(variables);
        storage.put("JAVA_OPTS", "-XX:MaxRAM=1g");
        var extras =
            new MinikafkaCluster.Extras(
                S3Server.env(storage), S3Server.env(variables), brokerFlags);
        try (var cluster = new MinikafkaCluster(launcher, directory, extras)) {
          cluster.start();
          measure(row.setup, clock, cluster, Optional.empty());
        }
      }
      case BUCKET -> runOnBucket(launcher, directory, clock, variables);
    }
  }

  private void runOnBucket(
      Path launcher, Path directory, SlowClock clock, Map<String, String> variables)
      throws Exception {
    Path objects = directory.resolve("minio");
    try (var minio = new MinioProcess(objects, 0);
        var proxy = new BucketProxy(minio)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(minio, objects)));
      proxy.hideDates();
      variables.putAll(proxy.environment());
      // Saves disk space. The cache serves only reads.
      List<String> flags = new ArrayList<>(List.of("-Dminikafka.bucket.cache-bytes=256MiB"));
      flags.addAll(brokerFlags);
      var extras = new MinikafkaCluster.Extras(List.of(), S3Server.env(variables), flags);
      try (var cluster = new MinikafkaCluster(launcher, directory, extras)) {
        cluster.startBrokers(S3Server.url("cluster"));
        measure(Setup.BUCKET, clock, cluster, Optional.of(proxy));
      }
    } finally {
      Disk.deleteTree(new LocalDisk(), objects);
    }
  }

  /** An interrupted run would otherwise leave gigabytes behind. */
  private static void remove(MinioProcess minio, Path objects) {
    minio.close();
    try {
      if (Files.exists(objects)) {
        Disk.deleteTree(new LocalDisk(), objects);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void measure(
      Setup setup, SlowClock clock, MinikafkaCluster cluster, Optional<BucketProxy> bucket)
      throws Exception {
    try (var background = new ModelledCluster(cluster, bucket, clock)) {
      measure(setup, clock, cluster.directAddress(), cluster::usage, background);
    }
  }

  private void measure(
      Setup setup, SlowClock clock, String address, Supplier<Usage> usage, Background background)
      throws Exception {
    new KafkaClients(address).create(TOPIC, setup.partitions, Map.of());
    var acknowledged = new AcknowledgedBatches(TOPIC, setup.partitions);
    List<StampedProduce> producers = new ArrayList<>();
    try {
      for (int i = 0; i < setup.connections; i++) {
        producers.add(new StampedProduce(address, acknowledged));
      }
      producers.getFirst().writeOnce();
      clock.begin();
      background.begin();
      for (int i = 0; i < producers.size(); i++) {
        producers.get(i).start(i);
      }
      follow(clock, producers, acknowledged, usage, background);
      if (failover) {
        background.failOver(producers, acknowledged);
      }
    } finally {
      for (StampedProduce producer : producers) {
        producer.close();
      }
    }
  }

  /** Prints each modelled second, and then the rate after the warm-up. */
  private void follow(
      SlowClock clock,
      List<StampedProduce> producers,
      AcknowledgedBatches acknowledged,
      Supplier<Usage> usage,
      Background background)
      throws IOException, InterruptedException {
    record Progress(double seconds, double megabytes, Usage usage) {
      double rateSince(Progress earlier) {
        return (megabytes - earlier.megabytes) / (seconds - earlier.seconds);
      }
    }
    Supplier<Progress> now =
        () -> new Progress(clock.seconds(), acknowledged.megabytes(), usage.get());
    Progress last = now.get();
    Progress warm = null;
    while (warm == null || last.seconds - warm.seconds < seconds || !background.isCovered()) {
      for (double end = Math.floor(last.seconds) + 1; clock.seconds() < end; ) {
        producers.forEach(StampedProduce::check);
        if (warm == null && acknowledged.megabytes() >= WARM_UP_MB) {
          warm = now.get();
        }
        clock.sleepUntil(clock.seconds() + POLL_S);
      }
      Progress next = now.get();
      System.out.printf(
          "  %3.0f s %5.0f MB/s  %s%n", next.seconds, next.rateSince(last), background.sample());
      last = next;
    }
    double cpuS = last.usage.since(warm.usage).cpuNanos().orElseThrow() / 1e9;
    double megabytes = last.megabytes - warm.megabytes;
    System.out.printf(
        "  Modelled rate: %.0f MB/s over %.0f MB; the servers used %.2f real cores, %.1f s per"
            + " GB%n",
        last.rateSince(warm),
        megabytes,
        cpuS / (last.seconds - warm.seconds) / slowdown,
        cpuS * 1e3 / megabytes);
  }
}
