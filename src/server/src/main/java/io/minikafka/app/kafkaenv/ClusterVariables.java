package io.minikafka.app.kafkaenv;

import io.minikafka.app.settings.ListenerSyntax;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects variables that describe one node of a Kafka cluster. Several such brokers would each
 * serve their own data to clients that take them for one cluster.
 */
final class ClusterVariables {
  private static final String ROLES = "process.roles";
  private static final String ZOOKEEPER = "zookeeper.connect";
  private static final String QUORUM_SERVERS = "controller.quorum.bootstrap.servers";
  private static final String OFFSETS_REPLICAS = "offsets.topic.replication.factor";

  /** The last is Bitnami's. */
  private static final List<String> QUORUMS =
      List.of("controller.quorum.voters", QUORUM_SERVERS, "initial.controllers");

  private static final List<String> REPLICA_COUNTS =
      List.of(
          OFFSETS_REPLICAS,
          "default.replication.factor",
          "min.insync.replicas",
          "transaction.state.log.replication.factor",
          "transaction.state.log.min.isr");

  private final KafkaVariables variables;

  ClusterVariables(KafkaVariables variables) {
    this.variables = variables;
  }

  /** Refuses variables that need other nodes, and warns if they leave that open. */
  void check() {
    if (lacksRole("broker")) {
      throw variables.refuse(
          ROLES, "has no broker role; minikafka needs no controller, so remove this node");
    }
    if (variables.explicit("minikafka.cluster.peers").isPresent()) {
      return;
    }
    for (String key : QUORUMS) {
      int nodes = ListenerSyntax.items(variables.peek(key).orElse("")).size();
      if (nodes > 1) {
        throw refuse(key, "names %d nodes".formatted(nodes));
      }
    }
    Optional<String> joining = joiningKey();
    Optional<String> replicating =
        REPLICA_COUNTS.stream().filter(key -> count(key) > 1).findFirst();
    // A single Kafka broker needs exactly this value, and works with the others left too high.
    if (joining.isPresent() && replicating.isPresent() && count(OFFSETS_REPLICAS) != 1) {
      throw refuse(replicating.get(), "needs %d brokers".formatted(count(replicating.get())));
    }
    List<String> hints = Stream.concat(joining.stream(), replicating.stream()).toList();
    if (!hints.isEmpty()) {
      variables.warn(
          ("This broker runs alone and joins no cluster, despite %s. If other brokers are started"
                  + " with it, each keeps its own topics and clients see only part of the records:"
                  + " run one broker, or see docs/operate/cluster.md")
              .formatted(String.join(" and ", hints.stream().map(variables::name).toList())));
    }
  }

  /** The key that makes a Kafka broker register with a service that may have other brokers. */
  private Optional<String> joiningKey() {
    if (variables.has(ZOOKEEPER)) {
      return Optional.of(ZOOKEEPER);
    }
    if (lacksRole("controller")) {
      return Optional.of(ROLES);
    }
    return variables
        .peek(QUORUM_SERVERS)
        .filter(server -> !server.matches("(localhost|127\\.0\\.0\\.1):\\d+"))
        .map(_ -> QUORUM_SERVERS);
  }

  private boolean lacksRole(String role) {
    return variables.peek(ROLES).filter(roles -> !roles.contains(role)).isPresent();
  }

  /** 0 if the key is absent or not a number. */
  private int count(String key) {
    return variables
        .peek(key)
        .filter(text -> text.matches("[0-9]{1,9}"))
        .map(Integer::parseInt)
        .orElse(0);
  }

  private IllegalArgumentException refuse(String key, String why) {
    return variables.refuse(
        key,
        why
            + ", but minikafka brokers do not join a Kafka cluster; run one broker without this"
            + " variable, or see docs/operate/cluster.md");
  }
}
