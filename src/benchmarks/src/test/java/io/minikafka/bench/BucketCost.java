package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.toMap;

import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Writeback;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.GarageProcess;
import io.minikafka.bucket.S3Server;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A broker with a bucket on Garage, behind a proxy that delays each request. */
@Command(
    name = "bucket",
    description =
        "Measure cold reads, produce latency with and without a bucket, and idle requests.")
final class BucketCost implements Callable<Integer> {
  private static final long MB = 1_000_000;

  /** Large, so that the client takes little of the processors. */
  private static final int RECORD_BYTES = 10_000;

  private static final byte[] VALUE = RecordValues.value(RECORD_BYTES);

  /** A real bucket has processors of its own. */
  private static final int GARAGE_NICENESS = 10;

  @Option(names = "--delay-ms", description = "Added to each request to the bucket.")
  long delayMs = 50;

  @Option(names = "--cold-mb", description = "Size of each topic for cold reads; 0 skips them.")
  long coldMb = 2_000;

  @Option(names = "--cold-partitions", split = ",", description = "Partition counts for them.")
  List<Integer> coldPartitions = List.of(1, 16);

  @Option(names = "--cache-mb", description = "The cache; keep it well below --cold-mb.")
  long cacheMb = 256;

  @Option(names = "--produce-mb-per-s", description = "The rate at which latency is measured.")
  int produceMbPerS = 50;

  @Option(names = "--produce-partitions", description = "Partition count for latency.")
  int producePartitions = 16;

  @Option(names = "--produce-s", description = "Time per repetition; 0 skips latency.")
  int produceS = 60;

  @Option(names = "--warm-up-s", description = "Produce time per broker before that.")
  int warmUpS = 30;

  @Option(names = "--reps", description = "Repetitions of each measurement.")
  int reps = 3;

  @Option(names = "--out", description = "Directory for logs and the brokers' data.")
  Path out = Path.of("bench-results/bucket");

