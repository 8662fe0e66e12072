package io.minikafka.log.recoverypoint;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.caller.Caller;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.BucketRestore.Options;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the status and a restore do when the bucket lacks records. */
@Timeout(120)
@Extended
class MissingObjectsTest {
  @TempDir Path root;
  @AutoClose private RestoreRig rig;

  @BeforeEach
  void start() throws Exception {
    rig = new RestoreRig(root);
  }

  @Test
  void theStatusNamesAPartThatIsHiddenByAnOrphanOrTruncated() throws Exception {
    await(() -> problems().isEmpty());
    var part = rig.removePart(1);
    rig.bucket.put(
        part.getKey().replaceFirst("[^/]+$", new UUID(1, 1).toString()), part.getValue());
    assertContains("orders-0: offsets 1 to 1 are missing", problems());
    rig.broker.awaitGauge("minikafka.bucket.missing.offsets", 1);

    rig.bucket.put(part.getKey(), part.getValue());
    assertEquals(List.of(), problems());

    rig.bucket.put(part.getKey(), Arrays.copyOf(part.getValue(), 100));
    assertContains("orders-0: offsets 1 to 1 are missing", problems());
  }

  @Test
  void aRestoreNamesMissingOffsetsAndChangesNothing() throws Exception {
    rig.close();
    rig.removePart(0);
    rig.removePart(1);
    Set<String> before = Set.copyOf(rig.bucket.objects().keySet());

    assertContains("orders-0: offsets 0 to 1 are missing", refusal());
    assertEquals(before, rig.bucket.objects().keySet());
    assertEquals(List.of(), new LocalDisk().list(root.resolve("refused")));
  }

  @Test
  void aRestoreTakesAPointThatIsStoredDuringItsDownload() throws Exception {
    rig.awaitPoint();
    Restore.Source source = rig.restore().open(true);
    rig.produce(5, 6);
    rig.close();

    new Restore(new LocalDisk(), root.resolve("second")).run(source);
    rig.start("second");
    assertEquals(List.of(0, 1, 2, 3, 4, 5), rig.consume());
  }

  @Test
  void afterAnAcceptedLossConsumersGetEveryOtherRecord() throws Exception {
    rig.close();
    rig.removePart(1);
    Set<String> before = Set.copyOf(rig.bucket.objects().keySet());
    assertContains(
        "orders-0: starts at offset 2",
        rig.restore("drill", new Options(false, Optional.empty(), true)));
    rig.start("drill");
    assertEquals(List.of(2, 3, 4), rig.consume());
    assertEquals(before, rig.bucket.objects().keySet());

    rig.restore("discarded", new Options(true, Optional.empty(), true));
    rig.start("second", "bucket.restore", "true");
    rig.produce(5, 7);
    await(() -> rig.admin().status().offload().offloadedBytes() > 0);
    await(() -> problems().toString().contains("earlier recovery point"));
    var history = rig.admin().history();
    var outdated = history.acceptLoss(Caller.BROKER, List.of("another loss"), false).join();
    assertContains("since the preview", outdated.toString());
    history
        .acceptLoss(Caller.BROKER, List.of(), true)
        .thenCompose(preview ->
            preview.compose(shown -> history.acceptLoss(Caller.BROKER, shown.losses(), false)))
        .join();
    await(() -> problems().isEmpty());
    assertEquals(List.of(0, 2, 3, 4, 5, 6), rig.consume());
  }

  @Test
  @Slow
  void aLostFooterNamesTheNewestPointThatDoesNotNeedIt() throws Exception {
    rig.awaitPoint();
    long remoteBytes = rig.admin().status().offload().remoteBytes();
    rig.produce(5, 6);
    await(() -> rig.admin().status().offload().remoteBytes() > remoteBytes);
    rig.close();
    rig.removePart(4);

    String refusal = refusal();
    assertContains("orders-0: offsets 0 to 4 are missing", refusal);
    Instant sound = Instant.parse(refusal.replaceFirst(".*--at ([^']+)'.*", "$1"));
    rig.restore("earlier", new Options(false, Optional.of(sound), false));
    rig.start("earlier");
    assertEquals(List.of(0, 1, 2, 3, 4), rig.consume().subList(0, 5));

    rig.start("latest", "bucket.restore", "true", "bucket.restore-accept-loss", "true");
    assertEquals(List.of(5), rig.consume());
  }

  @Test
  void aCorruptPackLeavesAPointWithAProblemThatIsRefusedToo() throws Exception {
    rig.close();
    for (byte[] object : rig.bucket.objects().values()) {
      int at = new String(object, StandardCharsets.ISO_8859_1).indexOf("record-4");
      if (at >= 0) {
        object[at] ^= 1;
      }
    }
    assertContains("orders-0: the segment with offsets 4 to 4 is incomplete", refusal());

    assertContains("log repair", rig.restore("second", new Options(true, Optional.empty(), true)));
    rig.start("second");
    rig.awaitPoint();
    rig.close();
    assertContains("orders-0: offsets 4 to 4 are corrupt", refusal());
  }

  @Test
  @Slow
  void aRestoreTakesAPointThatIsStoredJustBeforeItsClaim() throws Exception {
    rig.awaitPoint();
    MemoryBucket client =
        rig.bucket
            .newClient()
            .hook((operation, _) -> {
              if (operation == Operation.PUT && rig.broker != null) {
                assertDoesNotThrow(() -> rig.produce(5, 6));
                rig.close();
              }
              return MemoryBucket.Fault.NONE;
            });

    new BucketRestore(client, Runnable::run, System::nanoTime)
        .runIfEmpty(new LocalDisk(), root.resolve("second"));
    rig.start("second");
    assertEquals(List.of(0, 1, 2, 3, 4, 5), rig.consume());
  }

  @Test
  void aLossInOneTopicSparesTheCopyThatSharesItsSegment() throws Exception {
    OptionalLong at = OptionalLong.of(rig.awaitPoint().toEpochMilli());
    var topics = rig.broker.controls().topics();
    var _ =
        topics.restore(
            Caller.BROKER, new TopicHistory.Request("orders", at, "copy", false, false, false));
    await(() -> topics.describe("copy") instanceof Result.Done<?>);
    extendSegment();
    rig.removePart(4);
    await(() -> problems().toString().contains("orders-0: offsets 0 to 4 are missing"));
    String problems = problems().toString();

    rig.start("second", "bucket.restore", "true", "bucket.restore-accept-loss", "true");
    assertEquals(List.of(0, 1, 2, 3, 4), rig.consume(new TopicPartition("copy", 0)));
    assertFalse(problems.contains("copy-0"), problems);
  }

  @Test
  void aLossIsStillReportedAfterItsSegmentHasGrown() throws Exception {
    rig.removePart(1);
    await(() -> problems().toString().contains("are missing"));
    extendSegment();
    assertContains("orders-0: offsets 1 to 1 are missing", rig.admin().status().problems());
  }

  private void extendSegment() throws Exception {

    rig.produce(5, 6);
    await(() -> rig.admin().status().offload().offloadedBytes() > 5 * RestoreRig.RECORD_BYTES);
  }

  private String refusal() {
    return assertThrows(
            IOException.class,
            () -> rig.restore().runIfEmpty(new LocalDisk(), root.resolve("refused")))
        .getMessage();
  }

  private List<String> problems() {
    return rig.admin().probe().join().problems();
  }

  private static void assertContains(String expected, Object actual) {
    assertTrue(actual.toString().contains(expected), actual::toString);
  }
}
