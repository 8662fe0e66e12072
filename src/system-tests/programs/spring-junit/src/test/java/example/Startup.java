package example;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.minikafka.junit.BootstrapServers;
import io.minikafka.junit.MinikafkaTest;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** Times a test class from its start to its test method, and to the first acknowledged record. */
public final class Startup {
  private static long startNanos;

  public static void main(String[] args) {
    var launcher = LauncherFactory.create();
    var test = selectClass("example.Startup$" + args[0]);
    var plan = launcher.discover(LauncherDiscoveryRequestBuilder.request().selectors(test).build());
    startNanos = System.nanoTime();
    launcher.execute(plan);
    System.exit(0);
  }

  @MinikafkaTest(topics = "orders")
  static class Minikafka {
    @Test
    void start(@BootstrapServers String servers) throws Exception {
      report("Minikafka", servers);
    }
  }

  @EmbeddedKafka(topics = "orders", partitions = 1)
  static class Embedded {
    @Test
    void start(EmbeddedKafkaBroker broker) throws Exception {
      report("Embedded", broker.getBrokersAsString());
    }
  }

  private static void report(String name, String servers) throws Exception {
    long readyMs = (System.nanoTime() - startNanos) / 1_000_000;
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "tea")).get();
      long ackMs = (System.nanoTime() - startNanos) / 1_000_000;
      System.out.printf("%s ready_ms=%d first_ack_ms=%d%n", name, readyMs, ackMs);
    }
  }
}
