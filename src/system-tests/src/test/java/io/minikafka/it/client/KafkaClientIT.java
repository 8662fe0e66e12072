package io.minikafka.it.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.suite.Poll;
import io.minikafka.suite.Quick;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's Java client and the packaged broker. It needs no outside program. */
@Timeout(300)
@Quick
class KafkaClientIT {
  /** Held so that the level is not garbage collected. */
  private static final Logger KAFKA_LOG = Logger.getLogger("org.apache.kafka");

  @TempDir Path dir;

  @Test
  void groupContinuesAfterAKillAndReplaysAfterAReset() throws Exception {
    KAFKA_LOG.setLevel(Level.WARNING);
    try (var rig = new CommandLineRig(dir)) {
      String address = "127.0.0.1:" + rig.broker().port();
      rig.ok("topic", "create", "t");
      produce(address, "a", "b");
      assertGroupReads(address, "a", "b");
      produce(address, "c");

      rig.broker().kill();
      rig.startAgain();
      produce(address, "d");
      assertGroupReads(address, "c", "d");

      rig.ok("group", "reset", "g", "--to-offset", "1", "--yes");
      assertGroupReads(address, "b", "c", "d");
    }
  }

  private static void produce(String address, String... values) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", address);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>("t", value)).get();
      }
    }
  }

  private static void assertGroupReads(String address, String... expected) throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", address, "group.id", "g", "auto.offset.reset", "earliest");
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("t"));
      Poll.await(() -> {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        return values.size() >= expected.length;
      });
      consumer.commitSync();
    }
    assertEquals(List.of(expected), values);
  }
}
