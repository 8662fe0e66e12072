package io.minikafka.bench;

import static io.minikafka.bench.CommandRound.expect;
import static io.minikafka.bench.CostTable.Figure.CPU;
import static io.minikafka.bench.CostTable.Figure.WALL;

import io.minikafka.bench.CostTable.Run;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import org.jspecify.annotations.NullMarked;

/** Times commands that could wait a round trip for each item, over the link of {@code delayed}. */
@NullMarked
final class DistantRows {
  private static final String DISTANT_HOST = "127.0.0.2";
  private static final int RECORDS = 100_000;
  private static final int TOPICS = 2_000;

  /** Later rounds reuse these topics. */
  private static final String TOPIC_PREFIX = TrialBroker.PREFIX + "service-";

  private final CommandRound round;
  private final TrialBroker broker;
  private final Shell near;
  private final Shell distant;

  DistantRows(CommandRound round) {
    this.round = round;
    this.broker = round.broker();
    this.near = broker.minikafka();
    this.distant = broker.minikafkaVia(DISTANT_HOST);
  }

  void run() throws Exception {
    System.err.printf("  round trip: %d ms%n", roundTripMs());
    produceWithSchemas();
    exportAndApply();
  }

  /** Without {@code delayed}, the broker does not listen on the distant address. */
  private long roundTripMs() throws IOException {
    long began = System.nanoTime();
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(DISTANT_HOST, broker.data().port()), 10_000);
      return (System.nanoTime() - began) / 1_000_000;
    } catch (IOException e) {
      throw new IOException("run the distant rows under src/benchmarks/delayed 200", e);
    }
  }

  private void produceWithSchemas() throws Exception {
    int count = round.scaled(RECORDS);
    round.events().writeLines(broker.file("lines.txt"), count);
    Files.writeString(broker.file("order.avsc"), OrderEvents.AVRO);
    Files.writeString(broker.file("order.proto"), OrderEvents.PROTOBUF);
    var plain = new Run("produce", produce("plain", "", count));
    Cost avro = produceWithSchema("order.avsc", count);
    round.table().add(new Run("produce --value-schema, Avro", avro), plain, WALL, CPU);
    Cost protobuf = produceWithSchema("order.proto", count);
    round.table().add(new Run("produce --value-schema, Protobuf", protobuf), plain, WALL, CPU);
  }

  private Cost produceWithSchema(String schemaFile, int count) throws Exception {
    near.run("schema register %s-value %s".formatted(round.resource(schemaFile), schemaFile));
    return produce(schemaFile, " --value-schema latest", count);
  }

  private Cost produce(String purpose, String options, int count) throws Exception {
    try (var topic = TrialTopic.create(round, purpose)) {
      String command = "produce " + topic + " --key-separator | --file lines.txt" + options;
      Cost cost = Cost.of(broker, () -> distant.run(command));
      topic.expectRecords(count);
      return cost;
    }
  }

  private void exportAndApply() throws Exception {
    int count = round.scaled(TOPICS);
    Files.writeString(broker.file("topics.yaml"), topicsFile(count));
    near.run("apply -f topics.yaml");
    var list = new Run("topic list", Cost.of(broker, () -> distant.run("topic list")));
    expect("listed topics", count, distant.lastOutput().countLines(TOPIC_PREFIX));
    Cost export = Cost.of(broker, () -> distant.run("export"));
    expect("exported topics", count, distant.lastOutput().countLines(TOPIC_PREFIX));
    round.table().add(new Run("export", export), list, WALL);
    Cost apply = Cost.of(broker, () -> distant.run("apply -f topics.yaml"));
    expect("changed topics", 0, distant.lastOutput().countLines(TOPIC_PREFIX));
    round.table().add(new Run("unchanged apply", apply), list, WALL);
  }

  private static String topicsFile(int count) {
    var file = new StringBuilder("topics:\n");
    for (int i = 0; i < count; i++) {
      String config =
          switch (i % 3) {
            case 0 -> "";
            case 1 -> ", config: {retention.ms: %dd}".formatted(1 + i % 30);
            default -> ", config: {cleanup.policy: compact, max.message.bytes: 1MiB}";
          };
      file.append("  - {name: %s%d%s}\n".formatted(TOPIC_PREFIX, i, config));
    }
    return file.toString();
  }
}
