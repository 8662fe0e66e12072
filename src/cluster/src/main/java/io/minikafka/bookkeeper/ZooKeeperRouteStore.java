package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.cluster.member.RouteStore;
import java.io.IOException;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/** The ephemeral znode in which a serving leader tells its standbys how to reach it. Blocks. */
final class ZooKeeperRouteStore implements RouteStore {
  private final ZooKeeper zk;
  private final Znodes znodes;
  private final String path;
  private final Watcher watcher;

  ZooKeeperRouteStore(ZooKeeper zk, String shardPath, Runnable changed) {
    this.zk = zk;
    this.znodes = new Znodes(zk);
    this.path = shardPath + "/route";
    this.watcher = _ -> changed.run();
  }

  /** Also watches for the next change. */
  @Override
  public Optional<String> read() throws IOException {
    try {
      return zk.exists(path, watcher) == null ? Optional.empty() : znodes.text(path);
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** Replaces the znode, so that it belongs to this session. */
  @Override
  public void write(String route) throws IOException {
    delete();
    try {
      znodes.create(path, route.getBytes(UTF_8), CreateMode.EPHEMERAL);
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public void delete() throws IOException {
    try {
      znodes.delete(path);
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }
}
