package io.minikafka.storagenode;

import static io.minikafka.storagenode.TestStorage.entry;
import static io.minikafka.storagenode.TestStorage.release;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.format.Root;
import io.minikafka.suite.Extended;
import io.netty.buffer.Unpooled;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.bookkeeper.client.api.BKException.Code;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.versioning.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first node refills one ledger from two simulated nodes. */
@Extended
class RefillTest {
  private static final long LEDGER = 1;
  private static final int MANY_PASSES = 8;

  private static final class OtherNode {
    final Map<Long, byte[]> entries = new HashMap<>();
    int otherwise = Code.NoSuchEntryException;

    void has(long... ids) {
      for (long id : ids) {
        entries.put(id, entry(LEDGER, id));
      }
    }
  }

  @TempDir Path directory;
  private final OtherNode second = new OtherNode();
  private final OtherNode third = new OtherNode();
  private MetadataRig cluster;
  private NodeStorage storage;
  private Consent consent;
  private Refill refill;

  @BeforeEach
  void start() throws Exception {
    cluster = new MetadataRig(directory.resolve("zookeeper"));
    storage = TestStorage.open(directory.resolve("ledgers"), cluster.ledgers);
    consent = new Consent(directory);
    var znodes = new NodeZnodes(cluster.zk, MetadataRig.BOOKIES.getFirst().getId());
    refill = new Refill(cluster.ledgers, storage, znodes, consent, new PeerWait(true));
  }

  @AfterEach
  void stop() throws Exception {
    storage.shutdown();
    cluster.close();
  }

  @Test
  void copiesFromEitherNodeAndFencesAClosedLedger() throws Exception {
    cluster.closedLedger(LEDGER, 3);
    second.has(0, 2);
    third.has(1);
    startEmpty();
    assertTrue(storage.isFenced(LEDGER));
    assertTrue(completes());
    assertHas(0, 1, 2);
  }

  @Test
  void takesTheIntactCopyAndReportsTheCorruptOne() throws Exception {
    cluster.closedLedger(LEDGER, 1);
    second.has(0);
    second.entries.get(0L)[36] ^= 1;
    third.has(0);
    startEmpty();
    assertTrue(completes());
    assertHas(0);
    assertNotNull(cluster.zk.exists(MetadataRig.SHARD + "/corrupt/" + LEDGER, false));
  }

  @Test
  void anOpenLedgerEndsWhereAHolderDeniesTheEntry() throws Exception {
    cluster.openLedger(LEDGER);
    second.has(0, 1);
    third.otherwise = Code.BookieHandleNotAvailableException;
    startEmpty();
    assertTrue(completes());
    assertHas(0, 1);
    assertFalse(storage.isFenced(LEDGER));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ifNoHolderIsSureOnlyACurrentDiskEndsAnOpenLedger(boolean outdated) throws Exception {
    cluster.openLedger(LEDGER);
    second.otherwise = Code.DataUnknownException;
    third.otherwise = Code.DataUnknownException;
    if (outdated) {
      refill.markOutdated();
    }
    refill.prepare();
    assertEquals(!outdated, completes());
    assertEquals(outdated, refill.hasLostData());
  }

  @Test
  void aNodeThatIsDownIsAwaitedAndNothingIsCalledLost() throws Exception {
    cluster.closedLedger(LEDGER, 1);
    third.otherwise = Code.BookieHandleNotAvailableException;
    startEmpty();
    assertFalse(completes());
    assertFalse(refill.hasLostData());
    assertEquals(Optional.empty(), consent.request());
    third.has(0);
    assertTrue(completes());
    assertHas(0);
  }

  @Test
  void aLossNeedsConsentThatFollowsTheRequest() throws Exception {
    cluster.closedLedger(LEDGER, 3);
    second.has(0, 2);
    Files.createFile(directory.resolve(Consent.FILE));
    startEmpty();
    assertFalse(completes());
    assertTrue(refill.hasLostData());
    Files.createFile(directory.resolve(Consent.FILE));
    assertTrue(completes());
    assertHas(0, 2);
  }

  @Test
  void theLogIsNotTruncatedUnderARunningBroker() throws Exception {
    cluster.closedLedger(LEDGER, 3);
    cluster.setRoot(Root.Snapshot.NO_LEDGER, LEDGER);
    cluster.registerBroker();
    startEmpty();
    assertFalse(completes());
    Files.createFile(directory.resolve(Consent.FILE));
    assertFalse(completes());
    assertEquals(2, cluster.ledger(LEDGER).getLastEntryId());
  }

  @Test
  void aLedgerThatIsDeletedMeanwhileIsNotLost() throws Exception {
    cluster.closedLedger(LEDGER, 3);
    startEmpty();
    cluster.ledgers.removeLedgerMetadata(LEDGER, Version.ANY).join();
    assertTrue(completes());
  }

  private void startEmpty() throws Exception {
    refill.markOutdated();
    refill.prepare();
    assertTrue(refill.isUnchecked(LEDGER));
  }

  private boolean completes() throws Exception {
    for (int pass = 0; pass < MANY_PASSES; pass++) {
      if (refill.checkAll(client())) {
        return true;
      }
    }
    return false;
  }

  private BookieClient client() {
    InvocationHandler reads =
        (_, method, arguments) -> {
          assertEquals("readEntry", method.getName());
          OtherNode node = arguments[0].equals(MetadataRig.BOOKIES.get(1)) ? second : third;
          long id = (long) arguments[2];
          var callback = (ReadEntryCallback) arguments[3];
          if (node.entries.containsKey(id)) {
            callback.readEntryComplete(
                Code.OK, LEDGER, id, Unpooled.wrappedBuffer(node.entries.get(id)), null);
          } else {
            callback.readEntryComplete(node.otherwise, LEDGER, id, null, null);
          }
          return null;
        };
    return (BookieClient)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {BookieClient.class}, reads);
  }

  private void assertHas(long... ids) throws Exception {
    for (long id : ids) {
      assertArrayEquals(entry(LEDGER, id), release(storage.getEntry(LEDGER, id)));
    }
  }
}
