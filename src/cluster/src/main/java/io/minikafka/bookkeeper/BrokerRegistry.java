package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.ReportZnodes;
import io.minikafka.directory.StoredFormat;
import io.minikafka.membership.BrokerProfile;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.Certificates.Use;
import io.minikafka.membership.ClockSample;
import io.minikafka.membership.NodeReport;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * What a cluster's brokers report about themselves. The election does not read it. Each broker
 * keeps an ephemeral znode below {@code brokers}, and each new leader raises the version of {@code
 * failovers}. Blocks; any thread, but only one may publish.
 */
public final class BrokerRegistry {
  private final ZooKeeper zk;
  private final Znodes znodes;
  private final String shardPath;
  private final ReportZnodes reports;
  private final byte[] token = UUID.randomUUID().toString().getBytes(UTF_8);

  BrokerRegistry(ZooKeeper zk, String shardPath) {
    this.zk = zk;
    this.znodes = new Znodes(zk);
    this.shardPath = shardPath;
    this.reports = new ReportZnodes(zk, shardPath + "/brokers");
  }

  /** This is a write, so later reads see everything that happened before it. */
  public void publish(BrokerStatus self, Map<Use, Instant> certificates) throws IOException {
    try {
      reports.write(
          URLEncoder.encode(self.address(), UTF_8), self.reason(), certificates, fields(self));
      if (self.role() == Role.LEADER) {
        countTakeover();
      }
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** ZooKeeper's clock at the last {@link #publish}. Never blocks. */
  public Optional<Long> publishedMs() {
    return reports.writtenMs();
  }

  /** See {@link ReportZnodes#sample}. */
  public Optional<ClockSample> clockSample() {
    return reports.sample();
  }

  /** By address. */
  public Map<String, NodeReport> reports() throws IOException {
    Map<String, NodeReport> found = new HashMap<>();
    entries().forEach((address, entry) -> found.put(address, entry.report()));
    return found;
  }

  private Map<String, ReportZnodes.Entry> entries() throws IOException {
    try {
      Map<String, ReportZnodes.Entry> found = new HashMap<>();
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

  public RouteStore route(Runnable changed) {
    return new RouteStore(zk, shardPath, changed);
  }

  public SharedSettingsStore settings() {
    return new SharedSettingsStore(zk, shardPath);
  }

  /** The admin address of the broker that has won the election, while its session lasts. */
  public Optional<String> elected() throws IOException {
    try {
      return znodes.text(shardPath + "/leader");
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** Whether no broker has ever taken over this cluster. */
  public boolean isNewCluster() throws IOException {
    return !hasRoot(shardPath);
  }

  private boolean hasRoot(String shard) throws IOException {
    try {
      return zk.exists(shard + "/root", false) != null;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** The other clusters that have data on these storage nodes. */
  public List<String> otherClusterIds() throws IOException {
    try {
      List<String> ids = new ArrayList<>();
      for (String id : znodes.children(StorageOptions.CLUSTERS_PATH)) {
        String shard = StorageOptions.shardPath(id);
        if (!shard.equals(shardPath) && hasRoot(shard)) {
          ids.add(id);
        }
      }
      ids.sort(Comparator.naturalOrder());
      return ids;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  public List<BrokerStatus> brokersOf(String clusterId) throws IOException {
    return new BrokerRegistry(zk, StorageOptions.shardPath(clusterId)).brokers();
  }

  /** Refuses a version of a format that a registered broker cannot read. */
  public void checkRaise(StoredFormat format, int version) throws IOException {
    for (BrokerStatus broker : brokers()) {
      if (!broker.profile().reads(format, version)) {
        throw new IOException(
            "this needs %s format %d, which the broker %s (version %s) cannot read; upgrade or stop that broker first"
                .formatted(format.text(), version, broker.address(), broker.profile().version()));
      }
    }
  }

  /** The leader first. */
  public List<BrokerStatus> brokers() throws IOException {
    Optional<String> elected = elected();
    List<BrokerStatus> brokers = new ArrayList<>();
    entries()
        .forEach(
            (address, entry) ->
                brokers.add(parse(address, entry, elected.equals(Optional.of(address)))));
    brokers.sort(Comparator.comparing(BrokerStatus::role).thenComparing(BrokerStatus::address));
    return brokers;
  }

  /** A report may be a few seconds old, so the election decides who leads. */
  private BrokerStatus parse(String address, ReportZnodes.Entry entry, boolean elected) {
    Properties fields = entry.fields();
    String role = fields.getProperty("role");
    BrokerProfile profile = profile(fields);
    if (elected) {
      return new BrokerStatus(
          address,
          Role.LEADER.name().equals(role) ? Role.LEADER : Role.TAKING_OVER,
          0,
          entry.report().reason(),
          profile);
    }
    boolean stale = publishedMs().filter(entry.report()::isStale).isPresent();
    return new BrokerStatus(
        address,
        Role.STANDBY.name().equals(role) && !stale ? Role.STANDBY : Role.JOINING,
        Long.parseLong(fields.getProperty("lag-ms", "0")),
        stale ? "it has stopped reporting its health" : entry.report().reason(),
        profile);
  }

  private static BrokerProfile profile(Properties fields) {
    if (!fields.containsKey("version")) {
      return BrokerProfile.UNREGISTERED;
    }
    Map<StoredFormat, Integer> formats = new EnumMap<>(StoredFormat.class);
    for (StoredFormat format : StoredFormat.values()) {
      formats.put(format, Integer.valueOf(fields.getProperty("format." + format.text(), "0")));
    }
    return new BrokerProfile(
        fields.getProperty("version"),
        formats,
        Arrays.stream(fields.getProperty("data-ports", "").split(","))
            .filter(port -> !port.isEmpty())
            .map(Integer::valueOf)
            .collect(Collectors.toSet()),
        fields.getProperty("advertised", ""),
        Long.parseLong(fields.getProperty("file-table-bytes", "0")));
  }

  private static Properties fields(BrokerStatus self) {
    BrokerProfile profile = self.profile();
    Properties fields = new Properties();
    fields.setProperty("role", self.role().name());
    fields.setProperty("lag-ms", Long.toString(self.lagMs()));
    fields.setProperty("version", profile.version());
    profile
        .formats()
        .forEach(
            (format, version) -> fields.setProperty("format." + format.text(), version.toString()));
    fields.setProperty(
        "data-ports",
        profile.dataPorts().stream().map(String::valueOf).collect(Collectors.joining(",")));
    fields.setProperty("advertised", profile.advertised());
    fields.setProperty("file-table-bytes", Long.toString(profile.fileTableBytes()));
    return fields;
  }
}
