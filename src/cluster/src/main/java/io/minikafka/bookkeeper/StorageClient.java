package io.minikafka.bookkeeper;

import io.minikafka.TransferLimits;
import io.minikafka.bookkeeper.peer.LocalizedLedgers;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.bookkeeper.peer.PeerTlsHandlers;
import io.minikafka.bookkeeper.peer.RequestTimeouts;
import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.deployment.OwnerStore;
import io.minikafka.membership.node.Certificates.Use;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.common.allocator.OutOfMemoryPolicy;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * One broker's connection to the storage nodes. Any thread.
 *
 * <p>Everything shares one ZooKeeper client, so a ledger that the root record names is also visible
 * to BookKeeper. That client retries requests and replaces an expired session.
 */
public final class StorageClient implements Closeable {
  private final StorageOptions options;
  private final ZooKeeper zk;
  private final BookKeeper bookKeeper;
  private final BookieSpace space;
  private final StorageNodes nodes;
  private final ZooKeeperRegistry brokers;

  private StorageClient(StorageOptions options, ZooKeeper zk, BookKeeper bookKeeper) {
    this.options = options;
    this.zk = zk;
    this.bookKeeper = bookKeeper;
    RequestTimeouts.moveToIoThread(bookKeeper.getClientCtx().getBookieClient());
    this.space = new BookieSpace(bookKeeper, options);
    this.nodes = new StorageNodes(zk, bookKeeper, options);
    this.brokers = new ZooKeeperRegistry(zk, options.shardPath());
  }

  /**
   * Makes one attempt to connect.
   *
   * @throws IOException with a message for the operator
   */
  public static StorageClient connect(StorageOptions options) throws IOException {
    ZooKeeper zk = connectZooKeeper(options);
    try {
      requireEnoughNodes(zk, options);
      new LocalizedLedgers(zk, options.ledgersPath()).renameAll();
      createPath(zk, options.shardPath());
      return new StorageClient(options, zk, new BookKeeper(configuration(options), zk));
    } catch (IOException | KeeperException | BKException | InterruptedException e) {
      close(zk);
      throw Calls.failure(e);
    }
  }

  private static ZooKeeper connectZooKeeper(StorageOptions options) throws IOException {
    try {
      int timeoutMs = options.sessionTimeoutMs();
      return ZooKeeperSession.open(Peer.join(options.peers()), timeoutMs, 3L * timeoutMs);
    } catch (KeeperException e) {
      throw new IOException(Peer.diagnose(options.peers(), options.tls()), e);
    } catch (InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** Counts the nodes that have ever joined, so that a broker also starts while one is down. */
  private static void requireEnoughNodes(ZooKeeper zk, StorageOptions options)
      throws KeeperException, InterruptedException, IOException {
    String cookies = options.ledgersPath() + "/cookies";
    int nodes = zk.exists(cookies, false) == null ? 0 : zk.getChildren(cookies, false).size();
    if (nodes <= options.replicas()) {
      throw new IOException(
          "minikafka.cluster.replicas=%d needs %d storage nodes, but %d have joined at %s"
              .formatted(options.replicas(), options.replicas() + 1, nodes, options.ledgersPath()));
    }
  }

  private static void createPath(ZooKeeper zk, String path)
      throws KeeperException, InterruptedException {
    if (path.isEmpty() || zk.exists(path, false) != null) {
      return;
    }
    createPath(zk, path.substring(0, path.lastIndexOf('/')));
    try {
      zk.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    } catch (KeeperException.NodeExistsException _) {
      // Another broker was faster.
    }
  }

  @SuppressWarnings("deprecation") // With a given ZooKeeper client, only this path is read.
  private static ClientConfiguration configuration(StorageOptions options) {
    int thirdOfSessionS = Math.ceilDiv(options.sessionTimeoutMs(), 3_000);
    ClientConfiguration conf = new ClientConfiguration();
    conf.setZkLedgersRootPath(options.ledgersPath());
    conf.setZkTimeout(options.sessionTimeoutMs());
    // The throttle would block an event loop. The caller limits the bytes in flight.
    conf.setThrottleValue(0);
    conf.setAddEntryTimeout(thirdOfSessionS);
    conf.setReadEntryTimeout(2 * thirdOfSessionS);
    conf.setGetBookieInfoTimeout(2 * thirdOfSessionS);
    conf.setClientConnectTimeoutMillis(1_000 * thirdOfSessionS);
    conf.setTimeoutMonitorIntervalSec(1);
    conf.setEnableParallelRecoveryRead(true);
    conf.setRecoveryReadBatchSize(4);
    conf.setFirstSpeculativeReadTimeout(200);
    conf.setReorderReadSequenceEnabled(true);
    conf.setEnsemblePlacementPolicy(WritePlacement.class);
    // RequestTimeouts needs a single one.
    conf.setNumIOThreads(1);
    conf.setNumWorkerThreads(TransferLimits.ofThisProcess().storageWorkers());
    // Its setter writes another property.
    conf.setProperty("allocatorPoolingConcurrency", 1);
    conf.setAllocatorOutOfMemoryPolicy(OutOfMemoryPolicy.ThrowException);
    options.tls().ifPresent(tls -> PeerTlsHandlers.enable(conf, tls));
    return conf;
  }

  public Ledgers ledgers() {
    return new BookKeeperLedgers(bookKeeper, options, space);
  }

  /** The figure by which the leader admits writes. Empty if too few nodes are writable. */
  public Optional<Ledgers.Space> space() throws IOException {
    return space.measure();
  }

  /** See {@link PeerTls#certificates}. Empty without TLS. */
  public Map<Use, Instant> certificates() {
    return options.tls().map(PeerTls::certificates).orElse(Map.of());
  }

  public StorageNodes nodes() {
    return nodes;
  }

  public AbandonedClusters abandonedClusters() {
    return new AbandonedClusters(zk, bookKeeper, options);
  }

  public ZooKeeperRegistry brokers() {
    return brokers;
  }

  public OwnerStore ownerStore() {
    return new ZooKeeperOwnerStore(zk, options.clusterId());
  }

  public RootStore rootStore() {
    return new ZooKeeperRootStore(zk, options.shardPath() + "/root", options.callTimeoutMs());
  }

  /**
   * Enters the election.
   *
   * @param address where this broker's admin API is, for the other brokers to tell their clients
   */
  public Leadership leadership(String address) throws IOException {
    try {
      createPath(zk, options.shardPath() + Leadership.TERM);
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
    return new Leadership(zk, options.shardPath(), address, System::nanoTime);
  }

  /** Ends the session first, which lets a standby take over. */
  @Override
  public void close() throws IOException {
    close(zk);
    try {
      bookKeeper.close();
    } catch (BKException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private static void close(ZooKeeper zk) {
    try {
      zk.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
