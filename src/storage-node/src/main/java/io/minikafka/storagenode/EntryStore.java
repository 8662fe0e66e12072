package io.minikafka.storagenode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.bookkeeper.bookie.BookieException;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.bookie.storage.ldb.SingleDirectoryDbLedgerStorage;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.stats.NullStatsLogger;

/**
 * BookKeeper's storage for one directory, which can also store entries durably without the journal
 * and the write cache. The files are the same as if the write cache had flushed them. Any thread.
 */
final class EntryStore extends SingleDirectoryDbLedgerStorage {
  private static final long NONE = -1;

  /** What BookKeeper builds the storage from. */
  record Parts(
      ServerConfiguration conf,
      LedgerManager ledgers,
      LedgerDirsManager dirs,
      LedgerDirsManager indexDirs,
      ByteBufAllocator allocator) {}

  /** The sizes that BookKeeper derives from its settings. */
  record Caches(long writeBytes, long readBytes, int readAheadEntries, long readAheadBytes) {}

  private final CheckedEntryLogger entryLogs;

  /** The last entry that {@link #store} has stored, for each ledger that it may be used for. */
  private final Map<Long, Long> lastStored = new ConcurrentHashMap<>();

  // Guarded by flushMutex.
  private boolean closed;

  EntryStore(Parts parts, Caches caches, CheckedEntryLogger entryLogs) throws IOException {
    super(
        parts.conf,
        parts.ledgers,
        parts.dirs,
        parts.indexDirs,
        entryLogs,
        NullStatsLogger.INSTANCE,
        parts.allocator,
        caches.writeBytes,
        caches.readBytes,
        caches.readAheadEntries,
        caches.readAheadBytes);
    this.entryLogs = entryLogs;
    registerLedgerDeletionListener(lastStored::remove);
  }

  static long ledgerId(ByteBuf entry) {
    return entry.getLong(entry.readerIndex());
  }

  static long entryId(ByteBuf entry) {
    return entry.getLong(entry.readerIndex() + Long.BYTES);
  }

  /** Call when the journal has fsynced an entry, and with it the fact that its ledger exists. */
  void journaled(long ledger) {
    lastStored.putIfAbsent(ledger, NONE);
  }

  /** Whether {@link #store} may be used. Otherwise BookKeeper's own path has the right response. */
  boolean accepts(long ledger, byte[] masterKey) {
    return !entryLogs.hasFailed()
        && lastStored.containsKey(ledger)
        && isWritable(ledger, masterKey);
  }

  /** Whether the ledger exists, has this key and is not fenced. */
  boolean isWritable(long ledger, byte[] masterKey) {
    try {
      return Arrays.equals(masterKey, readMasterKey(ledger)) && !isFenced(ledger);
    } catch (IOException | BookieException _) {
      return false;
    }
  }

  /** Fsyncs the entries in the entry log and then their locations, which makes them readable. */
  void store(List<ByteBuf> entries) throws IOException {
    // Compaction takes this lock before it removes a file, so it cannot overtake the locations.
    flushMutex.lock();
    try {
      if (closed) {
        throw new IOException("the storage is closed");
      }
      append(entries);
    } finally {
      flushMutex.unlock();
    }
    for (ByteBuf entry : entries) {
      lastStored.computeIfPresent(ledgerId(entry), (_, last) -> Math.max(last, entryId(entry)));
    }
  }

  private void append(List<ByteBuf> entries) throws IOException {
    try (var locations = getEntryLocationIndex().newBatch()) {
      for (ByteBuf entry : entries) {
        long location = entryLogs.addEntry(ledgerId(entry), entry);
        getEntryLocationIndex().addLocation(locations, ledgerId(entry), entryId(entry), location);
      }
      entryLogs.flush();
      if (entryLogs.hasFailed()) {
        throw new IOException("an earlier write to the entry log has failed");
      }
      locations.flush();
    }
  }

  /** Lets compaction reach all entries that are on the disk so far. */
  void rollEntryLog() throws IOException {
    flushMutex.lock();
    try {
      if (!closed) {
        entryLogs.roll();
      }
    } finally {
      flushMutex.unlock();
    }
  }

  /** Waits for a write to the entry log that is in flight. */
  @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
  void awaitFlush() {
    flushMutex.lock();
    flushMutex.unlock();
  }

  /** BookKeeper assumes that an entry in the write cache is newer than all in the entry logs. */
  @Override
  public ByteBuf getLastEntry(long ledger) throws IOException, BookieException {
    long stored = lastStored.getOrDefault(ledger, NONE);
    ByteBuf found = super.getLastEntry(ledger);
    if (entryId(found) >= stored) {
      return found;
    }
    found.release();
    return getEntry(ledger, stored);
  }

  @Override
  public void shutdown() throws InterruptedException {
    flushMutex.lock();
    try {
      closed = true;
    } finally {
      flushMutex.unlock();
    }
    super.shutdown();
  }
}
