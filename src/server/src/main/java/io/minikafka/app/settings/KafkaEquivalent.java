package io.minikafka.app.settings;

import java.util.ArrayList;
import java.util.List;

/**
 * A setting with the properties of its {@link KafkaProperty} annotation.
 *
 * @param isBoolean if neither this nor {@code isNumber}, it is a text
 */
public record KafkaEquivalent(
    String setting, boolean isNumber, boolean isBoolean, List<String> properties) {
  /** Ordered by setting. */
  public static List<KafkaEquivalent> all() {
    List<KafkaEquivalent> all = new ArrayList<>();
    for (Setting setting : Setting.ALL.values()) {
      KafkaProperty declared = setting.method().getAnnotation(KafkaProperty.class);
      if (declared != null) {
        all.add(
            new KafkaEquivalent(
                setting.name(),
                setting.range().isPresent(),
                setting.method().getReturnType() == boolean.class,
                List.of(declared.value())));
      }
    }
    return all;
  }
}
