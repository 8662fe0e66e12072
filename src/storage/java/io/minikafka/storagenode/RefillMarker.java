package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.Peer;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * The znode that tells brokers not to count this node's copies yet. BookKeeper registers a
 * refilling bookie like any other, so the marker must be set before the bookie starts.
 */
record RefillMarker(ZooKeeper zk, String bookieId) {
  private static final long RETRY_MS = 1_000;

  void set() throws KeeperException, InterruptedException {
    for (String path : List.of(Peer.REFILLING_PATH, path())) {
      try {
        zk.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      } catch (KeeperException.NodeExistsException _) {
        // Left by an earlier refill.
      }
    }
  }

  /** Waits while ZooKeeper is unavailable. */
  void clear() throws InterruptedException {
    while (true) {
      try {
        zk.delete(path(), -1);
        return;
      } catch (KeeperException.NoNodeException _) {
        return;
      } catch (KeeperException _) {
        Thread.sleep(RETRY_MS);
      }
    }
  }

  private String path() {
    return Peer.REFILLING_PATH + "/" + bookieId;
  }
}
