package io.minikafka.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.it.smallpod.Workload;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Poll;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The kernel's memory for the sockets of a broker in 256 MiB. The tests read it with {@code ss},
 * because a limit of cgroup v1 does not count it.
 */
@Timeout(600)
class SocketMemoryIT {
  private static final List<String> SMALL = List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m");
  private static final int PRODUCERS = 80;
  private static final int REQUESTS_IN_FLIGHT = 5;
  private static final int ACKNOWLEDGED_REQUESTS = 240;

  @BeforeEach
  void needsSs() {
    TestTools.require("ss");
  }

  @Test
  void connectionsOfEveryListenerHaveAFixedReceiveBuffer(@TempDir Path dir) throws Exception {
    int otherPort = FreePorts.next();
    String listener = "-Dminikafka.listeners=OTHER://127.0.0.1:" + otherPort;
    try (var broker = BrokerProcess.startBy(SMALL, dir.resolve("data"), listener)) {
      for (int port : List.of(broker.port(), otherPort, broker.httpPort())) {
        try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
          // Shows what this machine's rmem_max allows. Java reports half of the kernel's value.
          client.setReceiveBufferSize(208 << 10);
          String filter = "sport = :" + port + " and dport = :" + client.getLocalPort();
          new Poll(30, 50)
              .untilEqual(
                  2L * client.getReceiveBufferSize(),
                  () -> sum(",rb(\\d+)", sockets(filter)),
                  () -> sockets(filter));
        }
      }
    }
  }

  @Test
  @Chaos
  void saturatingProducersFitIntoTheContainer(@TempDir Path dir) throws Exception {
    try (var broker = BrokerProcess.startBy(SMALL, dir.resolve("data"))) {
      String admin = "127.0.0.1:" + broker.httpPort();
      assertEquals(0, WarmCommands.run("topic", "create", "t", "--admin", admin).exitCode());
      var load = new Workload();
      for (int i = 0; i < PRODUCERS; i++) {
        load.start("producer-" + i, () -> produce(load, broker.port()));
      }

      var figures = load.figures();
      List<Throwable> failures;
      try {
        while (figures.getOrDefault("acknowledged", 0L) < ACKNOWLEDGED_REQUESTS
            && load.pause(100)) {
          recordPeaks(load, broker);
        }
      } finally {
        load.count("finished", 1);
        broker.kill();
        failures = load.stop();
        System.out.println(figures);
      }

      if (!failures.isEmpty()) {
        throw new AssertionError(broker.output(), failures.getFirst());
      }
      assertTrue(figures.get("total MiB") < 256, figures::toString);
      assertTrue(figures.get("socket MiB") <= PRODUCERS / 2, figures::toString);
      assertTrue(figures.get("socket MiB") >= 8, () -> "not saturated: " + figures);
    }
  }

  private static void recordPeaks(Workload load, BrokerProcess broker) throws Exception {
    String status = Files.readString(Path.of("/proc/" + broker.pid() + "/status"));
    long anonymousBytes = sum("RssAnon:\\s*(\\d+)", status) << 10;
    // Received, reserved and queued for sending: what cgroup v2 counts as "sock".
    long socketBytes = sum("[(,][rfw](\\d+)", sockets("sport = :" + broker.port()));
    load.max("socket MiB", socketBytes >> 20);
    load.max("total MiB", (anonymousBytes + socketBytes) >> 20);
  }

  private static void produce(Workload load, int port) throws IOException, InterruptedException {
    var request =
        new DataRequests("t", Uuid.ZERO_UUID)
            .produce(-1, DataRequests.batch("none", "x".repeat(1_000_000)));
    try (var producer = new KafkaWire(port)) {
      for (int sent = 1; load.pause(0); sent++) {
        producer.send(request, 12);
        if (sent >= REQUESTS_IN_FLIGHT) {
          assertEquals(Errors.NONE, DataRequests.error(producer.receive()));
          load.count("acknowledged", 1);
        }
      }
    } catch (IOException e) {
      // The test ends by killing the broker.
      if (!load.figures().containsKey("finished")) {
        throw e;
      }
    }
  }

  private static String sockets(String filter) throws IOException, InterruptedException {
    Process ss = new ProcessBuilder("ss", "-tmn", filter).redirectErrorStream(true).start();
    String output = new String(ss.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, ss.waitFor(), output);
    return output;
  }

  private static long sum(String numberPattern, String text) {
    return Pattern.compile(numberPattern)
        .matcher(text)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }
}
