package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.topic.Topic;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Engine metrics that are read at each scrape instead of counted as events occur.
 *
 * @param directory the data directory's display name
 * @param unflushedBytes bytes written but not yet fsynced
 * @param journalBytes bytes that a restart after a crash would replay
 * @param usableBytes free space in the data directory; may block on the disk
 * @param capacityBytes the size of its volume
 * @param pinnedBytes bytes that readers hold
 * @param parkedFetches fetches that are waiting for data
 * @param inFlightBytes bytes of requests and responses in flight
 * @param recoverySeconds the duration of the last recovery; NaN until it ends
 * @param allocatedBytes cumulative heap allocation of all threads
 */
public record EngineGauges(
    String directory,
    DoubleSupplier unflushedBytes,
    DoubleSupplier journalBytes,
    DoubleSupplier usableBytes,
    DoubleSupplier capacityBytes,
    DoubleSupplier pinnedBytes,
    DoubleSupplier parkedFetches,
    DoubleSupplier inFlightBytes,
    DoubleSupplier recoverySeconds,
    DoubleSupplier allocatedBytes) {

  /**
   * @param topics supplies the current topics
   */
  public void register(MeterRegistry registry, Supplier<List<Topic>> topics) {
    Meters meters = new Meters(registry);
    meters.gauge(MeterNames.UNFLUSHED_BYTES, unflushedBytes, directory);
    meters.gauge(MeterNames.JOURNAL_USED_BYTES, journalBytes, directory);
    meters.gauge(MeterNames.DISK_USABLE_BYTES, usableBytes, directory);
    meters.gauge(MeterNames.DISK_USED_BYTES, () -> usedBytes(topics.get()), directory);
    meters.gauge(MeterNames.DISK_CAPACITY_BYTES, capacityBytes, directory);
    meters.gauge(
        MeterNames.CORRUPT_RANGES,
        () ->
            partitions(topics.get())
                .mapToInt(partition -> partition.maintenance().damage().size())
                .sum());
    meters.gauge(MeterNames.PINNED_BYTES, pinnedBytes);
    meters.gauge(MeterNames.PARKED_FETCHES, parkedFetches);
    meters.gauge(MeterNames.IN_FLIGHT_BYTES, inFlightBytes);
    meters.gauge(MeterNames.RECOVERY_SECONDS, recoverySeconds);
    meters.counter(MeterNames.ALLOCATED_BYTES, allocatedBytes);
    meters.gauge(MeterNames.TOPICS, () -> topics.get().size());
    meters.gauge(MeterNames.PARTITIONS, () -> partitions(topics.get()).count());
    meters.gauge(MeterNames.OFFLINE_PARTITIONS, () -> offline(topics.get()));
  }

  public static void registerCertificateExpiry(MeterRegistry registry, Supplier<Instant> expiry) {
    new Meters(registry)
        .gauge(MeterNames.TLS_CERTIFICATE_EXPIRY, () -> (double) expiry.get().getEpochSecond());
  }

  public static void registerClientCaExpiry(MeterRegistry registry, Supplier<Instant> expiry) {
    new Meters(registry)
        .gauge(MeterNames.TLS_CLIENT_CA_EXPIRY, () -> (double) expiry.get().getEpochSecond());
  }

  public static void registerStaleOAuthKeys(MeterRegistry registry, DoubleSupplier seconds) {
    new Meters(registry).gauge(MeterNames.OAUTH_KEYS_STALE, seconds);
  }

  public static void registerSchemaRegistry(MeterRegistry registry, DoubleSupplier usage) {
    new Meters(registry).gauge(MeterNames.SCHEMA_REGISTRY_USAGE, usage);
  }

  public static void registerDroppedLines(MeterRegistry registry, DoubleSupplier lines) {
    new Meters(registry).counter(MeterNames.OUTPUT_DROPPED_LINES, lines);
  }

  /** Counts the partitions that reject appends. */
  public static long offline(List<Topic> topics) {
    return partitions(topics).filter(partition -> partition.snapshot().isOffline()).count();
  }

  private static long usedBytes(List<Topic> topics) {
    return partitions(topics)
        .mapToLong(
            partition -> partition.maintenance().stats().map(LogStats::localBytes).orElse(0L))
        .sum();
  }

  private static Stream<Partition> partitions(List<Topic> topics) {
    return topics.stream().flatMap(topic -> topic.partitions().stream());
  }

  public static void registerScheduleLateness(MeterRegistry registry, DoubleSupplier seconds) {
    new Meters(registry).gauge(MeterNames.SCHEDULE_LATENESS, seconds);
  }

  public static void registerForgottenJobIds(MeterRegistry registry, DoubleSupplier count) {
    new Meters(registry).counter(MeterNames.JOB_IDS_FORGOTTEN, count);
  }

  public static void registerRetentionHeld(MeterRegistry registry, BooleanSupplier held) {
    new Meters(registry).gauge(MeterNames.RETENTION_HELD, () -> held.getAsBoolean() ? 1 : 0);
  }
}
