package io.minikafka.monitoring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetersTest {
  @ParameterizedTest
  @CsvSource({"FORCE, PT45S", "REBALANCE, PT6M", "COMPACTION, PT2H"})
  void longOperationsFallInAFiniteBucket(MeterNames name, Duration duration) {
    var timer = new Meters(new SimpleMeterRegistry()).timer(name);
    var buckets = timer.takeSnapshot().histogramCounts();
    assertTrue(buckets[buckets.length - 1].bucket() > (double) duration.toNanos());
  }
}
