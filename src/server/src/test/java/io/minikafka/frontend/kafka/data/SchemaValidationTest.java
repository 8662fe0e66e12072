package io.minikafka.frontend.kafka.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.record.Header;
import io.minikafka.registry.RegistryWrites;
import io.minikafka.registry.Schema;
import io.minikafka.registry.StoredSchema;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class SchemaValidationTest {
  private static final String KEYS = "confluent.key.schema.validation";
  private static final String VALUES = "confluent.value.schema.validation";
  private static final String HEADER = "__value_schema_id";
  private static final byte[] PLAIN = "plain text".getBytes(UTF_8);

  @TempDir Path dir;
  private EmbeddedBroker broker;
  private byte[] key;
  private byte[] value;
  private byte[] guid;

  @SuppressWarnings("ArrayRecordComponent") // Cases are never compared.
  private record Case(byte[] key, byte[] value, List<byte[]> idHeaders, String refusal) {}

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(dir, "topics", "t:1:" + KEYS + "=true:" + VALUES + "=true");
    key = prefix(register("t-key", "\"long\"").id());
    StoredSchema stored = register("t-value", "\"string\"");
    value = prefix(stored.id());
    guid =
        ByteBuffer.allocate(17)
            .put((byte) 1)
            .putLong(stored.guid().getMostSignificantBits())
            .putLong(stored.guid().getLeastSignificantBits())
            .array();
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private <T> T write(Function<RegistryWrites, T> call) {
    return broker.controls().registry().orElseThrow().write(SubjectAccess.ALL, 0, call).join();
  }

  private StoredSchema register(String subject, String text) {
    return write(it -> it.register(subject, new Schema(SchemaType.AVRO, text, List.of()), false))
        .stored();
  }

  private static byte[] prefix(int id) {
    return ByteBuffer.allocate(5).putInt(1, id).array();
  }

  private List<Case> cases() {
    byte[] otherGuid = guid.clone();
    otherGuid[1]++;
    return List.of(
        new Case(
            key,
            PLAIN,
            List.of(),
            "the value of record 0 of the batch does not begin with a schema ID"),
        new Case(key, value, List.of(), ""),
        new Case(PLAIN, value, List.of(), "the key of record 0"),
        new Case(null, value, List.of(), ""),
        new Case(key, new byte[0], List.of(), "does not begin"),
        new Case(key, null, List.of(PLAIN), ""),
        new Case(
            key, key, List.of(), "schema ID 1, which is not registered under subject 't-value'"),
        new Case(key, new byte[4], List.of(), "does not begin"),
        new Case(key, PLAIN, List.of(otherGuid, guid), ""),
        new Case(key, value, List.of(guid, otherGuid), "schema GUID"),
        new Case(key, value, List.of(PLAIN), "malformed header " + HEADER),
        new Case(key, new byte[0], List.of(value), ""));
  }

  private static void assertRefused(Future<?> sent, String reason) {
    String message = assertThrows(ExecutionException.class, sent::get).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void producersOfBothProtocolsGoOnAfterARefusal() throws Exception {
    long next = 0;
    try (var kafka = broker.producer("compression.type", "zstd", "enable.idempotence", "true");
        var own = Producer.open(ProducerSettings.of(ServerAddress.parse(broker.address())))) {
      for (Case one : cases()) {
        var record = new ProducerRecord<>("t", one.key, one.value);
        one.idHeaders.forEach(id -> record.headers().add(HEADER, id).add("other", null));
        if (one.refusal.isEmpty()) {
          assertEquals(next++, kafka.send(record).get().offset());
          assertEquals(next++, own.send(toNative(one)).get().offset());
        } else {
          assertRefused(kafka.send(record), one.refusal);
          assertRefused(own.send(toNative(one)), one.refusal);
        }
      }
    }
  }

  private static io.minikafka.client.ProducerRecord toNative(Case one) {
    var record =
        one.value == null
            ? io.minikafka.client.ProducerRecord.tombstone("t", one.key)
            : one.key == null
                ? io.minikafka.client.ProducerRecord.of("t", one.value)
                : io.minikafka.client.ProducerRecord.of("t", one.key, one.value);
    return record.withHeaders(
        one.idHeaders.stream().map(id -> new Header(HEADER, Optional.of(Bytes.of(id)))).toList());
  }

  private PartitionProduceResponse produce(MemoryRecords records) throws IOException {
    var request = new ProduceRequestData().setAcks((short) -1);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName("t")
                .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
    try (var wire = new KafkaWire(broker.port())) {
      ProduceResponseData response = wire.call(request, 11);
      return response.responses().iterator().next().partitionResponses().getFirst();
    }
  }

  /** Most bytes are IDs and header names, so some of them span the decompressor's chunks. */
  @Test
  void exactlyTheInvalidRecordsAreNamedWithEveryCodec() throws IOException {
    var random = new Random(1);
    List<Case> cases = cases();
    List<Integer> invalid = new ArrayList<>();
    var records = new SimpleRecord[12_000];
    for (int i = 0; i < records.length; i++) {
      Case one = cases.get(random.nextInt(cases.size()));
      var headers = new RecordHeaders();
      one.idHeaders.forEach(id -> headers.add(HEADER, id));
      records[i] = new SimpleRecord(1, one.key, one.value, headers.toArray());
      if (!one.refusal.isEmpty()) {
        invalid.add(i);
      }
    }
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      var result = produce(MemoryRecords.withRecords(Compression.of(codec).build(), records));
      assertEquals(Errors.INVALID_RECORD.code(), result.errorCode(), codec);
      assertEquals(
          invalid, result.recordErrors().stream().map(error -> error.batchIndex()).toList(), codec);
    }
    assertEquals(0, produce(idempotent(0)).baseOffset());
  }

  @Test
  void aKeyHasItsOwnHeader() throws IOException {
    for (String name : List.of("__key_schema_id", "__key_schema_ID", "__KEY_schema_id")) {
      var record = new SimpleRecord(1, PLAIN, value, new RecordHeaders().add(name, key).toArray());
      assertEquals(
          name.equals("__key_schema_id"),
          produce(MemoryRecords.withRecords(Compression.NONE, record)).errorCode() == 0,
          name);
    }
  }

  private MemoryRecords idempotent(int sequence) {
    return MemoryRecords.withIdempotentRecords(
        Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(1, value));
  }

  @Test
  void aRetryOfAWrittenBatchOutlivesItsSchema() throws IOException {
    write(it -> it.deleteSubject("t-value", false));
    assertEquals(0, produce(idempotent(0)).baseOffset());
    write(it -> it.deleteSubject("t-value", true));
    var retry = produce(idempotent(0));
    assertEquals(0, retry.baseOffset(), retry::toString);
    assertEquals(List.of(), retry.recordErrors());
    assertEquals(Errors.INVALID_RECORD.code(), produce(idempotent(1)).errorCode());
  }

  @Test
  @Slow
  void aTransactionIsAbortedAndTheNextOneCommitsAfterARestart() throws Exception {
    broker.restart();
    try (var producer = broker.producer("transactional.id", "x")) {
      producer.initTransactions();
      producer.beginTransaction();
      assertRefused(producer.send(new ProducerRecord<>("t", PLAIN)), "InvalidRecordException");
      producer.abortTransaction();
      producer.beginTransaction();
      assertEquals(1, producer.send(new ProducerRecord<>("t", value)).get().offset());
      producer.commitTransaction();
    }
  }

  @Test
  void withAnOutsideRegistryNothingPassesUntilValidationIsOff() throws Exception {
    broker.restart("schema-registry.url", "http://127.0.0.1:1");
    assertTrue(produce(idempotent(0)).errorMessage().contains("minikafka.schema-registry.url"));
    try (var admin = broker.admin()) {
      assertRefused(
          admin
              .createTopics(
                  List.of(new NewTopic("u", 1, (short) 1).configs(Map.of(VALUES, "true"))))
              .all(),
          "needs the built-in");
      set(admin, VALUES, "false").get();
      assertRefused(set(admin, VALUES, "true"), "needs the built-in");
      assertRefused(
          set(
              admin,
              "confluent.value.subject.name.strategy",
              "io.confluent.kafka.serializers.subject.RecordNameStrategy"),
          "TopicNameStrategy");
    }
    assertEquals(0, produce(idempotent(0)).baseOffset());
  }

  @Test
  @Slow
  void aToolThatOmitsReadOnlyConfigsDoesNotEndValidation() throws IOException {
    var request = new AlterConfigsRequestData();
    request
        .resources()
        .add(
            new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("t"));
    try (var wire = new KafkaWire(broker.port())) {
      AlterConfigsResponseData response = wire.call(request, 2);
      assertEquals(0, response.responses().getFirst().errorCode());
    }
    assertEquals(
        Errors.INVALID_RECORD.code(),
        produce(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, PLAIN)))
            .errorCode());
  }

  private static Future<?> set(Admin admin, String name, String value) {
    return admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
        .all();
  }
}
