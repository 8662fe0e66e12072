package io.minikafka.partition;

import java.util.Optional;
import java.util.UUID;

/** Tells how a topic depends on the broker's default retention. Any thread; never blocks. */
@FunctionalInterface
public interface DefaultRetention {
  /** Its settings if the broker had started with these defaults; empty for an unknown topic. */
  Optional<StoreSettings> settingsUnder(UUID topicId, long retentionMs, long retentionBytes);
}
