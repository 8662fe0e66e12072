package io.minikafka.bookkeeper;

import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.LedgersContract;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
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
