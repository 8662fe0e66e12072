package io.minikafka.it.cluster.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.util.Timestamps;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.StoredRecords;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A byte changes in the entry log of a running storage node. */
@Chaos
class ClusterScrubIT {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final int RECORDS = 40;
  private static final String NO_PASS = "-Dminikafka.storage.scrub-interval-ms=0";

  @TempDir Path root;
  private TestCluster cluster;
  private Broker broker;
  private Operator operator;

  /** Leaves the older records only in an archive: the broker has restarted since. */
  @BeforeEach
  void fill() throws Exception {
    cluster = new TestCluster(root).patient();
    cluster.storageFlags("-Dbookie.flushInterval=500").bootstrap();
    broker =
        cluster.addBroker(
            "-Dminikafka.cluster.delete-delay-ms=0", "-Dminikafka.cluster.cache-bytes=1MiB");
    operator = new Operator(broker.adminAddress());
    broker.node().start(NO_PASS, "-Dminikafka.cluster.snapshot-interval-ms=2000");
    broker.node().awaitOutput(" serves: ");
    try (Admin admin = Admin.create(client())) {
      NewTopic topic = new NewTopic(ORDERS.topic(), 1, (short) 1);
      admin.createTopics(List.of(topic.configs(Map.of("segment.bytes", "1048576")))).all().get();
    }
    try (var producer =
        new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>(ORDERS.topic(), value(i))).get();
      }
    }
    long writtenMs = System.currentTimeMillis();
    try (Admin admin = Admin.create(client())) {
      admin.createTopics(List.of(new NewTopic("idle", 20, (short) 1))).all().get();
    }
    operator.await("a snapshot", status -> Timestamps.toMillis(status.getSnapshotAt()) > writtenMs);
    restartBroker(NO_PASS);
  }

  @AfterEach
  void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aBadCopyIsRepairedBeforeTheOtherDiskIsReplaced() throws Exception {
    // This also fills whatever caches the storage nodes have.
    operator.run(0, "log verify");
    corrupt(holders(5).getFirst(), 5);
    assertTrue(operator.run(0, "log verify").contains(" was repaired: corrupt or missing"));
    assertTrue(operator.run(0, "log verify").contains(" 0 ledgers repaired"));

    // A node that is down is not a bad copy, but nothing is verified without it.
    Node other = holders(5).getLast();
    other.wipe();
    String unchecked = operator.run(1, "log verify orders");
    assertTrue(unchecked.contains("was not checked") && !unchecked.contains("corrupt"), unchecked);
    other.start().awaitOutput("Refilled");
    restartBroker();

    // The background pass finds the next one.
    corrupt(holders(15).getLast(), 15);
    broker.node().awaitOutput("Repaired ledger");
    assertEquals(values(0, RECORDS), consume(0, RECORDS));

    cluster.storage().forEach(Node::kill);
    broker.node().exitCode();
    String log = broker.node().output();
    assertFalse(log.contains("is offline"), log);
  }

  @Test
  void withNoGoodCopyTheOffsetsAreReportedAndTheRestIsServed() throws Exception {
    List<Node> holders = holders(5);
    corrupt(holders.getFirst(), 5);
    holders.getLast().wipe();
    holders.getLast().start().awaitOutput("Refilled");
    assertTrue(holders.getLast().output().contains("Refilled, but no node has an intact copy"));
    assertTrue(operator.run(1, "cluster status --check").contains("bad copy"));

    String verified = operator.run(1, "log verify orders");
    assertTrue(verified.contains("with no intact copy"), verified);
    assertTrue(verified.contains("orders-0: offsets 5 to 5"), verified);

    // Recovery reads the whole segment, because it is known to be corrupt.
    restartBroker();
    assertEquals(values(0, 5), consume(0, 5));
    assertEquals(values(6, RECORDS), consume(6, RECORDS));
    String error = assertThrows(KafkaException.class, () -> consume(5, 6)).getMessage();
    assertTrue(error.contains("corrupt"), error);

    operator.run(0, "log repair orders 0 --skip 5 --yes");
    operator.run(0, "log verify");
    operator.await("no bad copy", status -> !status.toString().contains("bad copy"));
    List<String> rest = new ArrayList<>(values(0, RECORDS));
    rest.remove(5);
    assertEquals(rest, consume(0, RECORDS));
  }

  private static String label(int offset) {
    return "<record " + offset + ">";
  }

  private static String value(int offset) {
    return label(offset) + "x".repeat(100_000);
  }

  private static List<String> values(int from, int to) {
    return IntStream.range(from, to).mapToObj(ClusterScrubIT::label).toList();
  }

  private Map<String, Object> client() {
    return Map.of("bootstrap.servers", cluster.dataAddresses());
  }

  /** Returns the labels of the records. */
  private List<String> consume(int from, int to) throws Exception {
    List<String> labels = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(client(), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(ORDERS));
      consumer.seek(ORDERS, from);
      Node.await(
          "offset " + to,
          () -> {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> labels.add(record.value()));
            return consumer.position(ORDERS) >= to;
          });
    }
    return labels.stream().map(value -> value.substring(0, value.length() - 100_000)).toList();
  }

  private void restartBroker(String... flags) throws Exception {
    assertEquals(143, broker.node().terminate());
    broker.node().start(flags).awaitOutput(" serves: ");
  }

  private static void corrupt(Node node, int offset) throws Exception {
    byte[] label = label(offset).getBytes(ISO_8859_1);
    Node.await("the entry log", () -> StoredRecords.flip(node, label) > 0);
  }

  private BookKeeper bookKeeper() throws Exception {
    String uri = "zk+hierarchical://" + Peer.join(cluster.voters()).replace(',', ';') + "/ledgers";
    return new BookKeeper(new ClientConfiguration().setMetadataServiceUri(uri));
  }

  private static Set<Long> ids(BookKeeper client) throws Exception {
    Set<Long> ids = new TreeSet<>();
    var ranges = client.getLedgerManager().getLedgerRanges(0);
    while (ranges.hasNext()) {
      ids.addAll(ranges.next().getLedgers());
    }
    return ids;
  }

  /** The nodes that store the newest ledger with the record. */
  private List<Node> holders(int offset) throws Exception {
    List<Node> holders = List.of();
    try (BookKeeper client = bookKeeper()) {
      for (long id : ids(client)) {
        List<Node> found = holders(client, id, label(offset));
        holders = found.isEmpty() ? holders : found;
      }
    }
    assertEquals(2, holders.size());
    return holders;
  }

  private List<Node> holders(BookKeeper client, long id, String label) throws Exception {
    try (LedgerHandle ledger =
        client.openLedgerNoRecovery(id, BookKeeper.DigestType.CRC32C, new byte[0])) {
      for (long entry = 0; entry <= ledger.getLastAddConfirmed(); entry++) {
        byte[] bytes = ledger.readEntries(entry, entry).nextElement().getEntry();
        if (new String(bytes, ISO_8859_1).contains(label)) {
          return ledger.getLedgerMetadata().getEnsembleAt(entry).stream()
              .map(bookie -> Peer.ofBookie(bookie.getId()).orElseThrow())
              .map(peer -> cluster.storage().get(cluster.voters().indexOf(peer)))
              .toList();
        }
      }
    } catch (BKException.BKNoSuchLedgerExistsOnMetadataServerException _) {
      // It was obsolete.
    }
    return List.of();
  }
}
