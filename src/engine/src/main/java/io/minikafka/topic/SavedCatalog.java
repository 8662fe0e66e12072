package io.minikafka.topic;

import io.minikafka.codec.MalformedException;
import io.minikafka.partition.PartitionSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The topics and dynamic defaults in a recovery point, which is a snapshot of the broker in its
 * bucket.
 */
public record SavedCatalog(Map<String, TopicEntry> topics, DynamicDefaults defaults) {
  /** Paused schedules have an empty target in the result. */
  public static SavedCatalog decode(ByteBuffer value) throws IOException {
    return decode(value, Optional.empty());
  }

  /**
   * @param pauses the value of {@link SchedulePauses}, if the point has one
   */
  public static SavedCatalog decode(ByteBuffer value, Optional<ByteBuffer> pauses)
      throws IOException {
    try {
      CatalogContent content =
          pauses
              .map(SchedulePauses::decode)
              .orElse(SchedulePauses.NONE)
              .applyTo(CatalogFormat.decode(value));
      return new SavedCatalog(content.topics(), content.defaults());
    } catch (MalformedException e) {
      throw new IOException(
          "the recovery point's topic catalog cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a topic's effective settings at the recovery point, assuming the same startup settings.
   */
  public PartitionSettings settings(TopicEntry topic, PartitionSettings startup) {
    return topic.own().over(defaults.over(startup));
  }

  public TopicEntry topic(UUID id) throws IOException {
    return topics.values().stream()
        .filter(topic -> topic.id().equals(id))
        .findAny()
        .orElseThrow(() -> new IOException("the recovery point's catalog lacks topic " + id));
  }

  public Map<UUID, String> names() {
    return topics.values().stream().collect(Collectors.toMap(TopicEntry::id, TopicEntry::name));
  }
}
