package io.minikafka.app;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A power loss that kept the deletion but not the commit would reset the group to the log end. */
@Timeout(120)
@Extended
class WrittenCommitDeletionTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

  /** The state after a crash has lost a commit of 2, and retention has passed the commit of 1. */
  @ParameterizedTest
  @CsvSource({"written, 2", "flushed, 3"})
  void onlyAGroupThatCanLoseCommitsResumesAtTheLogStart(
      String durability, long expected, @TempDir Path data) throws Exception {
    try (var broker =
            EmbeddedBroker.start(data, "group.defaults", "commit.durability=" + durability);
        var admin = broker.admin();
        var producer = broker.producer();
        var consumer = broker.consumer("group.id", "workers", "fetch.max.wait.ms", "20")) {
      broker.createTopic(JOBS.topic(), 1);
      for (int i = 0; i < 3; i++) {
        producer.send(new ProducerRecord<>(JOBS.topic(), new byte[1])).get();
      }
      admin
          .alterConsumerGroupOffsets("workers", Map.of(JOBS, new OffsetAndMetadata(1)))
          .all()
          .get();
      admin.deleteRecords(Map.of(JOBS, RecordsToDelete.beforeOffset(2))).all().get();

      consumer.assign(List.of(JOBS));
      int received = 0;
      while (consumer.position(JOBS) < 3) {
        received += consumer.poll(Duration.ofMillis(50)).count();
      }
      assertEquals(expected, 3 - received);
    }
  }

  @Test
  void recordsAreDeletedOnlyAfterTheirCommitIsDurable(@TempDir Path data) throws Exception {
    try (var broker = EmbeddedBroker.start(data, "group.defaults", "commit.durability=written");
        var admin = broker.admin();
        var producer = broker.producer();
        var consumer =
            broker.consumer(
                "group.id",
                "workers",
                "group.protocol",
                "consumer",
                "enable.auto.commit",
                "false",
                "auto.offset.reset",
                "earliest")) {
      broker.createTopic(JOBS.topic(), 1);
      for (int i = 0; i < 3; i++) {
        producer.send(new ProducerRecord<>(JOBS.topic(), new byte[1])).get();
      }
      consumer.subscribe(List.of(JOBS.topic()));
      EngineBench.await(() -> !consumer.poll(Duration.ofMillis(50)).isEmpty());
      consumer.commitSync(Map.of(JOBS, new OffsetAndMetadata(1)));

      var fsyncs = broker.holdFsyncs(file -> file.toString().endsWith(".log"));
      consumer.commitSync(Map.of(JOBS, new OffsetAndMetadata(2)));
      var deletion =
          admin
              .deleteRecords(Map.of(JOBS, RecordsToDelete.beforeOffset(2)))
              .lowWatermarks()
              .get(JOBS);
      try {
        assertThrows(TimeoutException.class, () -> deletion.get(1_000, MILLISECONDS));
      } finally {
        fsyncs.countDown();
      }
      assertEquals(2, deletion.get().lowWatermark());
    }
  }
}
