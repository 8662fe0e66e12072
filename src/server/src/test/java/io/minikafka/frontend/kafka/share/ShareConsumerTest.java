package io.minikafka.frontend.kafka.share;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.groups.PartitionLag;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.caller.Caller;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.LocalDisk;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.share.Pause;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.net.BufferLeaks;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Share groups with what only this broker has: native records, resets, repairs and backups. */
@Timeout(60)
@ExtendWith(BufferLeaks.class)
class ShareConsumerTest {
  private static final String[] EXPLICIT = {"share.acknowledgement.mode", "explicit"};
  private static final String[] NO_RETRY_DELAY = {"group.defaults", "share.retry.backoff.ms=0"};

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private UUID topicId;

  @BeforeEach
  void start() throws Exception {
    broker = EmbeddedBroker.start(directory, NO_RETRY_DELAY);
    topicId = broker.createTopic("t", 1);
    try (var admin = broker.admin()) {
      admin.alterShareGroupOffsets("g", Map.of(new TopicPartition("t", 0), 0L)).all().get();
    }
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void concurrentWorkersGetEachRecordOnce() throws Exception {
    List<String> sent = IntStream.range(0, 5_000).mapToObj(i -> i + "x".repeat(i % 700)).toList();
    produce(sent);
    var received = new ConcurrentLinkedQueue<String>();
    Callable<Void> work =
        () -> {
          try (var worker = worker("max.poll.records", "70", "fetch.max.bytes", "20000")) {
            while (received.size() < sent.size() && !Thread.interrupted()) {
              worker.poll(Duration.ofMillis(50)).forEach(record -> received.add(name(record)));
            }
            commit(worker);
          }
          return null;
        };
    try (var threads = Executors.newCachedThreadPool()) {
      for (var done : threads.invokeAll(Collections.nCopies(4, work))) {
        done.get();
      }
    }
    assertEquals(
        sent.stream().map(value -> value + "#1").sorted().toList(),
        received.stream().sorted().toList());
    assertEquals(0, lag().lagRecords().orElseThrow());
  }

  @Test
  void plannedRetryIsNotLagInTime() throws Exception {
    try (var admin = broker.admin()) {
      var delay =
          new AlterConfigOp(
              new ConfigEntry("share.retry.backoff.ms", "3600000"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, "g"), List.of(delay)))
          .all()
          .get();
    }
    produce(List.of("fails", "succeeds"));
    try (var worker = worker(EXPLICIT)) {
      for (int seen = 0; seen < 2; ) {
        for (var record : take(worker)) {
          worker.acknowledge(
              record, seen++ == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        }
        commit(worker);
      }
    }
    assertEquals(0, lagMinutesAfter(30));
    assertEquals(1, lag().lagRecords().orElseThrow());
    produce(List.of("unread"));
    assertEquals(10, lagMinutesAfter(10));
    assertEquals(40, lagMinutesAfter(60), "the retry is overdue");
  }

  private long lagMinutesAfter(int minutes) throws Exception {
    broker.moveClock(Duration.ofMinutes(minutes).toMillis());
    return Duration.ofMillis(lag().lagMs().orElseThrow()).toMinutes();
  }

  @Test
  void lagResetAndBackupKnowTheFinishedRecords(@TempDir Path restored) throws Exception {
    // Without a delay, the worker's next fetch could take the released record again.
    broker.restart("group.defaults", "share.retry.backoff.ms=60000");
    produce(List.of("a", "b", "c"));
    try (var worker = worker(EXPLICIT)) {
      var records = take(worker);
      assertEquals(3, lag().inFlight().orElseThrow());
      worker.acknowledge(records.get(0), AcknowledgeType.RELEASE);
      worker.acknowledge(records.get(1));
      worker.acknowledge(records.get(2));
      commit(worker);
    }
    assertEquals(1, lag().lagRecords().orElseThrow());
    var resets = broker.controls().resets();
    var plan =
        value(resets.plan(Access.UNRESTRICTED, "g", List.of(), new ResetTarget.Earliest()).get());
    assertEquals(2, plan.partitions().getFirst().replayed());
    value(resets.apply(Caller.BROKER, plan.token(), false, false).get());
    assertEquals(3, lag().lagRecords().orElseThrow());
    broker.restart();
    value(broker.controls().resets().undo(Caller.BROKER, "g", false, false).get());

    backUpAndRestore(restored);
    broker.moveClock(60_000);
    try (var worker = worker()) {
      assertEquals(List.of("a#2"), names(take(worker)));
    }
  }

  @Test
  void pauseSurvivesARestore(@TempDir Path restored) throws Exception {
    produce(List.of("a"));
    assertEquals(new Pause.Done(true), pause(true));
    backUpAndRestore(restored);
    assertEquals(new Pause.Done(true), pause(false));
    try (var worker = worker()) {
      assertEquals(List.of("a#1"), names(take(worker)));
    }
  }

  private Object pause(boolean paused) throws Exception {
    var request = new Pause(paused, false);
    return value(
        broker
            .data()
            .coordinator()
            .ask(ticket -> new GroupEvent.Request(ticket, "g", request))
            .get());
  }

  private void backUpAndRestore(Path restored) throws Exception {
    var archive = new ByteArrayOutputStream();
    var feed = value(broker.controls().logs().backup(Caller.BROKER));
    for (var chunk = value(feed.next().get());
        chunk.isPresent();
        chunk = value(feed.next().get())) {
      archive.writeBytes(chunk.get().data().array());
    }
    new Restore(new LocalDisk(), restored)
        .run(new ByteArrayInputStream(archive.toByteArray()), new ArchiveReader.Listener() {});
    broker.close();
    broker = EmbeddedBroker.start(restored, NO_RETRY_DELAY);
  }

  @Test
  void corruptRecordCostsNoAttemptsAndWaitsForItsRepair() throws Exception {
    List.of("first", "second", "third").forEach(value -> produce(List.of(value)));
    Path segment = directory.resolve("%s/0/%020d.log".formatted(topicId, 0));
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(Files.readString(segment, ISO_8859_1).indexOf("second"));
      file.write('X');
    }
    try (var worker = worker()) {
      assertEquals(List.of("first#1"), names(take(worker)));
      assertThrows(KafkaException.class, () -> take(worker));
    }
    // No worker is open, or its pending fetch could take the next record and use an attempt.
    var logs = broker.controls().logs();
    while (logs.repair(Caller.BROKER, "t", 0, RepairAction.SKIP, 1, false).get()
        instanceof Result.Refused<?>) {
      try (var worker = worker()) {
        assertThrows(KafkaException.class, () -> take(worker));
      }
    }
    try (var worker = worker()) {
      assertEquals(List.of("third#1"), names(take(worker)));
    }
  }

