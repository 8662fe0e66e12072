package io.minikafka.bench;

import io.minikafka.bench.QueueBacklog.Rate;
import io.minikafka.bench.model.Spread;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows whether a job costs more while others wait or run, and compares two builds. */
@NullMarked
@Command(name = "busy-queues", description = "Work off jobs beside retries and running jobs.")
final class BusyQueues implements Callable<Integer> {
  enum Row {
    CONSUMER("Java share consumer"),
    KAFKA("Kafka's protocol, one job per fetch"),
    HTTP("HTTP, alone"),
    RUNNING(String.format(Locale.ROOT, "HTTP, beside %,d running jobs", QueueBacklog.RUNNING)),
    RETRIES(String.format(Locale.ROOT, "HTTP, beside %,d retries", QueueBacklog.RETRIES));

    private final String title;

    Row(String title) {
      this.title = title;
    }

    Rate measure(QueueBacklog backlog) throws Exception {
      return switch (this) {
        case CONSUMER -> backlog.javaConsumer();
        case KAFKA -> backlog.kafkaSingleJobs();
        case HTTP -> backlog.httpAlone();
        case RUNNING -> backlog.httpBesideRunningJobs();
        case RETRIES -> backlog.httpBesideRetries();
      };
    }

    boolean isHttp() {
      return compareTo(HTTP) >= 0;
    }
  }

  @Option(names = "--rows", split = ",", description = "Some of: ${COMPLETION-CANDIDATES}.")
  Set<Row> rows = EnumSet.allOf(Row.class);

  @Option(names = "--jobs", description = "Jobs in the backlog; at least 10,000.")
  int jobs = 60_000;

  @Option(names = "--seconds", description = "The longest time of a measurement.")
  int seconds = 2;

  @Option(names = "--warm-ups", description = "Rounds that are not counted.")
  int warmUps = 2;

  @Option(names = "--reps", description = "Rounds that are counted.")
  int reps = 5;

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--baseline", description = "The launcher of another build to compare with.")
  @Nullable Path baseline;

  @Option(names = "--out", description = "Directory for the brokers' logs and data.")
  Path out = Path.of("bench-results", "busy-queues");

  private record Build(String name, QueueBacklog backlog, Map<Row, List<Rate>> rates) {
    Build(String name, QueueBacklog backlog) {
      this(name, backlog, new EnumMap<>(Row.class));
    }

    Spread spread(Row row, ToDoubleFunction<Rate> figure) {
      return Spread.of(rates.getOrDefault(row, List.of()).stream().mapToDouble(figure).toArray());
    }

    double rate(Row row) {
      return spread(row, Rate::perSecond).median();
    }
  }

  @Override
  public Integer call() throws Exception {
    try (var ours = TrialBroker.start(TrialBroker.Setup.PLAIN, program, out);
        var other =
            baseline == null
                ? null
                : TrialBroker.start(TrialBroker.Setup.PLAIN, baseline, out.resolve("baseline"));
        var backlog = new QueueBacklog(ours, jobs, seconds);
        var otherBacklog = other == null ? null : new QueueBacklog(other, jobs, seconds)) {
      List<Build> builds = new ArrayList<>(List.of(new Build("minikafka", backlog)));
      if (otherBacklog != null) {
        builds.add(new Build("baseline", otherBacklog));
      }
      // Kafka's rows come first, because the compaction after the others could slow them.
      measure(builds, rows.stream().filter(row -> !row.isHttp()).toList());
      measure(builds, rows.stream().filter(Row::isHttp).toList());
      print(builds);
    }
    return 0;
  }

  /** The builds take turns in rotating order. */
  private void measure(List<Build> builds, List<Row> chosen) throws Exception {
    List<Build> order = new ArrayList<>(builds);
    for (int rep = -warmUps; rep < reps; rep++) {
      for (Row row : chosen) {
        for (Build build : order) {
          Rate rate = row.measure(build.backlog);
          System.err.printf(
              "  %s, %s: %,.0f jobs/s, %.1f µs%n",
              build.name, row.title, rate.perSecond(), rate.brokerCpuMicros());
          if (rep >= 0) {
            build.rates.computeIfAbsent(row, _ -> new ArrayList<>()).add(rate);
          }
        }
      }
      Collections.rotate(order, 1);
    }
  }

  private void print(List<Build> builds) {
    System.out.printf(
        "Load %.1f; the median and range of %d rounds%n%n",
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(), reps);
    System.out.println(
        "| Workers | Build | Jobs/s | Broker CPU per job, µs | Rate to alone | Rate to baseline |");
    System.out.println("|---|---|---|---|---|---|");
    Build last = builds.getLast();
    for (Row row : rows) {
      for (Build build : builds) {
        Spread rate = build.spread(row, Rate::perSecond);
        boolean hasAlone = row.isHttp() && row != Row.HTTP && rows.contains(Row.HTTP);
        System.out.printf(
            Locale.ROOT,
            "| %s | %s | %,.0f (%,.0f to %,.0f) | %.1f | %s | %s |%n",
            row.title,
            build.name,
            rate.median(),
            rate.min(),
            rate.max(),
            build.spread(row, Rate::brokerCpuMicros).median(),
            hasAlone ? ratio(rate.median(), build.rate(Row.HTTP)) : "",
            build.equals(last) ? "" : ratio(rate.median(), last.rate(row)));
      }
    }
  }

  private static String ratio(double rate, double other) {
    return String.format(Locale.ROOT, "%.2f", rate / other);
  }
}
