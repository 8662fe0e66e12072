package io.minikafka.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.FreePorts;
import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.log.file.LogFiles;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import io.minikafka.topic.ScheduleLink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Imports from a second minikafka. Each test has its own topics and groups. */
@Timeout(90)
@Extended
class ImportTest {
  private static final AtomicInteger NAMES = new AtomicInteger();

  @TempDir static Path dir;
  private static EmbeddedBroker source;
  private static EmbeddedBroker target;
  private static Admin sourceAdmin;
  private static Admin targetAdmin;

  private final String topic = "t" + NAMES.incrementAndGet() + "x";
  private final String group = "g-" + topic;
  private final TopicPartition first = new TopicPartition(topic, 0);

  @BeforeAll
  static void start() {
    source = EmbeddedBroker.start(dir.resolve("source"));
    target =
        EmbeddedBroker.start(
            dir.resolve("target"),
            "log.retention-ms",
            "1",
            "storage.retention-check-interval-ms",
            "50");
    sourceAdmin = source.admin();
    targetAdmin = target.admin();
  }

  @AfterAll
  static void stop() {
    sourceAdmin.close(Duration.ZERO);
    targetAdmin.close(Duration.ZERO);
    source.close();
    target.close();
  }

  private ImportRun run(String... options) {
    var all = Stream.concat(Stream.of("--pattern", topic + ".*"), Stream.of(options));
    return new ImportRun(source.address(), target.address(), all.toArray(String[]::new));
  }

