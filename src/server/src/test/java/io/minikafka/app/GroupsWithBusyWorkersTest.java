package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.TopicPartition;
import io.minikafka.client.CommittedOffset;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.GroupSettings;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ServerAddress;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Extended
class GroupsWithBusyWorkersTest {
  private static final TopicPartition READ = new TopicPartition("read", 0);

  @TempDir Path dir;
  private final EngineBench bench = new EngineBench();

  @AfterEach
  void close() {
    bench.close();
  }

  /** First appends to many partitions keep the workers busy for longer than sessions last. */
  @Test
  void commitsSucceedWhileEveryWorkerIsBusy() throws Exception {
    Engine engine = bench.started(TestSettings.of(dir.resolve("data"), "storage.workers", "1"));
    bench.createTopic(engine, "read", 1);
    bench.createTopic(engine, "new", 1);
    ServerAddress server = new ServerAddress("127.0.0.1", engine.port());
    try (Consumer consumer = Consumer.open(ConsumerSettings.of(server));
        Producer producer = Producer.open(ProducerSettings.of(server))) {
      consumer.subscribe(List.of("read"), GroupSettings.of("g"), RebalanceListener.NONE);
      while (consumer.assignment().isEmpty()) {
        consumer.poll(Duration.ofMillis(100));
      }
      CountDownLatch latch = bench.holdOpening("00000000000000000000.log");
      var sent = producer.send(ProducerRecord.of("new", new byte[1]));

      consumer.commitSync(Map.of(READ, CommittedOffset.of(0)));

      assertFalse(sent.isDone());
      latch.countDown();
      assertEquals(0, sent.get().offset());
    }
  }
}
