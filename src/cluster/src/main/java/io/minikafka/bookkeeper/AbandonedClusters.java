package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import io.minikafka.deployment.OwnerRecord;
import io.minikafka.membership.ClusterDeletion;
import io.minikafka.membership.LedgerTotal;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Deletes another cluster ID from the storage nodes. Blocks; one thread.
 *
 * <ol>
 *   <li>Win that cluster's election, so that none of its brokers can lead meanwhile.
 *   <li>Delete its root record. Brokers refuse ledgers without one, so an interrupted deletion
 *       cannot leave a cluster that serves a part of its data.
 *   <li>Delete its ledgers, and then its other znodes, by which a repeated call finds it.
 * </ol>
 */
public final class AbandonedClusters {
  /** Keeps one call short; the caller repeats it. */
  private static final int LEDGERS_PER_CALL = 2_000;

  private static final int DELETES_IN_FLIGHT = 100;

  private final ZooKeeper zk;
  private final Znodes znodes;
  private final BookKeeper client;
  private final StorageOptions options;

  AbandonedClusters(ZooKeeper zk, BookKeeper client, StorageOptions options) {
    this.zk = zk;
    this.znodes = new Znodes(zk);
    this.client = client;
    this.options = options;
  }

  static List<String> otherIds(Znodes znodes, StorageOptions options)
      throws KeeperException, InterruptedException {
    return znodes.children(StorageOptions.CLUSTERS_PATH).stream()
        .filter(id -> !id.equals(options.clusterId()))
        .sorted()
        .toList();
  }

  /** Starts or continues the deletion, or only reports what it would delete. */
  public Result<ClusterDeletion> delete(String clusterId, boolean validateOnly) {
    try {
      if (clusterId.equals(options.clusterId())) {
        return refused("'%s' is the cluster of this broker".formatted(clusterId));
      }
      List<String> others = otherIds(znodes, options);
      if (!others.contains(clusterId)) {
        return refused(
            "the storage nodes have no cluster '%s'; other cluster IDs: %s"
                .formatted(clusterId, others.isEmpty() ? "none" : String.join(", ", others)));
      }
      return deleteExisting(clusterId, validateOnly);
    } catch (IOException | KeeperException | InterruptedException e) {
      return refused(
          "cluster '%s' was not completely deleted, so repeat the command: %s"
              .formatted(clusterId, Calls.failure(e).getMessage()));
    }
  }

  private Result<ClusterDeletion> deleteExisting(String clusterId, boolean validateOnly)
      throws IOException, KeeperException, InterruptedException {
    String shard = StorageOptions.shardPath(clusterId);
    Stat term = zk.exists(shard + Leadership.TERM, false);
    Set<String> running = new TreeSet<>();
    znodes.children(shard + "/brokers").forEach(one -> running.add(URLDecoder.decode(one, UTF_8)));
    znodes.text(shard + "/leader").ifPresent(running::add);
    if (!running.isEmpty()) {
      return refused(
          "cluster '%s' is in use by %s; stop all its brokers first"
              .formatted(clusterId, String.join(", ", running)));
    }
    if (!validateOnly && term != null && !winElection(shard, term.getVersion())) {
      return refused("a broker of cluster '%s' has just started".formatted(clusterId));
    }
    try {
      var stored = new ZooKeeperOwnerStore(zk, clusterId).read();
      String owner = stored.isPresent() ? OwnerRecord.decode(stored.get().content()).name() : "";
      Map<Long, Long> ledgers = ledgerBytes(shard);
      long bytes = ledgers.values().stream().mapToLong(Long::longValue).sum();
      boolean deleted = !validateOnly && deleteData(clusterId, ledgers.keySet());
      long lastLeaderMs = term == null || term.getVersion() == 0 ? 0 : term.getMtime();
      return Result.done(
          new ClusterDeletion(
              new LedgerTotal(ledgers.size(), bytes), lastLeaderMs, deleted, owner));
    } finally {
      if (!validateOnly) {
        leaveElection(shard);
      }
    }
  }

  /** Emptying the term also deposes a leader that has only lost its session. */
  private boolean winElection(String shard, int termVersion)
      throws KeeperException, InterruptedException {
    byte[] holder = "a deletion".getBytes(UTF_8);
    try {
      zk.multi(
          List.of(
              Op.setData(shard + Leadership.TERM, new byte[0], termVersion),
              Op.create(
                  shard + "/leader", holder, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL)));
      return true;
    } catch (KeeperException.BadVersionException | KeeperException.NodeExistsException _) {
      // A retry may have met its own first attempt.
      leaveElection(shard);
      return false;
    }
  }

  private void leaveElection(String shard) throws KeeperException, InterruptedException {
    Stat leader = zk.exists(shard + "/leader", false);
    if (leader != null && leader.getEphemeralOwner() == zk.getSessionId()) {
      znodes.delete(shard + "/leader");
    }
  }

  private Map<Long, Long> ledgerBytes(String shard) throws IOException {
    byte[] tag = shard.getBytes(UTF_8);
    Map<Long, Long> bytes = new TreeMap<>();
    LedgerSizes.forEach(
        client,
        options.callTimeoutMs(),
        (id, ledger, _, length) -> {
          if (Arrays.equals(tag, ledger.getCustomMetadata().get(BookKeeperLedgers.TAG))) {
            bytes.put(id, length);
          }
        });
    return bytes;
  }

  /** Returns whether nothing is left. */
  private boolean deleteData(String clusterId, Collection<Long> ledgers)
      throws IOException, KeeperException, InterruptedException {
    znodes.delete(StorageOptions.shardPath(clusterId) + "/root");
    for (List<Long> batch :
        Iterables.partition(Iterables.limit(ledgers, LEDGERS_PER_CALL), DELETES_IN_FLIGHT)) {
      List<CompletableFuture<Void>> deletes = new ArrayList<>();
      batch.forEach(id -> deletes.add(client.newDeleteLedgerOp().withLedgerId(id).execute()));
      for (CompletableFuture<Void> delete : deletes) {
        BookKeeperLedgers.awaitDeletion(delete, options.callTimeoutMs());
      }
    }
    if (ledgers.size() > LEDGERS_PER_CALL) {
      return false;
    }
    ZKUtil.deleteRecursive(zk, StorageOptions.CLUSTERS_PATH + "/" + clusterId);
    return true;
  }

  private static Result<ClusterDeletion> refused(String reason) {
    return Result.refused(BrokerError.NOT_POSSIBLE, reason);
  }
}
