package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.audit.AuditEvent;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The events of changes that tools make with the requests of ordinary clients. */
@Timeout(60)
@Extended
class ClientRequestsAuditTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @TempDir static Path dir;
  private static EmbeddedBroker broker;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(dir, "audit.enabled", "true");
    broker.createTopic("t", 1);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void aResetHasAnEventWhateverTheClientIsCalled() throws Exception {
    try (var admin = broker.admin("client.id", "billing")) {
      reset(admin, "renamed", 9, 4, 4);
    }
    try (var admin = broker.admin()) {
      reset(admin, "renamed", 5, 6);
    }
    assertEquals(
        List.of("{} {t-0=9}", "{t-0=9} {t-0=4}", "{t-0=4} {t-0=5}", "{t-0=5} {t-0=6}"),
        values("group.reset", "renamed"));
  }

  private static void reset(Admin admin, String group, long... offsets) throws Exception {
    for (long offset : offsets) {
      admin.alterConsumerGroupOffsets(group, at(offset)).all().get();
    }
  }

  @Test
  void aConsumerWithoutMembershipHasOneEventAndThenDoesNotWaitForTheTrail() {
    try (var consumer = broker.consumer("group.id", "flink")) {
      consumer.commitSync(at(1));
      CountDownLatch released = broker.holdFsyncs(broker::isOfAuditTrail);
      try {
        LongStream.rangeClosed(2, 20).forEach(offset -> consumer.commitSync(at(offset)));
      } finally {
        released.countDown();
      }
    }
    assertEquals(List.of("{} {t-0=1}"), values("group.reset", "flink"));
    assertEquals(19, events("group.commit", "flink").stream().mapToLong(AuditEvent::count).sum());
  }

  @Test
  void eachOfManyConcurrentResetsHasItsOwnOldValue() throws Exception {
    try (var wire = new KafkaWire(broker.port())) {
      for (long offset = 50; offset > 0; offset--) {
        var partition = new OffsetCommitRequestPartition().setCommittedOffset(offset);
        var topic = new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(partition));
        wire.send(new OffsetCommitRequestData().setGroupId("raced").setTopics(List.of(topic)), 8);
      }
      for (int i = 0; i < 50; i++) {
        wire.receive();
      }
    }
    assertEquals(
        LongStream.iterate(50, offset -> offset > 0, offset -> offset - 1)
            .mapToObj(n -> (n == 50 ? "{}" : "{t-0=" + (n + 1) + "}") + " {t-0=" + n + "}")
            .toList(),
        values("group.reset", "raced"));
  }

  @Test
  @SuppressWarnings("removal") // The only way to name a group without a consumer.
  void aResetInATransactionHasAnEvent() {
    try (var producer = broker.producer("transactional.id", "rewind")) {
      producer.initTransactions();
      for (long offset : new long[] {7, 8, 2}) {
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(at(offset), new ConsumerGroupMetadata("eos"));
        producer.commitTransaction();
      }
    }
    assertEquals(List.of("{} {t-0=7}", "{t-0=8} {t-0=2}"), values("group.reset", "eos"));
    assertEquals("rewind", events("group.reset", "eos").getLast().details().get("transaction"));
  }

  @Test
  void fencingAProducerAndTerminatingItsTransactionHaveEvents() throws Exception {
    var producer = broker.producer("transactional.id", "tx");
    try (var admin = broker.admin("client.id", "billing", "retry.backoff.ms", "5")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", new byte[1])).get();
      assertEquals(List.of(), events("transaction", "tx"));
      admin.forceTerminateTransaction("tx").result().get();
      assertTrue(events("transaction.fence", "tx").getFirst().details().containsKey("aborted"));
    } finally {
      producer.close(Duration.ZERO);
    }
    int before = events("transaction.fence", "tx").size();
    try (var admin = broker.admin("client.id", "billing")) {
      for (int i = 0; i < 4; i++) {
        admin.fenceProducers(List.of("tx")).all().get();
      }
    }
    assertEquals(
        List.of(1L, 3L),
        events("transaction.fence", "tx").stream().skip(before).map(AuditEvent::count).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void removingAMemberHasAnEventButLeavingHasNone(String protocol) throws Exception {
    try (var leaving = broker.consumer("group.id", protocol, "group.protocol", protocol)) {
      join(leaving);
    }
    assertEquals(List.of(), events("group", protocol));
    try (var admin = broker.admin("client.id", "billing");
        var member =
            broker.consumer(
                "group.id", protocol, "group.protocol", protocol, "group.instance.id", "pod")) {
      join(member);
      String id = member.groupMetadata().memberId();
      var pod = new RemoveMembersFromConsumerGroupOptions(Set.of(new MemberToRemove("pod")));
      admin.removeMembersFromConsumerGroup(protocol, pod).all().get();
      assertEquals(List.of("{" + id + "=pod} {}"), values("group.remove-members", protocol));
    }
  }

  private static void join(KafkaConsumer<?, ?> consumer) throws Exception {
    consumer.subscribe(List.of("t"));
    Poll.await(() -> {
      consumer.poll(Duration.ofMillis(10));
      return !consumer.assignment().isEmpty();
    });
  }

  @Test
  void anImportHasAnEventWhenItBeginsAndWhenItDeletesRecords() throws Exception {
    var topic = DataRequests.create(broker, "imported", 1);
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(Errors.NONE, append(wire, topic, new ImportRange(0, 10, 0, 1)));
      assertEquals(Errors.NONE, append(wire, topic, new ImportRange(10, 20, 0, 1)));
      assertEquals(Errors.NONE, append(wire, topic, new ImportRange(20, 30, 0, 1)));
      assertEquals(Errors.NONE, append(wire, topic, new ImportRange(30, 40, 25, 1)));
    }
    assertEquals(
        Set.of(
            "1 {} {} {partition=0, offset=0}",
            "2 {} {} {}",
            "1 {imported-0=0} {imported-0=25} {partition=0, offset=30}"),
        Set.copyOf(
            events("topic.import", "imported").stream()
                .map(event ->
                    "%d %s %s %s"
                        .formatted(
                            event.count(),
                            event.before(),
                            event.after(),
                            event.count() > 1 ? Map.of() : event.details()))
                .toList()));
  }

  private static Errors append(KafkaWire wire, DataRequests topic, ImportRange range)
      throws IOException {
    var request = topic.produce(ImportRange.ACKS, MemoryRecords.EMPTY);
    var partition = request.topicData().iterator().next().partitionData().getFirst();
    partition.unknownTaggedFields().add(new RawTaggedField(ImportRange.TAG, range.encode()));
    return DataRequests.error(wire.call(request, 13));
  }

  private static Map<TopicPartition, OffsetAndMetadata> at(long offset) {
    return Map.of(PARTITION, new OffsetAndMetadata(offset));
  }

  private static List<AuditEvent> events(String action, String resource) {
    return broker.auditEvents(action).stream()
        .filter(event -> event.resource().equals(resource))
        .toList();
  }

  private static List<String> values(String action, String resource) {
    return events(action, resource).stream()
        .map(event -> event.before() + " " + event.after())
        .toList();
  }
}
