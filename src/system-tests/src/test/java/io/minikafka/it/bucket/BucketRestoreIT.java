package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup restore --bucket} and {@code bucket claim}, for single brokers and a cluster. */
@Chaos
class BucketRestoreIT {
  private static final String URL = S3Server.url("restore");
  private static final String RECORDS =
      IntStream.range(0, 3000).mapToObj("%0999d\n"::formatted).collect(Collectors.joining());

  @TempDir Path dir;
  @AutoClose private Garage garage;

  @BeforeEach
  void startGarage() throws Exception {
    garage = Garage.start(dir.resolve("garage"));
  }

  @Test
  void aRestoreTakesThePrefixOfAStoppedBrokerAndAClaimTakesItBack() throws Exception {
    Path restored = dir.resolve("restored");
    Path archive = dir.resolve("archive");
    String restore = "backup restore --bucket %s --data-dir %s".formatted(URL, restored);
    try (BrokerProcess original = start("original", List.of())) {
      fill(original);
      ask(original, "backup create " + archive);

      String typo =
          run(1, "backup restore --bucket %sx --data-dir %s".formatted(URL, restored)).err();
      assertTrue(typo.contains("has no recovery point"), typo);
      assertFalse(Files.exists(restored));
      String running = run(1, restore).err();
      assertTrue(running.contains("a broker is running on " + URL), running);
      assertFalse(Files.exists(restored));
      ask(original, "bucket status --check");
      original.terminate();
    }
    String summary = run(0, restore).out();
    assertTrue(summary.startsWith("Restored " + URL + ": 1 topic and 1 internal,"), summary);
    try (BrokerProcess original =
        start("original", List.of("-Dminikafka.bucket.restore-accept-loss=true"))) {
      Node.await(
          "lost ownership", () -> original.output().contains("belongs to another data directory"));

      String claim = ask(original, "bucket claim --yes");
      assertTrue(claim.startsWith("this broker now owns " + URL), claim);
      ask(original, "bucket status --check");
    }
    var refused = assertThrows(IOException.class, () -> start("restored", List.of()).close());
    assertTrue(refused.getMessage().contains("has newer data"), refused::getMessage);
    try (BrokerProcess reader =
        start("restored", List.of("-Dminikafka.bucket.restore-accept-loss=true"))) {
      assertEquals(RECORDS, ask(reader, "consume t"));
      assertTrue(reader.output().contains("belongs to another data directory"));
    }

    garage.close();
    run(0, "backup restore %s --data-dir %s".formatted(archive, dir.resolve("plain")));
    try (BrokerProcess plain = BrokerProcess.start(dir.resolve("plain"))) {
      assertEquals(RECORDS, ask(plain, "consume t"));
    }
  }

  @Test
  void dataMovesThroughTheBucketIntoAClusterAndBack() throws Exception {
    try (BrokerProcess single = start("single", List.of())) {
      fill(single);
      single.kill();
    }
    try (TestCluster cluster = new TestCluster(dir).patient()) {
      cluster.bootstrap();
      List<String> flags = SharedStorage.flags(cluster.voters(), "restored");
      run(0, "backup restore --bucket %s %s".formatted(URL, String.join(" ", flags)));
      try (BrokerProcess first = start("first", flags)) {
        assertEquals(RECORDS, ask(first, "consume t"));
        first.terminate();
      }
      try (BrokerProcess second = start("second", flags)) {
        ask(second, "log append t 0 --value later");
        awaitRecoveryPoint(second);
        second.kill();
      }
    }
    try (BrokerProcess pod = start("pod", List.of("-Dminikafka.bucket.restore=true"))) {
      assertEquals(RECORDS + "later\n", ask(pod, "consume t"));
    }
  }

  @Test
  void aClusterReturnsToAnEarlierTimeWithRetentionPaused() throws Exception {
    String before;
    try (BrokerProcess single = start("single", List.of())) {
      fill(single);
      before = status(single).path("recoveryPointAt").asText();
      ask(single, "topic delete t --yes");
      awaitRecoveryPoint(single);
      single.terminate();
    }
    try (TestCluster cluster = new TestCluster(dir).patient()) {
      cluster.bootstrap();
      List<String> flags = SharedStorage.flags(cluster.voters(), "restored");
      String warnings =
          run(
                  0,
                  "backup restore --bucket %s --at %s %s"
                      .formatted(URL, before, String.join(" ", flags)))
              .err();
      assertTrue(warnings.contains("passwords and ACLs"), warnings);
      try (BrokerProcess leader = start("leader", flags)) {
        assertEquals(RECORDS, ask(leader, "consume t"));
        assertTrue(ask(leader, "bucket status").contains("has paused retention"));
        assertEquals("resumed retention\n", ask(leader, "broker resume-retention --yes"));
        Node.await("a healthy bucket", () -> status(leader).path("healthy").asBoolean());
      }
    }
  }

