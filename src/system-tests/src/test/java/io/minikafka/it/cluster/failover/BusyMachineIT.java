package io.minikafka.it.cluster.failover;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Background;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Traffic;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * With the timeouts of production, a leader that is only busy keeps its place, and every node stays
 * ready.
 */
@Chaos
class BusyMachineIT {
  private static final int BUSY_S = 60;
  private static final int SPINNERS_PER_CORE = 4;

  @TempDir Path root;
  private final List<Background> load = new ArrayList<>();

  @AfterEach
  void stopLoad() {
    load.forEach(Background::close);
  }

  @Test
  void saturatedCoresAndAProducerAtFullSpeedCauseNoFailover() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<Operator> probes = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        int port = FreePorts.next();
        cluster.addStorage().start("--bootstrap", "--http-port=" + port);
        probes.add(new Operator("127.0.0.1:" + port));
      }
      for (Node node : cluster.storage()) {
        node.awaitOutput(" serves: ");
      }
      Broker leader = cluster.addBroker();
      Broker standby = cluster.addBroker();
      leader.node().start().awaitOutput(" serves: ");
      standby.node().start().awaitOutput(" stands by: ");
      probes.add(new Operator(standby.adminAddress()));
      Operator operator = new Operator(leader.adminAddress());
      long failovers = operator.awaitHealthy().getFailoverCount();
      operator.run(0, "topic create flood --config retention.bytes=268435456");

      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        load.add(new Background("flood", () -> flood(cluster.dataAddresses())));
        for (int i = 0; i < SPINNERS_PER_CORE * Runtime.getRuntime().availableProcessors(); i++) {
          load.add(new Background("spinner", BusyMachineIT::spin));
        }
        long end = System.nanoTime() + SECONDS.toNanos(BUSY_S);
        while (System.nanoTime() - end < 0) {
          load.forEach(Background::check);
          assertTrue(leader.node().isAlive(), "the leader has ended");
          assertFalse(standby.hasTakenOver(), "the standby has taken over");
          for (Operator probe : probes) {
            assertTrue(probe.isReady(), probe + " is not ready");
          }
          assertEquals(List.of(), operator.status().getWarningsList());
          traffic.awaitProgress();
        }
        stopLoad();
        traffic.stopAndVerify();
      }
      assertEquals(failovers, operator.awaitHealthy().getFailoverCount());
    }
  }

  private static void flood(String servers) throws Exception {
    var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers, "batch.size", 512 << 10),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    try {
      byte[] value = new byte[64 << 10];
      while (!Thread.currentThread().isInterrupted()) {
        for (int i = 0; i < 255; i++) {
          var _ = producer.send(new ProducerRecord<>("flood", value));
        }
        producer.send(new ProducerRecord<>("flood", value)).get();
      }
    } finally {
      Thread.interrupted();
      producer.close(Duration.ZERO);
    }
  }

  private static void spin() {
    while (!Thread.currentThread().isInterrupted()) {
      Thread.onSpinWait();
    }
  }
}
