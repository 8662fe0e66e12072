package io.minikafka.broker;

import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.partition.FlushPolicy;
import java.time.Instant;
import java.util.List;

/**
 * What is known of a broker once it has started, and stays so.
 *
 * @param javaVersion name and version of the virtual machine
 * @param startedAt the process, wall clock
 * @param startNanos from the start of the process until it accepted clients
 * @param flushPolicy of topics that say nothing themselves
 * @param changed settings that are not as they are by default, by name
 */
public record BrokerFacts(
    BrokerIdentity identity,
    String javaVersion,
    Instant startedAt,
    long startNanos,
    Recovery recovery,
    FlushPolicy flushPolicy,
    List<ChangedSetting> changed) {
  public BrokerFacts {
    changed = List.copyOf(changed);
  }

  /**
   * The result of recovery.
   *
   * @param scannedBytes bytes read and verified; 0 after a clean shutdown
   * @param cutBytes bytes of torn writes that were truncated
   * @param offline the number of partitions that reject appends
   */
  public record Recovery(
      int topics,
      int partitions,
      long scannedBytes,
      long cutBytes,
      int damagedRanges,
      int offline,
      long nanos) {}

  /** Where the value of a setting comes from. */
  public enum Source {
    COMMAND_LINE,
    ENVIRONMENT,
    FILE
  }

  /**
   * @param file name of the configuration file; empty if it comes from elsewhere
   */
  public record ChangedSetting(
      String key, String value, String byDefault, Source source, String file) {}
}
