package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

abstract class ConsumerScenarios extends Scenarios {
  ConsumerScenarios(Target target) {
    super(target);
  }

  @Test
  void nextMemberResumesAtTheCommit() throws Exception {
    createTopic(1);
    append(Batches.of("a", "b"));
    var first = member();
    poll(first, 2);
    first.close();
    append(Batches.of("c"));
    assertEquals("c", poll(member(), 1).getFirst().value());
  }

  @ParameterizedTest
  @ValueSource(classes = {RangeAssignor.class, CooperativeStickyAssignor.class})
  void membersSharePartitionsAndPickUpNewOnes(Class<?> assignor) throws Exception {
    createTopic(4);
    String[] configs = {
      "partition.assignment.strategy=" + assignor.getName(), "metadata.max.age.ms=200"
    };
    var first = member(configs);
    eventually(4, () -> assigned(first));
    var second = member(configs);
    eventually(List.of(2, 2), () -> List.of(assigned(first), assigned(second)));
    assertTrue(first.assignment().stream().noneMatch(second.assignment()::contains));
    second.close();
    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(5))).all().get();
    eventually(5, () -> assigned(first));
  }

  @Test
  void staticMemberRestartsWithoutARebalance() throws Exception {
    createTopic(2);
    var first = member("group.instance.id=pod-0");
    eventually(2, () -> assigned(first));
    int generation = first.groupMetadata().generationId();
    first.close();
    var second = member("group.instance.id=pod-0");
    eventually(2, () -> assigned(second));
    assertEquals(generation, second.groupMetadata().generationId());
  }

  @Test
  void activeGroupIsDescribedListedAndProtected() throws Exception {
    createTopic(1);
    var consumer = member("client.id=app");
    eventually(1, () -> assigned(consumer));
    var description = admin.describeConsumerGroups(List.of(group)).all().get().get(group);
    assertEquals(
        List.of(GroupState.STABLE, GroupType.CLASSIC, "range"),
        List.of(description.groupState(), description.type(), description.partitionAssignor()));
    var member = description.members().iterator().next();
    assertEquals("app", member.clientId());
    assertEquals(Set.of(partition), member.assignment().topicPartitions());
    assertTrue(isListed(GroupState.STABLE));
    assertFalse(isListed(GroupState.EMPTY));

    assertError(Errors.NON_EMPTY_GROUP, admin.deleteConsumerGroups(List.of(group)).all());
    assertError(
        Errors.GROUP_SUBSCRIBED_TO_TOPIC,
        admin.deleteConsumerGroupOffsets(group, Set.of(partition)).all());
    assertError(
        Errors.UNKNOWN_MEMBER_ID,
        admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(0))).all());
    consumer.close();
    eventually(true, () -> isListed(GroupState.EMPTY));
  }

  private boolean isListed(GroupState state) throws Exception {
    return admin
        .listGroups(ListGroupsOptions.forConsumerGroups().inGroupStates(Set.of(state)))
        .all()
        .get()
        .stream()
        .anyMatch(g -> g.groupId().equals(group));
  }

  private KafkaConsumer<String, String> member(String... configs) {
    var consumer =
        consumer(
            Stream.concat(Stream.of("group.id=" + group), Stream.of(configs))
                .toArray(String[]::new));
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  private static int assigned(KafkaConsumer<String, String> consumer) {
    consumer.poll(Duration.ofMillis(10));
    return consumer.assignment().size();
  }
}
