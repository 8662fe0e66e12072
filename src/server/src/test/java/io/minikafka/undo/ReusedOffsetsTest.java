package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.client.Consumer;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ResetPolicy;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers that run through each event that reuses offsets. */
class ReusedOffsetsTest extends ReusedOffsetsRig {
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

  @Test
  void aFetchThatIsParkedDuringACutSkipsNothing() throws Exception {
    produce("t", "lost", 4);
    try (var wire = new KafkaWire(broker.port())) {
      wire.send(TOPIC.fetch(7).setMinBytes(1).setMaxWaitMs(60_000), 11);
      broker.awaitGauge("minikafka.parked.fetches", 1);
      cut();
      assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, DataRequests.error(wire.receive()));

      produce("t", "new", 10);
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(TOPIC.fetch(7), 11)));
      assertEquals(3, DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset());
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

  @ParameterizedTest
  @EnumSource
  void aLagCheckAtAPausedConsumersOffsetDoesNotMakeItValid(Stop stop) throws Exception {
    var paused = addUnvalidating();
    readAll(produce("t", "lost", 4));
    cut();
    List<String> added = produce("t", "new", 4);
    restartAfter(stop);
    try (var other = new KafkaWire(broker.port())) {
      assertEquals(
          paused.position, DataRequests.listed(other.call(TOPIC.listOffsets(-1), 3)).offset());
      readAll(added);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pausedOffsetsOutlastATopicRestoreAndACrash(boolean disconnectedAfterACut) throws Exception {
    produce("other", "", 1);
    delete("other");
    TopicHistory.Request replace = as("t", true);
    addUnvalidating();
    readAll(produce("t", "lost", 4));
    if (disconnectedAfterACut) {
      cut();
      broker.restart();
      awaitOwner();
    }
    restore(replace);
    restartAfter(Stop.KILL);
    produce("t", "new", 4);
    callOnNewConnection(TOPIC.listOffsets(-1), 3);
    assertStalePositionReturnsTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "CLEAN"})
  void eachPausedOffsetOfAClientIdStaysStale(Stop stop) throws Exception {
    produce("t", "lost", 4);
    addUnvalidating().poll();
    produce("t", "lost", 2);
    addUnvalidating().poll();
    cut();
    produce("t", "new", 4);
    restartAfter(stop);
    callOnNewConnection(TOPIC.listOffsets(-1), 3);
    assertStalePositionReturnsTo(3);
  }

  @Test
  void onlyItsOwnGroupsCommitAdmitsAClientAtAStaleOffset() throws Exception {
    addUnvalidating();
    readAll(produce("t", "lost", 4));
    cutAndGrow();
    commit("other", 7);
    callOnNewConnection(offsetFetch("other"), 5);
    assertStalePositionReturnsTo(3);

    commit("own", 3);
    callOnNewConnection(offsetFetch("own"), 5);
    callOnNewConnection(TOPIC.fetch(3), 11);
    assertEquals(Errors.NONE, commitOnNewConnection("own", 7));
    try (var restarted = new KafkaWire(broker.port())) {
      restarted.call(offsetFetch("own"), 5);
      assertEquals(Errors.NONE, DataRequests.error(restarted.call(TOPIC.fetch(7), 11)));
    }
  }

  @Test
  void aNewMemberResumesAtACommitThatEqualsAStaleOffset() throws Exception {
    cutAndGrow();
    assertStalePositionReturnsTo(3);
    commit("g", 7);
    try (var member = new KafkaWire(broker.port())) {
      member.call(new JoinGroupRequestData().setGroupId("g"), 4);
      member.call(offsetFetch("g"), 5);
      assertEquals(Errors.NONE, DataRequests.error(member.call(TOPIC.fetch(7), 11)));
    }
  }

  @Test
  void aCutThatAStartCompletesBeginsTheCheck() throws Exception {
    produce("t", "lost", 1);
    // Flushes the record, so that only the repair can truncate it.
    broker.restart();
    List<Path> crashes = new CopyOnWriteArrayList<>();
    broker.beforeFsync(() -> crashes.add(copyData()));
    cut();
    broker.beforeFsync(() -> {});
    int completed = 0;
    for (Path crash : crashes) {
      stopAndReplaceData(crash);
      broker.restart();
      try (var wire = new KafkaWire(broker.port())) {
        if (DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset() == 3) {
          assertEquals(Errors.UNKNOWN_MEMBER_ID, commitOn(wire, "g", 7));
          completed++;
        }
      }
    }
    assertNotEquals(0, completed);
  }

  @Test
  void corruptionBeforeValidBatchesIsEvidenceOfALoss() throws Exception {
    produce("t", "lost", 1);
    produce("t", "lost", 3);
    kill();
    corruptFirstLostRecord();
    broker.restart();
    produce("t", "new", 10);
    assertStalePositionReturnsTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "REPLACE"})
  void noOffsetIsReusedUntilTheLossIsStored(Event event) throws Exception {
    produce("other", "", 1);
    delete("other");
    TopicHistory.Request replace = as("t", true);
    produce("t", "lost", 4);
    Executable reuse = event == Event.CUT ? this::cut : () -> restore(replace);
    broker.noSpaceFor(file -> file.endsWith("recent-losses.tmp"));
    assertThrows(RefusedException.class, reuse);
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.NONE, DataRequests.error(wire.call(TOPIC.fetch(7), 11)));
    }

    broker.noSpaceFor(_ -> false);
    assertDoesNotThrow(reuse);
    produce("t", "new", 10);
    assertStalePositionReturnsTo(3);
  }
}
