package io.minikafka.storagenode.repair;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager.LedgerRangeIterator;
import org.apache.bookkeeper.meta.LedgerUnderreplicationManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.replication.ReplicationException;

/**
 * One pass over the ledgers, which queues those of lost nodes for BookKeeper's replication workers,
 * as far as their copies fit on the other nodes. Queuing a ledger twice is harmless.
 */
public final class RepairAudit {
  private final BookKeeper client;
  private final LedgerUnderreplicationManager queue;
  private final Set<BookieId> lost;

  /** What each node can still take after the ledgers queued so far. */
  private final Map<BookieId, Long> spareBytes = new HashMap<>();

  private int queuedLedgers;
  private int ledgersWithoutSpace;

  public RepairAudit(BookKeeper client, LedgerUnderreplicationManager queue, Set<BookieId> lost) {
    this.client = client;
    this.queue = queue;
    this.lost = lost;
  }

  public void run() throws IOException, BKException, ReplicationException, InterruptedException {
    client
        .getBookieInfo()
        .forEach((node, volume) -> spareBytes.put(node, RepairPlacement.spareBytes(volume)));
    LedgerRangeIterator ranges = client.getLedgerManager().getLedgerRanges(0);
    while (ranges.hasNext()) {
      // In the same order on every node, so that they all queue the same ledgers.
      for (long id : new TreeSet<>(ranges.next().getLedgers())) {
        try {
          audit(id, client.getLedgerMetadata(id).get());
        } catch (ExecutionException e) {
          if (BKException.getExceptionCode(e.getCause())
              != BKException.Code.NoSuchLedgerExistsOnMetadataServerException) {
            throw new IOException("cannot read ledger " + id, e);
          }
        }
      }
    }
  }

  public int queuedLedgers() {
    return queuedLedgers;
  }

  public int ledgersWithoutSpace() {
    return ledgersWithoutSpace;
  }

  private void audit(long id, LedgerMetadata ledger) throws ReplicationException {
    for (List<BookieId> holders : ledger.getAllEnsembles().values()) {
      Optional<BookieId> gone = holders.stream().filter(lost::contains).findFirst();
      if (gone.isPresent()) {
        if (reserve(holders, ledger.getLength())) {
          queue.markLedgerUnderreplicated(id, gone.get().toString());
          queuedLedgers++;
        } else {
          ledgersWithoutSpace++;
        }
        return;
      }
    }
  }

  private boolean reserve(Collection<BookieId> holders, long bytes) {
    var target =
        spareBytes.entrySet().stream()
            .filter(node -> !holders.contains(node.getKey()) && node.getValue() > bytes)
            .max(Map.Entry.comparingByValue());
    target.ifPresent(node -> node.setValue(node.getValue() - bytes));
    return target.isPresent();
  }
}
