package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.net.BufferLeaks;
import io.minikafka.serde.ClientHash;
import io.minikafka.suite.Poll;
import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends records to a broker without security. */
@ExtendWith(BufferLeaks.class)
class SendTest {
  private static final String MAILS = "/v1/topics/mails/records";

  /** The schedule's target, which can grow at any time. */
  private static final String DUE = "mails.due";

  private static final String LATER = "/v1/topics/mails.later/records";

  private static EmbeddedBroker broker;
  private static JobServer server;

  @BeforeAll
  static void start(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory);
    broker.createTopic("mails", 1);
    broker.createTopic(DUE, 1);
    broker.createTopic("mails.later", 1, "schedule.target.topic", DUE);
    broker.createTopic("wide", 7);
    broker.createTopic("lazy", 1, "flush.policy", "none");
    broker.createTopic("small", 1, "max.message.bytes", "1024");
    broker.createTopic("compacted", 1, "cleanup.policy", "compact");
    broker.createTopic("checked", 1, "confluent.value.schema.validation", "true");
    server = new JobServer(broker);
  }

  @AfterEach
  void hasFreedItsMemory() throws Exception {
    server.holdsLease = true;
    server.unavailable = Optional.empty();
    broker.beforeFsync(() -> {});
    Poll.await(() -> broker.server().memory().usedBytes() == 0);
  }

  @AfterAll
  static void stop() {
    server.close();
    broker.close();
  }

  @Test
  void storesAnyBytesUpToTheLimit() {
    byte[] value = new byte[JobsReader.MAX_VALUE_BYTES];
    new Random(1).nextBytes(value);
    var response =
        server.send(server.request(MAILS).POST(BodyPublishers.ofByteArray(value))).join();

    assertEquals("application/json", header(response, "content-type"));
    assertTrue(response.body().matches("\\{\"partition\":0,\"offset\":\\d+}"), response.body());
    assertArrayEquals(value, stored("mails", response, record -> bytes(record.value())));
  }

  @Test
  void tellsAnEmptyValueFromANullValue() {
    assertEquals(0, stored("mails", server.post(MAILS, ""), r -> bytes(r.value())).length);
    assertFalse(
        described("mails", server.post(MAILS + "?null=false", "")).contains(JobHeaders.NULL));
    assertEquals(
        "true", described("mails", server.post(MAILS + "?null=true", "")).get(JobHeaders.NULL));
  }

  @Test
  void respondsOnlyAfterAnFsyncWhateverTheFlushPolicy() throws Exception {
    assertEquals(200, server.post("/v1/topics/lazy/records", "creates the files").statusCode());
    var release = new CompletableFuture<Void>();
    var response = sendUntilFsync("/v1/topics/lazy/records", release);
    // The server has one event loop, which has finished with the send before it responds to this.
    assertEquals(404, server.post("/v1/topics/other/records", "").statusCode());
    assertFalse(response.isDone());

    release.complete(null);
    assertEquals("{\"partition\":0,\"offset\":1}", response.join().body());
    assertEquals(2, target("lazy", 0).partition().snapshot().durable());
  }

  @Test
  void doesNotConfirmASendAfterLosingTheLease() throws Exception {
    var release = new CompletableFuture<Void>();
    var response = sendUntilFsync(MAILS, release);
    server.holdsLease = false;
    release.complete(null);

    assertError(503, "lost its lease", response.join());
    assertEquals("1", header(response.join(), "retry-after"));
  }

  private static CompletableFuture<HttpResponse<String>> sendUntilFsync(
      String path, CompletableFuture<Void> release) throws Exception {
    var reached = new CompletableFuture<Void>();
    broker.beforeFsync(() -> {
      reached.complete(null);
      release.join();
    });
    var response = server.send(server.request(path).POST(BodyPublishers.ofString("job")));
    Poll.await(reached::isDone);
    return response;
  }

  @Test
  void asksForARetryWhileTheBrokerIsNotServing() {
    server.unavailable =
        Optional.of(new BrokerAccess.State.Unavailable(BrokerAccess.Why.STARTING, "starting"));
    var response = server.post(MAILS, "job");

    assertError(503, "starting", response);
    assertEquals("1", header(response, "retry-after"));
  }

  @Test
  void placesKeysWithMurmur2AndSpreadsTheOtherRecords() {
    Set<Integer> keyless = new HashSet<>();
    for (int i = 0; i < 7; i++) {
      byte[] key = {(byte) 0xff, ' ', (byte) ('0' + i)};
      var response = server.post("/v1/topics/wide/records?key=%FF+" + i, "job");
      assertArrayEquals(key, stored("wide", response, record -> bytes(record.key())));
      assertEquals(ClientHash.MURMUR2.partition(key, 7), json(response).getInteger("partition"));
      keyless.add(json(server.post("/v1/topics/wide/records", "job")).getInteger("partition"));
    }
    assertEquals(7, keyless.size());
  }

  @Test
  void schedulesAndCancelsAJob() {
    long earliest = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();
    for (String at : List.of("%2B1d", "+1d")) {
      var response = server.post(LATER + "?key=a&at=" + at, "job");
      assertTrue(stored("mails.later", response, RawRecord::timestamp) >= earliest);
    }
    Instant due = Instant.ofEpochSecond(earliest / 1000);
    String withZone = due.plus(Duration.ofHours(1)).toString().replace("Z", "+01:00");
    var response = server.post(LATER + "?key=a&at=" + withZone, "job");
    assertEquals(due.toEpochMilli(), stored("mails.later", response, RawRecord::timestamp));

    var cancelled = described("mails.later", server.post(LATER + "?key=a&null=true", ""));
    assertEquals("a true", cancelled.get(JobHeaders.KEY) + " " + cancelled.get(JobHeaders.NULL));
  }

  @Test
  void dueTimeMayContainSpaces() {
    LocalDate day = LocalDate.now(ZoneOffset.UTC).plusDays(2);
    Map.of(
            "%2009:00%20%5BAsia/Tokyo%5D", "T00:00:00Z",
            "+09:00+01:00", "T08:00:00Z",
            "T09:00:00.5+01:00", "T08:00:00.5Z")
        .forEach((time, utc) -> {
          var response = server.post(LATER + "?key=spaces&at=" + day + time, "job");
          assertEquals(200, response.statusCode(), response.body());
          assertEquals(
              Instant.parse(day + utc).toEpochMilli(),
              stored("mails.later", response, RawRecord::timestamp));
        });
  }

  @Test
  void refusesToRunAJobWhoseCancellationLacksItsParameter() {
    assertError(400, "null=true", server.post(LATER + "?key=empty", ""));

    assertEquals(200, server.post(LATER + "?key=empty&at=now", "").statusCode());
    assertEquals(200, server.post(LATER + "?key=empty", "job").statusCode());
    assertEquals(200, server.post(MAILS + "?key=empty", "").statusCode());
  }

  @Test
  void refusesAnEmptyKeyOnlyForANewJobOfASchedule() throws Exception {
    assertError(400, "key is empty", server.post(LATER + "?key=&at=now", "job"));
    assertEquals(200, server.post(MAILS + "?key=", "job").statusCode());

    try (var producer = broker.producer()) {
      long due = System.currentTimeMillis() + 3_600_000;
      producer.send(new ProducerRecord<>("mails.later", 0, due, new byte[0], new byte[1])).get();
    }
    var cancelled = described("mails.later", server.post(LATER + "?key=&null=true", ""));
    assertEquals(" true", cancelled.get(JobHeaders.KEY) + " " + cancelled.get(JobHeaders.NULL));
  }

  @Test
  void storesRecordHeadersInOrder() {
    var response = server.post(MAILS, "job", JobHeaders.HEADERS, "a=1&b=%FF&a&c=&%C3%A9=x+y");

    assertEquals(
        "a=1&b=%FF&a&c=&%C3%A9=x%20y", described("mails", response).get(JobHeaders.HEADERS));
  }

  @Test
  void keepsTheHeadersOfWebhooksButNoCredentials() {
    String[] headers = {
      "Authorization", "Basic abc",
      "Content-Type", "application/json",
      "Cookie", "a=b",
      "Stripe-Signature", "t=1,v1=2",
      "Traceparent", "00",
      "Webhook-Id", "w",
      "X-GitHub-Event", "push",
      "X-Hub-Signature-256", "s",
      "X-Other", "o",
      "X-Shop", "mine"
    };
    String named = "?header=x-SHOP&header=content-type";

    assertEquals(
        "content-type=application%2Fjson&stripe-signature=t%3D1%2Cv1%3D2&traceparent=00&webhook-id=w"
            + "&x-github-event=push&x-hub-signature-256=s&x-shop=mine",
        described("mails", server.post(MAILS + named, "{}", headers)).get(JobHeaders.HEADERS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Encoding",
        "Ce-Type",
        "Ce-Partitionkey",
        "Ce-Authtype",
        "X-Shopify-Topic",
        "Svix-Id",
        "Paddle-Signature",
        "X-Slack-Retry-Num",
        "X-Twilio-Signature",
        "X-Gitlab-Instance",
        "Linear-Signature",
        "X-Content-Hmac",
        "X-Zm-Request-Timestamp",
        "X-Event-Key",
        "X-Webhook-Key-Id",
        "X-Github-Author"
      })
  void keepsWhatASenderSaysOfItsEvent(String name) {
    assertEquals(
        name.toLowerCase(Locale.ROOT) + "=v",
        described("mails", server.post(MAILS, "{}", name, "v")).get(JobHeaders.HEADERS));
  }

  @ParameterizedTest
  @CsvSource({
    "X-Gitlab-Token, v",
    "X-GitHub-Token, v",
    "Webhook-Secret, v",
    "Webhook-Authorization, v",
    "X-Webhook-Auth, v",
    "X-Webhook-Key, v",
    "X-Webhook-Password, v",
    "X-Event-Api-Key, v",
    "X-Event-ApiKey, v",
    "X-Shopify-Access-Token, v",
    "X-Vercel-Proxy-Signature, v",
    "Gap-Signature, v",
    "X-Webhook-Login, Bearer v",
    "X-Amzn-Oidc-Data, v",
    "Cf-Access-Jwt-Assertion, v",
    "X-Forwarded-For, 192.0.2.1",
    "Minikafka-Timestamp, 1",
    "Accept-Encoding, gzip",
    "Sec-Fetch-Mode, cors",
    "User-Agent, curl"
  })
  void keepsACredentialOrAnotherHeaderOnlyIfItIsNamed(String name, String value) {
    assertFalse(
        described("mails", server.post(MAILS, "{}", name, value)).contains(JobHeaders.HEADERS));
    assertTrue(
        described("mails", server.post(MAILS + "?header=" + name, "{}", name, value))
            .contains(JobHeaders.HEADERS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,b", "ce-*", "", "a+b", "a:", "%C3%A9"})
  void refusesToKeepWhatIsNotOneHeadersName(String name) {
    assertError(400, "one header's name", server.post(MAILS + "?header=" + name, "{}"));
  }

  @Test
  void refusesToKeepACredential() {
    for (String name : List.of("Authorization", "cookie", "proxy-authorization")) {
      assertError(400, "is a credential", server.post(MAILS + "?header=" + name, "{}"));
    }
  }

  @Test
  void limitsTheKeyAndHeadersToWhatAWorkerGets() {
    String key = MAILS + "?key=" + "k".repeat(4096);
    String fits = "a&b=" + "v".repeat(4092);

    var described = described("mails", server.post(key, "job", JobHeaders.HEADERS, fits));
    assertEquals(fits, described.get(JobHeaders.HEADERS));
    assertError(413, "8192 bytes", server.post(key, "job", JobHeaders.HEADERS, fits + "v"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mails/records?delay=1d                 | 400 | Unknown parameter 'delay'; this route takes key, at
          mails/records?%22%0A=1                 | 400 | Unknown parameter '"?'
          mails/records?key=a&key=b              | 400 | repeated
          mails/records?null=yes                 | 400 | true or false
          mails/records?null=true                | 400 | must have no body
          mails/records?at=%2B1d                 | 400 | is not a schedule
          mails.later/records?key=a&at=1d        | 400 | is not a time
          mails.later/records?key=a&at=%2B400d   | 400 | within 366 days
          mails.later/records?at=%2B1d           | 400 | needs a key
          compacted/records                      | 400 | no key
          checked/records                        | 400 | schema
          __consumer_offsets/records             | 403 | internal
          missing/records                        | 404 | no topic 'missing'
          mails/record                           | 404 | /v1/topics/{topic}/records
          small/records                          | 413 | max.message.bytes
          """)
  void refusesAndStoresNothing(String path, int status, String message) {
    List<Long> before = logEnds();

    assertError(status, message, server.post("/v1/topics/" + path, "j".repeat(2000)));
    assertEquals(before, logEnds());
  }

  @Test
  void refusesWebPagesOtherMethodsAndMalformedHeaders() {
    List<Long> before = logEnds();

    for (JobRoute route : JobRoute.values()) {
      String path = route.template().replaceAll("\\{\\w+}", "mails");
      assertError(403, "Origin", server.post(path, "job", "Origin", "http://localhost"));
      var delete = server.send(server.request(path).DELETE()).join();
      assertError(405, route.method().name(), delete);
      assertEquals(route.method().name(), header(delete, "allow"));
    }
    assertError(400, "percent", server.post(MAILS, "job", JobHeaders.HEADERS, "a=100%"));
    assertError(400, "UTF-8", server.post(MAILS, "job", JobHeaders.HEADERS, "%FF=1"));
    assertEquals(before, logEnds());
  }

  @Test
  void omitsWhatDoesNotFitIntoAResponse() {
    ByteBuffer large = ByteBuffer.allocate(3000);
    RawRecord.Headers headers =
        visitor -> {
          visitor.visit(ISO_8859_1.encode("large"), large);
          visitor.visit(ISO_8859_1.encode("set-cookie"), ISO_8859_1.encode("a\r\n"));
        };
    MultiMap http = JobHeaders.ofRecord(new RawRecord(17, large, large, headers));

    assertEquals(
        Set.of(JobHeaders.HEADERS, JobHeaders.TRUNCATED, JobHeaders.TIMESTAMP),
        Set.copyOf(http.names()));
    assertEquals("set-cookie=a%0D%0A", http.get(JobHeaders.HEADERS));
    assertEquals("17", http.get(JobHeaders.TIMESTAMP));
  }

  static void assertError(int status, String message, HttpResponse<String> response) {
    assertEquals(status, response.statusCode(), response.body());
    assertEquals("application/json", header(response, "content-type"));
    assertTrue(
        new JsonObject(response.body()).getString("message").contains(message), response.body());
  }

  static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElse("");
  }

  private static List<Long> logEnds() {
    return broker.data().topics().topics().stream()
        .filter(topic -> !topic.isInternal() && !topic.name().equals(DUE))
        .flatMap(topic -> topic.partitions().stream())
        .map(partition -> partition.snapshot().end())
        .toList();
  }

  private static JsonObject json(HttpResponse<String> response) {
    assertEquals(200, response.statusCode(), response.body());
    return new JsonObject(response.body());
  }

  private static MultiMap described(String topic, HttpResponse<String> response) {
    return stored(topic, response, JobHeaders::ofRecord);
  }

  private static <T> T stored(
      String topic, HttpResponse<String> response, Function<RawRecord, T> reader) {
    JsonObject place = json(response);
    Target target = target(topic, place.getInteger("partition"));
    return JobError.orThrow(RawRecord.read(target, place.getLong("offset"), reader));
  }

  private static Target target(String topic, int partition) {
    return JobError.orThrow(broker.data().locator().locate(topic, partition));
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
