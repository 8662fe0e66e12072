package io.minikafka.app;

import static io.minikafka.app.EmbeddedBroker.value;
import static io.minikafka.topic.Topic.AUDIT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.audit.AuditAction;
import io.minikafka.audit.AuditEvent;
import io.minikafka.audit.AuditReader;
import io.minikafka.broker.AuditedCluster;
import io.minikafka.broker.ClusterAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.health.Doctor;
import io.minikafka.broker.health.Finding;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.convert.RestoreMessages;
import io.minikafka.membership.ClusterDeletion;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.Decommission;
import io.minikafka.partition.Durability;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import io.minikafka.topic.SettingChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The audit trail of a whole engine: its topic, its failures, and the changes that need a bucket.
 */
@Timeout(120)
@Extended
class EngineAuditTest {
  private static final Caller ALICE = new Caller(1, "alice", "", "10.0.0.1");
  private static final TopicPartition CHANGES = new TopicPartition(AUDIT, 0);

  @TempDir Path dir;
  private EmbeddedBroker broker;

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void concurrentChangesOfAGroupConfigEachHaveAnEvent() throws Exception {
    broker = EmbeddedBroker.start(dir);
    broker.restart("audit.enabled", "true");
    String key = "share.delivery.count.limit";
    var access = controls().security().access(ALICE);
    List<String> limits = IntStream.range(0, 20).mapToObj(i -> i % 2 == 0 ? "3" : "4").toList();

    limits.stream()
        .map(limit -> Map.of(key, limit))
        .map(set -> controls().groups().configs().update(access, ALICE, "g", set, List.of(), false))
        .toList()
        .forEach(change -> assertInstanceOf(Result.Done.class, change.join()));

    assertEquals(limits.size(), events("group.configure").size());
  }

