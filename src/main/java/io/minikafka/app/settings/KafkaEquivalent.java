package io.minikafka.app.settings;

import java.util.ArrayList;
import java.util.List;

/**
 * A setting with the properties of its {@link KafkaProperty} annotation.
 *
 * @param isNumber false for a boolean
 */
public record KafkaEquivalent(String setting, boolean isNumber, List<String> properties) {
  /** Ordered by setting. */
  public static List<KafkaEquivalent> all() {
    List<KafkaEquivalent> all = new ArrayList<>();
    for (Setting setting : Setting.ALL.values()) {
      KafkaProperty declared = setting.method().getAnnotation(KafkaProperty.class);
      if (declared != null) {
        all.add(
            new KafkaEquivalent(
                setting.name(), setting.range().isPresent(), List.of(declared.value())));
      }
    }
    return all;
  }
}
