package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bench.model.Limit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a cluster uses when idle, under a slow load and under a steady one. */
@Command(
    name = "cluster-costs",
    description = "Measure a cluster's idle CPU, and the bytes that its storage nodes write.")
final class ClusterCosts implements Callable<Integer> {
  private static final int SLOW_PARTITIONS = 1_000;
  private static final int SLOW_BYTES_PER_S = 10_000;
  private static final Limit ONE_REQUEST = new Limit(0, 1);

  @Option(names = "--bucket", description = "Give the cluster a bucket on Garage.")
  boolean bucket;

  @Option(names = "--settle-s", description = "Wait before the idle time, for the compilers.")
  int settleS = 60;

  @Option(names = "--idle-s", description = "Time without clients; 0 skips it.")
  int idleS = 60;

  @Option(names = "--slow-s", description = "Time at 10 KB/s to 1,000 partitions; 0 skips it.")
  int slowS = 1_800;

  @Option(names = "--slow-record-bytes", description = "The size of each record in that time.")
  int slowRecordBytes = 1_000;

  @Option(names = "--steady-mb", description = "Size of the steady load; 0 skips it.")
  long steadyMb = 5_000;

  @Option(names = "--steady-mb-per-s", description = "Its rate.")
  int steadyMbPerS = 50;

  @Option(
      names = "--steady-partitions",
      description = "Its partitions. A request has 16 KB for each, and for at most 60.")
  int steadyPartitions = 16;

  @Mixin ClusterOptions options = new ClusterOptions();

  /** Produces something, and returns its size. */
  private interface Request {
    long send() throws IOException;
  }

  private record Writes(long producedBytes, long storageBytes, double seconds) {
    double perByte() {
      return (double) storageBytes / producedBytes;
    }
  }

  @Override
  public Integer call() throws Exception {
    options.run(bucket, this::measure);
    return 0;
  }

  private void measure(MinikafkaCluster cluster) throws Exception {
    cluster.start();
    if (idleS > 0) {
      measureIdle(cluster);
    }
    if (slowS > 0) {
      measureSlow(cluster);
    }
    if (steadyMb > 0) {
      measureSteady(cluster);
    }
  }

  private void measureIdle(LocalCluster cluster) throws InterruptedException {
    SECONDS.sleep(settleS);
    List<Double> before = cluster.cpuSeconds();
    SECONDS.sleep(idleS);
    List<Double> after = cluster.cpuSeconds();
    double total = 0;
    List<String> each = new ArrayList<>();
    for (int i = 0; i < before.size(); i++) {
      double perMinute = (after.get(i) - before.get(i)) * 60 / idleS;
      total += perMinute;
      each.add("%.2f".formatted(perMinute));
    }
    System.out.printf(
        "Idle: %.1f CPU seconds a minute; storage nodes, leader and standby: %s%n", total, each);
  }

  private void measureSlow(MinikafkaCluster cluster) throws Exception {
    cluster.clients().create("slow", SLOW_PARTITIONS, Map.of());
    // Each partition starts with 96 KB, which a snapshot has to account for.
    try (EncodedProduce load = encoded(cluster, "slow", SLOW_PARTITIONS)) {
      load.run(new Limit(Long.MAX_VALUE, 96_000L * SLOW_PARTITIONS));
    }
    // The storage nodes flush their write caches every ten seconds.
    SECONDS.sleep(12);
    try (var records =
        new SingleRecords(cluster.firstAddress(), "slow", SLOW_PARTITIONS, slowRecordBytes)) {
      Request request =
          () -> {
            records.produce();
            return slowRecordBytes;
          };
      Writes writes = pace(cluster, request, SLOW_BYTES_PER_S, (long) slowS * SLOW_BYTES_PER_S);
      System.out.printf(
          "Slow partitions: storage nodes write %.1f bytes per byte, %.0f MiB an hour%n",
          writes.perByte(), writes.storageBytes / writes.seconds * 3_600 / (1 << 20));
    }
    cluster.clients().delete("slow");
  }

  private void measureSteady(MinikafkaCluster cluster) throws Exception {
    cluster.clients().create("steady", steadyPartitions, Map.of());
    try (EncodedProduce load = encoded(cluster, "steady", steadyPartitions)) {
      Request request = () -> load.run(ONE_REQUEST).wireBytes();
      Writes writes = pace(cluster, request, steadyMbPerS * 1_000_000L, steadyMb * 1_000_000);
      System.out.printf(
          "Steady load at %.0f MB/s: storage nodes write %.2f bytes per byte%n",
          writes.producedBytes / writes.seconds / 1e6, writes.perByte());
    }
  }

  private static EncodedProduce encoded(LocalCluster cluster, String topic, int partitions)
      throws IOException {
    return new EncodedProduce(
        new KafkaSocket(
            cluster.firstAddress(), Optional.empty(), EncodedProduce.MAX_RESPONSE_BYTES),
        EncodedProduce.requests(topic, partitions),
        0);
  }

  private static Writes pace(MinikafkaCluster cluster, Request request, long bytesPerS, long bytes)
      throws IOException {
    long before = cluster.storageWriteBytes();
    long began = System.nanoTime();
    long produced = 0;
    while (produced < bytes) {
      produced += request.send();
      LockSupport.parkNanos(began + (long) (1e9 * produced / bytesPerS) - System.nanoTime());
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    return new Writes(produced, cluster.storageWriteBytes() - before, seconds);
  }
}
