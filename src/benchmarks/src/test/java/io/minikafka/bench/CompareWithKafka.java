package io.minikafka.bench;

import io.minikafka.bench.Results.Figure;
import io.minikafka.bench.load.Subject;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Conditions;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.run.PartitionsRun;
import io.minikafka.it.smallpod.MemoryCgroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Alternates workloads between brokers. */
@Command(
    name = "compare",
    description = "Compare rates, broker CPU, disk writes and latency with Apache Kafka.")
final class CompareWithKafka implements Callable<Integer> {
  /** Also the partition count of the TLS rows. */
  private static final int WARM_UP_PARTITIONS = 16;

  enum Broker {
    KAFKA("kafka"),
    MINIKAFKA("minikafka"),
    LIMITED("minikafka-256MiB"),
    KAFKA_FSYNC("kafka-fsync"),
    BASELINE("baseline");

    final String title;

    Broker(String title) {
      this.title = title;
    }
  }

  enum Rows {
    SERVICES,
    SMALL,
    SERIES,
    REPLAY,
    FIRST_WRITES,
    CLIENTS,
    SATURATION,
    TLS
  }

  @Option(
      names = "--rows",
      split = ",",
      description =
          "services: 20 producers and 40 groups at 500 records/s. small: top rates with one"
              + " record per batch. series: one record, commit or transaction at a time."
              + " replay: a default Java consumer and kcat read a topic. first_writes: one record"
              + " to each partition of a new topic."
              + " clients: latency and top rate with client libraries. saturation: pre-encoded produce"
              + " and fetch requests. tls: the same with JSON over TLS, at 16 partitions.")
  List<Rows> rows = List.of(Rows.values());

  @Option(names = "--codecs", split = ",", description = "Compression of the tls rows.")
  List<String> codecs = List.of("none", "lz4", "zstd");

  @Option(names = "--partitions", split = ",", description = "Partition counts.")
  List<Integer> partitions = Point.Partitions.COUNTS;

  @Option(
      names = "--sides",
      split = ",",
      description =
          "Any of kafka, minikafka, limited (minikafka in a 256 MiB cgroup), kafka_fsync (Kafka"
              + " with log.flush.interval.messages=1) and baseline. Without it: the first two and"
              + " any --baseline; services, small, series and saturation add the other two.")
  List<Broker> sides = List.of();

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--baseline", description = "The launcher of another minikafka build.")
  Optional<Path> baseline = Optional.empty();

  @Option(names = "--reps", description = "Repetitions per row and side.")
  int reps = 3;

  @Option(names = "--warm-up-ms", description = "Warm-up per broker and kind of row.")
  long warmUpMs = 12_000;

  @Option(names = "--produce-ms", description = "Time limit of a saturating produce phase.")
  long produceMs = 30_000;

  @Option(names = "--produce-mb", description = "Size limit of that phase, and of a top rate.")
  long produceMb = 100_000;

  @Option(names = "--fetch-ms", description = "Time of a saturating fetch phase; 0 skips it.")
  long fetchMs = 30_000;

  @Option(names = "--replay-mb", description = "Size of a replayed topic.")
  long replayMb = 500;

  @Option(names = "--client-ms", description = "Time of a latency phase and of a top rate phase.")
  long clientMs = 30_000;

  @Option(names = "--services-ms", description = "Time of a services round.")
  long servicesMs = 30_000;

  @Option(
      names = "--services-warm-up-ms",
      description = "Warm-up of all brokers, at the same rate.")
  long servicesWarmUpMs = 240_000;

  @Option(names = "--small-ms", description = "Time of a round of small and of series.")
  long smallMs = 6_000;

  @Option(names = "--python", description = "An interpreter that has confluent_kafka.")
  String python = "/usr/bin/python3";

  @Option(names = "--out", description = "Directory for results, logs and temporary data.")
  Path out = Path.of("bench-results");

  private record Load(String row, int partitions, Payload payload) {}

  private record Turn(String column, Callable<Map<Figure, Double>> round) {}

  private interface Workload {
    Map<Figure, Double> run(EverydayTraffic traffic, Duration time) throws Exception;
  }

  private final Results results = new Results();
  private final Map<Broker, Side> running = new EnumMap<>(Broker.class);
  private Optional<Certificate> tls = Optional.empty();
  private Optional<MemoryCgroup> cgroup = Optional.empty();

