package io.minikafka.bookkeeper.peer;

import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.membership.node.ClockSample;
import io.minikafka.membership.node.NodeReport;
import io.minikafka.membership.node.NodeReport.Entry;
import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * The ephemeral znodes below one parent that hold each node's {@link NodeReport}, as Java
 * properties. ZooKeeper stamps a write with its leader's clock, so each write yields a {@link
 * ClockSample}, which the next one publishes. Blocks; any thread, but one writer at a time.
 */
public final class ReportZnodes {
  /** The parent of the storage nodes' reports, which are named by their bookie IDs. */
  public static final String STORAGE_NODES = "/minikafka-reports";

  /** A sample's error is at most half the duration of its write. */
  private static final long MAX_SAMPLE_MS = 1_000;

  private final ZooKeeper zk;
  private final String parent;
  private volatile Optional<ClockSample> sample = Optional.empty();
  private volatile Optional<Long> writtenMs = Optional.empty();

  public ReportZnodes(ZooKeeper zk, String parent) {
    this.zk = zk;
    this.parent = parent;
  }

  /** The clock of {@link ClockSample#monotonicMs}. */
  public static long monotonicMs() {
    return System.nanoTime() / 1_000_000;
  }

  /** From the last write that was quick enough. Never blocks. */
  public Optional<ClockSample> sample() {
    return sample;
  }

  /** ZooKeeper's clock at the last write. Never blocks. */
  public Optional<Long> writtenMs() {
    return writtenMs;
  }

  /**
   * @param others further fields
   */
  public void write(String name, String reason, Map<Use, Instant> certificates, Properties others)
      throws IOException, KeeperException, InterruptedException {

    String path = parent + "/" + name;
    Stat known = zk.exists(path, false);
    if (known == null || known.getEphemeralOwner() != zk.getSessionId()) {
      replace(path, new NodeReport(0, reason, sample, certificates).encode(others));
      // An extra write, so that the first report already has a sample.
      set(path, new NodeReport(0, reason, sample, certificates).encode(others));
    }
    set(path, new NodeReport(0, reason, sample, certificates).encode(others));
  }

  private void replace(String path, byte[] data) throws KeeperException, InterruptedException {
    try {
      // An earlier session of this node may not have expired yet.
      zk.delete(path, -1);
    } catch (KeeperException.NoNodeException _) {
      create(parent, new byte[0], CreateMode.PERSISTENT);
    }
    create(path, data, CreateMode.EPHEMERAL);
  }

  private void create(String path, byte[] data, CreateMode mode)
      throws KeeperException, InterruptedException {
    try {
      zk.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    } catch (KeeperException.NodeExistsException _) {
      // Another node was faster, or a retry met its own first attempt.
    }
  }

  private void set(String path, byte[] data) throws KeeperException, InterruptedException {
    long beganMs = monotonicMs();
    long wallMs = System.currentTimeMillis();
    long stampMs = zk.setData(path, data, -1).getMtime();
    long tookMs = monotonicMs() - beganMs;
    writtenMs = Optional.of(stampMs);
    if (tookMs <= MAX_SAMPLE_MS) {
      sample = Optional.of(new ClockSample(stampMs, wallMs + tookMs / 2, beganMs + tookMs / 2));
    }
  }

  /** By the names of the znodes. */
  public SortedMap<String, Entry> read() throws IOException, KeeperException, InterruptedException {
    SortedMap<String, Entry> entries = new TreeMap<>();
    for (String name : names()) {
      read(name).ifPresent(entry -> entries.put(name, entry));
    }
    return entries;
  }

  public Optional<Entry> read(String name)
      throws IOException, KeeperException, InterruptedException {
    Stat stat = new Stat();
    try {
      Properties fields = PropertiesText.decode(zk.getData(parent + "/" + name, false, stat));
      return Optional.of(new Entry(NodeReport.decode(fields, stat.getMtime()), fields));
    } catch (KeeperException.NoNodeException _) {
      return Optional.empty();
    }
  }

  private List<String> names() throws KeeperException, InterruptedException {
    try {
      return zk.getChildren(parent, false);
    } catch (KeeperException.NoNodeException _) {
      return List.of();
    }
  }
}
