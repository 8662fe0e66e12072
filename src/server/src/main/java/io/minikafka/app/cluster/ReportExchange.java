package io.minikafka.app.cluster;

import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.ClusterClock;
import io.minikafka.membership.NodeFindings;
import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.membership.node.NodeReport;
import io.minikafka.monitoring.MeterReadings;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Publishes this broker's report, reads those of all nodes and sets the clock. Any thread. */
final class ReportExchange {
  private final Supplier<BrokerStatus> self;
  private final ClusterClock clock;
  private final MeterReadings meters;
  private volatile Map<String, Long> clockOffsetsMs = Map.of();
  private volatile Map<String, Map<Use, Instant>> certificates = Map.of();

  ReportExchange(Supplier<BrokerStatus> self, ClusterClock clock, MeterReadings meters) {
    this.self = self;
    this.clock = clock;
    this.meters = meters;
  }

  boolean isLeader() {
    return self.get().role() == BrokerStatus.Role.LEADER;
  }

  /** Blocks. Returns whether the clocks could be compared. */
  synchronized boolean run(ClusterStorage client) throws IOException {
    client.brokers().publish(self.get(), ownCertificates(client));
    Map<String, NodeReport> brokers = named("broker ", client.brokers().reports());
    Map<String, NodeReport> storageNodes =
        client.nodes().isEmpty()
            ? Map.of()
            : named("storage node ", client.nodes().get().nodes().reports());
    Map<String, Map<Use, Instant>> found = new TreeMap<>();
    brokers.forEach((name, report) -> found.put(name, report.certificates()));
    storageNodes.forEach((name, report) -> found.put(name, report.certificates()));
    certificates = found;
    var offsets =
        client
            .brokers()
            .clockSample()
            .flatMap(own ->
                client.nodes().isEmpty()
                    ? Optional.of(clock.followServer(own, brokers))
                    : clock.update(own, storageNodes, brokers));
    offsets.ifPresent(measured -> clockOffsetsMs = measured);
    return offsets.isPresent();
  }

  /** Also while ZooKeeper is unreachable: an expired certificate may be why. Never blocks. */
  NodeFindings findings() {
    return new NodeFindings(clock.instant(), clockOffsetsMs, certificates);
  }

  private Map<Use, Instant> ownCertificates(ClusterStorage client) {
    Map<Use, Instant> own = new EnumMap<>(Use.class);
    if (client.nodes().isPresent()) {
      own.putAll(client.nodes().get().certificates());
    }
    meters.certificateExpiry().ifPresent(at -> own.put(Use.LISTENER, at));
    meters.clientCaExpiry().ifPresent(at -> own.put(Use.CLIENT_CA, at));
    return own;
  }

  private static Map<String, NodeReport> named(String kind, Map<String, NodeReport> byAddress) {
    Map<String, NodeReport> named = new TreeMap<>();
    byAddress.forEach((address, report) -> named.put(kind + address, report));
    return named;
  }
}
