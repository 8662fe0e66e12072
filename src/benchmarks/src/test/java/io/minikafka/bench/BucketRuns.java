package io.minikafka.bench;

import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.MinioProcess;
import io.minikafka.interop.clients.SlowBucketRun;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Option;

/** Runs each row of a benchmark on MinIO with each launcher, in rotating order. */
final class BucketRuns {
  interface Setup<R> {
    SlowBucketRun open(R row, BucketServer server, String launcher, Path dir) throws IOException;
  }

  @Option(names = "--programs", split = ",", description = "The minikafka launchers to compare.")
  List<Path> programs = List.of(Path.of("target/minikafka"));

  @Option(names = "--single", description = "Run one broker with --bucket instead of a cluster.")
  boolean single;

  @Option(names = "--out", description = "Directory for logs and data.")
  Path out;

  BucketRuns(String name) {
    out = Path.of("bench-results", name);
  }

  <R> void run(List<R> rows, int seconds, Setup<R> setup) throws Exception {
    List<Path> order = new ArrayList<>(programs);
    for (R row : rows) {
      for (Path program : order) {
        Path dir =
            Files.createTempDirectory(Files.createDirectories(out), row + "-").toAbsolutePath();
        String result;
        try (var minio = new MinioProcess(dir.resolve("minio"), 0);
            var run = setup.open(row, minio, program.toAbsolutePath().toString(), dir)) {
          result = (single ? run.singleBroker(seconds) : run.cluster(seconds)).toString();
        } catch (AssertionError noService) {
          result = "failed: " + noService.getMessage();
        }
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        System.out.printf(
            "%s, %s, load %.1f, logs in %s%n    %s%n", row, program, load, dir, result);
      }
      Collections.rotate(order, 1);
    }
  }
}
