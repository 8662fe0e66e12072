package io.minikafka.bench;

import io.minikafka.bench.load.Subject;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Conditions;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.output.RowFile;
import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Target;
import io.minikafka.bench.run.PartitionsRun;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The keyed workload on both brokers, with default settings throughout. */
@Command(
    name = "partitions",
    description = "Compare latency, top rate and broker CPU for keyed records by partition count.")
final class ComparePartitions implements Callable<Integer> {
  private static final long NANOS_PER_MS = 1_000_000;
  private static final Point.Partitions JIT_WARM_UP = new Point.Partitions(16);
  private static final String LINE = "%10s  %-9s  %-13s  %9s  %9s  %10s  %11s  %10s%n";

  enum Pairing {
    KAFKA,
    COMPAT,
    NATIVE
  }

  @Option(
      names = "--columns",
      split = ",",
      description =
          "kafka: kafka-clients on Kafka. compat: kafka-clients on minikafka."
              + " native: minikafka's client on minikafka.")
  List<Pairing> columns = List.of(Pairing.values());

  @Option(names = "--partitions", split = ",", description = "Partition counts.")
  List<Integer> partitions = Point.Partitions.COUNTS;

  @Option(names = "--broker", description = "HOST:PORT of a running broker to measure.")
  String broker;

  @Option(names = "--admin", description = "Its HTTP port as HOST:PORT; needed for minikafka.")
  String admin;

  @Option(names = "--pid", description = "Its process id, to read CPU time without --admin.")
  Long pid;

  @Option(names = "--reps", description = "Repetitions per column and partition count.")
  int reps = 3;

  @Option(names = "--jit-ms", description = "Initial warm-up of each broker that is started.")
  long jitMs = 20_000;

  @Option(names = "--warm-up-ms", description = "Warm-up per column and partition count.")
  long warmUpMs = 1_500;

  @Option(names = "--latency-ms", description = "Measured time at 5,000 records/s per repetition.")
  long latencyMs = 1_000;

  @Option(names = "--rate-ms", description = "Time at the top rate per repetition.")
  long rateMs = 700;

  @Option(names = "--max-mb", description = "Limit per repetition at the top rate.")
  long maxMb = 256;

  @Option(names = "--out", description = "Directory for results and temporary data.")
  Path out = Path.of("bench-results");

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    boolean withKafka = columns.contains(Pairing.KAFKA);
    boolean withOurs = columns.contains(Pairing.COMPAT) || columns.contains(Pairing.NATIVE);
    if (broker != null && withOurs && (withKafka || admin == null)) {
      System.err.println("--broker needs --columns kafka, or --admin and --columns compat,native");
      return 2;
    }
    Files.createDirectories(out);
    if (broker != null) {
      measure(withKafka ? runningKafka() : runningMinikafka());
      return 0;
    }
    var command =
        new OwnBroker.Command(
            List.of(program.toAbsolutePath().toString()), List.of(), Optional.empty());
    try (KafkaSide kafka = withKafka ? KafkaSide.startWithDefaults(out) : null;
        OwnBroker own =
            withOurs ? OwnBroker.start(command, out, out.resolve("broker.log")) : null) {
      List<Subject> subjects = new ArrayList<>();
      if (kafka != null) {
        subjects.addAll(warmedUp(List.of(kafka.subject())));
      }
      if (own != null) {
        subjects.addAll(
            warmedUp(ours(Target.of(own, OurSide::remove), () -> Usage.ofProcess(own.pid()))));
      }
      measure(subjects);
    }
    return 0;
  }

  private List<Subject> runningKafka() {
    return List.of(new KafkaClients(broker).subject("kafka", usageOr(Usage::unknown)));
  }

  private List<Subject> runningMinikafka() throws IOException {
    Target target =
        Target.running(
            ClientSettings.builder(ServerAddress.parse(broker)),
            Optional.of(ServerAddress.parse(admin)),
            OurSide::remove);
    return ours(target, usageOr(target::usage));
  }

  private Throughput.BrokerUsage usageOr(Throughput.BrokerUsage withoutPid) {
    return pid == null ? withoutPid : () -> Usage.ofProcess(pid);
  }

  private List<Subject> ours(Target target, Throughput.BrokerUsage usage) {
    List<Subject> subjects = new ArrayList<>();
    if (columns.contains(Pairing.COMPAT)) {
      subjects.add(new KafkaClients(target.data().toString()).subject("minikafka", usage));
    }
    if (columns.contains(Pairing.NATIVE)) {
      subjects.add(PartitionsRun.nativeSubject(target, usage));
    }
    return subjects;
  }

  /** Each broker gets the same time, however many columns it serves. */
  List<Subject> warmedUp(List<Subject> ofOneBroker) throws IOException, InterruptedException {
    for (Subject subject : ofOneBroker) {
      System.err.printf("warming up %s on %s%n", subject.client(), subject.system());
      long end = System.nanoTime() + jitMs * NANOS_PER_MS / ofOneBroker.size();
      while (end - System.nanoTime() > 0) {
        PartitionsRun.warmUp(JIT_WARM_UP, effort(), subject);
      }
    }
    return ofOneBroker;
  }

  private Effort effort() {
    return Effort.of(
        reps,
        rateMs * NANOS_PER_MS,
        warmUpMs * NANOS_PER_MS,
        latencyMs * NANOS_PER_MS,
        maxMb * 1_000_000);
  }

  void measure(List<Subject> subjects) throws IOException, InterruptedException {
    Conditions conditions =
        Conditions.of(now(), effort(), Conditions.revisionAt(program.toAbsolutePath().getParent()));
    RowFile file = RowFile.open(out);
    System.out.printf(
        LINE,
        "partitions",
        "broker",
        "client",
        "p50 us",
        "p99 us",
        "CPU us/rec",
        "top rate/s",
        "CPU us/rec");
    for (int count : partitions) {
      List<Row> rows = new ArrayList<>();
      for (Row.Builder row :
          PartitionsRun.measure(new Point.Partitions(count), effort(), subjects)) {
        rows.add(conditions.complete(row.build(), now()));
        file.write(rows.getLast());
      }
      for (int i = 0; i < rows.size(); i += 2) {
        print(rows.get(i), rows.get(i + 1));
      }
    }
  }

  private static void print(Row latency, Row rate) {
    System.out.printf(
        LINE,
        rate.text(Column.PARTITIONS),
        rate.text(Column.SYSTEM),
        rate.text(Column.CLIENT),
        latency.text(Column.SCHEDULED_P50_US),
        latency.text(Column.SCHEDULED_P99_US),
        latency.text(Column.BROKER_CPU_US),
        rate.text(Column.RECORDS_PER_S),
        rate.text(Column.BROKER_CPU_US));
  }

  private static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
