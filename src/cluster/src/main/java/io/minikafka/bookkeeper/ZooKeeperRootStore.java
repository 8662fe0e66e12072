package io.minikafka.bookkeeper;

import io.minikafka.cluster.ledger.RootStore;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** The root record as a znode, whose version is the record's. */
record ZooKeeperRootStore(ZooKeeper zk, String path, long timeoutMs) implements RootStore {
  @Override
  public Optional<Versioned> read() throws IOException {
    try {
      // Without a sync, a lagging follower would answer from its own copy.
      CompletableFuture<Code> synced = new CompletableFuture<>();
      zk.sync(path, (code, _, _) -> synced.complete(Code.get(code)), null);
      Code code = Calls.await(synced, timeoutMs);
      if (code != Code.OK) {
        throw KeeperException.create(code, path);
      }
      Stat stat = new Stat();
      byte[] value = zk.getData(path, false, stat);
      return Optional.of(new Versioned(value, stat.getVersion()));
    } catch (KeeperException.NoNodeException e) {
      return Optional.empty();
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public boolean compareAndSet(long expectedVersion, byte[] value) throws IOException {
    try {
      if (expectedVersion == ABSENT) {
        zk.create(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      } else {
        zk.setData(path, value, Math.toIntExact(expectedVersion));
      }
      return true;
    } catch (KeeperException.NodeExistsException
        | KeeperException.BadVersionException
        | KeeperException.NoNodeException e) {
      return false;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }
}
