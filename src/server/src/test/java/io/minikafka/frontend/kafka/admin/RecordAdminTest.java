package io.minikafka.frontend.kafka.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The admin APIs and topic configs whose effect shows in the records. */
class RecordAdminTest extends AdminFixture {
  @Test
  void deletesRecordsPerPartition() throws Exception {
    broker.createTopic("t", 3);
    broker.createTopic("compact", 1, "cleanup.policy", "compact");
    produce("t", 1);
    produce("t", 2);
    var first = new TopicPartition("t", 0);
    var beyond = new TopicPartition("t", 1);
    var negative = new TopicPartition("t", 2);
    var compact = new TopicPartition("compact", 0);
    var results =
        admin
            .deleteRecords(
                Map.of(
                    first,
                    RecordsToDelete.beforeOffset(1),
                    beyond,
                    RecordsToDelete.beforeOffset(1),
                    negative,
                    RecordsToDelete.beforeOffset(-2),
                    compact,
                    RecordsToDelete.beforeOffset(0)))
            .lowWatermarks();
    assertEquals(1, results.get(first).get().lowWatermark());
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, error(results.get(beyond)));
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, error(results.get(negative)));
    assertEquals(Errors.POLICY_VIOLATION, error(results.get(compact)));
    admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(-1))).all().get();
    assertEquals(2, earliest(first));
  }

  @Test
  void reportsPartitionSizes() throws Exception {
    broker.createTopic("sized", 2);
    produce("sized", 1);
    var directory =
        admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).values().iterator().next();
    assertTrue(directory.replicaInfos().get(new TopicPartition("sized", 0)).size() > 1000);
    assertEquals(0, directory.replicaInfos().get(new TopicPartition("sized", 1)).size());
    assertTrue(directory.totalBytes().orElseThrow() > 0);
  }

  @Test
  void timestampConfigsApplyToProducers() throws Exception {
    broker.createTopic("append", 1, "message.timestamp.type", "LogAppendTime");
    assertTrue(produce("append", 1) > 1);
    broker.createTopic("recent", 1, "message.timestamp.before.max.ms", "1d");
    for (long timestamp : new long[] {1, Long.MAX_VALUE / 2}) {
      var failure = assertThrows(ExecutionException.class, () -> produce("recent", timestamp));
      assertEquals(Errors.INVALID_TIMESTAMP, Errors.forException(failure.getCause()));
    }
  }

  private long earliest(TopicPartition partition) throws Exception {
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.earliest()))
        .partitionResult(partition)
        .get()
        .offset();
  }

  /** Returns the stored timestamp. */
  private long produce(String topic, long timestamp) throws Exception {
    try (var producer = broker.producer()) {
      return producer
          .send(new ProducerRecord<>(topic, 0, timestamp, null, new byte[1000]))
          .get()
          .timestamp();
    }
  }
}
