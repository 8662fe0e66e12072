package io.minikafka.storagenode;

import java.io.IOException;
import java.util.Optional;
import org.apache.bookkeeper.bookie.DefaultEntryLogger;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.bookie.storage.EntryLogger;
import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;
import org.apache.bookkeeper.bookie.storage.ldb.SingleDirectoryDbLedgerStorage;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.stats.StatsLogger;

/** BookKeeper's storage with an {@link EntryStore}. BookKeeper creates it by its name. */
public final class NodeStorage extends DbLedgerStorage {
  /** Empty if the operator has set another entry logger or several ledger directories. */
  Optional<EntryStore> entryStore() {
    return getLedgerStorageList().getFirst() instanceof EntryStore store
        ? Optional.of(store)
        : Optional.empty();
  }

  @Override
  protected SingleDirectoryDbLedgerStorage newSingleDirectoryDbLedgerStorage(
      ServerConfiguration conf,
      LedgerManager ledgers,
      LedgerDirsManager dirs,
      LedgerDirsManager indexDirs,
      EntryLogger entryLogs,
      StatsLogger stats,
      long writeBytes,
      long readBytes,
      int readAheadEntries,
      long readAheadBytes)
      throws IOException {
    if (!(entryLogs instanceof DefaultEntryLogger) || conf.getLedgerDirs().length > 1) {
      return super.newSingleDirectoryDbLedgerStorage(
          conf,
          ledgers,
          dirs,
          indexDirs,
          entryLogs,
          stats,
          writeBytes,
          readBytes,
          readAheadEntries,
          readAheadBytes);
    }
    // It has not opened a file yet.
    entryLogs.close();
    return new EntryStore(
        new EntryStore.Parts(conf, ledgers, dirs, indexDirs, allocator),
        new EntryStore.Caches(writeBytes, readBytes, readAheadEntries, readAheadBytes),
        new CheckedEntryLogger(conf, dirs, allocator));
  }
}
