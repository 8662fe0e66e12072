package io.minikafka.bench;

import io.minikafka.bench.LocalCluster.Signal;
import io.minikafka.bench.load.Subject;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Target;
import io.minikafka.bench.run.PartitionsRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A minikafka cluster with default settings beside three Kafka nodes and a single minikafka. */
@Command(
    name = "cluster",
    description = "Compare failover time, latency, top rate and memory with three Kafka nodes.")
final class CompareClusters implements Callable<Integer> {
  private static final int PARTITIONS = 16;
  private static final long TOPIC_WARM_UP_MS = 3_000;

  @Option(
      names = "--failovers",
      split = ",",
      description = "Failovers by signal: KILL, TERM, STOP.")
  Map<Signal, Integer> failovers = Map.of(Signal.KILL, 20, Signal.TERM, 5, Signal.STOP, 5);

  @Option(names = "--kafka-failovers", description = "Kafka's limit per signal.")
  int kafkaFailovers = 3;

  @Option(names = "--kafka-config", description = "A Kafka broker config as NAME=VALUE.")
  Map<String, String> kafkaOverrides = new HashMap<>();

  @Option(names = "--reps", description = "Repetitions of latency and top rate; 0 skips them.")
  int reps = 5;

  @Option(names = "--jit-ms", description = "Warm-up of each cluster before those.")
  long jitMs = 90_000;

  @Option(names = "--out", description = "Directory for results, logs and temporary data.")
  Path out = Path.of("bench-results/cluster");

  @Option(names = "--program", description = "The minikafka launcher, built with -Pcluster.")
  Path program = Path.of("target/minikafka");

  @Override
  public Integer call() throws Exception {
    try (var ours = new MinikafkaCluster(program, out, MinikafkaCluster.Extras.NONE);
        var kafka = new KafkaCluster(out, kafkaOverrides)) {
      ours.start();
      kafka.start();
      failOver(ours, Integer.MAX_VALUE);
      failOver(kafka, kafkaFailovers);
      if (reps > 0) {
        measureLoad(ours, kafka);
      }
    }
    return 0;
  }

  private void failOver(LocalCluster cluster, int limit) throws Exception {
    NumberedTopic topic = new NumberedTopic(cluster);
    for (Signal signal : Signal.values()) {
      int times = Math.min(failovers.getOrDefault(signal, 0), limit);
      if (times > 0) {
        String summary = NumberedTopic.summary(topic.failOver(signal, times));
        System.out.printf("%s, SIG%s: %s%n", cluster.name(), signal, summary);
      }
    }
    System.out.printf("%s: %,d records verified%n", cluster.name(), topic.verify());
  }

  private void measureLoad(MinikafkaCluster ours, KafkaCluster kafka)
      throws IOException, InterruptedException {
    var command =
        new OwnBroker.Command(
            List.of(program.toAbsolutePath().toString()), List.of(), Optional.empty());
    try (OwnBroker single = OwnBroker.start(command, out, out.resolve("single.log"))) {
      ComparePartitions comparison = new ComparePartitions();
      comparison.partitions = List.of(PARTITIONS);
      comparison.reps = reps;
      comparison.warmUpMs = TOPIC_WARM_UP_MS;
      comparison.out = out;
      comparison.program = program;
      comparison.jitMs = jitMs;
      List<Subject> subjects = new ArrayList<>();
      subjects.addAll(
          comparison.warmedUp(List.of(kafka.clients().subject(kafka.name(), kafka::usage))));
      subjects.addAll(comparison.warmedUp(bothClients(ours.name(), ours.target(), ours::usage)));
      // A cluster has at least three JVMs to compile on the same cores.
      comparison.jitMs = jitMs / 3;
      Target target = Target.of(single, OurSide::remove);
      subjects.addAll(
          comparison.warmedUp(
              bothClients("minikafka", target, () -> Usage.ofProcess(single.pid()))));
      comparison.measure(subjects);
      for (LocalCluster cluster : List.of(kafka, ours)) {
        List<Long> each = cluster.residentMb();
        long total = each.stream().mapToLong(mb -> mb).sum();
        System.out.printf("%s: %d MB resident %s%n", cluster.name(), total, each);
      }
      System.out.printf("minikafka: %d MB resident%n", LocalCluster.residentMb(single.pid()));
    }
  }

  private static List<Subject> bothClients(
      String system, Target target, Throughput.BrokerUsage usage) {
    Subject own = PartitionsRun.nativeSubject(target, usage);
    return List.of(
        new KafkaClients(target.data().toString()).subject(system, usage),
        new Subject(system, own.client(), own.topics(), usage));
  }
}
