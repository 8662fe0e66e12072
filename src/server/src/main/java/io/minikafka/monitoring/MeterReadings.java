package io.minikafka.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.broker.BrokerHistory;
import io.minikafka.broker.HealthSources;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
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

  public HealthSources.Readings health(double segmentUsage, Map<String, Duration> jobIdWindows) {
    return new HealthSources.Readings(
        Map.of(
            "schemas",
            value(MeterNames.SCHEMA_REGISTRY_USAGE),
            "files in the cluster",
            value(MeterNames.CLUSTER_FILES) / value(MeterNames.CLUSTER_FILE_LIMIT),
            "remote segments",
            value(MeterNames.BUCKET_REMOTE_SEGMENTS)
                / value(MeterNames.BUCKET_REMOTE_SEGMENT_LIMIT)),
        segmentUsage,
        clientCaExpiry(),
        Duration.ofSeconds((long) value(MeterNames.OAUTH_KEYS_STALE)),
        (long) value(MeterNames.SCRUB_ERRORS),
        jobIdWindows);
  }

  /** NaN if this setup has no such metric. */
  private double value(MeterNames name) {
    var meter = registry.find(name.meter()).meter();
    return meter == null ? Double.NaN : meter.measure().iterator().next().getValue();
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
