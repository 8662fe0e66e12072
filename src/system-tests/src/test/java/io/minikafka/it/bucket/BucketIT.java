package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
class BucketIT {
  @Test
  void aBrokerServesItsHistoryAndWholeTransactionsAfterLosingItsDisk(@TempDir Path dir)
      throws Exception {
    try (Garage garage = Garage.start(dir.resolve("garage"));
        var broker =
            new BucketBroker(
                S3Server.env(garage.environment()),
                dir.resolve("data"),
                "bucket.recovery-point-interval-ms=500");
        var transactions = new Transactions(broker, "payments")) {
      History history = new History(broker, "history", 2, Map.of("segment.bytes", "500000"));
      history.fillTo(6);
      broker.await("the offload", () -> broker.metric("remote_bytes") > 4_000_000);
      broker.await("transactions", () -> transactions.committed() >= 10);
      broker.awaitRecoveryPoint();

      broker.killAndDeleteData();
      transactions.stop();
      broker.restore();

      transactions.verifyRestored();
      history.verify();
      assertTrue(broker.metric("remote_bytes") > 4_000_000);
      history.expectGap();
      history.fillTo(7);
      history.verify();
    }
  }
}
