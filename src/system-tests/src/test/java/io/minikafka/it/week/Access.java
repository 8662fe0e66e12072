package io.minikafka.it.week;

import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The addresses, CA and password files with which clients reach the brokers. */
record Access(String dataAddress, List<String> httpAddresses, TestCertificate ca, Path directory) {
  Path passwordFile(String user) {
    return directory.resolve(user + ".password");
  }

  String password(String user) throws IOException {
    return Files.readString(passwordFile(user));
  }

  Map<String, Object> kafkaConfig(String user) throws IOException {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", dataAddress);
    config.put("security.protocol", "SASL_SSL");
    config.put("ssl.truststore.type", "PEM");
    config.put("ssl.truststore.location", ca.cert().toString());
    config.put("sasl.mechanism", "SCRAM-SHA-256");
    config.put(
        "sasl.jaas.config",
        "%s required username=\"%s\" password=\"%s\";"
            .formatted(ScramLoginModule.class.getName(), user, password(user)));
    return config;
  }

  /** With the default of {@code latest}, a consumer may skip the start of an added partition. */
  static KafkaConsumer<String, String> consumer(Map<String, Object> base) {
    Map<String, Object> config = new HashMap<>(base);
    config.put("auto.offset.reset", "earliest");
    config.put("isolation.level", "read_committed");
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  static List<TopicPartition> partitions(KafkaConsumer<?, ?> consumer, Collection<String> topics) {
    return topics.stream()
        .flatMap(topic -> consumer.partitionsFor(topic).stream())
        .map(info -> new TopicPartition(info.topic(), info.partition()))
        .toList();
  }
}
