package io.minikafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.Rig.Reply;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.Groups;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.consumer.ConsumerHeartbeat;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.group.consumer.ConsumerResponse;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StorageExhaustedException;
import io.minikafka.record.Header;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.PartitionOffset;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import io.minikafka.transaction.TransactionRequest.AddPartitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which responses wait while an fsync of the offsets log is held back. */
class SlowFsyncTest {
  private static final PartitionId FIRST = new PartitionId(Rig.ORDERS, 0);
  private static final MemberIdentity MEMBER = new MemberIdentity("m", "");

  private final Rig rig = Rig.serving();
  private int epoch;

  @BeforeEach
  void joinAndCommit() {
    configure("g", "written");
    epoch = heartbeat("m", 0).as(ConsumerResponse.Accepted.class).epoch();
    assertAcknowledged(commit(10));
    rig.store.forceOnFlush = false;
  }

  @Test
  void aHeartbeatWaitsForNeitherCommitsNorOtherGroupsNorQueries() {
    Reply rewind = commit(5);
    Reply join = rig.join("other", "a");
    var query = rig.coordinator.query(Groups::list);

    assertEquals(epoch, heartbeat("m", epoch).as(ConsumerResponse.Accepted.class).epoch());
    assertFalse(rewind.isThere() || join.isThere() || query.isDone());
  }

  @Test
  void onlyTheAdmissionOfABatchPrecedesTheFsyncOfItsTransaction() {
    Reply init = transact(new TransactionRequest.Init(ProducerEpoch.NONE, 10_000, 7));
    assertWaits(init);
    rig.store.forceOnFlush = false;
    ProducerEpoch producer = init.as(GroupResult.Transactional.class).producer();

    assertTrue(transact(new AddPartitions(producer, List.of(FIRST), true)).isThere());
    assertTrue(rig.topics.partitions.get(FIRST).transactions().isAdmitted(7, producer.epoch()));

    Reply explicit = transact(new AddPartitions(producer, List.of(FIRST)));
    Reply fenced =
        transact(new AddPartitions(new ProducerEpoch(7, (short) 9), List.of(FIRST), true));
    assertWaits(explicit, fenced);
  }

  private Reply transact(TransactionRequest request) {
    return rig.ask(1, ticket -> new GroupEvent.Transactional(ticket, "tx", request));
  }

  @Test
  void aHeartbeatWaitsForTheRebalanceThatItReports() {
    assertWaits(heartbeat("new", 0), heartbeat("m", epoch));
  }

  @Test
  void aQueryDoesNotShowLaterChanges() {
    rig.commit("earlier", 0, 1);
    var query = rig.coordinator.query(groups -> groups.list().size());
    rig.worker.runAll();
    rig.commit("later", 0, 1);
    flush();

    assertEquals(2, query.resultNow());
  }

  @Test
  void aWrittenCommitIsAcknowledgedAtOnceAndStoredByTheNextFsync() {
    assertAcknowledged(commit(11));
    assertAcknowledged(commit(12));
    assertAcknowledged(commit(12));

    assertWaits(rig.fetch("g", 0));
    assertEquals(12, rig.restarted().committed("g", 0));
  }

  @Test
  void aNativeMemberCommitsTheSameWay() {
    configure("n", "written");
    Reply join = rig.join("n", "a");
    flush();
    long grant = join.as(NativeResult.Joined.class).partitions().getFirst().grant();
    LongFunction<Reply> commit =
        offset ->
            rig.ask(
                1,
                ticket ->
                    new NativeRequest.Commit(
                        ticket,
                        1,
                        "n",
                        "a",
                        List.of(new NativeRequest.CommitPart(FIRST, grant, offset, 1, "")),
                        rig.coordinator.logEnds()));

    assertWaits(commit.apply(1));
    assertTrue(commit.apply(2).as(NativeResult.Committed.class).written());
    assertWaits(commit.apply(1));
  }

  @Test
  void aRewindWaitsAndSoDoTheCommitsThatFollowIt() {
    assertWaits(commit(3), commit(4), commit(4));
    assertAcknowledged(commit(5));
  }

  @Test
  void theFirstCommitOfAPartitionWaits() {
    var second = new PartitionId(Rig.ORDERS, 1);
    assertWaits(commit(second, 1, ""), commit(second, 2, ""));
  }

  @Test
  void aCommitWaitsIfTheStoredOffsetHasLeftTheLog() {
    rig.topics.log(FIRST, new PartitionStore.Snapshot(1, 11, 1000, 1000, 0, "", true));
    assertWaits(commit(20));
  }

