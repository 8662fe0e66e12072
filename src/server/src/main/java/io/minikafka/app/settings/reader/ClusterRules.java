package io.minikafka.app.settings.reader;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ChangedSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.ClusterSettings;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.broker.BrokerFacts.ChangedSetting;
import io.minikafka.bucket.BucketLocation;
import io.smallrye.config.SmallRyeConfig;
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
  static List<String> violations(BrokerSettings settings, SmallRyeConfig config) {
    ClusterSettings cluster = settings.cluster();
    List<String> found = new ArrayList<>();
    if (ClusterMode.isOnBucket(settings)) {
      checkBucket(settings, config, found);
    } else {
      checkStorageNodes(settings, config, found);
    }
    if (!settings.clusterId().matches(NAME)) {
      found.add(
          "minikafka.cluster-id is \"%s\", must be letters, digits, '.', '_' and '-' in a cluster"
              .formatted(settings.clusterId()));
    }

    cluster
        .adminAddress()
        .filter(address -> !address.matches("[\\w.:\\[\\]-]+:[0-9]{1,5}"))
        .map("minikafka.cluster.admin-address is \"%s\", must be HOST:PORT"::formatted)
        .ifPresent(found::add);

    if (settings.bucket().requireOwnership()) {
      found.add("minikafka.bucket.require-ownership is not supported in a cluster");
    }

    return found;
  }

  private static void checkBucket(
      BrokerSettings settings, SmallRyeConfig config, List<String> found) {
    String setting = ClusterMode.PEERS;
    try {
      BucketLocation location = BucketLocation.parse(settings.cluster().peers().orElseThrow());
      setting = ClusterMode.BUCKET_URL;
      if (!location.equals(BucketLocation.parse(settings.bucket().url().orElse("")))) {
        found.add(
            "%s must be omitted or %s, because a cluster on a bucket keeps all its data under one prefix"
                .formatted(setting, location));
      }
    } catch (IllegalArgumentException e) {
      found.add(setting + " is invalid: " + e.getMessage());
    }
    changed(config, "replicas|ledgers-path|connect-timeout-ms|tls-.*")
        .forEach(name -> found.add(name + " is only for a cluster with storage nodes; remove it"));
  }

  private static void checkStorageNodes(
      BrokerSettings settings, SmallRyeConfig config, List<String> found) {
    ClusterSettings cluster = settings.cluster();
    try {
      Peer.parseAll(cluster.peers().orElseThrow());
    } catch (IllegalArgumentException e) {
      found.add("minikafka.cluster.peers " + e.getMessage());
    }
    if (!cluster.ledgersPath().matches("(/" + NAME + ")+")) {
      found.add(
          "minikafka.cluster.ledgers-path is \"%s\", must be a path such as /ledgers"
              .formatted(cluster.ledgersPath()));
    }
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
    if (settings.bucket().restore()) {
      found.add(
          "minikafka.bucket.restore is not supported in a cluster with storage nodes; use 'backup restore --bucket URL --cluster PEERS'");
    }
    changed(config, "write-interval-ms")
        .forEach(name -> found.add(name + " is only for a cluster on a bucket; remove it"));
  }

  private static Stream<String> changed(SmallRyeConfig config, String names) {
    return ChangedSettings.of(config).stream()
        .map(ChangedSetting::key)
        .filter(key -> key.matches("minikafka\\.cluster\\.(" + names + ")"));
  }
}
