package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bench.model.RecordValues;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows that a queue stops growing. It fails if the broker refuses a job for lack of space. */
@NullMarked
@Command(name = "steady-queue", description = "Run a queue on a small volume.")
final class SteadyQueue implements Callable<Integer> {
  private static final String NAME = TrialBroker.PREFIX + "jobs";
  private static final int JOB_BYTES = 1_000;
  private static final int REPORT_SECONDS = 10;

  @Option(names = "--seconds", description = "The duration of the load.")
  int seconds = 180;

  @Option(names = "--rate", description = "Jobs of 1 KB per second.")
  int rate = 2_000;

  @Option(names = "--finished", description = "The topic's retention.finished.ms.")
  String finished = "1s";

  @Option(names = "--program", description = "The minikafka launcher; it inherits JAVA_OPTS.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--out", description = "Directory for the broker's data, on a volume of its own.")
  Path out = Path.of("bench-results", "steady-queue");

  @Override
  public Integer call() throws Exception {
    var writer = new ByteArraySerializer();
    var reader = new ByteArrayDeserializer();
    try (var broker = TrialBroker.startSmall(program, out);
        var topic = TrialTopic.create(broker, NAME, 1, Map.of("retention.finished.ms", finished));
        var producer = new KafkaProducer<>(broker.kafkaConfig(Map.of()), writer, writer);
        var worker =
            new KafkaShareConsumer<>(
                broker.kafkaConfig(Map.of("group.id", NAME)), reader, reader)) {
      worker.subscribe(List.of(topic.name()));
      measure(producer, worker, Files.getFileStore(out));
    }
    return 0;
  }

  private void measure(
      KafkaProducer<byte[], byte[]> producer,
      KafkaShareConsumer<byte[], byte[]> worker,
      FileStore volume)
      throws Exception {
    var job = new ProducerRecord<byte[], byte[]>(NAME, RecordValues.value(JOB_BYTES));
    System.out.println(
        "| Second | Jobs sent | Jobs finished | Most MiB in use |\n|---|---|---|---|");
    long began = System.nanoTime();
    long sent = 0;
    long done = 0;
    for (int second = REPORT_SECONDS; second <= seconds; second += REPORT_SECONDS) {
      long mostBytes = 0;
      while (System.nanoTime() - began < SECONDS.toNanos(second)) {
        long due = (System.nanoTime() - began) * rate / SECONDS.toNanos(1);
        List<Future<?>> sends = new ArrayList<>();
        for (; sent < due; sent++) {
          sends.add(producer.send(job));
        }
        for (Future<?> send : sends) {
          send.get();
        }
        // A poll takes about 500 jobs. With only one, a busy machine would build up a backlog.
        do {
          done += worker.poll(Duration.ofMillis(100)).count();
        } while (done < sent && System.nanoTime() - began < SECONDS.toNanos(second));
        mostBytes = Math.max(mostBytes, volume.getTotalSpace() - volume.getUsableSpace());
      }
      System.out.printf("| %d | %,d | %,d | %d |%n", second, sent, done, mostBytes >> 20);
    }
  }
}
