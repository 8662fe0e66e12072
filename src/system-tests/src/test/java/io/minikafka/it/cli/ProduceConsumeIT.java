package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Ack;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.DroppingProxy;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.ServerException;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Producing and consuming while topics change and connections drop. The tests share one broker. */
@Timeout(180)
public class ProduceConsumeIT {
  @TempDir static Path dir;
  private static CommandLineRig rig;

  @BeforeAll
  static void start() throws Exception {
    rig = new CommandLineRig(dir);
  }

  @AfterAll
  static void stop() {
    rig.close();
  }

  private static String ok(String line) throws Exception {
    return rig.ok(line.split(" "));
  }

  private static Producer producer() {
    return Producer.open(
        ProducerSettings.builder(
                ClientSettings.of(new ServerAddress("127.0.0.1", rig.broker().port())))
            .build());
  }

  private static void produce(String topic, int partition, String value) throws Exception {
    try (Producer producer = producer()) {
      producer
          .send(
              ProducerRecord.of(topic, value.getBytes(StandardCharsets.UTF_8))
                  .inPartition(partition))
          .get();
    }
  }

  private static void awaitOutput(Process process, Path out, String text) {
    CommandLineRig.await(out, () -> !process.isAlive() || CommandLineRig.text(out).contains(text));
    assertTrue(process.isAlive(), () -> CommandLineRig.text(CommandLineRig.errors(out)));
  }

  @Test
  void partitionOrMatchingTopicAddedBetweenRunsIsReadFromTheBeginning() throws Exception {
    ok("topic create runs");
    produce("runs", 0, "old");
    assertEquals("", ok("consume runs --group named --from end"));
    assertEquals("", ok("consume --pattern runs.* --group matching --from end"));
    ok("topic alter runs --partitions 2");
    produce("runs", 1, "new");
    ok("topic create runs2");
    produce("runs2", 0, "new");

    assertEquals("new\n", ok("consume runs --group named --from end"));
    assertEquals("new\nnew\n", ok("consume --pattern runs.* --group matching --from end"));
    assertEquals("", ok("consume runs runs2 --group named --from end"));
  }

  @Test
  void aFileOfAFewMegabytesWithoutKeysReachesEveryPartition() throws Exception {
    ok("topic create spread --partitions 12");
    Path file = Files.writeString(dir.resolve("jobs"), ("x".repeat(99) + "\n").repeat(20_000));

    ok("produce spread --file " + file);

    assertEquals(12, ok("consume spread --format %p\\n").lines().distinct().count());
  }

  @Test
  void followSurvivesDroppedConnectionsAndReadsAddedPartitions() throws Exception {
    follow("plain", "", Api.FETCH);
  }

  @Test
  void groupFollowSurvivesADroppedCommitAndReadsAddedPartitions() throws Exception {
    follow("shared", " --group shared --session 3", Api.OFFSET_COMMIT);
    assertEquals("", ok("consume shared --group shared"));
  }

  private static void follow(String topic, String options, Api dropAt) throws Exception {
    ok("topic create " + topic);
    produce(topic, 0, "skipped");
    produce(topic, 0, "first");
    try (DroppingProxy proxy = new DroppingProxy(rig.broker().port())) {
      Path out = dir.resolve(topic);
      String line =
          "consume %s --follow --from 1 --timeout 3 --broker %s%s"
              .formatted(topic, proxy.address(), options);
      Process process = rig.background(out, line.split(" "));
      awaitOutput(process, out, "first");
      proxy.dropAt(dropAt);
      produce(topic, 0, "second");
      CommandLineRig.await(out, proxy::hasDropped);
      ok("topic alter " + topic + " --partitions 2");
      produce(topic, 1, "added");
      produce(topic, 0, "third");
      awaitOutput(process, out, "added");
      awaitOutput(process, out, "third");
      process.destroy();

      assertEquals(143, process.waitFor());
      assertEquals(
          Set.of("first", "second", "third", "added"), Set.copyOf(Files.readAllLines(out)));
    }
  }

