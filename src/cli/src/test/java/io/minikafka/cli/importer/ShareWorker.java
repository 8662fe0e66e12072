package io.minikafka.cli.importer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One run of a share group's member. */
public final class ShareWorker {
  private ShareWorker() {}

  /** Accepts records until they satisfy the condition, and releases the rest of that poll. */
  public static List<ConsumerRecord<byte[], byte[]>> accept(
      String server,
      String group,
      String topic,
      Predicate<List<ConsumerRecord<byte[], byte[]>>> enough) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            server,
            "group.id",
            group,
            "share.acknowledgement.mode",
            "explicit",
            "fetch.max.wait.ms",
            20);
    List<ConsumerRecord<byte[], byte[]>> accepted = new ArrayList<>();
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    try (var consumer =
        new KafkaShareConsumer<>(
            config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      boolean done = false;
      while (!done) {
        assertTrue(
            System.nanoTime() < deadline,
            () -> "%s received %d records from %s".formatted(group, accepted.size(), server));
        for (var record : consumer.poll(Duration.ofMillis(50))) {
          consumer.acknowledge(record, done ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
          if (!done) {
            accepted.add(record);
            done = enough.test(accepted);
          }
        }
        consumer.commitSync().values().forEach(error -> assertTrue(error.isEmpty(), "" + error));
      }
    }
    return accepted;
  }
}
