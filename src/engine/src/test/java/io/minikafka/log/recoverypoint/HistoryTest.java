package io.minikafka.log.recoverypoint;

import static io.minikafka.log.recoverypoint.BackupRig.DAY;
import static io.minikafka.log.recoverypoint.BackupRig.HOUR;
import static io.minikafka.log.recoverypoint.BackupRig.MINUTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.directory.Backup;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.Disk;
import io.minikafka.log.LogBench;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.TopicPoints;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the history keeps after damage and mistakes, and what it deletes. */
@Extended
class HistoryTest {
  private final BackupRig rig = new BackupRig(1, new MemoryBucket());
  private final List<String> records = new ArrayList<>();

  /** Leaves 38 records in the bucket's segments, and two on the volume. */
  @BeforeEach
  void backUp() throws IOException {
    rig.start();
    rig.configure("orders", LogBench.segments(1000));
    rig.configure("other", LogBench.segments(1000));
    for (int i = 0; i < 40; i++) {
      records.add("secret-%0300d".formatted(i));
      rig.append("orders", records.getLast());
    }
    rig.append("other", "x".repeat(800));
    rig.pass(MINUTE);
    rig.pass(MINUTE);
    assertFalse(keys("data/").isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "'', false, 1",
    "'', true, 1",
    "'', true, 2",
    "remote, false, 1",
    "remote, true, 1",
    "remote, true, 2"
  })
  void theLastSoundPointOutlivesFilesLostFromTheVolume(
      String removed, boolean checkpointLost, int starts) throws IOException {
    Set<String> data = keys("data/");
    rig.disk.processKill();
    Disk.deleteTree(rig.disk, BackupRig.directory("orders").resolve(removed));
    if (checkpointLost) {
      rig.destroyCheckpoints();
    }
    for (int i = 0; i < starts; i++) {
      rig.disk.processKill();
      rig.start();
      rig.bench.advanceMs(10_000);
    }
    rig.passHours(9 * 24);

    assertEquals(data, keys("data/"));
    assertTrue(holds(records.getLast()), "the last record is gone");
    assertTrue(rig.status().problems() > 0);
    assertThrows(IOException.class, rig.rounds::eraseHistory);
    PointHistory history = rig.points().history();
    assertThrows(
        BucketRestore.IncompletePointException.class,
        () -> rig.restore(history.latest(), Set.of()));

    // An operator deletes the damaged topic before restoring it.
    rig.delete("orders");
    rig.passHours(4);
    assertEquals(0, rig.status().problems());
    assertEquals(
        records, rig.restore(history.newestSound().orElseThrow(), Set.of("orders")).read("orders"));
  }

  @Test
  void aLossIsReportedAcrossRestartsUntilItIsAccepted() throws IOException {
    rig.disk.processKill();
    rig.disk.delete(BackupRig.directory("orders").resolve("remote"));
    rig.destroyCheckpoints();
    for (int i = 0; i < 2; i++) {
      rig.disk.processKill();
      rig.start();
      rig.passHours(1);
      assertEquals(
          List.of(
              new Backup.Problem(
                  "orders", 0, "offsets 0 to 37 are missing from the data directory")),
          rig.status().losses());
    }
    rig.rounds.acceptLoss();
    assertEquals(0, rig.status().problems());
    rig.passHours(8 * 24);
    assertEquals(Set.of(), keys("data/"));
  }

  @Test
  void aReportedLossOutlivesTheCheckpointThatRevealedIt() throws IOException {
    rig.disk.processKill();
    Disk.deleteTree(rig.disk, BackupRig.directory("orders"));
    for (int i = 0; i < 2; i++) {
      rig.start();
      rig.passHours(1);
      assertTrue(rig.status().problems() > 0, "start " + i);
      rig.disk.processKill();
      rig.destroyCheckpoints();
    }
  }

  /** S3 refuses the requests of a machine whose clock is wrong, so no point has the wrong time. */
  @Test
  void aClockJumpDuringWhichTheBucketRefusesRequestsIsRecorded() throws IOException {
    rig.configure("orders", LogBench.retention(1000, -1, DAY));
    rig.pass(MINUTE);
    HistoryEntry point = rig.points().history().latest();
    rig.bench.millis += 365 * DAY;
    rig.bucket.always(MemoryBucket.Fault.REFUSED);
    assertThrows(IOException.class, () -> rig.pass(10 * MINUTE));
    rig.bench.millis -= 365 * DAY;
    rig.bucket.always(MemoryBucket.Fault.NONE);
    rig.passHours(3 * 24);
    assertTrue(
        rig.points()
            .history()
            .at(point.timeMs())
            .orElseThrow()
            .precedes(HistoryEntry.Kind.CLOCK_JUMP));
    assertEquals(records, rig.restore(point, Set.of("orders")).read("orders"));
  }

