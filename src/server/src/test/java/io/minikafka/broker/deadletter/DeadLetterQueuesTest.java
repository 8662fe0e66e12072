package io.minikafka.broker.deadletter;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.offsets.PartitionOffset;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.cli.importer.ImportRun;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.net.BufferLeaks;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Slow;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The group "g" fails records of the topic "t", with Kafka's clients and the whole engine. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@Extended
class DeadLetterQueuesTest {
  private static final String DLQ = "dlq.t";
  private static final String ENABLE = "errors.deadletterqueue.group.enable";
  private static final String NAME = "errors.deadletterqueue.topic.name";
  private static final String COPY = "errors.deadletterqueue.copy.record.enable";
  private static final TopicPartition SOURCE = new TopicPartition("t", 0);

  @TempDir Path directory;
  private EmbeddedBroker broker;

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void theScopeOfAValidationLeavesLaterLettersAlone() throws Exception {
    start("group.dead-letter-auto-create", "true");
    produce("a", "b");
    work("g", 2, AcknowledgeType.REJECT);
    await(() -> queues().written() == 2 && lag("g") == 0);
    var validation = new DeadLetterQueues.RedriveRequest("g", List.of(), false, true);
    List<LetterRange> scope = value(queues().redrive(Caller.BROKER, validation)).scope();
    produce("later");
    work("g", 1, AcknowledgeType.REJECT);
    await(() -> queues().written() == 3 && lag("g") == 0);

    var confirmed = new DeadLetterQueues.RedriveRequest("g", scope, false, false);

    assertEquals(2, value(queues().redrive(Caller.BROKER, confirmed)).originals());
    assertEquals(1, value(queues().redrive(Caller.BROKER, validation)).originals());
  }

  @Test
  void redriveReadsTheBatchOfItsOriginalsOnce() throws Exception {
    start("group.dead-letter-auto-create", "true");
    value(alterGroup(Caller.BROKER, "g", Map.of(COPY, "false")));
    int batchBytes = 900_000;
    try (var producer = broker.producer("batch.size", "1000000", "linger.ms", "60000")) {
      for (int i = 0; i < 1_000; i++) {
        var _ = producer.send(new ProducerRecord<>("t", new byte[batchBytes / 1_000]));
      }
    }
    work("g", 1_000, AcknowledgeType.REJECT);
    await(() -> queues().written() == 1_000 && lag("g") == 0);
    var validation = new DeadLetterQueues.RedriveRequest("g", List.of(), false, true);
    long before = broker.readBytes();

    assertEquals(1_000, value(queues().redrive(Caller.BROKER, validation)).originals());

    assertEquals(1, (broker.readBytes() - before) / batchBytes);
  }

  @Test
  void lettersReturnOnceAndOnlyToTheirGroup() throws Exception {
    start("group.dead-letter-auto-create", "true", "audit.enabled", "true");
    configure("other");
    value(alterGroup(Caller.BROKER, "other", Map.of("share.auto.offset.reset", "earliest")));
    produce(IntStream.range(0, 600).mapToObj(i -> "job" + i).toArray(String[]::new));
    work("g", 600, AcknowledgeType.REJECT);
    work("other", 600, AcknowledgeType.REJECT);
    await(() -> lag("g") == 0 && lag("other") == 0);
    assertEquals(1_200, queues().written());

    var one =
        new DeadLetterQueues.RedriveRequest("g", List.of(new LetterRange(0, 7, 8)), false, false);
    assertEquals(1, value(queues().redrive(Caller.BROKER, one)).originals());
    assertEquals("7", broker.auditEvents("group.redrive").getFirst().details().get("firstOffset"));
    assertEquals(List.of("job7#1 [trace]"), work("g", 1, AcknowledgeType.ACCEPT));
    broker.restart();
    assertEquals(List.of(599, 0, 0), redrive(false));
    assertEquals(599, Set.copyOf(work("g", 599, AcknowledgeType.ACCEPT)).size());
    assertEquals(List.of(0, 0, 0), redrive(false));
    assertEquals(List.of(0L, 0L), List.of(lag("g"), lag("other")));
  }

