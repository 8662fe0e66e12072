package io.minikafka.bench;

import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.load.Pipe;
import io.minikafka.bench.load.Subject;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.LinuxProcess;
import io.minikafka.interop.KafkaNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Apache Kafka, with its Java clients. */
final class KafkaSide implements Side {
  private static final int BATCH_BYTES = 1 << 20;
  private static final int IN_FLIGHT = 5;

  private static final long DELETE_TIMEOUT_NANOS = 10_000_000_000L;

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

  private final KafkaNode node;
  private final String heap;
  private final KafkaClients clients;
  private final List<String> made = new ArrayList<>();
  private int count;

  private KafkaSide(KafkaNode node, String heap) {
    this.heap = heap;
    this.node = node;
    this.clients = new KafkaClients(node.bootstrap());
  }

  static KafkaSide start(Path parent, String heap) throws IOException, InterruptedException {
    return start(parent, heap, CONFIG);
  }

  /** Keeps Kafka's socket buffer sizes. Only topic deletion is faster than by default. */
  static KafkaSide startWithDefaults(Path parent) throws IOException, InterruptedException {
    Map<String, String> config = new HashMap<>(CONFIG);
    config.keySet().removeIf(key -> key.startsWith("socket."));
    return start(parent, DEFAULT_HEAP, config);
  }

  static KafkaSide start(Path parent, String heap, Map<String, String> config)
      throws IOException, InterruptedException {
    return new KafkaSide(
        KafkaNode.start(parent, config, List.of((heap + " " + GC_OPTIONS).split(" +"))), heap);
  }

  String bootstrap() {
    return node.bootstrap();
  }

  @Override
  public String system() {
    return "kafka";
  }

  @Override
  public Crew producers(Point.Produce point, Effort effort)
      throws IOException, InterruptedException {
    String topic = create(point.partitions(), point.policy());
    List<Load> loads = new ArrayList<>();
    for (int i = 0; i < point.producers(); i++) {
      loads.add(new KafkaProduce(clients, topic, i % point.partitions(), point.shape()));
    }
    return new Crew(loads);
  }

  @Override
  public Crew consumers(Point.Consume point, Effort effort)
      throws IOException, InterruptedException {
    String topic = create(1, Policy.NONE);
    long entryBytes = RecordValues.entryBytes(point.recordBytes());
    ProduceShape shape =
        new ProduceShape(
            point.recordBytes(), Math.clamp(BATCH_BYTES / entryBytes, 1, 10_000), IN_FLIGHT);
    long end;
    try (KafkaProduce filling = new KafkaProduce(clients, topic, 0, shape)) {
      long bytes = effort.perRep().wireBytes() / Comparison.PARTS_OF_A_REPETITION;
      end = filling.run(new Limit(Long.MAX_VALUE, bytes)).records();
    }
    Load load = new KafkaConsume(clients, topic, point.fetchBytes(), point.recordBytes(), end);
    return new Crew(List.of(load));
  }

  @Override
  public Pipe pipe(Point.Latency point) throws IOException, InterruptedException {
    return new KafkaPipe(clients, create(1, point.policy()), point.shape());
  }

  Subject subject() {
    return new Subject(
        system(),
        KafkaClients.NAME,
        partitions -> {
          String topic = create(partitions, Policy.NONE);
          return new Subject.Topic(
              () -> new KafkaPipe(clients, topic, partitions), this::removeTopics);
        },
        this::usage);
  }

  private String create(int partitions, Policy policy) throws IOException, InterruptedException {
    count++;
    String topic = "compare-" + count;
    try {
      clients.create(topic, partitions, KafkaClients.topicSettings(policy));
    } catch (ExecutionException e) {
      throw new IOException("Kafka did not create a topic: " + e.getCause(), e);
    }
    made.add(topic);
    return topic;
  }

  @Override
  public void removeTopics() throws IOException, InterruptedException {
    try {
      for (String topic : made) {
        clients.delete(topic);
        long began = System.nanoTime();
        while (hasFiles(topic) && System.nanoTime() - began < DELETE_TIMEOUT_NANOS) {
          Thread.sleep(10);
        }
      }
    } catch (ExecutionException e) {
      throw new IOException("Kafka did not delete a topic: " + e.getCause(), e);
    }
    made.clear();
  }

  private boolean hasFiles(String topic) throws IOException {
    try (Stream<Path> partitions = Files.list(node.dataDirectory())) {
      return partitions.anyMatch(path -> path.getFileName().toString().startsWith(topic + "-"));
    }
  }

  /** Nothing that can be asked from outside counts what it allocates. */
  @Override
  public Usage usage() {
    return Usage.ofProcess(node.handle().pid());
  }

  @Override
  public Row.Builder processRow() {
    return new LinuxProcess(node.handle().pid()).row(system(), heap, node.readyNanos());
  }

  @Override
  public void close() {
    node.close();
  }
}
