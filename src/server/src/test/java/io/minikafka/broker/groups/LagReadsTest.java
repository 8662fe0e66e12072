package io.minikafka.broker.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.result.Result;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk reads that the lag in time costs. */
class LagReadsTest {
  private static final TopicPartition T0 = new TopicPartition("t", 0);

  @Test
  void groupsAtOneOffsetShareOneRead(@TempDir Path dir) throws Exception {
    try (var broker = EmbeddedBroker.start(dir);
        var producer = broker.producer();
        var admin = broker.admin()) {
      String segment = broker.createTopic("t", 1) + "/0/00000000000000000000.log";
      for (int i = 0; i < 2; i++) {
        broker.moveClock(60_000);
        producer.send(new ProducerRecord<>("t", new byte[1])).get();
      }
      for (var group : Map.of("first", 0, "same", 0, "ahead", 1).entrySet()) {
        var offsets = Map.of(T0, new OffsetAndMetadata(group.getValue()));
        admin.alterConsumerGroupOffsets(group.getKey(), offsets).all().get();
      }
      assertTrue(lagMs(broker, "first") >= 60_000);
      long aheadMs = lagMs(broker, "ahead");
      var reads = new AtomicInteger();
      broker.beforeEachRead(segment, reads::incrementAndGet);

      assertTrue(lagMs(broker, "same") >= aheadMs + 60_000);
      assertEquals(0, reads.get());
    }
  }

  private static long lagMs(EmbeddedBroker broker, String group) {
    var report = (Result.Done<GroupReport>) broker.controls().groups().describe(group).join();
    return report.value().lag().maxMs().orElseThrow();
  }
}
