package io.minikafka.console;

import static io.minikafka.broker.schema.FakeRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.it.BrokerProcess;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The records view, in a browser, on a broker with the heap of a 256 MiB container. */
@Timeout(180)
@Slow
class RecordsIT {
  private static final String HTML = "<img src=x> \"a\" &amp; {c}";
  private static final String ROWS = "#record-rows a";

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
    browser.script("document.querySelector(arguments[0]).click()", ROWS);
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
    assertEquals(
        Files.readString(file).replace("\"mixed\"", "\"restored\""),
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
}
