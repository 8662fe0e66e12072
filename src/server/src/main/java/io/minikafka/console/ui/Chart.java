package io.minikafka.console.ui;

import com.google.protobuf.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Values over time, drawn by the browser.
 *
 * @param unit {@code count}, {@code per-second}, {@code bytes}, {@code bytes-per-second} or {@code
 *     seconds}
 * @param columns the times in epoch seconds, then the values of each line; prints as JSON
 */
public record Chart<T>(
    String title, String unit, List<T> samples, List<String> labels, List<List<Number>> columns)
    implements Block {
  public static <T> Chart<T> of(
      String title, String unit, List<T> samples, Function<T, Timestamp> time) {
    var chart = new Chart<>(title, unit, samples, new ArrayList<>(), new ArrayList<>());
    chart.columns.add(samples.stream().<Number>map(one -> time.apply(one).getSeconds()).toList());
    return chart;
  }

  public Chart<T> line(String label, ToDoubleFunction<T> value) {
    labels.add(label);
    columns.add(
        samples.stream()
            .<Number>map(one -> Math.round(value.applyAsDouble(one) * 10) / 10.0)
            .toList());
    return this;
  }

  public String legend() {
    return String.join(",", labels);
  }

  public boolean isDrawable() {
    return samples.size() > 1;
  }

  @Override
  public String template() {
    return "chart";
  }
}
