package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups that change their group.protocol while they run. */
abstract class MixedGroupScenarios extends Scenarios {
  private static final int PARTITIONS = 4;

  private final List<KafkaConsumer<String, String>> pods = new ArrayList<>();
  private final Map<TopicPartition, Integer> owners = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private int commits;

  MixedGroupScenarios(Target target) {
    super(target);
  }

  @ParameterizedTest
  @CsvSource({"RangeAssignor,false", "CooperativeStickyAssignor,false", "RangeAssignor,true"})
  void rollingUpgradeAndDowngrade(String assignor, boolean isStatic) throws Exception {
    createTopic(PARTITIONS);
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    String[] quick = {"consumer.heartbeat.interval.ms=50", "consumer.assignment.interval.ms=0"};
    alterConfigs(resource, false, OpType.SET, quick).get();
    String classic = "partition.assignment.strategy=org.apache.kafka.clients.consumer." + assignor;
    String modern = "group.protocol=consumer";

    deploy(0, classic, isStatic);
    deploy(1, classic, isStatic);
    awaitStable(GroupType.CLASSIC, 0);
    deploy(0, modern, isStatic);
    awaitStable(GroupType.CONSUMER, 1);
    commitInATransaction();
    deploy(1, modern, isStatic);
    awaitStable(GroupType.CONSUMER, 2);
    deploy(0, classic, isStatic);
    awaitStable(GroupType.CONSUMER, 1);
    deploy(1, classic, isStatic);
    awaitStable(GroupType.CLASSIC, 0);
    assertEquals(List.of(), violations);
  }

  private void deploy(int pod, String protocol, boolean isStatic) {
    if (pod < pods.size()) {
      pods.remove(pod).close();
    }
    var consumer =
        consumer(
            protocol,
            "group.id=" + group,
            "enable.auto.commit=false",
            "retry.backoff.ms=10",
            (isStatic ? "group.instance.id=pod-" : "client.id=pod-") + pod);
    pods.add(pod, consumer);
    consumer.subscribe(List.of(topic), new Listener(pod));
  }

  /** Waits until both pods have their share, and checks that both can commit. */
  private void awaitStable(GroupType type, int upgraded) throws Exception {
    commits++;
    eventually(
        true,
        () -> {
          pods.forEach(pod -> pod.poll(Duration.ofMillis(10)));
          return pods.stream().allMatch(pod -> pod.assignment().size() == PARTITIONS / 2)
              && describe().type() == type
              && describe().groupState() == GroupState.STABLE
              && commitAll();
        });
    var members = describe().members();
    assertEquals(2, members.size());
    assertEquals(
        upgraded, members.stream().filter(one -> one.upgraded().equals(Optional.of(true))).count());
    var listed =
        admin.listGroups().all().get().stream().filter(one -> one.groupId().equals(group)).toList();
    assertEquals(Optional.of(type), listed.getFirst().type());
    assertCommitted();
  }

  private boolean commitAll() {
    try {
      pods.forEach(pod -> pod.commitSync(offsets(pod)));
      return true;
    } catch (RebalanceInProgressException e) {
      return false;
    }
  }

  private void commitInATransaction() throws Exception {
    commits++;
    // A rebalance can finish in the background, but only poll updates the group metadata.
    int epoch = describe().groupEpoch().orElseThrow();
    eventually(
        true,
        () -> {
          pods.forEach(pod -> pod.poll(Duration.ofMillis(10)));
          return pods.stream().allMatch(pod -> pod.groupMetadata().generationId() == epoch);
        });
    var producer = producer("transactional.id=" + group);
    producer.initTransactions();
    producer.beginTransaction();
    pods.forEach(pod -> producer.sendOffsetsToTransaction(offsets(pod), pod.groupMetadata()));
    producer.commitTransaction();
    assertCommitted();
  }

  private Map<TopicPartition, OffsetAndMetadata> offsets(KafkaConsumer<String, String> pod) {
    // The log is empty, so the metadata tells the commits apart.
    return pod.assignment().stream()
        .collect(Collectors.toMap(one -> one, _ -> new OffsetAndMetadata(0, "commit " + commits)));
  }

