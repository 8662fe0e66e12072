package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.LogTruncatedException;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ResetPolicy;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Consumers that run through each event that reuses offsets. The log keeps 3 records, loses at
 * least 4 that the consumers have read, and grows past their positions before they poll again.
 */
class ReusedOffsetsTest extends UndoRig {
  private final Map<String, Callable<List<String>>> readers = new LinkedHashMap<>();
  private final Map<String, List<String>> seen = new TreeMap<>();
  private final List<Process> programs = new ArrayList<>();
  private Path data;
  private Path segment;
  private long keptBytes;
  private List<String> kept;
  private Executable beforeReading = () -> {};

  enum Event {
    POWER_LOSS,
    /** The volume loses its unflushed writes, but the machine keeps running. */
    DETACHED_VOLUME,
    CUT,
    RESTORE,
    UNDELETE,
    REPLACE
  }

  enum Stop {
    NONE,
    CLEAN,
    KILL
  }

  @BeforeEach
  void writeTheKeptRecords() throws Exception {
    data = root.resolve("data");
    UUID id = broker.createTopic("t", 1, "flush.policy", "none");
    kept = produce("t", "kept", 3);
    segment = LogFiles.log(data.resolve(id + "/0"), 0);
    keptBytes = Files.size(segment);
  }

  @ParameterizedTest
  @EnumSource(names = {"DETACHED_VOLUME", "CUT"})
  void noConsumerSkips(Event event) throws Exception {
    addJava("assigned").assign(List.of(T0));
    addJava("classic", "heartbeat.interval.ms", "100").subscribe(List.of("t"));
    addJava("consumer", "group.protocol", "consumer").subscribe(List.of("t"));
    addUnvalidating();
    addNative("native").assign(List.of(new io.minikafka.TopicPartition("t", 0)));
    addNative("native-member").subscribe(List.of("t"), "native", new RebalanceListener() {});
    runThrough(event);
  }

  @Slow
  @ParameterizedTest
  @EnumSource(names = {"POWER_LOSS", "RESTORE", "UNDELETE", "REPLACE"})
  void noConsumerSkipsInTheOtherEvents(Event event) throws Exception {
    noConsumerSkips(event);
  }

  @Interop
  @ParameterizedTest
  @EnumSource
  void librdkafkaAndKafkaJsSkipNothing(Event event) throws Exception {
    String python = System.getProperty("interop.python", "/usr/bin/python3");
    assumeTrue(succeeds(python, "-c", "import confluent_kafka"), "needs confluent_kafka");
    assumeTrue(succeeds("node", "-e", "require('kafkajs')"), "needs kafkajs");
    commit("group", 0);
    commit("kafkajs", 0);
    addProgram(List.of("assigned", "twin", "group"), python, "restored_consumers.py");
    addProgram(List.of("kafkajs"), "node", "node/kafkajs-member.js");
    runThrough(event);
  }

