package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.bucket.gcs.GcsServer;
import io.minikafka.bucket.gcs.GoogleTokenServer;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Brokers on the mock of Google Cloud Storage, with its tokens and its write limit. */
@Chaos
@Timeout(600)
class GoogleCloudIT extends BrokersOnBucket {
  private static final String AGE = "minikafka_bucket_recovery_point_age_seconds ";

  @AutoClose private final GcsServer server = new GcsServer();

  GoogleCloudIT() throws IOException {
    bucket = Buckets.open(GcsServer.url("events"), server.environment());
  }

  @Override
  String url() {
    return GcsServer.url("events");
  }

  @Override
  Map<String, String> environment() {
    return server.environment();
  }

  @Test
  void aBrokerWithAKeyFileIsRestoredAfterLosingItsDisk() throws Exception {
    Path file = Files.writeString(root.resolve("key.json"), "" + server.tokens.serviceAccountKey());
    String key = "GOOGLE_APPLICATION_CREDENTIALS=" + file;
    Broker first =
        new Broker(
            "a",
            "--bucket",
            key,
            "--segment-bytes=65536",
            "-Dminikafka.bucket.recovery-point-interval-ms=500",
            "QUARKUS_LOG_LEVEL=DEBUG");
    first.serves().produce(300);
    await(() -> !keys("data/").isEmpty());
    server.tokens.expireTokens();
    awaitRecoveryPoint(first.produce(20));
    first.kill();
    assertFalse(first.output().contains(GoogleTokenServer.SECRET), first.output());

    new Broker("b", "--bucket", key, RESTORE).serves().hasAllRecords().produce(5).stop();
    run(0, "backup", "restore", "--bucket", url(), "--data-dir=" + root.resolve("c"), key);
    new Broker("c", "--bucket", key).serves().hasAllRecords().stop();

    server.tokens.deleteKeys();
    new Broker("d", "--bucket", key).refuses("the key or login is wrong or revoked");
    new Broker("d", "--bucket=gs://mistyped/events").refuses("the bucket mistyped does not exist");
  }

  @Test
  void aClusterWithWorkloadIdentityFailsOverHandsOverAndIsRestored() throws Exception {
    List<Broker> both = List.of(new Broker("a", "--cluster"), new Broker("b", "--cluster"));
    Broker leader = leaderOf(both);
    Broker standby = both.get(1 - both.indexOf(leader)).prints(" stands by: ");
    leader.produce(20);
    server.tokens.expireTokens();
    leader.produce(20).kill();
    standby.serves().hasAllRecords().produce(5);

    Broker third = new Broker("c", "--cluster").prints(" stands by: ");
    standby.stop();
    third.serves().produce(5).kill();
    new Broker("d", "--cluster").serves().hasAllRecords().produce(5).stop();

    run(0, "backup", "restore", "--bucket", url(), "--cluster", url());
    new Broker("e", "--cluster").serves().produce(5).hasAllRecords();
  }

  /** Waits until a restore would return everything that has been acknowledged. */
  private static void awaitRecoveryPoint(Broker broker) throws Exception {
    long start = System.nanoTime();
    await(() -> {
      double waitedSeconds = (System.nanoTime() - start) / 1e9;
      return broker
          .get("/q/metrics")
          .body()
          .lines()
          .filter(line -> line.startsWith(AGE))
          .anyMatch(line -> Double.parseDouble(line.substring(AGE.length())) < waitedSeconds);
    });
  }
}
