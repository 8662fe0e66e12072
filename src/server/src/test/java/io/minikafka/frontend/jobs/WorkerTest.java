package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.HttpWorker.NEXT;
import static io.minikafka.frontend.jobs.HttpWorker.header;
import static io.minikafka.frontend.jobs.HttpWorker.name;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.deadletter.DeadLetterQueues.RedriveRequest;
import io.minikafka.broker.groups.GroupReport;
import io.minikafka.broker.groups.PartitionLag;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.net.http.HttpSettings;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.security.quota.Quotas;
import io.minikafka.suite.Poll;
import io.vertx.core.Context;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Takes jobs and settles their receipts over HTTP. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@NullMarked
class WorkerTest {
  private static final String RECORDS = "/v1/topics/jobs/records";
  private static final String SPILL_FILE = "response.tmp";
  private static final String[] NO_RETRY_DELAY = {"group.defaults", "share.retry.backoff.ms=0"};

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private JobServer server;
  private HttpWorker worker;
  private UUID topicId;

  @BeforeEach
  void start() {
    serve(EmbeddedBroker.start(directory.resolve("data"), NO_RETRY_DELAY), JobServer.DEFAULTS);
    topicId = broker.createTopic("jobs", 1);
  }

  private void serve(EmbeddedBroker started, HttpSettings settings) {
    broker = started;
    server = new JobServer(broker, settings);
    worker = new HttpWorker(server);
  }

  @AfterEach
  void stop() throws Exception {
    try {
      Poll.await(() -> broker.server().memory().usedBytes() == 0);
    } finally {
      server.close();
      broker.close();
    }
  }

  @Test
  void jobHasItsRecordAndItsDelivery() throws Exception {
    send("first");
    server.post(RECORDS + "?key=a+%FF", "second", JobHeaders.HEADERS, "set-cookie=x&flag");
    assertEquals("absent", header(worker.take(), JobHeaders.KEY));

    HttpResponse<String> job = worker.take();
    assertEquals("second#1", name(job));
    Map.of(
            JobHeaders.PARTITION,
            "0",
            JobHeaders.OFFSET,
            "1",
            JobHeaders.LOCK_MS,
            "30000",
            JobHeaders.KEY,
            "a%20%FF",
            JobHeaders.HEADERS,
            "set-cookie=x&flag",
            JobHeaders.NULL,
            "absent",
            "set-cookie",
            "absent",
            "content-type",
            "application/octet-stream",
            "x-content-type-options",
            "nosniff",
            "cache-control",
            "no-store")
        .forEach((name, value) -> assertEquals(value, header(job, name), name));
    assertEquals(2, lag().inFlight().orElseThrow());
    assertEquals(204, worker.settle(job, "renew"));
    assertEquals(204, worker.settle(job, "accept"));
    assertEquals(410, worker.settle(job, "accept"));
    assertEquals(1, lag().lagRecords().orElseThrow());
    assertEquals("http:anonymous:jobs", report().members().getFirst().view().member());
    assertEquals("http", report().members().getFirst().clientId());
  }

  @Test
  void nullEmptyAndOversizedFieldsOfAKafkaRecord() {
    var large = new ProducerRecord<>("jobs", new byte[9_000], new byte[0]);
    large.headers().add("large", new byte[9_000]).add("small", new byte[] {'1'});
    try (var producer = broker.producer()) {
      var _ = producer.send(new ProducerRecord<>("jobs", 0, 1234L, new byte[0], (byte[]) null));
      var _ = producer.send(large);
    }
    HttpResponse<String> tombstone = worker.take();
    assertEquals("true", header(tombstone, JobHeaders.NULL));
    assertEquals("1234", header(tombstone, JobHeaders.TIMESTAMP));
    assertEquals("", header(tombstone, JobHeaders.KEY));
    HttpResponse<String> truncated = worker.take();
    assertEquals("#1", name(truncated));
    assertEquals("absent", header(truncated, JobHeaders.NULL));
    assertEquals("true", header(truncated, JobHeaders.TRUNCATED));
    assertEquals("small=1", header(truncated, JobHeaders.HEADERS));
  }

