package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EngineBench;
import io.minikafka.it.smallpod.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka clients that must not notice that their broker is replaced. Each producer writes rising
 * numbers to both partitions of a topic, and each group checks that it gets every one in order.
 */
public final class ReplacementLoad implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(20);
  private static final List<String> PRODUCERS = List.of("plain", "idempotent", "transactional");
  private static final List<String> GROUPS = List.of("classic", "consumer");
  private static final int RECORDS_PER_ROUND = 20;

  private final Workload load = new Workload();
  private final String address;

  public ReplacementLoad(String address) throws Exception {
    this.address = address;
    try (Admin admin = Admin.create(config())) {
      admin.createTopics(List.of(new NewTopic("load", 2, (short) 1))).all().get();
    }
    PRODUCERS.forEach(kind -> load.start(kind, () -> produce(kind)));
    GROUPS.forEach(protocol -> load.start(protocol, () -> consume(protocol)));
  }

  /** Waits until each group has every record acknowledged so far, and one that is sent later. */
  public void awaitProgress() throws Exception {
    for (String kind : PRODUCERS) {
      long sent = figure(kind + " acknowledged") + RECORDS_PER_ROUND;
      for (String group : GROUPS) {
        EngineBench.await(() ->
            !load.pause(10)
                || Math.min(figure(read(group, kind, 0)), figure(read(group, kind, 1))) > sent);
      }
    }
  }

  private void produce(String kind) throws Exception {
    boolean transactional = kind.equals("transactional");
    Map<String, Object> config = config();
    if (transactional) {
      config.put("transactional.id", kind);
    } else if (kind.equals("plain")) {
      config.putAll(
          Map.of(
              "enable.idempotence",
              false,
              "acks",
              "1",
              "max.in.flight.requests.per.connection",
              1));
    }
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      if (transactional) {
        producer.initTransactions();
      }
      for (long number = 0; load.pause(0); ) {
        if (transactional) {
          producer.beginTransaction();
        }
        List<Future<?>> sent = new ArrayList<>();
        for (int i = 0; i < RECORDS_PER_ROUND; i++, number++) {
          sent.add(producer.send(new ProducerRecord<>("load", 0, kind, "" + number)));
          sent.add(producer.send(new ProducerRecord<>("load", 1, kind, "" + number)));
          load.pause(2);
        }
        for (Future<?> one : sent) {
          one.get();
        }
        if (transactional) {
          producer.commitTransaction();
        }
        load.max(kind + " acknowledged", number);
      }
    }
  }

  private void consume(String protocol) throws InterruptedException {
    Map<String, Object> config = config();
    config.put("group.id", protocol);
    config.put("group.protocol", protocol);
    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    config.put("auto.commit.interval.ms", 200);
    // By default it drops its metadata in any restart, rebalances, and may repeat records.
    config.put("metadata.recovery.strategy", "none");
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("load"));
      while (load.pause(0)) {
        for (var record : consumer.poll(POLL)) {
          String figure = read(protocol, record.key(), record.partition());
          long number = Long.parseLong(record.value());
          // Without idempotence, a retry can write a record twice.
          if (!record.key().equals("plain") || number >= figure(figure)) {
            assertEquals(figure(figure), number, figure);
            load.count(figure, 1);
          }
        }
      }
    }
  }

  private static String read(String group, String producer, int partition) {
    return "%s group read %s-%d".formatted(group, producer, partition);
  }

  private long figure(String name) {
    return load.figures().getOrDefault(name, 0L);
  }

  private Map<String, Object> config() {
    return new HashMap<>(Map.of("bootstrap.servers", address, "reconnect.backoff.max.ms", 100));
  }

  public Map<String, Long> figures() {
    return load.figures();
  }

  /** Fails if a client has. */
  @Override
  public void close() throws InterruptedException {
    List<Throwable> failures = load.stop();
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.toString(), failures.getFirst());
    }
  }
}
