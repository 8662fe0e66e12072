package io.minikafka.broker.deadletter;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.deadletter.DeadLetterQueues.Listing;
import io.minikafka.broker.deadletter.DeadLetterQueues.RedriveRequest;
import io.minikafka.broker.groups.GroupReport;
import io.minikafka.caller.Caller;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Slow;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The manual's queue worker, in a group without any config. */
@Timeout(180)
@ExtendWith(BufferLeaks.class)
@NullMarked
class DefaultQueueTest {
  @TempDir Path directory;
  private EmbeddedBroker broker;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory.resolve("data"), "audit.enabled", "true");
    broker.createTopic("jobs", 1);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void workerRunsEarlierJobsAndSkipsAbortedOnes() throws Exception {
    produce("early");
    produceAborted("aborted");
    produce("late");
    assertEquals(List.of("early#1", "late#1"), work(2, _ -> ACCEPT));
  }

  @Test
  void releasedJobWaitsWhileLaterOnesRun() throws Exception {
    produce("flaky");
    work(1, _ -> RELEASE);
    broker.moveClock(-5_000);
    produce("next");
    assertEquals(List.of("next#1"), work(1, _ -> ACCEPT));
    broker.moveClock(17_000);
    assertEquals(List.of("flaky#2"), work(1, _ -> ACCEPT));
  }

  @Test
  @Slow
  void jobSurvivesAnOutageOfAMinute() throws Exception {
    produce("job");
    Instant recovery = Instant.now().plusSeconds(60);
    try (var worker = worker()) {
      List<AcknowledgeType> results = new ArrayList<>();
      while (!results.contains(ACCEPT) && results.size() < 5) {
        poll(worker, _ -> Instant.now().isBefore(recovery) ? RELEASE : ACCEPT)
            .forEach(run -> results.add(run.result));
      }
      assertEquals(ACCEPT, results.getLast(), results::toString);
    }
    assertEquals(List.of(), listed(Caller.BROKER));
  }

  @Test
  void settingRestoresKafkasValues() throws Exception {
    broker.restart(
        "group.defaults",
        "share.auto.offset.reset=latest,share.isolation.level=read_uncommitted,share.retry.backoff.ms=0");
    produce("early");
    startGroup();
    produceAborted("aborted");
    assertEquals(
        List.of("aborted#1", "aborted#2"), work(2, job -> job.endsWith("#1") ? RELEASE : ACCEPT));
  }

  @Test
  void groupKeepsThePositionThatItGotUnderOtherDefaults() throws Exception {
    broker.restart("group.defaults", "share.auto.offset.reset=latest");
    produce("skipped");
    startGroup();
    broker.restart("group.defaults", "");
    produce("new");
    assertEquals(List.of("new#1"), work(1, _ -> ACCEPT));
  }

  @Test
  void failedJobIsSentBackAfterARestart() throws Exception {
    produce("good", "bad", "worse");
    work(3, job -> job.startsWith("good") ? ACCEPT : REJECT);
    broker.restart();
    assertEquals(List.of("jobs 1-3 REJECTED"), listed(Caller.BROKER));
    assertEquals(2, value(queues().redrive(Caller.BROKER, request(true))).originals());

    var both = List.of(new LetterRange("jobs", 0, 0, 1), new LetterRange("jobs", 0, 2, 3));
    assertEquals(
        1,
        value(queues().redrive(Caller.BROKER, new RedriveRequest("workers", both, false, false)))
            .originals());
    assertEquals("2", broker.auditEvents("group.redrive").getFirst().details().get("firstOffset"));
    assertEquals(List.of("worse#1"), work(1, _ -> ACCEPT));
    assertEquals(1, redrive().originals());
    assertEquals(List.of("bad#1"), work(1, _ -> ACCEPT));
    assertEquals(0, redrive().originals());
    assertEquals(List.of(), listed(Caller.BROKER));
  }

  @Test
  void manySeparateFailuresReturnInOneRequest() throws Exception {
    produce(IntStream.range(0, 500).mapToObj(i -> i % 2 + "job").toArray(String[]::new));
    work(500, job -> job.startsWith("0") ? REJECT : ACCEPT);
    assertEquals(new Redriven(250, 0, 0, List.of(), List.of()), redrive());
    assertEquals(List.of("0job#1"), work(250, _ -> ACCEPT).stream().distinct().toList());
  }

  @Test
  void deletedRecordsAndTopicsHaveNoFailures() throws Exception {
    reject("a", "b", "c");
    try (var admin = broker.admin()) {
      admin
          .deleteRecords(Map.of(new TopicPartition("jobs", 0), RecordsToDelete.beforeOffset(2)))
          .all()
          .get();
      assertEquals(List.of("jobs 2-3 REJECTED"), listed(Caller.BROKER));
      assertEquals(1, value(queues().redrive(Caller.BROKER, request(true))).originals());
      admin.deleteTopics(List.of("jobs")).all().get();
    }
    broker.createTopic("jobs", 1);
    produce("x", "y", "z");
    work(3, _ -> ACCEPT);
    assertEquals(0, redrive().originals());
  }

  @Test
  void recordThatCompactionRemovedCountsAsMissing() throws Exception {
    broker.restart("storage.retention-check-interval-ms", "100");
    try (var admin = broker.admin()) {
      admin.deleteTopics(List.of("jobs")).all().get();
    }
    broker.createTopic("jobs", 1, "cleanup.policy", "compact", "max.compaction.lag.ms", "60000");
    reject("old", "new");
    assertEquals(
        new Redriven(2, 0, 0, List.of(), List.of(new LetterRange("jobs", 0, 0, 2))),
        value(queues().redrive(Caller.BROKER, request(true))));
    broker.moveClock(120_000);
    await(() -> value(queues().redrive(Caller.BROKER, request(true))).missing() == 1);
    assertEquals(new Redriven(1, 0, 1, List.of(), List.of()), redrive());
    assertEquals(List.of("new#1"), work(1, _ -> ACCEPT));
  }

  @Test
  void backupHasTheFailures() throws Exception {
    reject("bad");
    Path restored = Files.createDirectory(directory.resolve("restored"));
    new Restore(new LocalDisk(), restored)
        .run(new ByteArrayInputStream(broker.archive()), new ArchiveReader.Listener() {});
    broker.close();
    broker = EmbeddedBroker.start(restored);
    assertEquals(1, redrive().originals());
    assertEquals(List.of("bad#1"), work(1, _ -> ACCEPT));
  }

  @Test
  void listingNeedsDescribeAndSendingBackNeedsReadOnTheTopic() throws Exception {
    reject("secret");
    Path password = Files.writeString(directory.resolve("password"), TestAcls.PASSWORD);
    broker.restart("security.enabled", "true", "security.admin-password-file", password.toString());
    var alice = new Caller(1, "alice", "", "127.0.0.1");
    TestAcls.set(broker.controls().security(), "allow bob all topic jobs");
    assertEquals(List.of(), listed(alice));
    TestAcls.set(broker.controls().security(), "allow alice describe topic jobs");
    assertEquals(List.of("jobs 0-1 REJECTED"), listed(alice));
    assertEquals(
        BrokerError.FORBIDDEN,
        assertInstanceOf(Result.Refused.class, queues().redrive(alice, request(false)).get())
            .refusal()
            .error());
    TestAcls.set(broker.controls().security(), "allow alice read topic jobs");
    assertEquals(1, value(queues().redrive(alice, request(false))).originals());
  }

  private void produce(String... jobs) {
    try (var producer = broker.producer()) {
      for (String job : jobs) {
        var _ = producer.send(record(job));
      }
    }
  }

  private void produceAborted(String job) throws Exception {
    try (var producer = broker.producer("transactional.id", "t")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record(job)).get();
      producer.abortTransaction();
    }
  }

  private static ProducerRecord<byte[], byte[]> record(String job) {
    return new ProducerRecord<>("jobs", "key".getBytes(UTF_8), job.getBytes(UTF_8));
  }

  private void reject(String... jobs) throws Exception {
    produce(jobs);
    work(jobs.length, _ -> REJECT);
  }

  /** Polls until the group has stored its start offset. */
  private void startGroup() throws Exception {
    try (var worker = worker()) {
      await(() -> {
        assertEquals(List.of(), poll(worker, _ -> ACCEPT));
        return broker.controls().groups().describe("workers").get()
                instanceof Result.Done<GroupReport>(var group)
            && group.lag().partitions().stream().anyMatch(one -> one.commit().isPresent());
      });
    }
  }

  /** Runs a worker until it has received this many jobs, and returns them as VALUE#ATTEMPT. */
  private List<String> work(int count, Function<String, AcknowledgeType> process) throws Exception {
    List<String> jobs = new ArrayList<>();
    try (var worker = worker()) {
      await(() -> {
        poll(worker, process).forEach(run -> jobs.add(run.job));
        return jobs.size() >= count;
      });
    }
    return jobs;
  }

  private record Run(String job, AcknowledgeType result) {}

  private static List<Run> poll(
      KafkaShareConsumer<String, String> worker, Function<String, AcknowledgeType> process) {
    List<Run> runs = new ArrayList<>();
    for (var record : worker.poll(Duration.ofMillis(50))) {
      String job = record.value() + "#" + record.deliveryCount().orElseThrow();
      runs.add(new Run(job, process.apply(job)));
      worker.acknowledge(record, runs.getLast().result);
    }
    worker.commitSync().values().forEach(error -> assertEquals(Optional.empty(), error));
    return runs;
  }

  private KafkaShareConsumer<String, String> worker() {
    var config =
        broker.clientConfig(
            "group.id", "workers",
            "share.acknowledgement.mode", "explicit",
            "share.acquire.mode", "record_limit",
            "max.poll.records", "10");
    var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("jobs"));
    return worker;
  }

  private List<String> listed(Caller caller) throws Exception {
    Listing listing = value(queues().list(caller, "workers", List.of()));
    return listing.dropped().stream()
        .map(one -> "%s %d-%d %s".formatted(one.topic(), one.first(), one.end(), one.reason()))
        .toList();
  }

  private Redriven redrive() throws Exception {
    return value(queues().redrive(Caller.BROKER, request(false)));
  }

  private static RedriveRequest request(boolean validateOnly) {
    return new RedriveRequest("workers", List.of(), false, validateOnly);
  }

  private DeadLetterQueues queues() {
    return broker.controls().deadLetters();
  }

  private static <T> T value(CompletableFuture<Result<T>> result) throws Exception {
    if (result.get() instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result.get());
  }
}
