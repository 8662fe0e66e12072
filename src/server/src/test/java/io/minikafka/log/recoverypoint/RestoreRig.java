package io.minikafka.log.recoverypoint;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** One broker at a time on a bucket. Each record of its topic fills a segment and a part. */
final class RestoreRig implements AutoCloseable {
  static final TopicPartition PARTITION = new TopicPartition("orders", 0);
  static final int RECORD_BYTES = 600_000;

  final MemoryBucket bucket = new MemoryBucket();
  final Path root;
  EmbeddedBroker broker;

  /** Leaves the records 0 to 3 in one remote segment, and record 4 on the volume. */
  RestoreRig(Path root) throws Exception {
    this.root = root;
    start("first");
    broker.createTopic("orders", 1, "segment.bytes", "1048576");
    produce(0, 5);
    await(() -> admin().status().offload().remoteBytes() > 4 * RECORD_BYTES);
  }

  void start(String directory, String... settings) {
    close();
    List<String> all = new ArrayList<>(List.of("bucket.recovery-point-interval-ms", "200"));
    all.addAll(List.of(settings));
    broker =
        EmbeddedBroker.start(
            root.resolve(directory), bucket::newClient, all.toArray(String[]::new));
  }

  BucketAdministration admin() {
    return broker.controls().bucket().orElseThrow();
  }

  void produce(int from, int to) throws Exception {
    try (var producer = broker.producer()) {
      for (int i = from; i < to; i++) {
        String value = "record-" + i + " ".repeat(RECORD_BYTES);
        producer.send(new ProducerRecord<>("orders", value.getBytes(ISO_8859_1))).get();
      }
    }
  }

  /** The numbers of all records that a Kafka consumer gets. */
  List<Integer> consume() {
    return consume(PARTITION);
  }

  List<Integer> consume(TopicPartition partition) {
    try (var consumer =
        broker.consumer("auto.offset.reset", "earliest", "fetch.max.wait.ms", "20")) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      List<Integer> numbers = new ArrayList<>();
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofMillis(20))) {
          numbers.add(
              Integer.parseInt(
                  new String(record.value(), ISO_8859_1).substring("record-".length()).strip()));
        }
      }
      return numbers;
    }
  }

  Instant awaitPoint() throws Exception {
    long now = System.currentTimeMillis();
    await(() -> admin().status().recoveryPoint().timeMs().orElse(0) > now);
    return Instant.ofEpochMilli(admin().status().recoveryPoint().timeMs().orElseThrow());
  }

  /** Removes the remote part that holds a record. */
  Map.Entry<String, byte[]> removePart(int record) {
    var part =
        bucket.objects().entrySet().stream()
            .filter(object -> object.getKey().startsWith("data/"))
            .filter(
                object -> new String(object.getValue(), ISO_8859_1).contains("record-" + record))
            .findFirst()
            .orElseThrow();
    bucket.objects().remove(part.getKey());
    return part;
  }

  BucketRestore restore() {
    return new BucketRestore(bucket.newClient(), Runnable::run, System::nanoTime);
  }

  /** Stops the broker, restores into a new directory, and returns the warnings. */
  List<String> restore(String directory, BucketRestore.Options options) throws IOException {
    close();
    List<String> warnings = new ArrayList<>();
    new Restore(new LocalDisk(), root.resolve(directory))
        .run(
            restore().open(options),
            new ArchiveReader.Listener() {
              @Override
              public void onWarning(String message) {
                warnings.add(message);
              }
            });
    return warnings;
  }

  @Override
  public void close() {
    if (broker != null) {
      broker.close();
      broker = null;
    }
  }
}
