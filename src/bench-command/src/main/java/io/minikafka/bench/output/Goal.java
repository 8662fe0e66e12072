package io.minikafka.bench.output;

import io.minikafka.bench.model.Row;
import java.util.List;
import java.util.OptionalDouble;

/**
 * A performance goal that a release must meet, evaluated on the rows of a run. Immutable.
 *
 * @param target the desired value
 * @param required the worst value that still meets the goal
 * @param isAtLeast whether higher values are better
 */
record Goal(
    String inWords, Figure figure, String unit, double target, double required, boolean isAtLeast) {
  /** Extracts the goal's value from the rows; empty if the rows that it needs were not measured. */
  interface Figure {
    OptionalDouble of(List<Row> rows);
  }

  static Goal atLeast(String inWords, double target, double required, Figure figure) {
    return new Goal(inWords, figure, "", target, required, true);
  }

  static Goal atMost(String inWords, double target, double required, Figure figure) {
    return new Goal(inWords, figure, "", target, required, false);
  }

  Goal in(String unitOfAll) {
    return new Goal(inWords, figure, unitOfAll, target, required, isAtLeast);
  }

  /** Returns the text that says whether the rows meet the goal. */
  String verdict(List<Row> rows) {
    OptionalDouble value = figure.of(rows);
    if (value.isEmpty()) {
      return "not measured";
    }
    if (holds(value.getAsDouble(), target)) {
      return "met";
    }
    return holds(value.getAsDouble(), required) ? "met, below the target" : "NOT MET";
  }

  private boolean holds(double value, double bound) {
    return isAtLeast ? value >= bound : value <= bound;
  }

  /** Formats the target or the required value for the report. */
  String bound(double bound) {
    return (isAtLeast ? "≥ " : "≤ ") + Row.digits(bound, 3) + unit;
  }

  String value(List<Row> rows) {
    OptionalDouble value = figure.of(rows);
    return value.isPresent() ? Row.digits(value.getAsDouble(), 3) + unit : "";
  }
}
