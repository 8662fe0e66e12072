package io.minikafka.broker.schema;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import com.networknt.schema.SpecificationVersion;
import io.minikafka.HandTimers;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.broker.schema.RecordEncoder.Encoded;
import io.minikafka.broker.schema.RecordEncoder.Selector;
import io.minikafka.broker.schema.RecordEncoder.Target;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.registry.client.RegistryClient;
import io.minikafka.registry.format.SchemaText;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.Role;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the broker encodes is read by each format's own library. */
@Timeout(60)
class RecordEncoderTest {
  private static final Target VALUE = new Target("t", Role.VALUE, List.of());
  private static final Selector LATEST = selector("", 0, "", Bytes.EMPTY);

  private static final String ORDER =
      """
      {"type":"record","name":"Order","namespace":"shop","fields":[
        {"name":"id","type":"long"},
        {"name":"note","type":["null","string"],"default":null},
        {"name":"count","type":"int","default":1},
        {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","PAID"]},"default":"NEW"},
        {"name":"day","type":{"type":"int","logicalType":"date"},"default":0},
        {"name":"at","type":{"type":"long","logicalType":"timestamp-millis"},"default":0},
        {"name":"ref","type":["null",{"type":"string","logicalType":"uuid"}],"default":null},
        {"name":"blob","type":"bytes","default":"\\u00ff"},
        {"name":"items","default":[],"type":{"type":"array","items":{"type":"record","name":"Item","fields":[
          {"name":"price","type":{"type":"fixed","name":"Price","size":16,"logicalType":"decimal","precision":30,"scale":2}}]}}}]}
      """;

  private FakeRegistry fake;
  private SchemaCache registry;

  @BeforeEach
  void start() throws IOException {
    fake = new FakeRegistry();
    var options =
        new RegistryClient.Options(
            URI.create(fake.url()), Optional::empty, Optional.empty(), 20_000);
    registry = new SchemaCache(options, 1 << 20, 1 << 20, Runnable::run, new HandTimers());
  }

  @AfterEach
  void stop() {
    fake.close();
  }

  private static Selector selector(String subject, int version, String message, Bytes sameAs) {
    return new Selector(subject, version, message, sameAs, _ -> true);
  }

  private List<byte[]> encode(Target target, Selector selector, List<String> json) {
    return switch (registry.encoder().encode(target, selector, json, List.of()).join()) {
      case Result.Done<Encoded>(Encoded done) -> done.results();
      case Result.Refused<Encoded>(Refusal why) -> throw new AssertionError(why.message());
    };
  }

  private byte[] encode(Selector selector, String json) {
    return encode(VALUE, selector, List.of(json)).getFirst();
  }

