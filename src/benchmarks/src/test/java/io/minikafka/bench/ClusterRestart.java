package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.model.Work;
import io.minikafka.bench.process.LinuxProcess;
import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Restarts a standby after each round of load, and so at several points between two snapshots. */
@Command(
    name = "cluster-restart",
    description = "Measure how soon a restarted broker can take over after sustained load.")
final class ClusterRestart implements Callable<Integer> {
  private static final String TOPIC = "load";
  private static final int CONNECTIONS = 4;

  @Option(names = "--partitions", description = "Partitions of the topic.")
  int partitions = 100;

  @Option(names = "--mb", split = ",", description = "Produced at the top rate, for each round.")
  List<Long> roundsMb = List.of(5_000L, 1_700L, 1_700L, 1_700L);

  @Option(names = "--bucket", description = "Give the cluster a bucket on Garage.")
  boolean bucket;

  @Mixin ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws Exception {
    options.run(bucket, this::measure);
    return 0;
  }

  private void measure(MinikafkaCluster cluster) throws Exception {
    cluster.start();
    cluster.clients().create(TOPIC, partitions, Map.of());
    for (long mb : roundsMb) {
      Work work = produce(cluster.target().data().toString(), mb);
      System.out.printf("Produced %,d MB at %.0f MB/s%n", mb, work.wireMbPerSecond());
      restartStandby(cluster);
    }
  }

  private Work produce(String leader, long mb) throws IOException, InterruptedException {
    var requests = EncodedProduce.requests(TOPIC, partitions);
    List<Load> loads = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      var socket = new KafkaSocket(leader, Optional.empty(), EncodedProduce.MAX_RESPONSE_BYTES);
      loads.add(new EncodedProduce(socket, requests, i * requests.size() / CONNECTIONS));
    }
    try (Crew producers = new Crew(loads)) {
      return producers.run(new Limit(MINUTES.toNanos(30), mb * 1_000_000));
    }
  }

  private static void restartStandby(MinikafkaCluster cluster) throws Exception {
    Node standby = cluster.standby();
    standby.kill();
    double storageBefore = cpuSeconds(cluster.storageNodes());
    long began = System.nanoTime();
    standby.start();
    cluster.awaitCaughtUp(standby, TOPIC);
    double seconds = (System.nanoTime() - began) / 1e9;
    // Nearly all that a standby writes goes to its cache.
    List<String> io = Files.readAllLines(Path.of("/proc", "" + standby.pid(), "io"));
    System.out.printf(
        "Ready to take over after %.1f s and %,.0f MB of replay; CPU seconds: broker %.1f, storage nodes %.1f%n",
        seconds,
        LinuxProcess.number(io, "wchar:").orElseThrow() / 1e6,
        cpuSeconds(List.of(standby)),
        cpuSeconds(cluster.storageNodes()) - storageBefore);
  }

  private static double cpuSeconds(List<Node> processes) {
    return processes.stream()
        .mapToDouble(process -> Usage.ofProcess(process.pid()).cpuNanos().orElseThrow() / 1e9)
        .sum();
  }
}