  @Test
  void aDeletedTopicStaysForSevenDays() throws IOException {
    rig.passHours(10 * 24);
    rig.delete("orders");
    rig.passHours(7 * 24);
    assertTrue(holds(records.getFirst()), "the first record is gone");
    assertTrue(rig.status().historyBytes() > 38 * 300);
    PointSummary listed = list(rig.bucket, "orders").getLast();
    assertEquals(List.of(new PointSummary.Event("topic-deleted", "orders")), listed.events());
    assertEquals(40, listed.offsets());
    assertEquals(Optional.of(true), listed.deleted());

    rig.passHours(4);
    assertEquals(Set.of(), keys("data/"));
    assertEquals(0, rig.status().historyBytes());
  }

  @Test
  void erasingLeavesNoByteOfADeletedTopic() throws IOException {
    rig.append("orders", "secret");
    rig.append("other", "y".repeat(5000));
    rig.pass(MINUTE);
    rig.delete("orders");
    rig.rounds.eraseHistory();
    rig.pass(MINUTE);
    rig.passHours(1);
    assertFalse(holds("secret"));
    assertEquals(
        2, rig.restore(rig.points().history().latest(), Set.of("other")).read("other").size());
  }

  @Test
  void erasingChecksTheBucketItself() throws IOException {
    rig.bucket.objects().remove(keys("data/").iterator().next());
    assertThrows(IOException.class, rig.rounds::eraseHistory);
  }

  @Test
  void erasingUploadsLostPacksAgain() throws IOException {
    rig.rounds.eraseHistory();
    rig.bucket.objects().keySet().removeAll(keys("recovery/"));
    rig.rounds.eraseHistory();
    assertEquals(
        records, rig.restore(rig.points().history().latest(), Set.of("orders")).read("orders"));
  }

  @Test
  void aPointThatCannotBeReadIsFlaggedAndStopsDeletion() throws IOException {
    HistoryEntry point = rig.points().history().latest();
    rig.delete("orders");
    rig.pass(MINUTE);
    rig.bucket.objects().get(Prefix.recoveryKey(point.index()))[30] ^= 1;
    Set<String> data = keys("data/");
    rig.passHours(5);
    assertEquals(data, keys("data/"));
    assertTrue(rig.points().history().at(point.timeMs()).orElseThrow().lacksObjects());

    rig.rounds.acceptLoss();
    rig.passHours(3);
    assertEquals(Set.of(), keys("data/"));
  }

  @Test
  void lostSegmentsOfADeletedTopicAreFoundHourlyWithALongDeleteDelay() throws IOException {
    restartWithDeleteDelay(30 * DAY);
    rig.delete("orders");
    rig.passHours(3);
    rig.bucket.objects().keySet().removeAll(keys("data/"));
    rig.passHours(1);
    rig.pass(MINUTE);
    assertTrue(list(rig.bucket, "orders").getLast().lacksObjects());
  }

  @Test
  void aCheckFindsALostPackAtOnceAndTheNextRoundsReplaceIt() throws IOException {
    rig.rounds.checkLatestPoint();
    Pack pack = rig.points().index(rig.points().history().latest()).packs().getFirst();
    rig.bucket.objects().remove(Prefix.recoveryKey(pack.id()));
    assertThrows(IOException.class, rig.rounds::checkLatestPoint);
    rig.pass(MINUTE);
    rig.pass(MINUTE);
    rig.rounds.checkLatestPoint();
    assertEquals(
        records, rig.restore(rig.points().history().latest(), Set.of("orders")).read("orders"));
  }

  @Test
  void theHistorySurvivesACorruptHead() throws IOException {
    HistoryEntry point = rig.points().history().latest();
    rig.delete("orders");
    rig.passHours(2);
    rig.bucket.objects().lowerEntry("owner0").getValue()[30] ^= 1;
    restartWithDeleteDelay(HOUR);
    rig.passHours(5);
    assertEquals(records, rig.restore(point, Set.of("orders")).read("orders"));
  }

  @Test
  void anyNumberOfUnusedObjectsIsDeletedAfterOneDelay() throws IOException {
    for (int i = 1; i <= 30_000; i++) {
      rig.bucket.objects().put(Prefix.recoveryKey(new UUID(0, i)), new byte[1]);
    }
    restartWithDeleteDelay(3 * HOUR);
    rig.passHours(3);
    assertEquals(30_000, keys("recovery/00000000-").size());
    rig.passHours(1);
    assertEquals(0, keys("recovery/00000000-").size());
  }

  @Test
  void routineDeletionsOfRecordsDoNotFillTheHistory() throws IOException {
    HistoryEntry point = rig.points().history().latest();
    rig.stores.get("orders").trimTo(40);
    for (int i = 1; i <= 200; i++) {
      rig.append("other", "x");
      rig.stores.get("other").trimTo(i);
      rig.pass(MINUTE);
    }
    rig.passHours(3 * 24);
    assertEquals(1 + 10 + 1, rig.points().history().entries().size());
    assertEquals(records, rig.restore(point, Set.of("orders")).read("orders"));
  }