  @Test
  void recordsThatFailedBeforeTheTopicWasSetReturnWithTheLetters() throws Exception {
    start("group.dead-letter-auto-create", "true");
    value(alterGroup(Caller.BROKER, "g", Map.of(NAME, "")));
    reject("before");
    configure("g");
    reject("after");
    assertEquals(List.of(2, 0, 0), redrive(false));
    assertEquals(
        Set.of("before#1 [trace]", "after#1 [trace]"),
        Set.copyOf(work("g", 2, AcknowledgeType.ACCEPT)));
  }

  @Test
  void recordWaitsForAUsableTopicWhileOthersGoOn() throws Exception {
    start();
    produce("bad");
    work("g", 1, AcknowledgeType.REJECT);
    broker.awaitGauge("minikafka.share.blocked.records", 1);
    awaitProblem("does not exist");
    broker.restart();
    produce("good");
    assertEquals(List.of("good#1 [trace]"), work("g", 1, AcknowledgeType.ACCEPT));
    broker.createTopic(DLQ, 1, "cleanup.policy", "compact", "max.message.bytes", "10");
    awaitProblem("needs the config");
    alterTopic(ENABLE, "true");
    awaitProblem("compaction");
    alterTopic("cleanup.policy", "delete");
    awaitProblem("max.message.bytes is 10");
    assertEquals(1, lag("g"));
    alterTopic("max.message.bytes", "1000");
    assertEquals(List.of("bad trace=1"), letters(1));
    broker.awaitGauge("minikafka.share.blocked.records", 0);
  }

  @Test
  @Slow
  void prefixIsRequiredUnlessItIsEmpty() throws Exception {
    start("group.dead-letter-auto-create", "true");
    value(alterGroup(Caller.BROKER, "g", Map.of(NAME, "1_000")));
    produce("bad");
    work("g", 1, AcknowledgeType.REJECT);
    awaitProblem("'1_000' must start with 'dlq.'");
    broker.restart("group.dead-letter-prefix", "");
    await(() -> lag("g") == 0);
    assertEquals("bad", read("1_000", 1).getFirst().value());
  }

  @Test
  void acceptedRecordsAfterAWaitingOneAreNotDeletedUnread() throws Exception {
    start();
    produce("bad");
    work("g", 1, AcknowledgeType.REJECT);
    produce("a", "b", "c");
    work("g", 3, AcknowledgeType.ACCEPT);
    deleteRecords(3);
    var lag = value(broker.controls().groups().describe("g")).lag();
    assertEquals(1, lag.partitions().getFirst().deletedUnread());
  }

  @Test
  void recordThatCannotBeCopiedGetsALetterThatSaysWhy() throws Exception {
    start();
    produce("deleted", "x".repeat(900_000), "small");
    work("g", 3, AcknowledgeType.REJECT);
    deleteRecords(1);
    broker.createTopic(DLQ, 1, ENABLE, "true", "max.message.bytes", "2000");
    assertLinesMatch(
        List.of(
            "null __dlq.errors.copy.omitted=the record was deleted",
            "null .*too large.*max.message.bytes is 2000",
            "small trace=1"),
        letters(3));
    deleteRecords(3);
    assertEquals(List.of(0, 0, 3), redrive(false));
    assertEquals(List.of(0, 1, 2), redrive(true));
    assertEquals(List.of(0, 0, 2), redrive(true));
    assertEquals(List.of("small#1 [trace]"), work("g", 1, AcknowledgeType.ACCEPT));
  }

  @ParameterizedTest
  @Slow
  @ValueSource(strings = {"true", "false"})
  void recordOfARecreatedTopicIsNotTakenForTheOriginal(String copy) throws Exception {
    start("group.dead-letter-auto-create", "true");
    value(alterGroup(Caller.BROKER, "g", Map.of(COPY, copy)));
    produce("old");
    work("g", 1, AcknowledgeType.REJECT);
    await(() -> lag("g") == 0);
    try (var admin = broker.admin()) {
      admin.deleteTopics(List.of("t")).all().get();
    }
    broker.createTopic("t", 1);
    produce("new");
    work("g", 1, AcknowledgeType.ACCEPT);
    assertEquals(List.of(0, 0, 1), redrive(false));
  }