  private void assertCommitted() throws Exception {
    Map<TopicPartition, OffsetAndMetadata> expected = new HashMap<>();
    pods.forEach(pod -> expected.putAll(offsets(pod)));
    settles(
        expected,
        () -> admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
  }

  private ConsumerGroupDescription describe() throws Exception {
    return admin.describeConsumerGroups(List.of(group)).all().get().get(group);
  }

  @ParameterizedTest
  @CsvSource({"connect,plain", "consumer,user data", "consumer,malformed"})
  void groupThatCannotConvertIsLeftAlone(String protocolType, String payload) throws Exception {
    createTopic(1);
    var member = join(protocolType, "range", "pod", "");
    var userData = payload.equals("user data") ? ByteBuffer.allocate(1) : null;
    byte[] assignment = payload.equals("malformed") ? new byte[3] : assignment(userData);
    assertError(Errors.NONE, sync(member, assignment).errorCode());
    assertError(Errors.GROUP_ID_NOT_FOUND, consumerHeartbeat(0).errorCode());
    assertEquals(Errors.NONE, heartbeat(member, member.generationId()));
  }

  @Test
  void classicMemberFollowsTheEpochsOfAMixedGroup() throws Exception {
    createTopic(1);
    var first = join("consumer", "range", "pod", "");
    sync(first, assignment(null));
    var modern = consumerHeartbeat(0);
    assertEquals(first.generationId() + 1, modern.memberEpoch());
    assertEquals(Errors.REBALANCE_IN_PROGRESS, heartbeat(first, first.generationId()));
    assertEquals(Errors.NONE, commitAs(first, first.generationId()));
    assertError(Errors.REBALANCE_IN_PROGRESS, sync(first, new byte[0]).errorCode());

    var second = join("consumer", "range", "pod", first.memberId());
    assertEquals(modern.memberEpoch(), second.generationId());
    assertEquals("", second.leader());
    var assigned = ByteBuffer.wrap(sync(second, new byte[0]).assignment());
    assertEquals(List.of(partition), ConsumerProtocol.deserializeAssignment(assigned).partitions());
    assertEquals(Errors.NONE, heartbeat(second, second.generationId()));
    assertEquals(Errors.ILLEGAL_GENERATION, heartbeat(second, first.generationId()));
    assertEquals(Errors.ILLEGAL_GENERATION, commitAs(second, second.generationId() + 1));

    Errors inconsistent = Errors.INCONSISTENT_GROUP_PROTOCOL;
    assertError(inconsistent, join("connect", "range", "other", "").errorCode());
    assertError(inconsistent, join("consumer", "sticky", "other", "").errorCode());
    assertError(Errors.FENCED_INSTANCE_ID, join("consumer", "range", "pod", "old").errorCode());

    assertError(Errors.NONE, consumerHeartbeat(-1).errorCode());
    assertEquals(GroupType.CLASSIC, describe().type());
    assertEquals(Errors.REBALANCE_IN_PROGRESS, heartbeat(second, second.generationId()));
    assertError(
        differs(Errors.GROUP_ID_NOT_FOUND, Errors.UNKNOWN_MEMBER_ID),
        consumerHeartbeat(modern.memberEpoch()).errorCode());
  }

  private JoinGroupResponseData join(String type, String protocol, String instance, String id)
      throws IOException {
    var request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setMemberId(id)
            .setGroupInstanceId(instance)
            .setProtocolType(type)
            .setSessionTimeoutMs(60_000)
            .setRebalanceTimeoutMs(60_000);
    var subscription = ConsumerProtocol.serializeSubscription(new Subscription(List.of(topic)));
    request
        .protocols()
        .add(
            new JoinGroupRequestProtocol()
                .setName(protocol)
                .setMetadata(Utils.toArray(subscription)));
    return wire.call(request, 9);
  }

  private byte[] assignment(ByteBuffer userData) {
    return Utils.toArray(
        ConsumerProtocol.serializeAssignment(new Assignment(List.of(partition), userData)));
  }

  private SyncGroupResponseData sync(JoinGroupResponseData member, byte[] assignment)
      throws IOException {
    var own =
        new SyncGroupRequestAssignment().setMemberId(member.memberId()).setAssignment(assignment);
    return wire.call(
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(member.memberId())
            .setGenerationId(member.generationId())
            .setAssignments(List.of(own)),
        4);
  }

  private Errors heartbeat(JoinGroupResponseData member, int generation) throws IOException {
    var request = new HeartbeatRequestData().setGroupId(group).setMemberId(member.memberId());
    HeartbeatResponseData response = wire.call(request.setGenerationId(generation), 4);
    return Errors.forCode(response.errorCode());
  }

  private Errors commitAs(JoinGroupResponseData member, int generation) throws IOException {
    var request = commitRequest(0).setMemberId(member.memberId());
    return commit(request.setGenerationIdOrMemberEpoch(generation)).getFirst();
  }

  /** Subscribes to no existing topic, so that the classic member keeps its partition. */
  private ConsumerGroupHeartbeatResponseData consumerHeartbeat(int epoch) throws IOException {
    return wire.call(
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("modern")
            .setMemberEpoch(epoch)
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of(missing))
            .setTopicPartitions(List.of()),
        1);
  }

  /** Runs on the test's thread, inside poll and close. */
  private final class Listener implements ConsumerRebalanceListener {
    private final int pod;

    Listener(int pod) {
      this.pod = pod;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      for (TopicPartition assigned : partitions) {
        if (owners.put(assigned, pod) != null) {
          violations.add(assigned + " has two owners");
        }
      }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      partitions.forEach(owners::remove);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      partitions.forEach(lost -> violations.add("pod " + pod + " lost " + lost));
      onPartitionsRevoked(partitions);
    }
  }
}
