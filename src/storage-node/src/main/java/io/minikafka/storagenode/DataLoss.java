package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.cluster.format.Root;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.versioning.Versioned;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Ledgers with entries that no node has: what that means for their clusters, and how to go on.
 *
 * <p>Brokers cannot replay a log with a gap, so the log is truncated at its first lost entry. Any
 * other ledger is recorded as lost, so that no node waits for its entries again.
 */
final class DataLoss {
  /** A ledger and its first lost entry. */
  record Gap(long ledger, LedgerMetadata metadata, long entry) {
    String shard() {
      return shardOf(metadata);
    }
  }

  private record StoredRoot(Root root, int version) {}

  private final ZooKeeper zk;
  private final LedgerManager ledgers;

  DataLoss(ZooKeeper zk, LedgerManager ledgers) {
    this.zk = zk;
    this.ledgers = ledgers;
  }

  /** The znode of a ledger's cluster; empty for another program's ledger. */
  private static String shardOf(LedgerMetadata ledger) {
    return new String(ledger.getCustomMetadata().getOrDefault("minikafka", new byte[0]), UTF_8);
  }

  /** Makes the cluster's leader repair the ledger, or report the offsets that it cannot repair. */
  void reportCorrupt(long ledger, LedgerMetadata metadata, String holder)
      throws KeeperException, InterruptedException {
    String shard = shardOf(metadata);
    if (!shard.isEmpty() && zk.exists(shard, false) != null) {
      NodeZnodes.put(
          zk, shard + "/corrupt", Long.toString(ledger), "corrupt or missing entries on " + holder);
    }
  }

  boolean isAccepted(long ledger) throws KeeperException, InterruptedException {
    return zk.exists(Peer.LOST_PATH + "/" + ledger, false) != null;
  }

  /** A phrase that follows the node's address. */
  String describe(List<Gap> gaps) throws KeeperException, InterruptedException {
    SortedMap<String, String> byCluster = new TreeMap<>();
    for (String shard : gaps.stream().map(Gap::shard).distinct().toList()) {
      List<Long> lost =
          gaps.stream().filter(g -> g.shard().equals(shard)).map(Gap::ledger).toList();
      String name =
          shard.isEmpty()
              ? "Another program"
              : shard.replaceFirst("^/minikafka/(.*)/0$", "Cluster $1");
      byCluster.put(name, root(shard).map(stored -> effect(stored.root, lost)).orElse("ledgers"));
    }
    return "lacks data that no other node has. "
        + byCluster.entrySet().stream()
            .map(cluster -> cluster.getKey() + " loses " + cluster.getValue())
            .collect(joining(". "));
  }

  private static String effect(Root root, List<Long> lost) {
    if (lost.contains(root.snapshot().ledger())) {
      return "its snapshot, and with it all its data";
    }
    long others = lost.stream().filter(ledger -> !root.logs().contains(ledger)).count();
    String log =
        "its latest changes, at most those since "
            + Instant.ofEpochMilli(root.snapshot().timeMs()).truncatedTo(ChronoUnit.SECONDS);
    String older = "up to %d ledger%s of older records".formatted(others, others == 1 ? "" : "s");
    return others == 0 ? log : others == lost.size() ? older : log + ", and " + older;
  }

  /** Whether a broker runs that may have replayed, or may still extend, a log with a gap. */
  boolean needsBrokersStopped(List<Gap> gaps) throws KeeperException, InterruptedException {
    for (Gap gap : gaps) {
      if (rootWithLog(gap).isPresent()) {
        Stat brokers = zk.exists(gap.shard() + "/brokers", false);
        if (brokers != null && brokers.getNumChildren() > 0) {
          return true;
        }
      }
    }
    return false;
  }

  /** Safe to repeat after a failure, and to run on several nodes at once. */
  void accept(List<Gap> gaps) throws KeeperException, InterruptedException, ExecutionException {
    for (Gap gap : gaps) {
      Optional<StoredRoot> stored = rootWithLog(gap);
      if (stored.isPresent()) {
        truncateLog(stored.get(), gap);
      } else {
        NodeZnodes.put(zk, Peer.LOST_PATH, Long.toString(gap.ledger), "");
      }
    }
  }

  /** Drops the later ledgers first, so that the log never continues after a shortened one. */
  private void truncateLog(StoredRoot stored, Gap gap)
      throws KeeperException, InterruptedException, ExecutionException {
    List<Long> logs = stored.root.logs();
    Root shorter = new Root(stored.root.snapshot(), logs.subList(0, logs.indexOf(gap.ledger) + 1));
    zk.setData(gap.shard() + "/root", shorter.encode(), stored.version);
    Versioned<LedgerMetadata> current = ledgers.readLedgerMetadata(gap.ledger).get();
    LedgerMetadata old = current.getValue();
    if (!old.isClosed() || old.getLastEntryId() >= gap.entry) {
      LedgerMetadata closed =
          LedgerMetadataBuilder.from(old)
              .withClosedState()
              .withLastEntryId(gap.entry - 1)
              .withLength(old.getLength())
              .build();
      ledgers.writeLedgerMetadata(gap.ledger, closed, current.getVersion()).get();
    }
  }

  private Optional<StoredRoot> rootWithLog(Gap gap) throws KeeperException, InterruptedException {
    return root(gap.shard()).filter(stored -> stored.root.logs().contains(gap.ledger));
  }

  private Optional<StoredRoot> root(String shard) throws KeeperException, InterruptedException {
    try {
      Stat stat = new Stat();
      Root root = Root.decode(zk.getData(shard + "/root", false, stat));
      return Optional.of(new StoredRoot(root, stat.getVersion()));
    } catch (KeeperException.NoNodeException _) {
      return Optional.empty();
    }
  }
}
