package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.FreePorts;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.MinioProcess;
import io.minikafka.bucket.S3Server;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** One broker of a cluster on MinIO, with 512 MiB, behind a proxy that delays each request. */
@Command(
    name = "cluster-copies",
    description = "Measure what recovery points and snapshots copy in a cluster on a bucket.")
final class ClusterCopyCosts implements Callable<Integer> {
  private static final int MB = 1_000_000;
  private static final int PARTITIONS = 100;

  enum Row {
    RESTART,
    UPLOAD
  }

  @Option(names = "--rows", split = ",", description = "What to measure.")
  Set<Row> rows = EnumSet.allOf(Row.class);

  @Option(names = "--compacted-mb", description = "Of the topic beside which the broker restarts.")
  int compactedMb = 2_000;

  @Option(names = "--minutes", description = "Of writing 10 KB/s beside 150 MB of active segments.")
  int minutes = 40;

  @Option(
      names = "--speedup",
      description = "Multiplies that rate, and divides those minutes and the broker's intervals.")
  int speedup = 1;

  @Option(names = "--out", description = "Directory for logs and data; needs five times the topic.")
  Path out = Path.of("bench-results/cluster-copies");

  @Option(names = "--program", description = "The minikafka launcher.")
  Path program = Path.of("target/minikafka");

  private final int port = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private final KafkaClients clients = new KafkaClients("127.0.0.1:" + port);
  private final HttpClient http = HttpClient.newHttpClient();
  private Path scratch;
  private BucketProxy proxy;
  private Node broker;

  @Override
  public Integer call() throws Exception {
    for (Row row : rows) {
      scratch = Files.createTempDirectory(Files.createDirectories(out), "data-");
      try (var minio = new MinioProcess(Files.createDirectory(scratch.resolve("minio")), 0);
          var delaying = new BucketProxy(minio)) {
        proxy = delaying;
        switch (row) {
          case RESTART -> measureRestart();
          case UPLOAD -> measureUpload();
        }
      } finally {
        if (broker != null) {
          broker.kill();
        }
        Disk.deleteTree(new LocalDisk(), scratch);
      }
    }
    return 0;
  }

  private void measureRestart() throws Exception {
    // Early snapshots archive the segments, as some hours with the defaults would.
    start(
        "cluster.snapshot-bytes=" + (128 << 20),
        "cluster.write-interval-ms=10",
        "bucket.recovery-point-interval-ms=5000");
    clients.create("compacted", 1, Map.of("cleanup.policy", "compact"));
    produce("compacted", 1, compactedMb * 10, 100_000, 0);
    awaitPoint();
    awaitPoint();
    broker.kill();

    proxy.delay(Duration.ofMillis(50));
    long launched = System.nanoTime();
    start();
    long serving = System.nanoTime();
    long downloaded = proxy.responseBytes();
    awaitPointAfter(launched);
    System.out.printf(
        "After SIGKILL with %d MB compacted: serves after %.1f s; first recovery point %.1f s later, with %d MB downloaded meanwhile%n",
        compactedMb,
        (serving - launched) / 1e9,
        (System.nanoTime() - serving) / 1e9,
        (proxy.responseBytes() - downloaded) / MB);
  }

  private void measureUpload() throws Exception {
    start(
        "cluster.write-interval-ms=" + 250 / speedup,
        "cluster.snapshot-interval-ms=" + 900_000 / speedup,
        "cluster.delete-delay-ms=" + 300_000 / speedup,
        "bucket.recovery-point-interval-ms=" + 60_000 / speedup);
    clients.create("slow", PARTITIONS, Map.of());
    produce("slow", PARTITIONS, 1_500, 100_000, 0);
    awaitPoint();
    // An erasure takes the snapshot that a cluster with old segments has.
    var erase =
        new ProcessBuilder(
            program.toString(),
            "bucket",
            "erase-history",
            "--yes",
            "--timeout=5m",
            "--admin=127.0.0.1:" + httpPort);
    if (erase.inheritIO().start().waitFor() != 0) {
      throw new IOException("the erasure failed");
    }

    double uploaded = metric("uploaded_bytes_total");
    int records = minutes * 600;
    produce("slow", PARTITIONS, records, 1_000, MILLISECONDS.toNanos(100) / speedup);
    System.out.printf(
        "10 KB/s beside 150 MB of active segments: %.1f bytes uploaded per byte%n    %s%n",
        (metric("uploaded_bytes_total") - uploaded) / records / 1_000, proxy.requestsByKind());
  }

  private void start(String... settings) throws Exception {
    Map<String, String> variables = proxy.environment();
    variables.put("JAVA_OPTS", "-XX:MaxRAM=512m");
    List<String> words = S3Server.env(variables);
    words.addAll(List.of(program.toString(), "serve", "--cluster=" + S3Server.url("cluster")));
    words.addAll(List.of("--host=127.0.0.1", "--port=" + port, "--http-port=" + httpPort));
    Stream.of(settings).forEach(setting -> words.add("-Dminikafka." + setting));
    broker =
        new Node(Files.createTempDirectory(out, "log-").resolve("broker"), words)
            .useDataDir(scratch.resolve("broker"))
            .start();
    broker.awaitOutput(MinikafkaCluster.SERVES);
  }

  private void produce(String topic, int partitions, int records, int recordBytes, long gapNanos)
      throws Exception {
    byte[] value = new byte[recordBytes];
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (var producer =
        clients.producer(new HashMap<>(gapNanos > 0 ? Map.of() : Map.of("batch.size", MB)))) {
      long start = System.nanoTime();
      for (int i = 0; i < records; i++) {
        LockSupport.parkNanos(start + i * gapNanos - System.nanoTime());
        sent.add(
            producer.send(
                new ProducerRecord<>(topic, i % partitions, ("" + i).getBytes(UTF_8), value)));
      }
    }
    for (Future<RecordMetadata> one : sent) {
      one.get();
    }
  }

  private void awaitPoint() throws Exception {
    awaitPointAfter(System.nanoTime());
  }

  /** A broker without a point reports its own age, and no bytes. */
  private void awaitPointAfter(long nanos) throws Exception {
    while (metric("recovery_point_bytes") == 0
        || (System.nanoTime() - nanos) / 1e9 < metric("recovery_point_age_seconds")) {
      if (System.nanoTime() - nanos > TimeUnit.HOURS.toNanos(2)) {
        throw new IOException("no recovery point within two hours");
      }
      Thread.sleep(250);
    }
  }

  private double metric(String name) throws IOException, InterruptedException {
    String start = "minikafka_bucket_" + name + " ";
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/q/metrics"));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
        .body()
        .lines()
        .filter(line -> line.startsWith(start))
        .mapToDouble(line -> Double.parseDouble(line.substring(start.length())))
        .findAny()
        .orElseThrow();
  }
}
