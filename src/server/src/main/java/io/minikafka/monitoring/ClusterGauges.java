package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.NodeFindings;
import io.minikafka.membership.StorageNodeStatus.State;
import io.minikafka.membership.StorageStatus;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The metrics of cluster mode, which standbys export too. A value is NaN while it is unknown. No
 * supplier may block.
 *
 * @param self this broker
 * @param latest the last check of the cluster
 * @param cacheBytes the size of this broker's cache
 * @param files the cluster's files and directories
 * @param fileLimit the number of them at which writes are refused
 */
public record ClusterGauges(
    String clusterId,
    Supplier<BrokerStatus> self,
    Supplier<Optional<ClusterStatus>> latest,
    DoubleSupplier snapshotAgeSeconds,
    DoubleSupplier cacheBytes,
    DoubleSupplier files,
    DoubleSupplier fileLimit) {

  public void register(MeterRegistry registry) {
    Meters meters = new Meters(registry);
    for (BrokerStatus.Role role : BrokerStatus.Role.values()) {
      String label = role.name().toLowerCase(Locale.ROOT).replace('_', '-');
      meters.gauge(
          MeterNames.CLUSTER_ROLE, () -> self.get().role() == role ? 1 : 0, clusterId, label);
    }
    meters.gauge(MeterNames.CLUSTER_LAG, () -> self.get().lagMs() / 1000.0, clusterId);
    meters.gauge(
        MeterNames.CLUSTER_STANDBYS, whileConnected(ClusterStatus::readyStandbys), clusterId);
    meters.gauge(
        MeterNames.CLUSTER_FAILOVERS,
        () -> value(latest.get().flatMap(ClusterStatus::failovers), Long::longValue),
        clusterId);
    meters.gauge(MeterNames.CLUSTER_SNAPSHOT_AGE, snapshotAgeSeconds, clusterId);
    meters.gauge(MeterNames.CLUSTER_CACHE_BYTES, cacheBytes, clusterId);
    meters.gauge(MeterNames.CLUSTER_FILES, files, clusterId);
    meters.gauge(MeterNames.CLUSTER_FILE_LIMIT, fileLimit, clusterId);
    meters.gauge(
        MeterNames.CLUSTER_CLOCK_SKEW,
        () -> value(findings().clockSkewMs(), Long::longValue) / 1000,
        clusterId);
    meters.gauge(
        MeterNames.CLUSTER_CERTIFICATE_EXPIRY,
        () -> value(findings().clusterCertificateExpiry(), Instant::getEpochSecond),
        clusterId);
    registerStorage(meters);
  }

  private void registerStorage(Meters meters) {
    for (State state : State.values()) {
      meters.gauge(
          MeterNames.CLUSTER_STORAGE_NODES, storage(s -> s.count(state)), clusterId, state.text());
    }
    meters.gauge(
        MeterNames.CLUSTER_UNDER_REPLICATED_LEDGERS,
        storage(s -> s.underReplicated().ledgers()),
        clusterId);
    meters.gauge(
        MeterNames.CLUSTER_UNDER_REPLICATED_BYTES,
        storage(s -> s.underReplicated().bytes()),
        clusterId);
    meters.gauge(
        MeterNames.CLUSTER_UNAVAILABLE_LEDGERS, storage(s -> s.unavailable().ledgers()), clusterId);
    meters.gauge(
        MeterNames.CLUSTER_CORRUPT_LEDGERS,
        whileConnected(status -> status.corruptLedgers().size()),
        clusterId);
    meters.gauge(MeterNames.CLUSTER_USABLE_BYTES, space(Capacity::freeBytes), clusterId);
    meters.gauge(MeterNames.CLUSTER_CAPACITY_BYTES, space(Capacity::totalBytes), clusterId);
  }

  private DoubleSupplier whileConnected(ToLongFunction<ClusterStatus> field) {
    return () -> value(latest.get().filter(status -> status.failovers().isPresent()), field);
  }

  private DoubleSupplier storage(ToLongFunction<StorageStatus> field) {
    return () -> value(connected().map(ClusterStatus.Connected::storage), field);
  }

  private DoubleSupplier space(ToLongFunction<Capacity> field) {
    return () -> value(latest.get().flatMap(ClusterStatus::space), field);
  }

  private NodeFindings findings() {
    return latest.get().map(ClusterStatus::findings).orElse(NodeFindings.NONE);
  }

  private Optional<ClusterStatus.Connected> connected() {
    return latest.get().flatMap(ClusterStatus::connected);
  }

  /** NaN if the source is absent. */
  public static <T> double value(Optional<T> source, ToLongFunction<T> field) {
    return source.isPresent() ? (double) field.applyAsLong(source.get()) : Double.NaN;
  }
}
