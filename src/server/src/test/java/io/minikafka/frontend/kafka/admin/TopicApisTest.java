package io.minikafka.frontend.kafka.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicApisTest extends AdminFixture {
  @Test
  void createsWithDefaultsAndDeletesById() throws Exception {
    var created =
        admin.createTopics(
            List.of(
                new NewTopic("a", Optional.empty(), Optional.empty())
                    .configs(Map.of("message.timestamp.type", "CreateTime"))));
    assertEquals(2, created.numPartitions("a").get());
    assertEquals(
        ConfigSource.DYNAMIC_TOPIC_CONFIG,
        created.config("a").get().get("message.timestamp.type").source());
    assertEquals(2, partitions("a"));
    assertEquals(Errors.TOPIC_ALREADY_EXISTS, create(new NewTopic("a", 1, (short) 9), true));

    var id = TopicCollection.ofTopicIds(List.of(created.topicId("a").get()));
    admin.deleteTopics(id).all().get();
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(admin.deleteTopics(List.of("a")).all()));
    broker.createTopic("a", 1);
    assertEquals(Errors.UNKNOWN_TOPIC_ID, error(admin.deleteTopics(id).all()));
    assertEquals(1, partitions("a"));
  }

  @ParameterizedTest
  @CsvSource({
    "a b, 1, 1, retention.ms, 1, INVALID_TOPIC_EXCEPTION",
    "__transaction_state, 1, 1, retention.ms, 1, INVALID_TOPIC_EXCEPTION",
    "bad, 0, 1, retention.ms, 1, INVALID_PARTITIONS",
    "bad, 10001, 1, retention.ms, 1, POLICY_VIOLATION",
    "bad, 1, 0, retention.ms, 1, INVALID_REPLICATION_FACTOR",
    "bad, 1, 4, retention.ms, 1, INVALID_REPLICATION_FACTOR",
    "bad, 1, 1, retention.ms, x, INVALID_CONFIG",
    "bad, 1, 1, retention.ms, , INVALID_CONFIG",
    "bad, 1, 1, flush.ms, -1, INVALID_CONFIG",
    "bad, 1, 1, remote.storage.enable, true, INVALID_CONFIG",
    "bad, 1, 1, leader.replication.throttled.replicas, 1, INVALID_CONFIG",
    "__debezium-heartbeat.db, 1, 1, retention.ms, 0, NONE",
    "connect-offsets, 25, 3, min.insync.replicas, 2, NONE"
  })
  void validateOnlyPredictsTheResult(
      String name, int partitions, short factor, String key, String value, Errors expected)
      throws Exception {
    var topic =
        new NewTopic(name, partitions, factor).configs(Collections.singletonMap(key, value));
    assertEquals(expected, create(topic, true));
    assertFalse(admin.listTopics().names().get().contains(name));
    assertEquals(expected, create(topic, false));
    assertEquals(expected == Errors.NONE, admin.listTopics().names().get().contains(name));
  }

  @Test
  void checksManualAssignments() throws Exception {
    for (var wrong :
        List.of(Map.of(1, List.of(1)), Map.of(0, List.of(2)), Map.of(0, List.of(1, 1)))) {
      assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, create(new NewTopic("manual", wrong), false));
    }
    assertEquals(Errors.NONE, create(new NewTopic("manual", Map.of(0, List.of(1))), false));
    assertEquals(1, partitions("manual"));
  }

  @Test
  void addsPartitions() throws Exception {
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, grow(NewPartitions.increaseTo(2), true));
    broker.createTopic("grow", 2);
    assertEquals(Errors.INVALID_PARTITIONS, grow(NewPartitions.increaseTo(2), true));
    assertEquals(
        Errors.INVALID_REPLICA_ASSIGNMENT,
        grow(NewPartitions.increaseTo(4, List.of(List.of(1))), true));
    assertEquals(Errors.NONE, grow(NewPartitions.increaseTo(9), true));
    assertEquals(Errors.NONE, grow(NewPartitions.increaseTo(3, List.of(List.of(1))), false));
    assertEquals(3, partitions("grow"));
  }

  /** Terraform's provider replaces a topic whose factor differs, unless it can reassign it. */
  @Test
  void reassignsOnlyToTheOneBroker() throws Exception {
    assertEquals(Errors.NONE, create(new NewTopic("moved", 1, (short) 3), false));
    assertEquals(Errors.NONE, reassign("moved", 0, 1));
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, reassign("moved", 0, 1, 2, 3));
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, reassign("moved", 0, 1, 1));
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, reassign("moved", 0, 2));
    assertEquals(Errors.NO_REASSIGNMENT_IN_PROGRESS, reassign("moved", 0));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, reassign("moved", 1, 1));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, reassign("absent", 0, 1));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, reassign("__consumer_offsets", 0, 1));
    assertEquals(Map.of(), admin.listPartitionReassignments().reassignments().get());
    assertEquals(1, partitions("moved"));
  }

  /** Cancels the reassignment if there are no replicas. */
  private Errors reassign(String topic, int partition, Integer... replicas)
      throws InterruptedException {
    var target =
        Optional.of(List.of(replicas))
            .filter(list -> !list.isEmpty())
            .map(NewPartitionReassignment::new);
    var options = new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false);
    return error(
        admin
            .alterPartitionReassignments(
                Map.of(new TopicPartition(topic, partition), target), options)
            .all());
  }

  @Test
  void describesTheCluster() throws Exception {
    var cluster = admin.describeCluster();
    assertEquals("minikafka", cluster.clusterId().get());
    var node = cluster.controller().get();
    assertEquals(broker.address(), node.host() + ":" + node.port());
    assertEquals(Map.of(), admin.listPartitionReassignments().reassignments().get());
  }

  private Errors grow(NewPartitions count, boolean validateOnly) throws InterruptedException {
    return error(
        admin
            .createPartitions(
                Map.of("grow", count), new CreatePartitionsOptions().validateOnly(validateOnly))
            .all());
  }

  private Errors create(NewTopic topic, boolean validateOnly) throws InterruptedException {
    return error(
        admin
            .createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(validateOnly))
            .all());
  }

  private int partitions(String topic) throws Exception {
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions()
        .size();
  }
}