  @Option(
      names = "--garage-dir",
      description = "Directory for Garage's data, best on another disk.")
  Path garageDir = Path.of("bench-results/bucket");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    Path objects = Files.createTempDirectory(Files.createDirectories(garageDir), "garage-");
    try (var garage = new GarageProcess(objects, GARAGE_NICENESS);
        var proxy = new BucketProxy(garage);
        var idleProxy = new BucketProxy(garage);
        OwnBroker idle = startWithBucket("idle", idleProxy);
        OwnBroker broker = startWithBucket("bucket", proxy)) {
      proxy.delay(Duration.ofMillis(delayMs));
      fill(clients(idle), "idle", 1, 1);
      for (int partitions : coldMb > 0 ? coldPartitions : List.<Integer>of()) {
        measureColdReads(broker, proxy, partitions);
      }
      if (produceS > 0) {
        long start = System.nanoTime();
        long before = idleProxy.requests();
        measureLatency(broker);
        double minutes = secondsSince(start) / 60;
        System.out.printf(
            "Idle broker: %.1f requests per minute, over %.1f minutes%n",
            (idleProxy.requests() - before) / minutes, minutes);
      }
    } finally {
      Disk.deleteTree(new LocalDisk(), objects);
    }
    return 0;
  }

  private OwnBroker startWithBucket(String name, BucketProxy proxy)
      throws IOException, InterruptedException {
    String cache = "-Dminikafka.bucket.cache-bytes=" + cacheMb * MB;
    return start(name, S3Server.env(proxy.environment()), "--bucket", S3Server.url(name), cache);
  }

  private OwnBroker start(String name, List<String> prefix, String... flags)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(prefix);
    words.add(program.toAbsolutePath().toString());
    var command = new OwnBroker.Command(words, List.of(flags), Optional.empty());
    return OwnBroker.start(command, out, out.resolve(name + ".log"));
  }

  private void measureColdReads(OwnBroker broker, BucketProxy proxy, int partitions)
      throws Exception {
    KafkaClients clients = clients(broker);
    String topic = "cold-" + partitions;
    fill(clients, topic, partitions, coldMb);
    awaitOffload(broker);
    Map<TopicPartition, Long> localStarts = localStarts(clients, topic, partitions);
    double mb = localStarts.values().stream().mapToDouble(n -> n).sum() * RECORD_BYTES / MB;
    // Warms up the broker, the proxy and the consumer. The cache keeps only the end of the topic.
    readUpTo(clients, localStarts);
    for (int rep = 0; rep < reps; rep++) {
      Writeback.finish();
      long before = proxy.responseBytes();
      double seconds = readUpTo(clients, localStarts);
      System.out.printf(
          "Cold read, %d partitions: %.0f MB at %.0f MB/s, %.2f bytes downloaded per byte%n",
          partitions, mb, mb / seconds, (proxy.responseBytes() - before) / (mb * MB));
    }
    clients.delete(topic);
  }

  private static Map<TopicPartition, Long> localStarts(
      KafkaClients clients, String topic, int partitions)
      throws InterruptedException, ExecutionException {
    try (Admin admin = clients.admin()) {
      var query =
          IntStream.range(0, partitions)
              .boxed()
              .collect(toMap(i -> new TopicPartition(topic, i), _ -> OffsetSpec.earliestLocal()));
      return admin.listOffsets(query).all().get().entrySet().stream()
          .collect(toMap(Map.Entry::getKey, start -> start.getValue().offset()));
    }
  }

  /** One consumer with default settings reads only what is in the bucket. Returns the seconds. */
  private static double readUpTo(KafkaClients clients, Map<TopicPartition, Long> ends)
      throws IOException {
    try (var consumer = clients.consumer(new HashMap<>(Map.of("auto.offset.reset", "none")))) {
      consumer.assign(ends.keySet());
      ends.keySet().forEach(partition -> consumer.seek(partition, 0));
      long start = System.nanoTime();
      while (true) {
        consumer.pause(
            ends.keySet().stream().filter(one -> consumer.position(one) >= ends.get(one)).toList());
        if (consumer.paused().size() == ends.size()) {
          return secondsSince(start);
        }
        if (consumer.poll(Duration.ofMinutes(1)).isEmpty()) {
          throw new IOException("no cold records for a minute");
        }
      }
    }
  }

  private void measureLatency(OwnBroker withBucket) throws Exception {
    try (OwnBroker plain = start("plain", List.of())) {
      List<OwnBroker> sides = List.of(plain, withBucket);
      for (OwnBroker side : sides) {
        clients(side).create("steady", producePartitions, Map.of());
        produce(clients(side), warmUpS);
      }
      double[][] p99 = new double[2][reps];
      for (int rep = 0; rep < reps; rep++) {
        for (int turn = 0; turn < 2; turn++) {
          int side = (rep + turn) % 2;
          // Uploads must not disturb the other broker's turn.
          awaitOffload(withBucket);
          Writeback.finish();
          double before = metric(withBucket, "uploaded_bytes_total");
          double[] ms = produce(clients(sides.get(side)), produceS);
          p99[side][rep] = ms[ms.length * 99 / 100];
          System.out.printf(
              "Produce %s a bucket: p50 %.1f ms, p99 %.1f ms, max %.0f ms; uploaded %.0f MB/s%n",
              side == 0 ? "without" : "with",
              ms[ms.length / 2],
              p99[side][rep],
              ms[ms.length - 1],
              (metric(withBucket, "uploaded_bytes_total") - before) / MB / produceS);
        }
      }
      Arrays.sort(p99[0]);
      Arrays.sort(p99[1]);
      System.out.printf(
          "Median p99 at %d MB/s: %.1f ms without a bucket, %.1f ms with one (%.2f)%n",
          produceMbPerS, p99[0][reps / 2], p99[1][reps / 2], p99[1][reps / 2] / p99[0][reps / 2]);
    }
  }

  /** An open loop. Returns the sorted times from each record's due time to its acknowledgement. */
  private double[] produce(KafkaClients clients, int seconds) throws IOException {
    long perSecond = produceMbPerS * MB / RECORD_BYTES;
    double[] ms = new double[(int) (perSecond * seconds)];
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (var producer = clients.producer(new HashMap<>(Map.of("batch.size", 128 << 10)))) {
      producer.partitionsFor("steady");
      long start = System.nanoTime();
      for (int i = 0; i < ms.length; i++) {
        int index = i;
        long due = start + SECONDS.toNanos(i) / perSecond;
        while (System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        var _ =
            producer.send(
                new ProducerRecord<>("steady", RecordValues.key(i), VALUE),
                (_, error) -> {
                  ms[index] = (System.nanoTime() - due) / 1e6;
                  failure.compareAndSet(null, error);
                });
      }
    }
    check(failure);
    Arrays.sort(ms);
    return ms;
  }

  private static void fill(KafkaClients clients, String topic, int partitions, long mb)
      throws IOException, InterruptedException, ExecutionException {
    clients.create(topic, partitions, Map.of());
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (var producer = clients.producer(new HashMap<>(Map.of("batch.size", 128 << 10)))) {
      for (long i = 0; i < mb * MB / RECORD_BYTES; i++) {
        var record = new ProducerRecord<byte[], byte[]>(topic, (int) (i % partitions), null, VALUE);
        var _ = producer.send(record, (_, error) -> failure.compareAndSet(null, error));
      }
    }
    check(failure);
  }

  private static void check(AtomicReference<Exception> failure) throws IOException {
    if (failure.get() != null) {
      throw new IOException("a write failed", failure.get());
    }
  }

  private static void awaitOffload(OwnBroker broker) throws IOException, InterruptedException {
    long start = System.nanoTime();
    do {
      Thread.sleep(2_000);
      if (secondsSince(start) > 600) {
        throw new IOException("the offload has not caught up in 10 minutes");
      }
    } while (metric(broker, "offload_lag_bytes") > 0);
  }

  private static double metric(OwnBroker broker, String name) throws IOException {
    String start = "minikafka_bucket_" + name + " ";
    try (var in = URI.create("http://" + broker.http() + "/q/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(start))
          .mapToDouble(line -> Double.parseDouble(line.substring(start.length())))
          .sum();
    }
  }

  private static KafkaClients clients(OwnBroker broker) {
    return new KafkaClients(broker.data().toString());
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
