package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Groups with group.protocol=consumer (KIP-848). */
abstract class ConsumerProtocolScenarios extends Scenarios {
  ConsumerProtocolScenarios(Target target) {
    super(target);
  }

  @Test
  void partitionMovesOnlyAfterItsRelease() throws Exception {
    createTopic(2);
    var a = new Member(join("a")).await(2);
    int first = a.epoch;
    var b = new Member(join("b"));
    a.await(1);
    assertEquals(first, a.epoch);
    assertEquals(List.of(), b.poll());
    assertEquals("Reconciling", describe().groupState());
    var revoking =
        describe().members().stream().filter(m -> m.memberId().equals("a")).toList().getFirst();
    assertEquals(2, revoking.assignment().topicPartitions().getFirst().partitions().size());
    int kept = a.poll().getFirst();
    assertTrue(a.epoch > first);
    assertEquals(List.of(1 - kept), b.await(1).poll());
    assertEquals("Stable", describe().groupState());

    assertEquals(Errors.NONE, commitAs("a", first, kept));
    assertEquals(Errors.STALE_MEMBER_EPOCH, commitAs("a", first, 1 - kept));
    // The previous epoch is accepted after a lost response, if the partitions agree.
    assertEquals(
        a.epoch, expect(Errors.NONE, beat("a", first).setTopicPartitions(a.owned)).memberEpoch());
    expect(Errors.FENCED_MEMBER_EPOCH, beat("a", first).setTopicPartitions(b.owned));
    assertEquals(-1, expect(Errors.NONE, beat("a", -1)).memberEpoch());
    b.await(2);
  }

  /** After a timeout, librdkafka repeats its request, which names only what has changed. */
  @Test
  void lostResponsesAreRepeated() throws Exception {
    createTopic(2);
    var a = new Member(join("a")).await(2);
    var b = new Member(join("b"));
    a.await(1);
    b.poll();
    int before = a.epoch;
    a.poll();
    expect(differs(Errors.FENCED_MEMBER_EPOCH, Errors.NONE), beat("a", before));

    var plain = beat("b", b.epoch);
    var lost = expect(Errors.NONE, plain).assignment();
    assertEquals(1, lost.topicPartitions().size());
    assertEquals(differs(null, lost), expect(Errors.NONE, plain).assignment());
    b.send(join("b").setMemberEpoch(b.epoch));
    assertEquals(1, b.poll().size());
    assertNull(expect(Errors.NONE, plain).assignment());
  }

  @Test
  void invalidHeartbeatsAreRejected() throws Exception {
    for (var request :
        List.of(
            join(""),
            join("a").setGroupId(""),
            join("a").setInstanceId(""),
            join("a").setRebalanceTimeoutMs(-1),
            join("a").setTopicPartitions(null),
            join("a").setSubscribedTopicNames(null),
            beat("a", -2),
            beat("a", -3))) {
      expect(Errors.INVALID_REQUEST, request);
    }
    expect(Errors.UNSUPPORTED_ASSIGNOR, join("a").setServerAssignor("other"));
    expect(Errors.INVALID_REGULAR_EXPRESSION, join("a").setSubscribedTopicRegex("(?=a)"));
    assertError(Errors.GROUP_ID_NOT_FOUND, describe().errorCode());
    expect(Errors.GROUP_ID_NOT_FOUND, beat("a", 1));
    ConsumerGroupHeartbeatResponseData joined = wire.call(join(""), 0);
    assertFalse(joined.memberId().isEmpty());
    expect(Errors.FENCED_MEMBER_EPOCH, beat(joined.memberId(), 99));
    expect(Errors.UNKNOWN_MEMBER_ID, beat("a", 1));
    expect(Errors.UNKNOWN_MEMBER_ID, beat("a", -1));
  }

