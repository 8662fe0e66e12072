package io.minikafka.storagenode;

import io.minikafka.membership.node.StorageRoles;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import org.apache.bookkeeper.bookie.BookieException;
import org.apache.bookkeeper.bookie.BookieImpl;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.BookieServiceInfo;
import org.apache.bookkeeper.discover.RegistrationManager;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookieRequestHandler;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.WriteCallback;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.apache.bookkeeper.util.DiskChecker;

/**
 * A bookie that denies an entry only if it is sure that it never had it. It also counts its writes,
 * and offers them to the {@link JournalBypass}.
 *
 * <p>One "no such entry" ends the recovery of a ledger. For a ledger that {@link Refill} has yet to
 * check, the response is "unknown" instead. BookKeeper's limbo state does the same, but also
 * refuses writes and withholds the entries that exist, so two such bookies wait for each other.
 */
final class GuardedBookie extends BookieImpl {
  /** What BookKeeper builds a bookie from. */
  record Parts(
      LedgerStorage storage,
      DiskChecker disks,
      LedgerDirsManager dirs,
      LedgerDirsManager indexDirs,
      ByteBufAllocator allocator,
      Optional<JournalBypass> bypass) {}

  private record Position(long ledger, long entry) {}

  private final LongPredicate unchecked;
  private final WriteStats writes;
  private final Optional<JournalBypass> bypass;
  private final StorageRoles roles;
  private volatile Position lastWritten = new Position(0, 0);

  GuardedBookie(
      ServerConfiguration conf,
      RegistrationManager registration,
      Parts parts,
      BookieServiceInfo info,
      LongPredicate unchecked,
      WriteStats writes,
      StorageRoles roles)
      throws IOException, InterruptedException, BookieException {
    super(
        conf,
        registration,
        parts.storage,
        parts.disks,
        parts.dirs,
        parts.indexDirs,
        NullStatsLogger.INSTANCE,
        parts.allocator,
        () -> info);
    this.unchecked = unchecked;
    this.writes = writes;
    this.roles = roles;
    this.bypass = parts.bypass;
  }

  @Override
  public ByteBuf readEntry(long ledger, long entry) throws IOException, BookieException {
    // Asked first: the refill may copy the entry and finish during the read.
    boolean mayLackEntries = unchecked.test(ledger);
    try {
      ByteBuf found = super.readEntry(ledger, entry);
      roles.reads().performed();
      return found;
    } catch (NoLedgerException | NoEntryException e) {
      if (mayLackEntries) {
        throw new BookieException.DataUnknownException(e);
      }
      throw e;
    }
  }

  /** Reads the entry that was written last. */
  void probeRead() throws IOException, BookieException {
    Position last = lastWritten;
    try {
      readEntry(last.ledger, last.entry).release();
    } catch (NoLedgerException | NoEntryException | BookieException.DataUnknownException _) {
      // It has been deleted, or nothing has been written since the start.
    }
  }

  /** Passes a request through the journal's threads and their fsync. It stores nothing. */
  void probeJournal() throws InterruptedException {
    CountDownLatch synced = new CountDownLatch(1);
    forceLedger(0, (_, _, _, _, _) -> synced.countDown(), null);
    synced.await();
  }

  @Override
  public void addEntry(
      ByteBuf entry, boolean ackBeforeSync, WriteCallback done, Object context, byte[] masterKey)
      throws IOException, BookieException, InterruptedException {
    WriteCallback counted = counted(entry, done);
    if (bypass.isEmpty() || ackBeforeSync) {
      super.addEntry(entry, ackBeforeSync, counted, context, masterKey);
    } else if (!bypass.get().offer(entry, masterKey, responder(entry, counted, context))) {
      super.addEntry(entry, false, notifying(bypass.get(), counted), context, masterKey);
    }
  }

  /** Responds as the journal does. */
  private static IntConsumer responder(ByteBuf entry, WriteCallback done, Object context) {
    long ledger = EntryStore.ledgerId(entry);
    long id = EntryStore.entryId(entry);
    return code -> {
      done.writeComplete(code, ledger, id, null, context);
      // Version 2 of the protocol collects its responses.
      if (context instanceof BookieRequestHandler connection) {
        connection.flushPendingResponse();
      }
    };
  }

  /** The journal calls back only after a successful fsync. */
  private static WriteCallback notifying(JournalBypass bypass, WriteCallback done) {
    return (code, ledger, id, bookie, context) -> {
      bypass.journaled(ledger);
      done.writeComplete(code, ledger, id, bookie, context);
    };
  }

  @Override
  public void recoveryAddEntry(ByteBuf entry, WriteCallback done, Object context, byte[] masterKey)
      throws IOException, BookieException, InterruptedException {
    super.recoveryAddEntry(entry, counted(entry, done), context, masterKey);
  }

  private WriteCallback counted(ByteBuf entry, WriteCallback done) {
    int bytes = entry.readableBytes();
    long began = System.nanoTime();
    return (code, ledger, id, bookie, context) -> {
      if (code == BookieProtocol.EOK) {
        writes.add(bytes, System.nanoTime() - began);
        roles.writes().performed();
        lastWritten = new Position(ledger, id);
      }
      done.writeComplete(code, ledger, id, bookie, context);
    };
  }
}
