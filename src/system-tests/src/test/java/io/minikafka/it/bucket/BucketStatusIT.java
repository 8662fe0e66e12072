package io.minikafka.it.bucket;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a bucket: the command, the metrics, the console and startup errors. */
@Timeout(300)
class BucketStatusIT {
  private static final String URL = S3Server.url("status");

  @TempDir Path dir;

  @Test
  void reportsAnOffloadAnOutageAndAWrongKey() throws Exception {
    Path data = dir.resolve("data");
    try (Garage garage = Garage.start(dir.resolve("garage"));
        BucketProxy proxy = new BucketProxy(garage)) {
      try (BrokerProcess broker = start(proxy.environment(), data)) {
        produce(broker);
        await(() -> metric(broker, "remote_bytes") > 0 && metric(broker, "problems") == 0);
        assertHealthy(broker);

        proxy.stop();
        Launcher.Result outage = run(broker, "bucket", "status", "--check");
        assertEquals(1, outage.exitCode(), outage::toString);
        assertContains(outage.out(), "the bucket cannot be used");
        assertEquals(200, broker.status("/q/health/ready"));
        assertEquals(1, broker.terminate());
        assertContains(broker.output(), "stopped without a last recovery point");
      }

      Map<String, String> keyFile = new HashMap<>(garage.environment());
      Path secret =
          Files.writeString(dir.resolve("secret"), keyFile.remove("AWS_SECRET_ACCESS_KEY"));
      keyFile.put("AWS_SECRET_ACCESS_KEY_FILE", secret.toString());
      try (BrokerProcess broker = start(keyFile, data)) {
        Files.writeString(secret, "not-the-secret");
        await(() -> metric(broker, "failures_total{task=\"recovery-point\"}") > 0);
        Launcher.Result status = run(broker, "bucket", "status");
        assertEquals(0, status.exitCode(), status::toString);
        assertContains(status.out(), "AWS_SECRET_ACCESS_KEY");
        assertContains(broker.body("/ui/"), "AWS_SECRET_ACCESS_KEY");
        assertContains(broker.output(), "AWS_SECRET_ACCESS_KEY");
        assertFalse((status.out() + broker.output()).contains("not-the-secret"));
      }
    }

    try (BrokerProcess broker = BrokerProcess.launch(data)) {
      assertEquals(1, broker.exitCode());
      assertContains(broker.output(), "add --bucket");
    }
  }

  @Test
  void aBrokerWithoutABucketLoadsNoneOfItsClassesAndFailsTheCheck() throws Exception {
    Path classes = dir.resolve("classes");
    List<String> logClasses =
        List.of(
            "env",
            "JAVA_OPTS=-XX:TieredStopAtLevel=1 -XX:AOTMode=off -Xlog:class+load:file=" + classes);
    try (BrokerProcess broker = BrokerProcess.startBy(logClasses, dir.resolve("data"))) {
      List<String> loaded = Files.readAllLines(classes);
      assertTrue(loaded.stream().anyMatch(line -> line.contains("minikafka.app.Engine ")));
      String ofABucket =
          ".*(awssdk|minikafka\\.(app\\.bucket|bucket\\.s3|log\\.recoverypoint))\\..*";
      assertEquals(List.of(), loaded.stream().filter(line -> line.matches(ofABucket)).toList());

      Launcher.Result status = run(broker, "bucket", "status", "--check");
      assertEquals(1, status.exitCode(), status::toString);
      assertContains(status.out(), "this broker has no bucket");
      assertContains(broker.body("/ui/bucket"), "This broker has no bucket");
      assertFalse(broker.body("/q/metrics").contains("minikafka_bucket_"));
    }
  }

  private static void assertHealthy(BrokerProcess broker) throws Exception {
    Launcher.Result check = run(broker, "bucket", "status", "--check", "--output", "json");
    assertEquals(0, check.exitCode(), check::toString);
    JsonNode status = new ObjectMapper().readTree(check.out());
    assertEquals(URL, status.get("url").asText());
    assertEquals("owner", status.get("ownership").asText());
    assertTrue(status.get("recoveryPointAgeSeconds").isNumber(), check::out);
    assertTrue(status.get("remoteBytes").asLong() > 0, check::out);
    assertTrue(
        status.get("uploadedBytes").asLong() > status.get("remoteBytes").asLong(), check::out);
    assertEquals(1, metric(broker, "owner"));
    assertTrue(metric(broker, "requests_total{operation=\"put\"}") > 0);
    assertContains(broker.body("/ui/bucket"), URL);
    assertContains(run(broker, "topic", "describe", "events").out(), " local, ");
    assertContains(
        run(broker, "topic", "describe", "events", "--output=json").out(), "remoteBytes");
    assertContains(broker.body("/ui/topics"), "Local");
    assertContains(broker.body("/ui/topics/events"), "of it in the bucket");
  }

  private static BrokerProcess start(Map<String, String> environment, Path data) throws Exception {
    return BrokerProcess.startBy(
        S3Server.env(environment),
        data,
        "--bucket=" + URL,
        "-Dminikafka.shutdown.flush-timeout-ms=3s",
        "-Dminikafka.bucket.recovery-point-interval-ms=1s",
        "-Dminikafka.topics=events:1:segment.bytes=65536");
  }

  private void produce(BrokerProcess broker) throws Exception {
    Path records =
        Files.writeString(dir.resolve("records"), ("x".repeat(1_000) + "\n").repeat(500));
    Launcher.Result result =
        WarmCommands.run(
            "produce",
            "events",
            "--batch=20",
            "--file=" + records,
            "--broker=127.0.0.1:" + broker.port());
    assertEquals(0, result.exitCode(), result::toString);
  }

  private static Launcher.Result run(BrokerProcess broker, String... words) throws Exception {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--admin=127.0.0.1:" + broker.httpPort());
    return WarmCommands.run(all.toArray(String[]::new));
  }

  private static double metric(BrokerProcess broker, String name)
      throws IOException, InterruptedException {
    String start = "minikafka_bucket_" + name + " ";
    return broker
        .body("/q/metrics")
        .lines()
        .filter(line -> line.startsWith(start))
        .mapToDouble(line -> Double.parseDouble(line.substring(start.length())))
        .findFirst()
        .orElseThrow();
  }

  private static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }
}
