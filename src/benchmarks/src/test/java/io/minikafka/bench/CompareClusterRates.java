package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Point;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The saturation workload on a minikafka cluster and on three Kafka nodes. One cluster runs at a
 * time. The others are suspended and not restarted, which keeps their compiled code.
 */
@Command(
    name = "cluster-rates",
    description = "Compare a cluster's rates, CPU, disk writes and latency with three Kafka nodes.")
final class CompareClusterRates implements Callable<Integer> {
  private static final List<Integer> WARM_UP_PARTITIONS = List.of(1, 16, 100);
  private static final long WARM_UP_PRODUCE_MS = 8_000;
  private static final long WARM_UP_REST_MS = 500;
  private static final long RENEW_SESSIONS_MS = 2_000;

  /** A suspended cluster must not take its members for dead. No data path depends on these. */
  private static final MinikafkaCluster.Extras OUR_SETTINGS =
      new MinikafkaCluster.Extras(
          List.of("-Dbookie.zkTimeout=120000", "-Dzookeeper.syncLimit=2400"),
          List.of(),
          List.of(
              "-Dminikafka.cluster.session-timeout-ms=120000",
              // By default, the deleted topics of five minutes would stay on the disk.
              "-Dminikafka.cluster.delete-delay-ms=10000"));

  private static final Map<String, String> KAFKA_SETTINGS =
      Map.of(
          "broker.session.timeout.ms", "600000",
          "broker.heartbeat.interval.ms", "2000",
          "controller.quorum.fetch.timeout.ms", "600000",
          "replica.lag.time.max.ms", "600000");

  enum Contender {
    MINIKAFKA,
    KAFKA,
    KAFKA_FSYNC,
    BASELINE
  }

  @Option(
      names = "--sides",
      split = ",",
      description = "Any of minikafka, kafka, kafka_fsync (flush.messages=1) and baseline.")
  List<Contender> contenders = List.of(Contender.MINIKAFKA, Contender.KAFKA, Contender.KAFKA_FSYNC);

  @Option(names = "--partitions", split = ",", description = "Partition counts.")
  List<Integer> partitions = Point.Partitions.COUNTS;

  @Option(names = "--reps", description = "Repetitions per partition count and side.")
  int reps = 3;

  @Option(names = "--warm-up-ms", description = "Warm-up per cluster.")
  long warmUpMs = 60_000;

  @Option(names = "--produce-ms", description = "Time limit of a produce phase.")
  long produceMs = 30_000;

  @Option(names = "--produce-mb", description = "Size limit of that phase.")
  long produceMb = 100_000;

  @Option(names = "--fetch-ms", description = "Time of a fetch phase; 0 skips it.")
  long fetchMs = 30_000;

  @Option(names = "--latency-ms", description = "Time of a latency phase; 0 skips it.")
  long latencyMs = 1_000;

  @Option(names = "--program", description = "The minikafka launcher, built with -Pcluster.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--baseline", description = "The launcher of another minikafka build.")
  Optional<Path> baseline = Optional.empty();

  @Option(names = "--out", description = "Directory for results, logs and temporary data.")
  Path out = Path.of("bench-results/cluster");

  private final Map<Contender, ClusterSide> sides = new EnumMap<>(Contender.class);
  private final List<LocalCluster> clusters = new ArrayList<>();
  private final Results defaults = new Results();
  private final Results bothFsync = new Results();

  @Override
  public Integer call() throws Exception {
    if (reps < 1 || partitions.stream().anyMatch(count -> count < 1)) {
      System.err.println("--reps and --partitions must be at least 1");
      return 2;
    }
    if (contenders.contains(Contender.BASELINE) && baseline.isEmpty()) {
      System.err.println("the side baseline needs --baseline");
      return 2;
    }
    Files.createDirectories(out);
    try {
      startSides();
      measure();
    } finally {
      System.out.print(report());
      Files.writeString(out.resolve("cluster-rates.md"), report());
      clusters.forEach(LocalCluster::close);
    }
    return 0;
  }

