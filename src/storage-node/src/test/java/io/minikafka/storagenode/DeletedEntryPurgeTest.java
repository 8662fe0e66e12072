package io.minikafka.storagenode;

import static io.minikafka.storagenode.TestStorage.entry;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.membership.node.StorageRoles;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.bookie.BookieResources;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.BookieServiceInfo;
import org.apache.bookkeeper.versioning.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DeletedEntryPurgeTest {
  private static final long LIVE = 1;
  private static final long DELETED = 2;
  private static final int LIVE_ENTRIES = 50;
  private static final String SECRET = "a-secret-value";

  @Test
  void removesADeletedLedgerFromOpenFilesThatAreMostlyLive(
      @TempDir Path metadata, @TempDir Path disk) throws Exception {
    try (var cluster = new MetadataRig(metadata)) {
      cluster.openLedger(LIVE);
      cluster.openLedger(DELETED);
      NodeStorage storage = TestStorage.open(disk, cluster.ledgers);
      GuardedBookie bookie = start(disk, storage);
      try {
        add(bookie, entry(DELETED, 0), SECRET.getBytes(ISO_8859_1));
        for (int id = 0; id < LIVE_ENTRIES; id++) {
          add(bookie, entry(LIVE, id));
        }
        storage.flush();
        cluster.ledgers.removeLedgerMetadata(DELETED, Version.ANY).join();
        storage.forceGC();
        while (storage.isInForceGC()) {
          Thread.sleep(10);
        }
        storage.flush();
        assertFalse(storage.ledgerExists(DELETED));
        assertEquals(List.of("log", "txn"), typesOfFilesWithSecret(disk), "BookKeeper alone");

        new DeletedEntryPurge(bookie, storage.entryStore().orElseThrow()).run();
        // The journal moves its mark around the time of a response, so wait for one more.
        bookie.probeJournal();
        storage.flush();
        assertEquals(List.of(), typesOfFilesWithSecret(disk));
        add(bookie, entry(LIVE, LIVE_ENTRIES));
      } finally {
        bookie.shutdown();
      }

      GuardedBookie restarted = start(disk, TestStorage.open(disk, cluster.ledgers));
      try {
        for (int id = 0; id <= LIVE_ENTRIES; id++) {
          assertArrayEquals(entry(LIVE, id), TestStorage.release(restarted.readEntry(LIVE, id)));
        }
      } finally {
        restarted.shutdown();
      }
    }
  }

  private static GuardedBookie start(Path disk, NodeStorage storage) throws Exception {
    ServerConfiguration conf = TestStorage.configuration(disk);
    conf.setJournalDirName(disk.toString()).setMaxBackupJournals(0).setFlushInterval(600_000);
    conf.setJournalRemovePagesFromCache(false);
    conf.setProperty("journalPreAllocSizeMB", 1);
    var disks = BookieResources.createDiskChecker(conf);
    var dirs = new LedgerDirsManager(conf, conf.getLedgerDirs(), disks);
    var parts =
        new GuardedBookie.Parts(
            storage, disks, dirs, dirs, UnpooledByteBufAllocator.DEFAULT, Optional.empty());
    var bookie =
        new GuardedBookie(
            conf,
            null,
            parts,
            BookieServiceInfo.EMPTY,
            _ -> false,
            new WriteStats(),
            new StorageRoles(false));
    bookie.start();
    return bookie;
  }

  private static void add(GuardedBookie bookie, byte[]... entry) throws Exception {
    var result = new CompletableFuture<Integer>();
    bookie.addEntry(
        Unpooled.copiedBuffer(entry),
        false,
        (code, _, _, _, _) -> result.complete(code),
        null,
        new byte[0]);
    assertEquals(0, result.get());
  }

  private static List<String> typesOfFilesWithSecret(Path disk) throws IOException {
    List<String> types = new ArrayList<>();
    try (var files = Files.walk(disk)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
          types.add(file.toString().replaceAll(".*[.]", ""));
        }
      }
    }
    return types.stream().sorted().toList();
  }
}