  @Test
  void configsGrantNoAccessThatTheirUserLacks() throws Exception {
    start();
    produce("secret");
    work("g", 1, AcknowledgeType.REJECT);
    enableAcls();
    var alice = new Caller(1, "alice", "", "127.0.0.1");
    var security = broker.controls().security();
    var all = new DeadLetterQueues.RedriveRequest("g", List.of(), false, false);
    assertRefused(BrokerError.FORBIDDEN, alterGroup(alice, "g", Map.of(NAME, DLQ)));
    assertRefused(
        BrokerError.INVALID_REQUEST,
        alterGroup(alice, "g", Map.of("errors.deadletterqueue.user", "")));
    assertRefused(BrokerError.FORBIDDEN, queues().list(security.access(alice), "g", List.of()));

    TestAcls.set(security, "allow alice all topic dlq.t");
    value(alterGroup(alice, "g", Map.of(COPY, "true")));
    broker.createTopic(DLQ, 1, ENABLE, "true");
    awaitProblem("may not READ a topic of the group");
    assertEquals(0, queues().written());
    TestAcls.set(security, "allow alice read topic t");
    awaitProblem("may not WRITE topic 'dlq.t'");
    TestAcls.set(security, "allow alice all topic dlq.t", "allow alice read topic t");
    await(() -> lag("g") == 0);
    TestAcls.set(security, "allow alice all topic dlq.t");
    assertRefused(BrokerError.FORBIDDEN, queues().redrive(alice, all));
  }

  @Test
  void lettersDoNotKeepTheGroupsOfTheTokenThatSetTheConfigs() throws Exception {
    start();
    produce("secret");
    work("g", 1, AcknowledgeType.REJECT);
    enableAcls();
    var token = new Caller(1, "alice", "", "127.0.0.1", UserGroups.ofToken(List.of("a")));
    TestAcls.set(broker.controls().security(), "allow Group:a all topic dlq.t");
    assertRefused(BrokerError.FORBIDDEN, alterGroup(token, "g", Map.of(NAME, DLQ)));
    assertRefused(BrokerError.FORBIDDEN, alterGroup(token, "g", Map.of(COPY, "true")));
    value(alterGroup(token, "g", Map.of("share.delivery.count.limit", "3")));
    value(alterGroup(token, "without-topic", Map.of(NAME, "", COPY, "true")));
    TestAcls.set(broker.controls().security(), "allow alice all topic dlq.t");
    value(alterGroup(token, "g", Map.of(COPY, "true")));
    broker.createTopic(DLQ, 1, ENABLE, "true");
    TestAcls.set(
        broker.controls().security(), "allow Group:a all topic *", "allow alice all topic dlq.t");
    broker.restart();
    awaitProblem("may not READ a topic of the group; the token's groups are not stored");
    String own = "allow alice all topic *";
    TestAcls.set(broker.controls().security(), "deny Group:joined-later write topic dlq.t", own);
    awaitProblem("may not WRITE topic 'dlq.t'");
    assertEquals(0, queues().written());
    TestAcls.set(broker.controls().security(), own);
    await(() -> lag("g") == 0);
  }

  @Test
  void permissiveModeMakesNoTokenAnAdministrator() throws Exception {
    start();
    produce("secret");
    work("g", 1, AcknowledgeType.REJECT);
    enableAcls("permissive");
    var token = new Caller(1, "alice", "", "127.0.0.1", UserGroups.ofToken(List.of("a")));
    TestAcls.set(
        broker.controls().security(), "allow bob all topic t", "allow alice all topic dlq.t");
    GroupConfig config = value(alterGroup(token, "g", Map.of(COPY, "true")));
    assertEquals(Optional.of("alice"), config.deadLetterUser().map(Caller::principal));
    broker.createTopic(DLQ, 1, ENABLE, "true");
    awaitProblem("may not READ a topic of the group");
    assertEquals(0, queues().written());
  }

