package io.minikafka.it.bucket;

import static java.util.concurrent.TimeUnit.HOURS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Azurite;
import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.Garage;
import io.minikafka.it.cluster.Volume;
import io.minikafka.it.smallpod.MemoryCgroup;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker in 256 MiB, with default topic settings, takes more than its volume holds and serves it
 * back. It then loses its disk under transactional load, just before a recovery point is due. The
 * test repeats this for each size of {@code -Dbucket.history-mb} and prints the times and memory.
 */
@Chaos
@Timeout(value = 2, unit = HOURS)
class LostDiskIT {
  private static final String HISTORY_MB = System.getProperty("bucket.history-mb", "500,2000");
  private static final int VOLUME_MIB = Integer.getInteger("bucket.volume-mib", 512);
  private static final int PARTITIONS = Integer.getInteger("bucket.partitions", 100);
  private static final Duration INTERVAL =
      Duration.ofSeconds(Long.getLong("bucket.interval-s", 10));
  private static final Duration MAX_LOSS = INTERVAL.plusSeconds(30);

  @Test
  void historyOutgrowsTheVolumeAndSurvivesIt(@TempDir Path dir) throws Exception {
    try (BucketServer server = Azurite.startIfSelected(dir.resolve("bucket"), Garage::start);
        Volume _ = Volume.loop(dir.resolve("volume"), VOLUME_MIB);
        MemoryCgroup cgroup = cgroupOrSkip()) {
      List<String> prefix = new ArrayList<>(BucketServer.env(server.environment()));
      prefix.addAll(cgroup.prefix());
      String interval = "bucket.recovery-point-interval-ms=" + INTERVAL.toMillis();
      try (var broker =
          new BucketBroker(
              server.location("broker"), prefix, dir.resolve("volume/data"), interval)) {
        broker.createTopic("probe", 1, Map.of());
        History history = new History(broker, "history", PARTITIONS, Map.of());
        for (String size : HISTORY_MB.split(",", -1)) {
          Stopwatch watch = new Stopwatch(size + " MB", cgroup);
          history.fillTo(Long.parseLong(size));
          watch.print("written");
          broker.awaitOffload();
          watch.print("offloaded");
          history.verify();
          watch.print("read");
          loseDisk(broker, "payments-" + size, watch);
          history.expectGap();
          history.verify();
          watch.print("read after the restore");
          assertEquals(0, broker.metric("problems"));
        }
        broker.stop();
      }
    }
  }

  private static void loseDisk(BucketBroker broker, String name, Stopwatch watch) throws Exception {
    try (var transactions = new Transactions(broker, name)) {
      broker.await("transactions", () -> transactions.committed() > 0);
      broker.awaitRecoveryPoint();
      broker.await(
          "an old recovery point",
          () -> broker.metric("recovery_point_age_seconds") > 0.9 * INTERVAL.toSeconds());
      double pointMb = broker.metric("recovery_point_bytes") / 1e6;
      int committed = transactions.committed();
      broker.killAndDeleteData();
      transactions.stop();
      watch.print("disk deleted after %d transactions".formatted(committed));

      broker.restore();
      try (var producer = broker.producer(Map.of())) {
        producer.send(new ProducerRecord<>("probe", new byte[1])).get();
      }
      watch.print("restored %.0f MB and acknowledged a record".formatted(pointMb));
      Duration lost = transactions.verifyRestored();
      watch.print(
          "transactions are whole; the last %.1f s are lost".formatted(lost.toMillis() / 1e3));
      assertTrue(lost.compareTo(MAX_LOSS) <= 0, "lost " + lost);
    }
  }

  static MemoryCgroup cgroupOrSkip() {
    try {
      return new MemoryCgroup(256 << 20);
    } catch (IOException e) {
      return Assumptions.abort(e.getMessage());
    }
  }

  private static final class Stopwatch {
    private final String round;
    private final MemoryCgroup cgroup;
    private long startNanos = System.nanoTime();

    Stopwatch(String round, MemoryCgroup cgroup) {
      this.round = round;
      this.cgroup = cgroup;
    }

    void print(String step) throws IOException {
      System.out.printf(
          "RESULT %s: %s: %.1f s, %d MiB anonymous memory%n",
          round, step, (System.nanoTime() - startNanos) / 1e9, cgroup.anonymousBytes() >> 20);
      startNanos = System.nanoTime();
    }
  }
}
