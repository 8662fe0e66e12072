package io.minikafka.storagenode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import org.apache.bookkeeper.bookie.DefaultEntryLogger;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.bookie.LedgerDirsManager.NoWritableLedgerDirException;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.stats.NullStatsLogger;

/**
 * An entry logger on whose flush an acknowledgement can rest. Any thread.
 *
 * <p>BookKeeper's flush can return while compaction is still fsyncing the previous file, so flushes
 * are serialized here. It can also succeed after a failed write or fsync has lost data, so a
 * failure is remembered.
 */
final class CheckedEntryLogger extends DefaultEntryLogger {
  private final Object writeLock = new Object();
  private volatile boolean failed;

  CheckedEntryLogger(ServerConfiguration conf, LedgerDirsManager dirs, ByteBufAllocator allocator)
      throws IOException {
    super(conf, dirs, null, NullStatsLogger.INSTANCE, allocator);
  }

  /** Whether a write or fsync has ever failed. If not, every finished flush was complete. */
  boolean hasFailed() {
    return failed;
  }

  @Override
  public long addEntry(long ledger, ByteBuf entry) throws IOException {
    synchronized (writeLock) {
      try {
        return super.addEntry(ledger, entry);
      } catch (IOException e) {
        // A node without space for another file has written nothing.
        failed |= !(e instanceof NoWritableLedgerDirException);
        throw e;
      }
    }
  }

  @Override
  public void flush() throws IOException {
    synchronized (writeLock) {
      try {
        super.flush();
      } catch (IOException e) {
        failed = true;
        throw e;
      }
    }
  }
}
