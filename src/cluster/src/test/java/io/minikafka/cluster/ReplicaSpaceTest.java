package io.minikafka.cluster;

import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.afterCrash;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static io.minikafka.cluster.SimBroker.put;
import static io.minikafka.cluster.SimBroker.segment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.sim.PowerOff;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Takeovers and deletions on storage that is nearly or completely full. */
class ReplicaSpaceTest {
  private static final int SEGMENT_BYTES = 100_000;

  /** The default intervals, so that only a lack of space starts anything in these tests. */
  private static final ReplicaSettings SETTINGS =
      new ReplicaSettings(DATA, 0, 1 << 30, 1 << 30, 900_000, 300_000, 16 << 20);

  private final MemoryStorage storage = new MemoryStorage();
  private SimBroker leader;
  private Disk disk;

  @BeforeEach
  void lead() throws IOException {
    PowerOff.keepOutOfLogs();
    SimBroker next = new SimBroker(storage, SETTINGS);
    if (leader != null) {
      next.clock.advance(leader.clock.millis() - next.clock.millis());
    }
    leader = next;
    disk = leader.replica.takeOver();
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      leader.advance(1_000);
    }
  }

  /** All but the last segment end up in one archive. */
  private void putTopic(String name, int segments) throws IOException {
    for (int i = 0; i < segments; i++) {
      put(disk, segment(name + "/0", i), bytes(i, SEGMENT_BYTES));
    }
    run(1);
  }

  private void putActiveSegments(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      put(disk, segment("active/" + i, 0), bytes(i, SEGMENT_BYTES));
    }
  }

  private void snapshot() {
    leader.advance(SETTINGS.snapshotIntervalMs());
  }

  private void snapshotAndDelete() {
    snapshot();
    leader.advance(SETTINGS.deleteDelayMs());
  }

  private void setUsedPercent(int percent) {
    storage.limitTotalBytes(storage.usedBytes() * 100 / percent);
  }

  @Test
  void theLogLeavesFullNodesBeforeTheNextSnapshot() throws IOException {
    Set<Long> onFullNodes = new HashSet<>();
    leadWithFullNodes(onFullNodes::contains);
    put(disk, DATA.resolve("before"), bytes(1, SEGMENT_BYTES));
    run(1);
    long full = root().logs().getLast();
    onFullNodes.add(full);
    run(1);
    int entries = storage.entries(full).size();

    put(disk, DATA.resolve("after"), bytes(2, SEGMENT_BYTES));
    assertEquals(entries, storage.entries(full).size(), "entries on the full nodes");
    assertFalse(root().snapshot().exists());
    assertEquals(
        Map.of("before", bytes(1, SEGMENT_BYTES), "after", bytes(2, SEGMENT_BYTES)),
        afterCrash(storage));
  }

  @Test
  void rollsAreLimitedIfEveryNewLedgerEndsUpOnFullNodes() throws IOException {
    leadWithFullNodes(_ -> true);
    run(60);
    assertEquals(8, root().logs().size());
  }

  private void leadWithFullNodes(LongPredicate isOnFullNodes) throws IOException {
    var client =
        storage.new Client() {
          @Override
          protected boolean isOnFullNodes(long ledgerId) {
            return isOnFullNodes.test(ledgerId);
          }
        };
    leader = new SimBroker(client, null, SETTINGS);
    disk = leader.replica.takeOver();
  }

  private Root root() throws IOException {
    return Root.decode(leader.client.read().orElseThrow().value());
  }

  @Test
  void repeatedTakeoversKeepTheUsageLevel() throws IOException {
    putTopic("t", 40);
    putActiveSegments(10);
    snapshotAndDelete();
    setUsedPercent(67);
    long before = storage.usedBytes();
    for (int i = 0; i < 8; i++) {
      lead();
      put(disk, DATA.resolve("checkpoint" + i), bytes(i, 10));
      run(10);
    }
    assertTrue(storage.usedBytes() < before + SEGMENT_BYTES, before + ", " + storage.usedBytes());
  }

  @Test
  void obsoleteLedgersAreDeletedAlthoughNoLeaderOutlastsTheDelay() throws IOException {
    putTopic("t", 20);
    snapshot();
    for (int minute = 1; minute <= 6; minute++) {
      assertTrue(
          minute > 4 || storage.usedBytes() > 39 * SEGMENT_BYTES, "deleted before the delay");
      lead();
      run(60);
    }
    assertTrue(storage.usedBytes() < 21 * SEGMENT_BYTES, "used: " + storage.usedBytes());
  }

  @Test
  void aDeletionFreesSpaceAlthoughNoSnapshotFits() throws IOException {
    putTopic("gone", 30);
    putTopic("kept", 30);
    putActiveSegments(10);
    snapshotAndDelete();
    setUsedPercent(97);
    long before = storage.usedBytes();
    lead();
    Disk.deleteTree(disk, DATA.resolve("gone"));
    Map<String, ByteBuffer> kept = contents(disk, DATA);
    run(40);
    assertTrue(storage.usedBytes() < before - 28 * SEGMENT_BYTES, "used: " + storage.usedBytes());
    assertEquals(kept, afterCrash(storage));
    assertEquals(List.of(), leader.fatal);
  }

  @Test
  void aSnapshotThatIsDueWaitsForSpace() throws IOException {
    putTopic("t", 40);
    putActiveSegments(10);
    snapshotAndDelete();
    setUsedPercent(90);
    long before = storage.usedBytes();
    put(disk, DATA.resolve("offsets"), bytes(1, 10));
    leader.client.observe(
        _ -> assertTrue(storage.usedBytes() < before + SEGMENT_BYTES, "a snapshot was begun"));
    snapshot();
    leader.client.observe(_ -> {});
    setUsedPercent(50);
    run(1);
    assertEquals(leader.clock.millis(), leader.replica.status().snapshotTimeMs());
  }

  @Test
  void anArchiveStaysWhileReplayNeedsItForALaterChange() throws IOException {
    putTopic("t", 2);
    putActiveSegments(10);
    snapshotAndDelete();
    try (DiskFile file = disk.open(segment("t/0", 0), Disk.Mode.WRITE)) {
      file.truncate(500);
      file.force();
    }
    setUsedPercent(97);
    lead();
    run(60);
    assertEquals(contents(disk, DATA), afterCrash(storage));
  }

  @Test
  void aNewLeaderKnowsThatStorageIsFullBeforeItsFirstWrite() throws IOException {
    putTopic("t", 10);
    setUsedPercent(90);
    lead();
    assertEquals(0, disk.usableBytes(DATA));
  }
}