  @Test
  void offsetsAreFencedByMemberEpoch() throws Exception {
    createTopic(1);
    assertEquals(Errors.NONE, commitAs("", -1, 0));
    int epoch = new Member(join("a")).await(1).epoch;
    assertEquals(
        7,
        admin
            .listConsumerGroupOffsets(group)
            .partitionsToOffsetAndMetadata()
            .get()
            .get(partition)
            .offset());
    assertEquals(Errors.NONE, commitAs("a", epoch, 0));
    assertEquals(Errors.STALE_MEMBER_EPOCH, commitAs("a", epoch + 1, 0));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, commitAs("b", epoch, 0));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, commitAs("", -1, 0));
    assertError(Errors.NONE, fetchAs("a", epoch));
    assertError(Errors.STALE_MEMBER_EPOCH, fetchAs("a", epoch + 1));
    assertError(Errors.UNKNOWN_MEMBER_ID, fetchAs("b", epoch));
    assertError(
        Errors.GROUP_SUBSCRIBED_TO_TOPIC,
        admin.deleteConsumerGroupOffsets(group, Set.of(partition)).all());
    assertError(Errors.NON_EMPTY_GROUP, admin.deleteConsumerGroups(List.of(group)).all());
    expect(Errors.NONE, beat("a", -1));
    assertEquals(Errors.NONE, commitAs("", -1, 0));
    assertError(Errors.NONE, admin.deleteConsumerGroups(List.of(group)).all());
  }

  @Test
  void staticMemberReturnsWithoutARebalance() throws Exception {
    createTopic(2);
    int epoch = new Member(join("a").setInstanceId("pod")).await(2).epoch;
    expect(Errors.UNRELEASED_INSTANCE_ID, join("b").setInstanceId("pod"));
    assertEquals(-2, expect(Errors.NONE, beat("a", -2).setInstanceId("pod")).memberEpoch());
    assertEquals(epoch, new Member(join("b").setInstanceId("pod")).await(2).epoch);
    expect(Errors.FENCED_INSTANCE_ID, beat("a", epoch).setInstanceId("pod"));
    var pod = new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("pod")));
    admin.removeMembersFromConsumerGroup(group, pod).all().get();
    assertEquals("Empty", describe().groupState());
  }

  @Test
  void regexFollowsTopicChanges() throws Exception {
    var a =
        new Member(join("a").setSubscribedTopicNames(null).setSubscribedTopicRegex(topic + ".*"));
    createTopic(1);
    a.await(1);
    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(3))).all().get();
    a.await(3);
    deleteTopic();
    a.await(0);
  }

  @Test
  void groupIsDescribedAndListedByType() throws Exception {
    createTopic(1);
    var a = new Member(join("a").setServerAssignor("range").setRackId("r")).await(1);
    assertNull(expect(Errors.NONE, beat("a", a.epoch)).assignment());
    assertEquals("range", describe().assignorName());
    var member = describe().members().getFirst();
    assertEquals(
        List.of("test", "/127.0.0.1", "r", List.of(topic), "", a.epoch),
        List.of(
            member.clientId(),
            member.clientHost(),
            member.rackId(),
            member.subscribedTopicNames(),
            member.subscribedTopicRegex(),
            member.memberEpoch()));
    assertEquals(member.targetAssignment(), member.assignment());
    for (GroupType type : List.of(GroupType.CONSUMER, GroupType.CLASSIC)) {
      var listed = admin.listGroups(new ListGroupsOptions().withTypes(Set.of(type))).all().get();
      assertEquals(
          type == GroupType.CONSUMER, listed.stream().anyMatch(one -> one.groupId().equals(group)));
    }
    DescribeGroupsResponseData classic =
        wire.call(new DescribeGroupsRequestData().setGroups(List.of(group)), 6);
    assertError(Errors.GROUP_ID_NOT_FOUND, classic.groups().getFirst().errorCode());
  }

  private ConsumerGroupHeartbeatRequestData beat(String member, int epoch) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setMemberEpoch(epoch);
  }

  private ConsumerGroupHeartbeatRequestData join(String member) {
    return beat(member, 0)
        .setRebalanceTimeoutMs(60_000)
        .setSubscribedTopicNames(List.of(topic))
        .setTopicPartitions(List.of());
  }

  private ConsumerGroupHeartbeatResponseData expect(
      Errors error, ConsumerGroupHeartbeatRequestData request) throws IOException {
    ConsumerGroupHeartbeatResponseData response = wire.call(request, 1);
    assertEquals(error, Errors.forCode(response.errorCode()), request::toString);
    return response;
  }

  private DescribedGroup describe() throws IOException {
    ConsumerGroupDescribeResponseData response =
        wire.call(new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)), 1);
    return response.groups().getFirst();
  }

  private Errors commitAs(String member, int epoch, int index) throws IOException {
    var request = commitRequest(7).setMemberId(member).setGenerationIdOrMemberEpoch(epoch);
    request.topics().getFirst().partitions().getFirst().setPartitionIndex(index);
    OffsetCommitResponseData response = wire.call(request, 9);
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  private short fetchAs(String member, int epoch) throws IOException {
    var query =
        new OffsetFetchRequestGroup()
            .setGroupId(group)
            .setMemberId(member)
            .setMemberEpoch(epoch)
            .setTopics(null);
    OffsetFetchResponseData response =
        wire.call(new OffsetFetchRequestData().setGroups(List.of(query)), 9);
    return response.groups().getFirst().errorCode();
  }

  /** Confirms each assignment in its next heartbeat. */
  private final class Member {
    final String id;
    int epoch;
    List<TopicPartitions> owned = List.of();

    Member(ConsumerGroupHeartbeatRequestData join) throws IOException {
      id = join.memberId();
      send(join);
    }

    List<Integer> poll() throws IOException {
      send(beat(id, epoch).setTopicPartitions(owned));
      return owned.stream().flatMap(one -> one.partitions().stream()).toList();
    }

    Member await(int partitions) throws Exception {
      eventually(partitions, () -> poll().size());
      return this;
    }

    private void send(ConsumerGroupHeartbeatRequestData request) throws IOException {
      var response = expect(Errors.NONE, request);
      epoch = response.memberEpoch();
      if (response.assignment() != null) {
        owned =
            response.assignment().topicPartitions().stream()
                .map(one ->
                    new TopicPartitions().setTopicId(one.topicId()).setPartitions(one.partitions()))
                .toList();
      }
    }
  }
}
