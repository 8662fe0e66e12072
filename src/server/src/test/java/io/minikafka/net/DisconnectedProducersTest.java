package io.minikafka.net;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.RequestHeap;
import io.minikafka.net.socket.Resets;
import io.minikafka.result.Result;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Producers with acks=0 that disconnect while their requests wait. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only epoll reports the end of a paused socket")
@Extended
class DisconnectedProducersTest {
  private static final String[] SETTINGS = {
    "net.max-frame-bytes", "1048576",
    "net.connection-in-flight-bytes", "2097152",
    "net.total-in-flight-bytes", "2097152"
  };

  /** Two reads of 16 KiB, and with TLS the record that was incomplete before them. */
  private static final int MAX_FORCED_BYTES = 48 << 10;

  @Parameter boolean usesTls;
  @TempDir Path directory;
  private SSLContext tls;
  private EmbeddedBroker broker;
  private DataRequests topic;
  private NetMemory exhausted;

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

    assertStored((long) producers * requests);
  }

  @ParameterizedTest
  @CsvSource({"CLOSE, 1", "CLOSE, 6", "RESET, 1", "RESET, 6"})
  void waitingRequestsStayInTheSocketAndAreStored(Ending ending, int requests) throws Exception {
    var client = client();
    var wire = greet(client);
    exhaustMemory();
    wire.write(produce(10));
    awaitPause();
    long before = connection().receivedBytes();
    wire.write(repeat(produce(10_000), requests));

    client.end(ending);

    assertStaysConnected();
    assertTrue(connection().receivedBytes() - before <= MAX_FORCED_BYTES);
    releaseMemory();
    assertStored(1 + requests);
  }

  @ParameterizedTest
  @EnumSource
  void onlyRequestsThatTheClientDoesNotRetryRun(Ending ending) throws Exception {
    byte[] metadata = KafkaWire.frame(new MetadataRequestData().setTopics(List.of()), 12, 0);
    byte[] retried = KafkaWire.frame(topic.produce(1, batch("none", "x".repeat(17_000))), 13, 0);
    var client = client();
    var wire = greet(client);
    holdLargeRequests();
    wire.write(Wire.concat(retried, metadata, produce(10), produce(17_000), retried, produce(10)));
    awaitPause();

    client.end(ending);

    Poll.await(() -> connection().requests() == 2);
    assertStaysConnected();
    releaseLargeRequests();
    assertStored(3);
  }

  @Test
  void requestsAfterAResponseThatFailsAreStored() throws Exception {
    var client = client();
    var wire = greet(client);
    wire.call(topic.produce(-1, batch("none", "x".repeat(900_000))), 13);
    wire.write(repeat(KafkaWire.frame(topic.fetch(0), 18, 0), 100));
    awaitPause();
    wire.write(repeat(produce(10_000), 5));

    client.end(Ending.RESET);

    assertStored(1 + 5);
  }

  @ParameterizedTest
  @EnumSource
  void lastRequestIsStoredAfterItHasWaitedForHeap(Ending ending) throws Exception {
    int partitions = 50;
    topic = DataRequests.create(broker, "wide", partitions);
    var batches = Collections.nCopies(partitions, batch("none", "x"));
    RequestHeap heap = memory().heap();
    long takenBytes = 0;
    var client = client();
    var wire = greet(client);
    while (heap.tryReserve(RequestHeap.Kind.PROMPT, 1 << 10)) {
      takenBytes += 1 << 10;
    }
    wire.send(topic.produce(0, batches.toArray(MemoryRecords[]::new)), 13);
    Poll.await(heap::isContended);

    client.end(ending);

    assertStaysConnected();
    heap.release(takenBytes);
    assertStored(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopStoresTheWaitingRequests(boolean disconnectsFirst) throws Exception {
    broker.restart("shutdown.drain-timeout-ms", "600000");
    var client = client();
    var wire = greet(client);
    exhaustMemory();
    // The broker validates compressed batches on another thread.
    var compressed = topic.produce(0, batch("gzip", "x".repeat(500_000)));
    wire.write(repeat(KafkaWire.frame(compressed, 13, 0), 50));
    awaitPause();
    if (disconnectsFirst) {
      client.close();
    }

    var stopped = CompletableFuture.runAsync(broker::stop, Thread::startVirtualThread);
    if (!disconnectsFirst) {
      assertTrue(wire.isClosedByBroker());
      client.end(Ending.RESET);
    }
    releaseMemory();
    stopped.get();

    broker.restart();
    assertStored(50);
  }

  @Test
  void stopTakesLimitedInputFromAProducerThatKeepsSending() throws Exception {
    broker.restart("shutdown.drain-timeout-ms", "2000");
    byte[] request = produce(1_000_000);
    var client = client();
    var wire = greet(client);
    exhaustMemory();
    var sending =
        new FutureTask<>(() -> {
          while (true) {
            wire.write(request);
          }
        });
    Thread.startVirtualThread(sending);
    awaitPause();

    var stopped = CompletableFuture.runAsync(broker::stop, Thread::startVirtualThread);
    assertTrue(wire.isClosedByBroker());
    releaseMemory();
    stopped.get();

    assertThrows(ExecutionException.class, sending::get);
    client.tcp.close();
    broker.restart();
    assertTrue(storedRecords() <= 20);
  }

  @Test
  void disconnectedProducersDoNotLockOutAnotherAddress() throws Exception {
    int limit = 4;
    broker.restart("net.max-connections", String.valueOf(limit));
    holdLargeRequests();
    for (int i = 0; i < limit; i++) {
      var client = client();
      greet(client).write(produce(20_000));
      client.end(Ending.RESET);
    }
    Poll.await(() -> connections().stream().filter(ConnectionDescription::held).count() == limit);

    Poll.await(() -> isServed("127.0.0.9"));

    releaseLargeRequests();
    assertStored(limit - 1);
  }

  private boolean isServed(String address) {
    try (var client = client(address)) {
      greet(client);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void stopClosesADisconnectedProducerAtItsTimeout() throws Exception {
    broker.restart("shutdown.drain-timeout-ms", "100");
    try (var client = client()) {
      var wire = greet(client);
      exhaustMemory();
      wire.write(repeat(produce(10_000), 6));
      awaitPause();
    }

    assertTimeoutPreemptively(Duration.ofMinutes(1), broker::stop);
  }

  private NetMemory memory() {
    return (NetMemory) broker.data().pool();
  }

  private void exhaustMemory() {
    exhausted = memory();
    exhausted.addToFrames(exhausted.limitBytes());
  }

  private void releaseMemory() {
    exhausted.release(exhausted.limitBytes());
  }

  /** With half of the memory in responses, only large requests wait. */
  private void holdLargeRequests() {
    memory().addToFrames(memory().limitBytes() / 2);
    memory().addAnswers(memory().limitBytes() / 2);
  }

  private void releaseLargeRequests() {
    memory().releaseAnswers(memory().limitBytes() / 2);
    memory().release(memory().limitBytes() / 2);
  }

  private void awaitPause() throws Exception {
    Poll.await(() -> connection().held());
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

  private static byte[] repeat(byte[] request, int times) {
    return Wire.concat(Collections.nCopies(times, request).toArray(byte[][]::new));
  }

  private void assertStored(long records) throws Exception {
    Poll.await(() -> connections().isEmpty());
    assertEquals(records, storedRecords());
  }

  private long storedRecords() throws IOException {
    try (var client = client()) {
      // The fsync for this record also makes the earlier ones visible.
      var response =
          greet(client).<ProduceResponseData>call(topic.produce(-1, batch("none", "x")), 13);
      return DataRequests.produced(response, 0).baseOffset();
    }
  }

  enum Ending {
    CLOSE,
    RESET
  }

  /** Closes like Kafka's clients, which do not wait for the broker's close_notify. */
  private record Client(Socket tcp, Socket socket) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      socket.shutdownOutput();
      tcp.close();
    }

    void end(Ending ending) throws Exception {
      if (ending == Ending.RESET) {
        Resets.afterLastByte(tcp);
      } else {
        close();
      }
    }
  }

  private Client client() throws IOException {
    return client("127.0.0.1");
  }

  private Client client(String address) throws IOException {
    var tcp = new Socket("127.0.0.1", broker.port(), InetAddress.ofLiteral(address), 0);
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

  private ConnectionDescription connection() {
    return connections().getFirst();
  }

  private List<ConnectionDescription> connections() {
    var page = broker.controls().broker().connections(100, 0).join();
    return page instanceof Result.Done(var value) ? value.connections() : List.of();
  }
}
