package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

abstract class CommitScenarios extends Scenarios {
  CommitScenarios(Target target) {
    super(target);
  }

  @Test
  void partitionsWithoutACommitAreReportedAsMinusOne() throws Exception {
    assertEquals(List.of(-1L, -1L, -1L), committed(7));
    createTopic(2);
    commit(commitRequest(0));
    for (int version = 1; version <= 7; version++) {
      assertEquals(List.of(0L, -1L, -1L), committed(version));
    }
    assertEquals(Set.of(partition), all(group).keySet());
  }

  @Test
  void commitMayExceedTheEndAndMoveBack() throws Exception {
    createTopic(1);
    for (long offset : new long[] {1000, 3, -1}) {
      assertEquals(List.of(Errors.NONE), commit(commitRequest(offset)));
      assertEquals(offset, committed(7).getFirst());
    }
  }

  /** KafkaJS resets a group to the earliest offset by committing -2, and resolves that later. */
  @Test
  void negativeCommitIsReturnedAndJavaClientsTakeItForNone() throws Exception {
    createTopic(2);
    producer().send(new ProducerRecord<>(topic, 0, null, "a")).get();
    commit(commitRequest(1, 1));
    assertEquals(List.of(Errors.NONE, Errors.NONE), commit(commitRequest(EARLIEST, -1001)));
    for (int version = 1; version <= 7; version++) {
      assertEquals(List.of(EARLIEST, -1001L, -1L), committed(version));
    }
    assertTrue(all(group).containsKey(partition));
    assertNull(all(group).get(partition));
    var consumer = consumer("group.id=" + group, "enable.auto.commit=false");
    consumer.assign(List.of(partition));
    assertEquals("a", poll(consumer, 1).getFirst().value());

    admin.deleteConsumerGroupOffsets(group, Set.of(partition)).all().get();
    assertEquals(List.of(-1L, -1001L, -1L), committed(7));
  }

  @Test
  void partitionsFailIndependently() throws Exception {
    createTopic(2);
    var request = commitRequest(1, 2, 3);
    request.topics().getFirst().partitions().get(0).setCommittedMetadata("x".repeat(4097));
    request.topics().getFirst().partitions().get(1).setCommittedMetadata(null);
    assertEquals(
        List.of(Errors.OFFSET_METADATA_TOO_LARGE, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION),
        commit(request));
    assertEquals(List.of(-1L, 2L, -1L), committed(7));
  }

  @Test
  void memberOfAnUnknownGroupCannotCommit() throws Exception {
    createTopic(1);
    assertEquals(
        List.of(Errors.ILLEGAL_GENERATION),
        commit(commitRequest(1).setMemberId("m").setGenerationIdOrMemberEpoch(3)));
  }

  @Test
  void groupIdAndMetadataAreAnyText() throws Exception {
    createTopic(1);
    String id = group + " /:é\n" + "x".repeat(300);
    var offsets = Map.of(partition, new OffsetAndMetadata(5, "мета\0data"));
    admin.alterConsumerGroupOffsets(id, offsets).all().get();
    assertEquals(offsets, all(id));
    var description = admin.describeConsumerGroups(List.of(id)).all().get().get(id);
    assertEquals(GroupState.EMPTY, description.groupState());
    assertTrue(description.isSimpleConsumerGroup());
    admin.deleteConsumerGroups(List.of(id)).all().get();
    assertEquals(Map.of(), all(id));
  }

  @Test
  void deletingATopicDeletesItsOffsets() throws Exception {
    createTopic(1);
    assertEquals(List.of(Errors.NONE), commit(commitRequest(5)));
    deleteTopic();
    createTopic(1);
    settles(Map.of(), () -> all(group));
  }

  @Test
  void offsetsAreDeletedByPartition() throws Exception {
    createTopic(2);
    assertError(Errors.GROUP_ID_NOT_FOUND, admin.deleteConsumerGroups(List.of(group)).all());
    assertError(
        Errors.GROUP_ID_NOT_FOUND,
        admin.deleteConsumerGroupOffsets(group, Set.of(partition)).all());
    commit(commitRequest(1, 2));
    admin.deleteConsumerGroupOffsets(group, Set.of(partition)).all().get();
    assertEquals(List.of(-1L, 2L, -1L), committed(7));
    assertError(
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        admin.deleteConsumerGroupOffsets(group, Set.of(new TopicPartition(missing, 0))).all());
  }

  @Test
  void offsetsTopicIsListedOnlyByKafka() throws Exception {
    var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    assertEquals(differs(true, false), names.contains("__consumer_offsets"));
  }

  private Map<TopicPartition, OffsetAndMetadata> all(String id) throws Exception {
    return admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata().get();
  }

  /** The offsets of partitions 0 to 2. */
  private List<Long> committed(int version) throws IOException {
    var data = new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(0, 1, 2));
    OffsetFetchResponseData response =
        wire.call(new OffsetFetchRequestData().setGroupId(group).setTopics(List.of(data)), version);
    var partitions = response.topics().getFirst().partitions();
    for (var p : partitions) {
      assertError(Errors.NONE, p.errorCode());
      assertEquals("", p.metadata());
    }
    return partitions.stream().map(p -> p.committedOffset()).toList();
  }
}
