package example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.junit.MinikafkaBroker;
import io.minikafka.junit.MinikafkaTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest
@MinikafkaTest(topics = "orders:3")
class OrdersTest {
  @Autowired KafkaTemplate<String, String> kafka;
  @Autowired Shop shop;

  @Test
  void theListenerGetsAnOrderAfterACrash(MinikafkaBroker broker) throws Exception {
    assertEquals(3, kafka.partitionsFor("orders").size());
    broker.kill();
    broker.start();

    kafka.send("orders", "tea").get();

    assertEquals("tea", shop.orders.poll(60, SECONDS));
  }

  @Nested
  class Inner {
    @Test
    void usesTheSameBroker(MinikafkaBroker broker, @Autowired Shop same) {
      assertEquals(shop, same);
      assertEquals(broker.bootstrapServers(), ContextsTest.addressOf(kafka));
    }
  }
}
