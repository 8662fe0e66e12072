package io.minikafka.bookkeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Chaos
class RefillIT {
  private static final int ENTRY_BYTES = 256 << 10;

  /** 750 MiB, which is more than a node's direct memory. */
  private static final int LARGE_ENTRIES = 3_000;

  private static final String FAST_DELETION = "-Dbookie.gcWaitTime=200";

  @TempDir Path root;

  @Test
  void aNodeRefillsALargeLedgerWhileOthersAreDeleted() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient()) {
      for (int i = 0; i < 3; i++) {
        cluster.addStorage().start("--bootstrap", FAST_DELETION);
      }
      for (Node node : cluster.storage()) {
        node.awaitOutput(" serves: ");
      }
      Node wiped = cluster.storage().get(0);
      Node source = cluster.storage().get(1);
      Node empty = cluster.storage().get(2);
      assertEquals(143, empty.terminate());

      try (StorageClient client = connect(cluster)) {
        Ledgers ledgers = client.ledgers();
        // The refill begins with the newest ledger.
        List<Long> deleted = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
          deleted.add(write(ledgers, 10));
        }
        long large = write(ledgers, LARGE_ENTRIES);
        empty.start().awaitOutput(" serves: ");

        wiped.wipe();
        wiped.start().awaitOutput("Refilling");
        for (long ledger : deleted) {
          ledgers.delete(ledger);
        }
        wiped.awaitOutput("Refilled");

        assertEquals(143, source.terminate());
        try (LedgerReader in = ledgers.open(large)) {
          for (int first = 0; first < LARGE_ENTRIES; first += 10) {
            List<byte[]> entries = in.read(first, 10);
            for (int i = 0; i < 10; i++) {
              assertArrayEquals(entry(first + i), entries.get(i));
            }
          }
        }
      }
    }
  }

  private static StorageClient connect(TestCluster cluster) throws IOException {
    return StorageClient.connect(
        new StorageOptions(cluster.voters(), "/ledgers", "refill", 2, 60_000, Optional.empty()));
  }

  private static long write(Ledgers ledgers, int entries) throws IOException {
    try (LedgerWriter out = ledgers.create()) {
      Queue<CompletableFuture<Void>> inFlight = new ArrayDeque<>();
      for (int i = 0; i < entries; i++) {
        inFlight.add(out.append(entry(i)));
        if (inFlight.size() > 16) {
          inFlight.remove().join();
        }
      }
      inFlight.forEach(CompletableFuture::join);
      return out.id();
    }
  }

  private static byte[] entry(int number) {
    byte[] entry = new byte[ENTRY_BYTES];
    Arrays.fill(entry, (byte) number);
    return entry;
  }
}
