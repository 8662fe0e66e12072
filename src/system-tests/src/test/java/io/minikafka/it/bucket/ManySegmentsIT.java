package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with the heap of a 256 MiB container gets a bucket when it has 30,000 segments. */
@Chaos
class ManySegmentsIT {
  private static final int SEGMENTS = Integer.getInteger("bucket.segments", 30_000);
  private static final int PARTITIONS = 30;
  private static final int RESTORE_LIMIT_S = 240;

  @Test
  void backsUpResumesRestoresAndOffloads(@TempDir Path dir) throws Exception {
    Path data = dir.resolve("data");
    try (S3Server server = Garage.start(dir.resolve("s3"))) {
      fill(data);
      Map<String, String> variables = server.environment();
      variables.put("JAVA_OPTS", "-XX:MaxRAM=256m -Xmx64m -Xlog:gc -XX:TieredStopAtLevel=1");
      try (var broker =
          new BucketBroker(
              S3Server.env(variables), data, "bucket.recovery-point-interval-ms=3000")) {
        broker.awaitRecoveryPoint();
        broker.restart();
        broker.awaitRecoveryPoint();
        broker.killAndDeleteData();
        broker.restart(RESTORE_LIMIT_S, "-Dminikafka.bucket.restore=true");
        broker.awaitRecoveryPoint();
        readAll(broker);
        try (Admin admin =
            Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + broker.process().port()))) {
          var enable =
              new AlterConfigOp(
                  new ConfigEntry("remote.storage.enable", "true"), AlterConfigOp.OpType.SET);
          admin
              .incrementalAlterConfigs(
                  Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "t"), List.of(enable)))
              .all()
              .get();
        }
        broker.awaitOffload();
        broker.awaitRecoveryPoint();
        readAll(broker);
        broker.stop();
      }
    }
  }

  private static void fill(Path data) {
    try (var broker = EmbeddedBroker.start(data);
        var producer = broker.producer("batch.size", "0", "buffer.memory", "1000000")) {
      broker.createTopic(
          "t", PARTITIONS, "segment.bytes", "1024", "remote.storage.enable", "false");
      for (int i = 0; i < SEGMENTS; i++) {
        var _ = producer.send(new ProducerRecord<>("t", i % PARTITIONS, null, new byte[600]));
      }
    }
  }

  private static void readAll(BucketBroker broker) {
    try (var consumer = broker.consumer(Map.of())) {
      consumer.assign(
          IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition("t", i)).toList());
      consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
      for (int read = 0; read < SEGMENTS; ) {
        int count = consumer.poll(Duration.ofMinutes(1)).count();
        assertTrue(count > 0, "read only " + read);
        read += count;
      }
    }
  }
}
