package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class ProduceScenarios extends Scenarios {
  ProduceScenarios(Target target) {
    super(target);
  }

  @ParameterizedTest
  @EnumSource
  void keysValuesHeadersAndTimestampsRoundTrip(CompressionType codec) throws Exception {
    createTopic(1);
    List<Header> headers =
        List.of(
            new RecordHeader("h", Batches.bytes("1")),
            new RecordHeader("h", null),
            new RecordHeader("", new byte[0]),
            new RecordHeader("ключ", new byte[] {0, -1}));
    List<ProducerRecord<String, String>> sent =
        List.of(
            new ProducerRecord<>(topic, 0, Batches.T0 + 5, "k", "v", headers),
            new ProducerRecord<>(topic, 0, Batches.T0, null, ""),
            new ProducerRecord<>(topic, 0, 0L, "", null, List.of()),
            new ProducerRecord<>(topic, 0, Batches.T0, null, null, List.of()),
            new ProducerRecord<>(topic, 0, Batches.T0 + 1, "large", "x".repeat(300_000)));
    var producer = producer("compression.type=" + codec.name);
    var results = sent.stream().map(producer::send).toList();
    assertEquals(4, results.getLast().get().offset());

    var consumer = consumer();
    consumer.assign(List.of(partition));
    for (var r : poll(consumer, sent.size())) {
      assertEquals(
          sent.get((int) r.offset()),
          new ProducerRecord<>(topic, 0, r.timestamp(), r.key(), r.value(), r.headers()));
      assertEquals(TimestampType.CREATE_TIME, r.timestampType());
    }
  }

  /** The request exceeds the default of minikafka.net.max-frame-bytes. */
  @Slow
  @Test
  void requestOf70MegabytesIsStoredWhole() throws Exception {
    createTopic(14, "max.message.bytes=6000000");
    var batches = new MemoryRecords[14];
    Arrays.fill(batches, Batches.of("x".repeat(5_000_000)));
    ProduceResponseData response = wire.call(produceRequest(batches), 7);
    var results = response.responses().iterator().next().partitionResponses();
    assertEquals(batches.length, results.size());
    for (var result : results) {
      assertError(Errors.NONE, result.errorCode());
      assertEquals(1, listOffset(result.index(), LATEST).offset());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1", "all"})
  void everyAcksSettingKeepsOrder(String acks) throws Exception {
    createTopic(1);
    var producer = producer("acks=" + acks, "batch.size=100");
    var values = IntStream.range(0, 50).mapToObj(i -> "v" + i).toList();
    var results = values.stream().map(v -> producer.send(new ProducerRecord<>(topic, v))).toList();
    assertEquals(acks.equals("0") ? -1 : 49, results.getLast().get().offset());
    eventually(
        IntStream.range(0, 50).mapToObj(i -> i + ":v" + i).toList(), () -> contents(fetch(0)));
  }

  @ParameterizedTest
  @EnumSource
  void batchIsFetchedAsProduced(CompressionType codec) throws Exception {
    createTopic(1);
    append(Batches.of("first"));
    var sent = Batches.at(codec, 1, 2, 3);
    var response = produce(sent);
    assertEquals(
        List.of(1L, -1L, 0L),
        List.of(response.baseOffset(), response.logAppendTimeMs(), response.logStartOffset()));
    var fetched = (MemoryRecords) fetch(1).records();
    assertEquals(sent.buffer().position(Batches.CRC), fetched.buffer().position(Batches.CRC));
  }

  @ParameterizedTest
  @EnumSource
  void logAppendTimeReplacesTimestamps(CompressionType codec) throws Exception {
    createTopic(1, "message.timestamp.type=LogAppendTime");
    long appended = produce(Batches.at(codec, 1, 2)).logAppendTimeMs();
    assertTrue(appended > Batches.T0 + 2);
    var batch = ((MemoryRecords) fetch(0).records()).firstBatch();
    batch.ensureValid();
    assertEquals(TimestampType.LOG_APPEND_TIME, batch.timestampType());
    batch.forEach(r -> assertEquals(appended, r.timestamp()));
    assertEquals(0, listOffset(0, appended).offset());
    assertEquals(appended, listOffset(0, Batches.T0 + 2).timestamp());
  }

  @Test
  void snappyWithoutFramingIsAccepted() throws Exception {
    createTopic(1);
    append(Batches.rawSnappy(Batches.at(CompressionType.NONE, 1, 2)));
    assertEquals(List.of("0:t1", "1:t2"), contents(fetch(0)));
    assertEquals(1, listOffset(0, Batches.T0 + 2).offset());
  }

  @Test
  void everyVersionWorksWithoutNegotiation() throws Exception {
    Uuid id = createTopic(1);
    for (int version = 3; version <= 13; version++) {
      var request = produceRequest(Batches.of("v"));
      request.topicData().forEach(t -> t.setTopicId(id));
      assertEquals(version - 3, produce(request, version).baseOffset());
    }
  }

  @Test
  void unknownTopicIsNotCreated() throws Exception {
    var response = produce(Batches.of("v"));
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, response.errorCode());
    assertEquals(-1, response.baseOffset());
    assertFalse(exists(topic));
    var byId = produceRequest(Batches.of("v"));
    byId.topicData().forEach(t -> t.setTopicId(new Uuid(7, 7)));
    assertError(Errors.UNKNOWN_TOPIC_ID, produce(byId, 13).errorCode());
  }

  @Test
  void partitionsFailIndependently() throws Exception {
    createTopic(2, "max.message.bytes=2000");
    ProduceResponseData response =
        wire.call(
            produceRequest(Batches.of("x".repeat(3000)), Batches.of("v"), Batches.of("v")), 12);
    assertEquals(
        Map.of(0, Errors.MESSAGE_TOO_LARGE, 1, Errors.NONE, 2, Errors.UNKNOWN_TOPIC_OR_PARTITION),
        response.responses().iterator().next().partitionResponses().stream()
            .collect(Collectors.toMap(p -> p.index(), p -> Errors.forCode(p.errorCode()))));
  }

  @Test
  void sizeLimitAppliesToTheBatchAsSent() throws Exception {
    var largest = Batches.of("x".repeat(2000));
    createTopic(1, "max.message.bytes=" + largest.sizeInBytes());
    append(largest);
    append(Batches.of(CompressionType.GZIP, Batches.keyed("k", "x".repeat(50_000))));
    assertError(Errors.MESSAGE_TOO_LARGE, produce(Batches.of("x".repeat(2001))).errorCode());
  }

  @Test
  void invalidAcksIsRejected() throws Exception {
    createTopic(1);
    assertError(
        Errors.INVALID_REQUIRED_ACKS,
        produce(produceRequest(Batches.of("v")).setAcks((short) 2), 12).errorCode());
  }

  @Test
  void errorWithAcksZeroClosesTheConnection() throws Exception {
    wire.send(produceRequest(Batches.of("v")).setAcks((short) 0), 12);
    assertTrue(wire.isClosedByBroker());
  }

  @Test
  void zstdNeedsVersionSeven() throws Exception {
    createTopic(1);
    assertError(
        Errors.UNSUPPORTED_COMPRESSION_TYPE,
        produce(produceRequest(Batches.at(CompressionType.ZSTD, 1)), 6).errorCode());
  }

  @Test
  void malformedBatchesAreRejected() throws Exception {
    createTopic(1);
    ByteBuffer valid = Batches.of("a").buffer();
    ByteBuffer twoBatches =
        ByteBuffer.allocate(2 * valid.limit()).put(valid.duplicate()).put(valid.duplicate()).flip();
    assertAll(
        () ->
            assertRejected(
                Errors.CORRUPT_MESSAGE,
                "wrong CRC",
                MemoryRecords.readableRecords(Batches.of("a").buffer().putInt(Batches.CRC, 1))),
        () -> assertRejected(Errors.INVALID_RECORD, "no batch", MemoryRecords.EMPTY),
        () ->
            assertRejected(
                Errors.INVALID_RECORD, "two batches", MemoryRecords.readableRecords(twoBatches)),
        () ->
            assertRejected(
                Errors.INVALID_RECORD,
                "truncated",
                MemoryRecords.readableRecords(valid.slice(0, valid.limit() - 1))),
        () ->
            assertRejected(
                Errors.INVALID_RECORD,
                "magic 1",
                MemoryRecords.withRecords((byte) 1, Compression.NONE, Batches.keyed("k", "v"))),
        () -> assertInvalid("wrong count", b -> b.putInt(Batches.RECORD_COUNT, 3)),
        () ->
            assertInvalid(
                "missing record",
                b -> b.putInt(Batches.RECORD_COUNT, 3).putInt(Batches.LAST_OFFSET_DELTA, 2)),
        () ->
            assertInvalid(
                "extra record",
                b -> b.putInt(Batches.RECORD_COUNT, 1).putInt(Batches.LAST_OFFSET_DELTA, 0)),
        () -> assertInvalid("control batch", b -> b.putShort(Batches.ATTRIBUTES, (short) 0x20)));
    assertEquals(0, append(Batches.of("valid")));
  }

  @Test
  void compactedTopicReportsEveryRecordWithANullKey() throws Exception {
    createTopic(1, "cleanup.policy=compact");
    var response =
        produce(
            Batches.of(
                CompressionType.LZ4,
                Batches.keyed(null, "v"),
                Batches.keyed("k", "v"),
                Batches.keyed(null, "v")));
    assertError(Errors.INVALID_RECORD, response.errorCode());
    assertEquals(List.of(0, 2), rejectedRecords(response));
    assertEquals(0, append(Batches.of(CompressionType.NONE, Batches.keyed("", "empty key"))));
  }

  @Test
  void timestampBoundsApplyToEveryRecord() throws Exception {
    long day = TimeUnit.DAYS.toMillis(1);
    createTopic(
        1, "message.timestamp.before.max.ms=" + day, "message.timestamp.after.max.ms=" + day);
    assertRejected(
        Errors.INVALID_TIMESTAMP, "past", Batches.at(CompressionType.GZIP, 0, -2 * day, 1));
    assertRejected(
        Errors.INVALID_TIMESTAMP, "future", Batches.at(CompressionType.NONE, 0, 2 * day));
    assertEquals(
        List.of(1, 2),
        rejectedRecords(produce(Batches.at(CompressionType.NONE, 0, -2 * day, 2 * day))));
    assertEquals(0, append(Batches.at(CompressionType.NONE, day / 2)));
  }

  @Test
  void numberOfReportedRecordsIsLimited() throws Exception {
    createTopic(1, "cleanup.policy=compact");
    int expected = differs(10_001, 10_000);
    assertEquals(
        expected, produce(Batches.at(CompressionType.LZ4, new long[10_001])).recordErrors().size());
  }

  private static List<Integer> rejectedRecords(PartitionProduceResponse response) {
    return response.recordErrors().stream().map(e -> e.batchIndex()).toList();
  }

  private void assertInvalid(String problem, UnaryOperator<ByteBuffer> edit) throws IOException {
    assertRejected(Errors.INVALID_RECORD, problem, Batches.edited(Batches.of("a", "b"), edit));
  }

  private void assertRejected(Errors expected, String problem, MemoryRecords batch)
      throws IOException {
    assertEquals(expected, Errors.forCode(produce(batch).errorCode()), problem);
  }
}
