package io.minikafka.limit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.TestSettings;
import io.minikafka.app.process.Descriptors;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.broker.health.Check;
import io.minikafka.broker.health.Doctor;
import io.minikafka.broker.health.Finding;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.producer.ProducerRegistry;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For each shared limit, an application with a bug that fills it runs beside a healthy one. {@code
 * LeakedConnectionsTest} has the cases that depend on the speed of a leak.
 */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
@Extended
class SharedLimitsTest {
  private static final List<String> SMALL_GROUP_MEMORY = List.of("group.max-bytes", "500000");

  private final LogLines log = new LogLines("io.minikafka");
  @TempDir Path dir;
  private EmbeddedBroker broker;

  interface Bug {
    void run(FaultyApplication application) throws Exception;
  }

  /**
   * @param warning the parts of the warning in the log; none if the limit only makes clients wait
   * @param inDoctor whether the one finding about limits has those parts too
   */
  record Case(String name, List<String> settings, Bug bug, List<String> warning, boolean inDoctor) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Case> cases() {
    return Stream.of(
        new Case(
            "parked fetches",
            List.of("net.max-parked-fetches", "20"),
            faulty -> faulty.leakConsumers(30),
            List.of("minikafka.net.max-parked-fetches", "holder is " + FaultyApplication.ADDRESS),
            true),
        new Case(
            "groups with the healthy ones' first word",
            SMALL_GROUP_MEMORY,
            faulty -> faulty.commitUnderRandomGroups("prod-webshop-", 150),
            List.of("minikafka.group.max-bytes", "holder is 'prod-webshop-*'"),
            true),
        new Case(
            "groups that are bare UUIDs",
            SMALL_GROUP_MEMORY,
            faulty -> faulty.commitUnderRandomGroups("", 150),
            List.of("minikafka.group.max-bytes", "holder is the family of names such as"),
            true),
        new Case(
            "groups that never commit",
            List.of("group.max-groups", "50"),
            faulty -> faulty.joinAndLeaveRandomGroups("anonymous.", 80),
            List.of("minikafka.group.max-groups", "holder is 'anonymous.*'"),
            false),
        new Case(
            "transactional ids",
            List.of("kafka.max-transactional-ids", "50"),
            faulty -> faulty.useNewTransactionalIds("flink-sink-", 80),
            List.of("minikafka.kafka.max-transactional-ids", "holder is 'flink-sink-*'"),
            true),
        new Case(
            "pipelined commits",
            List.of(),
            faulty -> {
              double queued = faulty.pipelineCommits(32);
              // Besides the allowance: a commit, a pause and a resumption of each connection.
              assertTrue(queued <= 512 + 32 * 4, queued + " events are queued");
            },
            List.of(),
            false),
        new Case(
            "producer state",
            List.of("storage.retention-check-interval-ms", "100"),
            faulty -> faulty.useNewProducers(maxProducerStates() + 100),
            List.of("Producer state", "holder is topic 'clicks'"),
            false),
        new Case(
            "partitions",
            descriptorsForPartitions(100),
            faulty -> faulty.autoCreateTopics("session-", 110),
            List.of("client 'test' at " + FaultyApplication.ADDRESS, "holder is 'session-*'"),
            false),
        new Case(
            "history",
            List.of("bucket.recovery-point-interval-ms", "1000"),
            faulty -> faulty.createAndDeleteTopics("test-", 1040),
            List.of("history events", "holder is 'test-*'"),
            true));
  }

  private static int maxProducerStates() {
    long bytes = MemoryBudget.ofThisProcess().bytes(MemoryBudget.Share.PRODUCERS);
    return (int) Math.min(200_000, bytes / ProducerRegistry.ENTRY_BYTES);
  }

  private static List<String> descriptorsForPartitions(int partitions) {
    var all = Descriptors.of(TestSettings.of(Path.of("unused")));
    return List.of(
        "storage.open-sealed-segments",
        String.valueOf(all.limit() - all.notForLogs() - partitions));
  }