  @Override
  public Integer call() throws Exception {
    if (reps < 1 || partitions.stream().anyMatch(count -> count < 1)) {
      System.err.println("--reps and --partitions must be at least 1");
      return 2;
    }
    if (sides.contains(Broker.BASELINE) && baseline.isEmpty()) {
      System.err.println("the side baseline needs --baseline");
      return 2;
    }
    Files.createDirectories(out);
    try {
      if (rows.contains(Rows.SERVICES)) {
        warmUpServices();
        List<Turn> turns = warmUp(EverydayTraffic::services, 0, servicesMs);
        int seconds = (int) Math.ceilDiv(servicesMs, 1000);
        turns.add(new Turn("disk", () -> GroupCommitBaseline.measure(out, seconds)));
        alternate(turns, row(EverydayTraffic.SERVICES * EverydayTraffic.PARTITIONS));
      }
      if (rows.contains(Rows.SMALL)) {
        alternate(
            warmUp(EverydayTraffic::smallBatches, warmUpMs, smallMs),
            row(EverydayTraffic.PARTITIONS));
      }
      if (rows.contains(Rows.SERIES)) {
        alternate(warmUp(EverydayTraffic::series, warmUpMs, smallMs), row(1));
      }
      if (rows.contains(Rows.REPLAY)) {
        measureReplay("one record per batch", Payload.ONE_RECORD);
        measureReplay("16 KB batches", Payload.KILOBYTES);
      }
      if (rows.contains(Rows.FIRST_WRITES)) {
        measureFirstWrites();
      }
      if (rows.contains(Rows.CLIENTS)) {
        measureClients(start());
      }
      if (rows.contains(Rows.SATURATION)) {
        saturate(
            start(Broker.LIMITED, Broker.KAFKA_FSYNC),
            partitions.stream()
                .map(count -> new Load(row(count), count, Payload.KILOBYTES))
                .toList());
      }
      if (rows.contains(Rows.TLS)) {
        stopBrokers();
        tls = Optional.of(Certificate.create(out.resolve("tls")));
        saturate(
            start(),
            codecs.stream()
                .map(codec ->
                    new Load(
                        "%d, TLS, %s".formatted(WARM_UP_PARTITIONS, codec),
                        WARM_UP_PARTITIONS,
                        Payload.json(codec)))
                .toList());
      }
    } finally {
      // A failure late in a long run keeps the earlier figures.
      System.out.print(report());
      Files.writeString(out.resolve("comparison.md"), report());
      Files.writeString(out.resolve("comparison.svg"), results.svg());
      stopBrokers();
    }
    return 0;
  }

  /** The selected sides, or else the default ones and {@code extra}. Running ones are reused. */
  private List<Side> start(Broker... extra) throws IOException, InterruptedException {
    List<Broker> wanted = new ArrayList<>(sides);
    if (wanted.isEmpty()) {
      wanted.addAll(List.of(Broker.KAFKA, Broker.MINIKAFKA));
      wanted.addAll(List.of(extra));
      baseline.ifPresent(_ -> wanted.add(Broker.BASELINE));
    }
    for (Broker broker : wanted) {
      if (!running.containsKey(broker)) {
        running.put(broker, launch(broker));
      }
    }
    return wanted.stream().map(running::get).toList();
  }

  private Side launch(Broker broker) throws IOException, InterruptedException {
    Path parent = tls.isPresent() ? out.resolve("tls") : out;
    if (broker == Broker.KAFKA) {
      return KafkaSide.start(broker.title, parent, tls, Map.of());
    }
    if (broker == Broker.KAFKA_FSYNC) {
      // Unlike the topic config, this also covers commits and transactions.
      var fsync = Map.of("log.flush.interval.messages", "1");
      return KafkaSide.start(broker.title, parent.resolve(broker.title), tls, fsync);
    }
    List<String> command = new ArrayList<>();
    if (broker == Broker.LIMITED) {
      cgroup = Optional.of(new MemoryCgroup(TrialBroker.SMALL_POD_BYTES));
      command.addAll(TrialBroker.limitedTo(cgroup.get()));
    }
    Path launcher = broker == Broker.BASELINE ? baseline.orElseThrow() : program;
    command.add(launcher.toAbsolutePath().toString());
    return OurSide.start(broker.title, command, parent, tls);
  }

  private void stopBrokers() throws IOException {
    running.values().forEach(Side::close);
    running.clear();
    if (cgroup.isPresent()) {
      cgroup.get().close();
    }
  }

