package io.minikafka.bench.model;

import java.util.Arrays;

/**
 * The median, minimum and maximum of several repetitions.
 *
 * @param median for an even number of values, the mean of the middle two
 */
public record Spread(double median, double min, double max) {
  public static Spread of(double... values) {
    if (values.length == 0) {
      throw new IllegalArgumentException("no values");
    }
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int middle = sorted.length / 2;
    double median =
        sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    return new Spread(median, sorted[0], sorted[sorted.length - 1]);
  }
}
