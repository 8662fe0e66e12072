package io.minikafka.broker.schema;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.ListValue;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import com.google.protobuf.util.Timestamps;
import io.minikafka.HandTimers;
import io.minikafka.caller.Caller;
import io.minikafka.registry.client.RegistryClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class RecordDecoderTest {
  private static final String MONEY =
      """
      {"type":"record","name":"Money","namespace":"shop","fields":[
        {"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":30,"scale":2}}]}
      """;
  private static final String ORDER =
      """
      {"type":"record","name":"Order","namespace":"shop","fields":[
        {"name":"id","type":"long"},
        {"name":"note","type":["null","string"]},
        {"name":"total","type":"shop.Money"},
        {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","PAID"]}},
        {"name":"day","type":{"type":"int","logicalType":"date"}},
        {"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}},
        {"name":"tags","type":{"type":"map","values":{"type":"array","items":"boolean"}}}]}
      """;

  private final HandTimers timers = new HandTimers();
  private final Random random = new Random(7);
  private String subject = "orders-value";
  private FakeRegistry fake;
  private SchemaCache registry;
  private RecordDecoder decoder;

  @BeforeEach
  void start() throws IOException {
    fake = new FakeRegistry();
    connect(5_000);
  }

  private void connect(int timeoutMs) {
    var options =
        new RegistryClient.Options(
            URI.create(fake.url()), Optional::empty, Optional.empty(), timeoutMs);
    registry = new SchemaCache(options, 20_000, 100_000, Runnable::run, timers);
    decoder = registry.newDecoder(Caller.BROKER);
  }

  @AfterEach
  void stop() {
    fake.close();
  }

  /** The JSON, or the reason after an exclamation mark. */
  private String decode(byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    try {
      return switch (decoder.decode(subject, in, in)) {
        case Decoded.Json json -> new String(json.json().toArray(), UTF_8);
        case Decoded.Failed failed -> "!" + failed.reason();
      };
    } catch (SchemaPendingException e) {
      return decode(record);
    }
  }

  private void assertFails(String reason, byte[] record) {
    String result = decode(record);
    assertTrue(result.startsWith("!") && result.contains(reason), result);
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private byte[] order() throws IOException {
    fake.put("subjects/shop/money 1/versions/1", "AVRO", MONEY);
    fake.put("schemas/ids/1", "AVRO", ORDER, "shop/money 1");
    Schema.Parser parser = new Schema.Parser();
    Schema money = parser.parse(MONEY);
    Schema order = parser.parse(ORDER);
    var amount = ByteBuffer.wrap(new BigInteger("-12345678901234567890123").toByteArray());
    var record =
        new GenericRecordBuilder(order)
            .set("id", Long.MAX_VALUE)
            .set("note", "<é😀>")
            .set("total", new GenericRecordBuilder(money).set("amount", amount).build())
            .set("state", new GenericData.EnumSymbol(order.getField("state").schema(), "PAID"))
            .set("day", 20_000)
            .set("at", 1_700_000_000_123_456L)
            .set("tags", Map.of("a", List.of(true, false)))
            .build();
    var out = new ByteArrayOutputStream();
    new GenericDatumWriter<>(order)
        .write(record, EncoderFactory.get().directBinaryEncoder(out, null));
    return framed(1, out.toByteArray());
  }

  @Test
  void avroWithReferencesAndLogicalTypes() throws IOException {
    assertEquals(
        "{\"id\":9223372036854775807,\"note\":\"<é😀>\","
            + "\"total\":{\"amount\":-123456789012345678901.23},\"state\":\"PAID\","
            + "\"day\":\"2024-10-04\",\"at\":\"2023-11-14T22:13:20.123456Z\","
            + "\"tags\":{\"a\":[true,false]}}",
        decode(order()));
    assertEquals("/subjects/shop%2Fmoney%201/versions/1?deleted=true", fake.requests.getLast());

    fake.put("schemas/ids/2", "AVRO", "\"bytes\"");
    assertEquals("\"AQI=\"", decode(framed(2, hex("0102"))));
  }

  @Test
  void corruptAvroCannotExhaustHeapOrStack() throws IOException {
    fake.put("schemas/ids/2", "AVRO", "\"string\"");
    fake.put("schemas/ids/3", "AVRO", "{\"type\":\"array\",\"items\":\"null\"}");
    fake.put(
        "schemas/ids/4",
        "AVRO",
        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"r\",\"type\":\"R\"}]}");
    byte[] billion = hex("80a8d6b907");

    assertFails("invalid length 1000000000", framed(2, billion));
    assertFails("after its end", framed(2, hex("026162")));
    assertFails("too large", framed(3, billion));
    assertFails("depth", framed(4));
    mutate(order());
  }

  /** Any result is fine, but no exception. */
  private void mutate(byte[] valid) {
    int failed = 0;
    for (int i = 0; i < 1_000; i++) {
      byte[] changed = Arrays.copyOf(valid, valid.length - random.nextInt(2));
      changed[5 + random.nextInt(changed.length - 5)] = (byte) random.nextInt();
      failed += decode(changed).startsWith("!") ? 1 : 0;
    }
    assertTrue(failed > 100, "failed " + failed);
  }

  private static String descriptor(String text) throws IOException {
    return Base64.getEncoder()
        .encodeToString(TextFormat.parse(text, FileDescriptorProto.class).toByteArray());
  }

  private static UnknownFieldSet.Field nested(byte[] bytes) {
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(ByteString.copyFrom(bytes))
        .build();
  }

  @Test
  void protobufWithMessageIndexesImportsAndWellKnownTypes() throws IOException {
    fake.put(
        "subjects/user.proto/versions/1",
        "PROTOBUF",
        descriptor(
            """
            name: 'default' package: 'shop' syntax: 'proto3'
            message_type { name: 'User' field { name: 'full_name' number: 1 type: TYPE_STRING } }
            """));
    fake.put(
        "schemas/ids/1",
        "PROTOBUF",
        descriptor(
            """
            name: 'default' package: 'shop' syntax: 'proto3'
            dependency: ['user.proto', 'google/protobuf/timestamp.proto', 'confluent/meta.proto']
            message_type { name: 'First' field { name: 'n' number: 1 type: TYPE_INT32 } }
            message_type { name: 'Outer' nested_type { name: 'Inner'
              field { name: 'user' number: 1 type_name: 'User' }
              field { name: 'at' number: 2 type_name: '.google.protobuf.Timestamp' } } }
            """),
        "user.proto");
    byte[] user =
        UnknownFieldSet.newBuilder().addField(1, nested(utf8("a=<b>"))).build().toByteArray();
    byte[] inner =
        UnknownFieldSet.newBuilder()
            .addField(1, nested(user))
            .addField(2, nested(Timestamps.fromSeconds(60).toByteArray()))
            .build()
            .toByteArray();

    assertEquals("{\"n\":7}", decode(framed(1, hex("00" + "0807"))));
    assertEquals("{\"n\":0}", decode(framed(1, hex("0200"))));
    assertEquals(
        "{\"user\":{\"full_name\":\"a=<b>\"},\"at\":\"1970-01-01T00:01:00Z\"}",
        decode(framed(1, hex("040200"), inner)));
    assertFails("message index", framed(1, hex("0204")));
    assertFails("message index", framed(1, hex("feffffff0f0000")));
    mutate(framed(1, hex("040200"), inner));
  }

  @Test
  void protobufThatWouldExpandOnTheHeapIsNotParsed() throws IOException {
    fake.put(
        "schemas/ids/1",
        "PROTOBUF",
        descriptor(
            """
            syntax: 'proto3' dependency: 'google/protobuf/struct.proto'
            message_type { name: 'L' field { name: 'v' number: 1 type_name: 'google.protobuf.ListValue' } }
            """));
    var list = ListValue.newBuilder();
    list.addAllValues(Collections.nCopies(5_000, Value.newBuilder().setBoolValue(true).build()));
    var message = UnknownFieldSet.newBuilder().addField(1, nested(list.build().toByteArray()));

    assertFails("too large", framed(1, hex("00"), message.build().toByteArray()));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  @ParameterizedTest
  @EnumSource(names = {"CONFLUENT", "REDPANDA"})
  void idsAndReferencesBelongToTheContextOfTheSubject(FakeRegistry.Product product) {
    fake.product = product;
    String one =
        "{\"type\":\"record\",\"name\":\"%s\",\"fields\":[{\"name\":\"%s\",\"type\":\"%s\"}]}";
    fake.register("part", "AVRO", one.formatted("Part", "city", "string"));
    fake.register("orders-value", "AVRO", one.formatted("Order", "to", "Part"), "part");
    fake.register(":.crm:part", "AVRO", one.formatted("Part", "email", "string"));
    fake.register(":.crm:users-value", "AVRO", one.formatted("User", "at", "Part"), "part");
    byte[] record = framed(2, hex("0278"));

    assertEquals("{\"to\":{\"city\":\"x\"}}", decode(record));
    subject = "users-value";
    assertEquals("{\"at\":{\"email\":\"x\"}}", decode(record));
    subject = "unregistered-value";
    assertEquals("{\"to\":{\"city\":\"x\"}}", decode(record));
  }

  @Test
  void protobufWithMapsAndReferencesNeedsNoDescriptors() {
    fake.product = FakeRegistry.Product.KARAPACE;
    fake.register(
        "item.proto", "PROTOBUF", "syntax = 'proto3'; message Item { optional int32 n = 1; }");
    fake.register(
        "orders-value",
        "PROTOBUF",
        """
        syntax = "proto3";
        import "item.proto";
        import "confluent/meta.proto";
        message Cart {
          option (confluent.message_meta) = { tags: ["PII"] };
          map<string, Item> by_name = 1;
          message Old {
            message TagsEntry { option map_entry = true; string key = 1; bool value = 2; }
            repeated TagsEntry tags = 1;
          }
        }
        """,
        "item.proto");

    assertEquals(
        "{\"by_name\":{\"a\":{\"n\":0}}}", decode(framed(2, hex("00" + "0a070a016112020800"))));
    assertEquals("{\"tags\":{\"a\":true}}", decode(framed(2, hex("040000" + "0a050a01611001"))));
  }

  @Test
  void jsonKeepsItsNumbers() {
    fake.put("schemas/ids/1", "JSON", "{}");

    assertEquals(
        "{\"n\":[12345678901234567890.10,1e400],\"s\":\"é\"}",
        decode(framed(1, utf8("{ \"n\": [12345678901234567890.10, 1e400], \"s\": \"\\u00e9\" }"))));
    assertFails("cannot decode it with schema id 1", framed(1, utf8("{\"n\":")));
  }

  @Test
  void binaryDataCausesFewRequests() {
    assertFails("valid schema id", hex("00"));
    assertFails("valid schema id", hex("000000000000002a"));
    assertEquals(List.of(), fake.requests);
    assertFails("no schema with id 9", framed(9));
    IntStream.range(0, 500).forEach(id -> assertFails("", framed(1 + id)));

    // Each id is asked for with its subject, and then without.
    assertEquals(2 * 32, fake.requests.size());
  }

  @Test
  void unavailableRegistryIsAskedAgainOnlyLater() {
    fake.put("schemas/ids/1", "JSON", "{}");
    connect(200);
    fake.stalled = true;
    assertFails("did not respond within 200 ms", framed(1));
    assertFails("did not respond within 200 ms", framed(2));
    assertEquals(1, fake.requests.size());

    connect(5_000);
    fake.stalled = false;
    fake.authorization = "Basic other";
    assertFails("credentials", framed(1, utf8("1")));
    fake.authorization = null;
    timers.advanceMs(10_000);
    assertEquals("1", decode(framed(1, utf8("1"))));

    fake.close();
    assertFails("cannot be reached", framed(2));
    assertEquals("1", decode(framed(1, utf8("1"))));
  }

  @Test
  void cacheEvictsTheLeastRecentSchema() {
    for (int id = 1; id <= 4; id++) {
      fake.put("schemas/ids/" + id, "AVRO", " ".repeat(1_000) + "\"int\"");
      assertEquals("1", decode(framed(id, hex("02"))));
    }
    decoder = registry.newDecoder(Caller.BROKER);
    decode(framed(4));
    assertEquals(4, fake.requests.size());
    decode(framed(1));
    assertEquals(5, fake.requests.size());

    fake.put("schemas/ids/5", "AVRO", " ".repeat(30_000) + "\"int\"");
    assertFails("too large", framed(5));
  }
}
