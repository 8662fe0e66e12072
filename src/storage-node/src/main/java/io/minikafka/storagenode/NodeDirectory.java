package io.minikafka.storagenode;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.apache.bookkeeper.util.BookKeeperConstants.VERSION_FILENAME;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.permissions.PrivateFiles;
import io.minikafka.permissions.SystemFiles;
import java.io.IOException;
import java.io.Reader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The data directory of a storage node, locked until the process ends.
 *
 * <p>Its identity file ties it to one node of one cluster. BookKeeper cannot do that here: to
 * refill a wiped node, it overwrites every cookie that does not match, also another cluster's.
 */
final class NodeDirectory {
  private static final String FORMAT = "1";
  private static final String IDENTITY = "storage.properties";
  private static final String LOCK = "storage.lock";

  /** What may exist before the node has joined a cluster. */
  private static final Set<String> BEFORE_JOINING =
      Set.of(LOCK, IDENTITY + ".tmp", "zookeeper", "tls", Consent.FILE);

  private final NodeConfig config;
  private final Path root;

  @SuppressWarnings("UnusedVariable") // Closing or collecting the channel would release the lock.
  private final FileChannel lock;

  private final Optional<String> clusterInstance;

  NodeDirectory(NodeConfig config) throws IOException {
    this.config = config;
    root = config.dataDir();
    Files.createDirectories(root);
    if (Files.notExists(root.resolve(IDENTITY))) {
      requireNoOtherFiles();
    }
    lock = FileChannel.open(root.resolve(LOCK), CREATE, WRITE);
    if (lock.tryLock() == null) {
      throw new NodeFailure("the data directory %s is in use by another storage node", root);
    }
    clusterInstance = belongsToCluster(root) ? Optional.of(checkIdentity()) : Optional.empty();
    restrictAccess();
  }

  static boolean belongsToCluster(Path root) {
    return Files.exists(root.resolve(IDENTITY));
  }

  /**
   * Removes the rights of other users. Call it again when the engines have created their
   * directories. It never changes the identity file, because of {@link #identityChangedS}.
   */
  void restrictAccess() throws IOException {
    List<Path> data = List.of(zooKeeper(), journal(), ledgers());
    // The directory had no foreign files when the node joined, so it is not shared.
    PrivateFiles.restrict(root, _ -> true, name -> data.contains(root.resolve(name)));
  }

  private void requireNoOtherFiles() throws IOException {
    List<String> others =
        names(root).stream()
            .filter(name -> !BEFORE_JOINING.contains(name) && !SystemFiles.contains(name))
            .toList();
    if (others.contains("checkpoint")) {
      throw new NodeFailure(
          "%s is the data directory of a single-node broker and was not touched; give the storage node an empty --data-dir",
          root);
    }
    if (!others.isEmpty()) {
      throw new NodeFailure(
          "%s is not a storage node's data directory: it has %s but no %s; choose an empty --data-dir",
          root, others.getFirst(), IDENTITY);
    }
  }

  private String checkIdentity() throws IOException {
    Path file = root.resolve(IDENTITY);
    Properties stored = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      stored.load(reader);
    }
    String instance = stored.getProperty("cluster");
    if (instance == null || !FORMAT.equals(stored.getProperty("format"))) {
      throw new NodeFailure("%s is corrupt or was written by a newer minikafka", file);
    }
    if (!Peer.join(config.voters()).equals(stored.getProperty("peers"))) {
      throw new NodeFailure(
          "--peers starts with %s, but the cluster in %s has %s; the first three peers cannot change",
          Peer.join(config.voters()), root, stored.getProperty("peers"));
    }
    if (!config.self().toString().equals(stored.getProperty("address"))) {
      throw new NodeFailure(
          "%s belongs to the node at %s, not to node %d at %s; check --id and --data-dir",
          root, stored.getProperty("address"), config.id(), config.self());
    }
    if (config.bootstrap()) {
      throw new NodeFailure("%s already belongs to a cluster; start without --bootstrap", root);
    }
    return instance;
  }

  /** The cluster that this directory belonged to when the process started. */
  Optional<String> clusterInstance() {
    return clusterInstance;
  }

  /** Call before the bookie stores anything. */
  void saveIdentity(String instance) throws IOException {
    Path next = root.resolve(IDENTITY + ".tmp");
    Files.writeString(
        next,
        """
        format=%s
        cluster=%s
        peers=%s
        address=%s
        """
            .formatted(FORMAT, instance, Peer.join(config.voters()), config.self()));
    fsync(next);
    Files.move(next, root.resolve(IDENTITY), ATOMIC_MOVE);
    fsync(root);
  }

  /**
   * Fsyncs what the engines create at a start and cannot start without, but do not fsync:
   * ZooKeeper's first snapshot, the bookie's cookies and the directories.
   */
  void fsyncStartupFiles() throws IOException {
    List<Path> paths = new ArrayList<>(zooKeeperSnapshots());
    for (Path parent : List.of(journal(), ledgers())) {
      Path current = parent.resolve("current");
      paths.addAll(List.of(current.resolve(VERSION_FILENAME), current, parent));
    }
    paths.addAll(List.of(zooKeeper().resolve("version-2"), zooKeeper(), root));
    for (Path path : paths) {
      try {
        fsync(path);
      } catch (NoSuchFileException _) {
        // Only voters have a ZooKeeper directory, and old snapshots are purged at any time.
      }
    }
  }

  private List<Path> zooKeeperSnapshots() throws IOException {
    Path data = zooKeeper().resolve("version-2");
    return Files.isDirectory(data)
        ? names(data).stream()
            .filter(name -> name.startsWith("snapshot."))
            .map(data::resolve)
            .toList()
        : List.of();
  }

  private static void fsync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  /** Whether ZooKeeper has a database, and with it a vote. */
  boolean hasZooKeeperData() throws IOException {
    return !zooKeeperSnapshots().isEmpty();
  }

  /** Whether the bookie has stored its cookie, which it does after storing it in ZooKeeper. */
  boolean hasBookieData() {
    return Files.exists(ledgers().resolve("current").resolve(VERSION_FILENAME));
  }

  /** The inode change time of the identity file, in seconds. */
  long identityChangedS() throws IOException {
    return ((FileTime) Files.getAttribute(root.resolve(IDENTITY), "unix:ctime"))
        .to(TimeUnit.SECONDS);
  }

  Path counter() {
    return root.resolve("storage.counter");
  }

  Path zooKeeper() {
    return root.resolve("zookeeper");
  }

  Path journal() {
    return root.resolve("journal");
  }

  Path ledgers() {
    return root.resolve("ledgers");
  }

  Path keyStore() {
    return root.resolve("tls").resolve("key.p12");
  }
}
