package io.minikafka.membership;

import io.minikafka.membership.StorageNodeStatus.State;
import java.util.List;

/**
 * The storage nodes, and the data of all clusters that share them.
 *
 * @param underReplicated ledgers with a copy on a missing or refilling node
 * @param unavailable those of them that have entries with no other copy
 * @param mostCopies the highest number of copies that an under-replicated ledger needs
 * @param notices why nodes are unready, what refilling nodes wait for and what is lost
 */
public record StorageStatus(
    List<StorageNodeStatus> nodes,
    LedgerTotal underReplicated,
    LedgerTotal unavailable,
    int mostCopies,
    List<String> notices,
    List<String> otherClusterIds) {

  public long count(State state) {
    return nodes.stream().filter(node -> node.state() == state).count();
  }
}
