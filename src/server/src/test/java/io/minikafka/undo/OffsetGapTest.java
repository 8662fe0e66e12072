package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.client.CommittedOffset;
import io.minikafka.client.Consumer;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.backup.ArchiveSource;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.segment.GapEntry;
import io.minikafka.record.BatchMarker;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Slow;
import io.minikafka.text.LossAdvice;
import io.minikafka.topic.Topic;
import java.io.ByteArrayInputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a log continues after a loss, and what is valid until it does. */
@Extended
class OffsetGapTest extends LossRig {
  private static final long RESUME = 1_000_003;

  @ParameterizedTest
  @CsvSource({
    "POWER_LOSS,1000003",
    "DETACHED_VOLUME,1000003",
    "RESTORE,1000003",
    "ARCHIVE,1000003",
    "CUT,7",
    "REPLACE,7",
    "UNDELETE,5"
  })
  void theGapIsWrittenOnlyWithTheNextRecord(Event event, long resume) throws Exception {
    lose(event);
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.NONE, commitOn(wire, "g", resume));
    }
    // That commit is no evidence of another loss.
    kill();
    broker.restart();
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(3, DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset());
      assertEquals(Errors.NONE, DataRequests.error(wire.call(TOPIC.fetch(resume), 11)));
      assertEquals(
          Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(TOPIC.fetch(resume + 1), 11)));
    }
    assertEquals(Map.of("t-0", resume), committed(admin, "g"));
    assertEquals(resume, nextOffset());
    assertEquals(resume + 1, nextOffset());
  }

  @ParameterizedTest
  @EnumSource(names = {"POWER_LOSS", "RESTORE", "CUT", "REPLACE"})
  void zeroKeepsOffsetsConsecutive(Event event) throws Exception {
    broker.restart("storage.offset-gap", "0");
    awaitOwner();
    lose(event);
    assertEquals(3, nextOffset());
  }

  @Test
  void aRestoresOwnGapAppliesOnce() throws Exception {
    restoreArchive(broker.archive(), OptionalInt.of(0));
    assertEquals(3, nextOffset());
    restoreArchive(broker.archive(), OptionalInt.empty());
    assertEquals(RESUME + 1, nextOffset());
  }

  @Test
  void eachRestoredCopyLeavesOneGap() throws Exception {
    consumers.addUnvalidating();
    restoreCopyAfterMoreRecords();
    broker.stopWithoutRecoveryPoint();
    broker.restart();
    assertEquals(RESUME, nextOffset());
    readAll(List.of("next"));
    restoreCopyAfterMoreRecords();
    assertEquals(2_000_004, nextOffset());
  }

  @Test
  void aCopyOfMovedDataLeavesAGap() throws Exception {
    restoreArchive(broker.archive(), OptionalInt.of(0));
    restoreCopyAfterMoreRecords();
    assertEquals(RESUME, nextOffset());
  }

  @Test
  void anAbortedFirstWriteCausesNoLagAndHidesNoTruncation() throws Exception {
    consumers.addNative("native").assign(List.of(new io.minikafka.TopicPartition("t", 0)));
    lose(Event.ARCHIVE);
    commit("g", 3);
    try (var aborting = broker.producer("transactional.id", "aborting")) {
      aborting.initTransactions();
      aborting.beginTransaction();
      aborting.send(record("t", "aborted")).get();
      aborting.abortTransaction();
    }
    try (var consumer = broker.consumer("isolation.level", "read_committed")) {
      await(() -> consumer.endOffsets(List.of(T0)).get(T0) == RESUME + 2);
    }
    var report = RefusedException.orThrow(broker.controls().groups().describe("g").join());
    assertEquals(0, report.lag().partitions().getFirst().lagRecords().orElseThrow());
    readAll(List.of("truncated"));
  }

  @ParameterizedTest
  @CsvSource({"t,true", "t,false", "plain,false"})
  void fetchedRecordsExcludeTheGap(String topic, boolean kafka) throws Exception {
    // Without Kafka batches, a native fetch sends the file's bytes as they are.
    broker.createTopic("plain", 1);
    lose(Event.ARCHIVE);
    try (var writer =
        Producer.open(ProducerSettings.of(new ServerAddress("127.0.0.1", broker.port())))) {
      writer.send(ProducerRecord.of(topic, "next".getBytes(UTF_8))).get();
    }
    broker.stopWithoutRecoveryPoint();
    broker.restart();
    if (kafka) {
      assertEquals(concat(kept, List.of("next")), read(topic));
    } else {
      consumers.addNative("native").assign(List.of(new io.minikafka.TopicPartition(topic, 0)));
      readAll(List.of("next"));
    }
    int records = topic.equals("t") ? 4 : 1;
    assertEquals(records, broker.metrics().get("minikafka.fetched.records").counter().count());
    assertEquals(
        records,
        broker
            .metrics()
            .get("minikafka.topic.fetched.records")
            .tag("topic", topic)
            .counter()
            .count());
  }

  @Test
  void aTopicRestoreGivesTheStepsForApplicationsUnlessItIsACopy() throws Exception {
    delete("t");
    var preview = new Request("t", OptionalLong.empty(), "t", false, false, true);
    assertEquals(LossAdvice.LINES, restore(preview).notes());
    assertEquals(LossAdvice.LINES, restore(UNDELETE).notes());
    assertEquals(List.of(), restore(as("copy", false)).notes());
    assertTrue(restore(as("t", true)).notes().containsAll(LossAdvice.LINES));
  }

  @ParameterizedTest
  @CsvSource({"POWER_LOSS,io.minikafka.log.CrashLosses", "RESTORE,io.minikafka.app.LossRecovery"})
  void onlyTheStartAfterALossLogsTheStepsForApplications(Event event, String logger)
      throws Exception {
    try (var log = new LogLines(logger)) {
      lose(event);
      broker.restart();
      assertEquals(1, log.lines().stream().filter(line -> line.contains(LossAdvice.TEXT)).count());
    }
  }

  @Test
  void unwrittenGapsAddUpBeyondTheRangeOfASegment() throws Exception {
    broker.createTopic("empty", 1);
    restoreArchive(broker.archive(), OptionalInt.of(Integer.MAX_VALUE));
    restoreArchive(broker.archive(), OptionalInt.empty());
    assertEquals(RESUME + Integer.MAX_VALUE, nextOffset());
    assertEquals(1_000_000L + Integer.MAX_VALUE, offsetIn("empty"));
    assertEquals(0, offsetIn("later"));
    kill();
    broker.restart();
    assertEquals(concat(kept, List.of("next")), read("t"));
  }

  @Test
  void routineStopsLeaveNoGap() throws Exception {
    assertEquals(0, offsetIn("default"));
    broker.restart();
    assertEquals(1, offsetIn("default"));
    kill();
    broker.restart();
    assertEquals(2, offsetIn("default"));
    assertEquals(3, nextOffset());
    awaitOwner();
    broker.stop();
    Disk.deleteTree(new LocalDisk(), data);
    broker.restart("bucket.restore", "true");
    assertEquals(3, offsetIn("default"));
    kill();
    Files.delete(data.resolve("meta/boot-id"));
    broker.restart();
    assertEquals(4, offsetIn("default"));
  }

  @Test
  void anUndeleteKeepsAnUnwrittenGap() throws Exception {
    lose(Event.CUT);
    delete("t");
    broker.restart();
    awaitOwner();
    assertTrue(restore(UNDELETE).notes().toString().contains("a gap of up to 4 offsets"));
    assertEquals(7, nextOffset());
    delete("t");
    assertFalse(restore(UNDELETE).notes().toString().contains("gap"));
    assertEquals(8, nextOffset());
  }

  @Test
  void anUndeleteOverOtherRecordsSaysToRewind() throws Exception {
    delete("t");
    produce("t", "between", 1);
    assertTrue(restore(UNDELETE).notes().toString().contains("rewind its consumers"));
  }

  @Test
  void anEarlierPointContinuesAfterTheLatestOne() throws Exception {
    produce("other", "", 1);
    delete("other");
    var at = Optional.of(Instant.ofEpochMilli(points("t").getFirst().timeMs()));
    produce("t", "lost", 4);
    broker.stop();
    Disk.deleteTree(new LocalDisk(), data);
    var source =
        new BucketRestore(bucket, Runnable::run, System::nanoTime)
            .open(new BucketRestore.Options(true, at, false));
    new Restore(new LocalDisk(), data).run(source);
    broker.restart();
    assertEquals(RESUME + 4, nextOffset());
  }

  @Test
  void aTransactionMarkerDoesNotWriteTheGap() throws Exception {
    var open = broker.producer("transactional.id", "open");
    clients.push(() -> open.close(Duration.ZERO));
    open.initTransactions();
    open.beginTransaction();
    open.send(record("t", "aborted")).get();
    restoreArchive(broker.archive(), OptionalInt.empty());
    try (var consumer = broker.consumer("isolation.level", "read_committed")) {
      await(() -> consumer.endOffsets(List.of(T0)).get(T0) == 5);
    }
    assertEquals(RESUME + 1, nextOffset());
  }

  @Test
  void aNativeCommitMayBeInTheGap() throws Exception {
    lose(Event.CUT);
    var partition = new io.minikafka.TopicPartition("t", 0);
    Consumer member = consumers.addNative("native");
    member.subscribe(List.of("t"), "g", new RebalanceListener() {});
    readAll(kept);
    member.commitSync(Map.of(partition, CommittedOffset.of(7)));
    assertThrows(
        MinikafkaException.class,
        () -> member.commitSync(Map.of(partition, CommittedOffset.of(8))));
    assertEquals(Map.of("t-0", 7L), committed(admin, "g"));
  }

  @Test
  void aNewConsumerWithoutEpochsMaySeekToTheLastRecords() throws Exception {
    lose(Event.RESTORE);
    List<String> added = produce("t", "new", 8);
    var consumer = consumers.addUnvalidating();
    consumer.position = RESUME + 6;
    assertEquals(added.subList(6, 8), consumer.poll());
  }

  /** The write ends before the gap, in it, between it and the record, and in the record. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100, BatchMarker.BYTES + GapEntry.BYTES, 200})
  void aCrashInTheGapsAppendKeepsTheResumeOffset(int writtenBytes) throws Exception {
    consumers.addUnvalidating();
    lose(Event.RESTORE);
    Path segment = LogFiles.log(data.resolve(entry("t").id() + "/0"), 0);
    long size = Files.size(segment);
    assertEquals(RESUME, nextOffset());
    kill();
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.setLength(size + writtenBytes);
    }
    broker.restart();
    assertEquals(RESUME, nextOffset());
    readAll(List.of("next"));
  }

  @Test
  @Slow
  void aCrashInTheFirstStartAfterARestoreKeepsTheGap() throws Exception {
    byte[] archive = broker.archive();
    broker.stop();
    Disk.deleteTree(new LocalDisk(), data);
    new Restore(new LocalDisk(), data)
        .run(new ArchiveSource(new ByteArrayInputStream(archive), Instant.EPOCH));
    for (Path crash : crashesDuring(broker::restart)) {
      stopAndReplaceData(crash);
      broker.restart();
      assertTrue(nextOffset() >= RESUME, crash::toString);
    }
  }

  @Test
  @Slow
  void aCrashInTheFirstStartAfterALosslessRestoreLeavesNoGap() throws Exception {
    assertEquals(0, offsetIn("default"));
    broker.stop();
    Disk.deleteTree(new LocalDisk(), data);
    var source =
        new BucketRestore(bucket, Runnable::run, System::nanoTime)
            .open(new BucketRestore.Options(true, Optional.empty(), false));
    new Restore(new LocalDisk(), data).run(source);
    List<Path> crashes = crashesDuring(broker::restart);
    crashes.removeIf(crash -> !Files.exists(LogFiles.restored(crash)));
    stopAndReplaceData(crashes.getLast());
    broker.restart();
    assertEquals(1, offsetIn("default"));
  }

  @Test
  void aTruncationThatAStartCompletesLeavesTheGap() throws Exception {
    produce("t", "lost", 1);
    // Flushes the record, so that only the repair can truncate it.
    broker.restart();
    int completed = 0;
    for (Path crash : crashesDuring(this::cut)) {
      stopAndReplaceData(crash);
      broker.restart();
      try (var wire = new KafkaWire(broker.port())) {
        if (DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset() == 3) {
          assertEquals(Errors.NONE, DataRequests.error(wire.call(TOPIC.fetch(4), 11)));
          completed++;
        }
      }
    }
    assertNotEquals(0, completed);
  }

  @Test
  void corruptionBeforeValidBatchesIsEvidenceOfALoss() throws Exception {
    produce("t", "lost", 4);
    kill();
    corruptFirstLostRecord();
    broker.restart();
    assertEquals(RESUME, nextOffset());
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "REPLACE"})
  void noRecordIsRemovedUntilTheResumeOffsetIsStored(Event event) throws Exception {
    produce("other", "", 1);
    delete("other");
    TopicHistory.Request replace = as("t", true);
    produce("t", "lost", 4);
    Executable loss = event == Event.CUT ? this::cut : () -> restore(replace);
    broker.noSpaceFor(file -> file.endsWith("resume-offsets.tmp"));
    assertThrows(RefusedException.class, loss);
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(7, DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset());
    }
    broker.noSpaceFor(_ -> false);
    assertDoesNotThrow(loss);
    assertEquals(7, nextOffset());
  }

  @Test
  void aLogWithAGapIsOffloadedAndRestored() throws Exception {
    broker.createTopic("cold", 1, "segment.bytes", "1024");
    List<String> before = produceRemote("cold", "before");
    produce("other", "", 1);
    delete("other");
    restoreBroker();
    List<String> all = concat(before, produceRemote("cold", "after"));
    delete("t");
    restoreBroker();
    assertEquals(all, read("cold"));
    assertEquals(2_000_040, offsetIn("cold"));
  }

  @Test
  void theAuditTrailIsReadAcrossTheLargestGap() throws Exception {
    broker.restart("audit.enabled", "true");
    broker.createTopic("before", 1);
    restoreArchive(broker.archive(), OptionalInt.of(Integer.MAX_VALUE));
    broker.createTopic("after", 1);
    assertEquals(2, broker.auditEvents("topic.create").size());
    try (var consumer = broker.consumer()) {
      var trail = new TopicPartition(Topic.AUDIT, 0);
      assertTrue(consumer.endOffsets(List.of(trail)).get(trail) > Integer.MAX_VALUE);
    }
  }

  private long offsetIn(String topic) throws Exception {
    return producer.send(record(topic, "next")).get().offset();
  }

  /** The data at each fsync. */
  private List<Path> crashesDuring(Executable action) {
    refuseRecoveryPoints();
    List<Path> crashes = new CopyOnWriteArrayList<>();
    broker.beforeFsync(() -> crashes.add(copyData()));
    assertDoesNotThrow(action);
    broker.beforeFsync(() -> {});
    assertFalse(crashes.isEmpty());
    return crashes;
  }
}
