import io.minikafka.storagenode.WriteCacheLock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.DuplicatedByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.apache.bookkeeper.bookie.BookieResources;
import org.apache.bookkeeper.bookie.CheckpointSource;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.stats.NullStatsLogger;

// Run by WriteCacheRaceIT on the storage node's class path. Arguments: a directory, and whether to
// install the workaround. Stalls one append inside the write cache while another thread flushes.

void main(String[] args) {
  try {
    run(args);
  } catch (Throwable e) {
    e.printStackTrace();
  }
  // BookKeeper's threads would keep the process alive.
  System.exit(0);
}

void run(String[] args) throws Exception {
  var conf = new ServerConfiguration();
  conf.setLedgerDirNames(new String[] {args[0]});
  conf.setBookieId("test");
  conf.setLedgerStorageClass(DbLedgerStorage.class.getName());
  conf.setProperty("dbStorage_writeCacheMaxSizeMb", 4);
  conf.setProperty("dbStorage_readAheadCacheMaxSizeMb", 4);
  var stats = NullStatsLogger.INSTANCE;
  var dirs =
      BookieResources.createLedgerDirsManager(conf, BookieResources.createDiskChecker(conf), stats);
  LedgerStorage storage =
      BookieResources.createLedgerStorage(
          conf, null, dirs, dirs, stats, UnpooledByteBufAllocator.DEFAULT);
  storage.setCheckpointSource(CheckpointSource.DEFAULT);
  if (Boolean.parseBoolean(args[1])) {
    WriteCacheLock.install(storage);
  }
  storage.setMasterKey(1, new byte[0]);
  storage.addEntry(entry(0));
  Thread flusher = new Thread(() -> flush(storage));
  storage.addEntry(
      new DuplicatedByteBuf(entry(1)) {
        // The cache calls one of these when it copies the entry, after it has chosen the place.
        @Override
        public boolean hasMemoryAddress() {
          stallOnce(flusher);
          return super.hasMemoryAddress();
        }

        @Override
        public int nioBufferCount() {
          stallOnce(flusher);
          return super.nioBufferCount();
        }
      });
  flusher.join();
  flush(storage);
  storage.addEntry(entry(2));
  storage.addEntry(entry(3));
  flush(storage);
  String result;
  try {
    result = storage.getEntry(1, 1).equals(entry(1)) ? "intact" : "corrupt";
  } catch (IOException e) {
    result = "corrupt: " + e;
  }
  IO.println(flusher.getState() == Thread.State.NEW ? "never stalled" : "entry 1 is " + result);
}

/** Until the flush has ended, or waits for the cache's lock. */
void stallOnce(Thread flusher) {
  if (flusher.getState() == Thread.State.NEW) {
    flusher.start();
    while (flusher.isAlive() && !(LockSupport.getBlocker(flusher) instanceof StampedLock)) {
      LockSupport.parkNanos(1_000_000);
    }
  }
}

ByteBuf entry(long id) {
  return Unpooled.buffer().writeLong(1).writeLong(id).writeLong(id - 1).writeZero(100);
}

void flush(LedgerStorage storage) {
  try {
    storage.flush();
  } catch (IOException e) {
    throw new UncheckedIOException(e);
  }
}
