import static java.nio.charset.StandardCharsets.UTF_8;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.util.backoff.FixedBackOff;

/** Confirms each order on topic "receipts". Invalid orders go to a dead letter topic. */
@SpringBootConfiguration
@EnableAutoConfiguration
public class OrderListener {
  public static void main(String[] args) {
    SpringApplication.run(OrderListener.class, args);
  }

  @Bean
  KafkaAdmin.NewTopics topics() {
    return new KafkaAdmin.NewTopics(
        TopicBuilder.name("orders").partitions(2).build(),
        TopicBuilder.name("orders-dlt").partitions(2).build(),
        TopicBuilder.name("receipts").build());
  }

  @Bean
  DefaultErrorHandler errorHandler(KafkaTemplate<?, ?> template) {
    return new DefaultErrorHandler(
        new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 2));
  }

  @KafkaListener(id = "billing", topics = "orders", concurrency = "2")
  @SendTo("receipts")
  String confirm(@Payload(required = false) String order, @Header("shop") byte[] shop) {
    if ("invalid".equals(order)) {
      throw new IllegalArgumentException("Invalid order");
    }
    return (order == null ? "cancellation" : order) + " from " + new String(shop, UTF_8);
  }
}
