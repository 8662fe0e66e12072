package io.minikafka.storagenode;

import com.google.common.base.Ticker;
import io.reactivex.rxjava3.schedulers.Schedulers;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.bookie.LedgerStorage.StorageState;
import org.apache.bookkeeper.bookie.datainteg.DataIntegrityCheck;
import org.apache.bookkeeper.bookie.datainteg.DataIntegrityCheckImpl;
import org.apache.bookkeeper.bookie.datainteg.EntryCopier;
import org.apache.bookkeeper.bookie.datainteg.EntryCopierImpl;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.zookeeper.ZooKeeper;

/**
 * Copies a wiped bookie's data back from the other nodes, with BookKeeper's integrity check.
 *
 * <p>BookKeeper's own service for this reads 3,000 entries at a time, which can exceed the direct
 * memory. It also keeps its first list of ledgers, so it never finishes if one of them is deleted.
 */
record Refill(BookieId bookie, LedgerManager ledgers, LedgerStorage storage) {
  private static final System.Logger LOG = System.getLogger(Refill.class.getName());
  private static final Duration RETRY = Duration.ofSeconds(3);

  /** About 8 MiB, which a source can queue for one connection without blocking. */
  private static final int ENTRIES_IN_FLIGHT = 32;

  /** Only for the step before the bookie starts, which marks it incomplete and copies nothing. */
  DataIntegrityCheck preBootCheck() {
    return new DataIntegrityCheckImpl(bookie, ledgers, storage, null, null, Schedulers.io());
  }

  boolean isNeeded() throws IOException {
    return storage.getStorageStateFlags().contains(StorageState.NEEDS_INTEGRITY_CHECK);
  }

  /** Returns when the bookie has all its data. Waits for sources that are down. */
  void run(ClientConfiguration conf, ZooKeeper zk) throws IOException, InterruptedException {
    while (isNeeded()) {
      try (BookKeeper client = new BookKeeper(conf, zk)) {
        EntryCopier copier =
            new EntryCopierImpl(
                bookie, client.getClientCtx().getBookieClient(), storage, Ticker.systemTicker());
        EntryCopier limited = (id, metadata) -> limit(copier.newBatch(id, metadata));
        BookKeeperAdmin admin = new BookKeeperAdmin(client, conf);
        new DataIntegrityCheckImpl(bookie, ledgers, storage, limited, admin, Schedulers.io())
            .runFullCheck()
            .get();
      } catch (IOException | BKException | ExecutionException e) {
        LOG.log(Level.WARNING, "The refill will be retried: " + NodeLog.rootCause(e));
      }
      Thread.sleep(RETRY);
    }
  }

  /** Starts each copy when an earlier one has ended. It must not block BookKeeper's threads. */
  private static EntryCopier.Batch limit(EntryCopier.Batch batch) {
    Queue<CompletableFuture<Long>> latest =
        new ArrayDeque<>(
            Collections.nCopies(ENTRIES_IN_FLIGHT, CompletableFuture.completedFuture(0L)));
    return entry -> {
      CompletableFuture<Long> copy =
          latest.remove().handle((_, _) -> entry).thenCompose(batch::copyFromAvailable);
      latest.add(copy);
      return copy;
    };
  }
}
