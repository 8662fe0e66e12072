package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.LongSupplier;

/** The metrics of the background scrub, read at each scrape. */
public record ScrubMeters(LongSupplier bytes, LongSupplier errors, LongSupplier completedMs) {
  public void register(MeterRegistry registry) {
    Meters meters = new Meters(registry);
    meters.counter(MeterNames.SCRUB_BYTES, () -> (double) bytes.getAsLong());
    meters.counter(MeterNames.SCRUB_ERRORS, () -> (double) errors.getAsLong());
    meters.gauge(MeterNames.SCRUB_COMPLETED, () -> completedMs.getAsLong() / 1000.0);
  }
}
