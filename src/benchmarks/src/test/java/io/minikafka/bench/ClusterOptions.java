package io.minikafka.bench;

import io.minikafka.bucket.GarageProcess;
import io.minikafka.bucket.S3Server;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of the benchmarks that run one minikafka cluster without a peer. */
final class ClusterOptions {
  private static final int GARAGE_NICENESS = 0;

  @Option(names = "--broker-flag", description = "A flag for both brokers.")
  List<String> brokerFlags = new ArrayList<>();

  @Option(names = "--program", description = "The minikafka launcher, built with -Pcluster.")
  Path program = Path.of("target/minikafka");

  @Option(names = "--out", description = "Directory for logs and temporary data.")
  Path out = Path.of("bench-results/cluster");

  /** Gets a cluster that has not been started, and is stopped afterwards. */
  interface Measurement {
    void run(MinikafkaCluster cluster) throws Exception;
  }

  void run(boolean withBucket, Measurement measurement) throws Exception {
    if (!withBucket) {
      run(List.of(), brokerFlags, measurement);
      return;
    }
    Path objects = Files.createTempDirectory(Files.createDirectories(out), "garage-");
    try (var garage = new GarageProcess(objects, GARAGE_NICENESS)) {
      List<String> flags = new ArrayList<>(brokerFlags);
      flags.add("--bucket=" + S3Server.url("cluster"));
      run(S3Server.env(garage.environment()), flags, measurement);
    } finally {
      Disk.deleteTree(new LocalDisk(), objects);
    }
  }

  private void run(List<String> prefix, List<String> flags, Measurement measurement)
      throws Exception {
    var extras = new MinikafkaCluster.Extras(List.of(), prefix, flags);
    try (var cluster = new MinikafkaCluster(program, out, extras)) {
      measurement.run(cluster);
    }
  }
}
