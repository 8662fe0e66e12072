package io.minikafka.broker;

import io.minikafka.coordinator.Status;
import io.minikafka.directory.HeldDeletions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * A broker at one moment.
 *
 * @param uptime of the process
 * @param groups whether they are served
 * @param certificateExpiry empty without TLS
 */
public record BrokerDescription(
    BrokerFacts facts,
    Duration uptime,
    DiskUse disk,
    Counts counts,
    Status groups,
    List<BrokerHistory.Sample> history,
    Optional<Instant> certificateExpiry,
    Optional<HeldDeletions> retentionHold) {

  /** With the names of only those topics that the caller may see. */
  public BrokerDescription naming(Predicate<String> visible) {
    return new BrokerDescription(
        facts,
        uptime,
        disk,
        counts,
        groups,
        history,
        certificateExpiry,
        retentionHold.map(held -> held.naming(visible)));
  }

  /**
   * How much there is.
   *
   * @param offline partitions that take no appends
   * @param groups empty while they are not served, or do not answer
   * @param connections to the data port
   */
  public record Counts(
      int topics,
      int partitions,
      int offline,
      OptionalInt groups,
      int connections,
      int connectionLimit,
      HttpUse http) {}
}
