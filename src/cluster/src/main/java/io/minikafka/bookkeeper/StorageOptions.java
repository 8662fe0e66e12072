package io.minikafka.bookkeeper;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import java.util.List;
import java.util.Optional;

/**
 * How a broker uses the storage nodes.
 *
 * @param peers the ZooKeeper servers
 * @param ledgersPath BookKeeper's root in ZooKeeper
 * @param clusterId separates the clusters that share the storage nodes
 * @param replicas the copies of each entry; every one is fsynced before an append completes
 * @param sessionTimeoutMs after which a silent broker is replaced; the other timeouts follow it
 */
public record StorageOptions(
    List<Peer> peers,
    String ledgersPath,
    String clusterId,
    int replicas,
    int sessionTimeoutMs,
    Optional<PeerTls> tls) {

  /** Has a child for each cluster ID. */
  static final String CLUSTERS_PATH = "/minikafka";

  /** The znode of the cluster's only shard, and the tag of its ledgers. */
  String shardPath() {
    return shardPath(clusterId);
  }

  static String shardPath(String clusterId) {
    return CLUSTERS_PATH + "/" + clusterId + "/0";
  }

  /** The limit for a whole call, which may wait for an election and for several nodes in turn. */
  long callTimeoutMs() {
    return 10L * sessionTimeoutMs;
  }
}
