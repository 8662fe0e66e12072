package io.minikafka.storagenode;

import static io.minikafka.storagenode.TestStorage.entry;
import static io.minikafka.storagenode.TestStorage.release;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryStoreTest {
  private static final long LEDGER = 7;
  private static final byte[] KEY = {1};

  @TempDir Path directory;
  private NodeStorage storage;
  private EntryStore store;

  @BeforeEach
  void createLedger() throws IOException {
    storage = TestStorage.open(directory.resolve("live"), null);
    store = storage.entryStore().orElseThrow();
    store.setMasterKey(LEDGER, KEY);
  }

  @AfterEach
  void stop() throws InterruptedException {
    storage.shutdown();
  }

  @Test
  void bypassesTheJournalOnlyForAJournaledWritableLedger() throws IOException {
    assertFalse(store.accepts(LEDGER, KEY), "a crash would forget the ledger");
    store.journaled(LEDGER);
    assertTrue(store.accepts(LEDGER, KEY));
    assertFalse(store.accepts(LEDGER, new byte[] {2}));
    store.setFenced(LEDGER);
    assertFalse(store.accepts(LEDGER, KEY));
  }

  @Test
  void aDeletedLedgerIsNotWritten() throws IOException {
    store.journaled(LEDGER);
    store.deleteLedger(LEDGER);
    store.setMasterKey(LEDGER, KEY);
    assertFalse(store.accepts(LEDGER, KEY));
  }

  @Test
  void storedEntriesAreInTheFilesWithoutAFlush() throws Exception {
    store.store(List.of(buffer(0), buffer(1)));

    Path live = directory.resolve("live");
    Path copy = directory.resolve("copy");
    try (var files = Files.walk(live)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(live.relativize(file)));
      }
    }
    storage.shutdown();
    storage = TestStorage.open(copy, null);
    assertArrayEquals(entry(LEDGER, 0), release(storage.getEntry(LEDGER, 0)));
    assertArrayEquals(entry(LEDGER, 1), release(storage.getEntry(LEDGER, 1)));
  }

  @Test
  void theLastEntryIsTheNewestOfTheCacheAndTheFiles() throws Exception {
    store.addEntry(buffer(0));
    store.journaled(LEDGER);
    store.store(List.of(buffer(1)));
    assertArrayEquals(entry(LEDGER, 1), release(store.getLastEntry(LEDGER)));
    store.addEntry(buffer(2));
    assertArrayEquals(entry(LEDGER, 2), release(store.getLastEntry(LEDGER)));
  }

  @Test
  void aClosedStoreRefusesEntries() throws Exception {
    NodeStorage other = TestStorage.open(directory.resolve("other"), null);
    EntryStore closed = other.entryStore().orElseThrow();
    other.shutdown();
    assertThrows(IOException.class, () -> closed.store(List.of(buffer(0))));
  }

  private static ByteBuf buffer(long id) {
    return Unpooled.wrappedBuffer(entry(LEDGER, id));
  }
}
