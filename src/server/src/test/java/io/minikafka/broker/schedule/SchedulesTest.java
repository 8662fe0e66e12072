package io.minikafka.broker.schedule;

import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static io.minikafka.suite.Poll.await;
import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.Fixtures.refused;
import static io.minikafka.topic.SettingChange.reset;
import static io.minikafka.topic.SettingChange.set;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.caller.Caller;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Poll;
import io.minikafka.topic.SettingChange;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The schedule "later" delivers to "jobs", with Kafka's clients and the whole engine. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
class SchedulesTest {
  private static final String TARGET = "schedule.target.topic";
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  private final long nowMs = System.currentTimeMillis();

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private UUID id;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory.resolve("data"), "kafka.default-partitions", "3");
    id = broker.createTopic("later", 1, TARGET, "jobs", "max.message.bytes", "4MiB");
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void aCopyKeepsTheRecordWhateverTheTargetsLimits() throws Exception {
    broker.createTopic("jobs", 1, "max.message.bytes", "100");
    byte[] value = new byte[3 << 20];
    var job = new ProducerRecord<>("later", null, nowMs - DAY_MS, bytes("k"), value);
    job.headers().add("trace", bytes("1")).add("trace", null);
    try (var producer =
        broker.producer("compression.type", "zstd", "max.request.size", "4000000")) {
      producer.send(job).get();
    }

    ConsumerRecord<byte[], byte[]> copy = read(1).getFirst();
    assertEquals(nowMs - DAY_MS, copy.timestamp());
    assertArrayEquals(job.key(), copy.key());
    assertArrayEquals(value, copy.value());
    assertEquals(job.headers(), copy.headers());
  }

  @Test
  void jobsWaitForAUsableTargetAndCanBeCancelledMeanwhile() throws Exception {
    send("a", "1", nowMs - 600_000);
    send("b", "2", nowMs - 600_000);
    broker.restart();
    awaitProblem("'jobs' does not exist");
    await(() -> broker.metrics().get("minikafka.schedule.lateness").gauge().value() >= 600);
    send("a", null, nowMs);

    broker.createTopic("jobs", 1, "confluent.value.schema.validation", "true");
    awaitProblem("validates schemas");
    done(alter(Caller.BROKER, "jobs", reset("confluent.value.schema.validation")).get());

    assertEquals(List.of("2"), values(1));
    broker.awaitGauge("minikafka.schedule.lateness", 0);
    assertEquals("", status().problem());
  }

  @Test
  void aFullDiskDelaysJobsAndRepeatsNone() throws Exception {
    UUID target = broker.createTopic("jobs", 1);
    broker.noSpaceFor(file -> file.toString().contains(target.toString()));
    send("a", "1", nowMs);
    awaitProblem("cannot append to jobs-0");

    // The copy now succeeds, but its mark does not.
    broker.noSpaceFor(
        file -> file.toString().endsWith(".log") && !file.toString().contains(target.toString()));
    awaitProblem(MarkLog.TOPIC);
    send("b", "2", nowMs);
    assertEquals(List.of("1"), values(1));

    broker.noSpaceFor(_ -> false);
    assertEquals(List.of("1", "2"), values(2));
  }

  @Test
  void corruptionStopsDeliveryBecauseItCouldHideACancellation() throws Exception {
    send("a", "first", nowMs);
    send("b", "corrupt me", nowMs);
    send("c", "last", nowMs);
    broker.stop();
    Path segment = directory.resolve("data/" + id + "/0/00000000000000000000.log");
    int at = new String(Files.readAllBytes(segment), ISO_8859_1).indexOf("corrupt me");
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(at);
      file.write('X');
    }
    broker.restart();
    broker.createTopic("jobs", 1);

    awaitProblem("corrupt");
    assertEquals(0, done(topics().describe("jobs")).partitions().getFirst().logEnd());
  }

  @Test
  void aForwardJumpOfTheClockIsTrustedOnlyAfterARestart() throws Exception {
    broker.createTopic("jobs", 1);
    send("a", "1", nowMs + DAY_MS);
    await(() -> status().nextDueMs().equals(OptionalLong.of(nowMs + DAY_MS)));

    broker.moveClock(2 * DAY_MS);
    awaitProblem("the clock has jumped");
    send("b", "2", nowMs);
    assertEquals(List.of("2"), values(1));

    broker.restart();
    assertEquals(List.of("2", "1"), values(2));
  }

  @Test
  void anOpenTransactionIsReported() throws Exception {
    broker.createTopic("jobs", 1);
    try (var producer = broker.producer("transactional.id", "t")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(job("a", "1", nowMs)).get();
      awaitProblem("transaction");
      producer.commitTransaction();
    }
    assertEquals(List.of("1"), values(1));
  }

  @Test
  void deletingRecordsCancelsTheirJobs() throws Exception {
    send("a", "1", nowMs + DAY_MS);
    send("b", "2", nowMs + 2 * DAY_MS);
    await(() -> status().nextDueMs().equals(OptionalLong.of(nowMs + DAY_MS)));
    done(topics().deleteRecords(Caller.BROKER, "later", List.of(new LogStart(0, 1)), false).get());
    await(() -> status().nextDueMs().equals(OptionalLong.of(nowMs + 2 * DAY_MS)));
  }

  @Test
  void aPausedScheduleResumesWithoutRepeatingJobs() throws Exception {
    broker.createTopic("jobs", 1);
    send("a", "1", nowMs);
    values(1);
    done(alter(Caller.BROKER, "later", set(TARGET, "")).get());
    broker.restart();
    send("b", "2", nowMs);
    assertEquals(ScheduleStatus.Cause.PAUSED, status().cause());

    done(alter(Caller.BROKER, "later", set(TARGET, "jobs")).get());
    assertEquals(List.of("1", "2"), values(2));
  }

  @Test
  void recordsWithoutAKeyOrWithAWrongUnitAreRefused() throws Exception {
    Throwable keyless = assertInstanceOf(InvalidRecordException.class, sendError(null, nowMs));
    assertTrue(keyless.getMessage().contains("A job needs a key"), keyless::getMessage);
    for (long wrong : new long[] {nowMs / 1000, nowMs * 1000, nowMs + 367 * DAY_MS}) {
      Throwable error = assertInstanceOf(InvalidTimestampException.class, sendError("k", wrong));
      assertTrue(error.getMessage().contains("within 366 days"), error::getMessage);
    }
    send("k", "v", nowMs + 365 * DAY_MS);

    broker.createTopic("jobs", 1);
    var server = ClientSettings.builder(new ServerAddress("127.0.0.1", broker.port())).build();
    try (var producer = Producer.open(ProducerSettings.builder(server).build())) {
      producer.send(nativeRecord("jobs", nowMs / 1000)).get();
      producer.send(nativeRecord("later", nowMs + 365 * DAY_MS)).get();
      var error =
          assertThrows(
              ExecutionException.class, () -> producer.send(nativeRecord("later", 1)).get());
      assertTrue(error.getMessage().contains("due time in milliseconds"), error::getMessage);
    }
  }

  @Test
  void configsThatEndangerJobsAreRefused() throws Exception {
    broker.createTopic("plain", 1);
    broker.createTopic("checked", 1, "confluent.key.schema.validation", "true");
    for (String conflict :
        List.of(
            "cleanup.policy=compact,delete",
            "flush.policy=none",
            "remote.storage.enable=true",
            "message.timestamp.type=LogAppendTime",
            "message.timestamp.after.max.ms=unlimited")) {
      String[] config = conflict.split("=", 2);
      assertRefused(config[0] + " is", alter(Caller.BROKER, "later", set(config[0], config[1])));
    }
    Map.of(
            "later", "itself a schedule",
            "checked", "validates schemas",
            "__consumer_offsets", "reserved",
            "two words", "illegal character")
        .forEach((target, error) ->
            assertRefused(error, alter(Caller.BROKER, "later", set(TARGET, target))));
    assertRefused("cannot be removed", alter(Caller.BROKER, "later", reset(TARGET)));
    assertRefused("auto-created", alter(Caller.BROKER, "plain", set(TARGET, "jobs")));
    assertRefused("must be 1", topics().addPartitions(Caller.BROKER, "later", 2, false));
    assertRefused("must be 1", create(Caller.BROKER, "wide", 2, "jobs"));
    assertRefused("itself a schedule", create(Caller.BROKER, "loop", 1, "loop"));

    done(alter(Caller.BROKER, "later", set("cleanup.policy", "compact")).get());
    done(alter(Caller.BROKER, "later", set("message.timestamp.after.max.ms", "7d")).get());
    done(alter(Caller.BROKER, "later", set(TARGET, "1_000")).get());
    assertEquals("1_000", status().target());
  }

  @Test
  void kafkasAdminClientCreatesAScheduleAndSeesItsImpliedConfigs() throws Exception {
    try (var admin = broker.admin()) {
      var topic = new NewTopic("other", Optional.empty(), Optional.empty());
      var created = admin.createTopics(List.of(topic.configs(Map.of(TARGET, "jobs"))));
      assertEquals(1, created.numPartitions("other").get());

      var resource = new ConfigResource(ConfigResource.Type.TOPIC, "other");
      var configs = admin.describeConfigs(List.of(resource)).all().get().get(resource);
      assertEquals(
          List.of("jobs", "compact", Long.toString(366 * DAY_MS)),
          Stream.of(TARGET, "cleanup.policy", "message.timestamp.after.max.ms")
              .map(name -> configs.get(name).value())
              .toList());
    }
  }

  @Test
  void aScheduleGivesNobodyAccess() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), TestAcls.PASSWORD);
    broker.restart("security.enabled", "true", "security.admin-password-file", "" + password);
    var security = broker.controls().security();
    var alice = new Caller(1, "alice", "", "127.0.0.1");

    TestAcls.set(security, "allow alice all topic later", "allow alice all topic own");
    String denial = security.access(alice).check(WRITE, TOPIC, "later").orElseThrow().message();
    assertTrue(denial.endsWith("WRITE topic 'jobs', the target of schedule 'later'"), denial);
    assertRefused("WRITE topic 'jobs'", create(alice, "own", 1, "jobs"));
    assertRefused("WRITE topic 'secret'", alter(alice, "later", set(TARGET, "secret")));
    done(alter(alice, "later", set(TARGET, "jobs")).get());

    TestAcls.set(security, "allow alice write topic jobs");
    assertFalse(security.access(alice).allows(WRITE, TOPIC, "later"));

    TestAcls.set(security, "allow alice write topic *");
    assertTrue(security.access(alice).allows(WRITE, TOPIC, "later"));
    assertRefused("READ topic 'later'", alter(alice, "later", set(TARGET, "own")));
  }

  @Test
  void theLastTargetDecidesWhoMayWriteWhileTheTargetIsEmpty() throws Exception {
    done(alter(Caller.BROKER, "later", set(TARGET, "")).get());
    Path password = Files.writeString(directory.resolve("password"), TestAcls.PASSWORD);
    broker.restart("security.enabled", "true", "security.admin-password-file", "" + password);
    done(create(Caller.BROKER, "unused", 1, "").get());
    var security = broker.controls().security();
    var alice = new Caller(1, "alice", "", "127.0.0.1");

    TestAcls.set(security, "allow alice write topic later", "allow alice write topic unused");
    assertFalse(security.access(alice).allows(WRITE, TOPIC, "later"));
    assertTrue(security.access(alice).allows(WRITE, TOPIC, "unused"));

    TestAcls.set(security, "allow alice write topic later", "allow alice write topic jobs");
    assertTrue(security.access(alice).allows(WRITE, TOPIC, "later"));
  }

  @Test
  void dataOfTheLastReleaseKeepsItsFormatUntilItIsFinalized() throws Exception {
    broker.close();
    Path old = Files.createDirectory(directory.resolve("old"));
    EmbeddedBroker.unpackFixture("v6/clean.tar.gz", old);
    broker = EmbeddedBroker.start(old, "security.enabled", "false");

    assertRefused("upgrade finalize", create(Caller.BROKER, "later", 1, "jobs"));
    assertEquals(
        6, done(broker.controls().upgrade().finalizeUpgrade(Caller.BROKER, false).get()).format());
    done(create(Caller.BROKER, "later", 1, "jobs").get());
  }

  @Test
  void aBacklogOfManyStepsArrivesOnceAndInOrderThroughARestart() throws Exception {
    int count = 5_000;
    try (var producer = broker.producer()) {
      for (int i = count - 1; i >= 0; i--) {
        var _ = producer.send(job("k" + i, Integer.toString(i), nowMs - count + i));
      }
    }
    await(() -> status().nextDueMs().equals(OptionalLong.of(nowMs - count)));
    broker.createTopic("jobs", 1);
    read(1);
    broker.restart();

    assertEquals(IntStream.range(0, count).mapToObj(Integer::toString).toList(), values(count));
  }

  private TopicAdministration topics() {
    return broker.controls().topics();
  }

  private ScheduleStatus status() {
    return topics().scheduleStatus(id).orElseThrow();
  }

  private void awaitProblem(String text) throws Exception {
    new Poll(30, 10).until(this::status, () -> status().problem().contains(text));
  }

  private CompletableFuture<? extends Result<?>> create(
      Caller caller, String name, int partitions, String target) {
    return topics().create(caller, name, partitions, List.of(set(TARGET, target)), false);
  }

  private CompletableFuture<? extends Result<?>> alter(
      Caller caller, String name, SettingChange change) {
    return topics().updateConfig(caller, name, List.of(change), false);
  }

  private static void assertRefused(String text, CompletableFuture<? extends Result<?>> result) {
    String message = refused(result.join()).message();
    assertTrue(message.contains(text), message);
  }

  private static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }

  private static ProducerRecord<byte[], byte[]> job(String key, String value, long dueMs) {
    return new ProducerRecord<>("later", null, dueMs, bytes(key), bytes(value));
  }

  private static io.minikafka.client.ProducerRecord nativeRecord(String topic, long timestamp) {
    return io.minikafka.client.ProducerRecord.of(topic, bytes("k"), bytes("v")).at(timestamp);
  }

  private void send(String key, String value, long dueMs) throws Exception {
    try (var producer = broker.producer("enable.idempotence", "false")) {
      producer.send(job(key, value, dueMs)).get();
    }
  }

  private Throwable sendError(String key, long dueMs) {
    return assertThrows(ExecutionException.class, () -> send(key, "v", dueMs)).getCause();
  }

  private List<String> values(int count) throws Exception {
    return read(count).stream().map(copy -> new String(copy.value(), UTF_8)).toList();
  }

  /** Waits for at least this many records of the target. */
  private List<ConsumerRecord<byte[], byte[]>> read(int count) throws Exception {
    List<ConsumerRecord<byte[], byte[]>> copies = new ArrayList<>();
    try (var consumer =
        broker.consumer("auto.offset.reset", "earliest", "fetch.max.wait.ms", "20")) {
      consumer.assign(List.of(new TopicPartition("jobs", 0)));
      await(() -> {
        consumer.poll(Duration.ofMillis(50)).forEach(copies::add);
        return copies.size() >= count;
      });
    }
    return copies;
  }
}
