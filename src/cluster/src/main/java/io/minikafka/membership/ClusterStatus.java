package io.minikafka.membership;

import io.minikafka.Counted;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.StorageNodeStatus.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A cluster at one moment, as one broker sees it.
 *
 * @param replicas the copies of new data; 1 for a single node
 * @param brokers the leader first
 * @param space what producers can still write, and the size of the volumes per copy
 * @param snapshotTimeMs 0 if no snapshot is known
 * @param corruptLedgers the ledgers with a bad copy that is not repaired, and what is wrong
 */
public record ClusterStatus(
    String clusterId,
    int replicas,
    List<BrokerStatus> brokers,
    View view,
    Optional<Capacity> space,
    long snapshotTimeMs,
    SortedMap<Long, String> corruptLedgers,
    NodeFindings findings) {

  /** Without a known bad copy, wrong clock or expiring certificate. */
  public ClusterStatus(
      String clusterId,
      int replicas,
      List<BrokerStatus> brokers,
      View view,
      Optional<Capacity> space,
      long snapshotTimeMs) {
    this(
        clusterId,
        replicas,
        brokers,
        view,
        space,
        snapshotTimeMs,
        Collections.emptySortedMap(),
        NodeFindings.NONE);
  }

  /** A standby that lags more would delay a failover noticeably. */
  private static final long MAX_LAG_MS = 10_000;

  /** What the broker could learn from ZooKeeper or the bucket. */
  public sealed interface View {}

  /** The broker is not in cluster mode. */
  public record SingleNode() implements View {}

  /** ZooKeeper did not respond. */
  public record Unreachable(String reason) implements View {}

  /**
   * ZooKeeper responded.
   *
   * @param failovers changes of the leader since the cluster was created
   */
  public record Connected(StorageStatus storage, long failovers) implements View {}

  /** The cluster is on a bucket, which responded. */
  public record OnBucket(String location, long failovers) implements View {}

  /** The cluster is on a bucket, which this broker cannot use. */
  public record BucketUnreachable(String location, String reason) implements View {}

  /** Present for a cluster that has a bucket in place of storage nodes. */
  public Optional<String> bucket() {
    return switch (view) {
      case OnBucket(String location, _) -> Optional.of(location);
      case BucketUnreachable(String location, _) -> Optional.of(location);
      default -> Optional.empty();
    };
  }

  /** Present if ZooKeeper or the bucket responded. */
  public Optional<Long> failovers() {
    return view instanceof OnBucket(_, long count)
        ? Optional.of(count)
        : connected().map(Connected::failovers);
  }

  public Optional<Connected> connected() {
    return view instanceof Connected connected ? Optional.of(connected) : Optional.empty();
  }

  public boolean hasLeader() {
    return brokers.stream().anyMatch(broker -> broker.role() == Role.LEADER);
  }

  /** The leader, if something is wrong with it. */
  public Optional<BrokerStatus> impairedLeader() {
    return brokers.stream()
        .filter(broker -> broker.role() == Role.LEADER && !broker.reason().isEmpty())
        .findFirst();
  }

  /** Whether enough storage nodes respond to this broker for it to write as the leader. */
  public boolean reachesEnoughNodes() {
    return view instanceof Connected(StorageStatus storage, _)
        && storage.nodes().size() - storage.count(State.MISSING) >= replicas;
  }

  /** The brokers that could take over without delay. */
  public long readyStandbys() {
    return brokers.stream()
        .filter(broker -> broker.role() == Role.STANDBY && broker.lagMs() <= MAX_LAG_MS)
        .count();
  }

  /** Empty if clients are served, and still would be after the loss of any one node. */
  public List<String> problems() {
    List<String> ofView =
        switch (view) {
          case SingleNode() -> List.of();
          case Unreachable(String reason) ->
              List.of("the storage nodes cannot be checked: " + reason);
          case Connected(StorageStatus storage, _) -> problems(storage);
          case BucketUnreachable(_, String reason) ->
              List.of("the bucket cannot be used: " + reason);
          case OnBucket _ -> problemsOnBucket();
        };
    return Stream.concat(ofView.stream(), findings.problems().stream()).toList();
  }

  /** What needs attention, but must not delay the restart of a node. */
  public List<String> warnings() {
    return Stream.concat(findings.warnings().stream(), sharedNodeId().stream()).toList();
  }

  /** librdkafka keeps the address of its transaction coordinator until the node ID changes. */
  private Optional<String> sharedNodeId() {
    for (BrokerStatus one : brokers) {
      for (BrokerStatus other : brokers) {
        OptionalInt id = one.profile().nodeId();
        if (id.isPresent()
            && id.equals(other.profile().nodeId())
            && !one.sharesAddressWith(other)) {
          return Optional.of(
              "brokers %s and %s advertise different addresses with node ID %d, so some clients would not follow a failover; give each its own minikafka.node-id, or let both advertise one host and port"
                  .formatted(one.address(), other.address(), id.getAsInt()));
        }
      }
    }
    return Optional.empty();
  }

  private List<String> brokerProblems() {
    List<String> problems = new ArrayList<>();
    if (!hasLeader()) {
      problems.add("no broker is serving");
    }
    if (readyStandbys() == 0) {
      problems.add("no standby is ready to take over");
    }
    if (!problems.isEmpty()) {
      for (BrokerStatus broker : brokers) {
        if (broker.role() != Role.LEADER && !broker.reason().isEmpty()) {
          problems.add("broker %s is not ready: %s".formatted(broker.address(), broker.reason()));
        }
      }
    } else {
      brokers.stream()
          .filter(broker -> broker.role() == Role.STANDBY && !broker.reason().isEmpty())
          .forEach(one -> problems.add("standby %s: %s".formatted(one.address(), one.reason())));
    }
    impairedLeader()
        .ifPresent(leader ->
            problems.addFirst("leader %s: %s".formatted(leader.address(), leader.reason())));
    return problems;
  }

  private List<String> problemsOnBucket() {
    List<String> problems = brokerProblems();
    if (!corruptLedgers.isEmpty()) {
      var first = corruptLedgers.firstEntry();
      problems.add(
          "%s with a missing or corrupt object, not repaired yet (ledger %d: %s); keep the leader running"
              .formatted(
                  Counted.of(corruptLedgers.size(), "ledger"), first.getKey(), first.getValue()));
    }
    return problems;
  }

  private List<String> problems(StorageStatus storage) {
    List<String> problems = brokerProblems();
    for (StorageNodeStatus node : storage.nodes()) {
      if (node.state() != State.UP) {
        problems.add("storage node %s is %s".formatted(node.address(), node.state().text()));
      }
    }
    if (storage.underReplicated().ledgers() > 0) {
      problems.add(
          "too few copies of %s; do not stop another storage node"
              .formatted(Counted.of(storage.underReplicated().ledgers(), "ledger")));
    }
    if (storage.unavailable().ledgers() > 0) {
      problems.add(
          "no complete copy of %s is available; start the missing nodes with their disks"
              .formatted(Counted.of(storage.unavailable().ledgers(), "ledger")));
    }
    problems.addAll(storage.notices());
    if (!corruptLedgers.isEmpty()) {
      var first = corruptLedgers.firstEntry();
      problems.add(
          "%s with a bad copy, not repaired yet (ledger %d: %s); do not replace a storage node's disk"
              .formatted(
                  Counted.of(corruptLedgers.size(), "ledger"), first.getKey(), first.getValue()));
    }
    if (space.filter(left -> left.freeBytes() < left.totalBytes() / 100).isPresent()) {
      problems.add(
          "storage is full or nearly so: more data would not fit on the other nodes if one were lost; delete data or add a storage node");
    }
    return problems;
  }
}