  @AfterEach
  void stop() {
    log.close();
    broker.close();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void theHealthyApplicationGoesOnAndTheOtherIsNamed(Case one) throws Exception {
    String[] settings = one.settings.toArray(String[]::new);
    boolean hasBucket = one.settings.stream().anyMatch(name -> name.startsWith("bucket."));
    broker =
        hasBucket
            ? EmbeddedBroker.start(dir, new MemoryBucket()::newClient, settings)
            : EmbeddedBroker.start(dir, settings);
    try (var healthy = new HealthyApplication(broker);
        var faulty = new FaultyApplication(broker)) {
      healthy.work();
      if (hasBucket) {
        // It has the family's name, but also a record.
        deleteTopicWithRecord("test-results");
      }
      assertEquals(List.of(), limitFindings());

      for (boolean restarted : List.of(false, true)) {
        if (restarted) {
          broker.restart();
        }
        one.bug.run(faulty);
        assertNamed(one);
        healthy.work();
        if (hasBucket) {
          assertRestorable("test-results");
        }
      }
    }
  }

  /** Open transactions are never evicted, so this limit has only its warning. */
  @Test
  void abandonedTransactionsAreNamed() throws Exception {
    broker = EmbeddedBroker.start(dir, "kafka.max-transactional-ids", "50");
    try (var faulty = new FaultyApplication(broker)) {
      faulty.abandonTransactions("webshop-");
      List<String> parts = List.of("open transactions", "holder is 'webshop-*', with 50 of 50");
      awaitText(log::lines, parts);
      awaitText(this::limitFindings, parts);
    }
  }

  @Test
  void anAddressIsNamedOnlyForItsAbandonedConnections() throws Exception {
    broker = EmbeddedBroker.start(dir, "net.max-connections", "80");
    Runnable skipSecond = broker.restartWithSkippingTimers();
    var topic = DataRequests.create(broker, "jobs", 1);
    try (var faulty = new FaultyApplication(broker)) {
      List<WireProducer> large = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        large.add(new WireProducer(faulty.connectFrom("127.0.0.3"), "billing-" + i));
        assertEquals(Errors.NONE, large.getLast().begin());
      }
      // These are as silent as the leaked connections at their address, and older.
      KafkaWire member = faulty.connectFrom(FaultyApplication.ADDRESS);
      var heartbeat = new ShareGroupHeartbeatRequestData().setGroupId("workers").setMemberId("a");
      member.call(heartbeat.setSubscribedTopicNames(List.of(topic.name())), 1);
      KafkaWire worker = faulty.connectFrom(FaultyApplication.ADDRESS);
      assertEquals(Errors.NONE, shareFetch(worker, topic, 0));
      var committer = new WireProducer(faulty.connectFrom(FaultyApplication.ADDRESS), "offsets");
      assertEquals(Errors.NONE, committer.beginWithOffset(topic.name()));
      // A finished transaction does not protect its connection.
      new WireProducer(faulty.connectFrom(FaultyApplication.ADDRESS), "finished").transact();

      assertEquals(26, faulty.leakConnections(FaultyApplication.ADDRESS, 30));
      List<String> nobody =
          List.of(
              "No address has more than 10",
              "80 of 80 connections: 127.0.0.3 (50), 127.0.0.2 (30)");
      awaitText(log::lines, nobody);
      awaitText(this::limitFindings, nobody);

      String named = "Address 127.0.0.2 has abandoned 27 of 80 connections";
      awaitText(
          () -> {
            skipSecond.run();
            return limitFindings();
          },
          List.of("minikafka.net.max-connections", named));
      // Each address may keep ten.
      assertEquals(17, faulty.leakConnections("127.0.0.4", 30));
      awaitText(log::lines, List.of("evicted an abandoned connection", named));

      member.call(new ApiVersionsRequestData(), 0);
      assertEquals(Errors.NONE, shareFetch(worker, topic, 1));
      assertEquals(Errors.NONE, committer.commit());
      for (WireProducer producer : large) {
        assertEquals(Errors.NONE, producer.commit());
      }
    }
  }

