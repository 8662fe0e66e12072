package io.minikafka.it.cluster.api;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies standard input to standard output through a topic and a group, with Kafka's client. */
final class KafkaEcho {
  private KafkaEcho() {}

  /** Only what any client of a secured broker needs. */
  static Map<String, Object> config(String servers, String user, String password) {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            servers,
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "SCRAM-SHA-256",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                .formatted(user, password)));
  }

  /** The arguments are the servers, the user, the password, and the topic and group's name. */
  public static void main(String[] args) throws Exception {
    Map<String, Object> config = config(args[0], args[1], args[2]);
    config.putAll(Map.of("group.id", args[3], "auto.offset.reset", "earliest"));
    try (var producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(args[3]));
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        producer.send(new ProducerRecord<>(args[3], line)).get();
        var records = consumer.poll(Duration.ofMinutes(2));
        records.forEach(record -> IO.println(record.value()));
      }
    }
  }
}
