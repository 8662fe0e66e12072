package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class FetchScenarios extends Scenarios {
  FetchScenarios(Target target) {
    super(target);
  }

  @ParameterizedTest
  @EnumSource
  void seekIntoABatchStartsAtThatRecord(CompressionType codec) throws Exception {
    createTopic(1);
    append(Batches.at(codec, 0, 1));
    append(Batches.at(codec, 2, 3, 4));
    assertEquals(List.of("2:t2", "3:t3", "4:t4"), contents(fetch(4)));
    var consumer = consumer("isolation.level=read_committed");
    consumer.assign(List.of(partition));
    consumer.seek(partition, 3);
    assertEquals("t3", poll(consumer, 2).getFirst().value());
  }

  @Test
  void everyVersionWorksWithoutNegotiation() throws Exception {
    Uuid id = createTopic(1);
    append(Batches.of("a"));
    var request = fetchRequest(0);
    request.topics().getFirst().setTopicId(id);
    for (int version = 4; version <= 17; version++) {
      assertEquals(List.of("0:a"), contents(fetch(request, version).getFirst()), "v" + version);
    }
  }

  @Test
  void fetchAtTheEndReportsTheOffsets() throws Exception {
    createTopic(1);
    append(Batches.of("a", "b", "c"));
    deleteRecords(1).get();
    var data = fetch(3);
    assertEquals(List.of(), contents(data));
    assertEquals(
        List.of(1L, 3L, 3L),
        List.of(data.logStartOffset(), data.lastStableOffset(), data.highWatermark()));
    assertEquals(-1, data.preferredReadReplica());
  }

  @ParameterizedTest
  @ValueSource(longs = {-2, -1, 0, 4, Long.MAX_VALUE})
  void offsetOutsideTheLogFailsWithoutWaiting(long offset) throws Exception {
    createTopic(1);
    append(Batches.of("a", "b", "c"));
    deleteRecords(1).get();
    assertError(
        Errors.OFFSET_OUT_OF_RANGE,
        fetch(fetchRequest(offset).setMaxWaitMs(600_000), 12).getFirst().errorCode());
  }

  @Test
  void unknownPartitionIsReportedBesideTheOthers() throws Exception {
    createTopic(2);
    append(Batches.of("a"));
    var data = fetch(fetchRequest(0, 0, 0), 12);
    assertEquals(List.of("0:a"), contents(data.get(0)));
    assertEquals(List.of(), contents(data.get(1)));
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, data.get(2).errorCode());
    assertEquals(-1, data.get(2).highWatermark());
    assertEquals(0, data.get(2).records().sizeInBytes());
  }

  @Test
  void idOfADeletedTopicDoesNotReadItsSuccessor() throws Exception {
    var request = fetchRequest(0);
    request.topics().getFirst().setTopicId(createTopic(1));
    deleteTopic();
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, fetch(0).errorCode());
    createTopic(1);
    assertError(Errors.UNKNOWN_TOPIC_ID, fetch(request, 13).getFirst().errorCode());
  }

  @ParameterizedTest
  @CsvSource({"1, 100000", "100000, 1", "0, 0"})
  void onlyTheFirstBatchMayExceedTheLimits(int maxBytes, int partitionMaxBytes) throws Exception {
    createTopic(3);
    for (int i = 0; i < 2; i++) {
      produce(produceRequest(Batches.of("a"), Batches.of("b"), Batches.of("c")), 12);
    }
    var request = fetchRequest(2, 0, 0).setMaxBytes(maxBytes);
    request
        .topics()
        .getFirst()
        .partitions()
        .forEach(p -> p.setPartitionMaxBytes(partitionMaxBytes));
    assertEquals(
        List.of(List.of(), List.of("0:b"), List.of()),
        fetch(request, 12).stream().map(Scenarios::contents).toList());
  }

  @Test
  void fetchWaitsForMinBytesAndLaterResponsesWaitForIt() throws Exception {
    createTopic(1);
    var waiting = connect();
    waiting.send(fetchRequest(0).setMinBytes(1000).setMaxWaitMs(600_000), 12);
    waiting.send(new ApiVersionsRequestData(), 0);
    append(Batches.of("small"));
    append(Batches.of("x".repeat(1000)));
    FetchResponseData response = waiting.receive();
    assertEquals(2, contents(response.responses().getFirst().partitions().getFirst()).size());
    assertError(Errors.NONE, waiting.<ApiVersionsResponseData>receive().errorCode());
  }

  @Test
  void expiredWaitReturnsLessThanMinBytes() throws Exception {
    createTopic(1);
    append(Batches.of("a"));
    assertEquals(
        List.of("0:a"),
        contents(fetch(fetchRequest(0).setMinBytes(1000).setMaxWaitMs(20), 12).getFirst()));
  }

  @Test
  void fetchSessionsAreOptional() throws Exception {
    createTopic(1);
    FetchResponseData full = wire.call(fetchRequest(0).setSessionEpoch(0), 12);
    assertNotEquals(0, full.sessionId());
    FetchResponseData unknown =
        wire.call(fetchRequest(0).setSessionId(12345).setSessionEpoch(1), 12);
    assertError(Errors.FETCH_SESSION_ID_NOT_FOUND, unknown.errorCode());
  }
}