  @Test
  void notEvenASuperuserChangesTheTopic() throws Exception {
    broker = EmbeddedBroker.start(dir);
    assertInstanceOf(
        Result.Refused.class, controls().topics().create(ALICE, AUDIT, 1, List.of(), false).join());
    broker.restart("audit.enabled", "true");
    var before = value(controls().topics().describe(AUDIT));
    var topics = controls().topics();
    var record = new NewRecord(Optional.empty(), Optional.empty(), List.of(), OptionalLong.empty());
    Stream.<CompletableFuture<? extends Result<?>>>of(
            topics.delete(ALICE, AUDIT, false),
            topics.delete(ALICE, before.entry().id()),
            topics.updateConfig(
                ALICE, AUDIT, List.of(SettingChange.set("retention.ms", "1")), false),
            topics.addPartitions(ALICE, AUDIT, 9, false),
            topics.deleteRecords(ALICE, AUDIT, List.of(new LogStart(0, 1)), false),
            controls().logs().repair(ALICE, AUDIT, 0, RepairAction.CUT, 0, false),
            controls().logs().repair(ALICE, AUDIT, 0, RepairAction.SKIP, 0, false),
            controls()
                .logs()
                .append(
                    ALICE,
                    Destinations.at(controls().security(), AUDIT, 0),
                    List.of(record),
                    Durability.FLUSHED),
            controls()
                .records()
                .resend(
                    ALICE,
                    new Location(AUDIT, 0, 0),
                    Destinations.at(controls().security(), AUDIT, 0)),
            controls()
                .groups()
                .configs()
                .update(
                    controls().security().access(ALICE),
                    ALICE,
                    "g",
                    Map.of("errors.deadletterqueue.topic.name", AUDIT),
                    List.of(),
                    false))
        .forEach(change -> assertInstanceOf(Result.Refused.class, change.join()));
    try (var admin = broker.admin();
        var producer = broker.producer()) {
      var send = producer.send(new ProducerRecord<>(AUDIT, 0, null, new byte[1]));
      assertInstanceOf(
          InvalidTopicException.class,
          assertThrows(ExecutionException.class, send::get).getCause());
      Stream.of(
              admin.createTopics(List.of(new NewTopic(AUDIT, 1, (short) 1))).all(),
              admin.deleteTopics(List.of(AUDIT)).all(),
              admin.createPartitions(Map.of(AUDIT, NewPartitions.increaseTo(9))).all())
          .forEach(change -> assertThrows(ExecutionException.class, change::get));
      assertEquals(Set.of(), admin.listTopics().names().get());
      assertThrows(
          ExecutionException.class,
          admin.deleteRecords(Map.of(CHANGES, RecordsToDelete.beforeOffset(1))).all()::get);
    }
    var after = value(controls().topics().describe(AUDIT));
    assertEquals(before.entry(), after.entry());
    assertEquals(before.partitions().getFirst(), after.partitions().getFirst());
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aKafkaGroupReadsItByNameButNotByPattern(String protocol) throws Exception {
    start();
    broker.createTopic("orders", 1);
    try (var consumer =
        broker.consumer(
            "group.id", "siem", "group.protocol", protocol, "auto.offset.reset", "earliest")) {
      consumer.subscribe(List.of(AUDIT));
      List<String> values = new ArrayList<>();
      Poll.await(() -> {
        consumer
            .poll(Duration.ofMillis(50))
            .forEach(one -> values.add(new String(one.value(), UTF_8)));
        return values.size() == 2;
      });
      assertTrue(
          values.getLast().contains("\"action\":\"topic.create\",\"resource\":\"orders\""),
          values::toString);
      consumer.commitSync();
      assertEquals(2, consumer.committed(Set.of(CHANGES)).get(CHANGES).offset());
    }
    try (var mirror =
        broker.consumer(
            "group.id", "mirror", "group.protocol", protocol, "exclude.internal.topics", "false")) {
      if (protocol.equals("classic")) {
        mirror.subscribe(Pattern.compile(".*"));
      } else {
        mirror.subscribe(new SubscriptionPattern(".*"));
      }
      Poll.await(
          () -> mirror.poll(Duration.ofMillis(50)).isEmpty() && !mirror.assignment().isEmpty());
      assertEquals(Set.of(new TopicPartition("orders", 0)), mirror.assignment());
    }
  }

  @Test
  void onlyAnAclThatNamesItOpensItAndOnlyForReading() throws IOException {
    Path password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    start(
        "security.enabled",
        "true",
        "security.admin-password-file",
        "" + password,
        "security.acl-mode",
        "permissive");
    assertEquals(List.of(), allowed());
    assertEquals(
        List.of(),
        allowed(
            "allow alice all topic *",
            "allow * all topic __...",
            "allow alice all topic " + AUDIT + "..."));
    assertEquals(
        List.of(Operation.READ, Operation.DESCRIBE), allowed("allow alice all topic " + AUDIT));
    assertEquals(
        List.of(Operation.DESCRIBE),
        allowed("allow alice read topic " + AUDIT, "deny alice read topic *"));
    assertEquals(
        List.of(Operation.DESCRIBE),
        allowed("allow alice describe topic " + AUDIT, "allow alice read topic *"));
  }

  private List<Operation> allowed(String... acls) {
    TestAcls.set(controls().security(), acls);
    var access = controls().security().access(ALICE);
    return Stream.of(Operation.READ, Operation.DESCRIBE, Operation.WRITE, Operation.DELETE)
        .filter(operation -> access.allows(operation, ResourceType.TOPIC, AUDIT))
        .toList();
  }

  @Test
  void theResponseWaitsForTheFsyncOfTheEvent() throws Exception {
    start();
    var fsyncBegan = new CountDownLatch(1);
    var released =
        broker.holdFsyncs(file -> {
          boolean held = broker.isOfAuditTrail(file);
          if (held) {
            fsyncBegan.countDown();
          }
          return held;
        });
    var response = emptyChange(ALICE, AuditAction.TOPIC_DELETE);
    try {
      assertTrue(fsyncBegan.await(30, TimeUnit.SECONDS));
      assertFalse(response.isDone());
    } finally {
      released.countDown();
    }
    value(response.get());
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theTrailWorksWithOneWorker() {
    start("storage.workers", "1");
    broker.createTopic("orders", 1);
    assertEquals(List.of("audit.start", "topic.create"), actions());
  }

  @Test
  void aDeletionWorksOnAFullDiskAndTheGapIsRecorded() {
    start();
    broker.createTopic("orders", 1);
    broker.failWritesForLackOfSpace(broker::isOfAuditTrail);
    value(controls().topics().delete(ALICE, "orders", false).join());
    assertEquals(List.of("audit.start", "topic.create"), actions());
    assertEquals(List.of(Finding.Severity.BROKEN), findings());
    broker.failWritesForLackOfSpace(_ -> false);
    broker.createTopic("payments", 1);
    assertEquals(
        List.of("audit.start", "topic.create", "topic.delete", "topic.create", "audit.gap"),
        actions());
    assertEquals("disk-full", events("audit.gap").getFirst().details().get("reason"));
    assertEquals(List.of(), findings());
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void aDiskThatIsFullForAWholeRunLeavesAGap(String enabled) {
    start();
    String trail = value(controls().topics().describe(AUDIT)).entry().id().toString();
    broker.stop();
    broker.failWritesForLackOfSpace(file -> file.toString().matches(".*" + trail + ".*\\.log"));
    broker.restart("audit.enabled", enabled);
    broker.stop();
    broker.failWritesForLackOfSpace(_ -> false);
    broker.restart("audit.enabled", "true");
    broker.restart();
    assertEquals(
        List.of(
            "audit.start", "audit.stop", "audit.gap", "audit.start", "audit.stop", "audit.start"),
        actions());
    assertEquals("unrecorded-run", events("audit.gap").getFirst().details().get("reason"));
  }

  @Test
  void aCorruptTrailIsReportedAndCanBeRepaired() throws Exception {
    start();
    List.of("first", "second", "third").forEach(name -> broker.createTopic(name, 1));
    Path segment;
    try (var files = Files.walk(dir)) {
      segment =
          files
              .filter(file -> broker.isOfAuditTrail(file) && file.toString().endsWith(".log"))
              .findAny()
              .orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(segment);
    bytes[new String(bytes, ISO_8859_1).indexOf("second")] ^= 1;
    Files.write(segment, bytes);
    var page = page("topic", 100, List.of());
    assertEquals(
        List.of("third", "first"), page.events().stream().map(AuditEvent::resource).toList());
    assertEquals(1, page.problems().size(), page.problems()::toString);

    var verification = value(controls().logs().verify(AUDIT, OptionalInt.of(0)));
    while (value(verification.next().join()).isPresent()) {}
    value(controls().logs().repair(ALICE, AUDIT, 0, RepairAction.SKIP, 2, false).join());
    assertEquals(
        Map.of("partition", "0", "repair", "skip", "firstOffset", "2", "lastOffset", "2"),
        events("topic.repair").getFirst().details());
    assertEquals(
        List.of("first", "third"),
        events("topic.create").stream().map(AuditEvent::resource).toList());
    assertEquals(
        List.of(
            "partition 0 of the audit trail lacks the events that a repair removed before offset 3"),
        page("topic", 100, List.of()).problems());
  }

  @Test
  void turningItOffAndOnIsRecorded() {
    start();
    broker.restart("audit.enabled", "false");
    broker.createTopic("unrecorded", 1);
    broker.restart();
    broker.restart("audit.enabled", "true", "audit.retention-ms", "86400000");
    assertEquals(
        List.of("audit.start", "audit.stop", "audit.disable", "audit.gap", "audit.start"),
        actions());
    assertEquals(Map.of("retention.ms", "86400000"), events("audit.start").getLast().after());
  }

  @Test
  void aFloodOfOneUserKeepsTheEventsOfOthersAndItsLossIsReported() throws Exception {
    start("audit.retention-bytes", "1048576", "storage.retention-check-interval-ms", "100");
    var audit = controls().security().audit();
    audit.access(new Caller(2, "bob", "", ""), AuditAction.RECORDS_READ, "t", _ -> {}).join();
    search(_ -> ALICE);
    Poll.await(() -> events("records").size() < 2000);
    assertEquals(1, events("records.read").size());
    assertEquals("alice", events("audit.overflow").getFirst().user());
    assertEquals(List.of("partition 3"), problems("records.read"));
  }

  /** Records about 2.5 MB of searches, and 30 denials. */
  private void search(IntFunction<Caller> users) {
    var audit = controls().security().audit();
    for (int round = 0; round < 30; round++) {
      IntStream.range(0, 100)
          .mapToObj(users)
          .map(user -> audit.access(user, AuditAction.RECORDS_SEARCH, "x".repeat(500), _ -> {}))
          .toList()
          .forEach(CompletableFuture::join);
      audit.count(ALICE, AuditAction.AUTH_DENIAL, "round " + round, "", BrokerError.FORBIDDEN);
      audit.flush().join();
    }
  }

  /** The partitions that have lost events to their size limit, for an action with few events. */
  private List<String> problems(String action) {
    return page(action, 1000, List.of()).problems().stream()
        .map(problem -> problem.replaceFirst(" of the audit trail .*size limit.*", ""))
        .toList();
  }

  @Test
  void searchesFillOnlyTheirOwnPartitionAndPagesLoseNoEvent() throws Exception {
    start("audit.retention-bytes", "1048576", "storage.retention-check-interval-ms", "100");
    broker.createTopic("orders", 1);
    search(i -> new Caller(i, "user" + i, "", ""));
    Poll.await(() -> events("records").size() < 2000);
    assertEquals(List.of("partition 1"), problems("console.login"));
    assertEquals(List.of(), problems("topic.create"));
    broker.restart("audit.retention-bytes", "33554432");
    List<AuditEvent> paged = new ArrayList<>();
    List<Long> from = List.of();
    do {
      var page = page("", 7, from);
      paged.addAll(page.events());
      from = page.next();
    } while (!from.isEmpty());
    assertEquals(events("").reversed(), paged);
    assertEquals(1, events("topic.create").size());
    assertEquals(30, events("auth.denial").size());
  }

  @Test
  void theChangesOfABucketAreRecordedAndTheTrailSurvivesALostDisk() throws Exception {
    var bucket = new MemoryBucket();
    broker = EmbeddedBroker.start(dir.resolve("data"), bucket::newClient, "audit.enabled", "true");
    broker.awaitGauge("minikafka.bucket.owner", 1);
    UUID id = broker.createTopic("orders", 1);
    try (var producer = broker.producer()) {
      producer.send(new ProducerRecord<>("orders", new byte[1])).get();
    }
    value(controls().topics().delete(ALICE, "orders", false).join());
    assertEquals(
        Map.of(id, "alice"),
        controls().auditTrail().get().deleters(Set.of(id, new UUID(1, 1))).join());
    assertInstanceOf(Result.Refused.class, controls().topics().restore(ALICE, restoreAs(AUDIT)));
    var restore = value(controls().topics().restore(ALICE, restoreAs("copy")));
    while (value(restore.next().join()).isPresent()) {}
    var administration = controls().bucket().orElseThrow();
    value(administration.claim(ALICE, false).join());
    value(administration.history().acceptLoss(ALICE, List.of(), false).join());
    value(administration.history().erase(ALICE, OptionalLong.empty(), false).join());
    broker.close();

    broker =
        EmbeddedBroker.start(
            dir.resolve("new"),
            bucket::newClient,
            "audit.enabled",
            "true",
            "bucket.restore",
            "true");
    assertEquals(
        List.of(
            "audit.start",
            "topic.create",
            "topic.delete",
            "topic.restore",
            "bucket.claim",
            "bucket.accept-loss",
            "bucket.erase-history",
            "audit.stop",
            "audit.start"),
        actions());
    assertEquals(List.of("copy", "orders"), events("topic.restore").getFirst().topics());
  }

  @Test
  void aDeletedTopicShowsOnlyTheDeletersNameAndOnlyToAuthorizedUsers() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    start(
        "security.enabled",
        "true",
        "security.admin-password-file",
        "" + password,
        "audit.retention-bytes",
        "1048576");
    // The deletions then exceed their user's allowance, and are in another partition.
    var bob = new Caller(2, "bob", "x".repeat(1000), "10.9.9.9");
    List<TopicHistory.Point> points = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      value(emptyChange(bob, AuditAction.QUOTA_SET).join());
    }
    for (String name : List.of("orders", "salaries")) {
      points.add(
          new TopicHistory.Point(name, broker.createTopic(name, 1), 1, 1, 0, true, 0, false));
      value(controls().topics().delete(bob, name, false).join());
    }
    TestAcls.set(controls().security(), "allow alice describe topic orders");

    var shown =
        RestoreMessages.points(
                points, controls().security().access(ALICE), controls().auditTrail().get())
            .join();

    assertEquals(
        List.of("orders bob"),
        shown.getPointsList().stream()
            .map(point -> point.getTopic().getName() + " " + point.getDeletedBy())
            .toList());
    assertFalse(shown.toString().matches("(?s).*(10\\.9|xxx).*"), shown::toString);
  }

  @Test
  void theStepsOfClusterChangesAreRecorded() {
    start();
    var cluster = new AuditedCluster(new TwoStepCluster(), controls().security().audit());
    for (boolean validateOnly : List.of(true, false, false)) {
      value(cluster.decommission(ALICE, "node-4", validateOnly).join());
      value(cluster.delete(ALICE, "old", validateOnly).join());
    }
    assertEquals(
        List.of(
            "alice cluster.decommission node-4 {done=false}",
            "alice cluster.decommission node-4 {done=true}",
            "alice cluster.delete old {done=false}",
            "alice cluster.delete old {done=true}"),
        events("cluster").stream()
            .map(e -> String.join(" ", e.user(), e.action(), e.resource(), "" + e.details()))
            .sorted()
            .toList());
  }

  /** Each change is done when it is requested for the second time. */
  private static final class TwoStepCluster implements ClusterAdministration {
    private final Set<String> begun = new HashSet<>();

    @Override
    public CompletableFuture<Result<ClusterStatus>> describe() {
      return Result.refusedFuture(BrokerError.NOT_POSSIBLE, "not a change");
    }

    @Override
    public CompletableFuture<Result<Decommission>> decommission(
        Caller caller, String address, boolean validateOnly) {
      return CompletableFuture.completedFuture(
          Result.done(new Decommission(null, !validateOnly && !begun.add(address))));
    }

    @Override
    public CompletableFuture<Result<ClusterDeletion>> delete(
        Caller caller, String clusterId, boolean validateOnly) {
      return CompletableFuture.completedFuture(
          Result.done(new ClusterDeletion(null, 0, !validateOnly && !begun.add(clusterId), "")));
    }
  }

  private static TopicHistory.Request restoreAs(String name) {
    return new TopicHistory.Request("orders", OptionalLong.empty(), name, true, false, false);
  }

  @Test
  void theTrailOfOldDataBeginsAtTheStartAndRecordsTheFinalization() throws Exception {
    EmbeddedBroker.unpackFixture("v1/clean.tar.gz", dir);
    broker = EmbeddedBroker.start(dir, "audit.enabled", "true");
    broker.createTopic("recorded", 1);
    value(controls().upgrade().finalizeUpgrade(ALICE, true).join());
    assertEquals(List.of(), findings());

    value(controls().upgrade().finalizeUpgrade(ALICE, false).join());
    broker.restart();
    assertEquals(
        List.of(
            "audit.start", "topic.create", "broker.finalize-upgrade", "audit.stop", "audit.start"),
        actions());
    assertEquals(Map.of("format", "6"), events("broker").getFirst().before());
  }

  /** Has no I/O of its own, so that only its event can delay or fail it. */
  private CompletableFuture<Result<String>> emptyChange(Caller caller, AuditAction action) {
    return controls()
        .security()
        .audit()
        .change(
            caller,
            action,
            "",
            false,
            change -> {
              change.applied(_ -> {});
              return CompletableFuture.completedFuture(Result.done(""));
            });
  }

  private List<Finding.Severity> findings() {
    return new Doctor(controls(), Access.UNRESTRICTED, check -> check.id().equals("audit"))
        .check(Optional.empty(), Optional.empty(), true).join().findings().stream()
            .map(Finding::severity)
            .toList();
  }

  private void start(String... settings) {
    broker =
        EmbeddedBroker.start(
            dir.resolve("data"),
            Stream.concat(Stream.of("audit.enabled", "true"), Stream.of(settings))
                .toArray(String[]::new));
  }

  private ControlPlane controls() {
    return broker.controls();
  }

  private AuditReader.Page page(String action, int size, List<Long> from) {
    return controls()
        .auditTrail()
        .get()
        .list(new AuditReader.Filter(0, "", "", action), size, from)
        .join();
  }

  private List<AuditEvent> events(String action) {
    return broker.auditEvents(action);
  }

  private List<String> actions() {
    return events("").stream().map(AuditEvent::action).toList();
  }
}
