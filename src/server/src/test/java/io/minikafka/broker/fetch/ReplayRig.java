package io.minikafka.broker.fetch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.caller.Caller;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.partition.FakeStores;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestSecurity;
import io.minikafka.security.quota.Quotas;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;

/**
 * A data plane over a real broker's logs, with its own clock, memory, security and metrics. Its
 * worker reads run on the test's thread, in {@link #runReads}.
 */
@NullMarked
final class ReplayRig {
  static final int MEMORY_BYTES = 32 << 20;
  static final int CORES = 2;
  static final String ALLOW_ALL = "allow * read topic *";

  final HandTimers timers = new HandTimers();
  final NetMemory memory = new NetMemory(MEMORY_BYTES, 1 << 20, _ -> Optional.empty());
  final Security security = TestSecurity.of(true, new FakeStores().meta(), timers);
  final DataPlane data;
  final DataSessions sessions;

  // What the metrics have counted.
  long fetchedBytes;
  long fetchedRecords;
  long partitionBytes;
  long lostOffsets;

  private final EmbeddedBroker broker;
  private final Path directory;
  private final Queue<Runnable> reads = new ArrayDeque<>();
  private LeaderEpochs epochs = LeaderEpochs.INITIAL;
  private int written;

  ReplayRig(EmbeddedBroker broker, Path directory, int maxFetchBytes) {
    this.broker = broker;
    this.directory = directory;
    DataPlane real = broker.data();
    data =
        new DataPlane(
            real.topics(),
            real.coordinator(),
            real.producerIds(),
            new BrokerLimits(16 << 20, maxFetchBytes, 60_000, 100, 1_000),
            timers,
            real.worker(),
            reads::add,
            memory,
            real.clients(),
            security,
            new Metrics(),
            () -> epochs,
            Optional.empty());
    DataSessions shared = broker.sessions();
    sessions =
        new DataSessions(
            data,
            shared.parkedFetches(),
            new Replays(CORES),
            shared.shareFetches(),
            shared.jobErrors());
    TestAcls.set(security, ALLOW_ALL);
  }

  private final class Metrics implements EngineObserver {
    @Override
    public void onFetched(long records, long bytes) {
      fetchedRecords += records;
      fetchedBytes += bytes;
    }

    @Override
    public void onPartitionFetched(PartitionId partition, long records, long bytes) {
      partitionBytes += bytes;
    }

    @Override
    public void onLostOffsetsSkipped(long offsets) {
      lostOffsets += offsets;
    }
  }

  void runReads() {
    while (!reads.isEmpty()) {
      reads.remove().run();
    }
  }

  Topic topic(String name) {
    return data.topics().topic(name).orElseThrow();
  }

  /** Appends one-record batches to every partition. The values differ, and the keys are equal. */
  void append(String name, int batches, int valueBytes) throws IOException {
    Topic topic = topic(name);
    var requests = new DataRequests(name, KafkaBroker.uuid(topic.id()));
    try (var wire = new KafkaWire(broker.port())) {
      for (int i = 0; i < batches; i++) {
        MemoryRecords[] each =
            IntStream.range(0, topic.partitions().size())
                .mapToObj(_ -> batch("<%d>".formatted(written++), valueBytes))
                .toArray(MemoryRecords[]::new);
        wire.send(requests.produce(-1, each), 13);
      }
      for (int i = 0; i < batches; i++) {
        assertEquals(Errors.NONE, DataRequests.error(wire.receive()));
      }
    }
  }

  private static MemoryRecords batch(String label, int valueBytes) {
    byte[] value = (label + " ".repeat(valueBytes - label.length())).getBytes(UTF_8);
    return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1], value));
  }

  /** Flips a bit of the record at an offset, without telling the broker. */
  void corrupt(Partition partition, long offset) throws IOException {
    var stored = assertInstanceOf(ReadResult.Entries.class, partition.read(offset, 2, true)).blob();
    String batch = new String(ReplayingConsumer.take(stored).array(), ISO_8859_1);
    Path log = directory.resolve(partition.id().topicId() + "/" + partition.id().partition());
    List<Path> segments;
    try (Stream<Path> files = Files.list(log)) {
      segments = files.filter(file -> file.toString().endsWith(".log")).toList();
    }
    for (Path segment : segments) {
      int at = Files.readString(segment, ISO_8859_1).indexOf(batch);
      if (at >= 0) {
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.seek(at + batch.length() - 2);
          file.write('!');
        }
      }
    }
  }

  /** Corrupts a record, and makes the log find that. */
  void corruptAndDetect(Partition partition, long offset) throws IOException {
    corrupt(partition, offset);
    assertInstanceOf(ReadResult.Damaged.class, partition.read(offset, 1, true));
  }

  void repair(String topic, RepairAction action, long offset) {
    var repair = broker.controls().logs().repair(Caller.BROKER, topic, 0, action, offset, false);
    assertInstanceOf(Result.Done.class, repair.join());
  }

  void limitFetchRate(String user, long bytesPerSecond) {
    var change =
        new Quotas.Change(Optional.of(user), OptionalLong.empty(), OptionalLong.of(bytesPerSecond));
    assertInstanceOf(
        Result.Done.class, security.quotas().alter(Caller.BROKER, change, false).join());
  }

  /** Starts a leader epoch, as a takeover after a loss does. */
  void startLeaderEpoch() throws IOException {
    var meta = new FakeStores().meta();
    epochs.storeRestore(meta, epochs.next(), Map.of());
    var stored = meta.read(LeaderEpochs.NAME).orElseThrow().value();
    epochs = LeaderEpochs.decode(stored.order(ByteOrder.LITTLE_ENDIAN));
  }
}
