package io.minikafka.storagenode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.LocalizedLedgers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.apache.bookkeeper.meta.LedgerManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalizedLedgersTest {
  @TempDir Path dir;

  @Test
  void noListingLacksALedgerBeforeOrAfterItIsRenamed() throws Exception {
    try (var rig = new MetadataRig(dir)) {
      var localized = new LocalizedLedgers(rig.zk, ClusterMetadata.LEDGERS);
      LedgerManager collector = localized.protect(rig.ledgers);
      rig.closedLedger(1, 5);
      assertEquals(Set.of(1L), collector.getLedgerRanges(0).next().getLedgers());

      createInPersian(rig, 29);
      assertEquals(Set.of(1L), rig.ledgers.getLedgerRanges(0).next().getLedgers());
      assertThrows(IllegalStateException.class, () -> collector.getLedgerRanges(0));

      localized.renameAll();
      assertEquals(Set.of(1L, 29L), collector.getLedgerRanges(0).next().getLedgers());
      assertEquals(7, rig.ledger(29).getLength());
    }
  }

  @Test
  void conflictingZnodesAreNamedAndKept() throws Exception {
    try (var rig = new MetadataRig(dir)) {
      rig.closedLedger(1, 5);
      createInPersian(rig, 1);
      var localized = new LocalizedLedgers(rig.zk, ClusterMetadata.LEDGERS);
      String message = assertThrows(IOException.class, localized::renameAll).getMessage();
      for (String path : Set.of("/ledgers/00/0000/L0001", "/ledgers/۰۰/۰۰۰۰/L۰۰۰۱")) {
        assertTrue(message.contains(path), message);
        assertNotNull(rig.zk.exists(path, false));
      }
    }
  }

  private static void createInPersian(MetadataRig rig, long id) {
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.of("fa", "IR"));
    try {
      rig.closedLedger(id, 7);
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
  }
}
