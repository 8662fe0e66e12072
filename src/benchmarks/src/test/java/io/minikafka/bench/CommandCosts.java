package io.minikafka.bench;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares commands with the simplest way to do the same work. Each kind of row has a broker. */
@NullMarked
@Command(
    name = "commands",
    description = "Compare commands with a forward search, plain produce, kcat and tar.")
final class CommandCosts implements Callable<Integer> {
  enum Row {
    READS,
    DISTANT,
    BULK,
    SCHEDULE
  }

  @Option(
      names = "--rows",
      split = ",",
      description = "Of ${COMPLETION-CANDIDATES}. DISTANT needs src/benchmarks/delayed.")
  List<Row> rows = List.of(Row.READS, Row.BULK, Row.SCHEDULE);

  @Option(names = "--setup", description = "The broker's setup: ${COMPLETION-CANDIDATES}.")
  TrialBroker.Setup setup = TrialBroker.Setup.PLAIN;

  @Option(names = "--records", description = "Records of the bulk rows, before --scale.")
  int records = 5_000_000;

  @Option(names = "--scale", description = "Factor for all numbers of records, topics and jobs.")
  double scale = 1;

  @Option(names = "--warm-up", description = "Size of the uncounted round, relative to the others.")
  double warmUp = 0.2;

  @Option(names = "--reps", description = "Counted rounds.")
  int reps = 1;

  @Option(names = "--seed", description = "Seed of the records.")
  long seed = 1;

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--out", description = "Directory for the broker's log and all temporary data.")
  Path out = Path.of("bench-results", "commands");

  @Override
  public Integer call() throws Exception {
    if (scale <= 0 || warmUp < 0 || records < 1 || reps < 1) {
      System.err.println("--scale, --records and --reps must be positive, --warm-up at least 0");
      return 2;
    }
    for (Row row : rows) {
      var table = new CostTable();
      try (var broker = TrialBroker.start(setup, program, out)) {
        if (warmUp > 0) {
          System.err.println(row + ": warm-up");
          run(row, new CommandRound(broker, "warm", scale * warmUp, seed - 1, new CostTable()));
        }
        for (int rep = 1; rep <= reps; rep++) {
          System.err.println(row + ": round " + rep);
          run(row, new CommandRound(broker, "round" + rep, scale, seed, table));
        }
        if (broker.hasBucket()) {
          double offloadedMb = BackgroundWork.of(broker.http()).offloaded() / 1e6;
          System.err.printf("%s: %.0f MB moved to the bucket%n", row, offloadedMb);
        }
      }
      double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
      System.out.printf(
          Locale.ROOT,
          "%n%s, %s, %s, scale %s, load %.1f%n%n%s%n",
          row,
          setup,
          program,
          scale,
          load,
          table.markdown());
    }
    return 0;
  }

  private void run(Row row, CommandRound round) throws Exception {
    switch (row) {
      case READS -> new ReadRows(round).run();
      case DISTANT -> new DistantRows(round).run();
      case BULK -> new BulkRows(round, round.scaled(records)).run();
      case SCHEDULE -> new ScheduleRows(round).run();
    }
  }
}
