package io.minikafka.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicListener;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Traffic per topic. Topics beyond the limit share one label, so the series still add up to the
 * broker's total. Thread-safe; counting neither locks nor allocates.
 */
public final class TopicMeters implements TopicListener {
  /** Not a valid topic name. */
  private static final String OTHER = "(other)";

  private record Traffic(
      Counter recordsIn, Counter bytesIn, Counter recordsOut, Counter bytesOut) {}

  private final Meters meters;
  private final int maxTopics;
  private final Traffic other;
  private final Map<UUID, Traffic> measured = new ConcurrentHashMap<>();

  /** Guarded by this. */
  private final SequencedMap<UUID, String> waiting = new LinkedHashMap<>();

  public TopicMeters(MeterRegistry registry, int maxTopics) {
    this.meters = new Meters(registry);
    this.maxTopics = maxTopics;
    this.other = register(OTHER);
  }

  public void produced(UUID topic, long records, long bytes) {
    Traffic traffic = measured.getOrDefault(topic, other);
    traffic.recordsIn.increment((double) records);
    traffic.bytesIn.increment((double) bytes);
  }

  public void fetched(UUID topic, long records, long bytes) {
    Traffic traffic = measured.getOrDefault(topic, other);
    traffic.recordsOut.increment((double) records);
    traffic.bytesOut.increment((double) bytes);
  }

  @Override
  public synchronized void onCreated(Topic topic) {
    if (!measured.containsKey(topic.id())) {
      waiting.put(topic.id(), topic.name());
      fill();
    }
  }

  @Override
  public synchronized void onDeleted(Topic topic) {
    waiting.remove(topic.id());
    Traffic gone = measured.remove(topic.id());
    if (gone != null) {
      List.of(gone.recordsIn, gone.bytesIn, gone.recordsOut, gone.bytesOut).forEach(meters::remove);
      fill();
    }
  }

  private void fill() {
    while (measured.size() < maxTopics && !waiting.isEmpty()) {
      Map.Entry<UUID, String> next = waiting.pollFirstEntry();
      measured.put(next.getKey(), register(next.getValue()));
    }
  }

  private Traffic register(String topic) {
    return new Traffic(
        meters.counter(MeterNames.TOPIC_PRODUCED_RECORDS, topic),
        meters.counter(MeterNames.TOPIC_PRODUCED_BYTES, topic),
        meters.counter(MeterNames.TOPIC_FETCHED_RECORDS, topic),
        meters.counter(MeterNames.TOPIC_FETCHED_BYTES, topic));
  }
}
