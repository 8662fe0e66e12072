package io.minikafka.it.smallpod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.TopicPartition;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Measurement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the rates of consuming records and of searching them by text and by field in a 256 MiB
 * cgroup, and the latency of a producer meanwhile. A field search should reach a quarter of the
 * consume rate. {@code -Dsearch.client=kafka} writes and consumes with kafka-clients instead of the
 * native client.
 */
@Measurement
@EnabledIfSystemProperty(
    named = "search.gigabytes",
    matches = "\\d+(\\.\\d)?",
    disabledReason = "a measurement that needs root; enable with -Dsearch.gigabytes=5")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SearchRateIT {
  private static final int VALUE_BYTES = 1_000;
  private static final int PARTITIONS = 4;
  private static final int NEEDLE_EVERY = 100_000;
  private static final int NEEDLE_ID = 273;

  private final long records =
      Math.round(
          Double.parseDouble(System.getProperty("search.gigabytes", "0")) * 1e9 / VALUE_BYTES);
  private final boolean kafka = "kafka".equals(System.getProperty("search.client"));
  private ServerAddress server;

  @Test
  void measure(@TempDir Path dir) throws Exception {
    try (var cgroup = new MemoryCgroup(256 << 20);
        var broker = BrokerProcess.startBy(cgroup.prefix(), dir.resolve("data"))) {
      server = new ServerAddress("127.0.0.1", broker.port());
      try (Admin admin = Admin.open(ClientSettings.builder(server).build())) {
        admin.createTopic("orders", PARTITIONS, Map.of());
        admin.createTopic("steady", 1, Map.of());
      }
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
      try {
        run("fill", this::fill);
        double consumeS = run("consume", kafka ? this::consumeWithKafka : this::consume);
        run("search", () -> search(channel, forText("user-lost", false)));
        run("search ignoring case", () -> search(channel, forText("USER-LOST", true)));
        run("search beyond ASCII", () -> search(channel, forText("GÜNTHER", true)));
        var byField =
            RecordServiceSearchRequest.newBuilder().setFilter("value.customer.id == " + NEEDLE_ID);
        double fieldS = run("field search", () -> search(channel, byField));
        System.out.printf("field search: %.0f%% of the consume rate%n", 100 * consumeS / fieldS);
      } finally {
        channel.shutdownNow();
      }
      System.out.println("anonymous MiB: " + (cgroup.anonymousBytes() >> 20));
      assertEquals(143, broker.terminate(), broker.output());
    }
  }

  /**
   * Runs beside a producer that sends a record 2 ms after each acknowledgement. Returns the
   * seconds.
   */
  private double run(String name, Runnable work) {
    List<Long> latencies = new ArrayList<>();
    try (Producer steady = Producer.open(ProducerSettings.of(server))) {
      steady.send(ProducerRecord.of("steady", new byte[100])).join();
      long startNanos = System.nanoTime();
      CompletableFuture<Void> done =
          CompletableFuture.runAsync(work, task -> new Thread(task).start());
      while (!done.isDone()) {
        long sentNanos = System.nanoTime();
        steady.send(ProducerRecord.of("steady", new byte[100])).join();
        latencies.add(System.nanoTime() - sentNanos);
        LockSupport.parkNanos(2_000_000);
      }
      done.join();
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      Collections.sort(latencies);
      System.out.printf(
          "%s: %.1f s, %.0f MB/s; producer: %d records, p50 %.1f ms, p99 %.1f ms, max %.1f ms%n",
          name,
          seconds,
          records * VALUE_BYTES / 1e6 / seconds,
          latencies.size(),
          latencies.get(latencies.size() / 2) / 1e6,
          latencies.get(latencies.size() * 99 / 100) / 1e6,
          latencies.getLast() / 1e6);
      return seconds;
    }
  }

  /** The customer comes last, after many small fields. */
  private static byte[] order(Random random, int customerId, String name) {
    String customer = "{}],\"customer\":{\"id\":%d,\"name\":\"%s\"}}".formatted(customerId, name);
    StringBuilder json = new StringBuilder("{\"items\":[");
    while (true) {
      String item =
          "{\"seller\":\"user-%d\",\"state\":\"PAID\",\"total\":%d},"
              .formatted(random.nextInt(100_000), random.nextInt(10_000));
      int free = VALUE_BYTES - json.length() - customer.length();
      if (item.length() > free) {
        return json.repeat(' ', free).append(customer).toString().getBytes(UTF_8);
      }
      json.append(item);
    }
  }

  private void fill() {
    Random random = new Random(1);
    List<byte[]> values =
        Stream.generate(() -> order(random, 1_000 + random.nextInt(100_000), "user-known"))
            .limit(1_000)
            .toList();
    byte[] needle = order(random, NEEDLE_ID, "user-lost G\\u00fcnther");
    Map<String, Object> config =
        Map.of("bootstrap.servers", server.toString(), "batch.size", 256 << 10);
    try (Producer own = Producer.open(ProducerSettings.of(server));
        var other =
            new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (long i = 0; i < records; i++) {
        byte[] key = Long.toString(i).getBytes(UTF_8);
        byte[] value = i % NEEDLE_EVERY == 0 ? needle : values.get((int) (i % values.size()));
        var _ =
            kafka
                ? other.send(
                    new org.apache.kafka.clients.producer.ProducerRecord<>("orders", key, value))
                : own.send(ProducerRecord.of("orders", key, value));
      }
    }
  }

  private void consume() {
    try (Consumer consumer = Consumer.open(ConsumerSettings.of(server))) {
      var all =
          IntStream.range(0, PARTITIONS).mapToObj(n -> new TopicPartition("orders", n)).toList();
      consumer.assign(all);
      consumer.seekToBeginning(all);
      for (long seen = 0; seen < records; ) {
        seen += consumer.poll(Duration.ofSeconds(1)).size();
      }
    }
  }

  private void consumeWithKafka() {
    Map<String, Object> config =
        Map.of("bootstrap.servers", server.toString(), "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(
          IntStream.range(0, PARTITIONS)
              .mapToObj(n -> new org.apache.kafka.common.TopicPartition("orders", n))
              .toList());
      for (long seen = 0; seen < records; ) {
        seen += consumer.poll(Duration.ofSeconds(1)).count();
      }
    }
  }

  private static RecordServiceSearchRequest.Builder forText(String text, boolean ignoreCase) {
    return RecordServiceSearchRequest.newBuilder()
        .setAnywhere(Match.newBuilder().setText(text).setIgnoreCase(ignoreCase));
  }

  private void search(ManagedChannel channel, RecordServiceSearchRequest.Builder request) {
    var all = RecordServiceSearchResponse.newBuilder();
    RecordServiceGrpc.newBlockingStub(channel)
        .search(request.setTopic("orders").build())
        .forEachRemaining(all::mergeFrom);
    assertEquals(records / NEEDLE_EVERY, all.getRecordsCount());
    assertEquals(records, all.getProgress().getScannedRecords());
    assertEquals(List.of(), all.getProgress().getUnevaluatedList());
  }
}
