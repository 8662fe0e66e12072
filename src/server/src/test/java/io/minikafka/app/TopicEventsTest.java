package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.monitoring.PartitionMeters;
import io.minikafka.monitoring.StillTopics;
import io.minikafka.suite.Extended;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@Extended
class TopicEventsTest {
  /** Commits wait while the coordinator reads all topics, which it does once per notification. */
  @Test
  void onlyAChangeThatAddsPartitionsNotifiesTheGroups() {
    var notifications = new AtomicInteger();
    var meters = new PartitionMeters(new SimpleMeterRegistry(), 10);
    var events = new TopicEvents(null, null, meters, null, notifications::incrementAndGet, _ -> {});
    events.onChanged(StillTopics.of("t", 1), StillTopics.of("t", 1));
    assertEquals(0, notifications.get());
    events.onChanged(StillTopics.of("t", 1), StillTopics.of("t", 2));
    assertEquals(1, notifications.get());
  }
}