  /** After a restart, leaked librdkafka clients keep looking for the broker that refuses them. */
  @Test
  void connectionsThatOnlyLookUpBrokersAreAbandoned() throws Exception {
    broker = EmbeddedBroker.start(dir, "net.max-connections", "60");
    Runnable skipSecond = broker.restartWithSkippingTimers();
    List<ApiMessage> requests =
        List.of(
            new MetadataRequestData(),
            new FindCoordinatorRequestData().setKey("workers"),
            new ListGroupsRequestData());
    try (var faulty = new FaultyApplication(broker)) {
      List<KafkaWire> wires = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        wires.add(faulty.connectFrom(FaultyApplication.ADDRESS));
      }

      // The third that lists groups is in use.
      new Poll(20, 20)
          .until(
              () -> limitFindings().toString(),
              () -> {
                boolean named = limitFindings().toString().contains("has abandoned 40 of 60");
                callInTurn(wires, requests);
                skipSecond.run();
                return named;
              });

      // They stay replaceable between a request and the next check.
      callInTurn(wires, requests);
      String findings = limitFindings().toString();
      assertTrue(findings.contains("has abandoned 40 of 60"), findings);
    }
  }

  private static void callInTurn(List<KafkaWire> wires, List<ApiMessage> requests)
      throws IOException {
    for (int i = 0; i < wires.size(); i++) {
      wires.get(i).call(requests.get(i % requests.size()), 2);
    }
  }

  private static Errors shareFetch(KafkaWire wire, DataRequests topic, int sessionEpoch)
      throws IOException {
    var wanted = new ShareFetchRequestData.FetchTopic().setTopicId(topic.id());
    wanted.partitions().add(new ShareFetchRequestData.FetchPartition());
    var request = new ShareFetchRequestData().setGroupId("workers").setMemberId("a");
    request.setShareSessionEpoch(sessionEpoch).setMaxRecords(1).topics().add(wanted);
    return Errors.forCode(wire.<ShareFetchResponseData>call(request, 1).errorCode());
  }

  @Test
  void theLargestFamilyKeepsItsReusedIdsBesideSingleUseIdsOfManyNames() throws Exception {
    broker = EmbeddedBroker.start(dir, "kafka.max-transactional-ids", "100");
    try (var faulty = new FaultyApplication(broker)) {
      List<WireProducer> healthy =
          startProducers(faulty.connectFrom("127.0.0.1"), "billing-", 20, 2);

      for (char replica = 'g'; replica <= 'z'; replica++) {
        faulty.useNewTransactionalIds("shop" + replica + "-", 10);
      }

      healthy.forEach(WireProducer::transact);
    }
  }

  @Test
  void newProducersWorkBesideStaleReusedIds() throws Exception {
    broker = EmbeddedBroker.start(dir, "kafka.max-transactional-ids", "100");
    try (var wire = new KafkaWire(broker.port())) {
      startProducers(wire, "retired-", 100, 2);

      startProducers(wire, "billing-", 15, 0).forEach(WireProducer::transact);
    }
  }

  /** Flink's sink takes a new id for each checkpoint, and commits it after a recovery. */
  @Test
  void theNewestSingleUseIdsAndIdleProducersSurviveRestarts() throws Exception {
    broker = EmbeddedBroker.start(dir, "kafka.max-transactional-ids", "100");
    List<WireProducer> survivors = new ArrayList<>();
    for (int run = 0; run < 2; run++) {
      try (var wire = new KafkaWire(broker.port())) {
        if (run == 0) {
          survivors.addAll(startProducers(wire, "billing-", 5, 2));
        }
        List<WireProducer> sinks = startProducers(wire, "flink-sink-" + run + "-", 110, 1);
        if (run == 1) {
          survivors.addAll(sinks.subList(100, 110));
        }
      }
      broker.restart();
    }

    try (var faulty = new FaultyApplication(broker)) {
      faulty.useNewTransactionalIds("flink-sink-", 50);
      KafkaWire wire = faulty.connectFrom("127.0.0.1");
      survivors.forEach(producer -> producer.over(wire).transact());
    }
  }

  private static List<WireProducer> startProducers(
      KafkaWire wire, String prefix, int count, int transactions) {
    List<WireProducer> producers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      producers.add(new WireProducer(wire, prefix + i));
      for (int done = 0; done < transactions; done++) {
        producers.getLast().transact();
      }
    }
    return producers;
  }

  /** Without the request file, the broker would free their memory by closing them. */
  @Test
  void slowSendersOnASmallVolumeDelayNobody() throws Exception {
    broker =
        EmbeddedBroker.start(
            dir, "net.max-frame-bytes", "1048576", "net.total-in-flight-bytes", "2097152");
    broker.restartOnVolume(256 << 20, 230 << 20);
    var request =
        DataRequests.create(broker, "uploads", 1, "flush.policy", "none")
            .produce(1, DataRequests.batch("none", "x".repeat(900_000)));
    byte[] frame = KafkaWire.frame(request, 13, 0);
    try (var faulty = new FaultyApplication(broker)) {
      List<KafkaWire> slow = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        slow.add(faulty.connectFrom(FaultyApplication.ADDRESS));
        slow.getLast().write(Arrays.copyOf(frame, 20_000));
      }
      Poll.await(() -> faulty.connections().filter(one -> one.receivedBytes() > 0).count() == 10);

      KafkaWire fast = faulty.connectFrom("127.0.0.1");
      assertEquals(Errors.NONE, DataRequests.error(fast.call(request, 13)));

      for (KafkaWire sender : slow) {
        sender.write(Arrays.copyOfRange(frame, 20_000, frame.length));
        assertEquals(0, sender.readFrame().getInt(), "the correlation id");
      }
    }
  }

  private void assertNamed(Case one) throws Exception {
    if (!one.warning.isEmpty()) {
      awaitText(log::lines, one.warning);
    }
    if (one.inDoctor) {
      awaitText(this::limitFindings, one.warning);
    }
    assertEquals(one.inDoctor ? 1 : 0, limitFindings().size(), limitFindings()::toString);
  }

  private static void awaitText(Supplier<List<String>> texts, List<String> parts) throws Exception {
    new Poll(20, 20)
        .until(
            () -> parts + " in " + texts.get(),
            () -> texts.get().stream().anyMatch(text -> parts.stream().allMatch(text::contains)));
  }

  private List<String> limitFindings() {
    return new Doctor(broker.controls(), Access.UNRESTRICTED, Check.LIMITS::equals)
        .check(Optional.empty(), Optional.empty(), true).join().findings().stream()
            .map(Finding::message)
            .toList();
  }

  private void deleteTopicWithRecord(String name) throws Exception {
    broker.createTopic(name, 1);
    try (var producer = broker.producer()) {
      producer.send(new ProducerRecord<>(name, "kept".getBytes(UTF_8))).get();
    }
    broker.controls().topics().delete(Caller.BROKER, name, false).join();
  }

  private void assertRestorable(String name) {
    var points = value(value(broker.controls().topics().history()).points(name).join());
    assertEquals(Optional.of(1L), points.stream().map(TopicHistory.Point::offsets).findFirst());
  }

  private static <T> T value(Result<T> result) {
    return ((Result.Done<T>) result).value();
  }
}