  @Test
  void anAdministratorByGroupSetsConfigsThatWork() throws Exception {
    start();
    produce("job");
    work("g", 1, AcknowledgeType.REJECT);
    enableAcls();
    var token = new Caller(1, "alice", "", "127.0.0.1", UserGroups.ofToken(List.of("a")));
    var security = broker.controls().security();
    String cluster = "allow Group:a alter cluster kafka-cluster";
    TestAcls.set(security, "allow Group:a all topic *");
    assertRefused(BrokerError.FORBIDDEN, alterGroup(token, "g", Map.of(NAME, DLQ)));
    TestAcls.set(security, "allow Group:a all topic dlq.t", cluster);
    assertRefused(BrokerError.FORBIDDEN, alterGroup(token, "g", Map.of(NAME, DLQ)));
    TestAcls.set(security, "allow Group:a all topic *", cluster);
    value(alterGroup(token, "g", Map.of(NAME, DLQ)));
    broker.createTopic(DLQ, 1, ENABLE, "true");
    await(() -> lag("g") == 0);
  }

  @Test
  @Slow
  void recordWaitsWhileTheDeadLetterTopicIsFull() throws Exception {
    start();
    UUID id = broker.createTopic(DLQ, 1, ENABLE, "true");
    // The first letter has to create a segment.
    broker.noSpaceFor(file -> file.toString().contains(id.toString()));
    produce("bad");
    work("g", 1, AcknowledgeType.REJECT);
    broker.awaitGauge("minikafka.share.blocked.records", 1);
    assertEquals(1, lag("g"));
    broker.noSpaceFor(_ -> false);
    await(() -> lag("g") == 0);
    assertEquals(List.of("bad trace=1"), letters(1));
  }

  @Test
  @Slow
  void importedLettersCanBeSentBack() throws Exception {
    start("group.dead-letter-auto-create", "true");
    value(alterGroup(Caller.BROKER, "g", Map.of(COPY, "false")));
    produce("job");
    work("g", 1, AcknowledgeType.REJECT);
    await(() -> lag("g") == 0);
    try (var source = broker) {
      broker = EmbeddedBroker.start(directory.resolve("target"));
      new ImportRun(source.address(), broker.address()).expect(0);
    }
    assertEquals(List.of(1, 0, 0), redrive(false));
    assertEquals(List.of("job#1 [trace]"), work("g", 1, AcknowledgeType.REJECT));
    assertEquals(2, letters(2).size());
  }

  @Test
  @Slow
  void copyWaitsForTheBucket() throws Exception {
    var bucket = new MemoryBucket();
    var down = new AtomicBoolean();
    broker =
        EmbeddedBroker.start(
            directory,
            () ->
                bucket
                    .newClient()
                    .hook((_, key) ->
                        down.get() && key.startsWith("data/")
                            ? MemoryBucket.Fault.UNAVAILABLE
                            : MemoryBucket.Fault.NONE));
    broker.createTopic("t", 1, "segment.ms", "1");
    configure("g");
    produce("cold");
    work("g", 1, AcknowledgeType.REJECT);
    produce("next");
    await(() ->
        value(broker.controls().logs().segments("t", 0, 100, 0)).segments().getFirst().remote());
    broker.restart();
    down.set(true);
    broker.createTopic(DLQ, 1, ENABLE, "true");
    awaitProblem("cannot be read");
    down.set(false);
    assertEquals(List.of("cold trace=1"), letters(1));
  }

  @Test
  @Slow
  void compactedRecordGetsALetterAndNeverReplacesItsSuccessor() throws Exception {
    broker = EmbeddedBroker.start(directory);
    broker.createTopic("t", 1, "cleanup.policy", "compact", "max.compaction.lag.ms", "1");
    configure("g");
    produce("old");
    work("g", 1, AcknowledgeType.REJECT);
    produce("new");
    await(() -> read("t", 1).getFirst().offset() == 1);
    broker.createTopic(DLQ, 1, ENABLE, "true");
    assertEquals(
        List.of("null __dlq.errors.copy.omitted=the record was removed by compaction"), letters(1));
    work("g", 1, AcknowledgeType.REJECT);
    await(() -> lag("g") == 0);
    produce("newest");
    await(() -> read("t", 1).getFirst().offset() == 2);
    assertEquals(List.of(0, 0, 2), redrive(true));
  }

