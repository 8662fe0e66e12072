package io.minikafka.bench;

import static java.util.stream.Collectors.joining;

import io.minikafka.FreePorts;
import io.minikafka.interop.KafkaInstallation;
import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;

/** Three Apache Kafka nodes, each a broker and a controller. */
final class KafkaCluster extends LocalCluster {
  private static final String STARTED = "Kafka Server started";
  private static final List<Integer> IDS = List.of(0, 1, 2);

  /** Notices a lost node after 3 s, as minikafka does. Kafka's default is 9 s. */
  private static final Map<String, String> CONFIG =
      Map.of(
          "process.roles", "broker,controller",
          "controller.listener.names", "CONTROLLER",
          "default.replication.factor", "3",
          "min.insync.replicas", "2",
          "broker.session.timeout.ms", "3000",
          "broker.heartbeat.interval.ms", "500");

  private final Map<String, String> config = new HashMap<>(KafkaSide.CONFIG);
  private final List<String> listeners = newAddresses();
  private final List<String> controllers = newAddresses();
  private final List<Node> nodes = new ArrayList<>();

  KafkaCluster(Path out, Map<String, String> overrides) throws IOException {
    super("kafka", out);
    config.keySet().removeIf(key -> key.startsWith("socket."));
    config.putAll(CONFIG);
    config.put(
        "controller.quorum.voters",
        IDS.stream().map(id -> id + "@" + controllers.get(id)).collect(joining(",")));
    config.putAll(overrides);
  }

  private static List<String> newAddresses() {
    return IDS.stream().map(_ -> "127.0.0.1:" + FreePorts.next()).toList();
  }

  @Override
  void start() throws Exception {
    KafkaInstallation kafka = KafkaInstallation.resolve();
    String clusterId = Uuid.randomUuid().toString();
    String options =
        KafkaSide.DEFAULT_HEAP + " " + KafkaSide.GC_OPTIONS + " -Dkafka.log.level=INFO";
    for (int id : IDS) {
      String file = writeConfig(id).toString();
      kafka.runTool("kafka.tools.StorageTool", "format", "-t", clusterId, "-c", file);
      var command = kafka.command(List.of(options.split(" ")), "kafka.Kafka", file).command();
      nodes.add(add(new Node(data("node" + id), command)).withoutDataDirFlag().start());
    }
    for (Node node : nodes) {
      node.awaitOutput(STARTED);
    }
  }

  private Path writeConfig(int id) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("node.id=" + id);
    lines.add("log.dirs=" + data("node" + id));
    lines.add(
        "listeners=PLAINTEXT://%s,CONTROLLER://%s"
            .formatted(listeners.get(id), controllers.get(id)));
    config.forEach((name, value) -> lines.add(name + "=" + value));
    return Files.write(data("node" + id + ".properties"), lines);
  }

  @Override
  KafkaClients clients() {
    return new KafkaClients(String.join(",", listeners));
  }

  @Override
  Node leader(String topic) throws InterruptedException, ExecutionException {
    return nodes.get(partitions(topic).getFirst().leader().id());
  }

  @Override
  void awaitCaughtUp(Node restarted, String topic) throws Exception {
    restarted.awaitOutput(STARTED);
    while (partitions(topic).stream().anyMatch(partition -> partition.isr().size() < IDS.size())) {
      Thread.sleep(200);
    }
  }

  private List<TopicPartitionInfo> partitions(String topic)
      throws InterruptedException, ExecutionException {
    try (Admin admin = clients().admin()) {
      return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
    }
  }
}
