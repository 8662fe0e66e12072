package io.minikafka.app.settings;

import io.minikafka.bookkeeper.peer.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the text settings of cluster mode. */
final class ClusterRules {
  /** A znode name that needs no escaping. */
  private static final String NAME = "[A-Za-z0-9_-][A-Za-z0-9._-]*";

  private ClusterRules() {}

  /** One line for each wrong setting. Call it only in cluster mode. */
  static List<String> violations(BrokerSettings settings) {
    ClusterSettings cluster = settings.cluster();
    List<String> found = new ArrayList<>();
    try {
      Peer.parseAll(cluster.peers().orElseThrow());
    } catch (IllegalArgumentException e) {
      found.add("minikafka.cluster.peers " + e.getMessage());
    }
    if (!settings.clusterId().matches(NAME)) {
      found.add(
          "minikafka.cluster-id is \"%s\", must be letters, digits, '.', '_' and '-' in a cluster"
              .formatted(settings.clusterId()));
    }
    if (!cluster.ledgersPath().matches("(/" + NAME + ")+")) {
      found.add(
          "minikafka.cluster.ledgers-path is \"%s\", must be a path such as /ledgers"
              .formatted(cluster.ledgersPath()));
    }
    cluster
        .adminAddress()
        .filter(address -> !address.matches("[\\w.:\\[\\]-]+:[0-9]{1,5}"))
        .map("minikafka.cluster.admin-address is \"%s\", must be HOST:PORT"::formatted)
        .ifPresent(found::add);
    long tlsFiles =
        Stream.of(
                cluster.tlsCertFile(),
                cluster.tlsKeyFile().or(cluster::tlsPasswordFile),
                cluster.tlsCaFile())
            .filter(Optional::isPresent)
            .count();
    if (tlsFiles == 1 || tlsFiles == 2) {
      found.add(
          "minikafka.cluster.tls-cert-file, tls-key-file (for a store, tls-password-file) and tls-ca-file must be set together");
    }
    if (settings.bucket().requireOwnership()) {
      found.add("minikafka.bucket.require-ownership is not supported in a cluster");
    }
    if (settings.bucket().restore()) {
      found.add(
          "minikafka.bucket.restore is not supported in a cluster; use 'backup restore --bucket URL --cluster PEERS'");
    }
    return found;
  }
}
