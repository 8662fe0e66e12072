package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A Streams application moves amounts between accounts while it and the broker are killed. */
@EnabledIfSystemProperty(
    named = "chaos",
    matches = "true",
    disabledReason = "starts 32 JVMs; enable with -Pchaos")
@Timeout(1200)
class StreamsExactlyOnceIT {
  private static final int KILLS = 30;
  private static final int ACCOUNTS = 10;

  /** The count exposes lost and repeated updates even if their amounts cancel out. */
  private record Account(long balance, int updates) {}

  @TempDir Path dir;
  private final Random transfers = new Random(1);
  private final Map<String, Account> expected = new TreeMap<>();
  private final Map<String, Account> actual = new TreeMap<>();
  private final List<Future<?>> sent = new ArrayList<>();
  private BrokerProcess broker;
  private ChildProcess application;
  private KafkaProducer<String, Long> producer;
  private KafkaConsumer<String, Long> consumer;

  @BeforeEach
  void start() throws Exception {
    broker = BrokerProcess.start(dir.resolve("data"), "-Dminikafka.kafka.default-partitions=2");
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            address(),
            "reconnect.backoff.max.ms",
            200,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest");
    producer = new KafkaProducer<>(config, new StringSerializer(), new LongSerializer());
    consumer = new KafkaConsumer<>(config, new StringDeserializer(), new LongDeserializer());
    consumer.assign(
        producer.partitionsFor("balances").stream()
            .map(p -> new TopicPartition(p.topic(), p.partition()))
            .toList());
    sendTransfer();
  }

  @AfterEach
  void stop() throws InterruptedException {
    try (var _ = broker;
        var _ = consumer) {
      if (application != null) {
        application.kill();
      }
      producer.close(Duration.ZERO);
    }
  }

  @Test
  void balancesAreExactAfter30Sigkills() throws Exception {
    Program program =
        Program.compile("streams", "Transfers", dir.resolve("classes"))
            .with(address(), dir.resolve("state").toString());
    application = new ChildProcess(program, List.of(), dir);
    Random delays = new Random(2);
    for (int kill = 0; kill < KILLS; kill++) {
      awaitProgressUnderLoad();
      // Progress shows just after a commit. Move on to another point of the next transaction.
      for (int i = delays.nextInt(30); i > 0; i--) {
        sendTransfer();
        Thread.sleep(5);
      }
      System.out.printf("kill %d after %d transfers%n", kill + 1, sent.size());
      if (kill % 2 == 0) {
        broker.kill();
        broker = broker.restart(dir.resolve("data"));
      } else {
        application.kill();
        application = new ChildProcess(program, List.of(), dir);
      }
    }
    awaitProgressUnderLoad();
    for (Future<?> result : sent) {
      result.get();
    }
    readUntil(() -> updatesRead() >= 2 * sent.size());
    assertEquals(expected, actual);

    // A later reader must get the same result from the recovered log.
    application.kill();
    actual.clear();
    consumer.seekToBeginning(consumer.assignment());
    var ends = consumer.endOffsets(consumer.assignment());
    readUntil(() -> ends.keySet().stream().allMatch(p -> consumer.position(p) >= ends.get(p)));
    assertEquals(expected, actual);
  }

  /** Keeps sending until the application has committed more than had been sent before. */
  private void awaitProgressUnderLoad() throws Exception {
    int before = sent.size();
    readUntil(
        () -> {
          sendTransfer();
          return updatesRead() > 2 * before;
        });
  }

  private void sendTransfer() {
    String from = "account" + transfers.nextInt(ACCOUNTS);
    String to = "account" + transfers.nextInt(ACCOUNTS);
    long amount = 1 + transfers.nextLong(1_000_000);
    sent.add(producer.send(new ProducerRecord<>("transfers", from + " " + to, amount)));
    expect(from, -amount);
    expect(to, amount);
  }

  private void expect(String account, long change) {
    expected.merge(
        account,
        new Account(change, 1),
        (old, _) -> new Account(old.balance() + change, old.updates() + 1));
  }

  private void readUntil(Callable<Boolean> done) throws Exception {
    long deadline = System.nanoTime() + ChildProcess.TIMEOUT.toNanos();
    while (!done.call()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(
            "Stalled at " + actual + ", expected " + expected + application.log());
      }
      for (var record : consumer.poll(Duration.ofMillis(20))) {
        actual.merge(
            record.key(),
            new Account(record.value(), 1),
            (old, _) -> new Account(record.value(), old.updates() + 1));
      }
    }
  }

  private int updatesRead() {
    return actual.values().stream().mapToInt(Account::updates).sum();
  }

  private String address() {
    return "127.0.0.1:" + broker.port();
  }
}
