package io.minikafka.bench;

import io.minikafka.bench.load.Subject;
import io.minikafka.bench.model.Usage;
import io.minikafka.interop.KafkaNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Apache Kafka, with its Java clients. */
final class KafkaSide implements Side {
  private static final long DELETE_TIMEOUT_NANOS = 30_000_000_000L;
  private static final String HOUR_MS = "3600000";

  /** The heap that Kafka's start script sets. */
  static final String DEFAULT_HEAP = "-Xms1g -Xmx1g";

  /** The garbage collector options that Kafka's start script sets. */
  static final String GC_OPTIONS =
      "-XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35"
          + " -XX:+ExplicitGCInvokesConcurrent";

  static final Map<String, String> CONFIG =
      Map.of(
          "socket.send.buffer.bytes",
          "" + KafkaClients.AUTOTUNED,
          "socket.receive.buffer.bytes",
          "" + KafkaClients.AUTOTUNED,
          // Free a deleted topic's page cache at once, as minikafka does, not during a later run.
          "log.initial.task.delay.ms",
          "100",
          "log.segment.delete.delay.ms",
          "100");

  private final String system;
  private final KafkaNode node;

  private KafkaSide(String system, KafkaNode node) {
    this.system = system;
    this.node = node;
  }

  static KafkaSide startWithDefaults(Path parent) throws IOException, InterruptedException {
    return start("kafka", parent, Optional.empty(), Map.of());
  }

  /** Keeps Kafka's socket buffer sizes. Deletion is faster, and checkpoints are rarer. */
  static KafkaSide start(
      String system, Path parent, Optional<Certificate> tls, Map<String, String> overrides)
      throws IOException, InterruptedException {
    Map<String, String> config = new HashMap<>(CONFIG);
    config.keySet().removeIf(key -> key.startsWith("socket."));
    // These timers fsync while Kafka is idle, which would also commit other brokers' metadata.
    config.put("metadata.max.idle.interval.ms", "0");
    config.put("replica.high.watermark.checkpoint.interval.ms", HOUR_MS);
    config.put("log.flush.offset.checkpoint.interval.ms", HOUR_MS);
    config.put("log.flush.start.offset.checkpoint.interval.ms", HOUR_MS);
    if (tls.isPresent()) {
      config.putAll(tls.get().kafkaBrokerConfig());
    }
    config.putAll(overrides);
    return new KafkaSide(
        system,
        KafkaNode.start(parent, config, List.of((DEFAULT_HEAP + " " + GC_OPTIONS).split(" +"))));
  }

  @Override
  public String system() {
    return system;
  }

  @Override
  public String bootstrap() {
    return node.bootstrap();
  }

  @Override
  public Path dataDirectory() {
    return node.dataDirectory();
  }

  @Override
  public Usage usage() {
    return ProcessUsage.of(node.handle().pid());
  }

  @Override
  public List<Subject> subjects() {
    return List.of(subject());
  }

  Subject subject() {
    Subject plain = new KafkaClients(bootstrap()).subject(system(), this::usage);
    Subject.Topics topics =
        partitions -> {
          Subject.Topic topic = plain.topics().create(partitions);
          return new Subject.Topic(
              topic.pipes(),
              () -> {
                topic.deletion().run();
                awaitNoTopics();
              });
        };
    return new Subject(system(), plain.client(), topics, plain.usage());
  }

  @Override
  public void awaitNoTopics() throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (hasTopicFiles(dataDirectory()) && System.nanoTime() - began < DELETE_TIMEOUT_NANOS) {
      Thread.sleep(20);
    }
  }

  private static boolean hasTopicFiles(Path dataDirectory) throws IOException {
    try (Stream<Path> partitions = Files.list(dataDirectory)) {
      return partitions.anyMatch(path -> path.getFileName().toString().startsWith("bench-"));
    }
  }

  @Override
  public void close() {
    node.close();
  }
}
