package io.minikafka.frontend.kafka.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The group APIs on the wire, including the versions that current clients no longer send. */
class GroupApisTest {
  private static final byte[] OPAQUE = {-1, 2, 3};

  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private static Uuid topicId;
  private static KafkaWire wire;

  @BeforeAll
  static void start() throws IOException {
    broker =
        EmbeddedBroker.start(directory, "group.join-window-ms", "0", "group.max-bytes", "300000");
    topicId = KafkaBroker.uuid(broker.createTopic("t", 3));
    wire = new KafkaWire(broker.port());
  }

  @AfterAll
  static void stop() throws IOException {
    wire.close();
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
  void findsThisBroker(int version) throws IOException {
    var request = new FindCoordinatorRequestData();
    FindCoordinatorResponseData found =
        wire.call(
            version < 4 ? request.setKey("g") : request.setCoordinatorKeys(List.of("g")), version);
    assertEquals(
        broker.port(), version < 4 ? found.port() : found.coordinators().getFirst().port());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
  void opaqueGroupLivesThroughEveryVersion(int version) throws IOException {
    String group = "workers-" + version;
    JoinGroupResponseData joined = wire.call(join(group, OPAQUE), version);
    if (version >= 4) {
      assertError(Errors.MEMBER_ID_REQUIRED, joined.errorCode());
      joined = wire.call(join(group, OPAQUE).setMemberId(joined.memberId()), version);
    }
    String id = joined.memberId();
    assertArrayEquals(OPAQUE, joined.members().getFirst().metadata());
    assertEquals("CompletingRebalance", describe(group, version).groupState());
    var sync = new SyncGroupRequestData().setGroupId(group).setMemberId(id).setGenerationId(1);
    sync.assignments().add(new SyncGroupRequestAssignment().setMemberId(id).setAssignment(OPAQUE));
    SyncGroupResponseData synced = wire.call(sync, Math.min(version, 5));
    assertArrayEquals(OPAQUE, synced.assignment());
    HeartbeatResponseData beat =
        wire.call(
            new HeartbeatRequestData().setGroupId(group).setMemberId(id).setGenerationId(1),
            Math.min(version, 4));
    assertError(Errors.NONE, beat.errorCode());

    assertArrayEquals(OPAQUE, describe(group, version).members().getFirst().memberAssignment());
    ListGroupsResponseData listed = wire.call(new ListGroupsRequestData(), Math.min(version, 5));
    assertTrue(
        listed.groups().stream()
            .anyMatch(one -> one.groupId().equals(group) && one.protocolType().equals("connect")));
    OffsetDeleteResponseData refused =
        wire.call(new OffsetDeleteRequestData().setGroupId(group), 0);
    assertError(Errors.NON_EMPTY_GROUP, refused.errorCode());
    assertError(Errors.NON_EMPTY_GROUP, delete(group, version));

    assertError(Errors.NONE, leave(group, id, version));
    assertError(Errors.UNKNOWN_MEMBER_ID, leave(group, id, version));
    assertError(Errors.NONE, delete(group, version));
    assertError(Errors.GROUP_ID_NOT_FOUND, delete(group, version));
    assertEquals("Dead", describe(group, version).groupState());
    assertError(
        version < 6 ? Errors.NONE : Errors.GROUP_ID_NOT_FOUND,
        describe(group, version).errorCode());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void partitionsAreCommittedIndependentlyInEveryVersion(int version) throws IOException {
    String group = "offsets-" + version;
    int commitVersion = Math.max(2, version);
    assertEquals(
        List.of(version < 9 ? Errors.ILLEGAL_GENERATION : Errors.GROUP_ID_NOT_FOUND),
        commit(group, 1, commitVersion, offset(0)));
    assertEquals(
        List.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NONE, Errors.OFFSET_METADATA_TOO_LARGE),
        commit(
            group,
            -1,
            commitVersion,
            offset(9),
            offset(0).setCommittedMetadata(null),
            offset(1).setCommittedMetadata("x".repeat(4097))));
    assertEquals(List.of(42L, -1L, -1L), fetch(group, version, 0, 1, 9));
    commit(group, -1, commitVersion, offset(0).setCommittedOffset(-1));
    assertEquals(List.of(-1L), fetch(group, version, 0));
  }

  @Test
  void anyGroupIdKeepsItsOffsetsAcrossARestart() throws IOException {
    List<String> groups = List.of("", "\n\0/é ", "x".repeat(Short.MAX_VALUE));
    for (String group : groups) {
      assertEquals(List.of(Errors.NONE), commit(group, -1, 9, offset(0)));
    }
    wire.close();
    broker.restart();
    wire = new KafkaWire(broker.port());
    for (String group : groups) {
      // Startup lowers an offset beyond the log end, so that no new record is skipped.
      assertEquals(List.of(0L, -1L), fetch(group, 9, 0, 1));
      assertError(Errors.NONE, delete(group, 2));
    }
  }

  @Test
  void memoryLimitRefusesJoinsAndCommits() throws IOException {
    JoinGroupResponseData joined = wire.call(join("large", new byte[200_000]), 3);
    assertError(Errors.GROUP_MAX_SIZE_REACHED, joined.errorCode());
    assertEquals("Dead", describe("large", 5).groupState());
    assertEquals(
        Collections.nCopies(3, Errors.INVALID_COMMIT_OFFSET_SIZE),
        commit("y".repeat(Short.MAX_VALUE), -1, 9, offset(0), offset(1), offset(2)));
  }

  private static JoinGroupRequestData join(String group, byte[] metadata) {
    var join =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setProtocolType("connect")
            .setSessionTimeoutMs(60_000)
            .setRebalanceTimeoutMs(Integer.MAX_VALUE);
    join.protocols().add(new JoinGroupRequestProtocol().setName("sessioned").setMetadata(metadata));
    return join;
  }

  private static short leave(String group, String id, int version) throws IOException {
    var request = new LeaveGroupRequestData().setGroupId(group);
    LeaveGroupResponseData left =
        wire.call(
            version < 3
                ? request.setMemberId(id)
                : request.setMembers(List.of(new MemberIdentity().setMemberId(id))),
            Math.min(version, 5));
    return version < 3 ? left.errorCode() : left.members().getFirst().errorCode();
  }

  private static DescribedGroup describe(String group, int version) throws IOException {
    DescribeGroupsResponseData response =
        wire.call(new DescribeGroupsRequestData().setGroups(List.of(group)), Math.min(version, 6));
    return response.groups().getFirst();
  }

  private static short delete(String group, int version) throws IOException {
    DeleteGroupsResponseData response =
        wire.call(
            new DeleteGroupsRequestData().setGroupsNames(List.of(group)), Math.min(version, 3));
    return response.results().find(group).errorCode();
  }

  private static OffsetCommitRequestPartition offset(int partition) {
    return new OffsetCommitRequestPartition().setPartitionIndex(partition).setCommittedOffset(42);
  }

  private static List<Errors> commit(
      String group, int generation, int version, OffsetCommitRequestPartition... offsets)
      throws IOException {
    var topic =
        new OffsetCommitRequestTopic()
            .setName("t")
            .setTopicId(topicId)
            .setPartitions(List.of(offsets));
    OffsetCommitResponseData response =
        wire.call(
            new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(topic)),
            version);
    return response.topics().getFirst().partitions().stream()
        .map(one -> Errors.forCode(one.errorCode()))
        .toList();
  }

  private static List<Long> fetch(String group, int version, Integer... partitions)
      throws IOException {
    var request = new OffsetFetchRequestData();
    if (version < 8) {
      request
          .topics()
          .add(new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(partitions)));
      OffsetFetchResponseData response = wire.call(request.setGroupId(group), version);
      return response.topics().getFirst().partitions().stream()
          .map(OffsetFetchResponsePartition::committedOffset)
          .toList();
    }
    var topic =
        new OffsetFetchRequestTopics()
            .setName("t")
            .setTopicId(topicId)
            .setPartitionIndexes(List.of(partitions));
    request.groups().add(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic)));
    OffsetFetchResponseData response = wire.call(request, version);
    return response.groups().getFirst().topics().getFirst().partitions().stream()
        .map(OffsetFetchResponsePartitions::committedOffset)
        .toList();
  }

  private static void assertError(Errors expected, short code) {
    assertEquals(expected, Errors.forCode(code));
  }
}
