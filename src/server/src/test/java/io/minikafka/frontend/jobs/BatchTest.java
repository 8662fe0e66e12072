package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.SendTest.assertError;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.jobs.Receipt;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.security.quota.Quotas;
import io.minikafka.suite.Poll;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.RandomAccessFile;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes that send, settle and take many jobs. Each test has its own topic and group. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@NullMarked
class BatchTest {
  private static final int MIB = 1 << 20;

  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private static JobServer server;
  private static int topics;

  private String topic;
  private UUID topicId;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(directory, "group.defaults", "share.retry.backoff.ms=0");
    broker.createTopic("due", 1);
    server = new JobServer(broker);
  }

  @BeforeEach
  void createTopic() {
    useTopic(1);
  }

  private void useTopic(int partitions, String... configs) {
    topic = "t" + topics++;
    topicId = broker.createTopic(topic, partitions, configs);
  }

  @AfterEach
  void hasFreedItsMemory() throws Exception {
    Poll.await(() -> broker.server().memory().usedBytes() == 0);
  }

  @AfterAll
  static void stop() {
    server.close();
    broker.close();
  }

  @Test
  void jobsKeepTheirFields() {
    String jobs =
        """
        {"value":"é \\" \\\\ \\n \\u0000 \\ud83d\\ude00","key":"k"},
        {"valueBase64":"/wA=","keyBase64":"/g==","headers":[{"key":"a","valueBase64":"/Q=="},{"key":"\\t"},{"key":"a","value":""}]},
        {"value":null,"key":""},
        {"value":""}\
        """;
    assertEquals(
        "{\"jobs\":[%s]}".formatted(each(3, "{\"partition\":0,\"offset\":%d}")),
        send("{\"value\":{\"n\": 1.50},\"at\":null},{\"value\":[]},{\"value\":\"\"}").body());
    assertEquals(List.of("{\"n\":1.50}#1", "[]#1", "#1"), names(work(10, "")));
    ok(send(jobs));

    JsonObject response = work(10, "");
    assertEquals(30_000, response.getInteger("lockMs"));
    List<JsonObject> taken = jobs(response);
    for (int i = 0; i < taken.size(); i++) {
      JsonObject job = taken.get(i);
      assertEquals(
          List.of(1, 0, 3 + i),
          List.of(job.remove("attempt"), job.remove("partition"), job.remove("offset")));
      assertTrue((long) job.remove("timestamp") > 0);
      assertTrue(Receipt.parse((String) job.remove("receipt")).isPresent());
    }
    assertEquals(
        new JsonArray("[" + jobs.replace("\\t\"}", "\\t\",\"value\":null}") + "]"),
        new JsonArray(taken));
    assertTrue(server.responses.containsAll(List.of("batch 200", "work 200")));
  }

  @Test
  void largestJobFitsInEveryEncoding() {
    byte[] binary = new byte[MIB];
    new Random(1).nextBytes(binary);
    ok(send("{\"valueBase64\":\"%s\"}".formatted(Base64.getEncoder().encodeToString(binary))));
    String key = "\\u006b".repeat(JobHeaders.MAX_BYTES);
    ok(send("{\"key\":\"%s\",\"value\":\"%s\"}".formatted(key, "\\u0001".repeat(MIB))));

    JsonObject first = jobs(work(2, "")).getFirst();
    assertArrayEquals(binary, Base64.getDecoder().decode(first.getString("valueBase64")));
    JsonObject second = jobs(work(2, "")).getFirst();
    assertTrue("\1".repeat(MIB).equals(second.getString("value")));
    assertEquals("k".repeat(JobHeaders.MAX_BYTES), second.getString("key"));
  }

  @Test
  void jobsThatDoNotFitIntoAResponseUseNoAttempt() {
    useTopic(3);
    String value = "x".repeat(300_000);
    for (int i = 0; i < 12; i++) {
      ok(send("{\"value\":\"%s\"}".formatted(value)));
    }
    int taken = 0;
    while (taken < 12) {
      List<String> names = names(work(500, ""));
      assertTrue(!names.isEmpty() && names.size() <= 3);
      assertTrue(names.stream().allMatch((value + "#1")::equals));
      taken += names.size();
    }
    assertEquals(List.of(), names(work(500, "")));
  }

  @Test
  void streamsAHugeKafkaRecordFromATemporaryFile() throws Exception {
    String value = "é\"".repeat(4_000_000);
    var record = new ProducerRecord<>(topic, new byte[20_000], value.getBytes(UTF_8));
    IntStream.range(0, 1000).forEach(i -> record.headers().add("h" + i, new byte[] {'v'}));
    try (var producer =
        broker.producer("compression.type", "zstd", "max.request.size", "20000000")) {
      producer.send(record).get();
    }
    var memory = broker.server().memory();
    memory.addAnswers(memory.limitBytes() / 2);
    assertFalse(memory.hasSpaceFor(value.length()));
    JsonObject job = jobs(work(5, "")).getFirst();
    memory.releaseAnswers(memory.limitBytes() / 2);

    assertTrue(value.equals(job.getString("value")));
    assertArrayEquals(new byte[20_000], Base64.getDecoder().decode(job.getString("keyBase64")));
    assertEquals(
        JsonObject.of("key", "h999", "value", "v"), job.getJsonArray("headers").getValue(999));
  }

  @Test
  void takesTheCommittedJobsOfKafkaBatches() throws Exception {
    List<String> expected = new ArrayList<>();
    try (var producer = broker.producer("transactional.id", "t", "compression.type", "lz4")) {
      producer.initTransactions();
      for (int round = 0; round < 5; round++) {
        producer.beginTransaction();
        for (int i = 0; i < 10; i++) {
          var _ = producer.send(new ProducerRecord<>(topic, (round + "." + i).getBytes(UTF_8)));
          expected.addAll(round % 2 == 1 ? List.of(round + "." + i + "#1") : List.of());
        }
        producer.flush();
        if (round % 2 == 1) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    var partition = broker.data().topics().topic(topic).orElseThrow().partitions().getFirst();
    Poll.await(() -> partition.lastStableOffset() == 55);

    List<String> taken = new ArrayList<>();
    for (JsonObject some = work(7, ""); !jobs(some).isEmpty(); ) {
      taken.addAll(names(some));
      some = work(7, JsonObject.of("accept", receipts(some)).encode());
      assertEquals(new JsonArray(), some.getJsonArray("gone"));
    }
    assertEquals(expected, taken);
  }

  @Test
  void deliversTheJobsBeforeACorruptRecord() throws Exception {
    ok(send("{\"value\":\"first\"},{\"value\":\"second\"},{\"value\":\"third\"}"));
    Path segment = directory.resolve("%s/0/%020d.log".formatted(topicId, 0));
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(Files.readString(segment, ISO_8859_1).indexOf("second"));
      file.write('X');
    }
    JsonObject first = work(10, "");
    assertEquals(List.of("first#1"), names(first));
    assertEquals(List.of(), names(work(10, JsonObject.of("accept", receipts(first)).encode())));
    assertError(503, "Cannot read offset 1", server.post(workPath() + "?max=10&wait=0", ""));

    // A repair needs the log to know of the corruption, as do doctor and the alert.
    var logs = broker.controls().logs();
    JobError.orThrow(logs.repair(Caller.BROKER, topic, 0, RepairAction.SKIP, 1, false).get());
    ok(send("{\"value\":\"later\"}"));
    assertEquals(List.of("later#1"), names(work(10, "")));
  }

  @Test
  void settlesEachReceiptAndKeepsTheErrorsOfThoseThatSucceed() {
    ok(send(each(6, "{\"value\":\"%d\"}")));
    List<String> receipts = receipts(work(5, ""));
    String body =
        """
        {"accept":["%s"],"renew":["%s"],"return":["%s"],
         "release":[{"receipt":"%s","error":"timeout \\ud83d"},{"receipt":"%1$s","error":"late"}],
         "reject":[{"receipt":"%s","error":"%s"}]}\
        """
            .formatted(
                receipts.get(0),
                receipts.get(1),
                receipts.get(2),
                receipts.get(3),
                receipts.get(4),
                "e".repeat(MIB));

    JsonObject response = work(10, body);
    assertEquals(List.of("2#1", "3#2", "5#1"), names(response));
    assertEquals(JsonArray.of(receipts.get(0)), response.getJsonArray("gone"));
    assertEquals(
        List.of("", "", "", "timeout ?", "e".repeat(1024)),
        receipts.stream().map(BatchTest::errorOf).toList());
    assertEquals(204, server.post("/v1/receipts/" + receipts.get(1) + "/accept", "").statusCode());
  }

  @Test
  void disconnectDuringTheFsyncKeepsTheErrorAndUsesNoAttempt() throws Exception {
    ok(send(each(2, "{\"value\":\"%d\"}")));
    String receipt = receipts(work(1, "")).getFirst();
    String body = "{\"reject\":[{\"receipt\":\"%s\",\"error\":\"why\"}]}".formatted(receipt);
    String request =
        "POST %s HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(workPath(), body.length(), body);
    var reached = new CompletableFuture<Void>();
    var release = new CompletableFuture<Void>();
    broker.beforeFsync(() -> {
      reached.complete(null);
      release.join();
    });
    try (Socket socket = server.open(request)) {
      Poll.await(reached::isDone);
      socket.shutdownOutput();
      assertEquals(-1, socket.getInputStream().read());
      // The server's only event loop ends the call before it finishes this request.
      assertEquals(404, server.post("/v1/topics/missing/batch", "").statusCode());
      assertTrue(broker.server().memory().usedBytes() >= body.length(), "the body stays reserved");
    } finally {
      release.complete(null);
    }

    assertEquals(List.of("1#1"), names(ok(server.post(workPath() + "?wait=20s", ""))));
    assertEquals("why", errorOf(receipt));
  }

  @Test
  void bodyOfASingleReceiptIsItsError() throws Exception {
    ok(send(each(4, "{\"value\":\"%d\"}")));
    List<String> paths = receipts(work(4, "")).stream().map(one -> "/v1/receipts/" + one).toList();
    byte[] notUtf8 = {'n', 'o', (byte) 0xff};

    assertEquals(204, server.post(paths.get(0) + "/reject", "€".repeat(MIB)).statusCode());
    var binary =
        server.request(paths.get(1) + "/release").POST(BodyPublishers.ofByteArray(notUtf8));
    assertEquals(204, server.send(binary).join().statusCode());
    assertEquals(410, server.post(paths.get(1) + "/release", "late").statusCode());
    assertEquals(204, server.post(paths.get(2) + "/release", "").statusCode());
    String stalled =
        "POST %s/reject HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\nslow"
            .formatted(paths.get(3));
    try (Socket socket = server.open(stalled)) {
      assertEquals("HTTP/1.1 204", new String(socket.getInputStream().readNBytes(12), UTF_8));
    }
    assertEquals(
        List.of("€".repeat(341), "no\uFFFD", "", "slow"),
        paths.stream().map(path -> errorOf(path.substring("/v1/receipts/".length()))).toList());
  }

  @Test
  void workerOverItsQuotaCanStillSettle() throws Exception {
    ok(send(each(4, "{\"value\":\"%01000d\"}")));
    limitFetchRate(100);
    try {
      JsonObject taken = work(1, "");
      assertError(429, "quota", server.post(workPath(), "{}"));
      assertEquals(
          "{\"jobs\":[],\"gone\":[],\"lockMs\":30000}",
          work(3, JsonObject.of("accept", receipts(taken)).encode()).encode());
    } finally {
      limitFetchRate(1L << 40);
    }
  }

  @Test
  void everyResponseOfWorkAndRenewHasTheLockDuration() {
    assertEquals(30_000, work(0, "").getInteger("lockMs"));
    assertEquals(30_000, work(1, "").getInteger("lockMs"));
    ok(send("{\"value\":\"a\"}"));
    List<String> receipts = receipts(work(1, ""));
    for (int max = 0; max < 2; max++) {
      assertEquals(
          30_000, work(max, JsonObject.of("renew", receipts).encode()).getInteger("lockMs"));
    }
    var renewed = server.post("/v1/receipts/" + receipts.getFirst() + "/renew", "");
    assertEquals(204, renewed.statusCode());
    assertEquals("30000", HttpWorker.header(renewed, JobHeaders.LOCK_MS));
  }

  @Test
  void refusesABadDelayAndKeepsTheLock() {
    ok(send("{\"value\":\"a\"}"));
    String receipt = receipts(work(1, "")).getFirst();
    String path = "/v1/receipts/" + receipt;
    for (String delay : List.of("25h", "86400001ms", "30", "-1s", "soon", "")) {
      assertError(400, "from 0s to 24h", server.post(path + "/return?delay=" + delay, ""));
    }
    String body = "{\"%s\":[{\"receipt\":\"" + receipt + "\",\"delayMs\":%s}]}";
    for (String delay : List.of("86400001", "-1", "1.5", "\"30s\"", "9".repeat(30))) {
      assertError(400, "0 to 86400000", server.post(workPath(), body.formatted("return", delay)));
    }
    assertError(400, "Unknown parameter", server.post(path + "/release?delay=1s", ""));
    assertError(400, "unknown field", server.post(workPath(), body.formatted("release", 1)));

    assertEquals(List.of("a#1"), names(work(1, body.formatted("return", 0))));
  }

  @Test
  void waitsOnlyWithoutReceipts() {
    ok(send("{\"value\":\"a\"}"));
    String accept = JsonObject.of("accept", receipts(work(1, ""))).encode();
    assertEquals(List.of(), names(ok(server.post(workPath() + "?wait=60s", accept))));
    assertEquals(List.of(), names(ok(server.post(workPath() + "?wait=60s&max=0", ""))));

    var poll = server.request(workPath() + "?max=5&wait=60s");
    var waiting = server.send(poll.POST(BodyPublishers.ofString("{\"accept\":[]}")));
    ok(send("{\"value\":\"b\"},{\"value\":\"c\"}"));
    assertEquals(List.of("b#1", "c#1"), names(ok(waiting.join())));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"valu":"a"}                              | 400 | unknown field 'valu'
          {"key":"a"}                               | 400 | missing field 'value'
          {"value":"a","value":"b"}                 | 400 | Duplicate field 'value'
          {"value":"a","valueBase64":"YQ=="}        | 400 | not both
          {"value":"\\ud800"}                       | 400 | not valid Unicode
          {"value":{"a":"\\udc00"}}                 | 400 | not valid Unicode
          {"valueBase64":"!"}                       | 400 | not valid base64
          {"value":5}                               | 400 | must be a string
          {"value":"a","headers":{"a":"b"}}         | 400 | headers must be an array
          {"value":"a","at":"+1d"}                  | 400 | is not a schedule
          {"value":"a","at":5}                      | 400 | at must be a string
          {"value":"a",}                            | 400 | invalid JSON
          "a"                                       | 400 | must be a JSON object
          {"value":"a"}                             | 400 | no key
          {"key":"k","value":"<2000>"}              | 413 | max.message.bytes
          {"key":"<8193>","value":""}               | 413 | 8192 bytes
          {"value":"<1048577>"}                     | 413 | 1048576 bytes
          {"value":"<6000000>"}                     | 413 | exceeds 1 MiB
          {"value":["<1048577>"]}                   | 413 | exceeds 1 MiB
          """)
  void namesTheBadJobAndStoresNothing(String job, int status, String message) {
    useTopic(1, "cleanup.policy", "compact", "max.message.bytes", "1024");
    String good = "{\"key\":\"k\",\"value\":\"good\"}";
    String bad =
        Pattern.compile("<(\\d+)>")
            .matcher(job)
            .replaceAll(size -> "x".repeat(Integer.parseInt(size.group(1))));

    HttpResponse<String> response = send(String.join(",", good, good, bad, good));
    assertError(status, message, response);
    assertEquals(2, new JsonObject(response.body()).getInteger("index"));
    assertEquals(0, records());
  }

  @Test
  void namesTheJobThatASchemaOrAScheduleRefuses() {
    useTopic(1, "confluent.value.schema.validation", "true");
    assertError(400, "jobs[1]: ", send("{\"value\":null},{\"value\":\"plain\"}"));
    useTopic(1, "schedule.target.topic", "due");
    String later = "{\"key\":\"a\",\"value\":\"v\",\"at\":\"+1d\"}";
    assertError(400, "jobs[1]: at: ", send(later + "," + later.replace("+1d", "soon")));
    assertEquals(0, records());
    ok(send(later + ",{\"key\":\"a\",\"value\":null},{\"key\":\"b\",\"value\":null}"));
    assertEquals(3, records());
  }

  @Test
  void refusesABadBatchWithoutAnIndex() {
    String job = "{\"value\":\"a\"}";
    String shape = "The body must be";
    assertBatchError(400, shape, "");
    assertBatchError(400, shape, "[" + job + "]");
    assertBatchError(400, shape, "{}");
    assertBatchError(400, shape, "{\"jobs\":[" + job + "],\"key\":\"k\"}");
    assertBatchError(400, "Duplicate", "{\"jobs\":[" + job + "],\"jobs\":[]}");
    assertBatchError(400, "one JSON object", "{\"jobs\":[" + job + "]} {}");
    assertBatchError(400, "invalid JSON", "{\"jobs\":[" + job);
    assertBatchError(413, "at most 500 jobs", batch(each(501, job)));
    assertBatchError(413, "2 MiB", batch(each(3, job.replace("\"a", "\"" + "a".repeat(MIB - 1)))));
    assertBatchError(413, "7340032 bytes", " ".repeat(7 * MIB) + batch(job));
    byte[] latin1 = batch("{\"value\":\"é\"}").getBytes(ISO_8859_1);
    var request = server.request(batchPath()).POST(BodyPublishers.ofByteArray(latin1));
    assertError(400, "not UTF-8", server.send(request).join());
    assertEquals(0, records());

    assertEquals("{\"jobs\":[]}", server.post(batchPath(), batch("")).body());
    ok(server.post(batchPath(), "\uFEFF" + batch(each(500, job)) + "\r\n"));
    assertEquals(500, jobs(work(500, "")).size());
  }

  private void assertBatchError(int status, String message, String body) {
    HttpResponse<String> response = server.post(batchPath(), body);
    assertError(status, message, response);
    assertFalse(new JsonObject(response.body()).containsKey("index"), response.body());
  }

  @Test
  void refusesBadReceiptsAndSettlesNothing() {
    ok(send("{\"value\":\"other\"}"));
    String other = receipts(work(1, "")).getFirst();
    useTopic(1);
    ok(send("{\"value\":\"own\"}"));
    String own = receipts(work(1, "")).getFirst();
    String accept = "{\"accept\":[\"" + own + "\"";

    assertError(400, "malformed", server.post(workPath(), accept + ",\"x\"]}"));
    assertError(400, "another group", server.post(workPath(), accept + ",\"" + other + "\"]}"));
    assertError(400, "unknown field 'ack'", server.post(workPath(), accept + "],\"ack\":[]}"));
    assertError(400, "'receipt'", server.post(workPath(), accept + "],\"reject\":[{}]}"));
    assertError(400, "invalid JSON", server.post(workPath(), accept));
    assertError(400, "0 to 500", server.post(workPath() + "?max=501", accept + "]}"));
    String tooMany = JsonObject.of("accept", Collections.nCopies(501, own)).encode();
    assertError(413, "at most 500 receipts", server.post(workPath(), tooMany));
    assertEquals(new JsonArray(), work(0, accept + "]}").getJsonArray("gone"));
  }

  @Test
  void reportsEachJobIfAPartitionFails() {
    useTopic(2);
    String keyed = each(8, "{\"key\":\"%d\",\"value\":\"\"}");
    List<JsonObject> placed = jobs(ok(send(keyed)));
    broker.failWritesForLackOfSpace(file -> file.toString().contains(topicId + "/1/"));
    HttpResponse<String> response = send(keyed);
    broker.failWritesForLackOfSpace(_ -> false);

    assertError(503, topic + "-1", response);
    List<JsonObject> jobs = jobs(new JsonObject(response.body()));
    assertEquals(
        placed.stream().map(job -> job.getInteger("partition") == 1).toList(),
        jobs.stream().map(job -> job.containsKey("error")).toList());
    assertEquals(records() - 8, jobs.stream().filter(job -> job.containsKey("offset")).count());
  }

  private static String each(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(joining(","));
  }

  private static String batch(String jobs) {
    return "{\"jobs\":[" + jobs + "]}";
  }

  private String batchPath() {
    return "/v1/topics/" + topic + "/batch";
  }

  private String workPath() {
    return "/v1/groups/of-%s/topics/%1$s/work".formatted(topic);
  }

  private HttpResponse<String> send(String jobs) {
    return server.post(batchPath(), batch(jobs));
  }

  private JsonObject work(int max, String body) {
    return ok(server.post(workPath() + "?wait=0s&max=" + max, body));
  }

  private static JsonObject ok(HttpResponse<String> response) {
    assertEquals(200, response.statusCode(), response.body());
    return new JsonObject(response.body());
  }

  private static List<JsonObject> jobs(JsonObject response) {
    return response.getJsonArray("jobs").stream().map(JsonObject.class::cast).toList();
  }

  private static List<String> names(JsonObject response) {
    return jobs(response).stream()
        .map(job -> job.getString("value") + "#" + job.getInteger("attempt"))
        .toList();
  }

  private static List<String> receipts(JsonObject response) {
    return jobs(response).stream().map(job -> job.getString("receipt")).toList();
  }

  private static String errorOf(String text) {
    Receipt receipt = Receipt.parse(text).orElseThrow();
    var position = new JobErrors.Position(receipt.partition(), receipt.offset());
    return broker
        .sessions()
        .jobErrors()
        .lookUp(receipt.group(), List.of(position))
        .values()
        .stream()
        .map(JobErrors.Text::text)
        .collect(joining());
  }

  private long records() {
    return broker.data().topics().topic(topic).orElseThrow().partitions().stream()
        .mapToLong(partition -> partition.snapshot().end())
        .sum();
  }

  private static void limitFetchRate(long bytesPerSecond) throws Exception {
    var change =
        new Quotas.Change(Optional.empty(), OptionalLong.empty(), OptionalLong.of(bytesPerSecond));
    JobError.orThrow(
        broker.controls().security().quotas().alter(Caller.BROKER, change, false).get());
  }
}
