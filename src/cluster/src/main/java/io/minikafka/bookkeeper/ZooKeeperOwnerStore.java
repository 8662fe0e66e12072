package io.minikafka.bookkeeper;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.deployment.OwnerStore;
import java.io.IOException;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** The znode {@code deployment} of a cluster ID. Blocks; any thread. */
record ZooKeeperOwnerStore(ZooKeeper zk, String clusterId) implements OwnerStore {
  private String path() {
    return StorageOptions.shardPath(clusterId) + "/deployment";
  }

  @Override
  public String subject() {
    return "the cluster ID '%s'".formatted(clusterId);
  }

  @Override
  public Optional<Tagged> read() throws IOException {
    try {
      Stat stat = new Stat();
      byte[] content = zk.getData(path(), false, stat);
      return Optional.of(new Tagged(content, Integer.toString(stat.getVersion())));
    } catch (KeeperException.NoNodeException _) {
      return Optional.empty();
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public boolean write(byte[] content, @Nullable String etag) throws IOException {
    try {
      if (etag == null) {
        zk.create(path(), content, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      } else {
        zk.setData(path(), content, Integer.parseInt(etag));
      }
      return true;
    } catch (KeeperException.NodeExistsException | KeeperException.BadVersionException _) {
      return false;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }
}