  private Refusal refusal(Selector selector, String json) {
    var result = registry.encoder().encode(VALUE, selector, List.of(json), List.of()).join();
    return assertInstanceOf(Result.Refused.class, result, json).refusal();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'domainRules':[{'name':'pii','kind':'TRANSFORM','mode':'WRITEREAD','type':'ENCRYPT'}]",
        "'domainRules':[{'name':'pii','kind':'TRANSFORM','mode':'WRITE','type':'CEL_FIELD'}]",
        "'domainRules':[{'name':'short','kind':'CONDITION'},{'name':'pii','type':'ENCRYPT'}]",
        "'encodingRules':[{'name':'pii','type':'ENCRYPT_PAYLOAD','disabled':false}]",
        "'enableAt':'GATEWAY','domainRules':[{'name':'pii','type':'ENCRYPT'}]"
      })
  void refusesASchemaWhoseRulesTransformOnWrite(String rules) throws IOException {
    Bytes id = registerWithRules(rules);
    var header = new Header(Role.VALUE.idHeader(), Optional.of(id));
    var byHeader = new Target("t", Role.VALUE, List.of(header));

    for (var result :
        List.of(
            registry.encoder().encode(VALUE, LATEST, List.of("secret"), List.of()),
            registry
                .encoder()
                .encode(VALUE, selector("", 0, "", id), List.of("secret"), List.of(id)),
            registry.encoder().encode(byHeader, LATEST, List.of("secret"), List.of()))) {
      String message = assertInstanceOf(Result.Refused.class, result.join()).refusal().message();
      assertTrue(message.contains("has the rule 'pii', which transforms"), message);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "'domainRules':[{'name':'short','kind':'CONDITION','mode':'WRITE','type':'CEL'}]",
        "'domainRules':[{'name':'mask','kind':'TRANSFORM','mode':'READ','type':'CEL_FIELD'}]",
        "'domainRules':[{'name':'pii','type':'ENCRYPT','disabled':true}]",
        "'enableAt':'NONE','domainRules':[{'name':'pii','type':'ENCRYPT'}]",
        "'migrationRules':[{'name':'rename','kind':'TRANSFORM','mode':'UPDOWN','type':'JSONATA'}]"
      })
  void encodesWithRulesThatChangeNothingOnWrite(String rules) throws IOException {
    Bytes id = registerWithRules(rules);
    byte[] expected = framed(1, new byte[] {2, 'a'});
    assertArrayEquals(expected, encode(LATEST, "a"));
    assertArrayEquals(expected, encode(selector("", 0, "", id), "a"));
  }

  @Test
  void onlyTheRulesOfTheSelectedVersionCount() throws IOException {
    Bytes original = registerWithRules("'domainRules':[{'name':'pii','type':'ENCRYPT'}]");
    fake.register("t-value", "AVRO", "\"string\"");
    Bytes stored = Bytes.of(framed(1, new byte[] {2, 'a'}));

    var edit = registry.encoder().encode(VALUE, LATEST, List.of("b"), List.of(stored)).join();

    var done = (Encoded) assertInstanceOf(Result.Done.class, edit).value();
    assertArrayEquals(framed(2, new byte[] {2, 'b'}), done.results().getFirst());
    assertEquals(Optional.empty(), done.warning());
    assertEquals(BrokerError.NOT_POSSIBLE, refusal(selector("", 0, "", original), "b").error());
  }

  /** Returns the schema's id, as a record begins with it. */
  private Bytes registerWithRules(String rules) throws IOException {
    int id = fake.register("t-value", "AVRO", "\"string\"");
    fake.setRules("{" + rules.replace('\'', '"') + "}");
    return Bytes.of(framed(id));
  }

  /** Each line has an input, " => " and a part of its error. */
  private void assertErrors(String lines) {
    for (String line : lines.lines().toList()) {
      String[] sides = line.split(" => ", 2);
      Refusal refusal = refusal(LATEST, sides[0]);
      assertTrue(refusal.message().contains(sides[1]), line + "\n" + refusal.message());
      assertEquals(BrokerError.INVALID_REQUEST, refusal.error());
    }
  }

  private String decode(byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    try {
      Decoded decoded = registry.newDecoder(Caller.BROKER).decode("t-value", in, in);
      var json = assertInstanceOf(Decoded.Json.class, decoded, decoded::toString);
      return new String(json.json().toArray(), UTF_8);
    } catch (SchemaPendingException e) {
      return decode(record);
    }
  }

  /** The payload, after checking what precedes it. */
  private static byte[] after(String hexPrefix, byte[] record) {
    int length = hexPrefix.length() / 2;
    assertEquals(hexPrefix, HexFormat.of().formatHex(record, 0, length));
    return Arrays.copyOfRange(record, length, record.length);
  }

  private static Object readAvro(Schema schema, GenericData model, byte[] record)
      throws IOException {
    var in = DecoderFactory.get().binaryDecoder(after("0000000001", record), null);
    Object datum = new GenericDatumReader<>(schema, schema, model).read(null, in);
    assertTrue(in.isEnd());
    return datum;
  }

  @Test
  void avroReadsLogicalTypesAndDefaults() throws IOException {
    fake.register("t-value", "AVRO", ORDER);
    var model = new GenericData();
    model.addLogicalTypeConversion(new Conversions.DecimalConversion());
    model.addLogicalTypeConversion(new Conversions.UUIDConversion());
    model.addLogicalTypeConversion(new TimeConversions.DateConversion());
    model.addLogicalTypeConversion(new TimeConversions.TimestampMillisConversion());
    UUID ref = new UUID(1, 2);
    String json =
        """
        {"id": 9223372036854775807, "note": {"string": "Müller 😀"}, "day": "2026-02-28", "ref": "%s",
         "at": "2026-01-01T01:00:00.123+01:00", "items": [{"price": -123456789012345678901.2}]}
        """
            .formatted(ref);

    var order =
        (GenericRecord) readAvro(new Schema.Parser().parse(ORDER), model, encode(LATEST, json));

    assertEquals(Long.MAX_VALUE, order.get("id"));
    assertEquals("Müller 😀", order.get("note").toString());
    assertEquals(1, order.get("count"));
    assertEquals(LocalDate.of(2026, 2, 28), order.get("day"));
    assertEquals(Instant.parse("2026-01-01T00:00:00.123Z"), order.get("at"));
    assertEquals(ref, order.get("ref"));
    assertEquals(ByteBuffer.wrap(new byte[] {-1}), order.get("blob"));
    var item = (GenericRecord) ((List<?>) order.get("items")).getFirst();
    assertEquals(new BigDecimal("-123456789012345678901.20"), item.get("price"));
  }

  @Test
  void avroErrorsNameTheField() {
    fake.register("t-value", "AVRO", ORDER);
    assertErrors(
        """
        {} => the value does not fit Avro shop.Order, id 1: field id: it is missing
        {"id":1,"nte":""} => field nte: shop.Order has no such field
        {"id":"1"} => field id: expected a whole number of up to 64 bits, found "1"
        {"id":1.5} => field id: expected a whole number
        {"id":9223372036854775808} => field id: expected a whole number
        {"id":1,"count":2147483648} => field count: expected a whole number of up to 32 bits
        {"id":1,"note":5} => field note: expected a string, found 5
        {"id":1,"state":"SENT"} => field state: expected one of NEW, PAID
        {"id":1,"day":"2026-02-30"} => field day: expected a date such as "1970-01-02"
        {"id":1,"at":"2026-01-01T00:00:00.0001Z"} => field at: expected a timestamp-millis
        {"id":1,"ref":"1-2-3-4-5"} => field ref: expected a UUID
        {"id":1,"blob":"?"} => field blob: expected bytes in base64
        {"id":1,"items":[{"price":1},{"price":0.001}]} => field items[1].price: expected a number with up to 28 digits before the point and 2 after it
        {"id":1,"items":[{"price":1e999999999}]} => field items[0].price
        {"id":1,"id":2} => Duplicate field 'id'
        {"id":1,"note":"\\ud800"} => not valid Unicode
        {"id":1} {"id":2} => more than one JSON value
        {"id":1 => not valid JSON at line 1, column 8
        """);
    assertTrue(refusal(LATEST, "[" + "0,".repeat(40_000) + "0]").message().contains("too many"));
    assertTrue(refusal(LATEST, "[".repeat(5_000)).message().contains("depth"));
  }

  @Test
  void decodedAvroIsEncodedAsItWas() throws IOException {
    String text =
        """
        {"type":"record","name":"All","fields":[
          {"name":"numbers","type":["null","int","long","float","double","boolean"]},
          {"name":"wider","type":["double","long"]},
          {"name":"texts","type":[{"type":"enum","name":"E","symbols":["a","b"]},"bytes",
            {"type":"fixed","name":"F","size":3},"string"]},
          {"name":"event","type":["null",{"type":"map","values":"int"},
            {"type":"record","name":"Created","fields":[{"name":"id","type":"int"},{"name":"by","type":"string","default":""}]},
            {"type":"record","name":"Cancelled","fields":[{"name":"id","type":"int"}]},
            {"type":"record","name":"Moved","fields":[{"name":"to","type":["null","Created"]}]}]},
          {"name":"tags","type":["string",{"type":"map","values":{"type":"array","items":"float"}}]},
          {"name":"time","type":[{"type":"long","logicalType":"timestamp-nanos"},"string"]},
          {"name":"times","type":{"type":"array","items":{"type":"record","name":"T","fields":[
            {"name":"a","type":{"type":"int","logicalType":"time-millis"}},
            {"name":"b","type":{"type":"long","logicalType":"time-micros"}},
            {"name":"c","type":{"type":"long","logicalType":"timestamp-millis"}},
            {"name":"d","type":{"type":"long","logicalType":"local-timestamp-micros"}},
            {"name":"e","type":{"type":"int","logicalType":"date"}},
            {"name":"f","type":{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}}]}}}]}
        """;
    fake.register("t-value", "AVRO", text);
    Schema schema = new Schema.Parser().parse(text);
    var originals = new ArrayList<byte[]>();
    for (Object datum : new RandomData(schema, 200, 11)) {
      var out = new ByteArrayOutputStream();
      new GenericDatumWriter<>(schema)
          .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
      originals.add(framed(1, out.toByteArray()));
    }
    List<String> shown = originals.stream().map(this::decode).toList();

    List<byte[]> encoded = encode(VALUE, LATEST, shown);

    for (int i = 0; i < originals.size(); i++) {
      assertArrayEquals(originals.get(i), encoded.get(i), shown.get(i));
    }
    String all = String.join("\n", shown);
    for (String form :
        List.of("\"event\":{\"Cancelled\":{\"id\"", "\"event\":{\"id\"", "\"event\":{\"to\"")) {
      assertTrue(all.contains(form), form);
    }
  }

  @Test
  void unusualAvroValuesSurvive() {
    fake.register(
        "t-value",
        "AVRO",
        """
        {"type":"array","items":["null","int","long","double","string",{"type":"map","values":"string"},
          {"type":"bytes","logicalType":"decimal","precision":9,"scale":8}]}
        """);
    String json =
        "[null,5,{\"long\":5},-0.0,1.0E-300,\"NaN\",{\"string\":\"NaN\"},{\"string\":\"x\"},{},{\"bytes\":1E-8}]";
    assertEquals(json, decode(encode(LATEST, json)));

    fake.register("t-value", "AVRO", "\"string\"");
    assertArrayEquals(encode(LATEST, "\"ada\""), encode(LATEST, "ada"));
    fake.register("t-value", "AVRO", "\"bytes\"");
    assertArrayEquals(framed(3, new byte[] {1, 2}), encode(LATEST, "\"AQI=\""));
  }

  /** Registers a file of the admin API and its imports. */
  private void registerProto(String subject, String file) throws IOException {
    String source = Files.readString(Path.of("proto", file));
    String[] imports =
        Pattern.compile("import \"(minikafka/.*)\";")
            .matcher(source)
            .results()
            .map(match -> match.group(1))
            .toArray(String[]::new);
    for (String name : imports) {
      registerProto(name, name);
    }
    fake.register(subject, "PROTOBUF", source, imports);
  }

  private void assertProtocReads(Message expected) throws IOException {
    var type = expected.getDescriptorForType();
    registerProto("t-value", type.getFile().getName());
    byte[] record =
        encode(selector("", 0, type.getName(), Bytes.EMPTY), JsonFormat.printer().print(expected));

    byte[] indexes =
        type.getIndex() == 0 ? new byte[1] : new byte[] {2, (byte) (2 * type.getIndex())};
    int id = ByteBuffer.wrap(record).getInt(1);
    byte[] payload = after(HexFormat.of().formatHex(framed(id, indexes)), record);
    assertEquals(expected, expected.getParserForType().parseFrom(payload));
    assertArrayEquals(record, encode(selector("", 0, "", Bytes.of(record)), decode(record)));
  }

  @Test
  void generatedProtobufClassesReadMapsOneofsAndImports() throws IOException {
    assertProtocReads(
        TopicServiceUpdateConfigRequest.newBuilder().putSet("a", "<é>").addReset("b").build());
    var search =
        RecordServiceSearchRequest.newBuilder()
            .setFromOffset(0)
            .setMaxRecords(Long.MAX_VALUE)
            .setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST)
            .setFromTime(Timestamps.fromNanos(1))
            .setKey(Match.newBuilder().setData(ByteString.fromHex("00ff")))
            .setValue(Match.newBuilder().setText(""));
    search.addRangesBuilder().setPartition(-1);
    assertProtocReads(search.build());
  }

  @Test
  void protobufErrorsNameTheField() {
    fake.register(
        "t-value",
        "PROTOBUF",
        """
        syntax = "proto2";
        package shop;
        import "google/protobuf/timestamp.proto";
        message Order {
          map<string, Item> by_name = 1;
          message Item { required int32 count = 1; repeated int32 sizes = 2 [packed = true]; }
          repeated Item items = 2;
          optional google.protobuf.Timestamp at = 3 [json_name = "when"];
          enum State { NEW = 1; }
          optional State state = 4 [default = NEW];
        }
        """);
    assertErrors(
        """
        {"nte":1} => the value does not fit Protobuf shop.Order, id 1: field nte: shop.Order has no such field
        {"items":[{"count":1},{"count":"x"}]} => field items[1].count: Not an int32
        {"items":[{}]} => field items[0]: Message missing required fields: count
        {"items":{}} => field items: expected an array
        {"byName":{"a":{"count":1,"sizes":[1,1.5]}}} => field byName.a.sizes[1]
        {"when":"today"} => field when: expected a time such as
        {"state":"OLD"} => field state: Invalid enum value
        5 => expected an object
        """);
    var item = selector("", 0, "shop.Order.Item", Bytes.EMPTY);
    assertEquals(
        0,
        after(
                "0000000001" + "040000" + "0801" + "12020304",
                encode(item, "{\"count\":1,\"sizes\":[3,4]}"))
            .length);
    assertTrue(
        refusal(selector("", 0, "Odrer", Bytes.EMPTY), "{}")
            .message()
            .contains("[shop.Order, shop.Order.Item]"));
  }

  @Test
  void numbersThatWouldTakeMinutesAreRefused() {
    fake.register(
        "t-value",
        "PROTOBUF",
        """
        syntax = "proto3";
        import "google/protobuf/any.proto";
        import "google/protobuf/timestamp.proto";
        import "google/protobuf/wrappers.proto";
        message M {
          uint64 id = 1; string hash = 2; map<fixed32, M> by_id = 3; google.protobuf.UInt64Value boxed = 4;
          google.protobuf.Any any = 5; google.protobuf.Timestamp at = 6;
        }
        """);
    assertErrors(
        """
        {"id":"4e73920"} => field id: the number has more than 1300 digits
        {"id":"4e73920815"} => field id: the number has more
        {"id":4e73920815} => field id: the number has more
        {"id":["4e-73920815"]} => field id[0]: the number has more
        {"id":"%s"} => field id: the number has more
        {"byId":{"4e73920815":{}}} => the number has more
        {"by_id":{"1":{"boxed":"4e73920815"}}} => field by_id.1.boxed: the number has more
        {"any":{"@type":"a/M","id":"4e73920815"}} => field any.id: the number has more
        {"any":{"@type":["a/M"],"id":"4e73920815"}} => field any: expected a type
        {"any":{"@type":"a/google.protobuf.UInt64Value","value":"4e73920815"}} => the number has more
        {"at":"2026-02-30T00:00:00Z"} => field at: expected a time
        """
            .formatted("7".repeat(200_000)));
    assertTrue(decode(encode(LATEST, "{\"hash\":\"4e73920815\",\"id\":\"4e2\"}")).contains("400"));

    fake.register("t-value", "JSON", "{\"items\":{\"multipleOf\":0.01}}");
    assertErrors("[4e73920815] => field [0]: the number has more");
  }

  @Test
  void onlyThePayloadOfAnUnknownAnyStaysBytes() {
    fake.register(
        "t-value",
        "PROTOBUF",
        """
        syntax = "proto3";
        import "google/protobuf/any.proto";
        message M { int32 id = 1; repeated google.protobuf.Any all = 2; map<string, google.protobuf.Any> by = 3; }
        """);
    byte[] record = HexFormat.of().parseHex("000000000100" + "0807" + "12090a03612f5812020801");
    String unknown = "{\"@type\":\"a/X\",\"@bytes\":\"CAE=\"}";
    String json = "{\"id\":7,\"all\":[%s],\"by\":{}}".formatted(unknown);
    String nested =
        "{\"id\":1,\"all\":[{},{\"@type\":\"a/M\",\"id\":2,\"all\":[%s],\"by\":{\"k\":%s}}],\"by\":{}}"
            .formatted(unknown, unknown.replace("CAE=", ""));

    assertEquals(json, decode(record));
    assertArrayEquals(record, encode(LATEST, json));
    assertEquals(nested, decode(encode(LATEST, nested)));
    assertErrors("{\"all\":[" + unknown + "],\"id\":\"x\"} => field id");
  }

  @Test
  void jsonSchemaValidatesWithItsReferences() throws IOException {
    String item =
        "{\"properties\":{\"sku\":{\"pattern\":\"^(?=A)(A+)+\\\\1-\"}},\"required\":[\"sku\"]}";
    String order =
        """
        {"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"https://shop.invalid/order.json",
         "type":"object","additionalProperties":false,
         "properties":{"total":{"type":"number","minimum":0},"items":{"items":{"$ref":"parts/item.json"}}}}
        """;
    fake.register("parts/item.json", "JSON", item);
    fake.register("t-value", "JSON", order, "parts/item.json");

    byte[] record =
        encode(LATEST, "{ \"total\": 12345678901234567890.10, \"items\": [{\"sku\": \"AA-é\"}] }");

    byte[] payload = after("0000000002", record);
    assertEquals(
        "{\"total\":12345678901234567890.10,\"items\":[{\"sku\":\"AA-é\"}]}",
        new String(payload, UTF_8));
    var validator =
        com.networknt.schema.SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_2020_12,
                builder -> builder.schemas(Map.of("https://shop.invalid/parts/item.json", item)))
            .getSchema(order);
    assertEquals(List.of(), validator.validate(new ObjectMapper().readTree(payload)));
    assertErrors(
        """
        {"total":-1} => the value does not fit JSON Schema, id 2: field total: must have a minimum value of 0
        {"totl":1} => 'totl'
        {"items":[{"sku":"AA-"},{}]} => field items[1]: required property 'sku' not found
        {"items":[{"sku":"B"}]} => field items[0].sku: does not match
        {"items":[{"sku":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"}]} => takes too long
        """);
  }

  @Test
  void exponentialValidationEnds() throws IOException {
    String twice =
        "{\"type\":\"array\",\"%s\":[{\"items\":{\"$ref\":\"#\"}},{\"items\":{\"$ref\":\"#\"}}]}";
    fake.register("t-value", "JSON", twice.formatted("anyOf"));
    assertErrors("[".repeat(60) + 1 + "]".repeat(60) + " => more than 10000 errors");

    var nanos = new AtomicLong();
    var writer =
        new JsonSchemaWriter(
            List.of(new SchemaText("", twice.formatted("allOf"))),
            new Deadline(() -> nanos.addAndGet(1_000_000)));
    String valid = "[".repeat(60) + "]".repeat(60);
    var json = JsonInput.parse(valid, 100);
    var failure =
        assertThrows(
            IllegalStateException.class, () -> writer.write(valid, json, new JsonOutput(1_000)));
    assertEquals("it takes more than 3 s to encode", failure.getMessage());
  }

  @Test
  void jsonSchemaNeverFetchesAReference() throws IOException {
    try (var other = new FakeRegistry()) {
      for (String keyword : List.of("$ref", "$schema")) {
        fake.register("t-value", "JSON", "{\"%s\":\"%ssubjects\"}".formatted(keyword, other.url()));
        String message = refusal(LATEST, "{}").message();
        assertTrue(message.contains(other.url()), message);
      }
      assertEquals(List.of(), other.requests);
    }
    fake.register("item.json", "JSON", "{\"type\":\"string\"}");
    fake.register("t-value", "JSON", "{\"items\":{\"$ref\":\"item.json\"}}", "item.json");
    assertErrors("[1] => field [0]: integer found, string expected");
  }

  @Test
  void theSchemaIsSelectedByVersionSubjectOrHeader() {
    fake.register("other", "AVRO", "\"boolean\"");
    fake.register(":.crm:t-value", "AVRO", "\"int\"");
    fake.register(":.crm:t-value", "AVRO", "\"string\"");

    assertArrayEquals(framed(2, new byte[] {2, 'a'}), encode(LATEST, "\"a\""));
    assertArrayEquals(framed(1, new byte[] {2}), encode(selector("", 1, "", Bytes.EMPTY), "1"));
    assertArrayEquals(
        framed(1, new byte[] {1}), encode(selector("other", 0, "", Bytes.EMPTY), "true"));
    assertArrayEquals(
        framed(1, new byte[] {4}), encode(selector("", 0, "", Bytes.of(framed(1))), "2"));
    var inHeader = new Target("t", Role.VALUE, List.of(Header.of("__value_schema_id", framed(1))));
    assertArrayEquals(new byte[] {6}, encode(inHeader, LATEST, List.of("3")).getFirst());
    assertEquals(2, encode(inHeader, LATEST, List.of("1", "2", "true", "4")).size());

    assertEquals(
        BrokerError.UNKNOWN_SCHEMA, refusal(selector("", 3, "", Bytes.EMPTY), "1").error());
    assertEquals(
        BrokerError.INVALID_REQUEST, refusal(selector("", 0, "A", Bytes.EMPTY), "1").error());
    fake.authorization = "Basic other";
    assertEquals(BrokerError.REGISTRY_UNAVAILABLE, refusal(LATEST, "1").error());
  }
}
