package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.junit.BootstrapServers;
import io.minikafka.junit.MinikafkaBroker;
import io.minikafka.junit.MinikafkaTest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.core.KafkaTemplate;

/** Spring reuses a context only while its broker runs. The classes are nested to share a fork. */
class ContextsTest {
  static final Set<ConfigurableApplicationContext> CONTEXTS = ConcurrentHashMap.newKeySet();

  @AfterAll
  static void theSharedContextIsOpenAndTheOtherIsClosed() {
    assertEquals(
        List.of(false, true),
        CONTEXTS.stream().map(context -> context.isActive()).sorted().toList());
  }

  static Object addressOf(KafkaTemplate<?, ?> kafka) {
    Object servers =
        kafka.getProducerFactory().getConfigurationProperties().get("bootstrap.servers");
    return ((List<?>) servers).get(0);
  }

  @SpringBootTest
  abstract static class Base {
    @Autowired ConfigurableApplicationContext context;
    @Autowired KafkaTemplate<String, String> kafka;
    @BootstrapServers String servers;

    @Test
    void getsItsBrokersAddress(MinikafkaBroker broker) {
      assertEquals(
          broker.schemaRegistryUrl(),
          kafka.getProducerFactory().getConfigurationProperties().get("schema.registry.url"));
      assertEquals(servers, addressOf(kafka));
      CONTEXTS.add(context);
    }
  }

  @Nested
  @MinikafkaTest(shared = true)
  class Shared extends Base {}

  @Nested
  @MinikafkaTest(shared = true)
  class AlsoShared extends Base {}

  @Nested
  @MinikafkaTest
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class Alone extends Base {}
}
