package io.minikafka.bench;

import io.minikafka.bench.TrialBroker.Setup;
import io.minikafka.bench.model.Spread;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares job queues, each through its usual client. The servers take turns in rotating order. */
@NullMarked
@Command(name = "jobs", description = "Compare jobs with BullMQ on Redis, and with RabbitMQ.")
final class CompareJobs implements Callable<Integer> {
  private static final int LATENCY_JOBS_PER_SECOND = 200;
  private static final int LATENCY_AT_ONCE = 16;
  private static final int FIRST_SECONDS = 10;
  private static final long MAX_BACKLOG_BYTES = 400_000_000;

  enum Side {
    MINIKAFKA,
    /** BullMQ with {@code appendfsync always}. */
    BULLMQ,
    BULLMQ_EVERYSEC,
    RABBITMQ,
    SECURED,
    /** In a cgroup of 256 MiB. */
    LIMITED,
    PYTHON,
    PYTHON_SECURED,
    PYTHON_LIMITED
  }

  enum Row {
    /** Runs only once, on the new server and client. */
    FIRST("First ten seconds at 200 jobs/s", ""),
    SEND_1("Send, one at a time", "send %d 1"),
    SEND_64("Send, 64 in flight", "send %d 64"),
    BULK("Send 1,000 at a time", "bulk %d"),
    DRAIN_1("Drain, one at a time", "drain %d 1 0"),
    DRAIN_16("Drain, 16 at once", "drain %d 16 0"),
    DRAIN_64("Drain, 64 at once", "drain %d 64 0"),
    HANDLERS("Drain, 64 handlers of 0 to 10 ms", "drain %d 64 10"),
    LATENCY("At 200 jobs/s", "");

    private final String title;
    private final String step;

    Row(String title, String step) {
      this.title = title;
      this.step = step;
    }
  }

