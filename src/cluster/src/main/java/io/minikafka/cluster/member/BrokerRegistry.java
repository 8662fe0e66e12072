package io.minikafka.cluster.member;

import io.minikafka.directory.StoredFormat;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.membership.node.ClockSample;
import io.minikafka.membership.node.NodeReport;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a cluster's brokers report about themselves. The election does not read it. Blocks; any
 * thread, but only one may publish.
 */
public interface BrokerRegistry {
  /** Call it every two seconds. Later reads see everything that happened before it. */
  void publish(BrokerStatus self, Map<Use, Instant> certificates) throws IOException;

  /**
   * Whether another broker has run beside this one with the same address. The other methods take
   * the two for one. Never blocks.
   */
  boolean hasSharedAddress();

  /** The running brokers, with the leader first. */
  List<BrokerStatus> brokers() throws IOException;

  default List<BrokerStatus> brokersExcept(String address) throws IOException {
    return brokers().stream().filter(broker -> !broker.address().equals(address)).toList();
  }

  /** By address. */
  Map<String, NodeReport> reports() throws IOException;

  /** This broker's latest comparison with the registry's clock. Never blocks. */
  Optional<ClockSample> clockSample();

  /** The admin address of the broker that has won the election, until it is known to be gone. */
  Optional<String> elected() throws IOException;

  /**
   * @param changed run when the route has changed since it was read; must not block
   */
  RouteStore route(Runnable changed);

  SharedSettingsStore settings();

  /**
   * The other clusters on the same storage and their brokers, by ID. Empty once a broker has taken
   * over this cluster.
   */
  default Map<String, List<BrokerStatus>> neighborsOfNewCluster() throws IOException {
    return Map.of();
  }

  /** Refuses a version of a format that a registered broker cannot read. */
  default void checkRaise(StoredFormat format, int version) throws IOException {
    for (BrokerStatus broker : brokers()) {
      if (!broker.profile().reads(format, version)) {
        throw new IOException(
            "this needs %s format %d, which the broker %s (version %s) cannot read; upgrade or stop that broker first"
                .formatted(format.text(), version, broker.address(), broker.profile().version()));
      }
    }
  }
}
