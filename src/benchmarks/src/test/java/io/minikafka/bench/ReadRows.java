package io.minikafka.bench;

import static io.minikafka.bench.CommandRound.expect;
import static io.minikafka.bench.CostTable.Figure.BROKER_CPU;

import io.minikafka.bench.CostTable.Run;
import io.minikafka.bench.OrderEvents.Event;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullMarked;

/**
 * Compares commands that pick records out of batches with a forward pass. Each picks the paid
 * orders, which are a quarter of every batch.
 */
@NullMarked
final class ReadRows {
  private static final int SEARCHED_RECORDS = 600_000;

  /** With more, the redriven records would exceed the limit on a partition's unfinished ranges. */
  private static final int QUEUED_RECORDS = 96_000;

  /** An average event with its key and its overhead in a batch. */
  private static final int RECORD_BYTES = 195;

  private static final List<Batches> BATCHES =
      List.of(
          new Batches("16 KB", 16_000, "none"),
          new Batches("16 KB", 16_000, "zstd"),
          new Batches("1 MB", 1_000_000, "none"),
          new Batches("1 MB", 1_000_000, "zstd"));

  /**
   * @param bytes before compression
   */
  private record Batches(String size, int bytes, String codec) {
    String title(String command) {
      return "%s, %s, %s".formatted(command, size, codec);
    }

    String name(String purpose) {
      return "%s-%d-%s".formatted(purpose, bytes, codec);
    }
  }

  private final CommandRound round;
  private final TrialBroker broker;
  private final Shell minikafka;

  ReadRows(CommandRound round) {
    this.round = round;
    this.broker = round.broker();
    this.minikafka = broker.minikafka();
  }

  void run() throws Exception {
    for (Batches batches : BATCHES) {
      try (var orders = source(batches.name("orders"))) {
        long paid = fill(orders, batches, round.scaled(SEARCHED_RECORDS));
        newestFirst(orders, batches, paid);
        resend(orders, batches, paid);
      }
      redrive(batches);
    }
  }

  private void newestFirst(TrialTopic orders, Batches batches, long paid) throws Exception {
    // The first search downloads the segments, so that all later commands find them in the cache.
    Cost first = broker.hasBucket() ? Cost.of(broker, () -> searchPaid(orders, "")) : null;
    var forward = new Run("search", Cost.of(broker, () -> searchPaid(orders, "")));
    expect("results", paid, minikafka.lastOutput().lineCount());
    long checksum = minikafka.lastOutput().checksum();
    if (first != null) {
      round.table().add(new Run(batches.title("search of the bucket"), first), forward, BROKER_CPU);
    }
    Cost backward = Cost.of(broker, () -> searchPaid(orders, " --newest-first"));
    expect("newest-first results", paid, minikafka.lastOutput().lineCount());
    expect("checksum of the newest-first results", checksum, minikafka.lastOutput().checksum());
    round.table().add(new Run(batches.title("--newest-first"), backward), forward, BROKER_CPU);
  }

  private void resend(TrialTopic orders, Batches batches, long paid) throws Exception {
    try (var produced = TrialTopic.create(round, batches.name("produced"));
        var resent = TrialTopic.create(round, batches.name("resent"))) {
      Cost forward =
          Cost.of(
              broker,
              () -> {
                searchPaid(orders, " --output json").keepAs("paid.json");
                minikafka.run("produce " + produced + " --input json --file paid.json");
              });
      produced.expectRecords(paid);
      Cost resend = Cost.of(broker, () -> searchPaid(orders, " --resend-to " + resent));
      resent.expectRecords(paid);
      round
          .table()
          .add(
              new Run(batches.title("--resend-to"), resend),
              new Run("search and produce", forward),
              BROKER_CPU);
    }
  }

  /** A redrive reads each letter and its original, and stores the original's position. */
  private void redrive(Batches batches) throws Exception {
    String group = round.resource(batches.name("workers"));
    var deadLetters = Map.of("errors.deadletterqueue.group.enable", "true");
    try (var jobs = source(batches.name("jobs"));
        var letters = TrialTopic.create(broker, "dlq." + group, 1, deadLetters);
        var positions = TrialTopic.create(round, batches.name("positions"))) {
      int count = round.scaled(QUEUED_RECORDS);
      long paid = fill(jobs, batches, count);
      minikafka.run(
          "group alter %s --config errors.deadletterqueue.topic.name=%s".formatted(group, letters)
              + " --config errors.deadletterqueue.copy.record.enable=true");
      rejectPaid(group, jobs, count);
      letters.awaitRecords(paid);

      Cost forward =
          Cost.of(
              broker,
              () -> {
                expect("letters", paid, searchPaid(letters, "").lineCount());
                searchPaid(jobs, " --format %p:%o\\n").keepAs("positions.txt");
                minikafka.run("produce " + positions + " --file positions.txt");
              });
      positions.expectRecords(paid);
      Cost redrive =
          Cost.of(broker, () -> minikafka.run("group redrive " + group + " --yes --output json"));
      expect("redriven letters", paid, minikafka.lastOutput().number("redrivenCount"));
      round
          .table()
          .add(
              new Run(batches.title("group redrive"), redrive),
              new Run("two searches and produce", forward),
              BROKER_CPU);
    }
  }

  /** With a bucket, the segments are so small that most records move there. */
  private TrialTopic source(String purpose) throws Exception {
    Map<String, String> config =
        broker.hasBucket() ? Map.of("segment.bytes", "" + (2 << 20)) : Map.of();
    return TrialTopic.create(broker, round.resource(purpose), TrialTopic.PARTITIONS, config);
  }

  private Shell.Output searchPaid(TrialTopic topic, String options)
      throws IOException, InterruptedException {
    return minikafka.run("search " + topic + " " + OrderEvents.PAID + options);
  }

  /** Returns the number of paid orders. Flushes decide the batches, so timing does not. */
  private long fill(TrialTopic topic, Batches batches, int count) throws Exception {
    Map<String, Object> config =
        broker.kafkaConfig(
            Map.of(
                "compression.type",
                batches.codec,
                "batch.size",
                2 * batches.bytes,
                "linger.ms",
                60_000,
                "max.request.size",
                16 << 20));
    int recordsPerFlush = topic.partitions() * batches.bytes / RECORD_BYTES;
    long firstMs = System.currentTimeMillis() - count;
    OrderEvents events = round.events();
    long paid = 0;
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 1; i <= count; i++) {
        Event event = events.next();
        paid += event.isPaid() ? 1 : 0;
        var _ =
            producer.send(
                new ProducerRecord<>(topic.name(), null, firstMs + i, event.key(), event.value()));
        if (i % recordsPerFlush == 0) {
          producer.flush();
        }
      }
    }
    topic.expectRecords(count);
    broker.awaitOffload();
    return paid;
  }

  private void rejectPaid(String group, TrialTopic jobs, int count) throws IOException {
    Map<String, Object> config =
        broker.kafkaConfig(
            Map.of(
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "max.poll.records",
                2_000));
    try (var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of(jobs.name()));
      for (int received = 0; received < count; ) {
        ConsumerRecords<String, String> records = worker.poll(Duration.ofMinutes(1));
        if (records.isEmpty()) {
          throw new IOException("the worker received %d of %d jobs".formatted(received, count));
        }
        for (var job : records) {
          boolean paid = job.value().contains(OrderEvents.PAID);
          worker.acknowledge(job, paid ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        }
        worker.commitSync();
        received += records.count();
      }
    }
  }
}