  @Test
  void aChangeOfOnlyTheMetadataWaits() {
    assertWaits(commit(FIRST, 10, "note"));
  }

  @Test
  void aCommitFromOutsideTheGroupWaits() {
    assertWaits(configure("empty", "written"), rig.commit("empty", 0, 1));
    assertWaits(rig.commit("empty", 0, 2));
    var outside =
        new KafkaCommit(
            new MemberIdentity("", ""), -1, List.of(new PartitionOffset(FIRST, 3, -1, "")));
    assertWaits(rig.ask(1, ticket -> new GroupEvent.Request(ticket, "empty", outside)));
  }

  @Test
  void aFlushedCommitWaits() {
    assertWaits(configure("g", "flushed"));
    assertWaits(commit(11));
  }

  @Test
  void aFullDiskRefusesAWrittenCommitAndKeepsTheEarlierOnes() {
    assertAcknowledged(commit(11));
    Reply earlier = rig.commit("other", 0, 7);
    rig.store.appendFault =
        Optional.of(() -> {
          throw new StorageExhaustedException("full", new IOException("full"));
        });
    Reply refused = commit(12);
    rig.store.appendFault = Optional.empty();
    Reply later = commit(13);
    flush();

    assertTrue(earlier.as(NativeResult.Committed.class).written());
    assertEquals(BrokerError.DISK_FULL, refused.failed().error());
    assertEquals(BrokerError.DISK_FULL, later.failed().error());
    assertEquals(11, rig.committed("g", 0));
  }

  @Test
  void aStopWaitsForTheWrittenCommits() {
    assertAcknowledged(commit(11));
    var stopped = rig.coordinator.stop();
    rig.worker.runAll();
    assertFalse(stopped.isDone());

    flush();
    assertTrue(stopped.isDone());
  }

  @Test
  void onlyALimitedNumberOfCommitsAreUnflushed() {
    for (int i = 1; i <= PendingRounds.MAX_ROUNDS; i++) {
      assertAcknowledged(commit(10 + i));
    }
    assertWaits(commit(1_000_000));
  }

  @Test
  void theConfigIsAHeaderThatSurvivesARestart() {
    var record =
        new GroupRecord.Config(
            new GroupRecord.ConfigKey("g"), Map.of(GroupConfigKey.COMMIT_DURABILITY, "written"));
    assertEquals(ByteBuffer.allocate(4), GroupRecordCodec.value(record).orElseThrow());
    assertEquals(
        List.of(Header.of("commit.durability", "written".getBytes(StandardCharsets.UTF_8))),
        GroupRecordCodec.headers(record));

    Rig next = rig.restarted();
    var config = next.coordinator.query(groups -> groups.config("g"));
    next.worker.runAll();
    assertEquals(record.values(), config.resultNow().overrides());
  }

  private Reply configure(String group, String durability) {
    return rig.ask(
        1,
        ticket ->
            new AdminEvent.AlterConfig(
                ticket,
                group,
                Map.of(GroupConfigKey.COMMIT_DURABILITY, durability),
                Set.of(),
                false));
  }

  private Reply heartbeat(String member, int memberEpoch) {
    var client = new ConsumerMember.Client(member, "", "", "client", "host", 0, 60_000);
    var beat =
        new ConsumerHeartbeat(
            client,
            memberEpoch,
            List.of("orders"),
            null,
            null,
            memberEpoch == 0 ? Set.of() : null,
            _ -> true);
    return rig.ask(1, ticket -> new GroupEvent.Request(ticket, "g", beat));
  }

  private Reply commit(long offset) {
    return commit(FIRST, offset, "");
  }

  private Reply commit(PartitionId partition, long offset, String metadata) {
    var commit =
        new KafkaCommit(
            MEMBER, epoch, List.of(new PartitionOffset(partition, offset, -1, metadata)));
    return rig.ask(1, ticket -> new GroupEvent.Request(ticket, "g", commit));
  }

  private static void assertAcknowledged(Reply commit) {
    assertEquals(List.of(CoordinatorError.NONE), commit.as(GroupResult.Statuses.class).errors());
  }

  private void assertWaits(Reply... replies) {
    assertTrue(Stream.of(replies).noneMatch(Reply::isThere));
    flush();
    for (Reply reply : replies) {
      assertInstanceOf(GroupReply.Answered.class, reply.get());
    }
  }

  private void flush() {
    rig.store.force();
    rig.worker.runAll();
  }
}
