package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TransferLimits;
import io.minikafka.cluster.bucket.BucketStorage;
import io.minikafka.cluster.format.Root;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** A new leader of a cluster on a bucket does not copy what is unchanged. */
@Chaos
class NewLeaderCostIT extends BrokersOnMinio {
  @Test
  void aTopicThatIsDeletedRightAfterARestartIsRestoredWhole() throws Exception {
    Broker first =
        new Broker(
                "a",
                "--cluster",
                "-Dminikafka.cluster.snapshot-interval-ms=1000",
                "-Dminikafka.cluster.snapshot-bytes=16777216",
                "-Dminikafka.bucket.recovery-point-interval-ms=1000")
            .serves();
    try (Admin admin = Admin.create(first.config());
        var producer =
            new KafkaProducer<>(first.config(), new StringSerializer(), new StringSerializer())) {
      var configs =
          Map.of(
              "cleanup.policy",
              "compact",
              "segment.bytes",
              "4000000",
              "min.compaction.lag.ms",
              "3600000");
      admin.createTopics(List.of(new NewTopic("state", 1, (short) 1).configs(configs))).all().get();
      for (int i = 0; i < 100; i++) {
        producer.send(new ProducerRecord<>("state", "" + i, "x".repeat(800_000))).get();
      }
    }
    first.stop();

    proxy.delay(Duration.ofMillis(50));
    Broker next = new Broker("b", "--cluster").serves();
    long downloaded = proxy.responseBytes();
    run(0, "topic", "delete", "orders", "--yes", next.produce(20).admin());
    run(0, "topic", "restore", "orders", next.admin());

    next.hasAllRecords();
    long bytes = proxy.responseBytes() - downloaded;
    assertTrue(bytes < 20_000_000, "downloaded: " + bytes);
  }

  @Test
  @Upgrade
  void theLastReleaseReplaysAMergedLog() throws Exception {
    String[] flags = {
      "-Dminikafka.cluster.snapshot-interval-ms=10000", "-Dminikafka.cluster.delete-delay-ms=1000"
    };
    String current = launcher;
    // A cluster that this build creates can have a format that the last release cannot open.
    launcher = System.getProperty("it.previous.launcher");
    new Broker("a", "--cluster", flags).serves().stop();
    launcher = current;
    Broker first =
        new Broker("a", "--cluster", flags).serves().produce(5).prints("This broker owns");
    try (Admin admin = Admin.create(first.config());
        var producer =
            new KafkaProducer<>(first.config(), new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic("active", 20, (short) 1))).all().get();
      for (int i = 0; i < 20; i++) {
        producer.send(new ProducerRecord<>("active", i, "", "x".repeat(800_000))).get();
      }
    }
    // This takes a snapshot.
    run(0, "bucket", "erase-history", "--yes", first.admin());
    first.produce(10).stop();
    Root before = rootRecord();

    Broker next = new Broker("a", "--cluster", flags).serves();
    await(() -> !rootRecord().logs().containsAll(before.logs()));
    next.produce(5).stop();
    assertEquals(before.snapshot(), rootRecord().snapshot());

    launcher = System.getProperty("it.previous.launcher");
    new Broker("a", "--cluster", flags).serves().hasAllRecords().produce(5).stop();
    launcher = current;
    new Broker("a", "--cluster", flags).serves().hasAllRecords();
  }

  private Root rootRecord() throws IOException {
    String key =
        keys("cluster/").stream().filter(one -> one.endsWith("/root")).findAny().orElseThrow();
    try (var generation = server.open("events/" + key.replace("/root", ""));
        var storage =
            new BucketStorage(
                generation,
                0,
                TransferLimits.SMALLEST,
                Executors.newCachedThreadPool(),
                System::nanoTime)) {
      return Root.decode(storage.rootStore().read().orElseThrow().value());
    }
  }
}
