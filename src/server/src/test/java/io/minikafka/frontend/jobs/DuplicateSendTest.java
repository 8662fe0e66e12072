package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.SendTest.assertError;
import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.schedule.TestJobs;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Poll;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A job with an {@code id}, and without {@code at} or {@code cron}, is stored once. */
@ExtendWith(BufferLeaks.class)
class DuplicateSendTest {
  private static final String FIRST = "{\"partition\":0,\"offset\":0}";
  private static final String REPEAT = "{\"partition\":0,\"offset\":0,\"duplicate\":true}";

  private EmbeddedBroker broker;
  private JobServer server;

  @BeforeEach
  void start(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory);
    server = new JobServer(broker);
    broker.createTopic("mails", 1, "max.message.bytes", "20000");
  }

  @AfterEach
  void stop() {
    server.close();
    broker.close();
  }

  private HttpResponse<String> post(String path, String body, String... headers) {
    return server.post("/v1/topics/" + path, body, headers);
  }

  private String send(String path, String body, String... headers) {
    HttpResponse<String> response = post(path, body, headers);
    assertEquals(200, response.statusCode(), response::body);
    return response.body();
  }

  private CompletableFuture<HttpResponse<String>> begin(String path, String body) {
    return server.send(server.request("/v1/topics/" + path).POST(BodyPublishers.ofString(body)));
  }

  private List<String> values(String topic) {
    return new TestJobs(broker).read(topic).stream().map(TestJobs.Job::value).toList();
  }

  private long records(String topic) {
    return broker.data().topics().topic(topic).orElseThrow().endOffsets();
  }

  @Test
  void aRepeatGetsTheFirstPositionAlsoAfterARestart() {
    assertEquals(FIRST, send("mails/records?id=%C3%A9&key=k", "first"));
    assertEquals(REPEAT, send("mails/records?id=%C3%A9&key=k", "second"));
    broker.restart();
    assertEquals(
        "{\"jobs\":[" + REPEAT + "]}",
        send("mails/batch", "{\"jobs\":[{\"id\":\"é\",\"value\":\"third\"}]}"));
    send("mails/records?id=%C3%89&key=k", "other");

    assertEquals(List.of("first", "other"), values("mails"));
  }

  @Test
  void withinABatchTheFirstWins() {
    send("mails/records?id=old&key=k", "0");

    String results =
        send(
            "mails/batch",
            """
            {"jobs":[{"id":"a","key":"k","value":"1"},{"id":"old","value":"x"},
              {"key":"k","value":"2"},{"id":"a","value":"y"},{"id":null,"key":"k","value":"3"}]}\
            """);

    assertEquals(
        """
        {"jobs":[{"partition":0,"offset":1},%s,{"partition":0,"offset":2},\
        {"partition":0,"offset":1,"duplicate":true},{"partition":0,"offset":3}]}\
        """
            .formatted(REPEAT),
        results);
    assertEquals(List.of("0", "1", "2", "3"), values("mails"));
  }

  @Test
  void concurrentSendsWithDifferentKeysStoreEachIdOnce() {
    broker.createTopic("wide", 4);

    var sends =
        IntStream.range(0, 30)
            .mapToObj(i ->
                "{\"jobs\":[{\"id\":\"%2$s\",\"key\":\"%1$d\",\"value\":\"v\"},{\"id\":\"%3$s\",\"value\":\"v\"}]}"
                    .formatted(i, i % 3, (i + 1) % 3))
            .map(batch -> begin("wide/batch", batch))
            .toList();

    sends.forEach(send -> assertEquals(200, send.join().statusCode(), send.join()::body));
    assertEquals(3, records("wide"));
  }

  @Test
  void aRetryAfterADisconnectWaitsForTheFirstAppend() throws Exception {
    send("mails/records", "creates the log");
    var fsync = new CompletableFuture<Boolean>();
    broker.beforeFsync(fsync::join);
    String request = "POST /v1/topics/mails/records?id=a HTTP/1.1\r\nHost: h\r\n";
    CompletableFuture<HttpResponse<String>> retry;
    try {
      try (Socket _ = server.open(request + "Content-Length: 1\r\n\r\nj")) {
        Poll.await(() -> records("mails") == 2);
      }
      long usedBytes = broker.server().memory().usedBytes();
      retry = begin("mails/records?id=a", "retry");
      Poll.await(() -> broker.server().memory().usedBytes() > usedBytes);
      assertFalse(retry.isDone());
    } finally {
      fsync.complete(true);
    }

    assertEquals("{\"partition\":0,\"offset\":1,\"duplicate\":true}", retry.join().body());
    Poll.await(() -> broker.server().memory().usedBytes() == 0);
  }

  @Test
  void aRefusedSendStoresNothingAndLeavesItsIdsFree() {
    assertError(400, "has 0 bytes", post("mails/records?id=", "j"));
    assertError(400, "has 257 bytes", post("mails/records?id=" + "i".repeat(257), "j"));
    assertError(400, "not UTF-8", post("mails/records?id=%FF", "j"));
    assertError(413, "headers exceed", post("mails/records?id=a&key=" + "k".repeat(8_180), "j"));
    String batch =
        "{\"jobs\":[{\"id\":\"a\",\"value\":\"1\"},{\"id\":\"a\",\"value\":\"2\"},{\"id\":\"%s\",\"value\":\"%s\"}]}";
    assertError(400, "jobs[2]", post("mails/batch", batch.formatted("", "3")));
    assertError(413, "jobs[2]", post("mails/batch", batch.formatted("b", "j".repeat(30_000))));

    assertEquals(FIRST, send("mails/records?id=a", "j"));
    send("mails/records?id=" + "i".repeat(256), "j");
  }

  @Test
  void aWorkerSeesTheIdAndCannotPassItOn() {
    send("mails/records?id=receipt-17", "j");
    String headers = takeHeaders("mails");
    assertTrue(headers.startsWith("minikafka.id=receipt-17&minikafka.id.check="), headers);

    broker.createTopic("single", 1);
    send(
        "single/records?header=minikafka.id",
        "j",
        JobHeaders.HEADERS,
        headers + "&a=1",
        "minikafka.id",
        "x");
    broker.createTopic("batch", 1);
    send(
        "batch/batch",
        """
        {"jobs":[{"value":"j","headers":[{"key":"minikafka.id","value":"x"},{"key":"a","value":"1"}]}]}\
        """);

    assertEquals("a=1", takeHeaders("single"));
    assertEquals("a=1", takeHeaders("batch"));
  }

  private String takeHeaders(String topic) {
    var job = server.post("/v1/groups/%1$s/topics/%1$s/next?wait=30s".formatted(topic), "");
    assertEquals(200, job.statusCode(), job::body);
    return job.headers().firstValue(JobHeaders.HEADERS).orElse("");
  }

  @Test
  void aKafkaProducerNeitherClaimsAnIdNorIsDeduplicated() throws Exception {
    try (var producer = broker.producer()) {
      var record = new ProducerRecord<byte[], byte[]>("mails", "j".getBytes(UTF_8));
      record.headers().add("minikafka.id", "a".getBytes(UTF_8));
      producer.send(record).get();
      producer.send(record).get();
    }

    assertEquals("{\"partition\":0,\"offset\":2}", send("mails/records?id=a", "j"));
  }

  @Test
  void delayedAndImmediateJobsLeaveEachOthersIdsAlone() throws Exception {
    broker.createTopic("q.later", 1, TestJobs.TARGET, "q");
    broker.createTopic("q", 1, "schedule.topic", "q.later");

    send("q/records?id=a&at=now", "delayed");
    Poll.await(() -> records("q") == 1);
    broker.restart();
    send("q/records?id=a&key=k", "immediate");
    send("q/records?id=a&at=now", "delayed again");

    Poll.await(() -> values("q").equals(List.of("delayed", "immediate", "delayed again")));
  }

  @Test
  void aUserWhoMayNotWriteLearnsNothingAboutAnId() {
    send("mails/records?id=a", "j");
    broker.restart("security.enabled", "true", "security.super-users", "root");
    var security = broker.controls().security();
    for (String user : List.of("shop", "guest")) {
      JobError.orThrow(security.users().create(Caller.BROKER, user, PASSWORD, false).join());
    }
    TestAcls.set(security, "allow shop write topic mails");

    assertEquals(
        403, post("mails/records?id=a", "j", JobServer.basic("guest", PASSWORD)).statusCode());
    assertEquals(REPEAT, send("mails/records?id=a", "j", JobServer.basic("shop", PASSWORD)));
  }
}
