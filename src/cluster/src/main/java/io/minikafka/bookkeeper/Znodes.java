package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper requests for which it is not an error that a znode is absent or already exists. */
record Znodes(ZooKeeper zk) {
  Optional<String> text(String path) throws KeeperException, InterruptedException {
    try {
      return Optional.of(new String(zk.getData(path, false, null), UTF_8));
    } catch (KeeperException.NoNodeException _) {
      return Optional.empty();
    }
  }

  List<String> children(String path) throws KeeperException, InterruptedException {
    try {
      return zk.getChildren(path, false);
    } catch (KeeperException.NoNodeException _) {
      return List.of();
    }
  }

  void create(String path, byte[] data, CreateMode mode)
      throws KeeperException, InterruptedException {
    try {
      zk.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    } catch (KeeperException.NodeExistsException _) {
      // Another broker was faster, or a retry met its own first attempt.
    }
  }

  void delete(String path) throws KeeperException, InterruptedException {
    try {
      zk.delete(path, -1);
    } catch (KeeperException.NoNodeException _) {
      // Already deleted.
    }
  }
}
