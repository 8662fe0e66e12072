package io.minikafka.frontend.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Expiry and eviction as Kafka clients and operators see them. */
@Timeout(120)
@Extended
class UnusedStateTest {
  @TempDir Path dir;

  @Test
  void lowerRetentionMakesSpaceForANewGroup() throws Exception {
    try (var broker = EmbeddedBroker.start(dir, "group.max-groups", "1");
        var admin = broker.admin()) {
      broker.createTopic("t", 1);
      commit(admin, "old");
      assertInstanceOf(
          InvalidCommitOffsetSizeException.class,
          assertThrows(ExecutionException.class, () -> commit(admin, "new")).getCause());
      broker.awaitGauge("minikafka.group.capacity.used", 1);

      broker.restart("group.offsets-retention-ms", "0");
      commit(admin, "new");
      assertEquals(0, offsets(admin, "old"));
      assertEquals(1, offsets(admin, "new"));
      assertEquals(1, broker.metrics().get("minikafka.groups.evicted").counter().count());
    }
  }

  @Test
  void strictRetentionExpiresOffsetsOfRecordsThatStillExist() throws Exception {
    try (var broker =
            EmbeddedBroker.start(
                dir,
                "group.strict-offsets-retention",
                "true",
                "group.offsets-retention-ms",
                "0",
                "group.offsets-check-interval-ms",
                "10");
        var producer = broker.producer();
        var admin = broker.admin()) {
      broker.createTopic("t", 1);
      producer.send(new ProducerRecord<>("t", new byte[1])).get();
      commit(admin, "g");
      while (offsets(admin, "g") > 0) {
        Thread.sleep(10);
      }
      assertEquals(1, broker.metrics().get("minikafka.commits.expired").counter().count());
    }
  }

  @Test
  void newTransactionalIdEvictsAnIdleOneWhoseProducerCannotWrite() throws Exception {
    try (var broker = EmbeddedBroker.start(dir, "kafka.max-transactional-ids", "1");
        var evicted = broker.producer("transactional.id", "old");
        var producer = broker.producer("transactional.id", "new")) {
      broker.createTopic("t", 1);
      evicted.initTransactions();
      producer.initTransactions();

      evicted.beginTransaction();
      var sent = evicted.send(new ProducerRecord<>("t", new byte[1]));
      assertInstanceOf(
          InvalidPidMappingException.class,
          assertThrows(ExecutionException.class, sent::get).getCause());
      producer.beginTransaction();
      assertEquals(0, producer.send(new ProducerRecord<>("t", new byte[1])).get().offset());
      producer.commitTransaction();
      assertEquals(
          1, broker.metrics().get("minikafka.transactional.ids.evicted").counter().count());
    }
  }

  private static void commit(Admin admin, String group) throws Exception {
    var offsets = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private static int offsets(Admin admin, String group) throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().size();
  }
}
