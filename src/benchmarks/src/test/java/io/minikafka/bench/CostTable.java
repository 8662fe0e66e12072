package io.minikafka.bench;

import io.minikafka.bench.model.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** Costs of commands beside their baselines, as a Markdown table of medians over the rounds. */
@NullMarked
final class CostTable {
  enum Figure {
    WALL("Wall time"),
    CPU("CPU of both"),
    BROKER_CPU("Broker CPU");

    private final String title;

    Figure(String title) {
      this.title = title;
    }

    double seconds(Cost cost) {
      return switch (this) {
        case WALL -> cost.wall();
        case CPU -> cost.cpu();
        case BROKER_CPU -> cost.brokerCpu();
      };
    }
  }

  record Run(String title, Cost cost) {}

  private record Row(String command, String baseline, Figure figure) {}

  private record Round(double command, double baseline) {}

  private final Map<Row, List<Round>> rows = new LinkedHashMap<>();

  /** Adds a row for each figure, and logs the whole costs as progress. */
  void add(Run command, Run baseline, Figure... figures) {
    System.err.printf(
        "  %s: %s; %s: %s%n", command.title, command.cost, baseline.title, baseline.cost);
    for (Figure figure : figures) {
      rows.computeIfAbsent(new Row(command.title, baseline.title, figure), _ -> new ArrayList<>())
          .add(new Round(figure.seconds(command.cost), figure.seconds(baseline.cost)));
    }
  }

  String markdown() {
    var table = new StringBuilder("| Command | Baseline | Figure | Command, s | Baseline, s |");
    table.append(" Ratio |\n|---|---|---|---|---|---|\n");
    rows.forEach((row, rounds) -> {
      Spread command = spread(rounds, Round::command);
      Spread baseline = spread(rounds, Round::baseline);
      table.append(
          "| %s | %s | %s | %s | %s | %s |\n"
              .formatted(
                  row.command,
                  row.baseline,
                  row.figure.title,
                  text(command),
                  text(baseline),
                  baseline.median() > 0 ? text(command.median() / baseline.median()) : "-"));
    });
    return table.toString();
  }

  private static Spread spread(List<Round> rounds, ToDoubleFunction<Round> side) {
    return Spread.of(rounds.stream().mapToDouble(side).toArray());
  }

  private static String text(Spread spread) {
    return spread.min() == spread.max()
        ? text(spread.median())
        : "%s (%s to %s)".formatted(text(spread.median()), text(spread.min()), text(spread.max()));
  }

  private static String text(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }
}
