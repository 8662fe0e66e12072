package io.minikafka.storagenode;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.minikafka.bookkeeper.peer.FreeSpacePlacement;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.bookkeeper.peer.PeerTlsHandlers;
import java.net.InetAddress;
import java.util.Optional;
import org.apache.bookkeeper.conf.ServerConfiguration;

/** The bookie's configuration, for entries of about 256 KiB and a process of 1 GiB. */
final class BookieSettings {
  private static final int MIB = 1 << 20;

  private BookieSettings() {}

  static ServerConfiguration of(
      NodeConfig config, NodeDirectory directory, InetAddress listen, Optional<PeerTls> tls) {
    ServerConfiguration conf = new ServerConfiguration();
    conf.setMetadataServiceUri(
        "zk+hierarchical://"
            + Peer.join(config.voters()).replace(',', ';')
            + ClusterMetadata.LEDGERS);
    conf.setZkTimeout(4_000);
    conf.setZkRetryBackoffStartMs(100);
    conf.setZkRetryBackoffMaxMs(1_000);
    conf.setAdvertisedAddress(config.self().host());
    conf.setBookiePort(config.self().bookiePort());
    conf.setAllowLoopback(true);
    if (!listen.isAnyLocalAddress()) {
      // With any value here, the bookie listens only on its advertised address.
      conf.setListeningInterface("advertised");
    }
    conf.setJournalDirName(directory.journal().toString());
    conf.setLedgerDirNames(new String[] {directory.ledgers().toString()});
    durability(conf);
    memory(conf);
    freeingSpace(conf);
    if (tls.isPresent()) {
      PeerTlsHandlers.enable(conf, tls.get());
      conf.setBookieAuthProviderFactoryClass(RequireTls.class.getName());
    }
    config.overrides("bookie.").forEach(conf::setProperty);
    return conf;
  }

  private static void durability(ServerConfiguration conf) {
    conf.setJournalSyncData(true);
    conf.setJournalFlushWhenQueueEmpty(true);
    // Only DbLedgerStorage, which this extends, can record that a refill is unfinished.
    conf.setLedgerStorageClass(NodeStorage.class.getName());
    conf.setDataIntegrityCheckingEnabled(true);
    conf.setDataIntegrityStampMissingCookiesEnabled(true);
    // Seconds after which the other nodes replace the copies of a missing one.
    conf.setLostBookieRecoveryDelay(600);
    conf.setVerifyMetadataOnGc(true);
  }

  private static void memory(ServerConfiguration conf) {
    conf.setProperty("dbStorage_writeCacheMaxSizeMb", 64);
    // A cached entry would hide from a scrub that its copy on the disk is corrupt.
    conf.setProperty("dbStorage_readAheadCacheMaxSizeMb", 0);
    conf.setProperty("dbStorage_readAheadCacheBatchSize", 0);
    // By default, an entry is read from its file 512 bytes at a time.
    conf.setReadBufferBytes(64 << 10);
    // The kernel takes large writes at a lower cost per byte.
    conf.setWriteBufferBytes(MIB);
    conf.setProperty("dbStorage_rocksDB_blockCacheSize", 16 * MIB);
    conf.setProperty("dbStorage_rocksDB_writeBufferSizeMB", 8);
    // Its setter writes another property.
    conf.setProperty("allocatorPoolingConcurrency", 2);
    conf.setServerNumIOThreads(2);
    // An append only queues its entry, so another thread would cost more than the work.
    conf.setNumAddWorkerThreads(0);
    conf.setNumReadWorkerThreads(4);
    conf.setNumHighPriorityWorkerThreads(2);
    // Without it, responses to a slow reader, such as a refilling node, pile up without a limit.
    conf.setWaitTimeoutOnResponseBackpressureMillis(1_000);
    conf.setServerWriteBufferLowWaterMark(4 * MIB);
    conf.setServerWriteBufferHighWaterMark(8 * MIB);
    // For the clients that refill and re-replicate. RequestTimeouts needs a single I/O thread.
    conf.setProperty("numIOThreads", 1);
    conf.setProperty("numWorkerThreads", 1);
    conf.setProperty("reorderReadSequenceEnabled", true);
    conf.setRereplicationEntryBatchSize(16);
  }

  /** By default, deleted data can stay for a day and old journals take 10 GiB. */
  private static void freeingSpace(ServerConfiguration conf) {
    conf.setMaxJournalSizeMB(64);
    conf.setMaxBackupJournals(0);
    conf.setEntryLogSizeLimit(128L * MIB);
    conf.setGcWaitTime(60_000);
    // A node that returns after its copies were replaced still holds them, by default for a day.
    // Until they are gone it has no space to repair another node, so brokers may refuse writes.
    conf.setGcOverreplicatedLedgerWaitTime(5, MINUTES);
    conf.setMinorCompactionInterval(120);
    conf.setMajorCompactionInterval(300);
    conf.setIsThrottleByBytes(true);
    conf.setCompactionRateByBytes(32 * MIB);
    // Above this usage, garbage is collected every 10 s. Three nodes are full at 57%, so the
    // default of 90% would never be reached.
    conf.setDiskUsageWarnThreshold(0.4f);
    // Deleting data takes a leader, and a leader needs writable nodes. Brokers and repairs stop far
    // below this, and earlier releases have filled nodes to the default of 95%.
    conf.setDiskUsageThreshold(FreeSpacePlacement.READ_ONLY_PERCENT / 100f);
    conf.setIsForceGCAllowWhenNoSpace(true);
  }
}
