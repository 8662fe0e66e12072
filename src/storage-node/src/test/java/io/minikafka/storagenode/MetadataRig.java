package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import io.minikafka.cluster.format.Root;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.meta.HierarchicalLedgerManagerFactory;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.meta.ZkLayoutManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A ZooKeeper server in this JVM, with the ledgers and the root of the cluster "orders". */
final class MetadataRig implements AutoCloseable {
  static final String SHARD = "/minikafka/orders/0";
  static final List<BookieId> BOOKIES =
      TestNodes.VOTERS.stream().map(peer -> BookieId.parse(peer.bookieId())).toList();
  private static final int SESSION_MS = 60_000;

  final ZooKeeper zk;
  final LedgerManager ledgers;
  private final ZooKeeperServer server;
  private final ServerCnxnFactory port;

  MetadataRig(Path data) throws Exception {
    server = new ZooKeeperServer(data.toFile(), data.toFile(), SESSION_MS / 10);
    port =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    port.startup(server);
    String address = "127.0.0.1:" + port.getLocalPort();
    zk = ZooKeeperSession.open(address, SESSION_MS, SESSION_MS);
    for (String path : List.of(ClusterMetadata.LEDGERS, "/minikafka", "/minikafka/orders", SHARD)) {
      zk.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
    var conf =
        new ServerConfiguration()
            .setMetadataServiceUri("zk://" + address + ClusterMetadata.LEDGERS);
    var layout = new ZkLayoutManager(zk, ClusterMetadata.LEDGERS, ZooDefs.Ids.OPEN_ACL_UNSAFE);
    var factory = new HierarchicalLedgerManagerFactory();
    ledgers = factory.initialize(conf, layout, factory.getCurrentVersion()).newLedgerManager();
  }

  LedgerMetadata openLedger(long id) {
    return ledgers.createLedgerMetadata(id, onAllNodes(id).build()).join().getValue();
  }

  LedgerMetadata closedLedger(long id, long entries) {
    var closed = onAllNodes(id).withClosedState().withLastEntryId(entries - 1).withLength(entries);
    return ledgers.createLedgerMetadata(id, closed.build()).join().getValue();
  }

  private static LedgerMetadataBuilder onAllNodes(long id) {
    return LedgerMetadataBuilder.create()
        .withId(id)
        .withEnsembleSize(3)
        .withWriteQuorumSize(3)
        .withAckQuorumSize(3)
        .withPassword(new byte[0])
        .withDigestType(DigestType.CRC32C)
        .withCustomMetadata(Map.of("minikafka", SHARD.getBytes(UTF_8)))
        .newEnsembleEntry(0, BOOKIES);
  }

  LedgerMetadata ledger(long id) {
    return ledgers.readLedgerMetadata(id).join().getValue();
  }

  void setRoot(long snapshot, Long... logs) throws Exception {
    Root root = new Root(new Root.Snapshot(snapshot, 0, 0, 0), List.of(logs));
    zk.create(SHARD + "/root", root.encode(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  List<Long> logs() throws Exception {
    return Root.decode(zk.getData(SHARD + "/root", false, null)).logs();
  }

  void registerBroker() throws Exception {
    NodeZnodes.put(zk, SHARD + "/brokers", "first", "");
  }

  @Override
  public void close() throws IOException, InterruptedException {
    ledgers.close();
    zk.close();
    port.shutdown();
    server.getZKDatabase().close();
  }
}
