package io.minikafka.monitoring;

import io.minikafka.Counted;
import io.minikafka.membership.StorageNodeStatus;
import io.minikafka.membership.StorageNodeStatus.State;
import io.minikafka.membership.StorageStatus;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Logs one line for each change in the state of a storage node. One thread. */
public final class StorageNodeLog {
  private static final System.Logger LOG = System.getLogger(StorageNodeLog.class.getName());

  private Map<String, State> known = Map.of();
  private List<String> knownNotices = List.of();

  public void update(StorageStatus storage) {
    Map<String, State> current = new HashMap<>();
    for (StorageNodeStatus node : storage.nodes()) {
      current.put(node.address(), node.state());
      if (node.state() != known.getOrDefault(node.address(), State.UP)) {
        LOG.log(node.state() == State.UP ? Level.INFO : Level.WARNING, line(node));
      }
    }
    known = current;
    for (String notice : storage.notices()) {
      if (!knownNotices.contains(notice)) {
        LOG.log(Level.WARNING, "The " + notice);
      }
    }
    knownNotices = storage.notices();
  }

  private static String line(StorageNodeStatus node) {
    long ledgers = node.underReplicated().ledgers();
    return "Storage node %s is %s%s"
        .formatted(
            node.address(),
            node.state().text(),
            ledgers == 0 ? "" : "; too few copies of " + Counted.of(ledgers, "ledger"));
  }
}
