package io.minikafka.broker.append;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.caller.Caller;
import io.minikafka.partition.Durability;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.ClientHash;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordAppenderTest {
  private static EmbeddedBroker broker;

  @BeforeAll
  static void start(@TempDir Path directory) {
    broker = EmbeddedBroker.start(directory);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void eachRecordGetsItsPositionAlsoIfItsPartitionNeedsSeveralBatches() {
    broker.createTopic("split", 3, "max.message.bytes", "1024");
    RecordAppender appender = begin("split", false);
    for (int i = 0; i < 60; i++) {
      assertEquals(Optional.empty(), add(appender, "k" + i));
    }
    assertTrue(appender.isSplit());

    List<AppendedRecord> outcomes = append(appender);
    for (int i = 0; i < 60; i++) {
      var done = assertInstanceOf(AppendedRecord.Done.class, outcomes.get(i));
      assertEquals(ClientHash.MURMUR2.partition(("k" + i).getBytes(UTF_8), 3), done.partition());
      var target =
          new Target(appender.topic(), appender.topic().partitions().get(done.partition()));
      assertEquals(
          Result.done("k" + i),
          RawRecord.read(target, done.offset(), read -> UTF_8.decode(read.key()).toString()));
    }
  }

  @Test
  void aRefusedRecordIsKnownBeforeAnythingIsWritten() {
    broker.createTopic("compacted", 2, "cleanup.policy", "compact");
    RecordAppender appender = begin("compacted", false);

    assertEquals(Optional.empty(), add(appender, "k"));
    assertEquals(BrokerError.KEY_REQUIRED, add(appender, null).orElseThrow().error());
    assertEquals(0, appender.topic().endOffsets());
  }

  @Test
  void aFailedPartitionLeavesTheOthersTheirRecords() {
    broker.createTopic("paused", 2);
    RecordAppender appender = begin("paused", false);
    appender.topic().partitions().getFirst().pauseAppends().join();
    for (int partition : List.of(0, 1, 0, 1)) {
      assertEquals(Optional.empty(), appender.add(partition, record("k")));
    }

    assertEquals(
        List.of("Failed", "Done", "Failed", "Done"),
        append(appender).stream().map(one -> one.getClass().getSimpleName()).toList());
  }

  @Test
  void keylessRecordsTakeTurnsWhateverValidationsAndOtherTopicsDo() {
    broker.createTopic("a", 2);
    broker.createTopic("b", 2);
    List<Integer> partitions = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      int validated = appendKeyless("a", true);
      partitions.add(appendKeyless("a", false));
      assertEquals(validated, partitions.getLast());
      appendKeyless("b", false);
    }
    assertEquals(List.of(0, 1, 0, 1), partitions);
  }

  /** By default, a Java worker takes a whole batch, and must finish it within one lock. */
  @ParameterizedTest
  @CsvSource({"redriven, 1", "resent, 700"})
  void copiesOfManyJobsDoNotAllGoToOneWorker(String name, int mostJobs) {
    broker.createTopic(name, 1);
    RecordAppender appender = begin(name, false);
    if (name.equals("redriven")) {
      Topic topic = appender.topic();
      appender = RecordAppender.forBroker(new Target(topic, topic.partitions().getFirst()));
    }
    appender
        .appendOffHeap(
            Durability.FLUSHED,
            ForkJoinPool.commonPool(),
            out -> IntStream.range(0, 1_500).forEach(_ -> add(out, null)))
        .join();

    var bytes = new ByteArrayDeserializer();
    var config = broker.clientConfig("group.id", name, "max.poll.records", "1");
    try (var worker = new KafkaShareConsumer<>(config, bytes, bytes)) {
      worker.subscribe(List.of(name));
      int jobs = worker.poll(Duration.ofSeconds(60)).count();
      assertTrue(jobs > 0 && jobs <= mostJobs, jobs + " jobs");
    }
  }

  private static int appendKeyless(String topic, boolean validateOnly) {
    RecordAppender appender = begin(topic, validateOnly);
    assertEquals(Optional.empty(), add(appender, null).or(() -> add(appender, null)));
    List<AppendedRecord> outcomes = append(appender);
    assertEquals(outcomes.getFirst().partition(), outcomes.getLast().partition());
    return outcomes.getFirst().partition();
  }

  private static RecordAppender begin(String topic, boolean validateOnly) {
    var to =
        new Destination(
            topic,
            OptionalInt.empty(),
            KeyPlacement.always(ClientHash.MURMUR2),
            validateOnly,
            broker.controls().security().quotas().produce());
    var begun = RecordAppender.begin(broker.data().locator(), Caller.BROKER, to);
    return ((Result.Done<RecordAppender>) begun).value();
  }

  private static RawRecord record(@Nullable String key) {
    return new RawRecord(
        1, key == null ? null : UTF_8.encode(key), ByteBuffer.allocate(100), _ -> {});
  }

  private static Optional<Refusal> add(RecordAppender appender, @Nullable String key) {
    return appender.add(record(key));
  }

  private static List<AppendedRecord> append(RecordAppender appender) {
    return appender.append(Durability.FLUSHED).join();
  }
}
