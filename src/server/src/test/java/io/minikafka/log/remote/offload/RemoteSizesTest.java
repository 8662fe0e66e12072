package io.minikafka.log.remote.offload;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Extended
class RemoteSizesTest {
  private static final int RECORD_BYTES = 600_000;

  @Test
  void diskFiguresCountOnlyLocalSegments(@TempDir Path data) throws Exception {
    try (var broker =
            EmbeddedBroker.start(
                data, new MemoryBucket()::newClient, "bucket.recovery-point-interval-ms", "100");
        var producer = broker.producer();
        Admin admin = broker.admin()) {
      broker.createTopic("t", 1, "segment.bytes", "1048576");
      for (int i = 0; i < 4; i++) {
        producer.send(new ProducerRecord<>("t", new byte[RECORD_BYTES])).get();
      }
      while (records(broker, "minikafka.bucket.remote") < 3) {
        Thread.sleep(20);
      }

      int node = admin.describeCluster().controller().get().id();
      var directories = admin.describeLogDirs(List.of(node)).allDescriptions().get().get(node);
      var replicas = directories.values().iterator().next().replicaInfos();
      assertAll(
          () -> assertEquals(1, replicas.get(new TopicPartition("t", 0)).size() / RECORD_BYTES),
          () -> assertEquals(1, records(broker, "minikafka.disk.used")));
    }
  }

  private static long records(EmbeddedBroker broker, String bytesGauge) {
    return (long) broker.metrics().get(bytesGauge).gauge().value() / RECORD_BYTES;
  }
}
