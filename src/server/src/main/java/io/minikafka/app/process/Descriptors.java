package io.minikafka.app.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.minikafka.app.settings.BrokerSettings;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Divides the file descriptors among the JVM, connections and sealed segments. Partitions get the
 * rest, one each.
 *
 * @param limit the system's limit for this process
 * @param maxConnections configured for the data port
 * @param connectionsPercent the largest share of the limit that those connections may use
 * @param maxHttpConnections configured for the HTTP port
 * @param sealedSegments held open at once
 */
public record Descriptors(
    long limit,
    int maxConnections,
    int connectionsPercent,
    int maxHttpConnections,
    int sealedSegments) {
  /** For the JVM: jars, event loops, pipes and short-lived connections. */
  static final int PROGRAM = 256;

  /** Connections of the HTTP port never take more than this part of all. */
  private static final int HTTP_PART = 16;

  /** Fewer would not do for a probe, a scraper and an operator. */
  private static final int LEAST_HTTP = 4;

  public static Descriptors of(BrokerSettings settings) {
    return new Descriptors(
        systemLimit(),
        settings.net().maxConnections(),
        settings.net().connectionDescriptorsPercent(),
        settings.http().maxConnections(),
        settings.storage().openSealedSegments());
  }

  /** Why the limit is too low; empty if it is not. */
  public static Optional<String> error(BrokerSettings settings) {
    return of(settings).error();
  }

  public Optional<String> error() {
    if (leavesSomeForPartitions(limit)) {
      return Optional.empty();
    }
    long least = PROGRAM + (long) sealedSegments;
    while (!leavesSomeForPartitions(least)) {
      least++;
    }
    return Optional.of(
        ("the process may have %d files open (ulimit -n), but the broker needs %d: %d for the JVM, "
                + "%d%% of the limit for connections (minikafka.net.connection-descriptors-percent), "
                + "1/16 for HTTP connections, %d for sealed segments "
                + "(minikafka.storage.open-sealed-segments), and one per partition; raise the limit, "
                + "for example to 65536 (ulimit -n, or LimitNOFILE= in systemd)")
            .formatted(limit, least, PROGRAM, connectionsPercent, sealedSegments));
  }

  private boolean leavesSomeForPartitions(long all) {
    return all > PROGRAM + (long) connections(all) + httpConnections(all) + sealedSegments;
  }

  /** Connections of the data port served at once. */
  public int connections() {
    return connections(limit);
  }

  private int connections(long all) {
    return (int) Math.clamp(all * connectionsPercent / 100, 1, maxConnections);
  }

  /** Connections of the HTTP port open at once. */
  public int httpConnections() {
    return httpConnections(limit);
  }

  private int httpConnections(long all) {
    return (int) Math.min(maxHttpConnections, Math.max(LEAST_HTTP, all / HTTP_PART));
  }

  /** The descriptors that logs cannot use. */
  public int notForLogs() {
    return PROGRAM + connections() + httpConnections();
  }

  private static long systemLimit() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? system.getMaxFileDescriptorCount()
        : Integer.MAX_VALUE;
  }
}
