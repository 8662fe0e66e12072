package io.minikafka.it.bucket;

import static java.util.concurrent.TimeUnit.HOURS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.smallpod.Workload;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * While the bucket is stopped, frozen or slow, a producer and a tailing consumer see no error and
 * no stall. Cold readers wait, and then continue at the next record.
 */
@Chaos
@Timeout(value = 1, unit = HOURS)
class BucketOutageIT {
  private static final long STOPPED_S = Long.getLong("bucket.stopped-s", 20);

  /** The default outlasts the deadline of a small call. */
  private static final long SLOW_S = Long.getLong("bucket.slow-s", 40);

  /** Longer than any stall of a busy machine, and shorter than a request to the slow bucket. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Map<String, String> SMALL_SEGMENTS = Map.of("segment.bytes", "1000000");

  private final Workload load = new Workload();
  @AutoClose private BucketBroker broker;
  private volatile String phase = "before";

  @Test
  void onlyColdReadersWait(@TempDir Path dir) throws Exception {
    try (Garage garage = Garage.start(dir.resolve("garage"));
        BucketProxy proxy = new BucketProxy(garage)) {
      broker =
          new BucketBroker(
              S3Server.env(proxy.environment()),
              dir.resolve("data"),
              "bucket.recovery-point-interval-ms=5000",
              "bucket.cache-bytes=32MiB");
      History cold = new History(broker, "cold", 2, SMALL_SEGMENTS);
      History live = new History(broker, "live", 2, SMALL_SEGMENTS);
      cold.fillTo(120);
      broker.awaitOffload();

      List<Throwable> failures;
      try {
        load.start("producer", () -> produce(live));
        load.start("tailing consumer", () -> tail(live));
        load.start("Kafka cold reader", () -> readWithKafka(cold));
        load.start("native cold reader", () -> readNatively(cold));
        awaitRecovery();
        disturb("stopped", STOPPED_S, proxy, proxy::stop);
        disturb("frozen", SLOW_S, proxy, proxy::stall);
        disturb("slow", SLOW_S, proxy, () -> proxy.delay(MAX_WAIT.plusSeconds(2)));
      } finally {
        failures = load.stop();
        load.figures()
            .forEach((name, value) -> System.out.println("RESULT " + name + ": " + value));
      }
      if (!failures.isEmpty()) {
        throw new AssertionError(failures.toString(), failures.getFirst());
      }
      for (String outage : List.of("stopped", "frozen", "slow")) {
        assertTrue(figure(outage + ": longest produce, ms") < MAX_WAIT.toMillis(), outage);
        assertTrue(figure(outage + ": longest delivery, ms") < MAX_WAIT.toMillis(), outage);
        assertTrue(figure(outage + ": records tailed") > 0, outage);
      }

      // Startup and appends need no bucket either.
      proxy.stop();
      broker.restart();
      cold.fillTo(125);
      proxy.resume();
      awaitRecovery(List.of());
      cold.verify();
      live.verify();
      assertFalse(broker.process().output().matches("(?is).*(corrupt|damaged).*"));
      broker.stop();
    }
  }

  private void disturb(String name, long seconds, BucketProxy proxy, Runnable fault)
      throws Exception {
    phase = name;
    fault.run();
    load.pause(seconds * 1_000);
    load.max(name + ": offload lag at the end, bytes", (long) broker.metric("offload_lag_bytes"));
    phase = name + ", afterwards";
    proxy.resume();
    long start = System.nanoTime();
    awaitRecovery();
    load.maxMsSince(name + ": recovered after, ms", start);
  }

  private void awaitRecovery() throws Exception {
    awaitRecovery(List.of("Kafka cold records", "native cold records"));
  }

  /** A reader has to get more records than its buffers and the broker's cache can have kept. */
  private void awaitRecovery(List<String> readers) throws Exception {
    broker.awaitRecoveryPoint();
    broker.awaitOffload();
    broker.await("a healthy bucket", () -> broker.metric("problems") == 0);
    for (String reader : readers) {
      String records = phase + ": " + reader;
      broker.await(records, () -> figure(records) > 4_000 || !load.pause(0));
    }
  }

  private long figure(String name) {
    return load.figures().getOrDefault(name, 0L);
  }

  /** Without retries, so that any error reaches the test. */
  private void produce(History live) throws Exception {
    try (var producer = broker.producer(Map.of("retries", 0, "enable.idempotence", false))) {
      while (load.pause(10)) {
        long start = System.nanoTime();
        producer.send(live.next()).get();
        load.maxMsSince(phase + ": longest produce, ms", start);
      }
    }
  }

  private void tail(History live) throws InterruptedException {
    try (var consumer = broker.consumer(Map.of())) {
      consumer.assign(live.partitions());
      live.partitions().forEach(partition -> consumer.seek(partition, 0));
      long[] next = new long[live.partitions().size()];
      long lastNanos = System.nanoTime();
      while (load.pause(0)) {
        for (var record : consumer.poll(POLL)) {
          assertEquals(next[record.partition()]++, record.offset());
          load.max(
              phase + ": longest delivery, ms", System.currentTimeMillis() - record.timestamp());
          load.count(phase + ": records tailed", 1);
          lastNanos = System.nanoTime();
        }
        load.maxMsSince(phase + ": longest delivery, ms", lastNanos);
      }
    }
  }

  /** Reads partition 0 over and over. Any exception fails the test. */
  private void readWithKafka(History cold) throws InterruptedException {
    var partition = cold.partitions().getFirst();
    try (var consumer = broker.consumer(Map.of("max.poll.records", 100))) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      consumer.seek(partition, 0);
      for (long next = 0; load.pause(100); ) {
        for (var record : consumer.poll(POLL)) {
          assertEquals(next++, record.offset());
          cold.check(0, record.offset(), record.value());
          load.count(phase + ": Kafka cold records", 1);
        }
        if (next == end) {
          next = 0;
          consumer.seek(partition, 0);
        }
      }
    }
  }

  /** The same for partition 1, with the native client. */
  private void readNatively(History cold) throws InterruptedException {
    var partition = new io.minikafka.TopicPartition(cold.topic, 1);
    var server = new ServerAddress("127.0.0.1", broker.process().port());
    try (Consumer consumer = Consumer.open(ConsumerSettings.of(server))) {
      consumer.assign(List.of(partition));
      long end = cold.records() / 2;
      consumer.seek(partition, 0);
      for (long next = 0; load.pause(100); ) {
        for (var record : consumer.poll(POLL)) {
          assertEquals(next++, record.offset());
          cold.check(1, record.offset(), record.value().orElseThrow().toArray());
          load.count(phase + ": native cold records", 1);
        }
        if (next == end) {
          next = 0;
          consumer.seek(partition, 0);
        }
      }
    }
  }
}