  /** One batch of records that are given as key=value, all with the same timestamp. */
  private static void write(EmbeddedBroker broker, TopicPartition partition, String... records)
      throws Exception {
    MemoryRecords batch =
        MemoryRecords.withRecords(
            Compression.NONE,
            Stream.of(records)
                .map(record -> record.split("=", -1))
                .map(pair -> new SimpleRecord(5, pair[0].getBytes(UTF_8), pair[1].getBytes(UTF_8)))
                .toArray(SimpleRecord[]::new));
    var request = new DataRequests(partition.topic(), Uuid.ZERO_UUID).produce(-1, batch);
    request
        .topicData()
        .iterator()
        .next()
        .partitionData()
        .getFirst()
        .setIndex(partition.partition());
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.NONE, DataRequests.error(wire.call(request, 11)));
    }
  }

  /** The log start and end, and all that a read_committed consumer sees of each record. */
  private static List<String> read(EmbeddedBroker broker, TopicPartition partition) {
    try (var consumer =
        broker.consumer(
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            "10",
            "allow.auto.create.topics",
            "false")) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      List<String> lines = new ArrayList<>(List.of(consumer.position(partition) + ".." + end));
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofMillis(20))) {
          lines.add(
              "%d %s %d %s %d %s"
                  .formatted(
                      record.offset(),
                      record.timestampType(),
                      record.timestamp(),
                      Arrays.toString(record.key()),
                      Arrays.hashCode(record.value()),
                      Arrays.toString(record.headers().toArray())));
        }
      }
      return lines;
    }
  }

  private void assertSame(TopicPartition partition, String extent, int records) {
    List<String> original = read(source, partition);
    assertEquals(extent, original.getFirst());
    assertEquals(records, original.size() - 1);
    assertEquals(original, read(target, partition));
  }

  private void commit(Admin admin, long offset) throws Exception {
    var commit = new OffsetAndMetadata(offset, Optional.of(9), "time " + offset);
    admin.alterConsumerGroupOffsets(group, Map.of(first, commit)).all().get();
  }

  private OffsetAndMetadata committed() throws Exception {
    return targetAdmin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .get(first);
  }

  private static void deleteBefore(Admin admin, TopicPartition partition, long offset)
      throws Exception {
    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset))).all().get();
  }

  private void configure(Admin admin, String name, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(TopicConfig.resource(topic), List.of(change))).all().get();
  }

  private String targetConfig(String name) throws Exception {
    var resource = TopicConfig.resource(topic);
    return targetAdmin
        .describeConfigs(List.of(resource))
        .all()
        .get()
        .get(resource)
        .get(name)
        .value();
  }

  private static void await(Object context, Callable<Boolean> condition) throws Exception {
    new Poll(40, 20).until(() -> context, condition);
  }

  @Test
  void aScheduleIsAProblemUnlessItIsExcluded() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "k=v");
    String schedule = topic + ".later";
    source.createTopic(schedule, 1, "schedule.target.topic", topic);

    run().expect(1, "topic " + schedule + ": it is a schedule", "--exclude", "backup", "1 problem");
    run("--verify").expect(1, "topic " + schedule + ": it is a schedule", "1 problem");
    assertSame(first, "0..1", 1);
    assertEquals(Optional.empty(), target.data().topics().topic(schedule));

    run("--exclude", schedule).expect(0);
    run("--exclude", schedule, "--verify").expect(0);
  }

  @Test
  void aQueueArrivesWithoutItsScheduleAndKeepsItsFinishedJobs() throws Exception {
    source.createTopic(topic, 1, "schedule.topic", "later", "retention.finished.ms", "7d");
    write(source, first, "k=v");

    run().expect(0, "schedule.topic is not copied: set it", "retention.finished.ms is not copied");
    var copy = target.data().topics().topic(topic).orElseThrow();
    assertEquals(Optional.empty(), ScheduleLink.of(copy.entry()));
    assertEquals(Map.of(), copy.finishedMs());
    run("--verify").expect(0);
  }

  @Test
  void copiesCommittedRecordsConfigsAndGroupOffsets() throws Exception {
    source.createTopic(topic, 3, "min.insync.replicas", "2", "segment.ms", "7200000");
    source.createTopic(topic + "-times", 1, "message.timestamp.type", "LogAppendTime");
    source.createTopic(topic + "-skipped", 1);
    var emptied = new TopicPartition(topic, 1);
    var times = new TopicPartition(topic + "-times", 0);
    write(source, first, "a=1", "b=2", "c=3");
    write(source, emptied, "a=1", "b=2");
    write(source, times, "a=1");
    List<Header> headers = List.of(new RecordHeader("h", null), new RecordHeader("h", new byte[1]));
    try (var producer =
        source.producer(
            "transactional.id", topic, "compression.type", "zstd", "max.request.size", "9000000")) {
      producer.initTransactions();
      for (boolean commit : List.of(true, false)) {
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>(topic, 0, 0L, null, new byte[5 << 20], headers));
        producer.send(new ProducerRecord<>(topic, 0, 77L, new byte[0], null, List.of())).get();
        if (commit) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    deleteBefore(sourceAdmin, first, 1);
    deleteBefore(sourceAdmin, emptied, 2);
    configure(sourceAdmin, "message.timestamp.before.max.ms", "1000");
    configure(sourceAdmin, "max.message.bytes", "70");
    commit(sourceAdmin, 9);

    run("--dry-run").expect(0, topic + " 3 0 8", "no changes made; 1 group");
    assertFalse(targetAdmin.listTopics().names().get().contains(topic));
    run("--exclude", ".*-skipped")
        .expect(0, topic + " 3 5 0", "min.insync.replicas has no effect here");

    assertSame(first, "1..9", 4);
    assertSame(emptied, "2..2", 0);
    assertSame(new TopicPartition(topic, 2), "0..0", 0);
    assertSame(times, "0..1", 1);
    assertEquals(new OffsetAndMetadata(9, "time 9"), committed());
    assertEquals("-1", targetConfig("retention.ms"));
    assertEquals("7200000", targetConfig("segment.ms"));
    run("--verify").expect(1, "-skipped: the target does not have it", "1 problem");
    run().expect(0, "copied 0 records");
    run("--verify").expect(0, "compared 5 records");
  }

  @Test
  void offsetsBeyond32BitsAreCopied() throws Exception {
    var requests = DataRequests.create(source, topic, 1);
    try (KafkaWire wire = new KafkaWire(source.port())) {
      for (long from = 0; from < 5_000_000_000L; from += 1_250_000_000L) {
        var request = requests.produce(ImportRange.ACKS, MemoryRecords.EMPTY);
        var range = new ImportRange(from, from + 1_250_000_000L, 0, 0);
        var partition = request.topicData().iterator().next().partitionData().getFirst();
        partition.unknownTaggedFields().add(new RawTaggedField(ImportRange.TAG, range.encode()));
        assertEquals(Errors.NONE, DataRequests.error(wire.call(request, 13)));
      }
    }
    deleteBefore(sourceAdmin, first, 2_500_000_000L);
    run().expect(0);
    write(source, first, "a=1");
    run().expect(0);
    assertSame(first, "2500000000..5000000001", 1);
    run("--verify").expect(0);
  }

  @Test
  void anOpenTransactionHoldsItsPartitionAndTheGroupsBack() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "a=1");
    try (var producer = source.producer("transactional.id", topic)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, new byte[1])).get();
      write(source, first, "b=2");
      commit(sourceAdmin, 3);
      run().expect(1, "an open transaction on the source holds " + first + " back at offset 1");
      assertEquals(1, committed().offset());
      run("--verify").expect(1, "with an open transaction");
      producer.commitTransaction();
    }
    run().expect(0);
    assertSame(first, "0..4", 3);
    assertEquals(3, committed().offset());
  }

  @Test
  void aTargetWithOtherRecordsIsLeftAlone() throws Exception {
    source.createTopic(topic, 1);
    source.createTopic(topic + "-other", 1);
    write(source, first, "a=1", "b=2", "c=3");
    write(source, new TopicPartition(topic + "-other", 0), "a=1");
    commit(sourceAdmin, 1);
    target.createTopic(topic, 1, "retention.ms", "99999999999999");
    write(target, first, "a=1");
    run().expect(1, first + " holds other records on the target", topic + "-other 1 1 0");
    assertEquals("99999999999999", targetConfig("retention.ms"));
    assertEquals(null, committed());

    deleteBefore(targetAdmin, first, 1);
    run().expect(1, "only on the source at offset 0");
    targetAdmin.deleteTopics(List.of(topic)).all().get();
    target.createTopic(topic, 2);
    run().expect(1, "2 partitions on the target, but 1 on the source");
  }

  @Test
  void aStrayRecordAfterAnImportIsNoticedEvenWithoutOverlap() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "a=1");
    run().expect(0);
    write(target, first, "stray=1");
    write(source, first, "b=2", "c=3", "d=4");
    run("--verify").expect(1, "different records at offset 1");
    deleteBefore(sourceAdmin, first, 3);
    run().expect(1, "holds other records on the target, up to offset 1");
    assertEquals("0..2", read(target, first).getFirst());
  }

  @Test
  void aSourceThatDeletedUncopiedRecordsIsFollowed() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "a=1");
    run().expect(0);
    write(source, first, "b=2");
    write(source, first, "c=3");
    deleteBefore(sourceAdmin, first, 2);
    run().expect(0, "deleted records of " + first + " before they were copied");
    assertSame(first, "2..3", 1);
  }

  @Test
  void aRecreatedSourceTopicIsRefused() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "a=1");
    run().expect(0);
    sourceAdmin.deleteTopics(List.of(topic)).all().get();
    source.createTopic(topic, 1);
    write(source, first, "a=1", "b=2");
    run().expect(1, "the source topic was created again");
  }

  @Test
  void aTruncatedSourceIsRefusedAlsoAfterItHasGrownAgain() throws Exception {
    Path data = dir.resolve(topic);
    Path earlier = dir.resolve(topic + "-earlier");
    try (EmbeddedBroker own = EmbeddedBroker.start(data)) {
      own.createTopic(topic, 1);
      write(own, first, "a=1");
      own.stop();
      assertEquals(0, new ProcessBuilder("cp", "-a", "" + data, "" + earlier).start().waitFor());
      own.restart();
      write(own, first, "b=2");
      new ImportRun(own.address(), target.address()).expect(0);
    }
    try (EmbeddedBroker own = EmbeddedBroker.start(earlier)) {
      new ImportRun(own.address(), target.address()).expect(1, "the source is truncated");
      write(own, first, "b=other", "c=3");
      new ImportRun(own.address(), target.address()).expect(1, "different records at offset 1");
    }
  }

  @Test
  void verifyToleratesCompactionOnEitherSideButNotALostKey() throws Exception {
    source.createTopic(topic, 1, "cleanup.policy", "compact");
    write(source, first, "a=1", "b=1", "a=2");
    run().expect(0);
    configure(targetAdmin, "max.compaction.lag.ms", "1");
    await("compaction", () -> read(target, first).size() == 3);
    run("--verify").expect(0, "compared 2 records");
    run().expect(0);

    write(source, first, "c=1", "c=2");
    run().expect(0);
    configure(sourceAdmin, "max.compaction.lag.ms", "1");
    source.restart("storage.retention-check-interval-ms", "50");
    await("compaction", () -> read(source, first).size() == 4);
    run("--verify").expect(0, "compared 3 records");

    configure(targetAdmin, "cleanup.policy", "delete");
    run("--verify").expect(1, "cleanup.policy or retention differs");
    deleteBefore(targetAdmin, first, 2);
    configure(targetAdmin, "cleanup.policy", "compact");
    run("--verify").expect(1, "only on the source at offset 1");
  }

  @Test
  void aGroupThatRunsOrHasRunOnTheTargetIsNotMoved() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "a=1", "b=2", "c=3");
    commit(sourceAdmin, 1);
    run().expect(0);
    commit(sourceAdmin, 2);
    try (var member =
        target.consumer(
            "group.id", group, "enable.auto.commit", "false", "fetch.max.wait.ms", "10")) {
      member.subscribe(List.of(topic));
      await("records", () -> !member.poll(Duration.ofMillis(20)).isEmpty());
      run().expect(1, "it has members on the target");
      assertEquals(1, committed().offset());
      member.commitSync();
    }
    run().expect(1, "it is further on the target");
    run("--verify").expect(1, "lacks its commit at offset 2");
    run("--group-pattern", "other").expect(0);
    assertEquals(3, committed().offset());
  }

  @Test
  void twoFollowersSurviveRestartsAndFindNewTopicsAndPartitions() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "a=1");
    var added = new TopicPartition(topic, 1);
    var later = new TopicPartition(topic + "-later", 0);
    try (ImportRun one = run("--follow");
        ImportRun other = run("--follow")) {
      await(
          one,
          () -> one.toString().contains("caught up") && other.toString().contains("caught up"));
      target.restart();
      write(source, first, "b=2");
      source.restart();
      source.createTopic(later.topic(), 1);
      sourceAdmin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
      write(source, later, "c=3");
      write(source, added, "d=4");
      commit(sourceAdmin, 2);
      await(one, () -> committed() != null);
      other.close();
      other.expect(0);
      // The last pass must find what the source got just before the cutover.
      write(source, first, "e=5");
      commit(sourceAdmin, 3);
      one.close();
      one.expect(0);
    }
    assertSame(first, "0..3", 3);
    assertSame(added, "0..1", 1);
    assertSame(later, "0..1", 1);
    assertEquals(3, committed().offset());
  }

  /** One batch for each record, as from a producer that does not linger. */
  private void writeSingly(int count) throws Exception {
    try (var producer = source.producer("batch.size", "0")) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, new byte[20]));
      }
    }
  }

  @Test
  void aDryRunSaysThatRetentionStartsAgain() throws Exception {
    source.createTopic(topic, 1, "retention.ms", "2592000000");
    source.createTopic(topic + "-unlimited", 1);
    run("--dry-run").expect(0, "old records stay up to twice as long (" + topic + ")");
  }

  @Test
  void aSizeLimitIsRaisedToKeepWhatTheSourceHolds() throws Exception {
    source.createTopic(topic, 1, "flush.policy", "none");
    source.createTopic(topic + "-fits", 1, "retention.bytes", "1000000");
    write(source, new TopicPartition(topic + "-fits", 0), "a=1");
    writeSingly(300);
    // The source's records stay, because they are in its active segment.
    configure(sourceAdmin, "retention.bytes", "30000");
    target.createTopic(topic, 1, "segment.bytes", "4096");

    run("--dry-run").expect(0, "retention.bytes is raised if the copy exceeds it");
    try (ImportRun follower = run("--follow")) {
      await(follower, () -> follower.toString().contains("caught up"));
      run("--verify").expect(1, "retention differs on the target");
      follower.close();
      follower.expect(0, topic + ": retention.bytes is raised from 30000 to 1048576");
      assertFalse(follower.toString().contains("-fits: retention"));
    }
    assertSame(first, "0..300", 300);
    run("--verify").expect(0);

    configure(targetAdmin, "retention.bytes", "30000");
    await("retention", () -> !read(target, first).getFirst().startsWith("0.."));
    run("--verify").expect(1, "only on the source at offset 0");
    run("--skip", "expired").expect(1, "only on the source at offset 0");
  }

  @Test
  void verifyFailsBeforeSizeRetentionHasRun() throws Exception {
    source.createTopic(topic, 1, "retention.bytes", "100");
    write(source, first, "a=1");
    run().expect(0);
    configure(targetAdmin, "retention.bytes", "100");
    run("--verify").expect(1, "exceeds its retention.bytes on the target");
  }

  @Test
  void recordsThatExpiredOnlyOnTheTargetMustBeSkippedExplicitly() throws Exception {
    source.createTopic(topic, 1, "retention.ms", "86400000");
    write(source, first, "a=1");
    write(source, first, "b=2");
    run().expect(0);
    deleteBefore(targetAdmin, first, 1);
    write(source, first, "c=3");
    run().expect(1, "only on the source at offset 0", "--skip expired", topic + " 1 1 0");
    run("--verify").expect(1, "only on the source at offset 0", "--skip expired");
    run("--skip", "expired").expect(0);
    run("--verify", "--skip", "expired").expect(0);
  }

  @Test
  void aLostKeyIsNotHiddenByAnotherWithTheSameHashCode() throws Exception {
    assertEquals(UTF_8.encode("aA").hashCode(), UTF_8.encode("BB").hashCode());
    source.createTopic(topic, 1, "cleanup.policy", "compact,delete");
    write(source, first, "aA=1");
    write(source, first, "BB=1");
    run().expect(0);
    deleteBefore(targetAdmin, first, 1);
    run("--verify").expect(1, "only on the source at offset 0");
  }

  @Test
  void aShareGroupKeepsItsWaitingRecordsAndConfigs() throws Exception {
    source.createTopic(topic, 1);
    write(source, first, "a=1", "b=2", "c=3", "d=4");
    sourceAdmin.alterShareGroupOffsets(group, Map.of(first, 1L)).all().get();
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    var limit = TopicConfig.operations(Map.of("share.delivery.count.limit", "9"));
    var unstarted = new ConfigResource(ConfigResource.Type.GROUP, group + "-unstarted");
    sourceAdmin.incrementalAlterConfigs(Map.of(resource, limit, unstarted, limit)).all().get();

    run("--exclude-groups", group + ".*").expect(0, "0 groups");
    run("--verify")
        .expect(1, "lacks its start at offset 1", "-unstarted: share.delivery.count.limit is 5");
    run("--skip", "group-configs").expect(0, "1 group");
    run("--verify").expect(1, group + ": share.delivery.count.limit is 5 on the target, but 9");
    run().expect(0);
    run("--verify").expect(0);

    // The group's start is now before the log, and it has none in the new partition.
    deleteBefore(sourceAdmin, first, 2);
    sourceAdmin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    write(source, new TopicPartition(topic, 1), "e=5");
    run().expect(0);
    run().expect(0);
    run("--verify").expect(0);
    assertEquals(
        List.of("c", "d", "e"),
        ShareWorker.accept(target.address(), group, topic, all -> all.size() == 3).stream()
            .map(record -> new String(record.key(), UTF_8))
            .sorted()
            .toList());
    run().expect(1, group + ": it is further on the target");
  }

  @Test
  void anOfflinePartitionOrAnUnusableGroupDoesNotStopTheOthers() throws Exception {
    Path data = dir.resolve(topic);
    var other = new TopicPartition(topic + "-other", 0);
    try (EmbeddedBroker own = EmbeddedBroker.start(data)) {
      UUID id = own.createTopic(topic, 1);
      own.createTopic(other.topic(), 1);
      write(own, first, "a=1");
      write(own, other, "b=2");
      try (Admin admin = own.admin()) {
        for (String name : List.of(group, group + "-taken")) {
          admin
              .alterConsumerGroupOffsets(name, Map.of(other, new OffsetAndMetadata(1)))
              .all()
              .get();
        }
      }
      own.stop();
      own.failToOpen(LogFiles.log(LogFiles.partition(data, new PartitionId(id, 0)), 0));
      own.restart();
      target.createTopic(other.topic(), 1);
      targetAdmin.alterShareGroupOffsets(group + "-taken", Map.of(other, 0L)).all().get();

      new ImportRun(own.address(), target.address(), "--timeout", "2")
          .expect(1, "topic " + topic + ": ", "group " + group + "-taken: ", "2 problems");
      assertEquals(read(own, other), read(target, other));
      var commits = targetAdmin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
      assertEquals(1, commits.get().get(other).offset());
    }
  }

  @Test
  void aBatchThatIsTooLargeFailsOnlyItsTopic() throws Exception {
    source.createTopic(topic, 1);
    source.createTopic(topic + "-small", 1);
    write(source, first, "a=" + "x".repeat(3 << 20));
    write(source, new TopicPartition(topic + "-small", 0), "a=1");
    try (EmbeddedBroker small =
        EmbeddedBroker.start(
            dir.resolve(topic), "net.max-frame-bytes", "2MiB", "log.max-message-bytes", "1MiB")) {
      new ImportRun(source.address(), small.address(), "--pattern", topic + ".*")
          .expect(1, "cannot copy " + first, topic + "-small 1 1 0", "1 problem");
    }
  }

  @Test
  void mistakenAddressesAndPatternsChangeNothing() {
    source.createTopic(topic, 1);
    new ImportRun(source.address(), source.address()).expect(1, "are the same broker");
    new ImportRun(source.address(), target.address(), "--pattern", "none")
        .expect(1, "no matching topic");
    new ImportRun(
            "127.0.0.1:" + FreePorts.next(), target.address(), "--timeout", "1", "--output", "json")
        .expect(1, "NO_CONNECTION", "of the source");
  }

  @Test
  void protectionIsCopiedButValidationNeedsTheSchemas() throws Exception {
    source.createTopic(
        topic,
        1,
        "deletion.protection.enable",
        "true",
        "confluent.value.schema.validation",
        "true");
    run().expect(0, "confluent.value.schema.validation is not copied");
    assertEquals("true", targetConfig("deletion.protection.enable"));
    write(target, first, "a=1");
  }
}
