package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.membership.SharedSettings;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A cluster's {@link SharedSettings}, as Java properties in one znode. Blocks; any thread. */
public final class SharedSettingsStore {
  private static final String VERSION = "settings-version";

  private final ZooKeeper zk;
  private final String path;

  SharedSettingsStore(ZooKeeper zk, String shardPath) {
    this.zk = zk;
    this.path = shardPath + "/settings";
  }

  /** Empty until a broker has stored its own. */
  public Optional<SharedSettings> read() throws IOException {
    return read(new Stat());
  }

  private Optional<SharedSettings> read(Stat stat) throws IOException {
    Properties fields = new Properties();
    try {
      fields.load(new StringReader(new String(zk.getData(path, false, stat), UTF_8)));
    } catch (KeeperException.NoNodeException _) {
      return Optional.empty();
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
    Map<String, String> values = new HashMap<>();
    fields.stringPropertyNames().forEach(name -> values.put(name, fields.getProperty(name)));
    values.remove(VERSION);
    return Optional.of(new SharedSettings(Long.parseLong(fields.getProperty(VERSION)), values));
  }

  /**
   * Stores the settings of a broker that has won the election, unless the cluster has them already.
   *
   * @return the settings that were there before
   * @throws IOException also if they conflict with those
   */
  public Optional<SharedSettings> adopt(SharedSettings own) throws IOException {
    Stat stat = new Stat();
    Optional<SharedSettings> stored = read(stat);
    Optional<String> conflict = stored.flatMap(own::conflictWith);
    if (conflict.isPresent()) {
      throw new IOException(conflict.get());
    }
    try {
      if (stored.isEmpty()) {
        zk.create(path, encode(own), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      } else if (own.replaces(stored.get())) {
        zk.setData(path, encode(own), stat.getVersion());
      }
      return stored;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private static byte[] encode(SharedSettings settings) throws IOException {
    Properties fields = new Properties();
    fields.putAll(settings.values());
    fields.setProperty(VERSION, Long.toString(settings.version()));
    StringWriter text = new StringWriter();
    fields.store(text, null);
    return text.toString().getBytes(UTF_8);
  }
}
