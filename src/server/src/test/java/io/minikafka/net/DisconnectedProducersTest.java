package io.minikafka.net;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static io.minikafka.frontend.kafka.DataRequests.listed;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.RequestHeap;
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
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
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
import org.junit.jupiter.params.ParameterizedTest;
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
          try (var client = client()) {
            var wire = greet(client);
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
    awaitEndOffset((long) producers * requests);
  }

  @Test
  void waitingRequestsStayInTheSocket() throws Exception {
    long receivedBytes = disconnectWhilePaused(6);

    // One read of at most 16 KiB, and the rest of a TLS record.
    assertTrue(receivedBytes <= 32 << 10, receivedBytes + " bytes");
    endPause();
    Poll.await(() -> connections().isEmpty());
    awaitEndOffset(8);
  }

  /** A response or TLS's close_notify would make the closed socket reset the connection. */
  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void brokerDoesNotProvokeAResetWhileRequestsWait(int requests) throws Exception {
    try (var client = client()) {
      var wire = greet(client);
      wire.write(produce(10));
      awaitEndOffset(1);
      pauseUntilRecord(wire, 1);
      pauseUntilRecord(wire, 2);
      for (int i = 0; i < requests; i++) {
        wire.write(produce(10_000));
      }
      Poll.await(() -> connections().getFirst().held());
    }

    for (int i = 0; i < 2; i++) {
      assertStaysConnected();
      endPause();
    }

    awaitEndOffset(requests + 3);
  }

  /** As kcat does, which repeats its request for metadata and does not await the response. */
  @Test
  void metadataRequestBeforeTheFirstRecordsProvokesNoReset() throws Exception {
    NetMemory memory = (NetMemory) broker.data().pool();
    try (var client = client()) {
      var wire = greet(client);
      memory.addToFrames(memory.limitBytes());
      memory.addAnswers(memory.limitBytes());
      wire.send(new MetadataRequestData().setTopics(List.of()), 12);
      Poll.await(() -> connections().getFirst().held());
      wire.write(produce(30_000));
    }
    assertStaysConnected();

    // Responses hold back only large requests, so the records still wait after the metadata.
    memory.release(memory.limitBytes() / 2);
    Poll.await(() -> connections().getFirst().requests() == 2);
    assertStaysConnected();
    memory.release(memory.limitBytes() / 2);
    memory.releaseAnswers(memory.limitBytes());

    awaitEndOffset(1);
  }

  @Test
  void lastRequestIsStoredAfterItHasWaitedForHeap() throws Exception {
    int partitions = 50;
    topic = DataRequests.create(broker, "wide", partitions);
    var batches = Collections.nCopies(partitions, batch("none", "x"));
    RequestHeap heap = ((NetMemory) broker.data().pool()).heap();
    long takenBytes = 0;
    try (var client = client()) {
      var wire = greet(client);
      while (heap.tryReserve(RequestHeap.Kind.PROMPT, 1 << 10)) {
        takenBytes += 1 << 10;
      }
      wire.send(topic.produce(0, batches.toArray(MemoryRecords[]::new)), 13);
      Poll.await(heap::isContended);
    }
    assertStaysConnected();

    heap.release(takenBytes);

    Poll.await(() -> connections().isEmpty());
    awaitEndOffset(1);
  }

  @Test
  void stoppingDoesNotWaitForADisconnectedProducer() throws Exception {
    broker.restart("shutdown.drain-timeout-ms", "600000");
    disconnectWhilePaused(6);

    assertTimeoutPreemptively(Duration.ofMinutes(1), broker::stop);
  }

  /** Stores one record first. Returns the bytes that the broker reads while it is paused. */
  private long disconnectWhilePaused(int requests) throws Exception {
    byte[] request = produce(10_000);
    long before;
    try (var client = client()) {
      var wire = greet(client);
      wire.write(produce(10));
      awaitEndOffset(1);
      pauseUntilRecord(wire, 1);
      wire.write(request);
      Poll.await(() -> connections().getFirst().held());
      before = connections().getFirst().receivedBytes();
      for (int i = 1; i < requests; i++) {
        wire.write(request);
      }
    }
    Poll.await(() -> connections().getFirst().receivedBytes() > before);
    assertStaysConnected();
    return connections().getFirst().receivedBytes() - before;
  }

  /** A request that waits for a parked fetch pauses the connection. */
  private void pauseUntilRecord(KafkaWire wire, long offset) throws IOException {
    wire.send(topic.fetch(offset).setMinBytes(1).setMaxWaitMs(600_000), 18);
    wire.send(topic.listOffsets(-1), 7);
  }

  private void endPause() throws IOException {
    try (var client = client()) {
      greet(client).call(topic.produce(-1, batch("none", "x")), 13);
    }
  }

  /** Each call gives the event loops a turn, in which they can see a disconnect or a reset. */
  private void assertStaysConnected() {
    for (int turn = 0; turn < 20; turn++) {
      assertFalse(connections().isEmpty());
    }
  }

  private byte[] produce(int valueBytes) {
    return KafkaWire.frame(topic.produce(0, batch("none", "x".repeat(valueBytes))), 13, 0);
  }

  private void awaitEndOffset(long expected) throws Exception {
    try (var client = client()) {
      var wire = greet(client);
      Poll.await(() -> listed(wire.call(topic.listOffsets(-1), 7)).offset() == expected);
    }
  }

  /** Closes like Kafka's clients, which do not wait for the broker's close_notify. */
  private record Client(Socket tcp, Socket socket) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      socket.shutdownOutput();
      tcp.close();
    }
  }

  private Client client() throws IOException {
    var tcp = new Socket("localhost", broker.port());
    return new Client(
        tcp,
        usesTls ? tls.getSocketFactory().createSocket(tcp, "localhost", broker.port(), true) : tcp);
  }

  /** The response also brings TLS's session tickets. Closing with those unread would reset. */
  private static KafkaWire greet(Client client) throws IOException {
    var wire = new KafkaWire(client.socket);
    wire.call(new ApiVersionsRequestData(), 0);
    return wire;
  }

  /** In the order of their opening. */
  private List<ConnectionDescription> connections() {
    var page = broker.controls().broker().connections(100, 0).join();
    return page instanceof Result.Done(var value) ? value.connections() : List.of();
  }
}
