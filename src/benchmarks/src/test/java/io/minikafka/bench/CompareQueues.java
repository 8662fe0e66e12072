package io.minikafka.bench;

import io.minikafka.bench.process.Writeback;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Share consumers with default settings work off a backlog in one partition. minikafka fsyncs every
 * acknowledgement; Kafka, with its defaults, does not.
 */
@Command(name = "queue", description = "Compare the records per second of a share group.")
final class CompareQueues implements Callable<Integer> {
  private static final String TOPIC = "queue";

  @Option(names = "--workers", description = "Share consumers in the group.")
  int workers = 8;

  @Option(names = "--records", description = "Records of 100 bytes in the backlog.")
  int records = 1_000_000;

  @Option(names = "--reps", description = "Repetitions per broker; the first ones warm up.")
  int reps = 3;

  @Option(names = "--out", description = "Directory for broker logs and temporary data.")
  Path out = Path.of("bench-results");

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    Map<String, String> config =
        Map.of(
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1",
            // Only shortens the wait for the first assignment, which is not measured.
            "group.share.min.heartbeat.interval.ms", "500",
            "group.share.heartbeat.interval.ms", "500");
    List<String> launcher = List.of(program.toAbsolutePath().toString());
    try (Side kafka = KafkaSide.start(out, KafkaSide.DEFAULT_HEAP, config);
        Side ours = OurSide.start("minikafka", launcher, out, Optional.empty())) {
      fill(kafka);
      fill(ours);
      System.out.println("| Run | Kafka, records/s | minikafka, records/s | Ratio |");
      System.out.println("|---|---|---|---|");
      for (int rep = 1; rep <= reps; rep++) {
        String group = "group-" + rep;
        // Rotate the order, so that no side is always first.
        boolean kafkaFirst = rep % 2 == 1;
        double first = rate(kafkaFirst ? kafka : ours, group);
        double second = rate(kafkaFirst ? ours : kafka, group);
        double theirs = kafkaFirst ? first : second;
        double own = kafkaFirst ? second : first;
        System.out.printf(
            Locale.ROOT, "| %d | %,.0f | %,.0f | %.2f |%n", rep, theirs, own, own / theirs);
      }
    }
    return 0;
  }

  private void fill(Side side) throws Exception {
    var clients = new KafkaClients(side.bootstrap());
    clients.create(TOPIC, 1, Map.of());
    try (var producer =
        clients.producer(new HashMap<>(Map.of("acks", "1", "enable.idempotence", false)))) {
      for (int i = 0; i < records; i++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, new byte[100]));
      }
    }
    Writeback.finish();
  }

  /** The clock starts when every worker has had records, and stops at the end of the backlog. */
  private double rate(Side side, String group) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", side.bootstrap(), "group.id", group);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", side.bootstrap()))) {
      admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(TOPIC, 0), 0L)).all().get();
    }
    var received = new AtomicLong();
    var endNanos = new AtomicLong();
    long[] start = new long[2];
    var joined =
        new CyclicBarrier(
            workers,
            () -> {
              start[0] = System.nanoTime();
              start[1] = received.get();
            });
    Callable<Void> worker =
        () -> {
          var bytes = new ByteArrayDeserializer();
          try (var consumer = new KafkaShareConsumer<>(config, bytes, bytes)) {
            consumer.subscribe(List.of(TOPIC));
            received.addAndGet(consumer.poll(Duration.ofMinutes(1)).count());
            consumer.commitSync();
            joined.await();
            while (received.get() < records) {
              if (received.addAndGet(consumer.poll(Duration.ofMillis(100)).count()) >= records) {
                endNanos.compareAndSet(0, System.nanoTime());
              }
            }
          }
          return null;
        };
    try (var threads = Executors.newFixedThreadPool(workers)) {
      for (var done : threads.invokeAll(Collections.nCopies(workers, worker))) {
        done.get();
      }
    }
    return (records - start[1]) * 1e9 / (endNanos.get() - start[0]);
  }
}
