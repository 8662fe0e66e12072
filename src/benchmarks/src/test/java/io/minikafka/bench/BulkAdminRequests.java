package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Times single admin requests that name many topics or partitions, beside steady traffic. */
final class BulkAdminRequests {
  private static final int TOPICS = 100;
  private static final int PARTITIONS = 200;
  private static final String TRIMMED = "trimmed";

  /** Long enough for the traffic to use up the writes that the broker has saved. */
  private static final long SETTLE_MS = 4_000;

  private BulkAdminRequests() {}

  static String measure(KafkaClients clients, String busyTopic) throws Exception {
    List<String> names = IntStream.range(0, TOPICS).mapToObj(i -> "bulk-" + i).toList();
    List<NewTopic> topics = names.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList();
    Map<TopicPartition, RecordsToDelete> starts = new HashMap<>();
    clients.create(TRIMMED, PARTITIONS, Map.of());
    try (Admin admin = clients.admin();
        var producer = clients.producer(new HashMap<>());
        var traffic = Executors.newSingleThreadScheduledExecutor()) {
      for (int i = 0; i < 2 * PARTITIONS; i++) {
        var _ = producer.send(new ProducerRecord<>(TRIMMED, i / 2, null, new byte[100]));
        starts.put(new TopicPartition(TRIMMED, i / 2), RecordsToDelete.beforeOffset(1));
      }
      producer.flush();
      var _ =
          traffic.scheduleAtFixedRate(
              () -> {
                var _ = producer.send(new ProducerRecord<>(busyTopic, new byte[1_000]));
              },
              0,
              10,
              MILLISECONDS);
      Thread.sleep(SETTLE_MS);
      return "One request creates %d topics in %.1f s, deletes them in %.1f s, and trims %d partitions in %.1f s"
          .formatted(
              TOPICS,
              seconds(admin.createTopics(topics).all()),
              seconds(admin.deleteTopics(names).all()),
              PARTITIONS,
              seconds(admin.deleteRecords(starts).all()));
    }
  }

  private static double seconds(Future<Void> justSent) throws Exception {
    long start = System.nanoTime();
    justSent.get();
    return (System.nanoTime() - start) / 1e9;
  }
}
