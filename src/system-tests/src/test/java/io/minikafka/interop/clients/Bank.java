package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends transfers to the exactly-once Streams application {@code Transfers}, and checks the
 * balances that it commits. One thread at a time; the counts are for any thread.
 */
public final class Bank implements AutoCloseable {
  private static final int ACCOUNTS = 10;

  /** The count exposes lost and repeated updates even if their amounts cancel out. */
  private record Account(long balance, int updates) {}

  private final Path dir;
  private final Program program;
  private final Random transfers = new Random(1);
  private final Map<String, Account> expected = new TreeMap<>();
  private final Map<String, Account> actual = new TreeMap<>();
  private final List<Future<?>> results = new ArrayList<>();
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger updatesRead = new AtomicInteger();
  private final KafkaProducer<String, Long> producer;
  private final KafkaConsumer<String, Long> consumer;
  private volatile ChildProcess application;

  /**
   * @param clientConfig of the producer and the consumer, with {@code bootstrap.servers}
   */
  public Bank(Map<String, Object> clientConfig, Path dir) throws Exception {
    this.dir = dir;
    program =
        Program.compile("streams", "Transfers", dir.resolve("classes"))
            .with((String) clientConfig.get("bootstrap.servers"), dir.resolve("state").toString());
    Map<String, Object> config = new HashMap<>(clientConfig);
    config.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
    producer = new KafkaProducer<>(config, new StringSerializer(), new LongSerializer());
    consumer = new KafkaConsumer<>(config, new StringDeserializer(), new LongDeserializer());
    consumer.assign(
        producer.partitionsFor("balances").stream()
            .map(p -> new TopicPartition(p.topic(), p.partition()))
            .toList());
    sendTransfer();
  }

  /**
   * @param settings of Streams, as {@code NAME=VALUE}
   */
  public void startApplication(String... settings) throws IOException {
    application = new ChildProcess(program.with(settings), List.of(), dir);
  }

  void killApplication() throws InterruptedException {
    application.kill();
  }

  public int sent() {
    return sent.get();
  }

  /** The transfers whose two balances have been read. */
  public int applied() {
    return updatesRead.get() / 2;
  }

  public void sendTransfer() {
    String from = "account" + transfers.nextInt(ACCOUNTS);
    String to = "account" + transfers.nextInt(ACCOUNTS);
    long amount = 1 + transfers.nextLong(1_000_000);
    results.add(producer.send(new ProducerRecord<>("transfers", from + " " + to, amount)));
    sent.incrementAndGet();
    expect(from, -amount);
    expect(to, amount);
  }

  private void expect(String account, long change) {
    expected.merge(
        account,
        new Account(change, 1),
        (old, _) -> new Account(old.balance() + change, old.updates() + 1));
  }

  /** Reads committed balances for up to 20 ms. */
  public void poll() {
    for (var record : consumer.poll(Duration.ofMillis(20))) {
      actual.merge(
          record.key(),
          new Account(record.value(), 1),
          (old, _) -> new Account(record.value(), old.updates() + 1));
      updatesRead.incrementAndGet();
    }
  }

  void readUntil(Callable<Boolean> done) throws Exception {
    long deadline = System.nanoTime() + ChildProcess.TIMEOUT.toNanos();
    while (!done.call()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(
            "Stalled at %s, expected %s; %s".formatted(actual, expected, this));
      }
      poll();
    }
  }

  /** Waits for all transfers, ends the application, and checks the balances. */
  public void verify() throws Exception {
    for (Future<?> result : results) {
      result.get();
    }
    readUntil(() -> applied() >= sent());
    assertEquals(expected, actual);

    // A later reader must get the same result from the recovered log.
    killApplication();
    actual.clear();
    consumer.seekToBeginning(consumer.assignment());
    var ends = consumer.endOffsets(consumer.assignment());
    readUntil(() -> ends.keySet().stream().allMatch(p -> consumer.position(p) >= ends.get(p)));
    assertEquals(expected, actual);
  }

  @Override
  public String toString() {
    String counts = "Streams (sent %d, applied %d)".formatted(sent(), applied());
    try {
      return counts + application.log();
    } catch (IOException e) {
      return counts;
    }
  }

  @Override
  public void close() {
    try (consumer) {
      producer.close(Duration.ZERO);
      if (application != null) {
        killApplication();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
