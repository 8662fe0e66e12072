package io.minikafka.bookkeeper;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.net.BookieId;

/** Adds up the ledgers of all clusters by the bookies that hold them. */
final class LedgerSizes {
  private LedgerSizes() {}

  static Map<Set<BookieId>, Long> scan(BookKeeper client, long timeoutMs) throws IOException {
    Map<Set<BookieId>, Long> sizes = new HashMap<>();
    Map<Long, LedgerMetadata> open = new HashMap<>();
    LedgerScan.forEach(
        client,
        timeoutMs,
        (id, ledger) -> {
          if (ledger.isClosed()) {
            add(ledger, ledger.getLastEntryId() + 1, ledger.getLength(), sizes);
          } else if (ledger.getCustomMetadata().containsKey(BookKeeperLedgers.TAG)) {
            open.put(id, ledger);
          }
        });
    for (var ledger : open.entrySet()) {
      // The metadata has no length until the ledger is closed, and a log ledger can be large.
      var opened =
          client
              .newOpenLedgerOp()
              .withLedgerId(ledger.getKey())
              .withRecovery(false)
              .withDigestType(DigestType.CRC32C)
              .withPassword(new byte[0])
              .execute();
      try {
        ReadHandle handle = Calls.await(opened, timeoutMs, BookKeeperReader::release);
        add(ledger.getValue(), handle.getLastAddConfirmed() + 1, handle.getLength(), sizes);
        BookKeeperReader.release(handle);
      } catch (IOException _) {
        // It was deleted, or no copy responds. Either way it cannot be copied now.
      }
    }
    return sizes;
  }

  /** Assumes that the entries have equal sizes, if the ledger has moved to other bookies. */
  private static void add(
      LedgerMetadata ledger, long entries, long bytes, Map<Set<BookieId>, Long> sizes) {
    NavigableMap<Long, ? extends List<BookieId>> fragments = ledger.getAllEnsembles();
    // Other applications may stripe their ledgers.
    double bytesPerBookie = (double) bytes * ledger.getWriteQuorumSize() / ledger.getEnsembleSize();
    long end = entries;
    for (var fragment : fragments.headMap(entries, false).descendingMap().entrySet()) {
      long share = Math.round(bytesPerBookie * (end - fragment.getKey()) / entries);
      sizes.merge(Set.copyOf(fragment.getValue()), share, Long::sum);
      end = fragment.getKey();
    }
  }
}
