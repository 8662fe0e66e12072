package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.group.record.DeliveredRange.Failure;
import java.util.EnumSet;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** What became of the failed records of share groups, read at each scrape. */
public record DeadLetterMeters(
    LongSupplier written, LongSupplier blocked, ToLongFunction<Failure> dropped) {
  public void register(MeterRegistry registry) {
    Meters meters = new Meters(registry);
    meters.counter(MeterNames.DEAD_LETTERS, () -> (double) written.getAsLong());
    meters.gauge(MeterNames.DEAD_LETTERS_BLOCKED, () -> (double) blocked.getAsLong());
    for (Failure reason : EnumSet.complementOf(EnumSet.of(Failure.NONE, Failure.EXPIRED))) {
      meters.counter(
          MeterNames.SHARE_DROPPED, () -> (double) dropped.applyAsLong(reason), reason.label());
    }
  }
}
