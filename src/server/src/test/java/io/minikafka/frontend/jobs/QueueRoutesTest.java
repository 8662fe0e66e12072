package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.HttpWorker.header;
import static io.minikafka.security.TestAcls.PASSWORD;
import static io.minikafka.security.TestAcls.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.TopicPartition;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.audit.AuditEvent;
import io.minikafka.broker.queue.admin.QueueAdministration;
import io.minikafka.broker.queue.admin.QueuedJobPage;
import io.minikafka.broker.queue.admin.QueuedJobQuery;
import io.minikafka.caller.Caller;
import io.minikafka.group.DeliveryStop;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.group.share.QueueView.Cursor;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Poll;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The counts and lists of a queue over HTTP, and the service that all interfaces share. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@NullMarked
class QueueRoutesTest {
  private static final String GROUP = "/v1/groups/workers";
  private static final String SLOW =
      "share.retry.backoff.ms=3600000,share.record.lock.duration.ms=3600000";

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private JobServer server;
  private HttpWorker worker;
  private QueueAdministration queues;
  private String[] login = {};

  private void start(int partitions, String... settings) {
    List<String> all = new ArrayList<>(List.of("group.defaults", SLOW, "audit.enabled", "true"));
    all.addAll(List.of(settings));
    broker = EmbeddedBroker.start(directory, all.toArray(String[]::new));
    broker.createTopic("jobs", partitions);
    server = new JobServer(broker);
    worker = new HttpWorker(server);
    queues = broker.controls().queues();
  }

  @AfterEach
  void stop() {
    server.close();
    broker.close();
  }

  /** Leaves k0 finished, k1 running, k2 retrying, k3 failed and k4 waiting. */
  private void addJobInEveryState() {
    IntStream.range(0, 5).forEach(i -> send("jobs", "k" + i));
    settle(worker.take(), "accept", "");
    worker.take();
    settle(worker.take(), "release", "timeout");
    settle(worker.take(), "reject", "no \"such\" mailbox");
  }

  @Test
  void countsSayWhyDeliveryHasStoppedAndHowManyFailuresAreForgotten() {
    start(1);
    var full =
        new QueueStatus.Topic("full", JobCounts.NONE, true, Optional.of(DeliveryStop.MEMORY), 7);
    var fine = new QueueStatus.Topic("fine", JobCounts.NONE, true);
    JsonObject json =
        QueueHandler.status(
            new QueueStatus("g", List.of(fine, full), OptionalLong.empty(), OptionalLong.empty()),
            Map.of());

    for (JsonObject counts : List.of(json, json.getJsonObject("topics").getJsonObject("full"))) {
      assertEquals("memory", counts.getJsonObject("stopped").getString("code"));
      assertEquals(7, counts.getLong("forgotten"));
    }
    JsonObject healthy = json.getJsonObject("topics").getJsonObject("fine");
    assertFalse(healthy.containsKey("stopped") || healthy.containsKey("forgotten"));
  }

  @Test
  void snoozedJobsWaitForTheirDelayAndUseNoAttempt() {
    start(1);
    List.of("a", "b").forEach(key -> send("jobs", key));
    String first = HttpWorker.header(worker.take(), JobHeaders.RECEIPT);
    String second = HttpWorker.header(worker.take(), JobHeaders.RECEIPT);
    assertEquals(204, server.post("/v1/receipts/" + first + "/return?delay=1h", "").statusCode());
    String body = "{\"return\":[{\"receipt\":\"%s\",\"delayMs\":86400000}]}".formatted(second);
    assertEquals(200, server.post(GROUP + "/topics/jobs/work?max=0", body).statusCode());

    assertEquals(List.of(), worker.drain());
    for (int hours : new int[] {2, 23}) {
      broker.moveClock(hours * 3_600_000L);
      assertEquals(
          List.of("#1"),
          worker.drain().stream().map(job -> job.substring(job.indexOf('#'))).toList());
    }
  }

  @Test
  void countsAndListsEveryState() throws Exception {
    start(1);
    addJobInEveryState();

    String counts =
        "\"waiting\":1,\"running\":1,\"retrying\":1,\"failed\":1,\"waitingAtMost\":false";
    assertEquals(
        "{%1$s,\"paused\":false,\"hasWorkers\":true,\"topics\":{\"jobs\":{%1$s}}}"
            .formatted(counts),
        get("").body());
    assertEquals(
        List.of(
            "k1 running 1",
            "k2 retrying 1 timeout",
            "k3 failed 1 rejected no \"such\" mailbox",
            "k4 waiting"),
        jobs(""));
    assertEquals(List.of("k2 retrying 1 timeout"), jobs("state=retrying"));
    JsonNode running = json("/jobs?state=running").at("/jobs/0");
    assertEquals("http:anonymous:jobs", running.get("owner").asText());
    long lockMs = running.get("until").asLong() - running.get("since").asLong();
    assertEquals(60, Math.round(lockMs / 60_000.0));
  }

