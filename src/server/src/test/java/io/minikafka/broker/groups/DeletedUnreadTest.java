package io.minikafka.broker.groups;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.result.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleted transaction markers are not unread records. */
class DeletedUnreadTest {
  private static final TopicPartition T0 = new TopicPartition("t", 0);

  private EmbeddedBroker broker;
  private Admin admin;
  private KafkaProducer<byte[], byte[]> producer;

  @BeforeEach
  void start(@TempDir Path dir) {
    broker = EmbeddedBroker.start(dir, "storage.retention-check-interval-ms", "20");
    admin = broker.admin();
    producer = broker.producer("transactional.id", "writer");
    producer.initTransactions();
  }

  @AfterEach
  void stop() {
    producer.close();
    admin.close();
    broker.close();
  }

  @Test
  void retentionEmptiesTheTopic() throws Exception {
    writeFirstRecord("retention.ms", "100");
    await(() -> lag("caught-up").logStart() == 2);
    assertEquals(List.of(0L, 1L), deletedUnread());
    broker.restart();
    assertEquals(List.of(0L, 1L), deletedUnread());
  }

  @Test
  void aNewRecordCountsOnlyOnceItIsDeleted() throws Exception {
    writeFirstRecord();
    deleteBefore(2);
    send();
    commitUpTo(4);
    assertEquals(List.of(0L, 1L), deletedUnread());
    broker.restart();
    assertEquals(List.of(0L, 1L), deletedUnread());
    deleteBefore(4);
    assertEquals(List.of(2L, 3L), deletedUnread());
  }

  private void writeFirstRecord(String... configs) throws Exception {
    broker.createTopic("t", 1, configs);
    send();
    admin.alterConsumerGroupOffsets("caught-up", Map.of(T0, new OffsetAndMetadata(1))).all().get();
    admin.alterConsumerGroupOffsets("lagging", Map.of(T0, new OffsetAndMetadata(0))).all().get();
    commitUpTo(2);
  }

  private void send() throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("t", new byte[1])).get();
  }

  private void commitUpTo(long end) throws Exception {
    producer.commitTransaction();
    try (var consumer = broker.consumer("isolation.level", "read_committed")) {
      await(() -> consumer.endOffsets(List.of(T0)).get(T0) == end);
    }
  }

  private void deleteBefore(long offset) throws Exception {
    admin.deleteRecords(Map.of(T0, RecordsToDelete.beforeOffset(offset))).all().get();
  }

  private List<Long> deletedUnread() {
    return Stream.of("caught-up", "lagging").map(group -> lag(group).deletedUnread()).toList();
  }

  private PartitionLag lag(String group) {
    var report = (Result.Done<GroupReport>) broker.controls().groups().describe(group).join();
    return report.value().lag().partitions().getFirst();
  }
}
