package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class MetadataScenarios extends Scenarios {
  MetadataScenarios(Target target) {
    super(target);
  }

  @Test
  void everyVersionDescribesTheBrokerAndItsPartitions() throws Exception {
    createTopic(2);
    for (int version = 0; version <= 13; version++) {
      MetadataResponseData response = wire.call(request(topic, true), version);
      assertEquals(broker.port(), response.brokers().find(NODE_ID).port());
      var partitions = response.topics().find(topic).partitions();
      assertEquals(2, partitions.size());
      for (var p : partitions) {
        assertEquals(NODE_ID, p.leaderId());
        assertEquals(List.of(NODE_ID), p.replicaNodes());
        assertEquals(List.of(NODE_ID), p.isrNodes());
        int epoch = version < 7 ? -1 : 0;
        assertEquals(epoch, p.leaderEpoch());
      }
    }
  }

  @Test
  void emptyTopicListMeansAllOnlyInVersionZero() throws Exception {
    createTopic(1);
    assertNotNull(
        wire.<MetadataResponseData>call(new MetadataRequestData(), 0).topics().find(topic));
    assertEquals(0, wire.<MetadataResponseData>call(new MetadataRequestData(), 1).topics().size());
  }

  @Test
  void topicIsCreatedOnlyIfTheClientAllowsIt() throws Exception {
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, describe(missing, false).errorCode());
    assertError(
        differs(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NONE), describe(topic, true).errorCode());
    settles(Target.DEFAULT_PARTITIONS, () -> describe(topic, false).partitions().size());
    assertFalse(exists(missing));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "..", "a b", "a/b", "é"})
  void invalidNameIsReported(String name) throws Exception {
    assertError(Errors.INVALID_TOPIC_EXCEPTION, describe(name, true).errorCode());
    assertError(Errors.INVALID_TOPIC_EXCEPTION, describe(name, false).errorCode());
  }

  @Test
  void racingAutoCreationShowsOneCompleteTopic() throws Exception {
    List<KafkaWire> clients = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      clients.add(connect());
    }
    for (var client : clients) {
      client.send(request(topic, true), 12);
    }
    eventually(true, () -> exists(topic));
    for (var client : clients) {
      var seen = client.<MetadataResponseData>receive().topics().find(topic);
      if (seen.errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
        assertError(Errors.NONE, seen.errorCode());
        assertEquals(Target.DEFAULT_PARTITIONS, seen.partitions().size());
        assertEquals(describe(topic, false).topicId(), seen.topicId());
      }
    }
  }

  @Test
  void defaultProducerCreatesItsTopic() throws Exception {
    assertEquals(0, producer().send(new ProducerRecord<>(topic, "v")).get().offset());
  }

  @Test
  void clusterHasOneNodeThatIsTheController() throws Exception {
    var cluster =
        admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
    assertEquals(List.of(cluster.controller().get()), List.copyOf(cluster.nodes().get()));
    assertEquals(
        wire.<MetadataResponseData>call(new MetadataRequestData(), 12).clusterId(),
        cluster.clusterId().get());
    assertTrue(cluster.authorizedOperations().get().contains(AclOperation.DESCRIBE));
  }

  @Test
  void futureApiVersionsRequestGetsAVersionZeroResponse() throws Exception {
    byte[] frame = KafkaWire.frame(new ApiVersionsRequestData(), 3, 1);
    ByteBuffer.wrap(frame).putShort(6, (short) 99);
    wire.write(frame);
    var response =
        new ApiVersionsResponseData(
            new ByteBufferAccessor(wire.readFrame().position(4)), (short) 0);
    assertError(Errors.UNSUPPORTED_VERSION, response.errorCode());
    assertTrue(response.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion() >= 4);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "API key, 4, 250",
    "version, 6, 99",
    "client id length, 12, 30000",
    "topic count, 18, 30000"
  })
  void malformedRequestClosesOnlyItsConnection(String field, int position, short value)
      throws Exception {
    byte[] frame = KafkaWire.frame(request(topic, false), 4, 1);
    ByteBuffer.wrap(frame).putShort(position, value);
    var other = connect();
    other.write(frame);
    assertTrue(other.isClosedByBroker(), field);
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, describe(topic, false).errorCode());
  }

  private MetadataResponseTopic describe(String name, boolean create) throws IOException {
    return wire.<MetadataResponseData>call(request(name, create), 12).topics().find(name);
  }

  private static MetadataRequestData request(String name, boolean create) {
    return new MetadataRequestData()
        .setTopics(List.of(new MetadataRequestTopic().setName(name)))
        .setAllowAutoTopicCreation(create);
  }
}
