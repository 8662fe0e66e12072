package io.minikafka.it.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The procedures of docs/recover/cluster.md that lose data. Stopping a node decides who holds what.
 */
@Chaos
class RecoveryProceduresIT {
  private static final String SERVES = " serves: ";
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir Path root;
  private TestCluster cluster;
  private Node first;
  private Node second;
  private Node third;
  private Broker broker;
  private Operator operator;
  private int written;

  /** The copies of all three directories, and how many records they hold. */
  private record Moment(List<Path> copies, int records) {}

  @BeforeEach
  void bootstrap() throws Exception {
    cluster = new TestCluster(root).patient();
    cluster.bootstrap();
    first = cluster.storage().get(0);
    second = cluster.storage().get(1);
    third = cluster.storage().get(2);
    broker = cluster.addBroker();
    operator = new Operator(broker.adminAddress());
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void twoNodesAreLostWithTheEndOfTheLog() throws Exception {
    startBrokerWithout(second);
    int kept = write(100);
    assertEquals(143, third.terminate());
    write(100);
    third.start().awaitOutput(SERVES);
    replaceTheFirstTwoNodes();

    awaitProblem("loses its latest changes, at most those since");
    first.awaitOutput("first stop all brokers");
    broker.node().terminate();
    accept(first, "lacks data that no other node has");
    first.awaitOutput("Refilled");
    second.awaitOutput("Refilled");
    assertServes(kept);
  }

  @Test
  void aClusterWithoutItsSnapshotOrItsRootRecordIsRestoredFromABackup() throws Exception {
    assertEquals(143, third.terminate());
    broker.node().start("-Dminikafka.cluster.snapshot-interval-ms=1000").awaitOutput(SERVES);
    operator.run(0, "topic create orders");
    int kept = write(100);
    Path backup = root.resolve("monday.backup");
    operator.run(0, "backup create " + backup);
    operator.await("a snapshot", status -> status.hasSnapshotAt());
    broker.node().terminate();
    third.start().awaitOutput(SERVES);
    replaceTheFirstTwoNodes();

    awaitProblem("loses its snapshot, and with it all its data");
    broker.node().terminate();
    accept(first, "lacks data that no other node has");
    first.awaitOutput("Refilled");
    second.awaitOutput("Refilled");
    broker.node().start();
    awaitProblem("snapshot of this cluster is lost");
    broker.node().terminate();
    restore(backup, "orders-2");
    assertServes(kept, "-Dminikafka.cluster-id=orders-2");

    broker.node().terminate();
    try (var zk = ZooKeeperSession.open(Peer.join(cluster.voters()), 30_000, 30_000)) {
      zk.delete("/minikafka/orders-2/0/root", -1);
    }
    broker.node().start("-Dminikafka.cluster-id=orders-2").awaitOutput("but no root record");
    awaitProblem("but no root record");
    broker.node().terminate();
    restore(backup, "orders-3");
    assertServes(kept, "-Dminikafka.cluster-id=orders-3");

    for (String abandoned : List.of("minikafka", "orders-2")) {
      assertTrue(operator.run(0, "cluster delete --yes " + abandoned).contains("deleted cluster"));
      operator.run(1, "cluster delete --dry-run " + abandoned);
    }
    operator.run(0, "log verify orders");
  }

  @Test
  void allVolumesAreRestoredFromDifferentMoments() throws Exception {
    startBrokerWithout(third);
    Moment early = writeAndCopy("early");
    Moment middle = writeAndCopy("middle");
    Moment late = writeAndCopy("late");
    write(100);

    restoreVolumes(early, middle, late);
    startAll();
    awaitProblem("went back in time, like");
    broker.node().terminate();
    accept(first, "went back in time, like");
    accept(first, "loses its latest changes");
    first.awaitOutput("Refilled");
    second.awaitOutput("Refilled");
    assertServes(middle.records);

    // The way back to the second newest ZooKeeper data.
    restoreVolumes(early, late, middle);
    Node.delete(second.dataDir().resolve("zookeeper"));
    startAll();
    awaitProblem("has newer data than ZooKeeper");
    broker.node().terminate();
    accept(second, "has newer data than ZooKeeper");
    first.awaitOutput("Refilled");
    assertServes(late.records);
  }

  @Test
  void theStateOfANodeThatIsNewerThanZooKeeperIsKept() throws Exception {
    startBrokerWithout(third);
    Moment early = writeAndCopy("early");
    writeAndCopy("middle");
    Moment late = writeAndCopy("late");
    restoreVolumes(early, early, early);
    for (Node node : cluster.storage()) {
      node.start();
    }
    second.awaitOutput(SERVES);
    second.restoreData(late.copies.get(1)).start().awaitOutput("has newer data than ZooKeeper");

    cluster.storage().forEach(Node::kill);
    first.wipe();
    third.wipe();
    for (Node node : cluster.storage()) {
      node.start();
    }
    accept(first, "is empty, like");
    first.awaitOutput("Refilled");
    third.awaitOutput("Refilled");
    assertServes(late.records);
  }

  private void startBrokerWithout(Node absent) throws Exception {
    assertEquals(143, absent.terminate());
    broker.node().start().awaitOutput(SERVES);
    operator.run(0, "topic create orders");
    absent.start().awaitOutput(SERVES);
  }

  private void replaceTheFirstTwoNodes() throws Exception {
    broker.node().kill();
    first.wipe();
    second.wipe();
    // A file from before the request does not count.
    Files.createFile(Files.createDirectories(first.dataDir()).resolve("accept-data-loss"));
    first.start();
    second.start();
    broker.node().start();
    awaitProblem("is empty, like");
    assertFalse(first.output().contains("has accepted"), first.output());
    accept(first, "is empty, like");
  }

  /** Writes until the holders' counters have risen by more than one. */
  private Moment writeAndCopy(String name) throws Exception {
    Path counter = first.dataDir().resolve("storage.counter");
    for (int i = 0; i < 4; i++) {
      byte[] before = Files.readAllBytes(counter);
      write(10);
      Node.await("the counter", () -> !Arrays.equals(before, Files.readAllBytes(counter)));
    }
    List<Path> copies = new ArrayList<>();
    for (Node node : cluster.storage()) {
      copies.add(node.copyData(root.resolve(node + "-" + name)));
    }
    return new Moment(copies, written);
  }

  private void restoreVolumes(Moment... byNode) throws Exception {
    broker.node().kill();
    cluster.storage().forEach(Node::kill);
    for (int i = 0; i < byNode.length; i++) {
      cluster.storage().get(i).restoreData(byNode[i].copies.get(i));
    }
  }

  private void startAll() throws IOException {
    for (Node node : cluster.storage()) {
      node.start();
    }
    broker.node().start();
  }

  private void awaitProblem(String text) throws Exception {
    operator.await(text, status -> status.getProblemsList().toString().contains(text));
    assertTrue(operator.run(1, "cluster status --check").contains(text));
  }

  private static void accept(Node node, String loss) throws Exception {
    Node.await(
        "a request to accept: " + loss,
        () -> node.output().lines().anyMatch(s -> s.contains(loss) && s.contains(": touch ")));
    Files.createFile(node.dataDir().resolve("accept-data-loss"));
  }

  private void restore(Path backup, String clusterId) throws Exception {
    String line =
        "backup restore %s --cluster %s -Dminikafka.cluster-id=%s -Dminikafka.cluster.session-timeout-ms=%d"
            .formatted(
                backup, Peer.join(cluster.voters()), clusterId, TestCluster.PATIENT_SESSION_MS);
    List<String> words = new ArrayList<>(List.of(Node.launcher()));
    words.addAll(List.of(line.split(" ", -1)));
    try (Node command = new Node(root.resolve("restore-" + clusterId), words)) {
      assertEquals(0, command.start().exitCode(), command.output());
    }
  }

  /** Returns the number of records in the topic. */
  private int write(int records) throws Exception {
    var numbers = new IntegerSerializer();
    try (var producer = new KafkaProducer<>(client(), numbers, numbers)) {
      for (int i = 0; i < records; i++) {
        producer.send(new ProducerRecord<>(ORDERS.topic(), 0, 0, written++)).get();
      }
    }
    return written;
  }

  /** Starts the broker, and checks that it has exactly the first records and takes more. */
  private void assertServes(int records, String... flags) throws Exception {
    broker.node().start(flags).awaitOutput(SERVES);
    operator.run(0, "log verify orders");
    written = records;
    write(1);
    var numbers = new IntegerDeserializer();
    List<Integer> read = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(client(), numbers, numbers)) {
      consumer.assign(List.of(ORDERS));
      consumer.seekToBeginning(List.of(ORDERS));
      long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
      Node.await(
          "the records",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return consumer.position(ORDERS) >= end;
          });
    }
    assertEquals(IntStream.range(0, written).boxed().toList(), read);
  }

  private Map<String, Object> client() {
    return Map.of("bootstrap.servers", cluster.dataAddresses());
  }
}