  /** At this low rate, the JIT compiler needs minutes, so the brokers warm up together. */
  private void warmUpServices() throws Exception {
    if (servicesWarmUpMs <= 0) {
      return;
    }
    List<Callable<Map<Figure, Double>>> rounds = new ArrayList<>();
    for (Side side : start(Broker.LIMITED, Broker.KAFKA_FSYNC)) {
      rounds.add(
          () -> new EverydayTraffic(side, python).services(Duration.ofMillis(servicesWarmUpMs)));
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var round : threads.invokeAll(rounds)) {
        round.get();
      }
    }
  }

  private List<Turn> warmUp(Workload workload, long untimedMs, long roundMs) throws Exception {
    List<Turn> turns = new ArrayList<>();
    for (Side side : start(Broker.LIMITED, Broker.KAFKA_FSYNC)) {
      var traffic = new EverydayTraffic(side, python);
      if (untimedMs > 0) {
        workload.run(traffic, Duration.ofMillis(untimedMs));
      }
      turns.add(new Turn(side.system(), () -> workload.run(traffic, Duration.ofMillis(roundMs))));
    }
    return turns;
  }

  private void alternate(List<Turn> order, String row) throws Exception {
    for (int rep = 0; rep < reps; rep++) {
      for (Turn turn : order) {
        var figures = turn.round.call();
        figures.forEach((figure, value) -> results.add(figure, row, turn.column, value));
        System.err.printf("%s, %s: %s%n", row, turn.column, new EnumMap<>(figures));
      }
      Collections.rotate(order, -1);
    }
  }

  private void measureReplay(String batches, Payload payload) throws Exception {
    List<Replay> replays = new ArrayList<>();
    List<Turn> turns = new ArrayList<>();
    for (Side side : start()) {
      Replay replay = Replay.fill(side, payload, replayMb * 1_000_000);
      repeatForWarmUp(replay::measure);
      replays.add(replay);
      turns.add(new Turn(side.system(), replay::measure));
    }
    alternate(turns, Replay.PARTITIONS + ", " + batches);
    for (Replay replay : replays) {
      replay.deleteTopic();
    }
  }

  private void measureFirstWrites() throws Exception {
    List<Side> brokers = start();
    for (Side side : brokers) {
      repeatForWarmUp(() -> FirstWrites.measure(side, WARM_UP_PARTITIONS));
    }
    for (int count : partitions) {
      List<Turn> turns = new ArrayList<>();
      for (Side side : brokers) {
        turns.add(new Turn(side.system(), () -> FirstWrites.measure(side, count)));
      }
      alternate(turns, row(count));
    }
  }

  private void repeatForWarmUp(Callable<?> round) throws Exception {
    for (long end = System.nanoTime() + nanos(warmUpMs); end - System.nanoTime() > 0; ) {
      round.call();
    }
  }

  private void measureClients(List<Side> brokers) throws IOException, InterruptedException {
    long nanos = nanos(clientMs);
    Effort effort = Effort.of(reps, nanos, nanos(warmUpMs) / 6, nanos, produceMb * 1_000_000);
    List<Subject> subjects = new ArrayList<>();
    for (Side side : brokers) {
      List<Subject> own = side.subjects();
      subjects.addAll(own);
      for (long end = System.nanoTime() + nanos(warmUpMs); end - System.nanoTime() > 0; ) {
        for (Subject subject : own) {
          PartitionsRun.warmUp(new Point.Partitions(WARM_UP_PARTITIONS), effort, subject);
        }
      }
    }
    for (int count : partitions) {
      var measured = PartitionsRun.measure(new Point.Partitions(count), effort, subjects);
      for (int i = 0; i < subjects.size(); i++) {
        Subject subject = subjects.get(i);
        String column =
            subject.system()
                + (subject.client().equals(KafkaClients.NAME) ? "" : ", " + subject.client());
        Row latency = measured.get(2 * i).build();
        double rate = measured.get(2 * i + 1).build().number(Column.RECORDS_PER_S).orElseThrow();
        double p50 = latency.number(Column.SCHEDULED_P50_US).orElseThrow() / 1e3;
        double p99 = latency.number(Column.SCHEDULED_P99_US).orElseThrow() / 1e3;
        results.add(Figure.TOP_RATE, row(count), column, rate);
        results.add(Figure.P50, row(count), column, p50);
        results.add(Figure.P99, row(count), column, p99);
        System.err.printf(
            "%s, %s: %.0f records/s, p50 %.2f ms, p99 %.1f ms%n",
            row(count), column, rate, p50, p99);
      }
    }
  }

  private void saturate(List<Side> brokers, List<Load> loads) throws Exception {
    for (Side side : brokers) {
      // Small requests get the code per request compiled, and large ones the code per partition.
      long nanos = nanos(warmUpMs) / 6;
      long end = System.nanoTime() + nanos(warmUpMs);
      for (int round = 0; end - System.nanoTime() > 0; round++) {
        new Saturation(
                side,
                tls,
                round % 2 == 0 ? 1 : WARM_UP_PARTITIONS,
                loads.get(round % loads.size()).payload)
            .run(new Limit(nanos, produceMb * 1_000_000), fetchMs > 0 ? nanos / 2 : 0);
      }
    }
    Limit produce = new Limit(nanos(produceMs), produceMb * 1_000_000);
    for (Load load : loads) {
      List<Turn> turns = new ArrayList<>();
      for (Side side : brokers) {
        var workload = new Saturation(side, tls, load.partitions, load.payload);
        turns.add(new Turn(side.system(), () -> workload.run(produce, nanos(fetchMs))));
      }
      alternate(turns, load.row);
    }
  }

  private String report() {
    return "Revision %s, Java %s, %s, %d cores\n\n%s"
        .formatted(
            Conditions.revisionAt(Path.of(".")),
            Runtime.version(),
            Conditions.describeKernel(),
            Runtime.getRuntime().availableProcessors(),
            results.markdown());
  }

  private static String row(int count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  private static long nanos(long millis) {
    return millis * 1_000_000;
  }
}