  private void startSides() throws Exception {
    if (contenders.contains(Contender.MINIKAFKA)) {
      LocalCluster ours = start(new MinikafkaCluster(program, out, OUR_SETTINGS));
      sides.put(Contender.MINIKAFKA, new ClusterSide("minikafka", ours));
    }
    if (contenders.contains(Contender.BASELINE)) {
      Path logs = out.resolve("baseline");
      LocalCluster other = start(new MinikafkaCluster(baseline.orElseThrow(), logs, OUR_SETTINGS));
      sides.put(Contender.BASELINE, new ClusterSide("baseline", other));
    }
    if (contenders.contains(Contender.KAFKA) || contenders.contains(Contender.KAFKA_FSYNC)) {
      LocalCluster kafka = start(new KafkaCluster(out, KAFKA_SETTINGS));
      sides.put(Contender.KAFKA, new ClusterSide("kafka", kafka));
      sides.put(Contender.KAFKA_FSYNC, new ClusterSide("kafka", kafka));
    }
  }

  /** Returns the cluster warmed up and suspended. */
  private LocalCluster start(LocalCluster cluster) throws Exception {
    clusters.add(cluster);
    cluster.start();
    Side side = new ClusterSide(cluster.name(), cluster);
    long end = System.nanoTime() + MILLISECONDS.toNanos(warmUpMs);
    for (int round = 0; end - System.nanoTime() > 0; round++) {
      int count = WARM_UP_PARTITIONS.get(round % WARM_UP_PARTITIONS.size());
      run(
          side,
          Map.of(),
          count,
          Math.min(WARM_UP_PRODUCE_MS, warmUpMs),
          Math.min(fetchMs, WARM_UP_REST_MS),
          Math.min(latencyMs, WARM_UP_REST_MS));
    }
    System.err.printf("%s is warmed up%n", cluster.name());
    cluster.suspend();
    return cluster;
  }

  private void measure() throws Exception {
    int first = 0;
    for (int count : partitions) {
      for (int rep = 0; rep < reps; rep++, first++) {
        for (int i = 0; i < contenders.size(); i++) {
          Contender contender = contenders.get((first + i) % contenders.size());
          ClusterSide side = sides.get(contender);
          renewSessions();
          side.cluster().resume();
          Map<String, String> config =
              contender == Contender.KAFKA_FSYNC ? Saturation.KAFKA_FSYNC : Map.of();
          add(count, contender, run(side, config, count, produceMs, fetchMs, latencyMs));
          side.cluster().suspend();
        }
      }
    }
  }

  /** Two turns in a row would outlast the longest session timeout that minikafka allows. */
  private void renewSessions() throws Exception {
    for (LocalCluster cluster : clusters) {
      if (cluster instanceof MinikafkaCluster) {
        cluster.resume();
        Thread.sleep(RENEW_SESSIONS_MS);
        cluster.suspend();
      }
    }
  }

  private Saturation.Result run(
      Side side, Map<String, String> config, int count, long produce, long fetch, long latency)
      throws Exception {
    return new Saturation(side, Optional.empty(), count, Payload.KILOBYTES, config)
        .run(
            new Limit(MILLISECONDS.toNanos(produce), produceMb * 1_000_000),
            MILLISECONDS.toNanos(fetch),
            MILLISECONDS.toNanos(latency));
  }

  private void add(int count, Contender contender, Saturation.Result result) {
    String row = String.format(Locale.ROOT, "%,d", count);
    String column = sides.get(contender).system();
    if (contender != Contender.KAFKA_FSYNC) {
      defaults.add(row, column, result);
    }
    if (contender != Contender.KAFKA) {
      bothFsync.add(row, column, result);
    }
    System.err.printf("%s, %s: %s%n", row, contender.name().toLowerCase(Locale.ROOT), result);
  }

  private String report() {
    String page = "## Default settings\n\n" + defaults.markdown();
    return contenders.contains(Contender.KAFKA_FSYNC)
        ? page + "## Both fsync\n\n" + bothFsync.markdown()
        : page;
  }
}
