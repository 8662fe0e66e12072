package io.minikafka.console;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
import org.openqa.selenium.Keys;

/** The records view, in a browser, on a broker with the heap of a 256 MiB container. */
@Timeout(180)
@Slow
class RecordsIT {
  private static final String HTML = "<img src=x> \"a\" &amp; {c}";
  private static final String ROWS = "#record-rows .record";

  @TempDir static Path dir;
  private static FakeRegistry registry;
  private static BrokerProcess broker;
  private static Visitor visitor;
  private static KafkaProducer<byte[], byte[]> producer;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    registry = new FakeRegistry();
    broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-Xmx64m -XX:TieredStopAtLevel=1"),
            dir.resolve("data"),
            "-Dminikafka.schema-registry.url=" + registry.url());
    visitor = new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort());
    producer = producer("client.id", "records");
    browser = new Browser(dir, broker.httpPort());
  }

  private static KafkaProducer<byte[], byte[]> producer(String setting, String value) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + broker.port(),
            "compression.type",
            "gzip",
            "max.request.size",
            20_000_000,
            setting,
            value),
        new ByteArraySerializer(),
        new ByteArraySerializer());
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
  void noScriptFailedAndNoRecordBecameHtml() {
    browser.assertNoErrors();
    assertEquals(0, browser.count("main img"));
  }

  /** Returns the address of its records. */
  private static String create(String topic, int partitions) {
    visitor.change(
        "/ui/topics/~create",
        "name",
        topic,
        "partitions",
        "" + partitions,
        "settings",
        "max.message.bytes=" + (topic.equals("large") ? 11_000_000 : 1_000_000));
    return "/ui/topics/" + topic + "/records";
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  private static void send(String topic, int partitions, int from, int to) {
    for (int i = from; i < to; i++) {
      var _ =
          producer.send(
              new ProducerRecord<>(topic, i % partitions, 1_000L * i, null, utf8("<" + i + ">")));
    }
    producer.flush();
  }

  private static void awaitRows(int count) {
    browser.await(count + " rows", () -> browser.count(ROWS) == count);
  }

  @Test
  void recordsAreBrowsedPagedAndSearched() {
    String page = create("numbers", 3);
    browser.open(page).sees("No records");
    send("numbers", 3, 0, 120);

    browser.press("Refresh").seesIn(ROWS, "<119>").press("Load more");
    awaitRows(100);
    browser.seesIn(ROWS + ":last-child", "<20>");
    browser.fill("q", "7>").choose("start", "time").fill("time", "1970-01-01T00:01:40Z");
    browser.press("Search").sees("2 matches in 20 records").seesIn(ROWS, "<107>");
    assertEquals("7>", browser.text("mark"));
    browser.open(browser.location()).sees("2 matches");
    browser.open(page + "?start=offset&offset=39&partition=1").seesIn(ROWS, "<118>");
    browser.open(page + "?q=zebra").sees("No matching records");
    browser.open(page + "?q=(&match=regex").sees("not a valid RE2");
  }

  @Test
  void aRecordWithHtmlIsProducedShownEditedAndResent() {
    String value = "{\"id\":12345678901234567890.10,\"<b>\":\"<img src=x>\"}";
    browser.open(create("html", 1)).press("Produce").fill("key", HTML).fill("value", value);
    browser.fill("headers", "<img>=" + HTML).press("Produce");
    browser.sees("partition 0, at offset 0").seesIn(ROWS, HTML, value);
    assertEquals(0, browser.count("main img"));

    String detail = "/ui/topics/html/records/detail?partition=0&offset=";
    browser.pressAt(ROWS + " a");
    browser.sees("{ \"id\": 12345678901234567890.10, \"<b>\": \"<img src=x>\" }", "<img> " + HTML);
    assertEquals(detail + 0, browser.location());
    assertEquals(0, browser.count("main img"));
    browser.press("Resend").sees("exact copy").press("Resend").sees("at offset 1");

    browser.open(detail + 1).press("Edit and send").sees("Value format").choose("value-as", "hex");
    browser.press("Produce").sees("pairs of hexadecimal digits").fill("value", "ff41");
    browser.press("Produce").sees("at offset 2");
    browser.open(detail + 2).sees("0000 ff 41 .A", "<img> " + HTML);
    browser.open(detail + 3).sees("has no record at offset 3");
  }

  @Test
  void aLiveTailKeepsTheNewestRowsUntilItIsStopped() {
    String page = create("live", 1);
    send("live", 1, 0, 1);
    browser.open(page).press("Live tail").sees("Live: 0 new records");
    send("live", 1, 1, 61);
    awaitRows(60);
    send("live", 1, 61, 141);
    browser.sees("140 new records").seesIn(ROWS, "<140>").seesIn(ROWS + ":last-child", "<41>");
    assertEquals(100, browser.count(ROWS));
    browser.press("Stop").sees("Stopped: 140 new records");

    send("live", 1, 141, 143);
    visitor.change("/ui/topics/live/add-partitions", "partitions", "2", "step", "confirm");
    visitor.change(page + "/produce", "value", "added", "to-partition", "1");
    browser.press("Resume").sees("Live: 143 new records", "<141>", "<142>", "added");
  }

  @Test
  void aLiveTailWaitsForTheOutcomeOfATransaction() throws Exception {
    String page = create("outcomes", 1);
    browser.open(page + "?live=on").sees("Live: 0 new records");
    try (var transactional = producer("transactional.id", "outcomes")) {
      transactional.initTransactions();
      transactional.beginTransaction();
      send("outcomes", 1, 0, 1);
      transactional.send(new ProducerRecord<>("outcomes", utf8("inside"))).get();
      send("outcomes", 1, 1, 2);
      browser.sees("Live: 1 new record");
      transactional.commitTransaction();
    }
    browser.sees("Live: 3 new records", "inside");
    assertEquals(3, browser.count(ROWS));

    visitor.change("/ui/topics/outcomes/delete");
    browser.sees("Stopped: 3 new records");
    create("outcomes", 1);
    browser.press("Resume").sees("deleted and created again");
  }

  /** A browser opens at most six HTTP/1.1 connections to a host. */
  @Test
  void sevenLiveTailsLeaveTheConsoleUsable() {
    String page = create("watched", 1);
    browser.open("/ui/topics");
    browser.script(
        "window.tails = Array.from({length: 7}, () => window.open(arguments[0]))",
        page + "?live=on");
    try {
      awaitInTails("Live: 0 new records");
      send("watched", 1, 0, 1);
      awaitInTails("<0>");
      browser.press("Create topic").seesIn("dialog", "Partitions");
    } finally {
      browser.script("tails.forEach(tail => tail.close())");
    }
  }

  private static void awaitInTails(String text) {
    String script =
        "return tails.every(tail => tail.document.body?.innerText.includes(arguments[0]))";
    browser.await(text + " in every tail", () -> (Boolean) browser.script(script, text));
  }

  /** Berlin's clocks show 02:30 twice on that day. */
  @Test
  void aCopiedTimeMeansTheSameInstant() {
    String page = create("times", 1);
    for (String time : List.of("00:30:21.250", "01:30:21.250", "01:30:21.750", "02:30:21.750")) {
      long ms = Instant.parse("2026-10-25T" + time + "Z").toEpochMilli();
      var _ = producer.send(new ProducerRecord<>("times", 0, ms, null, utf8("at " + time)));
    }
    producer.flush();
    browser.open(page + "/detail?partition=0&offset=2").sees("at 01:30:21.750");
    String copied = browser.text("time");

    for (String text : List.of(copied, copied + "Z", browser.text("#tiles .muted"))) {
      browser.open(page + "?start=time&time=1h").fill("time", text).press("Search");
      browser.sees("2 records, oldest first").seesIn(ROWS, "at 01:30:21.750");
    }
    browser.fill("time", "2026-10-25 03:00").press("Search").sees("1 record, oldest first");
    browser.fill("time", "2026-10-25 03:00Z").sees("Local time: 2026-10-25 04:00:00.000+01:00");
    browser.fill("time", "2026-02-30 03:00").press("Search").sees("is not a time");

    try (var consumer = consumer("timed")) {
      consumer.commitSync(Map.of(new TopicPartition("times", 0), new OffsetAndMetadata(4)));
    }
    browser.open("/ui/groups/lag?group=timed").press("Reset offsets").choose("to", "time");
    browser.fill("time", copied).press("Preview");
    browser.sees("times 0 4 2", "2026-10-25T02:30:21.750+01:00");
  }

  private static KafkaConsumer<byte[], byte[]> consumer(String group) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", "127.0.0.1:" + broker.port(), "group.id", group),
        new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
  }

  @Test
  void thePickerStartsAtTheTimeInItsFieldAndFillsIt() {
    browser
        .open(create("picked", 1))
        .fill("until", "2026-07-01T10:00:00Z")
        .pressAt("#field-until ~ button");
    String pick =
        """
        const picker = document.querySelector('#field-until + input');
        const initial = picker.value;
        picker.value = '2026-01-02T03:04:05';
        picker.dispatchEvent(new Event('input'));
        return initial + ', ' + document.querySelector('#field-until').value;
        """;
    assertEquals("2026-07-01T12:00, 2026-01-02 03:04:05+01:00", browser.script(pick));
  }

  @Test
  void escapedJsonIsShownAsLetters() throws Exception {
    String page = create("escaped", 1);
    String stored = "{\"name\": \"M\\u00fcller \\u5c71\\u7530\", \"quote\": \"\\u0022\"}";
    producer.send(new ProducerRecord<>("escaped", utf8(stored))).get();

    browser.open(page).seesIn(ROWS, "Müller 山田", "\\u0022");
    browser.fill("q", "müller").press("Search").sees("1 match").seesIn("mark", "Müller");
    browser.pressAt(ROWS + " a").seesIn("[aria-label=Value]", "JSON", "Müller 山田");
    browser.choose("value-format", "text").seesIn("[aria-label=Value]", "Text ·", stored);
  }

  @Test
  void aListSaysWhyRecordsAreNotDecoded() throws Exception {
    String page = create("undecoded", 1);
    producer.send(new ProducerRecord<>("undecoded", framed(99, new byte[] {2}))).get();
    registry.authorization = "another password";
    try {
      browser.open(page).seesIn(ROWS, "00 00 00 00 63 02");
      browser.seesIn("#records .alert", "could not be decoded", "registry");
    } finally {
      registry.authorization = null;
    }
  }

  @Test
  void formatsAreChosenAndFollowTheRecord() throws Exception {
    String page = create("formats", 1);
    byte[] key = HexFormat.of().parseHex("fffffffffffffeef");
    byte[] value = HexFormat.of().parseHex("0b6a0c1e7d2f4a5b8c9d0e1f2a3b4c5d");
    producer.send(new ProducerRecord<>("formats", key, value)).get();
    producer.send(new ProducerRecord<>("formats", new byte[] {0, 0, 1, 17}, utf8("abc"))).get();

    browser.open(page).press("Field filter, columns and formats");
    browser.choose("key-format", "int64").choose("value-format", "uuid").press("Search");
    browser.sees("-273 0b6a0c1e-7d2f-4a5b-8c9d-0e1f2a3b4c5d", "Some keys could not be decoded");
    browser.choose("key-format", "int32").choose("value-format", "hex").press("Search");
    browser.seesIn(ROWS, "273 61 62 63").pressAt(ROWS + " a").sees("32-bit integer · 4 B");
    browser.press("Previous").sees("offset 0", "Not decoded", "0000 0b 6a");
  }

  @Test
  void recordsAreFilteredByFieldAndShowFieldsAsColumns() {
    String page = create("orders", 1);
    for (int id = 270; id < 275; id++) {
      String value =
          "{\"customer\": {\"id\": %d, \"name\": \"<img>%<d\"}, \"tags\": [\"a,b\"]}".formatted(id);
      var _ = producer.send(new ProducerRecord<>("orders", utf8(value)));
    }
    var _ = producer.send(new ProducerRecord<>("orders", utf8("not JSON")));
    producer.flush();

    browser.open(page).press("Field filter, columns and formats");
    browser.fill("filter", "value.customer.id == 273");
    browser.fill("columns", "value.customer.name, value.tags.exists(t, t == 'a,b'), value.none");
    browser.press("Search").sees("1 match in 6 records").seesIn(ROWS, "<img>273 true –");
    browser.seesIn(".record.head", "value.customer.name").seesIn("#records .alert", "1 record");
    browser.open(browser.location()).fill("filter", "value.customer.id ==").press("Search");
    browser.seesIn("#problem", "ilter");
  }

  @Test
  void backKeepsTheLoadedPagesAndTheExpandedRow() {
    String page = create("pages", 1);
    send("pages", 1, 0, 120);
    browser.open(page).press("Load more");
    awaitRows(100);
    String last = ROWS + ":last-child";
    browser.pressAt(last + " .toggle").seesIn(last + " pre", "<20>").press("Open");
    browser.seesIn("h1", "offset 20");
    send("pages", 1, 120, 121);

    browser.back().seesIn(ROWS, "<119>").seesIn(last + " pre", "<20>");
    browser.await("the old position", () -> (Boolean) browser.script("return scrollY > 1000"));
    browser.press("Resend").seesIn("dialog", "Resend offset 20").press("Cancel").press("Load more");
    awaitRows(120);
    browser.open(page).seesIn(ROWS, "<120>");
  }

  @Test
  void nextAndPreviousPassOverOffsetsWithoutARecord() throws Exception {
    String page = create("steps", 1);
    try (var transactional = producer("transactional.id", "steps")) {
      transactional.initTransactions();
      for (String value : List.of("{\"n\":1}", "second")) {
        transactional.beginTransaction();
        var _ = transactional.send(new ProducerRecord<>("steps", utf8(value)));
        transactional.commitTransaction();
      }
    }

    browser.open(page + "/next?partition=0&from=1").sees("offset 2", "second");
    browser.press("Next").sees("This is the last record in partition 0.", "offset 2");
    browser.press("Previous").sees("offset 0").press("Previous").sees("This is the first record");
    browser.press("Copy").sees("Copied").press("Edit and send").fill("value", "");
    browser.keys(Keys.chord(Keys.CONTROL, "v"));
    assertEquals("{\n  \"n\": 1\n}", browser.script("return document.activeElement.value"));
    browser.press("Cancel").press("Next").sees("offset 2");
  }

  @Test
  void theHeadersOfADeadLetterAreReadable() throws Exception {
    String page = create("dead", 1);
    String trace = "java.lang.Error: <img>\n\tat shop.Billing.run(Billing.java:7)";
    var record = new ProducerRecord<byte[], byte[]>("dead", utf8("x"));
    record
        .headers()
        .add("kafka_dlt-original-partition", ByteBuffer.allocate(4).putInt(3).array())
        .add(
            "kafka_dlt-original-timestamp",
            ByteBuffer.allocate(8).putLong(1_782_900_000_000L).array())
        .add("kafka_dlt-exception-stacktrace", utf8(trace))
        .add("serialized", HexFormat.of().parseHex("aced0005" + "41".repeat(100)));
    producer.send(record).get();

    browser.open(page).pressAt(ROWS + " .toggle");
    browser.sees(
        "original-partition 3 00 00 00 03 as a 32-bit integer",
        "2026-07-01 12:00:00.000+02:00",
        "0060 41 41");
    assertEquals(
        trace,
        browser.script("return document.querySelectorAll('.record-headers pre')[2].innerText"));
  }

  @Test
  void aDownloadRestoresTheCommittedRecordsWithProduce() throws Exception {
    String page = create("mixed", 1);
    create("restored", 1);
    registry.put("schemas/ids/7", "AVRO", "{\"type\":\"map\",\"values\":\"int\"}");
    try (var transactional = producer("transactional.id", "mixed")) {
      transactional.initTransactions();
      byte[] avro = framed(7, new byte[] {2, 2, 'n', 84, 0});
      transactional.beginTransaction();
      var first = new ProducerRecord<>("mixed", 0, 5L, new byte[0], avro);
      first.headers().add("none", null).add("bytes", new byte[] {-1});
      var _ = transactional.send(first);
      var _ = transactional.send(new ProducerRecord<>("mixed", new byte[] {-2}, (byte[]) null));
      var _ = transactional.send(new ProducerRecord<>("mixed", utf8("é😀\r\n".repeat(50_000))));
      transactional.commitTransaction();
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>("mixed", utf8("undone"))).get();
      transactional.abortTransaction();
    }
    browser.await("the abort", () -> visitor.post(page).body().contains("aborted"));
    browser.open(page).sees("aborted undone", "{\"n\":42}").press("Download all");
    Path file = dir.resolve("downloads/mixed.jsonl");
    browser.await("the file", () -> Files.exists(file) && file.toFile().length() > 0);

    run("produce", "restored", "--input=json", "--file=" + file);
    assertEquals(3, Files.readAllLines(file).size());
    String decoded = ",\"decodedValue\":{\"n\":42}";
    assertTrue(Files.readString(file).contains(decoded));
    assertEquals(
        Files.readString(file).replace("\"mixed\"", "\"restored\"").replace(decoded, ""),
        run("consume", "restored", "--output=json"));
  }

  /** Returns the output of a command that must succeed. */
  private static String run(String... arguments) throws IOException, InterruptedException {
    var builder = new ProcessBuilder(System.getProperty("it.launcher"));
    builder.command().addAll(List.of(arguments));
    builder.environment().put("MINIKAFKA_BROKER", "127.0.0.1:" + broker.port());
    Path output = dir.resolve("command.out");
    int exitCode =
        builder.redirectErrorStream(true).redirectOutput(output.toFile()).start().waitFor();
    assertEquals(0, exitCode, Files.readString(output));
    return Files.readString(output);
  }

  @Test
  void aRecordOfTenMegabytesIsShownInPartAndDownloadedWhole() throws Exception {
    String page = create("large", 1);
    String value = "[" + "{\"n\":1234567},".repeat(720_000) + "\"needle\"]";
    producer.send(new ProducerRecord<>("large", utf8(value))).get();

    browser.open(page + "?q=needle").sees("1 match", "9.6 MiB");
    browser.open(page + "/detail?partition=0&offset=0").sees("first 64.0 KiB of 9.6 MiB");
    assertTrue(browser.count("main *") < 5_000);
    // Without its compression, it exceeds the largest request of this broker.
    browser
        .press("Resend")
        .sees("exact copy")
        .press("Resend")
        .seesIn("dialog", "max.message.bytes");
    assertEquals(value, visitor.get(page + "/bytes?partition=0&offset=0&part=value").body());
    assertFalse(broker.output().contains("ERROR"), broker.output());
  }

  @Test
  void aLongFilterGivesAResultOrAMessage() {
    String page = create("long-filter", 1);
    send("long-filter", 1, 0, 3);
    String fill = "document.querySelector('[name=filter]').value = arguments[0]";
    // Each of these characters takes three in the address.
    String filter = "offset == 1 && '' != '%s'";
    browser.open(page).script(fill, filter.formatted("&".repeat(4_070)));
    browser.press("Search").sees("1 match in 3 records");
    browser.script(fill, filter.formatted("&".repeat(6_000)));
    browser.press("Search").sees("The search is too long");
  }
}
