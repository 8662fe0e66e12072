package io.minikafka.main;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Produces and consumes with Kafka's clients, so that the broker's AOT cache covers the protocol.
 */
final class KafkaTraining {
  private static final String TOPIC = "kafka-training";
  private static final int RECORDS = 100;

  private KafkaTraining() {}

  static void run(String address) throws IOException {
    for (String codec : List.of("none", "gzip")) {
      Map<String, Object> config = Map.of("bootstrap.servers", address, "compression.type", codec);
      try (var producer =
          new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
        for (int i = 0; i < RECORDS; i++) {
          var _ = producer.send(new ProducerRecord<>(TOPIC, "key", "value"));
        }
      }
    }
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            address,
            "group.id",
            TOPIC,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            10);
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      if (consumer.poll(Duration.ofMinutes(1)).isEmpty()) {
        throw new IOException("The Kafka consumer received no records from " + address);
      }
      consumer.commitSync();
    }
  }
}
