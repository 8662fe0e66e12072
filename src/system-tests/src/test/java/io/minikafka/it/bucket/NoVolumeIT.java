package io.minikafka.it.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EngineBench;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker process whose data directory ends with it. */
@Chaos
@Timeout(1800)
class NoVolumeIT {
  private static final int REPLACEMENTS = Integer.getInteger("bucket.replacements", 10);
  private static final String PYTHON = System.getProperty("interop.python", "/usr/bin/python3");

  @TempDir Path dir;
  @AutoClose private Garage garage;
  @AutoClose private BucketProxy proxy;
  @AutoClose private BucketBroker broker;

  private void start(String... settings) throws Exception {
    garage = Garage.start(dir.resolve("garage"));
    proxy = new BucketProxy(garage);
    broker = new BucketBroker(S3Server.env(proxy.environment()), dir.resolve("data"), settings);
    broker.await("a healthy bucket", () -> broker.metric("problems") == 0);
  }

  @Test
  void plannedReplacementsLoseAndSkipNothing() throws Exception {
    TestTools.require(
        Files.isExecutable(Path.of(PYTHON))
            && new ProcessBuilder(PYTHON, "-c", "import confluent_kafka").start().waitFor() == 0,
        "python3-confluent-kafka");
    start("bucket.require-ownership=true");
    broker.createTopic("rd", 1 + REPLACEMENTS, Map.of());
    String address = "127.0.0.1:" + broker.process().port();
    Process python =
        new ProcessBuilder(PYTHON, "-Bu", "src/system-tests/programs/replaced_broker.py", address)
            .redirectOutput(dir.resolve("out").toFile())
            .redirectError(dir.resolve("err").toFile())
            .start();
    try (var load = new ReplacementLoad(address);
        var quiet = broker.producer(Map.of())) {
      load.awaitProgress();
      awaitRecords(python, 0, 100);
      for (int round = 1; round <= REPLACEMENTS; round++) {
        if (round % 3 == 1) {
          proxy.stop();
          CompletableFuture.delayedExecutor(3, SECONDS).execute(proxy::resume);
        }
        broker.stop();
        broker.killAndDeleteData();
        broker.restore();
        // The librdkafka group has no commit for this partition.
        quiet.send(new ProducerRecord<>("rd", round, null, "0".getBytes(UTF_8))).get();
        load.awaitProgress();
        awaitRecords(python, round, 1);
        awaitRecords(python, 0, received(0) + 20);
      }
      System.out.println("RESULT " + load.figures() + ", librdkafka read " + received(0));
    } finally {
      python.destroyForcibly().waitFor();
    }
  }

  @Test
  void aStopWithoutALastPointIsNotClean() throws Exception {
    start("shutdown.flush-timeout-ms=3000");
    proxy.stop();

    assertEquals(1, broker.process().terminate());

    String output = broker.process().output();
    assertTrue(output.contains("stopped without a last recovery point"), output);
    assertFalse(output.contains("stopped cleanly"), output);
  }

  @Test
  void aBrokerThatLosesItsPrefixTakesNoWritesUntilItClaimsIt() throws Exception {
    start("bucket.require-ownership=true", "bucket.recovery-point-interval-ms=600000");
    broker.createTopic("t", 1, Map.of());
    try (var producer = broker.producer(Map.of());
        Bucket client = Buckets.open(S3Server.url("broker"), proxy.environment())) {
      new BucketRestore(client, Runnable::run, System::nanoTime)
          .runIfEmpty(new LocalDisk(), dir.resolve("other"));
      var _ = producer.send(new ProducerRecord<>("t", new byte[1]));
      EngineBench.await(() -> broker.process().status("/q/health/ready") == 503);

      var held = producer.send(new ProducerRecord<>("t", new byte[1]));
      String error = admin(1, "log", "append", "t", "0", "--value", "x");
      assertTrue(error.contains("does not own"), error);
      admin(0, "backup", "create", dir.resolve("rescued").toString());
      assertEquals(200, broker.process().status("/q/health/live"));
      assertFalse(held.isDone());

      admin(0, "bucket", "claim", "--yes");
      assertEquals(1, held.get().offset());
      assertEquals(200, broker.process().status("/q/health/ready"));
    }
  }

  private String admin(int exitCode, String... command) throws Exception {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(List.of("--admin", "127.0.0.1:" + broker.process().httpPort()));
    all.addFirst(System.getProperty("it.launcher", "target/minikafka"));
    Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(exitCode, process.waitFor(), output);
    return output;
  }

  private void awaitRecords(Process python, int partition, long count) throws Exception {
    broker.await(
        "librdkafka's records of partition " + partition,
        () -> !python.isAlive() || received(partition) >= count);
    assertTrue(python.isAlive(), Files.readString(dir.resolve("err")));
  }

  private long received(int partition) throws IOException {
    return Files.readAllLines(dir.resolve("out")).stream()
        .filter(line -> line.startsWith(partition + " "))
        .count();
  }
}
