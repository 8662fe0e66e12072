package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.EngineBench;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.MemoryBucket.Hook;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.console.Visitor;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SharedRig;
import io.minikafka.partition.Partition;
import io.minikafka.suite.TestTools;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The command line puts a key where the topic's other producers put it. */
@Timeout(180)
class KeyPlacementIT {
  private static final int KEYS = 30;

  @RegisterExtension static final SharedRig SHARED = new SharedRig();

  @TempDir Path dir;

  @Test
  void commandsFollowKafkasJavaClient() throws Exception {
    CommandLineRig rig = create("java");
    Map<String, Object> config = Map.of("bootstrap.servers", "127.0.0.1:" + rig.broker().port());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int key = 0; key < KEYS; key++) {
        producer.send(new ProducerRecord<>("java", "k" + key, "v")).get();
      }
    }

    assertNoWarning(sendTombstones("java"));
    assertEachKeyInOnePartition("java", 2 * KEYS);
    append("java");
    assertEachKeyInOnePartition("java", 2 * KEYS + 3);
  }

  @Test
  void commandsFollowKcat() throws Exception {
    TestTools.require("kcat");
    CommandLineRig rig = create("kcat");
    rig.shell("seq -f k%g:v 0 29 | kcat -P -t kcat -K: -b 127.0.0.1:" + rig.broker().port());

    assertNoWarning(sendTombstones("kcat"));
    sendTombstones("kcat --partitioner crc32");
    append("kcat");
    rig.ok("log", "append", "kcat", "--key", "k1", "--value", "v", "--partitioner", "crc32");
    assertEachKeyInOnePartition("kcat", 3 * KEYS + 4);
  }

  @Test
  void anEmptyTopicGetsMurmur2() throws Exception {
    create("empty");
    assertNoWarning(sendTombstones("empty"));
    assertNoWarning(sendTombstones("empty"));
    sendTombstones("empty --partitioner murmur2");
    append("empty");
    assertEachKeyInOnePartition("empty", 3 * KEYS + 3);
  }

  @Test
  void anExplicitHashWinsAndAFewStrayKeysGetAWarning() throws Exception {
    CommandLineRig rig = create("mixed");
    assertNoWarning(sendTombstones("mixed"));
    rig.ok("log", "append", "mixed", "--key", "k0", "--value", "v", "--partitioner", "fnv1a");
    assertEquals(KEYS + 1, placed("mixed").stream().distinct().count());

    String warning = sendTombstones("mixed");
    assertTrue(warning.contains("1 of 31 recent keys of mixed are not where murmur2"), warning);
    assertEquals(KEYS + 1, placed("mixed").stream().distinct().count());
  }

  @Test
  void theConsoleFollowsTheCommandLine() throws Exception {
    CommandLineRig rig = create("console");
    sendTombstones("console --partitioner fnv1a");
    try (var visitor =
        new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + rig.broker().httpPort())) {
      for (int key = 0; key < 10; key++) {
        visitor.change("/ui/topics/console/records/produce", "key", "k" + key, "value", "v");
      }
    }
    assertEachKeyInOnePartition("console", KEYS + 10);
  }

  @Test
  void unreadableKeysRefuseOnlyTheRecordsThatNeedTheHash() throws Exception {
    var bucket = new MemoryBucket();
    var reads = new AtomicReference<>(Fault.NONE);
    Hook outage =
        (operation, key) ->
            operation == Operation.GET && key.startsWith("data/") ? reads.get() : Fault.NONE;
    try (var broker =
        EmbeddedBroker.start(dir.resolve("data"), () -> bucket.newClient().hook(outage))) {
      offloadKeys(broker, "cold", 2);
      offloadKeys(broker, "single", 1);
      broker.createTopic("new", 2);
      broker.restart();
      reads.set(Fault.UNAVAILABLE);

      Launcher.Result refused = produce(broker, "cold --key k");
      assertEquals(1, refused.exitCode(), refused::err);
      assertTrue(refused.err().contains("cannot be read"), refused::err);
      assertTrue(refused.err().contains("--partitioner"), refused::err);
      assertEquals(
          2,
          broker
              .data()
              .topics()
              .topic("cold")
              .orElseThrow()
              .partitions()
              .getFirst()
              .highWatermark());
      assertEquals(
          0,
          broker
              .data()
              .topics()
              .topic("cold")
              .orElseThrow()
              .partitions()
              .getLast()
              .highWatermark());

      for (String arguments :
          List.of(
              "cold",
              "cold --key k --partition 1",
              "cold --key k --partitioner crc32",
              "single --key k",
              "new --key k")) {
        Launcher.Result result = produce(broker, arguments);
        assertEquals(0, result.exitCode(), result::err);
        assertNoWarning(result.err());
      }
    }
  }

  /** Leaves the topic's only key in a segment that is only in the bucket. */
  private static void offloadKeys(EmbeddedBroker broker, String topic, int partitions)
      throws Exception {
    broker.createTopic(topic, partitions, "segment.bytes", "4096", "local.retention.bytes", "1");
    try (var producer = broker.producer()) {
      producer.send(new ProducerRecord<>(topic, 0, new byte[1], new byte[3000])).get();
      producer.send(new ProducerRecord<>(topic, 0, null, new byte[3000])).get();
    }
    Partition partition = broker.data().topics().topic(topic).orElseThrow().partitions().getFirst();
    EngineBench.await(() -> partition.maintenance().remoteEnd() > 0);
  }

  private Launcher.Result produce(EmbeddedBroker broker, String arguments) throws Exception {
    Path value = Files.writeString(dir.resolve("value"), "v");
    return Launcher.run(
        "produce %s --file %s --broker %s"
            .formatted(arguments, value, broker.address())
            .split(" "));
  }

  private static CommandLineRig create(String topic) throws Exception {
    SHARED.get().ok("topic", "create", topic, "--partitions", "6");
    return SHARED.get();
  }

  private static void append(String topic) throws Exception {
    for (int key = 0; key < 3; key++) {
      SHARED.get().ok("log", "append", topic, "--key", "k" + key, "--null-value");
    }
  }

  private String sendTombstones(String arguments) throws Exception {
    Path keys =
        Files.write(
            dir.resolve("keys"),
            IntStream.range(0, KEYS).mapToObj(key -> "k" + key + ":NULL").toList());
    String command =
        "produce %s --key-separator : --null-value NULL --file %s".formatted(arguments, keys);
    Launcher.Result result = SHARED.get().run(command.split(" "));
    assertEquals(0, result.exitCode(), result::err);
    return result.err();
  }

  private static List<String> placed(String topic) throws Exception {
    return SHARED.get().ok("consume", topic, "--format", "%k %p\\n").lines().toList();
  }

  private static void assertEachKeyInOnePartition(String topic, int records) throws Exception {
    List<String> placed = placed(topic);
    assertEquals(records, placed.size());
    assertEquals(KEYS, placed.stream().distinct().count(), placed::toString);
  }

  private static void assertNoWarning(String errors) {
    assertFalse(errors.contains("warning"), errors);
  }
}
