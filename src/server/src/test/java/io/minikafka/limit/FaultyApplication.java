package io.minikafka.limit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.broker.api.ConnectionPage;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.result.Result;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Has one method for each common bug. It connects from {@link #ADDRESS}. */
final class FaultyApplication implements AutoCloseable {
  static final String ADDRESS = "127.0.0.2";
  private static final int PARTITIONS = 12;

  private final EmbeddedBroker broker;
  private final DataRequests topic;
  private final Random random = new Random(1);
  private final List<KafkaWire> wires = new ArrayList<>();

  FaultyApplication(EmbeddedBroker broker) {
    this.broker = broker;
    this.topic = DataRequests.create(broker, "clicks", PARTITIONS, "flush.policy", "none");
  }

  private KafkaWire connect() throws IOException {
    return connectFrom(ADDRESS);
  }

  /** The connection closes with this application. */
  KafkaWire connectFrom(String address) throws IOException {
    var from = InetAddress.getByName(address);
    wires.add(new KafkaWire(new Socket(InetAddress.getLoopbackAddress(), broker.port(), from, 0)));
    return wires.getLast();
  }

  private String randomName(String prefix) {
    return prefix + new UUID(random.nextLong(), random.nextLong());
  }

  /** Returns how many connections the broker has admitted. */
  int leakConnections(String address, int count) {
    int admitted = 0;
    for (int i = 0; i < count; i++) {
      try {
        connectFrom(address).call(new ApiVersionsRequestData(), 0);
        admitted++;
      } catch (IOException _) {
        // The broker has refused it.
      }
    }
    return admitted;
  }

  void leakConsumers(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      connect().send(topic.fetch(0).setMinBytes(1).setMaxWaitMs(60_000), 12);
    }
  }

  void commitUnderRandomGroups(String prefix, int count) throws IOException {
    KafkaWire wire = connect();
    for (int i = 0; i < count; i++) {
      wire.call(commit(randomName(prefix), PARTITIONS, 0), 8);
    }
  }

  /** Every one of them must be admitted. */
  void joinAndLeaveRandomGroups(String prefix, int count) throws IOException {
    KafkaWire wire = connect();
    for (int i = 0; i < count; i++) {
      var heartbeat =
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId(randomName(prefix))
              .setMemberId(randomName(""))
              .setRebalanceTimeoutMs(30_000)
              .setSubscribedTopicNames(List.of(topic.name()))
              .setTopicPartitions(List.of());
      assertEquals(0, wire.<ConsumerGroupHeartbeatResponseData>call(heartbeat, 1).errorCode());
      wire.call(heartbeat.setMemberEpoch(-1), 1);
    }
  }

  private OffsetCommitRequestData commit(String group, int partitions, long offset) {
    var offsets = new OffsetCommitRequestTopic().setName(topic.name());
    for (int i = 0; i < partitions; i++) {
      offsets
          .partitions()
          .add(new OffsetCommitRequestPartition().setPartitionIndex(i).setCommittedOffset(offset));
    }
    return new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(offsets));
  }

  void useNewTransactionalIds(String prefix, int count) throws IOException {
    KafkaWire wire = connect();
    for (int i = 0; i < count; i++) {
      var _ = new WireProducer(wire, randomName(prefix));
    }
  }

  /** Stops when the broker refuses one. */
  void abandonTransactions(String prefix) throws IOException {
    KafkaWire wire = connect();
    Errors error = Errors.NONE;
    while (error == Errors.NONE) {
      String id = randomName(prefix);
      error = new WireProducer(wire, id, WireProducer.init(wire, id).producerId()).begin();
    }
  }

  /** Each new producer writes one batch to every partition. */
  void useNewProducers(int pairs) throws IOException {
    KafkaWire wire = connect();
    for (int i = 0; i < pairs / PARTITIONS; i++) {
      long id = random.nextLong(1L << 40, 1L << 50);
      Supplier<MemoryRecords> batch =
          () ->
              MemoryRecords.withIdempotentRecords(
                  Compression.NONE, id, (short) 0, 0, new SimpleRecord("click".getBytes(UTF_8)));
      var batches = Stream.generate(batch).limit(PARTITIONS).toArray(MemoryRecords[]::new);
      wire.call(topic.produce(1, batches), 9);
    }
  }

  void autoCreateTopics(String prefix, int count) throws IOException {
    KafkaWire wire = connect();
    for (int i = 0; i < count; i++) {
      var asked = new MetadataRequestTopic().setName(randomName(prefix));
      wire.call(new MetadataRequestData().setTopics(List.of(asked)), 9);
    }
  }

  /** Like a test suite with eight threads. */
  void createAndDeleteTopics(String prefix, int count) {
    var topics = broker.controls().topics();
    for (int i = 0; i < count / 8; i++) {
      IntStream.range(0, 8)
          .mapToObj(_ -> randomName(prefix))
          .map(name ->
              topics
                  .create(Caller.BROKER, name, 1, List.of(), false)
                  .thenCompose(_ -> topics.delete(Caller.BROKER, name, false)))
          .toList()
          .forEach(deletion -> assertInstanceOf(Result.Done.class, deletion.join()));
    }
  }

  /**
   * Commits without waiting while fsyncs stall, and returns how many events a further request would
   * wait behind.
   */
  double pipelineCommits(int connections) throws Exception {
    var stall = new CompletableFuture<Void>();
    broker.beforeFsync(stall::join);
    try {
      for (int i = 0; i < connections; i++) {
        KafkaWire wire = connect();
        for (int offset = 0; offset < 520; offset++) {
          wire.send(commit("clicks", 1, offset), 8);
        }
      }
      Poll.await(() -> connections().filter(ConnectionDescription::held).count() == connections);
      return broker.metrics().get("minikafka.coordinator.mailbox").gauge().value();
    } finally {
      stall.complete(null);
    }
  }

  /** Those of all applications. */
  Stream<ConnectionDescription> connections() {
    var listed = broker.controls().broker().connections(1000, 0).join();
    return ((Result.Done<ConnectionPage>) listed).value().connections().stream();
  }

  @Override
  public void close() throws IOException {
    for (KafkaWire wire : wires) {
      wire.close();
    }
  }
}