  @Test
  void badRequestsGetTheirStatus() throws Exception {
    for (String wait : List.of("61s", "5", "-1s", "soon", "")) {
      assertEquals(400, worker.next(wait).join().statusCode(), wait);
    }
    assertEquals(204, worker.next("0").join().statusCode());
    assertEquals(204, worker.next("1ms").join().statusCode());
    assertEquals(400, status("/v1/groups/a%0Ab/topics/jobs/next?wait=0s"));
    assertEquals(204, status("/v1/groups/a%2F%C3%A4/topics/jobs/next?wait=0s"));
    assertEquals(404, status("/v1/groups/workers/topics/other/next"));
    assertEquals(404, status("/v1/groups/workers/topics/__consumer_offsets/next"));
    assertEquals(400, status("/v1/receipts/garbage/accept"));

    try (var consumer = broker.consumer("group.id", "readers")) {
      consumer.subscribe(List.of("jobs"));
      Poll.await(
          () -> consumer.poll(Duration.ofMillis(50)).isEmpty() && !consumer.assignment().isEmpty());
      assertEquals(409, status("/v1/groups/readers/topics/jobs/next?wait=0s"));
    }
    configure("share.renew.acknowledge.enable", "false");
    send("job");
    assertEquals(409, worker.settle(worker.take(), "renew"));
  }

  @Test
  void scheduleHandsOutNoJobBeforeItsTime() {
    broker.createTopic("later", 1, "schedule.target.topic", "jobs");
    server.post("/v1/topics/later/records?key=a&at=%2B1d", "tomorrow");
    server.post("/v1/topics/later/records?key=b&at=now", "today");

    SendTest.assertError(
        400, "its target 'jobs'", server.post("/v1/groups/workers/topics/later/next", ""));
    assertEquals("today#1", name(worker.take()));
  }

  @Test
  void skipsMarkersAndAbortedJobsWithoutWaiting() throws Exception {
    try (var producer = broker.producer("transactional.id", "t", "linger.ms", "0")) {
      producer.initTransactions();
      for (String job : List.of("aborted", "first", "aborted", "second", "aborted")) {
        producer.beginTransaction();
        if (job.equals("aborted")) {
          for (int batch = 0; batch < 5; batch++) {
            producer.send(record(job)).get();
          }
          producer.abortTransaction();
        } else {
          producer.send(record(job)).get();
          producer.commitTransaction();
        }
      }
    }
    var partition = broker.data().topics().topic("jobs").orElseThrow().partitions().getFirst();
    Poll.await(() -> partition.lastStableOffset() == 3 * 6 + 2 * 2);
    assertEquals(List.of("first#1", "second#1"), worker.drain());
    assertEquals(0, lag().lagRecords().orElseThrow());
    assertEquals(2, broker.metrics().get("minikafka.fetched.records").counter().count());
  }

