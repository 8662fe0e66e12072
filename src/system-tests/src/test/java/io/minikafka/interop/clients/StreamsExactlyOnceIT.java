package io.minikafka.interop.clients;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Streams application moves amounts between accounts while it and the broker are killed. */
@Chaos
@Timeout(1200)
class StreamsExactlyOnceIT {
  private static final int KILLS = 30;

  @TempDir Path dir;
  private BrokerProcess broker;
  private Bank bank;

  @BeforeEach
  void start() throws Exception {
    broker = BrokerProcess.start(dir.resolve("data"), "-Dminikafka.kafka.default-partitions=2");
    String address = "127.0.0.1:" + broker.port();
    bank = new Bank(Map.of("bootstrap.servers", address, "reconnect.backoff.max.ms", 200), dir);
  }

  @AfterEach
  void stop() {
    try (var _ = broker) {
      if (bank != null) {
        bank.close();
      }
    }
  }

  @Test
  void balancesAreExactAfter30Sigkills() throws Exception {
    bank.startApplication();
    Random delays = new Random(2);
    for (int kill = 0; kill < KILLS; kill++) {
      awaitProgressUnderLoad();
      // Progress shows just after a commit. Move on to another point of the next transaction.
      for (int i = delays.nextInt(30); i > 0; i--) {
        bank.sendTransfer();
        Thread.sleep(5);
      }
      System.out.printf("kill %d after %d transfers%n", kill + 1, bank.sent());
      if (kill % 2 == 0) {
        broker.kill();
        broker = broker.restart(dir.resolve("data"));
      } else {
        bank.killApplication();
        bank.startApplication();
      }
    }
    awaitProgressUnderLoad();
    bank.verify();
  }

  /** Keeps sending until the application has committed more than had been sent before. */
  private void awaitProgressUnderLoad() throws Exception {
    int before = bank.sent();
    bank.readUntil(() -> {
      bank.sendTransfer();
      return bank.applied() > before;
    });
  }
}
