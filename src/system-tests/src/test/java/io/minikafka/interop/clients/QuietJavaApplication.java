package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Producers that rarely send, and a consumer and a share consumer that read their topic. */
final class QuietJavaApplication implements AutoCloseable {
  private final String topic;
  private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
  private final KafkaConsumer<String, String> consumer;
  private final KafkaShareConsumer<String, String> worker;
  private final Set<String> read = new HashSet<>();
  private final Set<String> workedOn = new HashSet<>();
  private int sent;

  /** Returns once each client has written or read a record. */
  QuietJavaApplication(String bootstrap, String topic, int producerCount) throws Exception {
    this.topic = topic;
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
    String workers = topic + "-workers";
    try (var admin = Admin.create(config)) {
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
      var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
      var change = List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET));
      var group = new ConfigResource(ConfigResource.Type.GROUP, workers);
      admin.incrementalAlterConfigs(Map.of(group, change)).all().get();
    }
    for (int i = 0; i < producerCount; i++) {
      producers.add(new KafkaProducer<>(config, new StringSerializer(), new StringSerializer()));
    }
    config.put("group.id", workers);
    worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of(topic));
    config.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest"));
    consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    sendAndRead();
  }

  /** Sends one record with each producer. */
  void sendAndRead() throws Exception {
    for (var producer : producers) {
      producer.send(new ProducerRecord<>(topic, String.valueOf(sent++))).get();
    }
    Poll.await(() -> {
      poll();
      return read.size() == sent && workedOn.size() == sent;
    });
  }

  void poll() {
    consumer.poll(Duration.ZERO).forEach(record -> read.add(record.value()));
    worker.poll(Duration.ZERO).forEach(record -> workedOn.add(record.value()));
  }

  int connections() {
    return sum("connection-count");
  }

  void assertUndisturbed() {
    assertEquals(0, sum("connection-close-total"), "closed connections");
    assertEquals(0, sum("record-retry-total"), "retries");
    assertEquals(1, sum(Stream.of(consumer.metrics()), "rebalance-total"), "rebalances");
  }

  private int sum(String metric) {
    return sum(
        Stream.concat(
            producers.stream().map(KafkaProducer::metrics),
            Stream.of(consumer.metrics(), worker.metrics())),
        metric);
  }

  private static int sum(Stream<Map<MetricName, ? extends Metric>> clients, String metric) {
    return clients
        .flatMap(metrics -> metrics.values().stream())
        .filter(one -> one.metricName().name().equals(metric))
        .mapToInt(one -> ((Number) one.metricValue()).intValue())
        .sum();
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
    consumer.close();
    worker.close();
  }
}
