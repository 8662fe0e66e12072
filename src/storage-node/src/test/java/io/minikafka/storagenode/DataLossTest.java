package io.minikafka.storagenode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.storagenode.DataLoss.Gap;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster has an archive (ledger 1), a snapshot (2) and a log (3, 4 and the open 5). */
class DataLossTest {
  private MetadataRig cluster;
  private DataLoss loss;

  @BeforeEach
  void createCluster(@TempDir Path data) throws Exception {
    cluster = new MetadataRig(data);
    for (long id = 1; id <= 4; id++) {
      cluster.closedLedger(id, 10);
    }
    cluster.openLedger(5);
    cluster.setRoot(2, 3L, 4L, 5L);
    loss = new DataLoss(cluster.zk, cluster.ledgers);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void saysWhatIsLost() throws Exception {
    String loses = "lacks data that no other node has. Cluster orders loses ";
    String archive = "up to 1 ledger of older records";
    String log = "its latest changes, at most those since 1970-01-01T00:00:00Z";
    assertEquals(loses + archive, loss.describe(List.of(gap(1, 0))));
    assertEquals(loses + log, loss.describe(List.of(gap(4, 0))));
    assertEquals(loses + log + ", and " + archive, loss.describe(List.of(gap(1, 0), gap(4, 0))));
    assertEquals(
        loses + "its snapshot, and with it all its data",
        loss.describe(List.of(gap(1, 0), gap(2, 0))));
  }

  @Test
  void theLogEndsBeforeItsFirstGap() throws Exception {
    loss.accept(List.of(gap(5, 2), gap(3, 6), gap(4, 1)));
    assertEquals(List.of(3L), cluster.logs());
    assertEquals(5, cluster.ledger(3).getLastEntryId());
  }

  @Test
  void anotherNodesLaterGapDoesNotExtendTheLogAgain() throws Exception {
    Gap later = gap(5, 8);
    loss.accept(List.of(gap(5, 2)));
    loss.accept(List.of(later));
    assertTrue(cluster.ledger(5).isClosed());
    assertEquals(1, cluster.ledger(5).getLastEntryId());
  }

  @Test
  void aLostArchiveLeavesTheLogAndItsOwnLaterEntries() throws Exception {
    assertFalse(loss.isAccepted(1));
    loss.accept(List.of(gap(1, 3)));
    assertTrue(loss.isAccepted(1));
    assertEquals(List.of(3L, 4L, 5L), cluster.logs());
    assertEquals(9, cluster.ledger(1).getLastEntryId());
  }

  @Test
  void brokersMustStopOnlyForAGapInTheLog() throws Exception {
    assertFalse(loss.needsBrokersStopped(List.of(gap(4, 0))));
    cluster.registerBroker();
    assertTrue(loss.needsBrokersStopped(List.of(gap(4, 0))));
    assertFalse(loss.needsBrokersStopped(List.of(gap(1, 0))));
  }

  private Gap gap(long ledger, long entry) {
    return new Gap(ledger, cluster.ledger(ledger), entry);
  }
}
