package io.minikafka.broker.api;

import java.util.function.Supplier;

/**
 * What the broker tells clients about itself.
 *
 * @param node read for each response, because the port may be known only once it is bound
 */
public record BrokerIdentity(String clusterId, String version, Supplier<Node> node) {
  /** A node id and its advertised address. */
  public record Node(int id, String host, int port) {}
}