  @Test
  void fetchQuotaThrottlesWorkersAndCostsNoAttempts() throws Exception {
    try (var admin = broker.admin()) {
      var everyone = new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.USER, null));
      var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 100_000.0);
      admin
          .alterClientQuotas(List.of(new ClientQuotaAlteration(everyone, List.of(rate))))
          .all()
          .get();
    }
    produce(Collections.nCopies(16, "x".repeat(10_000)));
    try (var worker = worker()) {
      for (int received = 0; received < 16; ) {
        var records = take(worker);
        assertTrue(records.size() <= 5, "at most half a second's worth");
        records.forEach(record -> assertEquals(1, (int) record.deliveryCount().orElseThrow()));
        received += records.size();
      }
    }
  }

  private void produce(List<String> values) {
    try (var producer = Producer.open(ProducerSettings.of(ServerAddress.parse(broker.address())))) {
      values.stream()
          .map(value -> producer.send(ProducerRecord.of("t", value.getBytes(UTF_8))))
          .toList()
          .forEach(sent -> sent.join());
    }
  }

  private KafkaShareConsumer<String, String> worker(String... configs) {
    var config = broker.clientConfig(configs);
    config.putAll(Map.of("group.id", "g", "fetch.max.wait.ms", "20"));
    var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("t"));
    return worker;
  }

  private static List<ConsumerRecord<String, String>> take(
      KafkaShareConsumer<String, String> worker) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    while (records.isEmpty()) {
      worker.poll(Duration.ofMillis(50)).forEach(records::add);
    }
    return records;
  }

  private static void commit(KafkaShareConsumer<String, String> worker) {
    worker.commitSync().values().forEach(error -> assertEquals(Optional.empty(), error));
  }

  private static List<String> names(List<ConsumerRecord<String, String>> records) {
    return records.stream().map(ShareConsumerTest::name).toList();
  }

  private static String name(ConsumerRecord<String, String> record) {
    return record.value() + "#" + record.deliveryCount().orElseThrow();
  }

  private PartitionLag lag() throws Exception {
    return value(broker.controls().groups().describe("g").get()).lag().partitions().getFirst();
  }

  private static <T> T value(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }
}
