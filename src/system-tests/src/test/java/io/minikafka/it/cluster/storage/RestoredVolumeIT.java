package io.minikafka.it.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.bookkeeper.StorageOptions;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.PatchAgent;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Storage nodes whose directories went back in time or moved. The first two hold the ledgers. */
@Chaos
class RestoredVolumeIT {
  private static final String SERVES = " serves: ";
  private static final String BOOKIE_START = "io.minikafka.storagenode.SessionDriver#install";

  @TempDir Path root;
  private TestCluster cluster;
  private Node restored;
  private Node holder;
  private Node third;
  private StorageClient client;
  private LedgerWriter writer;
  private int written;

  @BeforeEach
  void openALedgerWhileTheThirdNodeIsDown() throws Exception {
    cluster = new TestCluster(root).patient();
    cluster.bootstrap();
    restored = cluster.storage().get(0);
    holder = cluster.storage().get(1);
    third = cluster.storage().get(2);
    assertEquals(143, third.terminate());
    client = connect();
    writer = client.ledgers().create();
    append(10);
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = cluster;
        var _ = client) {}
  }

  /** Neither the counter nor the file times give the restore away. */
  @Test
  void aSnapshotFromTheLastSecondDoesNotEndARecovery() throws Exception {
    third.start().awaitOutput(SERVES);
    Path copy = restored.copyData(root.resolve("copy"));
    append(200);
    killAll();
    for (String part : List.of("journal", "ledgers")) {
      Disk.deleteTree(new LocalDisk(), restored.dataDir().resolve(part));
      Files.move(copy.resolve(part), restored.dataDir().resolve(part));
    }
    // The other holder's ZooKeeper runs, but its bookie is slow to start.
    holder.javaOptions(PatchAgent.delayOnce(root, BOOKIE_START, 600_000)).start();
    third.start();
    restored.start().awaitOutput(SERVES);
    client = connect();
    assertFalse(fence(), "the restored node alone ended the recovery");

    // A node that has never seen the holder trusts its own disk 30 s after its start.
    restored.awaitOutput("which may have entries that it lacks");
    holder.kill();
    holder.javaOptions("").start();
    restored.awaitOutput("Checked");
    holder.kill();
    third.awaitOutput(SERVES);
    assertRecovered();
  }

  @Test
  void aRestoredVoterDoesNotElectALaggingOne() throws Exception {
    Path copy = restored.copyData(root.resolve("copy"));
    writer = client.ledgers().create();
    written = 0;
    append(200);
    killAll();
    restored.restoreData(copy).start();
    third.start();
    Node.await(
        "the lagging voter to stop waiting",
        () -> cluster.voters().get(2).probe(Optional.empty()).isEmpty());
    third.awaitOutput("its own directory is a copy");
    assertFalse(restored.output().contains(SERVES), restored.output());

    holder.start().awaitOutput("Checked");
    Node.await("the refill", () -> restored.output().contains("has all its data"));
    holder.kill();
    third.awaitOutput(SERVES);
    client = connect();
    assertRecovered();
  }

  @Test
  void aCopyOfAStoppedNodeIsNoticedAndTheWriterGoesOn() throws Exception {
    third.start().awaitOutput(SERVES);
    assertEquals(143, restored.terminate());
    Path copy = restored.copyData(root.resolve("copy"));
    restored.start().awaitOutput(SERVES);
    assertFalse(restored.output().contains("Checking"), restored.output());
    assertEquals(143, third.terminate());
    writer = client.ledgers().create();
    written = 0;
    append(200);
    third.start().awaitOutput(SERVES);
    restored.restoreData(copy).start().awaitOutput("Refilled");
    assertTrue(restored.output().contains("went back in time"), restored.output());
    append(10);
    holder.kill();
    assertRecovered();
  }

  @Test
  void twoNodesRecoverFromAPowerFailureThatTheThirdDoesNotSurvive() throws Exception {
    third.start().awaitOutput(SERVES);
    append(200);
    killAll();
    third.start();
    restored.start().awaitOutput("Checked");
    third.awaitOutput(SERVES);
    client = connect();
    assertRecovered();
  }

  /** With {@code -Dit.launcher}, an earlier release writes the directories. */
  @Test
  void completeDataStartsUnderAnotherPath() throws Exception {
    third.start().awaitOutput(SERVES);
    append(200);
    killAll();
    for (Node node : cluster.storage()) {
      node.useDataDir(Files.move(node.dataDir(), root.resolve(node + "-moved")));
      node.useLauncher(Path.of("target/minikafka").toAbsolutePath().toString()).start();
    }
    for (Node node : cluster.storage()) {
      node.awaitOutput("Checked: this node has all its data; entries copied: 0");
    }
    client = connect();
    assertRecovered();
  }

  private void killAll() throws IOException {
    client.close();
    cluster.storage().forEach(Node::kill);
  }

  private void append(int entries) {
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (int i = 0; i < entries; i++) {
      last = writer.append(entry(written++));
    }
    last.join();
  }

  private static byte[] entry(int number) {
    return new byte[] {(byte) number, 1, 2, 3};
  }

  private void assertRecovered() throws Exception {
    Node.await("the recovery", this::fence);
    try (LedgerReader in = client.ledgers().open(writer.id())) {
      assertEquals(new LedgerReader.End(written, true), in.end());
      List<byte[]> entries = in.read(0, written);
      for (int i = 0; i < written; i++) {
        assertArrayEquals(entry(i), entries.get(i));
      }
    }
  }

  private boolean fence() {
    try {
      client.ledgers().fence(writer.id()).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private StorageClient connect() throws IOException {
    return StorageClient.connect(
        new StorageOptions(cluster.voters(), "/ledgers", "restored", 2, 30_000, Optional.empty()));
  }
}
