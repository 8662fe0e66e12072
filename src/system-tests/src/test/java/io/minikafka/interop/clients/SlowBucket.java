package io.minikafka.interop.clients;

import io.minikafka.bucket.BucketProxy;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/** The cases of a {@link SlowBucketRun}. A request takes 50 ms unless the case says otherwise. */
public enum SlowBucket {
  NORMAL,
  /** Also runs an exactly-once Streams application on 24 partitions. */
  STREAMS,
  /** One request in 100 gets HTTP 500, and one PUT in 200 gets no response. */
  FAILURES,
  /** A median of 600 ms, a 99th percentile of 1.5 s, and one write a second to a name. */
  DISTANT,
  /** Every PUT takes 2.2 s. */
  SLOW_PUTS,
  UPLINK_5_MBIT,
  UPLINK_50_MBIT;

  /** Of a log-normal distribution whose 99th percentile is 2.5 times its median. */
  private static final double SIGMA = Math.log(2.5) / 2.326;

  int burstMb() {
    return this == UPLINK_5_MBIT || this == UPLINK_50_MBIT ? 20 : 0;
  }

  void applyTo(BucketProxy proxy) {
    Random random = new Random(1);
    delayMs(proxy, _ -> 50);
    switch (this) {
      case NORMAL, STREAMS -> {}
      case FAILURES -> {
        proxy.fail(kind -> !kind.isEmpty() && random.nextInt(100) == 0);
        // Each kind counts apart, so that a run loses a PUT of the lease as well as some of the
        // log.
        Map<String, Integer> counts = new ConcurrentHashMap<>();
        proxy.hang(
            kind -> kind.startsWith("PUT") && counts.merge(kind, 1, Integer::sum) % 200 == 30);
      }
      case DISTANT -> {
        delayMs(proxy, _ -> Math.round(600 * Math.exp(SIGMA * random.nextGaussian())));
        proxy.limitWrites();
      }
      case SLOW_PUTS -> delayMs(proxy, kind -> kind.startsWith("PUT") ? 2_200 : 50);
      case UPLINK_5_MBIT -> proxy.limitUplink(5e6 / 8);
      case UPLINK_50_MBIT -> proxy.limitUplink(50e6 / 8);
    }
  }

  private static void delayMs(BucketProxy proxy, ToLongFunction<String> byKind) {
    proxy.slow(kind ->
        new BucketProxy.Speed(
            Duration.ofMillis(byKind.applyAsLong(kind)), Double.POSITIVE_INFINITY));
  }
}
