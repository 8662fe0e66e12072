package io.minikafka.membership;

import static java.util.stream.Collectors.joining;

import io.minikafka.Counted;
import io.minikafka.membership.StorageNodeStatus.State;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.List;

/**
 * The progress of removing a storage node, and the rules for when that is allowed.
 *
 * @param removed whether the node has left the cluster
 */
public record Decommission(StorageNodeStatus node, boolean removed) {
  /** Brokers let data fill 85% of a volume. */
  private static final int KEEP_FREE_PERCENT = 15;

  /**
   * Finds the node, and checks that the cluster can do without it.
   *
   * @param mayRun whether it may still be running, as in a dry run
   */
  public static Result<StorageNodeStatus> check(
      ClusterStatus cluster, String address, boolean mayRun) {
    return switch (cluster.view()) {
      case ClusterStatus.SingleNode() ->
          refused("this broker is a single node and has no storage nodes");
      case ClusterStatus.OnBucket _, ClusterStatus.BucketUnreachable _ ->
          refused("this cluster is on a bucket and has no storage nodes");
      case ClusterStatus.Unreachable(String reason) ->
          refused("the storage nodes cannot be checked: %s", reason);
      case ClusterStatus.Connected(StorageStatus storage, _) ->
          find(storage, address).flatMap(node -> check(storage, cluster.replicas(), node, mayRun));
    };
  }

  private static Result<StorageNodeStatus> find(StorageStatus storage, String address) {
    for (StorageNodeStatus node : storage.nodes()) {
      if (node.address().equalsIgnoreCase(address)) {
        return Result.done(node);
      }
    }
    return refused(
        "%s is not a storage node of this cluster, which has %s",
        address, storage.nodes().stream().map(StorageNodeStatus::address).collect(joining(", ")));
  }

  private static Result<StorageNodeStatus> check(
      StorageStatus storage, int replicas, StorageNodeStatus node, boolean mayRun) {
    if (node.zooKeeper()) {
      return refused(
          "%s runs ZooKeeper, and the first three nodes cannot be removed; to replace its machine, start an empty node at the same address",
          node.address());
    }
    List<StorageNodeStatus> remaining =
        storage.nodes().stream()
            .filter(one -> !one.equals(node) && one.state() == State.UP)
            .toList();
    int copies = Math.max(replicas, storage.mostCopies());
    if (remaining.size() <= copies) {
      return refused(
          "only %s would remain, and %d copies need %d; add or repair a node first",
          Counted.of(remaining.size(), "writable storage node"), copies, copies + 1);
    }
    if (node.state() != State.MISSING && !mayRun) {
      return refused(
          "%s is still running; stop it, and keep its disk until it has been removed",
          node.address());
    }
    if (storage.unavailable().ledgers() > 0) {
      return refused(
          "no complete copy of %s is available; start the missing nodes with their disks first",
          Counted.of(storage.unavailable().ledgers(), "ledger"));
    }
    long spareBytes =
        remaining.stream()
            .flatMap(one -> one.volume().stream())
            .mapToLong(v -> Math.max(0, v.freeBytes() - v.totalBytes() / 100 * KEEP_FREE_PERCENT))
            .sum();
    if (node.underReplicated().bytes() > spareBytes) {
      return refused(
          "%s holds %,d bytes, but the other nodes have space for %,d; add a node or delete data first",
          node.address(), node.underReplicated().bytes(), spareBytes);
    }
    return Result.done(node);
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static Result<StorageNodeStatus> refused(String format, Object... arguments) {
    return Result.refused(BrokerError.NOT_POSSIBLE, format.formatted(arguments));
  }
}
