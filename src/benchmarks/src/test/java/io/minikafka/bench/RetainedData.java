package io.minikafka.bench;

import io.minikafka.bench.ServerProcess.Signal;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A cluster with more data than its brokers' caches hold. */
@Command(
    name = "retained",
    description = "Measure a cluster's failover time as its data grows, then read all of it.")
final class RetainedData implements Callable<Integer> {
  private static final long MB = 1_000_000;

  /** With the default delays, deleted ledgers would add much to the disk space of a run. */
  private static final List<String> FREE_SOON =
      List.of("-Dbookie.gcWaitTime=10000", "-Dbookie.logSizeLimit=8388608");

  @Option(names = "--mb", split = ",", description = "Ascending amounts of retained data.")
  List<Long> sizesMb = List.of(1_000L, 10_000L);

  @Option(names = "--cache-mb", description = "Each broker's cache.")
  long cacheMb = 1_000;

  @Option(names = "--signals", split = ",", description = "One failover each, per amount.")
  List<Signal> signals = List.of(Signal.KILL, Signal.KILL, Signal.KILL, Signal.TERM);

  @Option(
      names = "--broker-prefix",
      split = " ",
      description = "A command that limits a broker's memory and then execs it.")
  List<String> brokerPrefix = List.of();

  @Option(names = "--out", description = "Directory for logs and temporary data.")
  Path out = Path.of("bench-results/cluster");

  @Option(names = "--program", description = "The minikafka launcher, built with -Pcluster.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    var flags = List.of("-Dminikafka.cluster.cache-bytes=" + cacheMb * MB);
    try (var cluster =
        new MinikafkaCluster(
            program, out, new MinikafkaCluster.Extras(FREE_SOON, brokerPrefix, flags))) {
      cluster.start();
      NumberedTopic topic = new NumberedTopic(cluster);
      for (long mb : sizesMb) {
        long began = System.nanoTime();
        printRate("Wrote", topic.fillTo(mb * MB), began, cluster);
        for (Signal signal : signals) {
          System.out.printf(
              "%,d MB, SIG%s: %.2f s%n", mb, signal, topic.failOver(signal, 1).getFirst());
        }
      }
      long began = System.nanoTime();
      printRate("Read and verified", topic.verify() * NumberedTopic.RECORD_BYTES, began, cluster);
    }
    return 0;
  }

  private static void printRate(String what, long bytes, long beganNanos, LocalCluster cluster) {
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    System.out.printf(
        "%s %,d MB at %.0f MB/s; resident MB %s%n",
        what, bytes / MB, bytes / seconds / MB, cluster.residentMb());
  }
}
