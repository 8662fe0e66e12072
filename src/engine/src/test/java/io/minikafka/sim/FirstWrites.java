package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.codec.Bytes;
import io.minikafka.kafkabatch.Compression;
import io.minikafka.kafkabatch.KafkaBatches;
import io.minikafka.log.LogBench;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.PartitionStores;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** New topics on a simulated disk. Partition 0 of each gets Kafka batches, and 1 native ones. */
final class FirstWrites {
  static final Path DATA = Path.of("/data");

  final SimDisk disk;
  final Process process;
  final List<Partition> partitions = new ArrayList<>();
  final List<BrokerError> errors = new ArrayList<>();
  final Map<PartitionId, Long> acknowledgedEnds = new HashMap<>();
  PartitionStores stores;
  private final Stack stack;
  private final int topics;

  FirstWrites(long seed, Stack stack, int topics) throws IOException {
    PowerOff.keepOutOfLogs();
    this.disk = new SimDisk(seed);
    this.process = new Process(disk, DATA, new SimClock(), EngineObserver.NONE, new Random(seed));
    this.stack = stack;
    this.topics = topics;
    start();
  }

  /** Crashes before each disk operation of two rounds, and once after them. */
  static void crashEverywhere(long seed, Supplier<Stack> stack) throws IOException {
    Random random = new Random(seed);
    boolean interrupted = true;
    for (int operation = 0; interrupted; operation++) {
      for (boolean powerLoss : new boolean[] {true, false}) {
        interrupted =
            new FirstWrites(random.nextLong(), stack.get(), 3).crashAt(operation, powerLoss);
      }
      assertTrue(interrupted || operation > 15, "too few crash points");
    }
  }

  /** Returns whether the crash interrupted the writes. */
  private boolean crashAt(int operation, boolean powerLoss) throws IOException {
    disk.stopBefore(disk.operations() + operation);
    try {
      // The first round raises the format and leads to a journal. Their fsyncs could hide one that
      // is missing, but not in the second round.
      write(partitions.subList(0, 3));
      write(partitions.subList(3, 6));
    } catch (PowerOff expected) {
      // The crash under test.
    }
    boolean interrupted = disk.isOff();
    crashAndVerify(powerLoss);
    verifyWritable();
    return interrupted;
  }

  void start() throws IOException {
    stores = stack.open(process);
    partitions.clear();
    var settings = new PartitionSettings(LogBench.storeSettings(), 1024);
    for (int i = 0; i < 2 * topics; i++) {
      var id = new PartitionId(new UUID(1, i / 2), i % 2);
      partitions.add(
          new Partition(
              id, stores.open(id, settings.store()), settings, process.dependencies(), _ -> {}));
    }
  }

  /** Queues one record. */
  void append(Partition partition) {
    partition.append(
        isKafka(partition)
            ? KafkaBatches.checked(Compression.NONE, new SimpleRecord(1, new byte[10]))
            : nativeBatch(),
        Durability.TOPIC,
        result -> {
          switch (result) {
            case AppendResult.Appended done ->
                acknowledgedEnds.put(partition.id(), done.baseOffset() + 1);
            case AppendResult.Refused refused -> errors.add(refused.error());
          }
        });
  }

  /** Sends one record to each at the same time, and waits for the responses. */
  void write(List<Partition> targets) {
    targets.forEach(this::append);
    process.settle();
  }

  static CompletableFuture<Void> close(List<Partition> targets, BrokerError reason) {
    return CompletableFuture.allOf(
        targets.stream().map(one -> one.close(reason, "")).toArray(CompletableFuture<?>[]::new));
  }

  void crashAndVerify(boolean powerLoss) throws IOException {
    process.end();
    if (powerLoss) {
      disk.powerLoss();
    } else {
      disk.processKill();
    }
    disk.stopBefore(Long.MAX_VALUE);
    start();
    for (Partition partition : partitions) {
      long end = partition.snapshot().end();
      assertTrue(
          !partition.snapshot().isOffline()
              && end >= acknowledgedEnds.getOrDefault(partition.id(), 0L),
          () -> partition.id() + " has lost records\n" + disk.trace());
      if (end > 0 && isKafka(partition)) {
        assertTrue(partition.hasKafkaBatches(), partition.id() + " has lost its flag");
      }
    }
  }

  /** Whatever files are left, each partition takes a record and keeps it through a power loss. */
  void verifyWritable() throws IOException {
    errors.clear();
    acknowledgedEnds.clear();
    write(partitions);
    assertEquals(partitions.size(), acknowledgedEnds.size(), errors::toString);
    crashAndVerify(true);
  }

  private static boolean isKafka(Partition partition) {
    return partition.id().partition() == 0;
  }

  static CheckedBatch nativeBatch() {
    BatchBuilder builder = new BatchBuilder(0);
    builder.append(1, null, new byte[10], List.of());
    return (CheckedBatch) BatchCheck.version1(Bytes.of(builder.version1()));
  }
}
