package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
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
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

abstract class MembershipScenarios extends Scenarios {
  MembershipScenarios(Target target) {
    super(target);
  }

  @Test
  void brokerIsTheCoordinator() throws Exception {
    FindCoordinatorResponseData single =
        wire.call(new FindCoordinatorRequestData().setKey(group), 0);
    assertEquals(broker.port(), single.port());
    FindCoordinatorResponseData batch =
        wire.call(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group, "other")), 4);
    assertEquals(
        List.of(NODE_ID, NODE_ID), batch.coordinators().stream().map(c -> c.nodeId()).toList());
  }

  @Test
  void opaqueProtocolPassesThrough() throws Exception {
    var first = join(request("", "p"));
    assertError(Errors.MEMBER_ID_REQUIRED, first.errorCode());
    var member = join(request(first.memberId(), "p"));
    assertEquals(
        List.of(1, "custom", "p", first.memberId()),
        List.of(
            member.generationId(), member.protocolType(), member.protocolName(), member.leader()));
    assertArrayEquals(Batches.bytes("metadata of p"), member.members().getFirst().metadata());
    assertEquals("CompletingRebalance", describe().groupState());
    assertArrayEquals(Batches.bytes(member.memberId()), sync(member).assignment());

    var described = describe();
    assertEquals(
        List.of("Stable", "custom", "p"),
        List.of(described.groupState(), described.protocolType(), described.protocolData()));
    var only = described.members().getFirst();
    assertEquals(List.of("test", "/127.0.0.1"), List.of(only.clientId(), only.clientHost()));
    assertArrayEquals(Batches.bytes(member.memberId()), only.memberAssignment());
  }

  @Test
  void invalidJoinsAreRejected() throws Exception {
    assertError(Errors.UNKNOWN_MEMBER_ID, join(request("nobody", "p")).errorCode());
    var member = stable(request("", "p"));
    assertAll(
        () ->
            assertError(Errors.INVALID_GROUP_ID, join(request("", "p").setGroupId("")).errorCode()),
        () ->
            assertError(
                Errors.INVALID_SESSION_TIMEOUT,
                join(request("", "p").setSessionTimeoutMs(1)).errorCode()),
        () ->
            assertError(
                Errors.INVALID_SESSION_TIMEOUT,
                join(request("", "p").setSessionTimeoutMs(1_800_001)).errorCode()),
        () -> assertError(Errors.UNKNOWN_MEMBER_ID, join(request("nobody", "p")).errorCode()),
        () -> assertError(Errors.INCONSISTENT_GROUP_PROTOCOL, join(request("")).errorCode()),
        () -> assertError(Errors.INCONSISTENT_GROUP_PROTOCOL, join(request("", "q")).errorCode()),
        () ->
            assertError(
                Errors.INCONSISTENT_GROUP_PROTOCOL,
                join(request("", "p").setProtocolType("other")).errorCode()));
    assertEquals(Errors.NONE, heartbeat(member));
  }

  @Test
  void staleGenerationsAndUnknownMembersAreFenced() throws Exception {
    createTopic(1);
    var member = stable(request("", "p").setRebalanceTimeoutMs(Integer.MAX_VALUE));
    var stale = member.duplicate().setGenerationId(0);
    var unknown = member.duplicate().setMemberId("nobody");
    for (var c :
        Map.of(
                stale,
                Errors.ILLEGAL_GENERATION,
                unknown,
                Errors.UNKNOWN_MEMBER_ID,
                member,
                Errors.NONE)
            .entrySet()) {
      assertEquals(c.getValue(), heartbeat(c.getKey()));
      assertError(c.getValue(), sync(c.getKey()).errorCode());
      assertEquals(c.getValue(), commitAs(c.getKey()));
    }
    assertEquals(List.of(Errors.UNKNOWN_MEMBER_ID), commit(commitRequest(0)));
    assertError(
        Errors.INCONSISTENT_GROUP_PROTOCOL,
        sync(member.duplicate().setProtocolName("q")).errorCode());
  }

  @Test
  void secondMemberRebalancesToTheCommonProtocol() throws Exception {
    createTopic(1);
    var first = stable(request("", "p", "q"));
    var other = connect();
    other.send(request(join(request("", "q")).memberId(), "q"), 9);
    eventually(Errors.REBALANCE_IN_PROGRESS, () -> heartbeat(first));
    assertEquals(Errors.NONE, commitAs(first));
    assertError(Errors.REBALANCE_IN_PROGRESS, sync(first).errorCode());

    var leader = join(request(first.memberId(), "p", "q"));
    JoinGroupResponseData follower = other.receive();
    assertEquals(
        List.of(2, "q", 2, 0),
        List.of(
            leader.generationId(),
            leader.protocolName(),
            leader.members().size(),
            follower.members().size()));
    assertEquals(Errors.NONE, heartbeat(leader));
    assertEquals(Errors.REBALANCE_IN_PROGRESS, commitAs(leader));
    sync(leader);
    assertArrayEquals(Batches.bytes(follower.memberId()), sync(follower).assignment());

    assertEquals(2, join(request(follower.memberId(), "q")).generationId());
    assertEquals(Errors.NONE, heartbeat(leader), "an unchanged follower starts no rebalance");
    assertError(Errors.NONE, leave(new MemberIdentity().setMemberId(follower.memberId())));
    assertError(
        Errors.UNKNOWN_MEMBER_ID, leave(new MemberIdentity().setMemberId(follower.memberId())));
    assertEquals(Errors.REBALANCE_IN_PROGRESS, heartbeat(leader));
  }

  @Test
  void silentMemberExpires() throws Exception {
    JoinGroupResponseData member = wire.call(request("", "p").setSessionTimeoutMs(200), 2);
    assertError(Errors.NONE, member.errorCode());
    eventually(0, () -> describe().members().size());
    assertEquals(Errors.UNKNOWN_MEMBER_ID, heartbeat(member));
  }

  @Test
  void memberThatDoesNotRejoinIsRemoved() throws Exception {
    JoinGroupResponseData slow = wire.call(request("", "p").setRebalanceTimeoutMs(300), 2);
    sync(slow);
    JoinGroupResponseData next = wire.call(request("", "p").setRebalanceTimeoutMs(300), 2);
    assertEquals(1, next.members().size());
    assertEquals(Errors.UNKNOWN_MEMBER_ID, heartbeat(slow));
  }

  @Test
  void memberSurvivesADisconnect() throws Exception {
    var member = stable(request("", "p"));
    wire.close();
    wire = connect();
    assertEquals(Errors.NONE, heartbeat(member));
  }

  @Test
  void staticMemberReplacesAndFencesItsPredecessor() throws Exception {
    var old = stable(request("", "p").setGroupInstanceId("pod-0"));
    var next = join(request("", "p").setGroupInstanceId("pod-0"));
    assertEquals(old.generationId(), next.generationId());
    assertTrue(next.skipAssignment());
    assertArrayEquals(Batches.bytes(old.memberId()), sync(next).assignment());
    assertError(
        Errors.FENCED_INSTANCE_ID,
        join(request(old.memberId(), "p").setGroupInstanceId("pod-0")).errorCode());
    assertError(
        Errors.FENCED_INSTANCE_ID,
        leave(new MemberIdentity().setMemberId(old.memberId()).setGroupInstanceId("pod-0")));
    assertError(Errors.NONE, leave(new MemberIdentity().setGroupInstanceId("pod-0")));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, heartbeat(next));
  }

  @Test
  void groupWithoutOffsetsIsEmptyAfterItsLastMemberLeaves() throws Exception {
    leave(new MemberIdentity().setMemberId(stable(request("", "p")).memberId()));
    settles("Empty", () -> describe().groupState());
    assertError(Errors.NONE, admin.deleteConsumerGroups(List.of(group)).all());
  }

  @Test
  void unknownGroupIsDeadForOldClientsAndNotFoundForNewOnes() throws Exception {
    assertEquals("Dead", describe().groupState());
    assertError(Errors.NONE, describe().errorCode());
    assertError(Errors.GROUP_ID_NOT_FOUND, admin.describeConsumerGroups(List.of(group)).all());
  }

  private JoinGroupRequestData request(String memberId, String... protocols) {
    var request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setProtocolType("custom")
            .setSessionTimeoutMs(120_000)
            .setRebalanceTimeoutMs(120_000);
    for (String name : protocols) {
      request
          .protocols()
          .add(
              new JoinGroupRequestProtocol()
                  .setName(name)
                  .setMetadata(Batches.bytes("metadata of " + name)));
    }
    return request;
  }

  private JoinGroupResponseData join(JoinGroupRequestData request) throws IOException {
    return wire.call(request, 9);
  }

  /** Joins as the only member and completes the rebalance. */
  private JoinGroupResponseData stable(JoinGroupRequestData request) throws IOException {
    if (request.groupInstanceId() == null) {
      request.setMemberId(join(request).memberId());
    }
    var member = join(request);
    assertError(Errors.NONE, member.errorCode());
    assertError(Errors.NONE, sync(member).errorCode());
    return member;
  }

  /** A leader assigns each member its own id. */
  private SyncGroupResponseData sync(JoinGroupResponseData member) throws IOException {
    var assignments =
        member.members().stream()
            .map(m ->
                new SyncGroupRequestAssignment()
                    .setMemberId(m.memberId())
                    .setAssignment(Batches.bytes(m.memberId())))
            .toList();
    return wire.call(
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(member.memberId())
            .setGenerationId(member.generationId())
            .setProtocolType("custom")
            .setProtocolName(member.protocolName())
            .setAssignments(assignments),
        5);
  }

  private Errors heartbeat(JoinGroupResponseData member) throws IOException {
    HeartbeatResponseData response =
        wire.call(
            new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId()),
            4);
    return Errors.forCode(response.errorCode());
  }

  private Errors commitAs(JoinGroupResponseData member) throws IOException {
    return commit(
            commitRequest(0)
                .setMemberId(member.memberId())
                .setGenerationIdOrMemberEpoch(member.generationId()))
        .getFirst();
  }

  private short leave(MemberIdentity member) throws IOException {
    LeaveGroupResponseData response =
        wire.call(new LeaveGroupRequestData().setGroupId(group).setMembers(List.of(member)), 5);
    assertError(Errors.NONE, response.errorCode());
    return response.members().getFirst().errorCode();
  }

  private DescribeGroupsResponseData.DescribedGroup describe() throws IOException {
    return wire.<DescribeGroupsResponseData>call(
            new DescribeGroupsRequestData().setGroups(List.of(group)), 5)
        .groups()
        .getFirst();
  }
}
