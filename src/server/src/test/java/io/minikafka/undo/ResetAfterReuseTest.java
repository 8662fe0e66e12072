package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers that reset to the end of the log because offsets were reused. */
class ResetAfterReuseTest extends ReusedOffsetsRig {
  @ParameterizedTest
  @EnumSource(names = {"CLEAN", "KILL"})
  void aResetContinuesAfterARestart(Stop stop) throws Exception {
    cutAndGrow();
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(TOPIC.fetch(7), 11)));
      restartAfter(stop);
    }
    try (var wire = new KafkaWire(broker.port())) {
      assertResetsToTheFirstReusedOffset(wire);
    }
  }

  @Test
  void aResetOnAFullDiskContinuesAfterACrash() throws Exception {
    cutAndGrow();
    broker.noSpaceFor(file -> isLossFile(file) && Files.exists(LogFiles.reserve(data)));
    callOnNewConnection(TOPIC.fetch(7), 11);
    restartAfter(Stop.KILL);
    try (var wire = new KafkaWire(broker.port())) {
      assertResetsToTheFirstReusedOffset(wire);
    }
  }

  @Test
  void clientsRetryUntilTheirResetIsStored() throws Exception {
    cutAndGrow();
    commit("js", 2);
    broker.noSpaceFor(ResetAfterReuseTest::isLossFile);
    try (var wire = new KafkaWire(broker.port());
        var valid = new KafkaWire(broker.port())) {
      for (int attempt = 0; attempt < 2; attempt++) {
        assertEquals(
            Errors.NOT_LEADER_OR_FOLLOWER, DataRequests.error(wire.call(TOPIC.fetch(7), 11)));
      }
      Errors retry = Errors.COORDINATOR_NOT_AVAILABLE;
      assertEquals(retry, commitOn(wire, "js", -1));
      HeartbeatResponseData heartbeat = wire.call(oldMembersHeartbeat("g"), 3);
      assertEquals(retry.code(), heartbeat.errorCode());
      OffsetFetchResponseData commits = wire.call(offsetFetch("g"), 5);
      assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS.code(), commits.errorCode());
      assertEquals(Map.of("t-0", 2L), committed(admin, "js"));
      assertEquals(Errors.NONE, DataRequests.error(valid.call(TOPIC.fetch(3), 11)));

      broker.noSpaceFor(_ -> false);
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(TOPIC.fetch(7), 11)));
      restartAfter(Stop.KILL);
    }
    try (var wire = new KafkaWire(broker.port())) {
      assertResetsToTheFirstReusedOffset(wire);
    }
  }

  private static boolean isLossFile(Path file) {
    return file.endsWith("recent-losses.tmp");
  }

  @Test
  void aResetContinuesInARestoredTopic() throws Exception {
    cutAndGrow();
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(TOPIC.fetch(7), 11);
      undeleteOrLosePower(Event.UNDELETE);
      assertResetsToTheFirstReusedOffset(wire);
    }
  }

  /** KafkaJS resets by committing -1, and a rebalance can then move the partition. */
  @ParameterizedTest
  @EnumSource(names = {"NONE", "KILL"})
  void anotherMemberCanFinishAReset(Stop stop) throws Exception {
    cutAndGrow();
    commitOnNewConnection("g", -1);
    restartAfter(stop);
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

  @ParameterizedTest
  @EnumSource(names = {"CLEAN", "KILL"})
  void anUnknownMembersResetContinuesAfterARestartAtEachStep(Stop stop) throws Exception {
    cutAndGrow();
    callOnNewConnection(oldMembersHeartbeat("g"), 3);
    restartAfter(stop);
    callOnNewConnection(offsetFetch("g"), 5);
    restartAfter(stop);
    // The response to this lookup can be lost in the stop.
    callOnNewConnection(TOPIC.listOffsets(-1), 3);
    restartAfter(stop);
    try (var wire = new KafkaWire(broker.port())) {
      assertResetsToTheFirstReusedOffset(wire);
    }
  }

  /** sarama looks up both ends of the log, also when it has a commit. */
  @Test
  void anotherLookupDoesNotEndAMembersReset() throws Exception {
    cutAndGrow();
    try (var member = new KafkaWire(broker.port());
        var other = new KafkaWire(broker.port())) {
      member.call(oldMembersHeartbeat("g"), 3);
      member.call(offsetFetch("g"), 5);
      other.call(TOPIC.listOffsets(-1), 3);
      assertResetsToTheFirstReusedOffset(member);

      member.call(offsetFetch("g"), 5);
      other.call(TOPIC.listOffsets(-2), 3);
      assertEquals(3, DataRequests.listed(other.call(TOPIC.listOffsets(-1), 3)).offset());
    }
  }

  private static HeartbeatRequestData oldMembersHeartbeat(String group) {
    return new HeartbeatRequestData().setGroupId(group).setMemberId("old");
  }

  /** KafkaJS and franz-go keep one connection for fetches alone. */
  @Test
  void aResetOnAnotherConnectionSkipsNothing() throws Exception {
    cutAndGrow();
    try (var fetches = new KafkaWire(broker.port());
        var lookups = new KafkaWire(broker.port())) {
      assertEquals(
          Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(fetches.call(TOPIC.fetch(7), 11)));
      assertEquals(3, DataRequests.listed(lookups.call(TOPIC.listOffsets(-1), 3)).offset());
      assertEquals(Errors.NONE, DataRequests.error(fetches.call(TOPIC.fetch(3), 11)));
      assertEquals(13, DataRequests.listed(lookups.call(TOPIC.listOffsets(-1), 3)).offset());
    }
  }

  /** librdkafka looks up the commit and the end on different connections. */
  @Test
  void aLagCheckDoesNotEndAMembersReset() throws Exception {
    cutAndGrow();
    try (var member = new KafkaWire(broker.port())) {
      callOnNewConnection(oldMembersHeartbeat("g"), 3);
      callOnNewConnection(offsetFetch("g"), 5);
      callOnNewConnection(TOPIC.listOffsets(-1), 3);
      assertResetsToTheFirstReusedOffset(member);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, -2})
  void aLookupDoesNotEndARefusedConsumersReset(long time) throws Exception {
    cutAndGrow();
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.OFFSET_OUT_OF_RANGE, DataRequests.error(wire.call(TOPIC.fetch(7), 11)));
      wire.call(TOPIC.listOffsets(time), 3);
      assertResetsToTheFirstReusedOffset(wire);
    }
  }

  /** sarama would discard its commit, and start at the end. */
  @Test
  void anotherMembersResetDoesNotPutACommitOutOfRange() throws Exception {
    cutAndGrow();
    commit("committed", 8);
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(offsetFetch("committed"), 5);
      callOnNewConnection(oldMembersHeartbeat("g"), 3);
      callOnNewConnection(offsetFetch("g"), 5);
      assertEquals(8, DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset());
    }
  }

  private static void assertResetsToTheFirstReusedOffset(KafkaWire wire) throws IOException {
    assertEquals(3, DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset());
    assertEquals(Errors.NONE, DataRequests.error(wire.call(TOPIC.fetch(3), 11)));
    assertEquals(13, DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 3)).offset());
  }
}