  @Test
  void boundedGroupRunSurvivesDroppedConnections() throws Exception {
    ok("topic create bounded");
    produce("bounded", 0, "one");
    try (DroppingProxy proxy = new DroppingProxy(rig.broker().port())) {
      for (Api api : List.of(Api.LIST_OFFSETS, Api.OFFSET_COMMIT)) {
        proxy.dropAt(api);

        assertEquals(
            "one\n",
            ok(
                "consume bounded --group %s --timeout 3 --broker %s"
                    .formatted(api, proxy.address())));
        assertTrue(proxy.hasDropped());
        assertEquals("", ok("consume bounded --group " + api));
      }
    }
  }

  @Test
  void httpPortIsRecognized() throws Exception {
    Launcher.Result result =
        rig.run("consume", "t", "--broker", "127.0.0.1:" + rig.broker().httpPort());

    assertEquals(1, result.exitCode());
    assertTrue(result.err().contains("is not a minikafka data port: it speaks HTTP"), result::err);
  }

  @Test
  void linesAreBatchedWithinMaxMessageBytes() throws Exception {
    ok("topic create lines --config max.message.bytes=65536");
    String lines =
        String.join("", IntStream.range(0, 5_000).mapToObj("%0100d\n"::formatted).toList());

    rig.ok("produce", "lines", "--file", Files.writeString(dir.resolve("lines"), lines).toString());

    assertEquals(lines, ok("consume lines"));
  }

  @Test
  void loweredLimitKeepsTheOrderAndFailsOnlyOversizedRecords() throws Exception {
    ok("topic create lowered");
    Random random = new Random(1);
    long next = 0;
    try (Producer producer = producer()) {
      for (int limit : List.of(1 << 20, 100_000, 30_000, 8_000, 2_000)) {
        ok("topic alter lowered --config max.message.bytes=" + limit);
        List<CompletableFuture<Ack>> acks = new ArrayList<>();
        for (int i = 0; i < 700; i++) {
          acks.add(
              producer.send(
                  ProducerRecord.of("lowered", new byte[i == 300 ? limit : random.nextInt(600)])));
        }
        producer.flush();

        assertEquals(
            ErrorCode.MESSAGE_TOO_LARGE,
            assertInstanceOf(ServerException.class, acks.remove(300).exceptionNow()).error());
        for (CompletableFuture<Ack> ack : acks) {
          assertEquals(next++, ack.resultNow().offset());
        }
      }
    }
  }

  @Test
  protected void offlinePartitionFailsEveryMode() throws Exception {
    ok("topic create offline");
    produce("offline", 0, "unreadable");
    ok("consume offline --group done");
    restartWithoutSegmentOf("unreadable");

    for (String line :
        List.of(
            "offsets offline",
            "consume offline",
            "consume offline --follow",
            "consume offline --group done",
            "consume offline --group new --follow")) {
      Launcher.Result result = rig.run(line.split(" "));

      assertEquals(1, result.exitCode(), line);
      assertTrue(result.err().contains("offline-0 is offline: its storage failed"), result::err);
    }
  }

  @Test
  protected void unreadableKeysAreRefusedWithTheOptionThatHelps() throws Exception {
    ok("topic create keyed --partitions 2");
    ok("log append keyed 1 --key k --value lost-key");
    restartWithoutSegmentOf("lost-key");

    Launcher.Result refused = rig.run("log append keyed --key k --value v".split(" "));
    assertEquals(1, refused.exitCode(), refused::err);
    assertTrue(refused.err().contains("--partitioner"), refused::err);
    // FNV-1a puts this key into the intact partition.
    ok("log append keyed --key k --value v --partitioner fnv1a");
    String offline = rig.run("log append keyed --key ada --value v".split(" ")).err();
    assertTrue(offline.contains("keyed-1:") && !offline.contains("--partitioner"), offline);
  }

  private void restartWithoutSegmentOf(String value) throws Exception {
    rig.broker().terminate();
    try (Stream<Path> files = Files.walk(dir.resolve("data"))) {
      Path segment =
          files
              .filter(Files::isRegularFile)
              .filter(file -> file.toString().endsWith(".log") && contains(file, value))
              .findFirst()
              .orElseThrow();
      // A link to itself cannot be opened, even by root.
      Files.delete(segment);
      Files.createSymbolicLink(segment, segment);
    }
    rig.startAgain();
  }

  private static boolean contains(Path file, String value) {
    return assertDoesNotThrow(() -> Files.readString(file, StandardCharsets.ISO_8859_1))
        .contains(value);
  }
}
