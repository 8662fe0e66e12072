package io.minikafka.it.group;

import static io.minikafka.suite.Poll.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.CommandLineRig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Order, rate, pause and purge with Kafka's share consumer, which asks for whole batches. */
@NullMarked
@Timeout(300)
class QueueControlIT {
  private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "g");

  @TempDir Path dir;

  @Test
  void kafkaWorkerObeysOrderRatePauseAndPurge() throws Exception {
    try (var rig = new CommandLineRig(dir);
        var admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + rig.broker().port()));
        var worker = workerOfDeclaredQueue(rig)) {
      rig.produce("jobs", 0, 3);
      // The released job holds up the rest of its batch.
      assertEquals(List.of(0L), work(worker, AcknowledgeType.RELEASE));
      for (long offset = 0; offset < 3; offset++) {
        assertEquals(List.of(offset), work(worker, AcknowledgeType.ACCEPT));
      }

      rig.ok("group", "pause", "g");
      rig.produce("jobs", 3, 10);
      var applied = rig.run("apply", "-f", declare(2), "--dry-run");
      assertTrue(applied.toString().contains("can overtake"), applied::toString);
      assertTrue(
          rig.run("topic", "alter", "jobs", "--partitions", "2", "--dry-run")
              .toString()
              .contains("can overtake"));
      assertTrue(rig.ok("apply", "-f", declare(1)).contains("no changes"));
      set(admin, Map.of("share.ordered", "false", "share.max.deliveries.per.second", "2"));
      String configs =
          admin.describeConfigs(List.of(GROUP)).all().get()
              + rig.ok("group", "configs", "g")
              + rig.ok("export");
      assertFalse(configs.contains("share.paused"), configs);
      assertFalse(
          rig.run("topic", "alter", "jobs", "--partitions", "2", "--dry-run")
              .toString()
              .contains("can overtake"));
      assertEquals(0, worker.poll(Duration.ofSeconds(1)).count());

      rig.ok("group", "resume", "g");
      var running = take(worker);
      assertEquals(List.of(3L, 4L), offsets(running), "one second's jobs, out of a batch of seven");
      String purged = rig.ok("group", "purge", "g", "--yes");
      assertTrue(purged.contains("5 jobs") && purged.contains("2 running jobs"), purged);
      settle(worker, running, AcknowledgeType.RELEASE);

      rig.produce("jobs", 10, 15);
      List<Long> later = new ArrayList<>();
      while (later.size() < 5) {
        List<Long> some = work(worker, AcknowledgeType.ACCEPT);
        assertTrue(some.size() <= 2, some::toString);
        later.addAll(some);
      }
      assertEquals(LongStream.range(10, 15).boxed().toList(), later);
    }
  }

  /** A worker that subscribed first could create the topic while {@code apply} runs. */
  private KafkaShareConsumer<String, String> workerOfDeclaredQueue(CommandLineRig rig)
      throws Exception {
    rig.ok("apply", "-f", declare(1));
    return ShareWorker.open(
        rig.broker().port(), "g", Map.of("share.acknowledgement.mode", "explicit"));
  }

  private String declare(int partitions) throws Exception {
    String yaml =
        """
        topics:
          - name: jobs
            partitions: %d
        groups:
          - name: g
            topics: jobs
            config:
              share.ordered: true
              share.retry.backoff.ms: 200
              share.record.lock.duration.ms: 1h
        """
            .formatted(partitions);
    return Files.writeString(dir.resolve("queue.yaml"), yaml).toString();
  }

  private static void set(Admin admin, Map<String, String> values) throws Exception {
    List<AlterConfigOp> changes = new ArrayList<>();
    values.forEach((name, value) ->
        changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    admin.incrementalAlterConfigs(Map.of(GROUP, changes)).all().get();
  }

  private static List<Long> work(KafkaShareConsumer<String, String> worker, AcknowledgeType type)
      throws Exception {
    var records = take(worker);
    settle(worker, records, type);
    return offsets(records);
  }

  private static List<ConsumerRecord<String, String>> take(
      KafkaShareConsumer<String, String> worker) throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    await(() -> {
      worker.poll(Duration.ofMillis(200)).forEach(records::add);
      return !records.isEmpty();
    });
    return records;
  }

  private static void settle(
      KafkaShareConsumer<String, String> worker,
      List<ConsumerRecord<String, String>> records,
      AcknowledgeType type) {
    records.forEach(record -> worker.acknowledge(record, type));
    assertEquals(List.of(Optional.empty()), List.copyOf(worker.commitSync().values()));
  }

  private static List<Long> offsets(List<ConsumerRecord<String, String>> records) {
    return records.stream().map(ConsumerRecord::offset).toList();
  }
}
