package io.minikafka.bookkeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bookkeeper.peer.FreeSpacePlacement;
import io.minikafka.cluster.ledger.LedgerWriter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntConsumer;
import org.apache.bookkeeper.client.api.WriteHandle;
import org.jspecify.annotations.Nullable;

/** Appends to a ledger. BookKeeper confirms in order, and replaces a bookie that fails. */
final class BookKeeperWriter implements LedgerWriter {
  private final WriteHandle handle;
  private final FreeSpacePlacement placement;
  private final Executor ledgerThread;
  private final long timeoutMs;
  private final IntConsumer appended;

  /** BookKeeper does not know about a timeout here, and would confirm later entries. */
  private volatile @Nullable IOException failure;

  /**
   * @param ledgerThread runs the handle's callbacks. An append from another thread can miss the
   *     replacement of a bookie; it then goes to the old one, or never completes.
   * @param appended told the size of each entry
   */
  BookKeeperWriter(
      WriteHandle handle,
      FreeSpacePlacement placement,
      Executor ledgerThread,
      long timeoutMs,
      IntConsumer appended) {
    this.appended = appended;
    this.handle = handle;
    this.placement = placement;
    this.ledgerThread = ledgerThread;
    this.timeoutMs = timeoutMs;
  }

  @Override
  public long id() {
    return handle.getId();
  }

  @Override
  public CompletableFuture<Void> append(byte[] entry) {
    appended.accept(entry.length);
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    try {
      ledgerThread.execute(() -> send(entry, confirmed));
    } catch (RejectedExecutionException e) {
      settle(confirmed, e);
    }
    return confirmed;
  }

  private void send(byte[] entry, CompletableFuture<Void> confirmed) {
    if (failure != null) {
      settle(confirmed, null);
      return;
    }
    try {
      var _ =
          handle
              .appendAsync(entry)
              .orTimeout(timeoutMs, MILLISECONDS)
              .whenComplete((_, error) -> settle(confirmed, error));
    } catch (RuntimeException | OutOfMemoryError e) {
      settle(confirmed, e);
    }
  }

  private void settle(CompletableFuture<Void> confirmed, @Nullable Throwable error) {
    if (error != null && failure == null) {
      failure = Calls.failure(error);
    }
    IOException failed = failure;
    if (failed == null) {
      confirmed.complete(null);
    } else {
      confirmed.completeExceptionally(failed);
    }
  }

  @Override
  public boolean shouldRoll(long bytes) {
    var ensembles = handle.getLedgerMetadata().getAllEnsembles();
    return placement.shouldReplace(ensembles.lastEntry().getValue(), bytes);
  }

  @Override
  public void close() throws IOException {
    Calls.await(handle.closeAsync(), timeoutMs);
  }
}
