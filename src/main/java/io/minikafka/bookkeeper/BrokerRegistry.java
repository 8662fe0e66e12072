package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import java.io.IOException;
import java.io.StringReader;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * What a cluster's brokers report about themselves, for operators only: the election does not read
 * it. Each broker keeps an ephemeral znode below {@code brokers}, and each new leader raises the
 * version of {@code failovers}. Blocks; one thread.
 */
public final class BrokerRegistry {
  private final ZooKeeper zk;
  private final Znodes znodes;
  private final String shardPath;
  private final byte[] token = UUID.randomUUID().toString().getBytes(UTF_8);

  BrokerRegistry(ZooKeeper zk, String shardPath) {
    this.zk = zk;
    this.znodes = new Znodes(zk);
    this.shardPath = shardPath;
  }

  /** This is a write, so later reads see everything that happened before it. */
  public void publish(BrokerStatus self) throws IOException {
    String path = shardPath + "/brokers/" + URLEncoder.encode(self.address(), UTF_8);
    byte[] data = "role=%s\nlag-ms=%s\n".formatted(self.role(), self.lagMs()).getBytes(UTF_8);
    try {
      Stat known = zk.exists(path, false);
      if (known != null && known.getEphemeralOwner() == zk.getSessionId()) {
        zk.setData(path, data, -1);
      } else {
        // An earlier session at this address may not have expired yet.
        znodes.delete(path);
        znodes.create(shardPath + "/brokers", new byte[0], CreateMode.PERSISTENT);
        znodes.create(path, data, CreateMode.EPHEMERAL);
      }
      if (self.role() == Role.LEADER) {
        countTakeover();
      }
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

  /** The leader first. */
  public List<BrokerStatus> brokers() throws IOException {
    try {
      Optional<String> elected = znodes.text(shardPath + "/leader");
      List<BrokerStatus> brokers = new ArrayList<>();
      for (String name : znodes.children(shardPath + "/brokers")) {
        String address = URLDecoder.decode(name, UTF_8);
        Optional<String> report = znodes.text(shardPath + "/brokers/" + name);
        if (report.isPresent()) {
          brokers.add(parse(address, report.get(), elected.equals(Optional.of(address))));
        }
      }
      brokers.sort(Comparator.comparing(BrokerStatus::role).thenComparing(BrokerStatus::address));
      return brokers;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** A report may be a few seconds old, so the election decides who leads. */
  private static BrokerStatus parse(String address, String report, boolean elected)
      throws IOException {
    Properties fields = new Properties();
    fields.load(new StringReader(report));
    String role = fields.getProperty("role");
    if (elected) {
      return new BrokerStatus(
          address, Role.LEADER.name().equals(role) ? Role.LEADER : Role.TAKING_OVER, 0);
    }
    return new BrokerStatus(
        address,
        Role.STANDBY.name().equals(role) ? Role.STANDBY : Role.JOINING,
        Long.parseLong(fields.getProperty("lag-ms", "0")));
  }
}