  @Test
  void theAuditTrailReportsARestoreOnce() throws Exception {
    List<String> audit = List.of("-Dminikafka.audit.enabled=true");
    String before;
    try (BrokerProcess original = start("original", audit)) {
      fill(original);
      before = status(original).path("recoveryPointAt").asText();
      original.terminate();
    }
    run(
        0,
        "backup restore --bucket %s --at %s --data-dir %s"
            .formatted(URL, before, dir.resolve("restored")));
    for (int starts = 0; starts < 2; starts++) {
      try (BrokerProcess restored = start("restored", audit)) {
        String gaps = ask(restored, "audit --action audit.gap --output json");
        assertTrue(gaps.matches(".*\"reason\":\"restored\".*\n"), gaps);
        restored.terminate();
      }
    }
  }

  @Test
  void aLossFailsTheRestoreUntilItIsAccepted() throws Exception {
    try (BrokerProcess broker = start("original", List.of());
        Bucket bucket = Buckets.open(URL, garage.environment())) {
      fill(broker);
      for (Bucket.Item part : bucket.list("data/", false, null).objects()) {
        bucket.delete(part.key());
      }
      Node.await("the loss", () -> ask(broker, "bucket status").contains("t-0: offsets 0 to "));
      broker.kill();
      CrashedOwner.skipWait(bucket);
    }
    String restore = "backup restore --bucket %s --data-dir %s".formatted(URL, dir.resolve("new"));
    String error = run(1, restore).err();
    assertTrue(error.contains("t-0: offsets 0 to ") && error.contains("--accept-loss"), error);

    run(0, restore + " --accept-loss");
    try (BrokerProcess broker = start("new", List.of())) {
      String rest =
          WarmCommands.run("consume", "t", "--broker", "127.0.0.1:" + broker.port()).out();
      assertTrue(!rest.isEmpty() && RECORDS.endsWith(rest));
    }
  }

  private BrokerProcess start(String name, List<String> more) throws Exception {
    List<String> flags = new ArrayList<>(more);
    flags.addAll(List.of("--bucket", URL, "-Dminikafka.bucket.recovery-point-interval-ms=1000"));
    return BrokerProcess.startBy(
        S3Server.env(garage.environment()), dir.resolve(name), flags.toArray(String[]::new));
  }

  private void fill(BrokerProcess broker) throws Exception {
    ask(broker, "topic create t --config segment.bytes=1MiB");
    ask(
        broker,
        "produce t --batch 100 --file " + Files.writeString(dir.resolve("records"), RECORDS));
    Node.await("an offload", () -> status(broker).path("remoteBytes").asLong() > 1 << 20);
    awaitRecoveryPoint(broker);
  }

  private void awaitRecoveryPoint(BrokerProcess broker) throws Exception {
    Instant now = Instant.now();
    Node.await(
        "a recovery point",
        () ->
            Instant.parse(status(broker).path("recoveryPointAt").asText(now.toString()))
                .isAfter(now));
  }

  private JsonNode status(BrokerProcess broker) throws Exception {
    return new ObjectMapper().readTree(ask(broker, "bucket status --output json"));
  }

  private String ask(BrokerProcess broker, String line) throws Exception {
    boolean data = line.startsWith("consume") || line.startsWith("produce");
    String address =
        data ? " --broker 127.0.0.1:" + broker.port() : " --admin 127.0.0.1:" + broker.httpPort();
    Launcher.Result result = WarmCommands.run((line + address).split(" "));
    assertEquals(0, result.exitCode(), () -> line + ": " + result);
    return result.out();
  }

  private Launcher.Result run(int exitCode, String line) throws Exception {
    List<String> command = new ArrayList<>(List.of(Launcher.path().toString()));
    command.addAll(List.of(line.split(" ")));
    Launcher.Result result = Launcher.runCommand(garage.environment(), command);
    assertEquals(exitCode, result.exitCode(), () -> line + ": " + result);
    return result;
  }
}