  @Test
  @Slow
  void stalledFsyncsCostAWorkerThatTimesOutNoAttempts() throws Exception {
    start();
    produce("first");
    try (var worker = worker("g", "request.timeout.ms", "1000")) {
      await(() -> !worker.poll(Duration.ofMillis(50)).isEmpty());
      worker.commitSync();
      value(
          broker
              .controls()
              .topics()
              .updateConfig(
                  Caller.BROKER, "t", List.of(SettingChange.set("flush.policy", "none")), false));
      var stall = new CompletableFuture<Void>().completeOnTimeout(null, 15, TimeUnit.SECONDS);
      broker.beforeFsync(stall::join);
      produce("second");
      List<String> received = new ArrayList<>();
      await(() -> {
        worker.poll(Duration.ofMillis(50)).forEach(record -> received.add(name(record)));
        return !received.isEmpty();
      });
      // The client can time out just as the response leaves.
      assertLinesMatch(List.of("second#[12] .*"), received);
    }
  }

  @Test
  void lettersOfAReplacedTopicFindTheirOwnRecords() throws Exception {
    startWithHistoryAndNoCopies();
    produce("finished");
    work("g", 1, AcknowledgeType.ACCEPT);
    reject("failed before");
    value(broker.controls().topics().delete(Caller.BROKER, "t", false));
    reject("failed between");
    restore(OptionalLong.empty());
    assertEquals(List.of(1, 0, 1), redrive(false));
    assertEquals(List.of(0, 1, 0), redrive(true));
    assertEquals(
        List.of("failed before#1 [trace]", "failed between#1 [trace]"),
        work("g", 2, AcknowledgeType.ACCEPT));

    // A letter of release 0.5.0 does not say which of the two topics it is from.
    writeLetter(null, header -> !header.matches(".*(record.id|signature)"));
    assertEquals(List.of(0, 0, 1), redrive(true));
  }

  @Test
  @Slow
  void letterFindsItsRecordAfterARollbackHasReusedItsOffset() throws Exception {
    startWithHistoryAndNoCopies();
    assertEquals("", broker.controls().topics().checkUndo().get());
    long empty =
        value(broker.controls().topics().history().compose(all -> all.points("t")))
            .getFirst()
            .timeMs();
    reject("failed");
    restore(OptionalLong.of(empty));
    try (var producer = broker.producer()) {
      producer
          .send(new ProducerRecord<>("t", 0, empty - 1, null, "finished".getBytes(UTF_8)))
          .get();
    }
    work("g", 1, AcknowledgeType.ACCEPT);
    assertEquals(List.of(0, 1, 0), redrive(true));
    assertEquals(List.of("failed#1 [trace]"), work("g", 1, AcknowledgeType.ACCEPT));
  }

  @Test
  void withAclsOnlyTheBrokersLettersAreAppended() throws Exception {
    start("group.dead-letter-auto-create", "true");
    reject("job");
    writeLetter("other value", _ -> true);
    writeLetter("job", header -> !header.equals("trace"));
    writeLetter("unsigned", header -> !header.endsWith("signature"));
    deleteRecords(1);
    enableAcls();
    TestAcls.set(broker.controls().security(), "allow broker all topic *");
    assertEquals(List.of(0, 1, 3), redrive(true));
    broker.restart("security.acl-mode", "off");
    assertEquals(List.of(0, 3, 0), redrive(true));
  }

  @Test
  void readingLettersIsAudited() throws Exception {
    start("group.dead-letter-auto-create", "true", "audit.enabled", "true");
    reject("bad");
    value(queues().list(Caller.BROKER, "g", List.of()));
    assertEquals(
        List.of(DLQ + " {group=g}"),
        broker.auditEvents("records.search").stream()
            .map(event -> event.resource() + " " + event.details())
            .toList());
  }

  @Test
  void aForgedLetterIsNotAppendedToTheAuditTrail() throws Exception {
    start("group.dead-letter-auto-create", "true", "audit.enabled", "true");
    reject("bad");

    var resets = broker.controls().resets();
    var target = new ResetTarget.Offsets(List.of(new PartitionOffset(Topic.AUDIT, 0, 0)));
    var plan = value(resets.plan(Access.UNRESTRICTED, "g", List.of(), target));
    value(resets.apply(Caller.BROKER, plan.token(), true, false));
    var forged = new ProducerRecord<byte[], byte[]>(DLQ, "{}".getBytes(UTF_8));
    for (var header : read(DLQ, 1).getFirst().headers()) {
      forged
          .headers()
          .add(
              header.key(),
              header.key().equals("__dlq.errors.topic")
                  ? Topic.AUDIT.getBytes(UTF_8)
                  : header.value());
    }
    try (var producer = broker.producer()) {
      producer.send(forged).get();
    }
    assertEquals(List.of(1, 0, 1), redrive(true));
  }

