package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.collect.Iterables;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.ZKRegistrationManager;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * What ZooKeeper knows about the cluster and this node.
 *
 * @param instance BookKeeper's random ID of the cluster; empty until it has been initialized
 * @param peers the voters that it was created with
 * @param member whether this node's bookie has ever joined
 * @param counters the {@link WriteCounter}s of this node and the voters
 */
record ClusterMetadata(
    Optional<String> instance, Optional<String> peers, boolean member, Map<Peer, Long> counters) {
  static final String LEDGERS = "/ledgers";

  private static final System.Logger LOG = System.getLogger(ClusterMetadata.class.getName());
  private static final int TIMEOUT_MS = 6_000;

  long counter(Peer node) {
    return counters.getOrDefault(node, 0L);
  }

  /** Reads the metadata, with a new session each time, which sees all earlier changes. */
  record Reader(NodeConfig config, Optional<PeerTls> tls) {
    /** Empty if none of these servers has a quorum. */
    Optional<ClusterMetadata> read(List<Peer> servers) throws InterruptedException {
      return withSession(servers, this::read);
    }

    /** Creates the cluster's metadata unless it exists, and reads it. */
    Optional<ClusterMetadata> initialize(ServerConfiguration bookie) throws InterruptedException {
      return withSession(
          config.voters(),
          zk -> {
            if (text(zk, Peer.VOTERS_PATH).isEmpty()) {
              byte[] peers = Peer.join(config.voters()).getBytes(UTF_8);
              zk.create(
                  Peer.VOTERS_PATH, peers, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            if (zk.exists(LEDGERS, false) == null) {
              new ZKRegistrationManager(bookie, zk, LEDGERS).initNewCluster();
            }
            return read(zk);
          });
    }

    private ClusterMetadata read(ZooKeeper zk) throws KeeperException, InterruptedException {
      String cookie = LEDGERS + "/cookies/" + config.self().bookieId();
      Map<Peer, Long> counters = new HashMap<>();
      for (Peer node : Iterables.concat(config.otherVoters(), List.of(config.self()))) {
        counters.put(node, new NodeZnodes(zk, node.bookieId()).counter());
      }
      return new ClusterMetadata(
          text(zk, LEDGERS + "/INSTANCEID"),
          text(zk, Peer.VOTERS_PATH),
          zk.exists(cookie, false) != null,
          counters);
    }

    /** Shows in {@code cluster status} why this node does not start. */
    void report(String obstacle) throws InterruptedException {
      withSession(
          config.voters(),
          zk -> {
            new NodeZnodes(zk, config.self().bookieId()).markRefilling(obstacle);
            return read(zk);
          });
    }

    private interface Query {
      ClusterMetadata run(ZooKeeper zk) throws Exception;
    }

    private Optional<ClusterMetadata> withSession(List<Peer> servers, Query query)
        throws InterruptedException {
      List<Peer> reachable = servers.stream().filter(peer -> peer.probe(tls).isEmpty()).toList();
      if (reachable.isEmpty()) {
        return Optional.empty();
      }
      CountDownLatch connected = new CountDownLatch(1);
      try (ZooKeeper zk = connect(reachable, connected)) {
        return connected.await(TIMEOUT_MS, MILLISECONDS)
            ? Optional.of(query.run(zk))
            : Optional.empty();
      } catch (InterruptedException | RuntimeException e) {
        throw e;
      } catch (Exception e) {
        // The connection was lost, or another new node created the same znode first.
        LOG.log(Level.DEBUG, "Could not read the cluster's metadata", e);
        return Optional.empty();
      }
    }

    private static ZooKeeper connect(List<Peer> servers, CountDownLatch connected)
        throws IOException {
      return new ZooKeeper(
          Peer.join(servers),
          TIMEOUT_MS,
          event -> {
            if (event.getState() == KeeperState.SyncConnected) {
              connected.countDown();
            }
          });
    }

    private static Optional<String> text(ZooKeeper zk, String path)
        throws KeeperException, InterruptedException {
      try {
        return Optional.of(new String(zk.getData(path, false, null), UTF_8));
      } catch (KeeperException.NoNodeException e) {
        return Optional.empty();
      }
    }
  }
}
