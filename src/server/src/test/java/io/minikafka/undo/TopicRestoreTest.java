package io.minikafka.undo;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.suite.Extended;
import io.minikafka.topic.DynamicDefaults;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.TopicEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;

@Extended
class TopicRestoreTest extends UndoRig {
  @Test
  void aDeletedTopicReturnsWithItsRecordsConfigsAndOffsets() throws Exception {
    broker.createTopic("t", 3, "segment.bytes", "1024", "retention.ms", "30d");
    TopicEntry before = entry("t");
    List<String> values = produceRemote("t", "a");
    commit("billing", 7);
    delete("t");
    admin.deleteConsumerGroups(List.of("billing")).all().get();
    assertEquals(List.of(before.id()), points("").stream().map(TopicHistory.Point::id).toList());
    assertEquals(
        20,
        restore(new Request("t", OptionalLong.empty(), "t", false, false, true)).point().offsets());
    assertEquals(Set.of(), admin.listTopics().names().get());

    List<String> audit = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(BucketTopicHistory.class.getName());
    log.setFilter(line -> audit.add(line.getMessage()));
    clients.push(() -> log.setFilter(null));
    assertEquals(1, restore(UNDELETE).groups());

    assertTrue(
        audit
            .getFirst()
            .matches("topic 't' .* was restored .* by " + Caller.BROKER.principal() + ".*"),
        audit::toString);
    assertEquals(before.own(), entry("t").own());
    assertEquals(3, entry("t").partitions());
    assertNotEquals(before.id(), entry("t").id());
    assertEquals(List.of(), points(""));
    assertRefused(UNDELETE, BrokerError.TOPIC_EXISTS, "is not deleted");
    values = concat(values, produce("t", "b", 3));
    broker.restart();
    awaitOwner();
    assertEquals(values, read("t"));
    delete("t");
    restore(UNDELETE);
    assertEquals(values, read("t"));
    assertEquals(Map.of("t-0", 7L), committed(admin, "billing"));
  }

  @Test
  void aRestoredTopicRemembersItsDeletedGroups() throws Exception {
    broker.createTopic("t", 1);
    produce("t", "a", 3);
    assertEquals(List.of(0L, 1L, 2L), runJobs("billing", 3));
    admin.deleteShareGroups(List.of("billing")).all().get();
    produce("t", "b", 2);
    delete("t");
    restore(UNDELETE);
    assertEquals(List.of(3L, 4L), runJobs("billing", 2));
  }

