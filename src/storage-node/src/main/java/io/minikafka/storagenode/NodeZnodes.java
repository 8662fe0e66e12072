package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.Peer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** The znodes in which one storage node describes itself. Calls block. */
record NodeZnodes(ZooKeeper zk, String bookieId) {
  private static final String COUNTERS_PATH = "/minikafka-counters";

  /** The node's {@link WriteCounter}; 0 if it has never raised it. */
  long counter() throws KeeperException, InterruptedException {
    try {
      return Long.parseLong(
          new String(zk.getData(COUNTERS_PATH + "/" + bookieId, false, null), UTF_8));
    } catch (KeeperException.NoNodeException _) {
      return 0;
    }
  }

  void setCounter(long value) throws KeeperException, InterruptedException {
    put(zk, COUNTERS_PATH, bookieId, Long.toString(value));
  }

  /**
   * Tells brokers not to count this node's copies. BookKeeper registers a refilling bookie like any
   * other, so call this before the bookie starts.
   *
   * @param obstacle a phrase for {@code cluster status} that follows the node's address, or empty
   */
  void markRefilling(String obstacle) throws KeeperException, InterruptedException {
    put(zk, Peer.REFILLING_PATH, bookieId, obstacle);
  }

  void clearRefilling() throws KeeperException, InterruptedException {
    try {
      zk.delete(Peer.REFILLING_PATH + "/" + bookieId, -1);
    } catch (KeeperException.NoNodeException _) {
      // The node was complete.
    }
  }

  /** Sets a znode, and creates it and its parent if necessary. */
  static void put(ZooKeeper zk, String parent, String name, String text)
      throws KeeperException, InterruptedException {
    String path = parent + "/" + name;
    try {
      zk.setData(path, text.getBytes(UTF_8), -1);
    } catch (KeeperException.NoNodeException _) {
      create(zk, parent, "");
      create(zk, path, text);
    }
  }

  private static void create(ZooKeeper zk, String path, String text)
      throws KeeperException, InterruptedException {
    try {
      zk.create(path, text.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    } catch (KeeperException.NodeExistsException _) {
      // Another node was faster, or a retry met its own first attempt.
    }
  }
}
