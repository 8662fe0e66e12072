package io.minikafka.bookkeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.log.journal.LoopVolume;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Large entries, which storage nodes keep out of their journals. The nodes share one volume. */
@Chaos
@TestMethodOrder(OrderAnnotation.class)
class JournalBypassIT {
  private static final int LARGE_BYTES = 256 << 10;
  private static final int IN_FLIGHT = 16;

  @TempDir static Path root;
  private static LoopVolume volume;
  private static TestCluster cluster;

  @BeforeAll
  static void startStorage() throws Exception {
    volume = new LoopVolume(root, 4_096);
    cluster = new TestCluster(root).patient().storageFlags("-Dbookie.logSizeLimit=8388608");
    for (int i = 0; i < 3; i++) {
      cluster.addStorage().useDataDir(volume.root.resolve("node" + i)).start("--bootstrap");
    }
    for (Node node : cluster.storage()) {
      node.awaitOutput(" serves: ");
    }
  }

  @AfterAll
  static void stopStorage() throws IOException {
    try (var _ = volume;
        var _ = cluster) {}
  }

  @Test
  void theyAreNotWrittenToTheJournal() throws Exception {
    try (StorageClient client = connect();
        LedgerWriter out = writer(client.ledgers())) {
      long before = journalBytes();
      for (int i = 1; i <= 20; i++) {
        out.append(entry(i)).join();
      }
      long written = journalBytes() - before;
      assertTrue(written < LARGE_BYTES, "the journals grew by " + written);
    }
  }

  /** The first entry stays in the write cache, where BookKeeper looks for the last one. */
  @Test
  void aReaderSeesThemAfterASmallEntry() throws Exception {
    try (StorageClient client = connect();
        LedgerWriter out = writer(client.ledgers());
        LedgerReader in = client.ledgers().open(out.id())) {
      for (int i = 1; i <= 3; i++) {
        out.append(entry(i)).join();
      }
      assertHolds(in, 3);
    }
  }

  @Test
  void fencingKeepsEveryOneThatIsEverConfirmed() throws Exception {
    try (StorageClient leader = connect();
        StorageClient successor = connect()) {
      for (int round = 0; round < 3; round++) {
        LedgerWriter out = writer(leader.ledgers());
        AtomicInteger confirmed = new AtomicInteger(1);
        CompletableFuture<Void> writing = appendUntilFailure(out, confirmed);
        Node.await("some entries", () -> confirmed.get() > IN_FLIGHT);
        try (LedgerReader in = successor.ledgers().fence(out.id())) {
          assertThrows(CompletionException.class, writing::join);
          assertHolds(in, confirmed.get());
        }
      }
    }
  }

  /** First, while the kernel has not yet written back the files of the nodes' first start. */
  @Test
  @Order(1)
  void bypassedEntriesSurviveAPowerCutOfAllNodes() throws Throwable {
    AtomicInteger confirmed = new AtomicInteger(1);
    long ledger;
    try (StorageClient client = connect()) {
      LedgerWriter out = writer(client.ledgers());
      ledger = out.id();
      CompletableFuture<Void> writing = appendUntilFailure(out, confirmed);
      Node.await("a second entry log", () -> confirmed.get() > 50);
      volume.cutPower(() -> {});
      cluster.storage().forEach(Node::kill);
      volume.remount();
      for (Node node : cluster.storage()) {
        node.start();
      }
      // Until a node has checked its copy, it cannot tell a recovery where the ledger ends.
      for (Node node : cluster.storage()) {
        node.awaitOutput("this node has all its data");
      }
      assertThrows(CompletionException.class, writing::join);
    }
    try (StorageClient client = connect();
        LedgerReader in = client.ledgers().fence(ledger)) {
      assertHolds(in, confirmed.get());
    }
  }

  private static StorageClient connect() throws IOException {
    return StorageClient.connect(
        new StorageOptions(
            cluster.voters(),
            "/ledgers",
            "bypass",
            2,
            TestCluster.PATIENT_SESSION_MS,
            Optional.empty()));
  }

  /** With its first entry, which every node journals. */
  private static LedgerWriter writer(Ledgers ledgers) throws IOException {
    LedgerWriter out = ledgers.create();
    out.append(entry(0)).join();
    return out;
  }

  private static CompletableFuture<Void> appendUntilFailure(
      LedgerWriter out, AtomicInteger confirmed) {
    return CompletableFuture.runAsync(
        () -> {
          Queue<CompletableFuture<Void>> inFlight = new ArrayDeque<>();
          for (int i = 1; ; i++) {
            inFlight.add(out.append(entry(i)));
            if (inFlight.size() == IN_FLIGHT) {
              inFlight.remove().join();
              confirmed.incrementAndGet();
            }
          }
        },
        work -> Thread.ofPlatform().daemon().start(work));
  }

  private static void assertHolds(LedgerReader in, int entries) throws IOException {
    long end = in.end().entries();
    assertTrue(end >= entries, "%d entries were confirmed, but it has %d".formatted(entries, end));
    for (int i = 0; i < entries; i++) {
      assertArrayEquals(entry(i), in.read(i, 1).getFirst(), "entry " + i);
    }
  }

  /** Journals are sparse, so this counts the bytes that are not zero. */
  private static long journalBytes() throws IOException {
    long count = 0;
    for (Node node : cluster.storage()) {
      try (var files =
          Files.newDirectoryStream(node.dataDir().resolve("journal/current"), "*.txn")) {
        for (Path file : files) {
          for (byte stored : Files.readAllBytes(file)) {
            count += stored == 0 ? 0 : 1;
          }
        }
      }
    }
    assertTrue(count > 0, "no journal was found");
    return count;
  }

  private static byte[] entry(int number) {
    byte[] entry = new byte[number == 0 ? 100 : LARGE_BYTES];
    new Random(number).nextBytes(entry);
    return entry;
  }
}
