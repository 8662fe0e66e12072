package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.ReportZnodes;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.cluster.member.OwnRegistration;
import io.minikafka.cluster.member.Registrations;
import io.minikafka.cluster.member.RouteStore;
import io.minikafka.cluster.member.SharedSettingsStore;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.membership.node.ClockSample;
import io.minikafka.membership.node.NodeReport;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * The registry on ZooKeeper. Each broker keeps an ephemeral znode below {@code brokers}, and each
 * new leader raises the version of {@code failovers}. Blocks; any thread, but only one may publish.
 */
public final class ZooKeeperRegistry implements BrokerRegistry {
  private final ZooKeeper zk;
  private final Znodes znodes;
  private final String shardPath;
  private final ReportZnodes reports;
  private final OwnRegistration own = new OwnRegistration();
  private final byte[] token = UUID.randomUUID().toString().getBytes(UTF_8);

  ZooKeeperRegistry(ZooKeeper zk, String shardPath) {
    this.zk = zk;
    this.znodes = new Znodes(zk);
    this.shardPath = shardPath;
    this.reports = new ReportZnodes(zk, shardPath + "/brokers");
  }

  @Override
  public void publish(BrokerStatus self, Map<Use, Instant> certificates) throws IOException {
    try {
      String name = URLEncoder.encode(self.address(), UTF_8);
      reports.read(name).ifPresent(entry -> own.onRead(entry.fields()));
      reports.write(name, self.reason(), certificates, own.fields(self));
      own.onStored();
      if (self.role() == Role.LEADER) {
        countTakeover();
      }
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public boolean hasSharedAddress() {
    return own.wasReplaced();
  }

  /** ZooKeeper's clock at the last {@link #publish}. Never blocks. */
  public Optional<Long> publishedMs() {
    return reports.writtenMs();
  }

  @Override
  public Optional<ClockSample> clockSample() {
    return reports.sample();
  }

  @Override
  public Map<String, NodeReport> reports() throws IOException {
    Map<String, NodeReport> found = new HashMap<>();
    entries().forEach((address, entry) -> found.put(address, entry.report()));
    return found;
  }

  private Map<String, NodeReport.Entry> entries() throws IOException {
    try {
      Map<String, NodeReport.Entry> found = new HashMap<>();
      reports.read().forEach((name, entry) -> found.put(URLDecoder.decode(name, UTF_8), entry));
      return found;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private void countTakeover() throws KeeperException, InterruptedException {
    String path = shardPath + "/failovers";
    Stat stat = new Stat();
    try {
      if (!Arrays.equals(token, zk.getData(path, false, stat))) {
        zk.setData(path, token, stat.getVersion());
      }
    } catch (KeeperException.NoNodeException _) {
      znodes.create(path, token, CreateMode.PERSISTENT);
    }
  }

  /** Changes of the leader since the cluster was created. */
  public long failovers() throws IOException {
    try {
      Stat stat = zk.exists(shardPath + "/failovers", false);
      return stat == null ? 0 : stat.getVersion();
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public RouteStore route(Runnable changed) {
    return new ZooKeeperRouteStore(zk, shardPath, changed);
  }

  @Override
  public SharedSettingsStore settings() {
    return new ZooKeeperSettingsStore(zk, shardPath);
  }

  @Override
  public Optional<String> elected() throws IOException {
    try {
      return znodes.text(shardPath + "/leader");
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private boolean hasRoot(String shard) throws IOException {
    try {
      return zk.exists(shard + "/root", false) != null;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public Map<String, List<BrokerStatus>> neighborsOfNewCluster() throws IOException {
    if (hasRoot(shardPath)) {
      return new TreeMap<>();
    }
    try {
      Map<String, List<BrokerStatus>> clusters = new TreeMap<>();
      for (String id : znodes.children(StorageOptions.CLUSTERS_PATH)) {
        String shard = StorageOptions.shardPath(id);
        if (!shard.equals(shardPath) && hasRoot(shard)) {
          clusters.put(id, new ZooKeeperRegistry(zk, shard).brokers());
        }
      }
      return clusters;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public List<BrokerStatus> brokers() throws IOException {
    Optional<String> elected = elected();
    return Registrations.brokers(entries(), elected, publishedMs());
  }
}
