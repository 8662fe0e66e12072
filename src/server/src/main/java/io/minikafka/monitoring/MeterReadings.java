package io.minikafka.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.broker.BrokerHistory;
import java.time.Instant;
import java.util.Optional;

/** Reads the metrics that the admin API also reports. Any thread. */
public record MeterReadings(MeterRegistry registry) {
  public BrokerHistory.Traffic traffic() {
    return new BrokerHistory.Traffic(
        count(MeterNames.PRODUCED_RECORDS),
        count(MeterNames.PRODUCED_BYTES),
        count(MeterNames.FETCHED_RECORDS),
        count(MeterNames.FETCHED_BYTES));
  }

  private double count(MeterNames name) {
    Counter counter = registry.find(name.meter()).counter();
    return counter == null ? 0 : counter.count();
  }

  /** Empty without TLS. */
  public Optional<Instant> certificateExpiry() {
    return time(MeterNames.TLS_CERTIFICATE_EXPIRY);
  }

  /** Empty without a client CA file. */
  public Optional<Instant> clientCaExpiry() {
    return time(MeterNames.TLS_CLIENT_CA_EXPIRY);
  }

  private Optional<Instant> time(MeterNames name) {
    return Optional.ofNullable(registry.find(name.meter()).gauge())
        .map(gauge -> Instant.ofEpochSecond((long) gauge.value()));
  }
}
