package io.minikafka.bench.output;

import static io.minikafka.bench.model.Column.*;

import io.minikafka.bench.model.ClientKind;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Selects the data of a run's charts. A chart plots one result against one parameter, with a series
 * for each combination of the other parameters. The package {@code report} draws the charts.
 * Stateless.
 */
public final class Curves {
  private static final List<Column> FROM_SCHEDULE =
      List.of(
          SCHEDULED_P50_US,
          SCHEDULED_P90_US,
          SCHEDULED_P99_US,
          SCHEDULED_P99_9_US,
          SCHEDULED_P99_99_US);

  private static final List<Column> SETTINGS =
      List.of(RECORD_BYTES, IN_FLIGHT, FLUSH_POLICY, PRODUCERS, PARTITIONS);

  /** The percentiles as x values: one record in this many is slower, so 100 is p99. */
  private static final double[] ONE_IN = {2, 10, 100, 1_000, 10_000};

  /**
   * @param name the file name, without an extension
   * @param series the series by name; values are positive, because axes may be logarithmic
   */
  public record Chart(
      String name, String title, String xTitle, String yTitle, Map<String, Series> series) {}

  /** Two lists of the same length, with x in ascending order. */
  public record Series(List<Double> x, List<Double> y) {}

  private Curves() {}

  /** Charts without any series are left out. */
  public static List<Chart> of(List<Row> rows) {
    List<Chart> charts = new ArrayList<>();
    for (ClientKind kind : ClientKind.values()) {
      String client = kind.title();
      List<Row> own = rows.stream().filter(row -> row.text(CLIENT).equals(client)).toList();
      charts.add(
          chart(own, "produce", client, BATCH_RECORDS, MB_PER_S, List.of(RECORD_BYTES, IN_FLIGHT)));
      charts.add(
          chart(own, "consume", client, FETCH_BYTES, MB_PER_S, List.of(RECORD_BYTES, CONSUMERS)));
      charts.add(chart(own, "flush", client, BATCH_RECORDS, RECORDS_PER_S, List.of(FLUSH_POLICY)));
      charts.add(chart(own, "scaling", client, PRODUCERS, MB_PER_S, List.of(BATCH_RECORDS)));
    }
    charts.add(latency(rows));
    charts.add(partitions(rows, "latency", "p50", SCHEDULED_P50_US, "median latency (µs)"));
    charts.add(partitions(rows, "latency", "p99", SCHEDULED_P99_US, "p99 latency (µs)"));
    charts.add(partitions(rows, "rate", "rate", RECORDS_PER_S, "top rate (records/s)"));
    charts.add(partitions(rows, "rate", "cpu", Column.BROKER_CPU_US, "broker CPU per record (µs)"));
    return charts.stream().filter(chart -> !chart.series().isEmpty()).toList();
  }

  private static Chart chart(
      List<Row> rows, String experiment, String client, Column x, Column y, List<Column> named) {
    List<Row> own = rows.stream().filter(row -> row.text(EXPERIMENT).equals(experiment)).toList();
    // Rows that differ in any other setting would overwrite each other's point.
    List<Column> settings = new ArrayList<>(named);
    for (Column setting : SETTINGS) {
      boolean followsX = setting == x || (setting == PARTITIONS && x == PRODUCERS);
      boolean varies = own.stream().map(row -> row.text(setting)).distinct().count() > 1;
      if (varies && !followsX && !named.contains(setting)) {
        settings.add(setting);
      }
    }
    return new Chart(
        experiment + "-" + client,
        experiment + ", " + client,
        axisTitle(x),
        axisTitle(y),
        series(rows, experiment, x, y, row -> name(row, settings)));
  }

  private static String axisTitle(Column column) {
    return switch (column) {
      case BATCH_RECORDS -> "records per batch";
      case FETCH_BYTES -> "fetch size (bytes)";
      case PRODUCERS -> "producers";
      case MB_PER_S -> "throughput (MB/s)";
      case RECORDS_PER_S -> "throughput (records/s)";
      default -> throw new IllegalArgumentException("no axis title for " + column);
    };
  }

  private static Map<String, Series> series(
      List<Row> rows, String experiment, Column x, Column y, Function<Row, String> label) {
    Map<String, TreeMap<Double, Double>> points = new LinkedHashMap<>();
    for (Row row : rows) {
      boolean isGroup = row.text(GROUP).equals("1");
      if (row.text(EXPERIMENT).equals(experiment) && !isGroup) {
        put(points.computeIfAbsent(label.apply(row), key -> new TreeMap<>()), row, x, y);
      }
    }
    Map<String, Series> series = new LinkedHashMap<>();
    points.forEach((name, curve) -> {
      if (!curve.isEmpty()) {
        series.put(name, new Series(List.copyOf(curve.keySet()), List.copyOf(curve.values())));
      }
    });
    return series;
  }

  private static Chart partitions(
      List<Row> rows, String kind, String name, Column y, String yTitle) {
    // A short run can measure no CPU time, which a logarithmic axis cannot show.
    List<Row> positive = rows.stream().filter(row -> row.number(y).orElse(0) > 0).toList();
    Map<String, Series> series =
        series(positive, "partitions-" + kind, Column.PARTITIONS, y, Curves::subject);
    return new Chart("partitions-" + name, "keyed records", "partitions", yTitle, series);
  }

  private static String subject(Row row) {
    return (row.text(CLIENT).equals("api") ? "native client" : row.text(CLIENT))
        + " on "
        + row.text(SYSTEM);
  }

  private static void put(TreeMap<Double, Double> curve, Row row, Column x, Column y) {
    if (row.number(x).isPresent() && row.number(y).isPresent()) {
      curve.put(row.number(x).getAsDouble(), row.number(y).getAsDouble());
    }
  }

  private static Chart latency(List<Row> rows) {
    Map<String, Series> series = new LinkedHashMap<>();
    for (Row row : rows) {
      if (row.text(EXPERIMENT).equals("latency")) {
        List<Double> x = new ArrayList<>();
        List<Double> y = new ArrayList<>();
        for (int i = 0; i < ONE_IN.length; i++) {
          // A percentile of one in N is meaningless with fewer than N records.
          double oneIn = ONE_IN[i];
          boolean enough = row.number(RECORDS).orElse(0) >= oneIn;
          double us = row.number(FROM_SCHEDULE.get(i)).orElse(0);
          if (enough && us > 0) {
            x.add(oneIn);
            y.add(us);
          }
        }
        if (!x.isEmpty()) {
          series.put(name(row, List.of(RATE_PER_S, BATCH_RECORDS, FLUSH_POLICY)), new Series(x, y));
        }
      }
    }
    return new Chart(
        "latency",
        "end-to-end latency",
        "percentile (100 = p99, 1000 = p99.9)",
        "latency (µs)",
        series);
  }

  private static String name(Row row, List<Column> settings) {
    List<String> parts = new ArrayList<>();
    if (row.text(SYSTEM).equals("kafka")) {
      parts.add("kafka");
    }
    settings.forEach(column -> parts.add(column.title() + " " + row.text(column)));
    return String.join(", ", parts);
  }
}
