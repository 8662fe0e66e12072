package io.minikafka.broker.health;

import static io.minikafka.broker.health.Finding.Severity.BROKEN;
import static io.minikafka.broker.health.Finding.Severity.RISKY;
import static io.minikafka.broker.health.Finding.Severity.UNCHECKED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.EngineBench;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.log.file.LogFiles;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.suite.Poll;
import io.minikafka.topic.SettingChange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Breaks a real engine in one way after another. */
@Timeout(120)
class DoctorTest {
  private static final long DAY_MS = 86_400_000;
  private static final String[] SECURED = {
    "security.enabled", "true", "security.super-users", "root"
  };

  @TempDir Path data;
  private EmbeddedBroker broker;
  private Access access = Access.UNRESTRICTED;

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void aNewBrokerIsRiskyUntilTheAdviceIsFollowed() throws Exception {
    broker = EmbeddedBroker.start(data);
    assertFinds(RISKY, Check.AUTHENTICATION, "Authentication is disabled");
    assertFinds(RISKY, Check.BACKUP, "no backup is recorded");
    broker.archive();
    broker.restart(SECURED);
    assertFinds(RISKY, Check.ACLS, "There are no ACLs");
    allow(Operation.READ, ResourceType.TOPIC, "orders");
    assertNothingFound();

    broker.moveClock(3 * DAY_MS);
    assertFinds(RISKY, Check.BACKUP, "the last backup is 3d 0h old");
    create(new Acl("root", "*", Operation.READ, ResourceType.TOPIC, "orders", false, true));
    assertFinds(RISKY, Check.ACLS, "1 deny ACL can never match");
  }

