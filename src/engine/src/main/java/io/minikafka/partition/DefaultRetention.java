package io.minikafka.partition;

import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Computes how the broker's default retention affects a topic. Thread-safe; never blocks. */
@FunctionalInterface
public interface DefaultRetention {
  /**
   * Returns the settings that the topic would have if the broker had started with other defaults.
   * The result is empty for an unknown topic.
   *
   * @param change turns the actual startup defaults into the other ones
   */
  Optional<StoreSettings> settingsUnder(UUID topicId, UnaryOperator<StoreSettings> change);
}
