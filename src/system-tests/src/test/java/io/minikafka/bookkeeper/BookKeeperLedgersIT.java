package io.minikafka.bookkeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.cluster.ledger.EntryCopies;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.LedgersContract;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Chaos
class BookKeeperLedgersIT extends LedgersContract {
  @TempDir static Path root;
  private static TestCluster storage;

  private final List<StorageClient> clients = new ArrayList<>();

  @BeforeAll
  static void startStorage() throws Exception {
    storage = new TestCluster(root).patient();
    storage.bootstrap();
  }

  @AfterAll
  static void stopStorage() throws IOException {
    if (storage != null) {
      storage.close();
    }
  }

  @AfterEach
  void disconnect() throws IOException {
    for (StorageClient client : clients) {
      client.close();
    }
  }

  @Test
  void appendsOutlastAStallOfAllNodes() throws Exception {
    Ledgers ledgers = ledgers("stall");
    LedgerWriter writer = ledgers.create();
    writer.append(new byte[] {0}).get();
    List<CompletableFuture<Void>> appends = new ArrayList<>();
    try {
      for (Node node : storage.storage()) {
        node.suspend();
      }
      for (byte entry = 1; entry < 5; entry++) {
        appends.add(writer.append(new byte[] {entry}));
      }
      // A write times out after a third of the session, which is checked once a second.
      Thread.sleep(TestCluster.PATIENT_SESSION_MS / 3 + 2_000);
    } finally {
      for (Node node : storage.storage()) {
        node.resume();
      }
    }

    for (CompletableFuture<Void> append : appends) {
      append.get();
    }
    writer.close();
    LedgerReader reader = ledgers.open(writer.id());
    List<EntryCopies> copies = reader.inspect(0, 5);
    reader.close();
    for (byte entry = 0; entry < 5; entry++) {
      assertArrayEquals(new byte[] {entry}, copies.get(entry).bytes());
      assertEquals(2, copies.get(entry).intactCopies());
    }
  }

  @Override
  protected Ledgers ledgers(String clusterId) throws IOException {
    return connect(clusterId).ledgers();
  }

  @Override
  protected RootStore rootStore(String clusterId) throws IOException {
    return connect(clusterId).rootStore();
  }

  private StorageClient connect(String clusterId) throws IOException {
    clients.add(
        StorageClient.connect(
            new StorageOptions(
                storage.voters(),
                "/ledgers",
                clusterId,
                2,
                TestCluster.PATIENT_SESSION_MS,
                Optional.empty())));
    return clients.getLast();
  }
}
