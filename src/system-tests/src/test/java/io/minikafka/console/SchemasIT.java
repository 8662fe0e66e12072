package io.minikafka.console;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Schemas and resending, in the console and on the command line. */
@Timeout(240)
@Slow
class SchemasIT {
  private static final String USER =
      "{\"type\":\"record\",\"name\":\"User\",\"fields\":[{\"name\":\"%s\",\"type\":\"string\"}%s]}";
  private static final String AGE = ",{\"name\":\"age\",\"type\":\"int\",\"default\":0}";

  @TempDir static Path dir;
  private static FakeRegistry registry;
  private static BrokerProcess broker;
  private static Visitor visitor;
  private static KafkaProducer<byte[], byte[]> producer;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    registry = new FakeRegistry();
    registry.register("places-value", "AVRO", USER.formatted("city", ""));
    broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-Xmx64m -XX:TieredStopAtLevel=1"),
            dir.resolve("data"),
            "-Dminikafka.schema-registry.url=" + registry.url());
    visitor = new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort());
    producer = new KafkaProducer<>(client(), new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static Map<String, Object> client() {
    return Map.of("bootstrap.servers", "127.0.0.1:" + broker.port());
  }

  private static Browser browser() throws IOException {
    browser = browser != null ? browser : new Browser(dir, broker.httpPort());
    return browser;
  }

  @AfterAll
  static void stop() {
    producer.close();
    visitor.close();
    broker.close();
    registry.close();
    if (browser != null) {
      browser.close();
    }
  }

  @AfterEach
  void nothingFailed() throws IOException {
    registry.product = FakeRegistry.Product.CONFLUENT;
    if (browser != null) {
      browser.assertNoErrors();
    }
    assertFalse(broker.output().contains("ERROR"), broker.output());
  }

  /** Returns the address of its records. */
  private static String create(String topic, String settings) {
    visitor.change("/ui/topics/~create", "name", topic, "partitions", "1", "settings", settings);
    return "/ui/topics/" + topic + "/records";
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  private static List<ConsumerRecord<byte[], byte[]>> read(String topic) {
    var partitions = List.of(new TopicPartition(topic, 0));
    try (var consumer =
        new KafkaConsumer<>(client(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long end = consumer.endOffsets(partitions).get(partitions.getFirst());
      List<ConsumerRecord<byte[], byte[]>> all = new ArrayList<>();
      while (all.size() < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(all::add);
      }
      return all;
    }
  }

  private static void assertContains(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> part + " in " + text);
    }
  }

  @Test
  void aRecordOfAContextIsDownloadedWithItsOwnSchema() throws Exception {
    String page = create("people", "");
    int id = registry.register(":.hr:people-value", "AVRO", USER.formatted("email", ""));
    producer.send(new ProducerRecord<>("people", framed(id, new byte[] {2, 'x'}))).get();

    assertContains(run(0, "", "search", "people"), "{\"email\":\"x\"}");
    assertContains(visitor.get(page + "/download").body(), "\"decodedValue\":{\"email\":\"x\"}}");
  }

  @Test
  void protobufWithAMapAndAReferenceIsDecodedOnKarapace() throws Exception {
    create("carts", "");
    registry.product = FakeRegistry.Product.KARAPACE;
    registry.register("item.proto", "PROTOBUF", "syntax = 'proto3'; message Item { int32 n = 1; }");
    int id =
        registry.register(
            "carts-value",
            "PROTOBUF",
            "syntax = 'proto3'; import 'item.proto'; message Cart { map<string, Item> items = 1; }",
            "item.proto");
    byte[] cart = HexFormat.of().parseHex("00" + "0a07" + "0a0161" + "12020807");
    producer.send(new ProducerRecord<>("carts", framed(id, cart))).get();

    assertContains(run(0, "", "search", "carts"), "{\"items\":{\"a\":{\"n\":7}}}");
  }

  @Test
  void jsonIsProducedWithTheTopicsSchema() throws Exception {
    String page = create("accounts", "");
    int id = registry.register("accounts-value", "JSON", "{\"required\":[\"owner\"]}");
    int keyId = registry.register("accounts-key", "AVRO", "\"long\"");

    browser().open(page).press("Produce").sees("JSON Schema, latest (version 1)");
    browser.fill("key", "7").fill("value", "{\"ownr\": 1}").press("Produce");
    browser.sees("required property 'owner' not found").fill("value", "{\"owner\": 1}");
    browser
        .choose("value-as", "")
        .press("Produce")
        .sees("The value is not encoded", "accounts-value");
    browser.press("Back").sees("Value format").choose("value-as", "schema").press("Produce");
    browser.sees("at offset 0");

    var stored = read("accounts").getFirst();
    assertArrayEquals(framed(keyId, new byte[] {14}), stored.key());
    assertArrayEquals(framed(id, utf8("{\"owner\":1}")), stored.value());
  }

  @Test
  void aDeadLetterIsCorrectedAndKeepsItsSchemaKeyAndHeaders() throws Exception {
    create("users", "");
    String page = create("users-dlt", "");
    int id = registry.register(":.crm:users-value", "AVRO", USER.formatted("email", ""));
    registry.register(":.crm:users-value", "AVRO", USER.formatted("email", AGE));
    byte[] key = framed(registry.register(":.crm:users-key", "JSON", "{}"), utf8("{ \"id\": 1 }"));
    var letter = new ProducerRecord<>("users-dlt", key, framed(id, new byte[] {2, 'x'}));
    letter
        .headers()
        .add("kafka_dlt-original-topic", utf8("users"))
        .add("kafka_dlt-original-offset", new byte[] {0, 0, 0, 0, 0, 0, 0, -1})
        .add("kafka_dlt-exception-stacktrace", utf8("Failed: <img src=x>\r\n\tat A.b(A.java:1)\n"))
        .add("{a=b}", null)
        .add("", new byte[0]);
    producer.send(letter).get();

    browser().open(page + "/detail?partition=0&offset=0").press("Edit and send");
    browser.sees("Avro User, id 1").fill("value", "{\"email\": 5}").press("Produce");
    browser.sees("field email: expected a string").fill("value", "{\"email\": \"y\"}");
    browser.press("Produce").sees("Appended to users, partition 0, at offset 0");

    var corrected = read("users").getFirst();
    assertArrayEquals(framed(id, new byte[] {2, 'y'}), corrected.value());
    assertArrayEquals(key, corrected.key());
    assertArrayEquals(letter.headers().toArray(), corrected.headers().toArray());
  }

  @Test
  void anEditKeepsAFieldThatTheSchemaLacks() throws Exception {
    String page = create("parts", "");
    String schema = "syntax = 'proto3'; message Part { int32 n = 1; oneof kind { int32 x = 3; } }";
    int id = registry.register("parts-value", "PROTOBUF", schema);
    registry.register("parts-value", "PROTOBUF", schema + " message Other {}");
    producer.send(new ProducerRecord<>("parts", framed(id, new byte[] {0, 8, 1, 16, 7}))).get();
    var inHeader = new ProducerRecord<byte[], byte[]>("parts", new byte[] {8, 1, 16, 7});
    inHeader.headers().add("__value_schema_id", framed(id, new byte[1]));
    producer.send(inHeader).get();
    producer.send(new ProducerRecord<>("parts", framed(id + 1, new byte[] {0, 8, 1}))).get();
    String found = run(0, "", "search", "parts", "--output=json");

    String edit = page + "/produce?partition=0&offset=0";
    visitor.change(edit, "value", "{\"n\":2}", "value-as", "same");
    assertArrayEquals(framed(id, new byte[] {0, 8, 2, 16, 7}), read("parts").getLast().value());
    assertContains(
        visitor.post(edit, "value", "{\"n\":2}", "value-as", "schema").body(),
        "its JSON does not show",
        "Produce anyway");

    String tombstone = "{\"value\":null}\n";
    run(0, found + found + tombstone, "produce", "parts", "--input=json", "--set=n=3");
    var stored = read("parts");
    for (int first : List.of(4, 7)) {
      assertArrayEquals(framed(id, new byte[] {0, 8, 3, 16, 7}), stored.get(first).value());
      assertArrayEquals(new byte[] {8, 3, 16, 7}, stored.get(first + 1).value());
      assertArrayEquals(framed(id + 1, new byte[] {0, 8, 3}), stored.get(first + 2).value());
    }
    assertArrayEquals(null, stored.get(10).value());

    List<String> lines = found.lines().toList();
    String lossAfterMany = lines.getLast().repeat(450) + lines.getFirst() + lines.getLast();
    assertContains(
        run(1, lossAfterMany, "produce", "parts", "--input=json", "--set=x=1"),
        "produced 450 records",
        "record 451: this edit may lose");
  }

  @Test
  void theResultsOfASearchAreResent() throws Exception {
    String page = create("jobs-dlq", "");
    create("jobs", "");
    create("keyed", "cleanup.policy=compact");
    for (int i = 0; i < 9; i++) {
      byte[] value = utf8(i % 3 == 0 ? "invalid" : "timeout");
      producer.send(new ProducerRecord<>("jobs-dlq", i == 4 ? null : utf8("k" + i), value)).get();
    }

    browser()
        .open(page + "?q=timeout")
        .press("Resend matches")
        .fill("to-topic", "keyed")
        .press("Review");
    browser.sees("annot resend offset 4").fill("to-topic", "jobs").press("Review");
    browser.sees("Resend 6 records to jobs?").press("Resend").sees("Resent 6 records to jobs.");
    assertEquals(6, read("jobs").size());

    assertContains(
        run(1, "", "search", "jobs-dlq", "timeout", "--resend-to=keyed"),
        "resent 2 records to keyed\n",
        "--resume 0:4-9",
        "cannot resend offset 4 of partition 0");
    assertContains(
        run(0, "", "search", "jobs-dlq", "timeout", "--resend-to=keyed", "--resume=0:5-9"),
        "resent 3 records to keyed\n");
    assertEquals(5, read("keyed").size());
  }

  @Test
  void subjectsVersionsAndTheirDifferencesAreShown() throws Exception {
    registry.register("<img src=x>/a b", "PROTOBUF", "syntax = \"proto3\";\nmessage A {}");
    registry.register("members-value", "AVRO", USER.formatted("name", ""));
    registry.register("members-value", "AVRO", USER.formatted("name", AGE));
    registry.register("members-value", "AVRO", USER.formatted("nick", AGE), "<img src=x>/a b");

    browser().open("/ui/").press("Schemas").press("members-value");
    browser.sees("Changes from version 2", "BACKWARD").seesIn(".removed", "- \"name\": \"name\",");
    browser.seesIn(".removed + .added", "nick");
    browser.choose("version", "2").press("Show").sees("Changes from version 1");
    browser.seesIn(".added", "+ \"name\": \"age\",");
    browser.choose("against", "3").press("Show").sees("Changes from version 3");
    browser.open("/ui/schemas/subject?subject=members-value").press("<img src=x>/a b");
    browser.sees("Protobuf", "message A {}");
    assertEquals(0, browser.count("main img"));
    assertEquals(404, visitor.get("/ui/schemas/subject?subject=none").statusCode());
  }

  @Test
  void theCommandLineEncodesUpToARecordThatDoesNotFit() throws Exception {
    create("guests", "");
    int id = registry.register("guests-value", "AVRO", USER.formatted("name", ""));
    String input =
        "{\"key\":\"a\",\"value\":{\"name\":\"x\"}}\n".repeat(6_000)
            + """
            {"key":"a","value":null}
            {"value":{"name":5}}
            {"value":{"name":"never"}}
            """;

    assertContains(
        run(1, input, "produce", "guests", "--input=json", "--value-schema=latest"),
        "record 6002: the value does not fit Avro User, id "
            + id
            + ": field name: expected a string");
    assertContains(
        run(0, "{\"value\":{\"name\": 1.10}}", "produce", "guests", "--input=json"),
        "warning: the value is not encoded with a schema");

    var stored = read("guests");
    assertEquals(6_002, stored.size());
    assertArrayEquals(framed(id, new byte[] {2, 'x'}), stored.get(5_999).value());
    assertArrayEquals(null, stored.get(6_000).value());
    assertArrayEquals(utf8("{\"name\":1.10}"), stored.getLast().value());
  }

  /** Returns what the command printed. */
  private static String run(int exitCode, String input, String... arguments) throws Exception {
    var builder = new ProcessBuilder(System.getProperty("it.launcher"));
    builder.command().addAll(List.of(arguments));
    builder.environment().put("MINIKAFKA_BROKER", "127.0.0.1:" + broker.port());
    builder.environment().put("MINIKAFKA_ADMIN", "127.0.0.1:" + broker.httpPort());
    Path output = dir.resolve("command.out");
    builder.redirectInput(Files.writeString(dir.resolve("command.in"), input).toFile());
    int code = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start().waitFor();
    String printed = new String(Files.readAllBytes(output), UTF_8);
    assertEquals(exitCode, code, printed);
    return printed;
  }
}