  @Test
  void keyFindsItsJobsInAnyStateOrSaysWhyNot() throws Exception {
    start(1);
    addJobInEveryState();
    send("jobs", "k3");

    assertEquals(List.of("k0 finished"), jobs("key=k0"));
    assertEquals(List.of("k3 waiting", "k3 failed 1 rejected no \"such\" mailbox"), jobs("key=k3"));
    assertEquals(List.of("k3 waiting"), jobs("key=k3&state=waiting"));
    assertEquals("No job with this key is in this state.", note("key=k3&state=running"));
    assertEquals("No job with this key has reached this group's topics.", note("key=k"));
    assertFalse(json("/jobs?key=k0").has("notes"));

    try (var admin = broker.admin()) {
      var partition = new org.apache.kafka.common.TopicPartition("jobs", 0);
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1))).all().get();
    }
    assertTrue(note("key=k0").contains("its record is deleted"));
    assertEquals(List.of("Offset 0 of jobs-0 is deleted."), at(0).notes());
    assertEquals(List.of("Offset 9 of jobs-0 has no job."), at(9).notes());
    assertEquals(State.FAILED, at(3).jobs().getFirst().status().state());
  }

  @Test
  void pagesReachEveryJobOnce() throws Exception {
    start(3);
    try (var producer = broker.producer()) {
      IntStream.range(0, 450).forEach(i -> produce(producer, i % 3, i % 2 == 0 ? "even" : "k" + i));
    }
    for (int i = 0; i < 120; i++) {
      settle(worker.take(), "reject", "wrong");
    }

    assertEquals(100, json("/jobs").get("jobs").size());
    for (var entry :
        Map.of("", 450, "state=failed", 120, "state=waiting", 330, "key=even", 225).entrySet()) {
      List<String> positions =
          all(entry.getKey()).stream()
              .map(job -> job.get("partition") + ":" + job.get("offset"))
              .toList();
      assertEquals(entry.getValue(), positions.size(), entry.getKey());
      assertEquals(entry.getValue(), positions.stream().distinct().toList().size(), entry.getKey());
    }
  }

  @Test
  void abortedRecordsAndMarkersAreNotJobs() throws Exception {
    start(1);
    worker.drain();
    try (var producer = broker.producer("transactional.id", "t")) {
      producer.initTransactions();
      for (String key : List.of("first", "aborted", "last")) {
        producer.beginTransaction();
        IntStream.range(0, key.equals("aborted") ? 5_000 : 1)
            .forEach(_ -> produce(producer, 0, key));
        producer.flush();
        if (key.equals("aborted")) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    var partition = broker.data().topics().topic("jobs").orElseThrow().partitions().getFirst();
    Poll.await(() -> partition.lastStableOffset() == 5_005);

    assertTrue(json("").get("waitingAtMost").asBoolean());
    assertEquals(List.of("first waiting", "last waiting"), jobs("state=waiting"));
    assertEquals(List.of(), jobs("key=aborted"));
    assertEquals(List.of(), at(1).jobs());
  }

  @Test
  void purgeLeavesWhatItsPreviewDidNotShow() throws Exception {
    start(1);
    addJobInEveryState();
    var preview = done(purge(false, "", true).join());
    var failed = done(purge(true, "", true).join());
    assertEquals(List.of(2L, 1L, 1L), List.of(preview.jobs(), preview.running(), failed.jobs()));
    send("jobs", "k5");

    assertRefused("not from a validation of the same purge", purge(true, preview.token(), false));
    assertRefused("not from a validation", purge(false, preview.token() + ",", false));
    assertEquals(2, done(purge(false, preview.token(), false).join()).jobs());
    send("jobs", "k6");
    broker.moveClock(10);
    settle(worker.take(), "reject", "");
    assertEquals(1, done(purge(true, failed.token(), false).join()).jobs());

    assertEquals(List.of("k1 running 1", "k5 failed 1 rejected", "k6 waiting"), jobs(""));
    assertEquals(
        List.of(Map.of("jobs", "2", "running", "1"), Map.of("failed", "1")),
        broker.auditEvents("group.purge").stream()
            .filter(event -> event.result().equals("ok"))
            .map(AuditEvent::details)
            .toList());
  }

  @Test
  void explainsBadRequests() throws Exception {
    start(1);
    assertError(404, "there is no group 'workers'", get(""));
    assertError(404, "there is no group 'workers'", get("/jobs"));
    try (var admin = broker.admin()) {
      var offset =
          Map.of(new org.apache.kafka.common.TopicPartition("jobs", 0), new OffsetAndMetadata(0));
      admin.alterConsumerGroupOffsets("readers", offset).all().get();
    }
    assertError(409, "not a share group", server.send(server.request("/v1/groups/readers")).join());

    worker.drain();
    assertError(405, "only GET", server.post(GROUP, ""));
    assertError(400, "must be waiting", get("/jobs?state=done"));
    assertError(400, "only by key", get("/jobs?state=finished"));
    assertError(400, "must not be empty", get("/jobs?key="));
    assertError(400, "exceeds 4096", get("/jobs?key=" + "k".repeat(4097)));
    for (String cursor : List.of("x", "WAITING:jobs:0", "FAILED:x", "KEY:jobs:0:0")) {
      assertError(400, "token", get("/jobs?cursor=" + cursor));
    }
    assertEquals(List.of(), jobs("cursor=WAITING:jobs:0:" + Long.MAX_VALUE));
  }

  @Test
  void callerSeesOnlyTheTopicsThatItMayRead() throws Exception {
    start(1, "security.enabled", "true", "security.super-users", "root");
    broker.createTopic("secret", 1);
    var security = broker.controls().security();
    done(security.users().create(Caller.BROKER, "ops", PASSWORD, false).join());
    TestAcls.set(security, "allow ops all group workers", "allow ops all topic *");
    login = JobServer.basic("ops", PASSWORD);
    for (String topic : List.of("jobs", "secret")) {
      send(topic, topic);
      send(topic, topic);
      settle(server.post(GROUP + "/topics/" + topic + "/next", "", login), "reject", topic);
    }

    TestAcls.set(security, "allow ops read group workers", "allow ops read topic jobs");
    assertEquals(List.of("jobs failed 1 rejected jobs", "jobs waiting"), jobs(""));
    assertEquals(List.of(), jobs("key=secret"));
    assertEquals("The jobs of topics that you may not read are left out.", note(""));
    assertFalse(get("").body().contains("secret"));
    var ops = new Caller(1, "User:ops", "test", "");
    var secret = Optional.of(new Cursor(new TopicPartition("secret", 0), 1));
    assertRefused(
        "READ",
        queues.listJobs(ops, new QueuedJobQuery("workers", Optional.empty(), "", secret, 0, "")));
    assertRefused("a topic of this request", queues.purge(ops, "workers", false, "", true));
    assertTrue(
        broker.auditEvents("records.search").stream()
            .allMatch(event -> event.resource().equals("jobs")));
    assertFalse(broker.auditEvents("records.search").isEmpty());

    TestAcls.set(security, "allow ops describe group workers", "allow ops read topic jobs");
    assertEquals(1, json("").get("waiting").asInt());
    assertError(403, "READ", get("/jobs"));
    TestAcls.set(security, "allow ops read topic jobs");
    assertError(403, "DESCRIBE", get(""));
  }

  private CompletableFuture<Result<QueueAdministration.Purged>> purge(
      boolean failed, String token, boolean validateOnly) {
    return queues.purge(Caller.BROKER, "workers", failed, token, validateOnly);
  }

  private QueuedJobPage at(long offset) {
    var position = Optional.of(new Cursor(new TopicPartition("jobs", 0), offset));
    var query = new QueuedJobQuery("workers", Optional.empty(), "", position, 0, "");
    return done(queues.listJobs(Caller.BROKER, query).join());
  }

  private void send(String topic, String key) {
    assertEquals(
        200, server.post("/v1/topics/" + topic + "/records?key=" + key, "j", login).statusCode());
  }

  private static void produce(KafkaProducer<byte[], byte[]> producer, int partition, String key) {
    var _ =
        producer.send(new ProducerRecord<>("jobs", partition, key.getBytes(UTF_8), new byte[1]));
  }

  private void settle(HttpResponse<String> job, String action, String error) {
    String path = "/v1/receipts/" + header(job, JobHeaders.RECEIPT) + "/" + action;
    assertEquals(204, server.post(path, error, login).statusCode());
  }

  private HttpResponse<String> get(String path) {
    return server.send(server.request(GROUP + path, login)).join();
  }

  private JsonNode json(String path) throws Exception {
    HttpResponse<String> response = get(path);
    assertEquals(200, response.statusCode(), response.body());
    return new ObjectMapper().readTree(response.body());
  }

  private String note(String query) throws Exception {
    return json("/jobs?" + query).at("/notes/0").asText();
  }

  private List<JsonNode> all(String query) throws Exception {
    List<JsonNode> jobs = new ArrayList<>();
    JsonNode page = json("/jobs?" + query);
    page.get("jobs").forEach(jobs::add);
    while (page.has("cursor")) {
      page = json("/jobs?cursor=" + page.get("cursor").asText() + "&" + query);
      page.get("jobs").forEach(jobs::add);
    }
    return jobs;
  }

  /** Each job's key, state, attempt, failure and error. */
  private List<String> jobs(String query) throws Exception {
    List<String> fields = List.of("/key", "/state", "/attempt", "/failure", "/lastError/text");
    return all(query).stream()
        .map(
            job -> fields.stream().map(job::at).filter(JsonNode::isValueNode).map(JsonNode::asText))
        .map(words -> String.join(" ", words.toList()))
        .toList();
  }

  private static void assertError(int status, String text, HttpResponse<String> response) {
    assertEquals(status, response.statusCode(), response.body());
    assertTrue(response.body().contains(text), response.body());
  }

  private static void assertRefused(String text, CompletableFuture<? extends Result<?>> result) {
    String message = assertInstanceOf(Result.Refused.class, result.join()).refusal().message();
    assertTrue(message.contains(text), message);
  }
}