  @Test
  void copiesAreHiddenFromAUserWhoIsDeniedTheirTopic() throws Exception {
    start("group.dead-letter-auto-create", "true");
    reject("secret");
    enableAcls();
    var security = broker.controls().security();
    Access alice = security.access(new Caller(1, "alice", "", "127.0.0.1"));
    TestAcls.set(security, "allow alice read topic *", "deny alice read topic t");
    assertRefused(BrokerError.FORBIDDEN, queues().list(alice, "g", List.of()));
    TestAcls.set(security, "allow alice read topic dlq....");
    assertEquals(1, value(queues().list(alice, "g", List.of())).page().letters().size());
  }

  private void enableAcls() throws Exception {
    enableAcls("strict");
  }

  private void enableAcls(String mode) throws Exception {
    Path password = Files.writeString(directory.resolve("password"), TestAcls.PASSWORD);
    broker.restart(
        "security.enabled",
        "true",
        "security.admin-password-file",
        password.toString(),
        "security.acl-mode",
        mode);
  }

  private void reject(String job) throws Exception {
    produce(job);
    work("g", 1, AcknowledgeType.REJECT);
    await(() -> lag("g") == 0);
  }

  /** As a client, with the key and some of the headers of the first letter. */
  private void writeLetter(String value, Predicate<String> headers) throws Exception {
    var first = read(DLQ, 1).getFirst();
    try (var producer =
        new KafkaProducer<>(
            broker.clientConfig(), new StringSerializer(), new StringSerializer())) {
      var kept =
          Stream.of(first.headers().toArray())
              .filter(header -> headers.test(header.key()))
              .toList();
      producer.send(new ProducerRecord<>(DLQ, 0, first.key(), value, kept)).get();
    }
  }

  private void startWithHistoryAndNoCopies() throws Exception {
    broker =
        EmbeddedBroker.start(
            directory, new MemoryBucket()::newClient, "group.dead-letter-auto-create", "true");
    broker.awaitGauge("minikafka.bucket.owner", 1);
    broker.createTopic("t", 1);
    configure("g");
    value(alterGroup(Caller.BROKER, "g", Map.of(COPY, "false")));
  }

  private void restore(OptionalLong atMs) throws Exception {
    var request = new TopicHistory.Request("t", atMs, "t", true, false, false);
    var feed =
        value(
            CompletableFuture.completedFuture(
                broker.controls().topics().restore(Caller.BROKER, request)));
    await(() -> value(feed.next()).orElseThrow().outcome().isPresent());
  }

  private void start(String... settings) throws Exception {
    broker = EmbeddedBroker.start(directory.resolve("data"), settings);
    broker.createTopic("t", 1);
    configure("g");
  }

  private void configure(String group) throws Exception {
    value(alterGroup(Caller.BROKER, group, Map.of(NAME, DLQ, COPY, "true")));
  }

  private CompletableFuture<Result<GroupConfig>> alterGroup(
      Caller caller, String group, Map<String, String> configs) {
    return broker
        .controls()
        .groups()
        .configs()
        .update(
            broker.controls().security().access(caller), caller, group, configs, List.of(), false);
  }

  private void alterTopic(String key, String text) throws Exception {
    value(
        broker
            .controls()
            .topics()
            .updateConfig(Caller.BROKER, DLQ, List.of(SettingChange.set(key, text)), false));
  }

  private void deleteRecords(long before) throws Exception {
    try (var admin = broker.admin()) {
      admin.deleteRecords(Map.of(SOURCE, RecordsToDelete.beforeOffset(before))).all().get();
    }
  }

  private void produce(String... values) {
    try (var producer = broker.producer("compression.type", "zstd", "acks", "1")) {
      for (String value : values) {
        var record = new ProducerRecord<>("t", "key".getBytes(UTF_8), value.getBytes(UTF_8));
        record.headers().add("trace", "1".getBytes(UTF_8));
        var _ = producer.send(record);
      }
    }
  }