  @Test
  void routineEventsOfManyTopicsDoNotDisplaceADeletedTopic() {
    PointHistory history = PointHistory.of(new UUID(1, 0), 0);
    for (int i = 1; i <= 1100; i++) {
      var kind = i == 1 ? HistoryEntry.Kind.TOPIC_DELETED : HistoryEntry.Kind.RECORDS_DELETED;
      UUID id = new UUID(1, i);
      history =
          history
              .after(MINUTE)
              .append(id, id, i, 0, List.of(new HistoryEntry.Event(kind, id, "t" + i)));
    }
    assertTrue(
        new EventLimit(() -> 0)
            .apply(HistoryRules.thin(history, 7 * DAY))
            .entries()
            .getFirst()
            .precedes(HistoryEntry.Kind.TOPIC_DELETED));
  }

  @Test
  void theLargestFamilysOldestDeletionsAreForgottenFirst() {
    PointHistory history = PointHistory.of(new UUID(1, 0), 0);
    for (int i = 0; i <= 1100; i++) {
      UUID id = new UUID(1, i + 1);
      String name = i == 0 ? "orders" : "test-" + i;
      var deletion = new HistoryEntry.Event(HistoryEntry.Kind.TOPIC_DELETED, id, name);
      history = history.after(MINUTE).append(id, id, i, 0, List.of(deletion));
    }

    List<String> kept =
        new EventLimit(() -> 0)
            .apply(history).entries().stream()
                .flatMap(entry -> entry.events().stream())
                .map(HistoryEntry.Event::topic)
                .toList();

    assertEquals(1000, kept.size());
    assertEquals(List.of("orders", "test-102"), kept.subList(0, 2));
  }

  @Test
  void aClusterKeepsAHistoryBeforeTheUpgradeIsFinalized() throws IOException {
    BackupRig cluster = new BackupRig(2, new MemoryBucket());
    cluster.start();
    cluster.bench.directory.gateFormats((_, _) -> {
      throw new IOException("an older broker runs");
    });
    cluster.configure("t", LogBench.storeSettings());
    cluster.append("t", "x");
    cluster.passHours(4);
    cluster.append("t", "x");
    cluster.passHours(4);

    assertEquals(FormatVersion.BASELINE, cluster.bench.directory.meta().formatVersion());
    assertEquals(
        List.of(1L, 2L),
        list(cluster.bucket, "t").stream().map(PointSummary::offsets).distinct().toList());
    assertEquals(Optional.of(false), list(cluster.bucket, "t").getFirst().deleted());
  }

  @Test
  void aWrongRetentionThatIsCorrectedBeforeTheNextPointCanBeUndone() throws IOException {
    HistoryEntry point = rig.points().history().latest();
    rig.configure("orders", LogBench.retention(1000, -1, 1));
    rig.bench.advanceMs(10 * MINUTE);
    assertTrue(rig.stores.get("orders").snapshot().start() > 0);
    rig.configure("orders", LogBench.segments(1000));
    rig.pass(MINUTE);
    rig.passHours(3 * 24);
    assertEquals(records, rig.restore(point, Set.of("orders")).read("orders"));
  }

  @Test
  void thePurgesOfKafkaStreamsDoNotDisplaceAMistake() throws IOException {
    List<String> topics = IntStream.range(0, 33).mapToObj(i -> i + "-repartition").toList();
    for (String topic : topics) {
      rig.configure(topic, LogBench.storeSettings());
    }
    rig.pass(MINUTE);
    HistoryEntry point = rig.points().history().latest();
    rig.stores.get("orders").trimTo(40);
    for (int i = 1; i <= 11; i++) {
      for (String topic : topics) {
        rig.append(topic, "x");
        rig.stores.get(topic).trimTo(i);
      }
      rig.pass(MINUTE);
    }
    rig.passHours(4);
    assertEquals(records, rig.restore(point, Set.of("orders")).read("orders"));
  }

  @Test
  void theRestoreOfAPointWithProblemsIsNotListedAsSound() throws IOException {
    rig.disk.processKill();
    Disk.deleteTree(rig.disk, BackupRig.directory("orders"));
    rig.start();
    rig.passHours(1);
    Instant at = Instant.ofEpochMilli(rig.points().history().latest().timeMs());
    new Restore(new SimDisk(2), BackupRig.DATA)
        .run(
            new BucketRestore(rig.bucket, Runnable::run, () -> 0)
                .open(new BucketRestore.Options(true, Optional.of(at), true)));
    assertFalse(rig.points().history().latest().isSound());
  }

  private void restartWithDeleteDelay(long delayMs) throws IOException {
    rig.disk.processKill();
    rig.settings = new BucketBackup.Settings(MINUTE, delayMs, 7 * DAY);
    rig.start();
  }

  private Set<String> keys(String prefix) {
    return Set.copyOf(rig.bucket.objects().subMap(prefix, prefix + "~").keySet());
  }

  private boolean holds(String text) {
    return rig.bucket.objects().values().stream()
        .anyMatch(object -> new String(object, ISO_8859_1).contains(text));
  }

  private static List<PointSummary> list(Bucket bucket, String topic) throws IOException {
    return new TopicPoints(bucket, Runnable::run, _ -> Map.of()).list(topic, _ -> false);
  }
}
