package io.minikafka.bookkeeper;

import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.EntryCopies;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.client.api.Handle;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.jspecify.annotations.Nullable;

/** Reads a ledger through a handle that follows changes of the ledger's metadata. */
final class BookKeeperReader implements LedgerReader {
  private final ReadHandle handle;
  private final BookKeeper client;
  private final long timeoutMs;

  private final AtomicReference<@Nullable Read> ahead = new AtomicReference<>();

  private record Read(long first, int count, CompletableFuture<LedgerEntries> entries) {}

  BookKeeperReader(ReadHandle handle, BookKeeper client, long timeoutMs) {
    this.handle = handle;
    this.client = client;
    this.timeoutMs = timeoutMs;
  }

  @Override
  public End end() throws IOException {
    LedgerMetadata metadata = handle.getLedgerMetadata();
    if (metadata.isClosed()) {
      return new End(metadata.getLastEntryId() + 1, true);
    }
    try {
      // The first bookie to respond decides, so a later response can be lower than an earlier one.
      long confirmed = Calls.await(handle.readLastAddConfirmedAsync(), timeoutMs);
      return new End(Math.max(confirmed, handle.getLastAddConfirmed()) + 1, false);
    } catch (IOException e) {
      throw explained(e);
    }
  }

  @Override
  public List<byte[]> read(long first, int count) throws IOException {
    List<byte[]> read = new ArrayList<>(count);
    if (count == 0) {
      return read;
    }
    Read started = ahead.getAndSet(null);
    if (started == null || started.first != first || started.count != count) {
      discard(started);
      started = start(first, count);
    }
    try (LedgerEntries entries = Calls.await(started.entries, timeoutMs, LedgerEntries::close)) {
      entries.forEach(entry -> read.add(entry.getEntryBytes()));
      return read;
    } catch (IOException e) {
      // The client has no exception for a refilling bookie's "unknown", and calls it unexpected.
      boolean badCopy =
          e.getCause() instanceof BKException cause
              && (cause.getCode() == BKException.Code.UnexpectedConditionException
                  || EntryCopy.failure(cause.getCode()) != EntryCopy.State.UNKNOWN);
      throw explained(badCopy ? new CorruptEntryException(String.valueOf(e.getMessage())) : e);
    }
  }

  @Override
  public void readAhead(long first, int count) {
    discard(ahead.getAndSet(start(first, count)));
  }

  /** The confirmed read has its own limit, which does not rise when the ledger is closed. */
  private Read start(long first, int count) {
    return new Read(first, count, handle.readUnconfirmedAsync(first, first + count - 1));
  }

  private static void discard(@Nullable Read read) {
    if (read != null) {
      var _ = read.entries.thenAccept(LedgerEntries::close);
    }
  }

  @Override
  public List<EntryCopies> inspect(long first, int count) throws IOException {
    return new CopyInspector(client, handle.getId(), timeoutMs)
        .inspect(handle.getLedgerMetadata(), first, count);
  }

  /** A bookie cannot tell a deleted ledger from one that it has lost. */
  private IOException explained(IOException failure) {
    try {
      Calls.await(client.getLedgerMetadata(handle.getId()), timeoutMs);
      return failure;
    } catch (IOException e) {
      return Calls.isNoSuchLedger(e) ? new NoSuchLedgerException(handle.getId()) : failure;
    }
  }

  @Override
  public void close() {
    discard(ahead.getAndSet(null));
    release(handle);
  }

  static void release(Handle handle) {
    var _ = handle.closeAsync();
  }
}
