package io.minikafka.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TopicMetersTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final TopicMeters meters = new TopicMeters(registry, 1);
  private final Topic a = StillTopics.of("a", 1);
  private final Topic b = StillTopics.of("b", 1);
  private final Topic c = StillTopics.of("c", 1);

  @Test
  void topicsBeyondTheLimitShareOneLabel() {
    for (Topic topic : List.of(a, b, c)) {
      meters.onCreated(topic);
      meters.produced(topic.id(), 1, 10);
      meters.fetched(topic.id(), 3, 30);
    }
    assertEquals(Map.of("a", 1.0, "(other)", 2.0), counts("produced.records"));
    assertEquals(Map.of("a", 10.0, "(other)", 20.0), counts("produced"));
    assertEquals(Map.of("a", 3.0, "(other)", 6.0), counts("fetched.records"));
    assertEquals(Map.of("a", 30.0, "(other)", 60.0), counts("fetched"));
  }

  @Test
  void deletingATopicFreesItsSeries() {
    List.of(a, a, b, c).forEach(meters::onCreated);
    List.of(b, a).forEach(meters::onDeleted);
    meters.produced(c.id(), 1, 10);
    assertEquals(Map.of("c", 10.0, "(other)", 0.0), counts("produced"));
    assertEquals(8, registry.getMeters().size());
  }

  private Map<String, Double> counts(String name) {
    return registry.get("minikafka.topic." + name).counters().stream()
        .collect(Collectors.toMap(counter -> counter.getId().getTag("topic"), Counter::count));
  }
}
