package io.minikafka.net;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static io.minikafka.frontend.kafka.DataRequests.listed;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.result.Result;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Producers with acks=0 that disconnect while their requests wait. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only epoll reports the end of a paused socket")
class DisconnectedProducersTest {
  private static final String[] SETTINGS = {
    "net.max-frame-bytes", "1048576",
    "net.connection-in-flight-bytes", "2097152",
    "net.total-in-flight-bytes", "2097152"
  };

  @Parameter boolean usesTls;
  @TempDir Path directory;
  private SSLContext tls;
  private EmbeddedBroker broker;
  private DataRequests topic;

  @BeforeEach
  void start() throws Exception {
    Path data = directory.resolve("data");
    if (usesTls) {
      var ca = TestCertificate.ca(directory, "ca", TestCertificate.EC);
      tls = ca.trustingContext();
      broker = EmbeddedBroker.startWithTls(data, ca.issue("broker", 1), SETTINGS);
    } else {
      broker = EmbeddedBroker.start(data, SETTINGS);
    }
    topic = DataRequests.create(broker, "events", 1);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void everyRecordIsStoredAlthoughTheirRequestsFarExceedTheMemory() throws Exception {
    int producers = 16;
    int requests = 16;
    byte[] request = produce(200_000);
    Callable<Void> producer =
        () -> {
          try (var wire = connect()) {
            for (int i = 0; i < requests; i++) {
              wire.write(request);
            }
          }
          return null;
        };

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var done : threads.invokeAll(Collections.nCopies(producers, producer))) {
        done.get();
      }
    }

    Poll.await(() -> connections().isEmpty());
    awaitEndOffset(producers * requests);
  }

  @Test
  void waitingRequestsStayInTheSocket() throws Exception {
    try (var socket = socket()) {
      long receivedBytes = endInputWhilePaused(socket, 6);

      // One read of at most 16 KiB, and the rest of a TLS record.
      assertTrue(receivedBytes <= 32 << 10, receivedBytes + " bytes");
      try (var wire = connect()) {
        wire.call(topic.produce(-1, batch("none", "ends the pause")), 13);
      }
      Poll.await(() -> connections().isEmpty());
      awaitEndOffset(7);
    }
  }

  @Test
  void stoppingDoesNotWaitForADisconnectedProducer() throws Exception {
    broker.restart("shutdown.drain-timeout-ms", "600000");
    try (var socket = socket()) {
      endInputWhilePaused(socket, 6);

      assertTimeoutPreemptively(Duration.ofMinutes(1), broker::stop);
    }
  }

  /** Returns the bytes that the broker reads while it is paused. */
  private long endInputWhilePaused(Socket socket, int requests) throws Exception {
    var wire = new KafkaWire(socket);
    byte[] request = produce(10_000);
    // A request that waits for a parked fetch pauses the connection.
    wire.send(topic.fetch(0).setMinBytes(1).setMaxWaitMs(600_000), 18);
    wire.send(topic.listOffsets(-1), 7);
    wire.write(request);
    Poll.await(() -> connections().stream().anyMatch(ConnectionDescription::held));
    long before = receivedBytes();
    for (int i = 1; i < requests; i++) {
      wire.write(request);
    }
    socket.shutdownOutput();
    Poll.await(() -> receivedBytes() > before);
    return receivedBytes() - before;
  }

  private long receivedBytes() {
    return connections().getFirst().receivedBytes();
  }

  private byte[] produce(int valueBytes) {
    return KafkaWire.frame(topic.produce(0, batch("none", "x".repeat(valueBytes))), 13, 0);
  }

  private void awaitEndOffset(long expected) throws Exception {
    try (var wire = connect()) {
      Poll.await(() -> listed(wire.call(topic.listOffsets(-1), 7)).offset() == expected);
    }
  }

  /** The response also brings TLS's session tickets. Closing with those unread would reset. */
  private KafkaWire connect() throws IOException {
    var wire = new KafkaWire(socket());
    wire.call(new ApiVersionsRequestData(), 0);
    return wire;
  }

  private Socket socket() throws IOException {
    var factory = usesTls ? tls.getSocketFactory() : SocketFactory.getDefault();
    return factory.createSocket("localhost", broker.port());
  }

  private List<ConnectionDescription> connections() {
    var page = broker.controls().broker().connections(100, 0).join();
    return page instanceof Result.Done(var value) ? value.connections() : List.of();
  }
}
