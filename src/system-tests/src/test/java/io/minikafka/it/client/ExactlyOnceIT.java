package io.minikafka.it.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.suite.Chaos;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Busy producers write every record once and in order while the broker process restarts. */
@Timeout(600)
class ExactlyOnceIT {
  private static final int PARTITIONS = 3;

  @TempDir Path dir;
  private CommandLineRig rig;

  @BeforeEach
  void start() throws Exception {
    rig = new CommandLineRig(dir);
  }

  @AfterEach
  void stop() {
    rig.close();
  }

  @Test
  void produceCommandSurvivesSigterm() throws Exception {
    rig.ok("topic", "create", "t");
    Path out = dir.resolve("out");
    Process produce = rig.background(out, "produce", "t", "--batch", "5", "--timeout", "60");
    try (Writer in = produce.outputWriter(UTF_8)) {
      // More than a pipe holds, so the command has a backlog when this returns.
      in.write(CommandLineRig.lines(0, 50_000));
      rig.broker().terminate();
      rig.startAgain();
      in.write(CommandLineRig.lines(50_000, 50_010));
    }
    assertEquals(0, produce.waitFor(), () -> CommandLineRig.text(CommandLineRig.errors(out)));
    assertArrayEquals(
        IntStream.range(0, 50_010).toArray(),
        rig.ok("consume", "t").lines().mapToInt(Integer::parseInt).toArray());
  }

  @Test
  @Chaos
  void defaultProducersOfBothProtocolsSurvive20Sigkills() throws Exception {
    rig.ok(
        "topic",
        "create",
        "t",
        "--partitions",
        "" + PARTITIONS,
        "--config",
        "segment.bytes=1048576");
    String address = "127.0.0.1:" + rig.broker().port();
    Map<String, Object> config = Map.of("bootstrap.servers", address);
    List<Load> loads;
    try (var own = Producer.open(ProducerSettings.of(ServerAddress.parse(address)));
        var kafka =
            new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        var ownLoad =
            new Load(
                0,
                (partition, value, done) -> {
                  var _ =
                      own.send(ProducerRecord.of("t", value).inPartition(partition))
                          .whenComplete((_, failure) -> done.accept(failure));
                });
        var kafkaLoad =
            new Load(
                1,
                (partition, value, done) -> {
                  var _ =
                      kafka.send(
                          new org.apache.kafka.clients.producer.ProducerRecord<>(
                              "t", partition, null, value),
                          (_, failure) -> done.accept(failure));
                })) {
      loads = List.of(ownLoad, kafkaLoad);
      Random random = new Random(1);
      for (int kill = 0; kill < 20; kill++) {
        loads.forEach(load -> load.awaitMore(5_000 + random.nextInt(5_000)));
        rig.broker().kill();
        rig.startAgain();
      }
    }
    int[] stored = readInOrder(config);
    for (Load load : loads) {
      assertNull(load.failure);
      assertEquals(load.acknowledged.get(), stored[load.id]);
    }
    System.out.printf("%d native and %d Kafka records verified%n", stored[0], stored[1]);
  }

  /** Returns the number of records of each producer. */
  private static int[] readInOrder(Map<String, Object> config) {
    int[][] counts = new int[2][PARTITIONS];
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      var partitions =
          IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition("t", i)).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long left = consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum();
      while (left > 0) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          ByteBuffer value = ByteBuffer.wrap(record.value());
          int expected =
              counts[value.getInt()][record.partition()]++ * PARTITIONS + record.partition();
          assertEquals(expected, value.getInt(), record::toString);
          left--;
        }
      }
    }
    return new int[] {IntStream.of(counts[0]).sum(), IntStream.of(counts[1]).sum()};
  }

  private interface Sender {
    /** Calls {@code done} with the failure, or with null. */
    void send(int partition, byte[] value, Consumer<Throwable> done);
  }

  /** Sends numbered records to the partitions in turn until it is closed. */
  private final class Load implements AutoCloseable {
    final int id;
    final AtomicInteger acknowledged = new AtomicInteger();
    volatile Throwable failure;
    private final Semaphore window = new Semaphore(2_000);
    private final Thread thread;
    private volatile boolean closed;

    Load(int id, Sender sender) {
      this.id = id;
      this.thread = Thread.ofPlatform().daemon().start(() -> run(sender));
    }

    private void run(Sender sender) {
      for (int number = 0; !closed; number++) {
        window.acquireUninterruptibly();
        byte[] value = ByteBuffer.allocate(64).putInt(id).putInt(number).array();
        sender.send(number % PARTITIONS, value, this::completed);
      }
    }

    private void completed(Throwable thrown) {
      if (thrown == null) {
        acknowledged.incrementAndGet();
      } else {
        failure = thrown;
      }
      window.release();
    }

    void awaitMore(int records) {
      int target = acknowledged.get() + records;
      CommandLineRig.await(
          dir.resolve("data.out"), () -> acknowledged.get() >= target || failure != null);
      assertNull(failure);
    }

    @Override
    public void close() {
      closed = true;
      CommandLineRig.await(dir.resolve("data.out"), () -> !thread.isAlive());
    }
  }
}
