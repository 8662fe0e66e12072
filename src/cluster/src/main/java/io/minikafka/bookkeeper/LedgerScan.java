package io.minikafka.bookkeeper;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager.LedgerRangeIterator;

/**
 * Reads the metadata of the ledgers of all clusters. Does not use the client's own listing, which
 * in 4.17.3 ends after the first 10,000 IDs.
 */
final class LedgerScan {
  /** Metadata requests in flight; lease renewals queue behind them. */
  private static final int BATCH = 100;

  private LedgerScan() {}

  /** Skips ledgers that are deleted meanwhile. */
  static void forEach(BookKeeper client, long timeoutMs, BiConsumer<Long, LedgerMetadata> visitor)
      throws IOException {
    LedgerRangeIterator ranges = client.getLedgerManager().getLedgerRanges(timeoutMs);
    while (ranges.hasNext()) {
      for (List<Long> batch : Iterables.partition(ranges.next().getLedgers(), BATCH)) {
        Map<Long, CompletableFuture<LedgerMetadata>> reads = new HashMap<>();
        batch.forEach(id -> reads.put(id, client.getLedgerMetadata(id)));
        for (var read : reads.entrySet()) {
          try {
            visitor.accept(read.getKey(), Calls.await(read.getValue(), timeoutMs));
          } catch (IOException e) {
            if (!Calls.isNoSuchLedger(e)) {
              throw e;
            }
          }
        }
      }
    }
  }
}