  @Test
  void aNewBootIsEnoughEvidenceOfALoss() throws Exception {
    addUnvalidating();
    runThrough(Event.POWER_LOSS);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "RESTORE"})
  void theCheckOutlastsACrash(Event event) throws Exception {
    addUnvalidating();
    beforeReading =
        () -> {
          kill();
          broker.restart();
        };
    runThrough(event);
  }

  @Interop
  @Test
  void librdkafkaAndKafkaJsSkipNothingInACrashDuringTheCheck() throws Exception {
    librdkafkaAndKafkaJsSkipNothing(Event.CUT);
    signalPrograms("-STOP");
    kill();
    broker.restart();
    List<String> added = produce("t", "later", 3);
    signalPrograms("-CONT");
    readAll(added);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartResetsOnlyTheStaleConsumer(boolean withoutVolume) throws Exception {
    List<String> added = cutAndGrow();
    var healthy = addUnvalidating();
    readAll(added);
    broker.stop();
    if (withoutVolume) {
      Disk.deleteTree(new LocalDisk(), data);
    }
    broker.restart("bucket.restore", "true");
    List<String> later = produce("t", "later", 1);
    assertEquals(List.of(), healthy.poll(), "it reconnects");
    assertEquals(later, healthy.poll());
    assertStalePositionReturnsTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"POWER_LOSS", "UNDELETE"})
  void aSecondEventKeepsTheFirstReusedOffset(Event second) throws Exception {
    cutAndGrow();
    undeleteOrLosePower(second);
    assertStalePositionReturnsTo(3);
  }

  private void undeleteOrLosePower(Event event) throws Exception {
    if (event == Event.UNDELETE) {
      delete("t");
      restore(UNDELETE);
    } else {
      kill();
      Files.deleteIfExists(data.resolve("meta/boot-id"));
      broker.restart();
    }
  }

  @Test
  void aResetContinuesAfterARestart() throws Exception {
    cutAndGrow();
    var topic = new DataRequests("t", Uuid.ZERO_UUID);
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(topic.fetch(7), 11)));
      broker.restart();
    }
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(3, DataRequests.listed(wire.call(topic.listOffsets(-1), 3)).offset());
      assertEquals(13, DataRequests.listed(wire.call(topic.listOffsets(-1), 3)).offset());
    }
  }

  /** KafkaJS resets by committing -1, and a rebalance can then move the partition. */
  @Test
  void anotherMemberCanFinishAReset() throws Exception {
    cutAndGrow();
    commitOnNewConnection("g", -1);
    try (var next = broker.consumer("group.id", "g")) {
      next.assign(List.of(T0));
      assertEquals(3, next.position(T0));
    }
  }

  @Test
  void aMemberWhoseGroupTheRestoreLacksSkipsNothing() throws Exception {
    produce("other", "", 1);
    delete("other");
    bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    var member = addJava("late", "heartbeat.interval.ms", "100", "enable.auto.commit", "false");
    member.subscribe(List.of("t"));
    readAll(kept);
    member.pause(List.of(T0));
    restoreBroker();
    List<String> added = produce("t", "new", 3);
    readAll(added);
  }

  private List<String> cutAndGrow() throws Exception {
    produce("t", "lost", 4);
    cut();
    return produce("t", "new", 10);
  }

  private void assertStalePositionReturnsTo(long offset) throws IOException {
    var stale = addUnvalidating();
    stale.position = 7;
    assertEquals(List.of(), stale.poll());
    assertEquals(offset, stale.position);
  }

  @Test
  void aKillDisturbsNobody() throws Exception {
    var member = addJava("classic", "metadata.recovery.strategy", "none");
    member.subscribe(List.of("t"));
    addUnvalidating();
    addNative("native").assign(List.of(new io.minikafka.TopicPartition("t", 0)));
    readAll(kept);
    var membership = member.groupMetadata();

    kill();
    broker.restart();
    List<String> all = concat(kept, produce("t", "new", 3));
    readAll(all);

    member.commitSync();
    assertEquals(membership, member.groupMetadata());
    assertEquals(Set.of(all), Set.copyOf(seen.values()));
    var seeker = addUnvalidating();
    seeker.position = 5;
    assertEquals(List.of("new2"), seeker.poll());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStaleCommitDoesNotReplaceTheRestoredOffset(boolean withEpoch) throws Exception {
    List<String> old = produce("t", "old", 7);
    var consumer = addJava("g", "enable.auto.commit", "false");
    commit("g", 3);
    delete("t");
    consumer.assign(List.of(T0));
    consumer.seek(T0, 0);
    readAll(produce("t", "between", 6));
    if (!withEpoch) {
      consumer.seek(T0, 6);
    }

    restore(UNDELETE);

    assertThrows(CommitFailedException.class, consumer::commitSync);
    assertEquals(Map.of("t-0", 3L), committed(admin, "g"));
    // An operator can still set offsets, and the consumer can commit once it has read the records.
    commit("other", 8);
    readAll(old);
    consumer.commitSync();
    assertEquals(Map.of("t-0", 10L), committed(admin, "g"));
  }

  @Test
  void aFetchThatIsParkedDuringACutSkipsNothing() throws Exception {
    produce("t", "lost", 4);
    try (var wire = new KafkaWire(broker.port())) {
      var topic = new DataRequests("t", Uuid.ZERO_UUID);
      wire.send(topic.fetch(7).setMinBytes(1).setMaxWaitMs(60_000), 11);
      broker.awaitGauge("minikafka.parked.fetches", 1);
      cut();
      assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, DataRequests.error(wire.receive()));

      produce("t", "new", 10);
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(topic.fetch(7), 11)));
      assertEquals(3, DataRequests.listed(wire.call(topic.listOffsets(-1), 3)).offset());
    }
  }

  /** Java's consumer keeps its fetch session while the topic is deleted. */
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aFetchSessionThatFindsARestoredTopicSkipsNothing(int newRecords) throws Exception {
    produce("other", "", 1);
    delete("other");
    TopicHistory.Request earlierPoint = as("t", false);
    produce("t", "lost", 4);
    delete("t");
    try (var wire = new KafkaWire(broker.port())) {
      var session = new SessionReader(wire, 7);
      // Opens a session after the epoch has started, and before the topic is published.
      broker.beforeEachFsync(() -> assertDoesNotThrow(session::fetch));
      restore(earlierPoint);
      broker.beforeEachFsync(() -> {});
      produce("t", "new", newRecords);

      assertEquals(Errors.OFFSET_OUT_OF_RANGE, session.fetch());
      produce("t", "later", 2);
      var latest = new DataRequests("t", Uuid.ZERO_UUID).listOffsets(-1);
      assertEquals(3, DataRequests.listed(wire.call(latest, 3)).offset());
    }
  }

  /** librdkafka and KafkaJS commit only partitions from which they have read. */
  @ParameterizedTest
  @EnumSource
  void aRemovedMemberSkipsNothingInAnotherTopicWithoutACommit(Stop stop) throws Exception {
    produce("t", "lost", 4);
    produce("quiet", "old", 2);
    var quiet = new TopicPartition("quiet", 0);
    var member = addJava("g", "heartbeat.interval.ms", "100", "enable.auto.commit", "false");
    member.subscribe(List.of("t", "quiet"));
    readAll(kept);
    assertEquals(2, member.position(quiet));
    // The removal ends the pause, and discards the positions.
    member.pause(member.assignment());

    cut();
    produce("quiet", "new", 3);
    restartAfter(stop);
    await(() -> member.poll(POLL).records(quiet).stream().anyMatch(one -> one.offset() == 2));
  }

  /** A member that has learned of its removal does not send its old member ID again. */
  @ParameterizedTest
  @EnumSource(names = {"CUT", "UNDELETE", "POWER_LOSS"})
  void theRemovedMembersOutlastACrash(Event event) throws Exception {
    produce("quiet", "old", 2);
    addJava("g", "client.id", "member").subscribe(List.of("t"));
    readAll(produce("t", "lost", 4));
    if (event == Event.CUT) {
      cut();
    } else {
      undeleteOrLosePower(event);
    }
    produce("quiet", "new", 3);
    restartAfter(Stop.KILL);

    assertEquals(2, startWithoutCommit("member"));
    assertEquals(5, startWithoutCommit("newcomer"));
  }

  private long startWithoutCommit(String clientId) {
    var quiet = new TopicPartition("quiet", 0);
    try (var consumer =
        broker.consumer("group.id", "g", "client.id", clientId, "enable.auto.commit", "false")) {
      consumer.assign(List.of(quiet));
      return consumer.position(quiet);
    }
  }

  @Test
  void anUnknownMembersResetContinuesAfterARestartAtEachStep() throws Exception {
    cutAndGrow();
    callOnNewConnection(oldMembersHeartbeat("g"), 3);
    broker.restart();
    callOnNewConnection(offsetFetch("g"), 5);
    broker.restart();
    try (var wire = new KafkaWire(broker.port())) {
      var latest = new DataRequests("t", Uuid.ZERO_UUID).listOffsets(-1);
      assertEquals(3, DataRequests.listed(wire.call(latest, 3)).offset());
      assertEquals(13, DataRequests.listed(wire.call(latest, 3)).offset());
    }
  }

  /** sarama looks up both ends of the log, also when it has a commit. */
  @Test
  void anotherLookupDoesNotEndAMembersReset() throws Exception {
    cutAndGrow();
    var topic = new DataRequests("t", Uuid.ZERO_UUID);
    try (var member = new KafkaWire(broker.port());
        var other = new KafkaWire(broker.port())) {
      member.call(oldMembersHeartbeat("g"), 3);
      member.call(offsetFetch("g"), 5);
      other.call(topic.listOffsets(-1), 3);
      assertEquals(3, DataRequests.listed(member.call(topic.listOffsets(-1), 3)).offset());
      assertEquals(13, DataRequests.listed(member.call(topic.listOffsets(-1), 3)).offset());

      member.call(offsetFetch("g"), 5);
      other.call(topic.listOffsets(-2), 3);
      assertEquals(3, DataRequests.listed(other.call(topic.listOffsets(-1), 3)).offset());
    }
  }

  private static HeartbeatRequestData oldMembersHeartbeat(String group) {
    return new HeartbeatRequestData().setGroupId(group).setMemberId("old");
  }

  private static OffsetFetchRequestData offsetFetch(String group) {
    var topic = new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0));
    return new OffsetFetchRequestData().setGroupId(group).setTopics(List.of(topic));
  }

  private void callOnNewConnection(ApiMessage request, int version) throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(request, version);
    }
  }

  private void restartAfter(Stop stop) throws Exception {
    if (stop == Stop.KILL) {
      kill();
    }
    if (stop != Stop.NONE) {
      broker.restart();
    }
  }

  @Test
  void aCrashDuringTheCheckDoesNotResetANewConsumer() throws Exception {
    List<String> all = concat(kept, cutAndGrow());
    kill();
    broker.restart();
    var consumer = addUnvalidating();
    readAll(all);
    assertEquals(all, seen.get("unvalidating"));
    assertEquals(produce("t", "later", 1), consumer.poll());
  }

  @Test
  void aStaleCommitIsRefusedBesideAValidReaderWithTheSameClientId() throws Exception {
    cutAndGrow();
    var topic = new DataRequests("t", Uuid.ZERO_UUID);
    try (var valid = new KafkaWire(broker.port());
        var stale = new KafkaWire(broker.port())) {
      assertEquals(Errors.NONE, DataRequests.error(valid.call(topic.fetch(3), 11)));
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(stale.call(topic.fetch(7), 11)));
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("stale", 7));
      assertEquals(Errors.NONE, commitOnNewConnection("valid", 13));
    }
  }

  /** librdkafka 2.0 resets and fetches in the background, and commits what was last polled. */
  @Test
  void aResetDoesNotMakeABusyConsumersCommitValid() throws Exception {
    cutAndGrow();
    var topic = new DataRequests("t", Uuid.ZERO_UUID);
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(topic.fetch(7), 11)));
      assertEquals(Errors.NONE, DataRequests.error(wire.call(topic.fetch(3), 11)));
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7));
      assertEquals(Errors.NONE, commitOnNewConnection("g", 8));
      broker.restart();
    }
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(topic.fetch(13), 11);
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "REPLACE"})
  void aPausedConsumersCommitIsRefusedBesideAValidReader(Event event) throws Exception {
    produce("other", "", 1);
    delete("other");
    TopicHistory.Request replace = as("t", true);
    produce("t", "lost", 4);
    produce("quiet", "", 20);
    var topic = new DataRequests("t", Uuid.ZERO_UUID);
    try (var paused = new KafkaWire(broker.port());
        var valid = new KafkaWire(broker.port());
        var unrelated = new KafkaWire(broker.port())) {
      paused.call(topic.fetch(0), 11);
      unrelated.call(new DataRequests("quiet", Uuid.ZERO_UUID).fetch(0), 11);
      if (event == Event.CUT) {
        cut();
      } else {
        restore(replace);
      }
      produce("t", "new", 4);
      assertEquals(7, DataRequests.listed(valid.call(topic.listOffsets(-1), 3)).offset());
      produce("t", "later", 6);
      assertEquals(Errors.NONE, DataRequests.error(valid.call(topic.fetch(3), 11)));

      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("paused", 7));
      assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("paused", 4));
      assertEquals(Errors.NONE, commitOnNewConnection("valid", 8));
      assertEquals(Errors.NONE, commitOn(valid, "valid", 7), "sarama uses one connection");
    }
  }

  @Test
  void aStaleCommitBeforeTheFirstFetchAfterARestartIsRefused() throws Exception {
    cutAndGrow();
    broker.restart();
    assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOnNewConnection("g", 7));
    assertEquals(Errors.NONE, commitOnNewConnection("g", 3));
    var consumer = addJava("admin-audit", "enable.auto.commit", "false");
    assertThrows(
        CommitFailedException.class,
        () -> consumer.commitSync(Map.of(T0, new OffsetAndMetadata(7))));
    commit("g", 8);
    assertEquals(Map.of("t-0", 8L), committed(admin, "g"));
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "CLEAN"})
  void aTransactionCommitsOnlyAfterItsConsumerHasRewound(Stop stop) throws Exception {
    var consumer = addJava("g", "enable.auto.commit", "false");
    consumer.assign(List.of(T0));
    addUnvalidating();
    readAll(produce("t", "lost", 4));
    cut();
    List<String> added = produce("t", "new", 10);
    restartAfter(stop);
    // The first one stays connected, like a member that has lost the partition.
    assertEquals(concat(kept, added), addUnvalidating().poll());
    readers.remove("unvalidating");
    var offsets = Map.of(T0, new OffsetAndMetadata(7));
    try (var producer = broker.producer("transactional.id", "app")) {
      producer.initTransactions();
      producer.beginTransaction();
      assertThrows(
          CommitFailedException.class,
          () -> producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata()));
      producer.abortTransaction();

      consumer.seek(T0, consumer.committed(Set.of(T0)).get(T0));
      readAll(added);
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
      producer.commitTransaction();
    }
    assertEquals(7, consumer.committed(Set.of(T0)).get(T0).offset());
  }

  @Test
  void aTransactionNeedsNoReaderInATopicThatIsNewerThanTheRestore() throws Exception {
    broker.createTopic("empty", 1);
    produce("other", "", 1);
    delete("other");
    bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    restoreBroker();
    produce("new", "", 1);
    var group = addJava("g", "enable.auto.commit", "false").groupMetadata();
    var first = new OffsetAndMetadata(1);
    try (var producer = broker.producer("transactional.id", "app")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(Map.of(new TopicPartition("new", 0), first), group);
      assertThrows(
          CommitFailedException.class,
          () ->
              producer.sendOffsetsToTransaction(
                  Map.of(new TopicPartition("empty", 0), first), group));
      producer.abortTransaction();
    }
  }

  private Errors commitOnNewConnection(String group, long offset) throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      return commitOn(wire, group, offset);
    }
  }

  private static Errors commitOn(KafkaWire wire, String group, long offset) throws IOException {
    var partition = new OffsetCommitRequestPartition().setCommittedOffset(offset);
    var topic = new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(partition));
    OffsetCommitResponseData response =
        wire.call(new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)), 5);
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  /** KafkaJS and franz-go keep one connection for fetches alone. */
  @Test
  void aResetOnAnotherConnectionSkipsNothing() throws Exception {
    cutAndGrow();
    var topic = new DataRequests("t", Uuid.ZERO_UUID);
    try (var fetches = new KafkaWire(broker.port());
        var lookups = new KafkaWire(broker.port())) {
      assertEquals(
          Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(fetches.call(topic.fetch(7), 11)));
      assertEquals(3, DataRequests.listed(lookups.call(topic.listOffsets(-1), 3)).offset());
      assertEquals(Errors.NONE, DataRequests.error(fetches.call(topic.fetch(3), 11)));
      assertEquals(13, DataRequests.listed(lookups.call(topic.listOffsets(-1), 3)).offset());
    }
  }

  @Test
  void anUpgradeAfterARollbackRepeatsNothing() throws Exception {
    produce("t", "lost", 4);
    cut();
    broker.stop();
    // Release 0.5.0 neither reads nor changes these files.
    moveEpochFiles(data.resolve("meta"), root);
    broker.restart();
    addUnvalidating();
    addJava("assigned").assign(List.of(T0));
    List<String> before = concat(kept, produce("t", "old", 4));
    readAll(before);

    broker.stop();
    moveEpochFiles(root, data.resolve("meta"));
    broker.restart();
    List<String> all = concat(before, produce("t", "new", 2));
    readAll(all);
    assertEquals(Set.of(all), Set.copyOf(seen.values()));
  }

  private static void moveEpochFiles(Path from, Path to) throws IOException {
    try (var files = Files.newDirectoryStream(from, "{truncations,stop-epoch,recent-losses}")) {
      for (Path file : files) {
        Files.move(file, to.resolve(file.getFileName()));
      }
    }
  }

  @Test
  void aNewConsumerMaySeekAndAnOldOneFindsTheCutAfterARestart() throws Exception {
    cutAndRestart();
  }

  private void cutAndRestart() throws Exception {
    addJava("old", "enable.auto.commit", "false").assign(List.of(T0));
    readAll(produce("t", "lost", 4));
    cut();
    List<String> added = produce("t", "new", 6);
    try (var fresh = broker.consumer("auto.offset.reset", "none", "fetch.max.wait.ms", "20")) {
      fresh.assign(List.of(T0));
      fresh.seek(T0, 8);
      await(() -> fresh.poll(POLL).count() == 1);
    }

    broker.restart();
    // A crash after a clean stop must not look like a rollback.
    kill();
    broker.restart();
    readAll(added);
  }

  @Test
  @Slow
  void corruptFilesDoNotPreventAStartOrTheNextEpoch() throws Exception {
    broker.stop();
    Files.writeString(data.resolve("meta/truncations"), "corrupt");
    Files.writeString(data.resolve("meta/boot-id"), "");
    broker.restart();
    cutAndRestart();
  }

  @Test
  void aNativeConsumerThatResetsToTheEndReadsARestoredTopic() throws Exception {
    var partition = new io.minikafka.TopicPartition("t", 0);
    Consumer consumer = addNative("native", ResetPolicy.LATEST);
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    runThrough(Event.REPLACE);
  }

  private void runThrough(Event event) throws Exception {
    readAll(kept);
    if (event == Event.RESTORE || event == Event.REPLACE) {
      // Causes a recovery point.
      produce("other", "", 1);
      delete("other");
    } else if (event == Event.UNDELETE) {
      delete("t");
    }
    TopicHistory.Request replace = event == Event.REPLACE ? as("t", true) : UNDELETE;
    if (event == Event.RESTORE) {
      bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    }
    readAll(event == Event.UNDELETE ? followTheSuccessor() : produce("t", "lost", 4));
    if (event == Event.DETACHED_VOLUME) {
      commit("any", 7);
    }
    signalPrograms("-STOP");
    switch (event) {
      case POWER_LOSS, DETACHED_VOLUME -> {
        kill();
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.setLength(keptBytes);
        }
        if (event == Event.POWER_LOSS) {
          Files.deleteIfExists(data.resolve("meta/boot-id"));
        }
        broker.restart();
      }
      case CUT -> cut();
      case RESTORE -> restoreBroker();
      case UNDELETE, REPLACE -> restore(replace);
    }
    List<String> added = produce("t", "new", 30);
    assertDoesNotThrow(beforeReading);
    signalPrograms("-CONT");
    readAll(added);
  }

  private void restoreBroker() throws Exception {
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), data);
    bucketIs(MemoryBucket.Fault.NONE);
    broker.restart("bucket.restore", "true");
  }

  /** A consumer that resets to the end of the re-created topic receives only later records. */
  private List<String> followTheSuccessor() throws Exception {
    produce("t", "between", 4);
    List<String> marker = List.of("marker0");
    do {
      produce("t", "marker", 1);
    } while (!read(marker, Duration.ofSeconds(1)).isEmpty());
    return marker;
  }

  /** Leaves the files as kill -9 would. */
  private void kill() throws Exception {
    Path copy = root.resolve("copy");
    // The copy fails if the broker renames a file meanwhile.
    do {
      Disk.deleteTree(new LocalDisk(), copy);
    } while (!succeeds("cp", "-a", data.toString(), copy.toString()));
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), data);
    Files.move(copy, data);
  }

  private void cut() throws Exception {
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(keptBytes + 20);
      file.writeLong(0x5555_5555_5555_5555L);
    }
    var logs = broker.controls().logs();
    var reports = RefusedException.orThrow(logs.verify("t", OptionalInt.empty()));
    while (RefusedException.orThrow(reports.next().join()).isPresent()) {
      // The check records the corrupt range.
    }
    RefusedException.orThrow(logs.repair(Caller.BROKER, "t", 0, RepairAction.CUT, 3, false).join());
  }

  private void readAll(List<String> values) throws Exception {
    assertEquals(Set.of(), read(values, Duration.ofSeconds(45)), seen::toString);
  }

  /** Returns the readers that lack some of the values. */
  private Set<String> read(List<String> values, Duration timeout) throws Exception {
    long deadline = System.nanoTime() + timeout.toNanos();
    Set<String> lacking = new TreeSet<>(readers.keySet());
    while (!lacking.isEmpty() && System.nanoTime() < deadline) {
      for (String name : List.copyOf(lacking)) {
        seen.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(readers.get(name).call());
        if (seen.get(name).containsAll(values)) {
          lacking.remove(name);
        }
      }
      Thread.sleep(5);
    }
    return lacking;
  }

  private KafkaConsumer<byte[], byte[]> addJava(String group, String... configs) throws Exception {
    commit(group, 0);
    List<String> common = List.of("group.id", group, "fetch.max.wait.ms", "20");
    var consumer = broker.consumer(concat(common, List.of(configs)).toArray(String[]::new));
    clients.push(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    readers.put(
        group,
        () ->
            consumer.poll(POLL).records(T0).stream()
                .map(one -> new String(one.value(), UTF_8))
                .toList());
    return consumer;
  }

  private UnvalidatingConsumer addUnvalidating() throws IOException {
    var consumer = new UnvalidatingConsumer(broker.port());
    clients.push(consumer);
    readers.put("unvalidating", consumer::poll);
    return consumer;
  }

  private Consumer addNative(String name) {
    return addNative(name, ResetPolicy.EARLIEST);
  }

  private Consumer addNative(String name, ResetPolicy reset) {
    var address = new ServerAddress("127.0.0.1", broker.port());
    Consumer consumer =
        Consumer.open(ConsumerSettings.builder(ClientSettings.of(address)).reset(reset).build());
    clients.push(consumer);
    readers.put(
        name,
        () -> {
          List<String> values = new ArrayList<>();
          try {
            consumer
                .poll(POLL)
                .forEach(
                    one -> values.add(UTF_8.decode(one.value().orElseThrow().buffer()).toString()));
          } catch (LogTruncatedException e) {
            values.add("truncated");
          }
          return values;
        });
    return consumer;
  }

  /** The program prints a consumer's name and a value on each line. */
  private void addProgram(List<String> names, String interpreter, String script)
      throws IOException {
    var command =
        new ProcessBuilder(
            interpreter, "src/system-tests/programs/" + script, broker.address(), "1");
    command.environment().put("PYTHONUNBUFFERED", "1");
    Process program = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    programs.add(program);
    clients.push(program::destroyForcibly);
    Map<String, Queue<String>> output = new HashMap<>();
    for (String name : names) {
      output.put(name, new ConcurrentLinkedQueue<>());
      readers.put(name, () -> Stream.ofNullable(output.get(name).poll()).toList());
    }
    Thread.ofPlatform()
        .daemon()
        .start(
            () ->
                program
                    .inputReader()
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> output.get(words[0]).add(words[1])));
  }

  private void signalPrograms(String signal) throws InterruptedException {
    for (Process program : programs) {
      assertTrue(succeeds("kill", signal, "" + program.pid()));
    }
  }

  private static boolean succeeds(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).start().waitFor() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }
}
