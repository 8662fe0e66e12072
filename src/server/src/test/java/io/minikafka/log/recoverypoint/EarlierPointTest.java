package io.minikafka.log.recoverypoint;

import static io.minikafka.app.EngineBench.await;
import static io.minikafka.log.recoverypoint.RestoreRig.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Returns a whole broker to an earlier time, as docs/recover/undo.md describes. */
@Timeout(120)
@Extended
class EarlierPointTest {
  @TempDir Path root;

  @Test
  void aConsumerOfAnAbandonedEpochSeesTheTruncation() throws Exception {
    try (RestoreRig rig = new RestoreRig(root)) {
      Instant earlier = rig.awaitPoint();
      rig.produce(5, 6);
      restoreInPlace(rig, Optional.empty());
      rig.produce(6, 7);
      try (var consumer =
          rig.broker.consumer("auto.offset.reset", "none", "fetch.max.wait.ms", "20")) {
        consumer.assign(List.of(PARTITION));
        consumer.seek(PARTITION, 6);
        await(() -> !consumer.poll(Duration.ofMillis(20)).isEmpty());

        restoreInPlace(rig, Optional.of(earlier));
        rig.produce(10, 13);

        var truncation =
            assertThrows(LogTruncationException.class, () -> consumer.poll(Duration.ofMinutes(1)));
        assertEquals(5, truncation.divergentOffsets().get(PARTITION).offset());
      }
      assertEquals(List.of(0, 1, 2, 3, 4, 10, 11, 12), rig.consume());
      assertTrue(rig.admin().status().problems().toString().contains("resume-retention"));
      rig.broker.awaitGauge("minikafka.bucket.retention.paused", 1);
      for (boolean dryRun : List.of(true, false)) {
        var held =
            rig.broker.controls().broker().resumeRetention(Caller.BROKER, List.of(), dryRun).join();
        assertEquals(Result.done(true), held.map(Optional::isPresent));
      }
      await(() -> rig.admin().status().problems().isEmpty());
    }
  }

  @Test
  void anArchiveOfAPausedBrokerStartsWithoutABucket() throws Exception {
    try (RestoreRig rig = new RestoreRig(root)) {
      restoreInPlace(rig, Optional.of(rig.awaitPoint()));
      Path plain = root.resolve("plain");
      new Restore(new LocalDisk(), plain).run(new ByteArrayInputStream(rig.broker.archive()));
      rig.close();

      rig.broker = EmbeddedBroker.start(plain);

      assertEquals(List.of(0, 1, 2, 3, 4), rig.consume());
      for (boolean paused : List.of(true, false)) {
        var held =
            rig.broker.controls().broker().resumeRetention(Caller.BROKER, List.of(), false).join();
        assertEquals(Result.done(paused), held.map(Optional::isPresent));
      }
    }
  }

  private void restoreInPlace(RestoreRig rig, Optional<Instant> at) throws IOException {
    rig.broker.stop();
    Disk.deleteTree(new LocalDisk(), root.resolve("first"));
    new Restore(new LocalDisk(), root.resolve("first"))
        .run(rig.restore().open(new BucketRestore.Options(true, at, false)));
    rig.broker.restart();
  }
}
