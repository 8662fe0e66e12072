import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.minikafka.junit.BootstrapServers;
import io.minikafka.junit.MinikafkaBroker;
import io.minikafka.junit.MinikafkaTest;
import java.net.ConnectException;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.Exchanger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Tests as users write them. ExtensionIT runs the classes that it names, in parallel. */
public final class Scenarios {
  private static final Exchanger<String> ADDRESSES = new Exchanger<>();

  public static void main(String[] names) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .configurationParameters(
                Map.of(
                    "junit.jupiter.execution.parallel.enabled", "true",
                    "junit.jupiter.execution.parallel.mode.classes.default", "concurrent",
                    "junit.jupiter.execution.parallel.config.strategy", "fixed",
                    "junit.jupiter.execution.parallel.config.fixed.parallelism", "4"));
    for (String name : names) {
      request.selectors(selectClass(name.endsWith("Test") ? name : "Scenarios$" + name));
    }
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    listener.getSummary().getFailures().forEach(failed -> failed.getException().printStackTrace());
    System.out.printf(
        "%d passed, %d failed; %d processes left%n",
        listener.getSummary().getTestsSucceededCount(),
        listener.getSummary().getTotalFailureCount(),
        ProcessHandle.current().descendants().count());
  }

  @MinikafkaTest(topics = "orders:3", settings = "minikafka.kafka.default-partitions = 2")
  static class Lifecycle {
    static MinikafkaBroker broker;
    @BootstrapServers String servers;

    @Test
    void keepsItsAddressAndDataAfterACrash() throws Exception {
      assertNotEquals(servers, ADDRESSES.exchange(servers, 100, SECONDS));
      Map<String, Object> config = Map.of("bootstrap.servers", servers);
      var record = new ProducerRecord<>("orders", "key", "value");
      try (var producer =
          new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
        assertEquals(3, producer.partitionsFor("orders").size());
        assertEquals(2, producer.partitionsFor("automatic").size());
        assertEquals(0, producer.send(record).get().offset());

        broker.kill();
        assertRefused(servers);
        assertFalse(broker.output().contains("stopped cleanly"));
        broker.restart();

        assertEquals(servers, broker.bootstrapServers());
        assertEquals(1, producer.send(record).get().offset());
      }
    }

    @Test
    void hidesTheBrokersLibraries() {
      assertThrows(ClassNotFoundException.class, () -> Class.forName("io.netty.buffer.ByteBuf"));
      assertThrows(ClassNotFoundException.class, () -> Class.forName("io.minikafka.main.Main"));
    }

    @Nested
    class Inner {
      @Test
      void sharesTheBroker(MinikafkaBroker inner, @BootstrapServers String address) {
        assertSame(broker, inner);
        assertEquals(servers, address);
      }
    }
  }

  @MinikafkaTest
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class Neighbor {
    Neighbor(MinikafkaBroker broker) {
      assertNotNull(broker);
    }

    @Test
    void hasItsOwnBroker(MinikafkaBroker broker) throws Exception {
      ADDRESSES.exchange(broker.bootstrapServers(), 100, SECONDS);
      broker.createTopic("prices", 2, "cleanup.policy=compact");
      assertTrue(broker.output().contains("prices"), broker.output());
      broker.stop();
      assertRefused(broker.bootstrapServers());
      assertTrue(broker.output().contains("stopped cleanly"), broker.output());
    }
  }

  @MinikafkaTest(settings = "minikafka.log.flush-policy=sometimes")
  static class InvalidValue {
    @Test
    void doesNotRun() {}
  }

  @MinikafkaTest(settings = "num.partitions=3")
  static class KafkaSetting {
    @Test
    void doesNotRun() {}
  }

  @MinikafkaTest
  static class Hanging {
    @Test
    void waitsToBeKilled() throws InterruptedException {
      System.out.println("waiting");
      SECONDS.sleep(100);
    }
  }

  private static void assertRefused(String address) {
    String[] parts = address.split(":");
    assertThrows(ConnectException.class, () -> new Socket(parts[0], Integer.parseInt(parts[1])));
  }
}