  @Option(names = "--sides", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
  List<Side> sides = List.of(Side.MINIKAFKA, Side.BULLMQ, Side.BULLMQ_EVERYSEC, Side.RABBITMQ);

  @Option(names = "--rows", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
  List<Row> rows = List.of(Row.values());

  @Option(names = "--job-bytes", description = "The size of a job's JSON.")
  int jobBytes = 1_000;

  @Option(names = "--seconds", description = "Target time of a cell; latencies take twice that.")
  double seconds = 2;

  @Option(names = "--warm-ups", description = "Rounds that are not counted.")
  int warmUps = 2;

  @Option(names = "--reps", description = "Rounds that are counted.")
  int reps = 3;

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--out", description = "Directory for the servers' logs and data.")
  Path out = Path.of("bench-results", "jobs");

  /** For each figure's title and each side, the value of every round. */
  private final Map<String, Map<Side, List<Double>>> figures = new LinkedHashMap<>();

  private final Map<String, Map<Side, List<Double>>> costs = new LinkedHashMap<>();

  @Override
  public Integer call() throws Exception {
    List<Contender> contenders = new ArrayList<>();
    try {
      for (Side side : sides) {
        contenders.add(new Contender(side));
        if (rows.contains(Row.FIRST)) {
          contenders.getLast().run(Row.FIRST, true);
        }
      }
      for (int round = -warmUps; round < reps; round++) {
        for (Row row : rows.stream().filter(row -> row != Row.FIRST).toList()) {
          for (Contender contender : contenders) {
            contender.run(row, round >= 0);
          }
        }
        Collections.rotate(contenders, 1);
      }
    } finally {
      for (Contender contender : contenders) {
        contender.close();
      }
    }
    System.out.printf(
        "Jobs of %d bytes, load %.1f; the median and range of %d rounds%n",
        jobBytes, ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(), reps);
    print(figures);
    print(costs);
    return 0;
  }

  private JobServer startServer(Side side) throws IOException, InterruptedException {
    Path directory = out.resolve(side.name().toLowerCase(Locale.ROOT));
    return switch (side) {
      case BULLMQ -> PeerJobServer.redis("always", directory);
      case BULLMQ_EVERYSEC -> PeerJobServer.redis("everysec", directory);
      case RABBITMQ -> PeerJobServer.rabbitMq(directory);
      case MINIKAFKA, PYTHON -> minikafka(Setup.PLAIN, directory);
      case SECURED, PYTHON_SECURED -> minikafka(Setup.SECURED, directory);
      case LIMITED, PYTHON_LIMITED -> minikafka(Setup.LIMITED, directory);
    };
  }

  private JobServer minikafka(Setup setup, Path directory)
      throws IOException, InterruptedException {
    return new JobServer.Minikafka(TrialBroker.start(setup, program, directory));
  }

  /** A server with its client. */
  private final class Contender {
    private final Side side;
    private final JobServer server;
    private final JobDriver client;

    /** The last rate of each row, which sizes its next round. */
    private final Map<Row, Double> rates = new EnumMap<>(Row.class);

    private int queues;

    Contender(Side side) throws IOException, InterruptedException {
      this.side = side;
      server = startServer(side);
      List<String> command =
          side.name().startsWith("PYTHON")
              ? List.of("python3", "-B", "src/benchmarks/jobs/driver.py", server.url())
              : List.of("node", "src/benchmarks/jobs/driver.mjs", server.url());
      client = new JobDriver(command, server.clientEnvironment());
    }

    void run(Row row, boolean counted) throws Exception {
      String queue = TrialBroker.PREFIX + queues++;
      try (var _ = server.createQueue(queue)) {
        client.run("open %s %d".formatted(queue, jobBytes));
        switch (row) {
          case FIRST -> measureLatency(row, FIRST_SECONDS, counted);
          case LATENCY -> measureLatency(row, counted ? 2 * seconds : 1, counted);
          default -> measureRate(row, counted);
        }
        client.run("close");
      }
    }

    private void measureLatency(Row row, double duration, boolean counted) throws IOException {
      double cpuBefore = server.cpuNanos();
      int jobs = (int) (duration * LATENCY_JOBS_PER_SECOND);
      double[] ms = client.run("latency %d %d".formatted(jobs, LATENCY_AT_ONCE));
      if (counted) {
        add(figures, row.title + ": p50, ms", ms[0]);
        add(figures, row.title + ": p99, ms", ms[1]);
        add(costs, row.title + ": server's µs a job", (server.cpuNanos() - cpuBefore) / 1e3 / jobs);
      }
    }

    private void measureRate(Row row, boolean counted) throws IOException {
      double rate = rates.getOrDefault(row, row.title.contains("one at a time") ? 1e3 : 1e4);
      long jobs = Math.clamp((long) (rate * seconds), 1, MAX_BACKLOG_BYTES / jobBytes);
      if (row.step.startsWith("drain")) {
        client.run("bulk " + jobs);
      }
      double serverBefore = server.cpuNanos();
      double clientBefore = client.cpuNanos();
      rates.put(row, jobs / client.run(row.step.formatted(jobs))[0]);
      System.err.printf("  %s, %s: %,.0f jobs/s%n", side, row, rates.get(row));
      if (counted) {
        add(figures, row.title + ": jobs/s", rates.get(row));
        add(
            costs,
            row.title + ": server's µs a job",
            (server.cpuNanos() - serverBefore) / 1e3 / jobs);
        add(
            costs,
            row.title + ": client's µs a job",
            (client.cpuNanos() - clientBefore) / 1e3 / jobs);
      }
    }

    private void add(Map<String, Map<Side, List<Double>>> table, String title, double value) {
      table
          .computeIfAbsent(title, _ -> new EnumMap<>(Side.class))
          .computeIfAbsent(side, _ -> new ArrayList<>())
          .add(value);
    }

    void close() throws IOException {
      client.close();
      server.close();
    }
  }

  private void print(Map<String, Map<Side, List<Double>>> table) {
    var text = new StringBuilder("\n| |");
    sides.forEach(side -> text.append(" ").append(side).append(" |"));
    text.append("\n").append("|---".repeat(sides.size() + 1)).append("|\n");
    table.forEach((title, cells) -> {
      text.append("| ").append(title).append(" |");
      sides.forEach(side -> text.append(" ").append(cell(cells.get(side))).append(" |"));
      text.append("\n");
    });
    System.out.print(text);
  }

  private static String cell(List<Double> rounds) {
    Spread spread = Spread.of(rounds.stream().mapToDouble(value -> value).toArray());
    String number = spread.median() < 100 ? "%.1f" : "%,.0f";
    String format = rounds.size() == 1 ? number : number + " (" + number + " to " + number + ")";
    return String.format(Locale.ROOT, format, spread.median(), spread.min(), spread.max());
  }
}
