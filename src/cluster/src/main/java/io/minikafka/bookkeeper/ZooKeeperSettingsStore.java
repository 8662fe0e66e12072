package io.minikafka.bookkeeper;

import io.minikafka.cluster.member.SharedSettingsStore;
import io.minikafka.membership.SharedSettings;
import java.io.IOException;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A cluster's {@link SharedSettings}, as Java properties in one znode. Blocks; any thread. */
final class ZooKeeperSettingsStore implements SharedSettingsStore {

  private final ZooKeeper zk;
  private final String path;

  ZooKeeperSettingsStore(ZooKeeper zk, String shardPath) {
    this.zk = zk;
    this.path = shardPath + "/settings";
  }

  @Override
  public Optional<SharedSettings> read() throws IOException {
    return read(new Stat());
  }

  private Optional<SharedSettings> read(Stat stat) throws IOException {

    try {
      return Optional.of(SharedSettings.decode(zk.getData(path, false, stat)));
    } catch (KeeperException.NoNodeException _) {
      return Optional.empty();
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public Optional<SharedSettings> adopt(SharedSettings own) throws IOException {
    Stat stat = new Stat();
    Optional<SharedSettings> stored = read(stat);
    SharedSettings next = own.adoptedOver(stored);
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