  /** Accepts at least this many jobs of the topic "t", and returns their offsets. */
  private List<Long> runJobs(String group, int jobs) {
    try (var worker =
        new KafkaShareConsumer<>(
            broker.clientConfig("group.id", group),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      worker.subscribe(List.of("t"));
      List<Long> offsets = new ArrayList<>();
      while (offsets.size() < jobs) {
        worker.poll(POLL).forEach(record -> offsets.add(record.offset()));
      }
      worker.commitSync();
      return offsets;
    }
  }

  @Test
  void aProducerThatCreatesTheTopicAgainLosesNothing() throws Exception {
    broker.createTopic("t", 2);
    // Records that are accepted while a point is uploaded would be lost.
    hook =
        (_, _) -> {
          LockSupport.parkNanos(5_000_000);
          return MemoryBucket.Fault.NONE;
        };
    var acknowledged = new AtomicInteger();
    var done = new AtomicBoolean();
    var writer =
        new FutureTask<>(() -> {
          while (!done.get()) {
            producer.send(record("t", "" + acknowledged.get())).get();
            acknowledged.incrementAndGet();
          }
          return acknowledged.get();
        });
    Thread.startVirtualThread(writer);
    awaitMore(acknowledged);
    commit("billing", 4);
    delete("t");
    awaitMore(acknowledged);
    commit("billing", 2);
    assertEquals("t-replaced", restore(UNDELETE).replacedAs());
    awaitMore(acknowledged);
    done.set(true);

    assertEquals(
        IntStream.range(0, writer.get()).boxed().toList(),
        concat(read("t"), read("t-replaced")).stream().map(Integer::valueOf).sorted().toList());
    assertEquals("" + (writer.get() - 1), read("t").getLast());
    assertEquals(Map.of("t-0", 4L, "t-replaced-0", 2L), committed(admin, "billing"));
    assertEquals(List.of(), points(""));
  }

  private static void awaitMore(AtomicInteger count) throws Exception {
    int wanted = count.get() + 5;
    await(() -> count.get() >= wanted);
  }

  @Test
  void emptySuccessorsAreIgnoredAndMistakesAreExplained() throws Exception {
    assertRefused(UNDELETE, BrokerError.UNKNOWN_TOPIC, "no recovery point has a topic 't'");
    List<String> values = produce("t", "a", 3);
    delete("t");
    broker.createTopic("t", 1);
    delete("t");
    broker.createTopic("t", 1);
    broker.createTopic("other", 1);
    assertRefused(as("other", false), BrokerError.TOPIC_EXISTS, "--replace");
    broker.createTopic("safe", 1, "deletion.protection.enable", "true");
    assertRefused(as("safe", true), BrokerError.TOPIC_DELETION_DISABLED, "protected");
    broker.restart("delete-topic-enable", "false");
    awaitOwner();
    assertRefused(as("other", true), BrokerError.TOPIC_DELETION_DISABLED, "delete-topic-enable");
    assertRefused(as("a b", false), BrokerError.INVALID_REQUEST, "name");
    assertRefused(as("__consumer_offsets", false), BrokerError.INVALID_REQUEST, "");
    assertRefused(
        new Request("t", OptionalLong.of(1), "t", false, false, false),
        BrokerError.UNKNOWN_TOPIC,
        "the oldest recovery point");
    assertEquals("", restore(UNDELETE).replacedAs());
    assertEquals(values, read("t"));
  }

  @Test
  void openTransactionsAreAborted() throws Exception {
    broker.createTopic("t", 1);
    var first = transactional("first");
    first.send(record("t", "committed")).get();
    first.commitTransaction();
    first.beginTransaction();
    first.send(record("t", "open")).get();
    produce("t", "plain", 1);
    delete("t");
    var second = transactional("second");
    second.send(record("t", "open in the successor")).get();

    assertTrue(restore(UNDELETE).abortedTransactions().contains("first"));

    assertThrows(KafkaException.class, second::commitTransaction);
    assertEquals(List.of(), read("t-replaced"));
    first.abortTransaction();
    first.beginTransaction();
    first.send(record("t", "next")).get();
    first.commitTransaction();
    assertEquals(List.of("committed", "plain0", "next"), read("t"));
  }

  private KafkaProducer<byte[], byte[]> transactional(String id) {
    var opened = broker.producer("transactional.id", id);
    clients.push(() -> opened.close(Duration.ZERO));
    opened.initTransactions();
    opened.beginTransaction();
    return opened;
  }

  @Test
  void aCopyUndoesARecordDeletionAndThenGrowsOnItsOwn() throws Exception {
    broker.createTopic("t", 1, "segment.bytes", "1024");
    List<String> values = produceRemote("t", "a");
    admin.deleteRecords(Map.of(T0, RecordsToDelete.beforeOffset(-1))).all().get();
    Request rollback = as("t", true);
    restore(as("old", false));
    assertRefused(as("t", false), BrokerError.TOPIC_EXISTS, "--as");
    List<String> later = produce("t", "b", 2);
    restore(rollback);
    assertEquals(later, read("t-replaced"));

    // Both extend the remote segment that they share.
    List<String> inCopy = concat(values, produceRemote("old", "c"));
    List<String> inOriginal = concat(values, produceRemote("t", "d"));
    assertEquals(inCopy, read("old"));
    assertEquals(inOriginal, read("t"));
  }

  @Test
  void aLoweredDefaultDoesNotDeleteTheRestoredRecordsAgain() throws Exception {
    broker.createTopic("t", 1, "segment.bytes", "1024");
    List<String> values = produce("t", "a", 20);
    RefusedException.orThrow(
        topics()
            .updateDefaults(
                Caller.BROKER,
                DynamicDefaults.Scope.CLUSTER,
                List.of(
                    SettingChange.set("retention.bytes", "1024"),
                    SettingChange.set("retention.ms", "1000"),
                    SettingChange.set("cleanup.policy", "compact,delete")),
                false)
            .join());
    assertEquals(
        Set.of("retention.bytes=-1", "retention.ms=-1", "cleanup.policy=delete"),
        restore(as("old", false)).suspended().stream()
            .map(one -> one.key() + "=" + one.value())
            .collect(Collectors.toSet()));
    assertEquals("-1", entry("old").own().own().get(SettingKey.RETENTION_BYTES));
    assertEquals(values, read("old"));
  }

  @Test
  void recordsThatExpiredWhileTheTopicWasDeletedStay() throws Exception {
    broker.createTopic("t", 1, "retention.ms", "1000");
    List<String> values = produce("t", "a", 2);
    long writtenMs = System.currentTimeMillis();
    delete("t");
    await(() -> System.currentTimeMillis() > writtenMs + 1000);
    assertEquals(
        List.of(new TopicHistory.SuspendedSetting("retention.ms", "-1", "1000")),
        restore(UNDELETE).suspended());
    assertEquals(values, read("t"));
  }

  @Test
  void pointsAreSharedAndRoutineChangesNeedNone() throws Exception {
    produce("app-repartition", "a", 2);
    produce("t", "a", 5);
    rounds.set(0);
    admin
        .deleteRecords(
            Map.of(new TopicPartition("app-repartition", 0), RecordsToDelete.beforeOffset(1)))
        .all()
        .get();
    topics()
        .updateConfig(Caller.BROKER, "t", List.of(SettingChange.set("retention.ms", "-1")), false)
        .join();
    assertEquals(0, rounds.get());
    for (int offset = 1; offset < 4; offset++) {
      admin.deleteRecords(Map.of(T0, RecordsToDelete.beforeOffset(offset))).all().get();
    }
    assertEquals(1, rounds.get());

    List<String> names = IntStream.range(0, 100).mapToObj(i -> "many" + i).toList();
    names.forEach(name -> broker.createTopic(name, 1));
    admin.deleteTopics(names).all().get();
    assertTrue(rounds.get() <= 20, rounds + " rounds");
    assertEquals(100, points("").size());
  }
}
