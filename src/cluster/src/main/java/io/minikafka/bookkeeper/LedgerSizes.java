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

/** Reads the sizes of the ledgers of all clusters, including the open ones. */
final class LedgerSizes {
  interface Visitor {
    void accept(long id, LedgerMetadata ledger, long entries, long bytes);
  }

  private LedgerSizes() {}

  /** The bytes by the bookies that each hold a copy of them. */
  static Map<Set<BookieId>, Long> byHolders(BookKeeper client, long timeoutMs) throws IOException {
    Map<Set<BookieId>, Long> sizes = new HashMap<>();
    forEach(client, timeoutMs, (_, ledger, entries, bytes) -> add(ledger, entries, bytes, sizes));
    return sizes;
  }

  /** Skips the open ledgers of other applications, whose passwords are unknown. */
  static void forEach(BookKeeper client, long timeoutMs, Visitor visitor) throws IOException {
    Map<Long, LedgerMetadata> open = new HashMap<>();
    LedgerScan.forEach(
        client,
        timeoutMs,
        (id, ledger) -> {
          if (ledger.isClosed()) {
            visitor.accept(id, ledger, ledger.getLastEntryId() + 1, ledger.getLength());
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
        visitor.accept(
            ledger.getKey(),
            ledger.getValue(),
            handle.getLastAddConfirmed() + 1,
            handle.getLength());
        BookKeeperReader.release(handle);
      } catch (IOException _) {
        // It was deleted, or no copy responds.
        visitor.accept(ledger.getKey(), ledger.getValue(), 0, 0);
      }
    }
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
