package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bench.MinikafkaCluster.Leader;
import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.model.Limit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Two cluster IDs on the same storage nodes. A CPU cap stands for a leader's own machine, and makes
 * the leader the limit although all processes share this one.
 */
@Command(
    name = "cluster-ids",
    description = "Compare the top rate of one CPU-capped leader with that of two. Needs root.")
final class CompareClusterIds implements Callable<Integer> {
  private static final String TOPIC = "load";

  private enum Setup {
    ONE_LEADER("one leader"),
    TWO_LEADERS("two leaders, a cap each"),
    ONE_CAP("two leaders under one cap");

    final String text;

    Setup(String text) {
      this.text = text;
    }
  }

  @Option(names = "--cap-percent", description = "Each cap, in percent of a core.")
  int capPercent = 8;

  @Option(names = "--partitions", description = "Partitions in each cluster.")
  int partitions = 16;

  @Option(names = "--warm-up-mb", description = "Written to each leader before it is capped.")
  long warmUpMb = 1_100;

  @Option(names = "--seconds", description = "Time per repetition.")
  long seconds = 10;

  @Option(names = "--reps", description = "Repetitions of each setup, in rotating order.")
  int reps = 3;

  @Mixin ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws Exception {
    // Under its cap, a leader can be too slow to renew the default lease.
    options.brokerFlags.add("-Dminikafka.cluster.session-timeout-ms=30000");
    try (var first = new CpuCap("first", capPercent);
        var second = new CpuCap("second", capPercent)) {
      options.run(false, cluster -> measure(cluster, first, second));
    }
    return 0;
  }

  private void measure(MinikafkaCluster cluster, CpuCap first, CpuCap second) throws Exception {
    cluster.startStorage();
    List<Leader> leaders = List.of(cluster.startLeader("first"), cluster.startLeader("second"));
    for (Leader leader : leaders) {
      new KafkaClients(leader.dataAddress()).create(TOPIC, partitions, Map.of());
    }
    produce(leaders, new Limit(SECONDS.toNanos(300), leaders.size() * warmUpMb * 1_000_000));
    first.add(leaders.getFirst().process());
    Map<Setup, List<Double>> rates = new EnumMap<>(Setup.class);
    List<Setup> order = new ArrayList<>(List.of(Setup.values()));
    for (int rep = 0; rep < reps; rep++) {
      for (Setup setup : order) {
        (setup == Setup.ONE_CAP ? first : second).add(leaders.getLast().process());
        List<Leader> loaded = setup == Setup.ONE_LEADER ? leaders.subList(0, 1) : leaders;
        double rate = produce(loaded, new Limit(SECONDS.toNanos(seconds), Long.MAX_VALUE));
        rates.computeIfAbsent(setup, _ -> new ArrayList<>()).add(rate);
      }
      Collections.rotate(order, 1);
    }
    print(rates);
  }

  /** Returns the MB/s of all the leaders together. */
  private double produce(List<Leader> leaders, Limit limit)
      throws IOException, InterruptedException {
    var requests = EncodedProduce.requests(TOPIC, partitions);
    List<Load> loads = new ArrayList<>();
    for (Leader leader : leaders) {
      var socket =
          new KafkaSocket(
              leader.dataAddress(), Optional.empty(), EncodedProduce.MAX_RESPONSE_BYTES);
      loads.add(new EncodedProduce(socket, requests, 0));
    }
    try (Crew producers = new Crew(loads)) {
      return producers.run(limit).wireMbPerSecond();
    }
  }

  private static void print(Map<Setup, List<Double>> rates) {
    rates.values().forEach(Collections::sort);
    double baseline = median(rates.get(Setup.ONE_LEADER));
    rates.forEach(
        (setup, sorted) ->
            System.out.printf(
                "%s: %.1f MB/s (%.1f to %.1f), %.2f times one leader%n",
                setup.text,
                median(sorted),
                sorted.getFirst(),
                sorted.getLast(),
                median(sorted) / baseline));
  }

  private static double median(List<Double> sorted) {
    return sorted.get(sorted.size() / 2);
  }
}