  private KafkaShareConsumer<String, String> worker(String group, String... configs) {
    var config = broker.clientConfig(configs);
    config.putAll(Map.of("group.id", group, "fetch.max.wait.ms", "20"));
    var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("t"));
    return worker;
  }

  private List<String> work(String group, int count, AcknowledgeType result) throws Exception {
    List<String> received = new ArrayList<>();
    try (var worker = worker(group, "share.acknowledgement.mode", "explicit")) {
      await(() -> {
        for (var record : worker.poll(Duration.ofMillis(50))) {
          received.add(name(record));
          worker.acknowledge(record, result);
        }
        worker.commitSync().values().forEach(error -> assertEquals(Optional.empty(), error));
        return received.size() >= count;
      });
    }
    return received;
  }

  private static String name(ConsumerRecord<String, String> record) {
    return record.value()
        + "#"
        + record.deliveryCount().orElseThrow()
        + " "
        + Stream.of(record.headers().toArray()).map(header -> header.key()).toList();
  }

  private List<ConsumerRecord<String, String>> read(String topic, int count) throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (var reader =
        new KafkaConsumer<>(
            broker.clientConfig("auto.offset.reset", "earliest", "fetch.max.wait.ms", "100"),
            new StringDeserializer(),
            new StringDeserializer())) {
      reader.assign(List.of(new TopicPartition(topic, 0)));
      await(() -> {
        reader.poll(Duration.ofMillis(50)).forEach(records::add);
        return records.size() >= count;
      });
    }
    return records;
  }

  /** Each value, with the headers that Kafka would not write. */
  private List<String> letters(int count) throws Exception {
    return read(DLQ, count).stream()
        .map(letter ->
            letter.value()
                + Stream.of(letter.headers().toArray())
                    .filter(header -> header.key().matches("trace|.*omitted"))
                    .map(header -> " " + header.key() + "=" + new String(header.value(), UTF_8))
                    .collect(Collectors.joining()))
        .toList();
  }

  /** The numbers of originals, copies and missing records. */
  private List<Integer> redrive(boolean appendMissing) throws Exception {
    List<LetterRange> ranges = List.of();
    List<Integer> sums = List.of(0, 0, 0);
    do {
      var page =
          value(
              queues()
                  .redrive(
                      Caller.BROKER,
                      new DeadLetterQueues.RedriveRequest("g", ranges, appendMissing, false)));
      sums =
          List.of(
              sums.get(0) + page.originals(),
              sums.get(1) + page.copies(),
              sums.get(2) + page.missing());
      ranges = page.remaining();
    } while (!ranges.isEmpty());
    return sums;
  }

  private void awaitProblem(String text) throws Exception {
    await(() ->
        value(queues().list(Access.UNRESTRICTED, "g", List.of()))
            .problem()
            .orElse("")
            .contains(text));
  }

  private DeadLetterQueues queues() {
    return broker.controls().deadLetters();
  }

  private long lag(String group) throws Exception {
    return value(broker.controls().groups().describe(group)).lag().totalRecords();
  }

  private static void assertRefused(BrokerError error, CompletableFuture<?> result)
      throws Exception {
    assertEquals(error, assertInstanceOf(Result.Refused.class, result.get()).refusal().error());
  }

  private static <T> T value(CompletableFuture<Result<T>> result) throws Exception {
    if (result.get() instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result.get());
  }

  @Test
  @Slow
  void schemaValidationLosesNoLetter() throws Exception {
    String validation = "confluent.value.schema.validation";
    start();
    broker.createTopic(DLQ, 1, ENABLE, "true", validation, "true");
    produce("bad");
    work("g", 1, AcknowledgeType.REJECT);
    awaitProblem("schema validation");
    alterTopic(validation, "false");
    await(() -> lag("g") == 0);
    deleteRecords(1);
    try (var admin = broker.admin()) {
      var enable = new AlterConfigOp(new ConfigEntry(validation, "true"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "t"), List.of(enable)))
          .all()
          .get();
    }
    assertTrue(
        assertThrows(AssertionError.class, () -> redrive(true))
            .getMessage()
            .contains("SCHEMA_NOT_REGISTERED"));
    assertEquals(List.of(0, 0, 1), redrive(false));
  }
}
