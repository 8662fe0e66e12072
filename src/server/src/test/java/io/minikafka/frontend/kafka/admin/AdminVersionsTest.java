package io.minikafka.frontend.kafka.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Test;

/** Sends each request at every version that kafka-clients has. */
class AdminVersionsTest extends AdminFixture {
  private static final byte TOPIC = ConfigResource.Type.TOPIC.id();

  @Test
  void topicLifecycleWorksAtEveryVersion() throws IOException {
    for (int version = 0; version <= 7; version++) {
      var create = new CreateTopicsRequestData();
      Stream.of("t", "twice", "twice")
          .forEach(name ->
              create
                  .topics()
                  .add(
                      new CreatableTopic()
                          .setName(name)
                          .setNumPartitions(1)
                          .setReplicationFactor((short) 1)));
      expect(create, version, Errors.NONE, Errors.INVALID_REQUEST);

      var grow = new CreatePartitionsRequestData();
      var describe =
          new DescribeConfigsRequestData()
              .setIncludeSynonyms(true)
              .setIncludeDocumentation(version >= 3);
      var replace = new AlterConfigsRequestData();
      var alter = new IncrementalAlterConfigsRequestData();
      var reassign = new AlterPartitionReassignmentsRequestData();
      var trim = new DeleteRecordsRequestData();
      var delete = new DeleteTopicsRequestData();
      for (String name : List.of("t", "twice", "__consumer_offsets")) {
        grow.topics()
            .add(new CreatePartitionsTopic().setName(name).setCount(2).setAssignments(null));
        describe
            .resources()
            .add(new DescribeConfigsResource().setResourceType(TOPIC).setResourceName(name));
        replace
            .resources()
            .add(
                new AlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(TOPIC)
                    .setResourceName(name));
        alter
            .resources()
            .add(
                new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(TOPIC)
                    .setResourceName(name));
        reassign
            .topics()
            .add(
                new ReassignableTopic()
                    .setName(name)
                    .setPartitions(List.of(new ReassignablePartition().setReplicas(List.of(1)))));
        trim.topics()
            .add(
                new DeleteRecordsTopic()
                    .setName(name)
                    .setPartitions(List.of(new DeleteRecordsPartition())));
        if (version < 6) {
          delete.topicNames().add(name);
        } else {
          delete.topics().add(new DeleteTopicState().setName(name));
        }
      }
      for (ApiMessage request :
          List.of(
              new DescribeClusterRequestData(),
              new DescribeLogDirsRequestData().setTopics(null),
              new ListConfigResourcesRequestData(),
              new ListPartitionReassignmentsRequestData())) {
        expect(request, version, Errors.NONE);
      }
      for (ApiMessage request : List.of(grow, describe, replace, alter, reassign, trim, delete)) {
        expect(request, version, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
      }
    }
  }

  @Test
  void everyUnknownTopicIdHasAResult() throws IOException {
    var request = new DeleteTopicsRequestData();
    IntStream.range(0, 2)
        .forEach(i -> request.topics().add(new DeleteTopicState().setTopicId(new Uuid(7, i))));
    try (var wire = new KafkaWire(broker.port())) {
      DeleteTopicsResponseData response = wire.call(request, 6);
      assertEquals(
          List.of(Errors.UNKNOWN_TOPIC_ID, Errors.UNKNOWN_TOPIC_ID),
          response.responses().stream().map(topic -> Errors.forCode(topic.errorCode())).toList());
    }
  }

  private void expect(ApiMessage request, int wanted, Errors... errors) throws IOException {
    short version =
        (short)
            Math.clamp(wanted, request.lowestSupportedVersion(), request.highestSupportedVersion());
    ApiKeys api = ApiKeys.forId(request.apiKey());
    try (var wire = new KafkaWire(broker.port())) {
      ApiMessage data = wire.call(request, version);
      var response =
          AbstractResponse.parseResponse(
              api, MessageUtil.toByteBufferAccessor(data, version), version);
      assertEquals(Set.of(errors), response.errorCounts().keySet(), api + " v" + version);
    }
  }
}
