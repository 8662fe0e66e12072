package io.minikafka.storagenode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.bookkeeper.bookie.BookieResources;
import org.apache.bookkeeper.bookie.CheckpointSource;
import org.apache.bookkeeper.bookie.Checkpointer;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.stats.NullStatsLogger;

/** A bookie's storage without the bookie, and entries for it. */
final class TestStorage {
  private TestStorage() {}

  static ServerConfiguration configuration(Path directory) {
    var conf = new ServerConfiguration();
    conf.setAllowLoopback(true).setAdvertisedAddress("127.0.0.1");
    conf.setLedgerDirNames(new String[] {directory.toString()});
    conf.setLedgerStorageClass(NodeStorage.class.getName());
    conf.setEntryLogFilePreAllocationEnabled(false);
    conf.setProperty("dbStorage_writeCacheMaxSizeMb", 2);
    conf.setProperty("dbStorage_readAheadCacheMaxSizeMb", 0);
    conf.setProperty("dbStorage_readAheadCacheBatchSize", 0);
    return conf;
  }

  static NodeStorage open(Path directory, LedgerManager ledgers) throws IOException {
    Files.createDirectories(directory.resolve("current"));
    ServerConfiguration conf = configuration(directory);
    var dirs =
        new LedgerDirsManager(conf, conf.getLedgerDirs(), BookieResources.createDiskChecker(conf));
    LedgerStorage storage =
        BookieResources.createLedgerStorage(
            conf, ledgers, dirs, dirs, NullStatsLogger.INSTANCE, UnpooledByteBufAllocator.DEFAULT);
    storage.setCheckpointSource(CheckpointSource.DEFAULT);
    storage.setCheckpointer(Checkpointer.NULL);
    return (NodeStorage) storage;
  }

  /** An entry of one byte as BookKeeper's client sends it: header, CRC32C and payload. */
  static byte[] entry(long ledger, long id) {
    ByteBuffer entry =
        ByteBuffer.allocate(37).putLong(ledger).putLong(id).putLong(id - 1).putLong(id + 1);
    var checksum = new CRC32C();
    checksum.update(entry.array(), 0, entry.position());
    checksum.update((int) id);
    return entry.putInt((int) checksum.getValue()).put((byte) id).array();
  }

  static byte[] release(ByteBuf entry) {
    byte[] bytes = ByteBufUtil.getBytes(entry);
    entry.release();
    return bytes;
  }
}
