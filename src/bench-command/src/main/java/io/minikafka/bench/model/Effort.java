package io.minikafka.bench.model;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * How long and how often each point is measured.
 *
 * @param reps the number of repetitions of a throughput point
 * @param perRep the limit at which a repetition ends
 * @param warmUpNanos the length of the warm-up before the first repetition, or before a latency
 *     measurement
 * @param latencyNanos the length of a latency measurement
 */
public record Effort(int reps, Limit perRep, long warmUpNanos, long latencyNanos) {

  public Effort {
    if (reps < 1) {
      throw new IllegalArgumentException("reps %d is below 1".formatted(reps));
    }
  }

  public static Effort of(
      int reps, long nanos, long warmUpNanos, long latencyNanos, long bytesPerRep) {
    return new Effort(reps, new Limit(nanos, bytesPerRep), warmUpNanos, latencyNanos);
  }

  /** The text of the {@code effort} column. */
  public String inWords() {
    return "%d x %d ms, %d MB at most; warm-up %d ms; latencies %d ms"
        .formatted(
            reps,
            NANOSECONDS.toMillis(perRep.nanos()),
            perRep.wireBytes() / 1_000_000,
            NANOSECONDS.toMillis(warmUpNanos),
            NANOSECONDS.toMillis(latencyNanos));
  }

  public Limit warmUp(int factor) {
    return new Limit(factor * warmUpNanos, perRep.wireBytes());
  }
}
