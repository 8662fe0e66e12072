package io.minikafka.bench.run;

import io.minikafka.bench.model.ClientKind;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.LatencySamples;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.process.Target;
import java.io.IOException;

/** Unmeasured load that lets the JIT compilers of the client and the broker finish. */
public final class WarmUp {
  private static final ProduceShape SHAPE = new ProduceShape(100, 10, 5);
  private static final int FETCH_BYTES = 16 << 10;
  private static final int LATENCY_RECORDS_PER_S = 20_000;

  // Multiples of the warm-up time of one point.
  private static final int THROUGHPUT_FACTOR = 5;
  private static final int LATENCY_FACTOR = 40;

  private WarmUp() {}

  /** Produces and consumes with both clients. Run once per broker, before its first point. */
  public static void throughput(Effort run, Target target)
      throws IOException, InterruptedException {
    if (run.warmUpNanos() == 0) {
      return;
    }
    Effort effort = new Effort(1, run.warmUp(THROUGHPUT_FACTOR), 0, run.latencyNanos());
    ConsumeRun consume = new ConsumeRun(effort, target);
    for (ClientKind kind : ClientKind.values()) {
      ProduceRun.measure(
          Point.Produce.apart("produce", kind, SHAPE, 1, Policy.NONE), effort, target);
      consume.measure(new Point.Consume(kind, SHAPE.recordBytes(), FETCH_BYTES, 1, false));
    }
    consume.close();
  }

  /**
   * Runs the latency path at a high rate. At 1,000 records/s compilation takes minutes, and the
   * tail percentiles would measure the compiler.
   */
  public static void latency(ProduceShape shape, Effort run, Target target)
      throws IOException, InterruptedException {
    long nanos = Math.min(LATENCY_FACTOR * run.warmUpNanos(), 2 * run.latencyNanos());
    if (nanos > 0) {
      Point.Latency point = new Point.Latency(LATENCY_RECORDS_PER_S, shape, Policy.NONE);
      LatencyRun.measure(
          point, new Effort(1, run.perRep(), 0, nanos), target, new LatencySamples());
    }
  }
}