  @Test
  void theHolderOfALimitIsNamedOnlyToThoseWhoMaySeeIt() throws Exception {
    broker = EmbeddedBroker.start(data, "group.max-groups", "2");
    broker.createTopic("orders", 1);
    try (var admin = broker.admin()) {
      var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
      admin.alterConsumerGroupOffsets("secret-1", offsets).all().get();
      admin.alterConsumerGroupOffsets("secret-2", offsets).all().get();
    }
    broker.restart(SECURED);
    assertFinds(BROKEN, Check.LIMITS, "'secret-*', with 2 of 2 groups");

    allow(Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    access = broker.controls().security().access(new Caller(1, "alice", "", "127.0.0.1"));
    assertFinds(BROKEN, Check.LIMITS, "limit for groups");
    assertFalse(report(_ -> true).toString().contains("secret"));
  }

  @Test
  void aBucketThatRefusesTheBroker() throws Exception {
    var bucket = new MemoryBucket();
    MemoryBucket client = bucket.newClient();
    broker = EmbeddedBroker.start(data, () -> client, SECURED);
    allow(Operation.READ, ResourceType.TOPIC, "orders");
    EngineBench.await(() -> findings(Check.BUCKET).isEmpty());
    assertNothingFound();

    client.always(MemoryBucket.Fault.REFUSED);
    assertFinds(BROKEN, Check.BUCKET, "the bucket cannot be used");
    broker.stopWithoutRecoveryPoint();
  }

  @Test
  void offlineAndCorruptPartitionsAreNamedOnlyToThoseWhoMaySeeThem() throws Exception {
    broker =
        EmbeddedBroker.start(
            data, new MemoryBucket()::newClient, "bucket.recovery-point-interval-ms", "1000");
    Path offline = segment(broker.createTopic("secret-a", 1));
    Path corrupt = segment(broker.createTopic("secret-b", 1));
    produce("secret-a", 3);
    produce("secret-b", 3);
    broker.stop();
    broker.failToOpen(offline);
    broker.restart(SECURED);
    byte[] bytes = Files.readAllBytes(corrupt);
    bytes[bytes.length / 2] ^= 1;
    Files.write(corrupt, bytes);
    var verification = value(broker.controls().logs().verify("secret-b", OptionalInt.empty()));
    EngineBench.await(() -> value(verification.next().join()).isEmpty());
    EngineBench.await(() -> findings(Check.BUCKET).toString().contains("secret"));
    assertFinds(BROKEN, Check.PARTITIONS, "Topic secret-a has 1 offline partition");
    assertFinds(BROKEN, Check.PARTITIONS, "Input/output error");
    assertFinds(BROKEN, Check.CORRUPTION, "Topic secret-b has 1 corrupt range");

    var alice = new Caller(1, "alice", "", "127.0.0.1");
    access = broker.controls().security().access(alice);
    assertEquals(
        List.of(UNCHECKED),
        report(_ -> true).findings().stream().map(Finding::severity).distinct().toList());
    assertFinds(UNCHECKED, Check.PARTITIONS, "you need DESCRIBE on the cluster");
    assertFinds(UNCHECKED, Check.BUCKET, "you need DESCRIBE on the cluster");

    allow(Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    assertFinds(BROKEN, Check.PARTITIONS, "a resource that you may not describe");
    assertFinds(BROKEN, Check.BUCKET, "a hidden topic");
    assertFinds(UNCHECKED, Check.AUTHENTICATION, "DESCRIBE_CONFIGS");
    assertFalse(report(_ -> true).toString().contains("secret"));
    assertEquals(
        List.of(),
        new Doctor(broker.controls(), access, _ -> true)
            .listeners(alice, InetAddress.getLoopbackAddress())
            .join());

    allow(Operation.DESCRIBE, ResourceType.TOPIC, "secret-a");
    assertFinds(BROKEN, Check.PARTITIONS, "Topic secret-a");
    assertFalse(report(_ -> true).toString().contains("secret-b"));
  }

  @Test
  void aFullDiskAndTheConnectionLimit() throws Exception {
    broker =
        EmbeddedBroker.start(
            data,
            "storage.reserved-disk-bytes",
            "" + Files.getFileStore(data).getTotalSpace(),
            "net.max-connections",
            "1");
    assertFinds(BROKEN, Check.DISK, "The disk is full");
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
      EngineBench.await(() -> !findings(Check.LIMITS).isEmpty());
      assertFinds(BROKEN, Check.LIMITS, "1 of 1 connections");
    }
  }

  @Test
  void writesThatFailDespiteFreeSpaceAreReportedUntilOneSucceeds() throws Exception {
    broker = EmbeddedBroker.start(data);
    Path segment = segment(broker.createTopic("orders", 1));
    broker.createTopic("other", 1);
    // As on a volume without free inodes.
    broker.noSpaceFor(segment::equals);
    try (var producer = broker.producer()) {
      var sent = producer.send(new ProducerRecord<>("orders", new byte[1]));
      try {
        EngineBench.await(() -> findings(Check.DISK).toString().contains("A write failed"));
        produce("other", 1);
        assertFinds(BROKEN, Check.DISK, "A write failed");
      } finally {
        broker.noSpaceFor(_ -> false);
      }
      sent.get();
    }
    assertFalse(findings(Check.DISK).toString().contains("A write failed"));
  }

  @Test
  void aDeletedSegmentTakesItsPartitionOffline() throws Exception {
    broker = EmbeddedBroker.start(data);
    Path segment = segment(broker.createTopic("orders", 1));
    broker.createTopic("other", 1);
    produce("orders", 1);
    Files.delete(segment);
    try (var producer = broker.producer("retries", "0", "enable.idempotence", "false")) {
      EngineBench.await(() -> isRefused(producer.send(new ProducerRecord<>("orders", null))));
    }
    broker.awaitGauge("minikafka.offline.partitions", 1);
    assertFinds(BROKEN, Check.PARTITIONS, segment.getFileName() + " was deleted");
    assertFalse(findings(Check.DISK).toString().contains("A write failed"));
    produce("other", 1);
  }

  private static boolean isRefused(Future<?> sent) throws InterruptedException {
    try {
      sent.get();
      return false;
    } catch (ExecutionException e) {
      return e.getCause() instanceof KafkaStorageException;
    }
  }

  @Test
  void anUnreadableOffsetsLogLeavesTheLagUnchecked() throws Exception {
    broker = EmbeddedBroker.start(data);
    broker.createTopic("orders", 1);
    produce("orders", 3);
    try (var admin = broker.admin()) {
      admin
          .alterConsumerGroupOffsets(
              "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
          .all()
          .get();
    }
    value(
        broker
            .controls()
            .topics()
            .deleteRecords(Caller.BROKER, "orders", List.of(new LogStart(0, 2)), false)
            .join());
    assertFinds(RISKY, Check.LAG, "Group billing missed up to 2 records");

    Path offsets =
        segment(value(broker.controls().topics().describe("__consumer_offsets")).entry().id());
    broker.stop();
    broker.failToOpen(offsets);
    broker.restart();
    assertFinds(BROKEN, Check.BROKER, "Groups are unavailable");
    assertFinds(UNCHECKED, Check.LAG, "Could not check");
  }

  @Test
  void aRunningGroupIsBehindOnlyFromACommit() throws Exception {
    broker = EmbeddedBroker.start(data);
    broker.createTopic("orders", 1);
    produce("orders", 3);
    try (var consumer = readingWithoutCommits("orders")) {
      broker.moveClock(360_000);
      assertEquals(List.of(), findings(Check.LAG), "a consumer need not commit");
      consumer.commitSync(position("orders", 1));
      assertFinds(RISKY, Check.LAG, "behind, with up to 2 unread records");
      consumer.commitSync(position("orders", 3));
      assertEquals(List.of(), findings(Check.LAG));
      consumer.commitSync(position("orders", 0));
    }
    assertEquals(List.of(), findings(Check.LAG), "a stopped group may run only once a day");
  }

  @Test
  void aRunningGroupIsNotBehindInATopicThatItHasLeft() throws Exception {
    broker = EmbeddedBroker.start(data);
    for (String topic : List.of("former", "orders")) {
      broker.createTopic(topic, 1);
      produce(topic, 3);
    }
    try (var consumer = readingWithoutCommits("orders")) {
      consumer.commitSync(position("former", 1));
      consumer.commitSync(position("orders", 3));
      broker.moveClock(360_000);
      assertEquals(List.of(), findings(Check.LAG));
    }
  }

  private KafkaConsumer<byte[], byte[]> readingWithoutCommits(String topic) {
    var consumer =
        broker.consumer(
            "group.id", "billing", "enable.auto.commit", "false", "auto.offset.reset", "earliest");
    consumer.subscribe(List.of(topic));
    assertFalse(consumer.poll(Duration.ofSeconds(60)).isEmpty());
    return consumer;
  }

  private static Map<TopicPartition, OffsetAndMetadata> position(String topic, long offset) {
    return Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
  }

  @Test
  void aStuckTransaction() throws Exception {
    broker = EmbeddedBroker.start(data);
    broker.createTopic("orders", 1);
    try (var producer =
        broker.producer("transactional.id", "pay", "transaction.timeout.ms", "900000")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", new byte[1])).get();
      assertEquals(List.of(), findings(Check.TRANSACTIONS));
      broker.moveClock(360_000);
      assertFinds(BROKEN, Check.TRANSACTIONS, "Transaction pay has been open for 6m");
    }
  }

  @Test
  void aClockThatJumpedAhead() throws Exception {
    broker =
        EmbeddedBroker.start(
            data, "log.segment-bytes", "4096", "log.retention-ms", "" + 7 * DAY_MS);
    broker.createTopic("orders", 1);
    produce("orders", 3);
    broker.stop();
    broker.moveClock(365 * DAY_MS);
    broker.restart();
    EngineBench.await(() -> !findings(Check.RETENTION_HOLD).isEmpty());
    assertFinds(BROKEN, Check.RETENTION_HOLD, "of orders will be deleted");
  }

  @Test
  void aStopOverNightIsOnlyARisk() throws Exception {
    broker = EmbeddedBroker.start(data);
    broker.createTopic("orders", 1, "retention.ms", "" + DAY_MS / 2);
    produce("orders", 3);
    broker.stop();
    broker.moveClock(DAY_MS / 24 * 14);
    broker.restart();
    assertFinds(RISKY, Check.RETENTION_HOLD, "of orders will be deleted");
  }

  @Test
  void aMissingPasswordFileWouldFailTheNextStart(@TempDir Path secrets) throws Exception {
    Path file = Files.writeString(secrets.resolve("password"), "correct-horse-battery");
    broker =
        EmbeddedBroker.start(
            data, "security.enabled", "true", "security.admin-password-file", "" + file);
    assertEquals(List.of(), findings(Check.AUTHENTICATION));
    Files.delete(file);
    assertFinds(RISKY, Check.AUTHENTICATION, "no such file: " + file);
  }

  @Test
  void theForecastFollowsTheRateAndTheRetention() throws Exception {
    broker = EmbeddedBroker.start(data);
    broker.createTopic("orders", 1);
    produce("orders", 4);
    broker.moveClock(DAY_MS / 2);
    // About 80 KB a day, and 840 KB are free.
    assertTrue(
        forecast().matches(".*full within 11 days.*Topic orders grows by 79.* forever.*"),
        forecast());
    assertTrue(forecast().contains("topic alter orders --config retention.ms=TIME"), forecast());
    setRetention(30 * DAY_MS);
    assertTrue(forecast().contains("full within 11 days"), forecast());
    setRetention(7 * DAY_MS);
    assertEquals("[]", forecast());
    setRetention(-1);
    broker.moveClock(30 * DAY_MS);
    assertEquals("[]", forecast(), "the topic has stopped growing");
  }

  @Test
  void theForecastAdvisesAQueueToDeleteOnlyFinishedJobs() throws Exception {
    broker = EmbeddedBroker.start(data);
    broker.createTopic("orders", 1, "retention.finished.ms", "30d");
    produce("orders", 4);
    broker.moveClock(DAY_MS / 2);
    assertTrue(forecast().contains("orders --config retention.finished.ms=TIME"), forecast());
  }

  @Test
  void theForecastNamesTheQueuesThatARetentionWouldHarmOnlyToThoseWhoMaySeeThem() throws Exception {
    broker = EmbeddedBroker.start(data);
    broker.createTopic("orders", 1);
    produce("orders", 4);
    var config =
        broker.clientConfig("group.id", "secret", "share.acknowledgement.mode", "explicit");
    var bytes = new ByteArrayDeserializer();
    try (var worker = new KafkaShareConsumer<>(config, bytes, bytes)) {
      worker.subscribe(List.of("orders"));
      Poll.await(() -> !worker.poll(Duration.ofMillis(100)).isEmpty());
    }
    broker.restart(SECURED);
    broker.moveClock(DAY_MS / 2);
    assertTrue(forecast().contains("can delete unfinished jobs of queue 'secret'"), forecast());
    assertFalse(forecast().contains("topic alter"), forecast());

    allow(Operation.ALL, ResourceType.TOPIC, "orders");
    access = broker.controls().security().access(new Caller(1, "alice", "", "127.0.0.1"));
    assertTrue(forecast().contains("jobs of a queue that you may not see"), forecast());
    assertFalse(forecast().contains("secret"), forecast());
  }

  @Test
  void securedDataWithoutSecurity() throws Exception {
    broker = EmbeddedBroker.start(data);
    assertFalse(findings(Check.AUTHENTICATION).toString().contains("not enforced"));
    broker.restart(SECURED);
    allow(Operation.READ, ResourceType.TOPIC, "orders");
    assertEquals(List.of(), findings(Check.AUTHENTICATION));
    broker.restart("security.enabled", "false");
    assertFinds(RISKY, Check.AUTHENTICATION, "This data has ACLs, which are not enforced");

    broker.stop();
    Files.writeString(data.resolve("meta/security-acls"), "corrupt");
    broker.restart();
    assertFinds(RISKY, Check.AUTHENTICATION, "This data has ACLs, which are not enforced");
  }

  private void setRetention(long ms) {
    value(
        broker
            .controls()
            .topics()
            .updateConfig(
                Caller.BROKER, "orders", List.of(SettingChange.set("retention.ms", "" + ms)), false)
            .join());
  }

  private String forecast() throws IOException {
    var space = new Capacity(1_840_000, 8_000_000);
    var status =
        new ClusterStatus("c", 1, List.of(), new ClusterStatus.SingleNode(), Optional.of(space), 0);
    return new DiskForecast(
            broker.controls().health().get(),
            false,
            access,
            broker.controls().topics().jobWarnings(access))
        .check(status)
        .toString();
  }

  private HealthReport report(Predicate<Check> wanted) {
    return new Doctor(broker.controls(), access, wanted)
        .check(Optional.empty(), Optional.empty(), true)
        .join();
  }

  private List<Finding> findings(Check check) {
    return report(check::equals).findings();
  }

  private void assertFinds(Finding.Severity severity, Check check, String text) {
    HealthReport report = report(check::equals);
    assertTrue(
        report.findings().stream()
            .anyMatch(one -> one.severity() == severity && one.message().contains(text)),
        report::toString);
    assertEquals(List.of(), report.passed());
  }

  private void assertNothingFound() throws IOException {
    var volume = Files.getFileStore(data);
    assumeTrue(
        volume.getUsableSpace() > volume.getTotalSpace() / 100 * 21,
        "this machine's disk is nearly full");
    assertEquals(List.of(), report(_ -> true).findings());
  }

  private void allow(Operation operation, ResourceType type, String name) {
    create(new Acl("alice", "*", operation, type, name, false, false));
  }

  private void create(Acl acl) {
    value(
        value(broker.controls().security().authorizer())
            .create(Caller.BROKER, List.of(acl), false)
            .join());
  }

  private void produce(String topic, int count) throws Exception {
    try (var producer = broker.producer()) {
      for (int i = 0; i < count; i++) {
        producer.send(new ProducerRecord<>(topic, new byte[10_000])).get();
      }
    }
  }

  private Path segment(UUID topic) {
    return LogFiles.partition(data, new PartitionId(topic, 0)).resolve(LogFiles.logName(0));
  }

  private static <T> T value(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }
}
