package io.minikafka.bookkeeper;

import io.minikafka.cluster.member.SharedSettingsStore;
import io.minikafka.membership.StoredSettings;
import java.io.IOException;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A cluster's {@link StoredSettings}, as Java properties in one znode. Blocks; any thread. */
final class ZooKeeperSettingsStore implements SharedSettingsStore {

  private final ZooKeeper zk;
  private final String path;

  ZooKeeperSettingsStore(ZooKeeper zk, String shardPath) {
    this.zk = zk;
    this.path = shardPath + "/settings";
  }

  @Override
  public Optional<StoredSettings> read() throws IOException {
    return read(new Stat());
  }

  private Optional<StoredSettings> read(Stat stat) throws IOException {

    try {
      return Optional.of(StoredSettings.decode(zk.getData(path, false, stat)));
    } catch (KeeperException.NoNodeException _) {
      return Optional.empty();
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public Optional<StoredSettings> update(Change change) throws IOException {
    Stat stat = new Stat();
    Optional<StoredSettings> stored = read(stat);
    StoredSettings next = change.apply(stored);
    try {
      if (stored.isEmpty()) {
        zk.create(path, next.encode(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      } else if (!next.equals(stored.get())) {
        zk.setData(path, next.encode(), stat.getVersion());
      }
      return stored;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }
}