  @Test
  void skipsCompactedOffsetsWithoutWaiting() throws Exception {
    broker.restart("storage.retention-check-interval-ms", "100");
    recreateTopic("cleanup.policy", "compact", "max.compaction.lag.ms", "60000");
    try (var producer = broker.producer("linger.ms", "1000")) {
      for (String job : List.of("a1", "b1", "c1", "a2", "c2")) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    "jobs", new byte[] {(byte) job.charAt(0)}, job.getBytes(UTF_8)));
      }
    }
    server.post(RECORDS + "?key=c", "c3");
    server.post(RECORDS + "?key=c", "c4");
    broker.moveClock(120_000);
    var target = JobError.orThrow(broker.data().locator().locate("jobs", 0));
    Poll.await(() -> RawRecord.read(target, 5, _ -> true) instanceof Result.Refused);
    assertEquals(List.of("b1#1", "a2#1", "c4#1"), worker.drain());
  }

  @Test
  void takesEachJobOfACompressedBatch() {
    List<String> expected = new ArrayList<>();
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      try (var producer = broker.producer("compression.type", codec, "linger.ms", "1000")) {
        for (int i = 0; i < 3; i++) {
          var _ = producer.send(record(codec + i));
          expected.add(codec + i + "#1");
        }
      }
    }
    assertEquals(expected, worker.drain());
  }

  @Test
  void streamsLargeValuesAlsoFromATemporaryFile() throws Exception {
    String large = letters(JobsReader.MAX_VALUE_BYTES);
    send(large);
    // It compresses to less than a batch's limit.
    String huge = letters(1_000).repeat(12_000);
    try (var producer =
        broker.producer("compression.type", "zstd", "max.request.size", "20000000")) {
      producer.send(record(huge)).get();
    }
    assertTrue(large.equals(worker.take().body()));
    var memory = broker.server().memory();
    long others = memory.limitBytes() / 2;
    memory.addAnswers(others);
    assertFalse(memory.hasSpaceFor(huge.length()));
    Set<Boolean> onEventLoop = ConcurrentHashMap.newKeySet();
    broker.beforeEachRead(SPILL_FILE, () -> onEventLoop.add(Context.isOnEventLoopThread()));
    assertTrue(huge.equals(worker.take().body()));
    memory.releaseAnswers(others);
    assertEquals(0, memory.failedSpills());
    assertEquals(Set.of(false), onEventLoop);
  }

  @Test
  void temporaryFileThatCannotBeReadUsesNoAttempt() throws Exception {
    try (var producer =
        broker.producer("compression.type", "zstd", "max.request.size", "20000000")) {
      producer.send(record("x".repeat(12_000_000))).get();
    }
    var memory = broker.server().memory();
    long others = memory.limitBytes() / 2;
    memory.addAnswers(others);
    broker.beforeEachRead(
        SPILL_FILE,
        () -> {
          throw new UncheckedIOException(new IOException("Input/output error"));
        });
    HttpResponse<String> failed = worker.next("60s").join();
    memory.releaseAnswers(others);
    broker.beforeEachRead(SPILL_FILE, () -> {});

    assertEquals(503, failed.statusCode());
    assertEquals("absent", header(failed, JobHeaders.RECEIPT));
    assertEquals("1", header(worker.take(), JobHeaders.ATTEMPT));
  }

  @Test
  void disconnectDuringALargeValueFreesItsMemory() throws Exception {
    try (var producer =
        broker.producer("compression.type", "zstd", "max.request.size", "20000000")) {
      producer.send(record("x".repeat(15_000_000))).get();
    }
    try (Socket socket = open(NEXT)) {
      assertEquals("HTTP/1.1 200", new String(socket.getInputStream().readNBytes(12), UTF_8));
    }
    Poll.await(() -> broker.server().memory().usedBytes() == 0);
    assertEquals(1, lag().inFlight().orElseThrow(), "a lost response keeps its lock");
  }

  @Test
  void quotaCountsOnlyTheRecordOfALargeBatch() throws Exception {
    try (var producer = broker.producer("linger.ms", "10000", "batch.size", "1000000")) {
      for (int i = 0; i < 500; i++) {
        var _ = producer.send(record("x".repeat(1_000)));
      }
    }
    limitFetchRate(20_000);
    for (int i = 0; i < 10; i++) {
      worker.take();
    }

    limitFetchRate(20);
    worker.take();
    HttpResponse<String> refused = worker.next("60s").join();
    assertEquals(429, refused.statusCode());
    assertTrue(Integer.parseInt(header(refused, "retry-after")) > 1);
    limitFetchRate(1_000_000);
    assertEquals("1", header(worker.take(), JobHeaders.ATTEMPT));
  }

  @Test
  void limitsTheWaitingRequestsButNotTheOthers() throws Exception {
    server.close();
    serve(broker, new HttpSettings(8, 60_000, 0, 60_000));
    broker.createTopic("other", 1);
    disconnectFourWaitingRequests();

    var waiting = Stream.generate(() -> worker.next("60s")).limit(4).toList();
    Poll.await(() -> waiting.stream().anyMatch(CompletableFuture::isDone));
    assertEquals("1", header(worker.next("60s").join(), "retry-after"));
    assertEquals(204, worker.next("0s").join().statusCode());
    server.post("/v1/topics/other/records", "available");
    assertEquals(
        204, worker.settle(server.post("/v1/groups/workers/topics/other/next", ""), "accept"));

    IntStream.range(0, 3).forEach(_ -> send("job"));
    assertEquals(
        List.of("200 1", "200 1", "200 1", "429 absent"),
        waiting.stream()
            .map(CompletableFuture::join)
            .map(response -> response.statusCode() + " " + header(response, JobHeaders.ATTEMPT))
            .sorted()
            .toList());
    assertEquals(204, worker.next("1ms").join().statusCode());
  }

  /** One of them is refused, which shows that the others are waiting. */
  private void disconnectFourWaitingRequests() throws Exception {
    String path = NEXT + "?wait=60s";
    try (Socket a = open(path);
        Socket b = open(path);
        Socket c = open(path);
        Socket d = open(path)) {
      Poll.await(() -> available(a) + available(b) + available(c) + available(d) > 0);
    }
    // The server's only event loop sees the disconnects before it finishes this request.
    assertEquals(204, worker.next("0s").join().statusCode());
  }

  private static int available(Socket socket) throws IOException {
    return socket.getInputStream().available();
  }

  @Test
  void javaWorkerTakesOverAnAttemptAndHandsItBack() throws Exception {
    send("job");
    HttpResponse<String> first = worker.take();
    assertEquals(204, worker.settle(first, "release"));
    try (var java = javaWorker()) {
      Poll.await(() -> {
        var records = java.poll(Duration.ofMillis(50));
        for (var record : records) {
          assertEquals(2, (int) record.deliveryCount().orElseThrow());
          assertEquals(410, worker.settle(first, "accept"));
          assertEquals(204, worker.next("0s").join().statusCode());
          java.acknowledge(record, AcknowledgeType.RELEASE);
        }
        return !records.isEmpty();
      });
    }
    assertEquals("job#3", name(worker.take()));
  }

  @Test
  void javaAndHttpWorkersGetEachJobOnce() throws Exception {
    try (var admin = broker.admin()) {
      admin.createPartitions(Map.of("jobs", NewPartitions.increaseTo(3))).all().get();
    }
    List<String> jobs = IntStream.range(100, 400).mapToObj(i -> "job" + i).toList();
    jobs.subList(0, 100).forEach(this::send);
    try (var producer = broker.producer("compression.type", "lz4")) {
      for (String job : jobs.subList(100, 300)) {
        var _ = producer.send(record(job));
      }
    }
    // The HTTP worker holds a job until the Java worker has had one.
    HttpResponse<String> held = worker.take();
    var done = new ConcurrentLinkedQueue<String>();
    try (var java = javaWorker();
        var threads = Executors.newCachedThreadPool()) {
      Poll.await(() -> acceptAll(java, done));
      assertEquals(2, report().members().size());
      var others =
          Stream.generate(() -> threads.submit(() -> done.addAll(worker.drain())))
              .limit(3)
              .toList();
      assertEquals(204, worker.settle(held, "accept"));
      done.add(name(held));
      Poll.await(() -> !acceptAll(java, done) && done.size() >= jobs.size());
      for (var other : others) {
        other.get();
      }
    }
    assertEquals(jobs.stream().map(job -> job + "#1").toList(), done.stream().sorted().toList());
    assertEquals(List.of(), worker.drain());
  }

  /** Returns whether the poll had a job. */
  private static boolean acceptAll(KafkaShareConsumer<String, String> java, Queue<String> done) {
    var records = java.poll(Duration.ofMillis(50));
    for (var record : records) {
      done.add(record.value() + "#" + record.deliveryCount().orElseThrow());
      java.acknowledge(record);
    }
    java.commitSync().values().forEach(error -> assertEquals(Optional.empty(), error));
    return !records.isEmpty();
  }

  @Test
  void failedJobsAreSentBackWithNewReceipts() throws Exception {
    send("rejected");
    HttpResponse<String> rejected = worker.take();
    assertEquals(204, worker.settle(rejected, "reject"));
    send("exhausted");
    for (int attempt = 1; attempt <= 5; attempt++) {
      assertEquals(204, worker.settle(worker.take(), "release"));
    }
    assertEquals(List.of(), worker.drain());
    assertEquals(2, redrive());
    HttpResponse<String> again = worker.take();
    assertEquals("rejected#1", name(again));
    assertEquals(410, worker.settle(rejected, "accept"));
    assertEquals(List.of("exhausted#1"), worker.drain());

    broker.createTopic("dlq.jobs", 1, "errors.deadletterqueue.group.enable", "true");
    configure("errors.deadletterqueue.topic.name", "dlq.jobs");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    assertEquals(204, worker.settle(again, "reject"));
    assertEquals("rejected", server.post("/v1/groups/mail/topics/dlq.jobs/next", "").body());
  }

  @Test
  void releasedJobWaitsForItsRetryDelay() {
    broker.restart("group.defaults", "share.retry.backoff.ms=3600000");
    send("job");
    assertEquals(204, worker.settle(worker.take(), "release"));
    assertEquals(List.of(), worker.drain());
    broker.moveClock(Duration.ofHours(2).toMillis());
    assertEquals(List.of("job#2"), worker.drain());
  }

  @Test
  void restartKeepsLocksAndAcknowledgements() {
    send("accepted");
    send("locked");
    assertEquals(204, worker.settle(worker.take(), "accept"));
    HttpResponse<String> locked = worker.take();
    broker.restart();
    assertEquals(List.of(), worker.drain());
    assertEquals(204, worker.settle(locked, "return"));
    assertEquals(410, worker.settle(locked, "accept"));
    assertEquals(List.of("locked#1"), worker.drain());
  }

  @Test
  void startsWhereAConfigSays() throws Exception {
    send("old");
    configure("share.auto.offset.reset", "by_duration:PT1H");
    broker.moveClock(Duration.ofHours(2).toMillis());
    assertEquals(List.of(), worker.drain());
    send("new");
    assertEquals(List.of("new#1"), worker.drain());
  }

  @Test
  void corruptRecordCostsNoAttemptsAndWaitsForItsRepair() throws Exception {
    List.of("first", "second", "third").forEach(this::send);
    Path segment = directory.resolve("data/%s/0/%020d.log".formatted(topicId, 0));
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(Files.readString(segment, ISO_8859_1).indexOf("second"));
      file.write('X');
    }
    assertEquals(204, worker.settle(worker.take(), "accept"));
    for (int i = 0; i < 6; i++) {
      HttpResponse<String> refused = worker.next("0s").join();
      assertEquals(503, refused.statusCode());
      assertTrue(refused.body().contains("jobs-0: Cannot read offset 1"), refused.body());
    }
    JobError.orThrow(
        broker
            .controls()
            .logs()
            .repair(Caller.BROKER, "jobs", 0, RepairAction.SKIP, 1, false)
            .get());
    assertEquals(List.of("third#1"), worker.drain());
  }

  @Test
  void jobsInTheBucketAreNeverReportedAsAnEmptyQueue() throws Exception {
    server.close();
    broker.close();
    var bucket = new MemoryBucket();
    serve(
        EmbeddedBroker.start(
            directory.resolve("tiered"),
            bucket::newClient,
            "bucket.recovery-point-interval-ms",
            "100"),
        JobServer.DEFAULTS);
    broker.createTopic("jobs", 1, "segment.bytes", "1048576");
    IntStream.range(0, 4).forEach(i -> send(i + letters(600_000)));
    Poll.await(() -> broker.metrics().get("minikafka.disk.used").gauge().value() < 1_200_000);
    // The restart empties the cache.
    broker.restart();

    assertEquals(503, worker.next("0s").join().statusCode());
    for (int i = 0; i < 4; i++) {
      HttpResponse<String> job = worker.take();
      assertEquals(i + " 1", job.body().charAt(0) + " " + header(job, JobHeaders.ATTEMPT));
    }
  }

  @Test
  void lostLeaseSendsNoJobAndUsesNoAttempt() throws Exception {
    var waiting = startWaiting(worker);
    server.holdsLease = false;
    produce("job");
    assertEquals(503, waiting.join().statusCode());
    server.holdsLease = true;
    HttpResponse<String> job = worker.take();
    assertEquals("job#1", name(job));
    server.holdsLease = false;
    assertEquals(503, worker.settle(job, "accept"));
  }

  @Test
  void takingAndSettlingNeedReadOnTheGroupAndTheTopic() throws Exception {
    produce("job");
    HttpWorker alice = secure("alice");
    var security = broker.controls().security();
    String group = "allow alice read group workers";
    String topic = "allow alice read topic jobs";
    assertEquals(401, worker.next("0s").join().statusCode());
    for (String one : List.of(group, topic)) {
      TestAcls.set(security, one);
      assertEquals(403, alice.next("0s").join().statusCode(), one);
    }
    TestAcls.set(security, group, topic);
    HttpResponse<String> job = alice.take();
    assertEquals("http:alice:jobs", report().members().getFirst().view().member());
    assertEquals(401, worker.settle(job, "accept"));
    for (String one : List.of(group, topic)) {
      TestAcls.set(security, one);
      assertEquals(403, alice.settle(job, "accept"), one);
    }
    TestAcls.set(security, group, topic);
    assertEquals(204, alice.settle(job, "accept"));
  }

  @Test
  void userThatIsDeletedDuringAWaitGetsNoJob() throws Exception {
    HttpWorker alice = secure("alice");
    var security = broker.controls().security();
    TestAcls.set(security, "allow * read group workers", "allow * read topic jobs");
    var waiting = startWaiting(alice);
    JobError.orThrow(security.users().delete(Caller.BROKER, "alice", false).get());
    String[] admin = JobServer.basic("admin", TestAcls.PASSWORD);
    assertEquals(200, server.post(RECORDS, "job", admin).statusCode());
    assertEquals(401, waiting.join().statusCode());
    assertEquals("job#1", name(new HttpWorker(server, admin).take()));
  }

  private HttpWorker secure(String user) throws Exception {
    Path password = Files.writeString(directory.resolve("password"), TestAcls.PASSWORD);
    broker.restart("security.enabled", "true", "security.admin-password-file", password.toString());
    var users = broker.controls().security().users();
    JobError.orThrow(users.create(Caller.BROKER, user, TestAcls.PASSWORD, false).get());
    return new HttpWorker(server, JobServer.basic(user, TestAcls.PASSWORD));
  }

  /** The group must not exist yet. */
  private CompletableFuture<HttpResponse<String>> startWaiting(HttpWorker who) throws Exception {
    var waiting = who.next("60s");
    Poll.await(() -> broker.data().coordinator().describe("workers").get().isPresent());
    return waiting;
  }

  private void send(String job) {
    assertEquals(200, server.post(RECORDS, job).statusCode());
  }

  private void produce(String job) throws Exception {
    try (var producer = broker.producer()) {
      producer.send(record(job)).get();
    }
  }

  private int status(String path) {
    return server.post(path, "").statusCode();
  }

  private Socket open(String path) throws IOException {
    return server.open("POST " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
  }

  private static ProducerRecord<byte[], byte[]> record(String job) {
    return new ProducerRecord<>("jobs", job.getBytes(UTF_8));
  }

  private static String letters(int count) {
    return new Random(1)
        .ints(count, 'a', 'z')
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private KafkaShareConsumer<String, String> javaWorker() {
    var config =
        broker.clientConfig(
            "group.id", "workers",
            "share.acknowledgement.mode", "explicit",
            "share.acquire.mode", "record_limit",
            "max.poll.records", "2");
    var java = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    java.subscribe(List.of("jobs"));
    return java;
  }

  private void recreateTopic(String... configs) throws Exception {
    broker.data().topics().delete("jobs", false).get();
    broker.createTopic("jobs", 1, configs);
  }

  private void configure(String name, String value) throws Exception {
    var set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    try (var admin = broker.admin()) {
      var group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
      admin.incrementalAlterConfigs(Map.of(group, List.of(set))).all().get();
    }
  }

  private void limitFetchRate(long bytesPerSecond) throws Exception {
    var change =
        new Quotas.Change(Optional.empty(), OptionalLong.empty(), OptionalLong.of(bytesPerSecond));
    JobError.orThrow(
        broker.controls().security().quotas().alter(Caller.BROKER, change, false).get());
  }

  private long redrive() throws Exception {
    var all = new RedriveRequest("workers", List.of(), false, false);
    return JobError.orThrow(broker.controls().deadLetters().redrive(Caller.BROKER, all).get())
        .originals();
  }

  private GroupReport report() throws Exception {
    return JobError.orThrow(broker.controls().groups().describe("workers").get());
  }

  private PartitionLag lag() throws Exception {
    return report().lag().partitions().getFirst();
  }
}
