package io.minikafka.frontend.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.api.BugDetectors;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Fuzz;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends arbitrary bytes to a broker: detection, framing, decoding and the handlers. */
@Extended
class RequestFuzzTest {
  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private static DataRequests topic;
  private static KafkaWire bystander;

  @BeforeAll
  static void start() throws IOException {
    broker = EmbeddedBroker.start(directory, "kafka.auto-create-topics", "false");
    topic = DataRequests.create(broker, "t", 1);
    bystander = new KafkaWire(broker.port());
    bystander.call(new ApiVersionsRequestData(), 0);
  }

  @AfterAll
  static void stop() throws IOException {
    bystander.close();
    broker.close();
  }

  static Stream<byte[]> seeds() {
    var samples = new SampleRequests(topic.name(), topic.id(), 0);
    return Stream.of(
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.METADATA,
            ApiKeys.API_VERSIONS,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.DESCRIBE_CONFIGS)
        .flatMap(api ->
            api.allVersions().stream()
                .map(version -> KafkaWire.frame(samples.of(api, version), version, 1)));
  }

  @Fuzz
  @MethodSource("seeds")
  @FuzzTest(maxDuration = "60s")
  void fuzz(byte[] input) throws Exception {
    String loopback = InetAddress.getLoopbackAddress().getHostName();
    try (var _ =
        BugDetectors.allowNetworkConnections(
            (host, port) -> host.equals(loopback) && port == broker.port())) {
      sendAndCheck(input == null ? new byte[0] : input);
    }
  }

  @Test
  void mutatedRequestsDisturbNobody() throws Exception {
    Random random = new Random(17);
    for (byte[] seed : seeds().toList()) {
      for (int i = 0; i < 8; i++) {
        byte[] input = seed.clone();
        input[random.nextInt(input.length)] =
            (byte) (random.nextBoolean() ? random.nextInt(3) - 1 : random.nextInt());
        sendAndCheck(input);
      }
    }
  }

  private static void sendAndCheck(byte[] input) throws Exception {
    try (var _ = new UnexpectedErrors();
        var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
      socket.setSoTimeout(30_000);
      try {
        socket.getOutputStream().write(input);
        socket.shutdownOutput();
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (SocketException reset) {
        // The broker closed the connection before it had read everything.
      }
      assertEquals(
          0, bystander.<ApiVersionsResponseData>call(new ApiVersionsRequestData(), 0).errorCode());
      broker.awaitGauge("minikafka.in.flight", 0);
    }
  }
}
