package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

abstract class TopicScenarios extends Scenarios {
  TopicScenarios(Target target) {
    super(target);
  }

  @Test
  void createReportsDefaultsAndConfigs() throws Exception {
    var request =
        new NewTopic(topic, Optional.empty(), Optional.empty())
            .configs(parse("retention.ms=123456"));
    for (boolean validateOnly : List.of(true, false)) {
      var result =
          admin.createTopics(
              List.of(request), new CreateTopicsOptions().validateOnly(validateOnly));
      assertEquals(Target.DEFAULT_PARTITIONS, result.numPartitions(topic).get());
      assertEquals(1, result.replicationFactor(topic).get());
      assertEquals("123456", result.config(topic).get().get("retention.ms").value());
      assertTrue(result.config(topic).get().get("cleanup.policy").isDefault());
      settles(!validateOnly, () -> exists(topic));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void createValidatesEveryTopic(boolean validateOnly) throws Exception {
    createTopic(1);
    short one = 1;
    Map<NewTopic, Errors> cases = new HashMap<>();
    cases.put(new NewTopic(topic, 1, one), Errors.TOPIC_ALREADY_EXISTS);
    cases.put(new NewTopic("a b", 1, one), Errors.INVALID_TOPIC_EXCEPTION);
    cases.put(new NewTopic("x".repeat(250), 1, one), Errors.INVALID_TOPIC_EXCEPTION);
    cases.put(new NewTopic(topic + "x".repeat(249 - topic.length()), 1, one), Errors.NONE);
    cases.put(new NewTopic("__" + topic, 1, one), Errors.NONE);
    cases.put(new NewTopic(topic + "p0", 0, one), Errors.INVALID_PARTITIONS);
    cases.put(new NewTopic(topic + "p-2", -2, one), Errors.INVALID_PARTITIONS);
    cases.put(new NewTopic(topic + "r0", 1, (short) 0), Errors.INVALID_REPLICATION_FACTOR);
    cases.put(
        new NewTopic(topic + "r3", 1, (short) 3),
        differs(Errors.INVALID_REPLICATION_FACTOR, Errors.NONE));
    cases.put(new NewTopic(topic + "r4", 1, (short) 4), Errors.INVALID_REPLICATION_FACTOR);
    cases.put(new NewTopic(topic + "assigned", Map.of(0, List.of(NODE_ID))), Errors.NONE);
    cases.put(
        new NewTopic(topic + "node", Map.of(0, List.of(9))), Errors.INVALID_REPLICA_ASSIGNMENT);
    cases.put(
        new NewTopic(topic + "gap", Map.of(1, List.of(NODE_ID))),
        Errors.INVALID_REPLICA_ASSIGNMENT);
    var results =
        admin
            .createTopics(cases.keySet(), new CreateTopicsOptions().validateOnly(validateOnly))
            .values();
    assertAll(
        cases.entrySet().stream()
            .map(c -> () -> assertError(c.getValue(), results.get(c.getKey().name()))));
  }

  @Test
  void duplicateNameInOneRequestIsRejected() throws Exception {
    var request = new CreateTopicsRequestData();
    for (int partitions : List.of(1, 2)) {
      request
          .topics()
          .add(
              new CreatableTopic()
                  .setName(topic)
                  .setNumPartitions(partitions)
                  .setReplicationFactor((short) 1));
    }
    assertError(
        Errors.INVALID_REQUEST,
        wire.<CreateTopicsResponseData>call(request, 7).topics().find(topic).errorCode());
  }

  @Test
  void namesThatDifferInDotAndUnderscore() throws Exception {
    admin.createTopics(List.of(new NewTopic(topic + ".a", 1, (short) 1))).all().get();
    assertError(
        differs(Errors.INVALID_TOPIC_EXCEPTION, Errors.NONE),
        admin.createTopics(List.of(new NewTopic(topic + "_a", 1, (short) 1))).all());
  }

  @Test
  void topicIsDescribedAndDeletedById() throws Exception {
    Uuid id = createTopic(2);
    append(Batches.of("a"));
    var ids = TopicCollection.ofTopicIds(List.of(id));
    assertEquals(id, describe().topicId());
    assertEquals(topic, admin.describeTopics(ids).allTopicIds().get().get(id).name());
    admin.deleteTopics(ids).all().get();
    assertError(Errors.UNKNOWN_TOPIC_ID, admin.deleteTopics(ids).all());
    settles(false, () -> exists(topic));
    assertError(Errors.UNKNOWN_TOPIC_ID, admin.describeTopics(ids).allTopicIds());
    assertNotEquals(id, createTopic(1));
    assertEquals(0, endOffset());
  }

  @Test
  void unknownTopicIsReported() throws Exception {
    assertError(
        Errors.UNKNOWN_TOPIC_OR_PARTITION, admin.describeTopics(List.of(topic)).allTopicNames());
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, admin.deleteTopics(List.of(topic)).all());
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, grow(NewPartitions.increaseTo(2), true));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void partitionCountOnlyGrows(boolean validateOnly) throws Exception {
    createTopic(2);
    assertError(Errors.INVALID_PARTITIONS, grow(NewPartitions.increaseTo(1), validateOnly));
    assertError(Errors.INVALID_PARTITIONS, grow(NewPartitions.increaseTo(2), validateOnly));
    assertError(
        Errors.INVALID_REPLICA_ASSIGNMENT,
        grow(NewPartitions.increaseTo(3, List.of(List.of(9))), validateOnly));
    assertError(
        Errors.INVALID_REPLICA_ASSIGNMENT,
        grow(NewPartitions.increaseTo(4, List.of(List.of(NODE_ID))), validateOnly));
    grow(NewPartitions.increaseTo(3), validateOnly).get();
    int expected = validateOnly ? 2 : 3;
    awaitPartitions(expected);
    assertEquals(expected, describe().partitions().size());
  }

  @Test
  void logDirsReportPartitionSizes() throws Exception {
    createTopic(2);
    append(Batches.of("x".repeat(5000)));
    var dir =
        admin
            .describeLogDirs(List.of(NODE_ID))
            .allDescriptions()
            .get()
            .get(NODE_ID)
            .values()
            .iterator()
            .next();
    assertTrue(dir.replicaInfos().get(partition).size() > 5000);
    assertTrue(dir.replicaInfos().get(new TopicPartition(topic, 1)).size() < 5000);
    assertTrue(dir.totalBytes().orElseThrow() >= dir.usableBytes().orElseThrow());
  }

  private TopicDescription describe() throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
  }

  private Future<Void> grow(NewPartitions partitions, boolean validateOnly) {
    return admin
        .createPartitions(
            Map.of(topic, partitions), new CreatePartitionsOptions().validateOnly(validateOnly))
        .all();
  }
}
