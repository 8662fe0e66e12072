package io.minikafka.frontend.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.groups.GroupReport;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.caller.Caller;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ServerAddress;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's consumer and admin client against classic and KIP-848 groups. */
@Extended
class ConsumerGroupTest {
  private static final TopicPartition FIRST = new TopicPartition("orders", 0);
  private static final int PARTITIONS = 4;
  private static final int RECORDS = 20;

  @TempDir static Path directory;
  private static EmbeddedBroker broker;

  private final List<KafkaConsumer<byte[], byte[]>> consumers = new ArrayList<>();
  private int received;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(directory);
    broker.createTopic("orders", PARTITIONS);
    try (var producer = broker.producer()) {
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>("orders", i % PARTITIONS, null, new byte[1]));
      }
    }
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @AfterEach
  void closeConsumers() {
    consumers.forEach(KafkaConsumer::close);
    consumers.clear();
  }

  @Test
  void defaultConsumerReadsAndCommitsOnClose() throws Exception {
    consumers.add(broker.consumer("group.id", "default", "auto.offset.reset", "earliest"));
    consumers.getFirst().subscribe(List.of("orders"));
    pollUntil(() -> received == RECORDS);
    closeConsumers();
    try (Admin admin = broker.admin()) {
      var offsets = admin.listConsumerGroupOffsets("default").partitionsToOffsetAndMetadata().get();
      assertEquals(RECORDS, offsets.values().stream().mapToLong(OffsetAndMetadata::offset).sum());
    }
    assertEquals(GroupSummary.State.EMPTY, describe("default").lag().summary().state());
  }

  @ParameterizedTest
  @ValueSource(classes = {RangeAssignor.class, CooperativeStickyAssignor.class})
  void membersShareAndTakeOverPartitions(Class<?> assignor) {
    String group = assignor.getSimpleName();
    var first = subscribe(group, "partition.assignment.strategy", assignor.getName());
    pollUntil(() -> received == RECORDS);
    first.commitSync();
    var second = subscribe(group, "partition.assignment.strategy", assignor.getName());
    pollUntil(() -> first.assignment().size() == 2 && second.assignment().size() == 2);
    consumers.removeFirst().close();
    pollUntil(() -> second.assignment().size() == PARTITIONS);
    assertEquals(RECORDS / PARTITIONS, second.position(FIRST));
    assertEquals(RECORDS, received);
  }

  @Test
  void staticMemberSurvivesBothRestartsWithoutARebalance() {
    var old = subscribe("static", "group.instance.id", "pod-0");
    pollUntil(() -> received == RECORDS);
    broker.restart();
    old.commitSync();
    closeConsumers();
    var next = subscribe("static", "group.instance.id", "pod-0");
    pollUntil(() -> next.assignment().size() == PARTITIONS);
    assertEquals(1, next.groupMetadata().generationId());
    assertEquals(RECORDS / PARTITIONS, next.position(FIRST));
  }

  @Test
  void inspectionShowsMembersAssignmentsAndLag() {
    var consumer = subscribe("inspected", "client.id", "billing");
    pollUntil(() -> received == RECORDS);
    consumer.commitSync(Map.of(FIRST, new OffsetAndMetadata(2)));
    GroupReport report = describe("inspected");
    assertEquals(
        new GroupSummary(
            "inspected",
            GroupSummary.State.STABLE,
            1,
            "range",
            1,
            1,
            GroupSummary.Kind.CLASSIC,
            "consumer"),
        report.lag().summary());
    var member = report.members().getFirst();
    assertEquals("billing", member.clientId());
    assertEquals("127.0.0.1", member.host());
    assertEquals(List.of("orders"), member.view().topics());
    assertEquals(PARTITIONS, member.owned().size());
    assertEquals(consumer.groupMetadata().memberId(), report.lag().partitions().getFirst().owner());
    assertEquals(RECORDS - 2, report.lag().totalRecords());
    assertTrue(report.lag().maxMs().isPresent());
    assertEquals(PARTITIONS, report.rebalances().getFirst().partitionsMoved());
    var gauge = broker.metrics().find("minikafka.group.lag.records").tag("group", "inspected");
    pollUntil(() -> gauge.gauge() != null);
    assertEquals(3, gauge.gauge().value());
  }

  @Test
  void forcedResetAndUndoMoveARunningCooperativeConsumer() {
    String group = "a long id\twith a tab ".repeat(20).trim();
    var consumer =
        subscribe(
            group, "partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    pollUntil(() -> received == RECORDS);
    consumer.commitSync();
    var resets = broker.controls().resets();
    String token =
        done(resets.plan(Access.UNRESTRICTED, group, List.of(), new ResetTarget.Earliest()))
            .token();
    consumer.commitSync(); // An unchanged commit must not invalidate the plan.
    assertInstanceOf(Result.Refused.class, resets.apply(Caller.BROKER, token, false, false).join());
    done(resets.apply(Caller.BROKER, token, true, false));
    assertThrows(CommitFailedException.class, consumer::commitSync);
    pollUntil(() -> received == 2 * RECORDS);
    assertEquals(RECORDS, describe(group).lag().totalRecords());
    done(resets.undo(Caller.BROKER, group, true, false));
    assertEquals(0, describe(group).lag().totalRecords());
  }

  @Test
  void nativeAndKafkaConsumersTakeTurnsWithTheSameOffsets() throws Exception {
    var kafka = subscribe("shared");
    pollUntil(() -> received == RECORDS);
    kafka.commitSync(Map.of(FIRST, new OffsetAndMetadata(2)));
    closeConsumers();

    try (var ours = Consumer.open(ConsumerSettings.of(ServerAddress.parse(broker.address())));
        Admin admin = broker.admin()) {
      ours.subscribe(List.of("orders"), "shared", RebalanceListener.NONE);
      List<Long> offsets = new ArrayList<>();
      pollUntil(() -> {
        ours.poll(Duration.ofMillis(10)).stream()
            .filter(record -> record.partition() == 0)
            .forEach(record -> offsets.add(record.offset()));
        return offsets.size() >= 3;
      });
      assertEquals(List.of(2L, 3L, 4L), offsets);
      ours.commitSync();
      var described = admin.describeConsumerGroups(List.of("shared")).all().get().get("shared");
      assertEquals(GroupState.STABLE, described.groupState());
      assertEquals(
          PARTITIONS, described.members().iterator().next().assignment().topicPartitions().size());
      subscribe("shared");
      assertThrows(InconsistentGroupProtocolException.class, () -> pollUntil(() -> false));
      closeConsumers();
    }
    var again = subscribe("shared");
    pollUntil(() -> !again.assignment().isEmpty());
    assertEquals(5, again.committed(Set.of(FIRST)).get(FIRST).offset());
  }

  @Test
  void consumerProtocolKeepsOffsetsAndSupportsRestartResetAndUndo() {
    String group = "migrated";
    var classic = subscribe(group);
    pollUntil(() -> received == RECORDS);
    classic.commitSync(Map.of(FIRST, new OffsetAndMetadata(2)));
    closeConsumers();
    received = 0;
    var consumer =
        broker.consumer(
            "group.id",
            group,
            "group.protocol",
            "consumer",
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false",
            "fetch.max.wait.ms",
            "20");
    consumers.add(consumer);
    consumer.subscribe(new SubscriptionPattern("ord.*"));
    pollUntil(() -> received == RECORDS - 2);
    GroupReport report = describe(group);
    assertEquals(GroupSummary.Kind.CONSUMER, report.lag().summary().kind());
    assertEquals(PARTITIONS, report.members().getFirst().owned().size());
    assertEquals(RECORDS - 2, report.lag().totalRecords());

    broker.restart();
    consumer.commitSync();
    assertEquals(report.lag().summary().generation(), describe(group).lag().summary().generation());

    var resets = broker.controls().resets();
    var plan = done(resets.plan(Access.UNRESTRICTED, group, List.of(), new ResetTarget.Earliest()));
    done(resets.apply(Caller.BROKER, plan.token(), true, false));
    received = 0;
    pollUntil(() -> received == RECORDS);
    assertEquals(RECORDS, describe(group).lag().totalRecords());
    done(resets.undo(Caller.BROKER, group, true, false));
    assertEquals(0, describe(group).lag().totalRecords());
  }

  @Test
  void mixedGroupAndItsConfigSurviveARestart() {
    var configs = Map.of("consumer.heartbeat.interval.ms", "50");
    done(
        broker
            .controls()
            .groups()
            .configs()
            .update(Access.UNRESTRICTED, Caller.BROKER, "mixed", configs, Set.of(), false));
    var classic =
        subscribe(
            "mixed", "partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    pollUntil(() -> received == RECORDS);
    classic.commitSync();
    var next = broker.consumer("group.id", "mixed", "group.protocol", "consumer");
    consumers.add(next);
    next.subscribe(List.of("orders"));
    pollUntil(() -> describe("mixed").members().size() == 2);

    broker.restart();
    pollUntil(() -> classic.assignment().size() == 2 && next.assignment().size() == 2);
    assertEquals(GroupSummary.Kind.CONSUMER, describe("mixed").lag().summary().kind());
    assertEquals(
        50, done(broker.controls().groups().configs().describe("mixed")).consumerHeartbeatMs());
    consumers.removeLast().close();
    pollUntil(() -> classic.assignment().size() == PARTITIONS);
    assertEquals(GroupSummary.Kind.CLASSIC, describe("mixed").lag().summary().kind());
    assertEquals(RECORDS, received);
  }

  /** Sends data that the broker's assignors would lose. */
  public static final class CustomAssignor extends RangeAssignor {
    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription subscriptions) {
      Map<String, Assignment> assignments = new HashMap<>();
      super.assign(cluster, subscriptions)
          .groupAssignment()
          .forEach((id, plain) ->
              assignments.put(id, new Assignment(plain.partitions(), ByteBuffer.allocate(1))));
      return new GroupAssignment(assignments);
    }
  }

  @Test
  void customAssignorPreventsTheSwitchOfProtocol() {
    var classic =
        subscribe("rolling", "partition.assignment.strategy", CustomAssignor.class.getName());
    pollUntil(() -> received == RECORDS);
    try (var log = new LogLines("io.minikafka.frontend.kafka");
        var next = broker.consumer("group.id", "rolling", "group.protocol", "consumer")) {
      next.subscribe(List.of("orders"));
      var failure = assertThrows(KafkaException.class, () -> next.poll(Duration.ofSeconds(30)));
      assertTrue(failure.toString().contains("custom assignor"), failure.toString());
      assertTrue(log.lines().toString().contains("group 'rolling'"), log.lines().toString());
    }
    classic.commitSync();
    assertEquals(1, describe("rolling").lag().summary().generation());
  }

  private KafkaConsumer<byte[], byte[]> subscribe(String group, String... configs) {
    var defaults =
        Stream.of(
            "group.id",
            group,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false",
            "heartbeat.interval.ms",
            "50",
            "fetch.max.wait.ms",
            "20");
    var consumer =
        broker.consumer(Stream.concat(defaults, Stream.of(configs)).toArray(String[]::new));
    consumers.add(consumer);
    consumer.subscribe(List.of("orders"));
    return consumer;
  }

  private void pollUntil(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "timed out after " + received + " records");
      consumers.forEach(consumer -> received += consumer.poll(Duration.ofMillis(10)).count());
    }
  }

  private static GroupReport describe(String group) {
    return done(broker.controls().groups().describe(group));
  }

  private static <T> T done(CompletableFuture<Result<T>> result) {
    if (result.join() instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result.join());
  }
}
