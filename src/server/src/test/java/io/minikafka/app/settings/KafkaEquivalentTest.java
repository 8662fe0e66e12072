package io.minikafka.app.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class KafkaEquivalentTest {
  @Test
  void everySettingForTopicsGroupsAndKafkaClientsDeclaresItsKafkaProperties() {
    List<String> declared = KafkaEquivalent.all().stream().map(KafkaEquivalent::setting).toList();
    assertEquals(
        List.of(),
        Setting.ALL.keySet().stream()
            .filter(name -> name.matches("minikafka\\.(log|group|kafka)\\..*"))
            .filter(name -> !declared.contains(name))
            .toList(),
        "add @KafkaProperty, with an empty list if Kafka has no equivalent");
  }
}
