package io.minikafka.broker.deadletter;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Records for one partition, held off the heap until they are durable. Each is a batch of its own,
 * so that only its own size counts against the topic's limit. One thread at a time.
 */
final class Appends {
  private final Partition partition;
  private final Arena arena;
  private final List<CheckedBatch> batches = new ArrayList<>();
  private long bytes;

  private Appends(Partition partition, Arena arena) {
    this.partition = partition;
    this.arena = arena;
  }

  /**
   * Appends what {@code fill} adds, whatever the topic's flush policy. The results are in order.
   */
  @SuppressWarnings("MustBeClosedChecker") // The arena outlives this call.
  static CompletableFuture<List<AppendResult>> durably(
      Partition partition, Executor executor, Consumer<Appends> fill) {
    var appends = new Appends(partition, Arena.ofShared());
    return CompletableFuture.runAsync(() -> fill.accept(appends), executor)
        .thenCompose(_ -> appends.write())
        // Closing a shared arena stops every thread briefly; not on a flush thread.
        .whenCompleteAsync((_, _) -> appends.arena.close(), executor);
  }

  /** Returns why the partition would refuse the record; it is then left out. */
  Optional<Refusal> add(RawRecord record) {
    return switch (record.toBatch(this::allocate)) {
      case BatchCheck.Refused(String reason) ->
          Optional.of(Refusal.of(BrokerError.MESSAGE_TOO_LARGE, reason));
      case CheckedBatch batch -> {
        Optional<Refusal> refusal = partition.checkAppend(batch).map(AppendResult.Refused::refusal);
        if (refusal.isEmpty()) {
          batches.add(batch);
        }
        yield refusal;
      }
    };
  }

  private MemorySegment allocate(long size, long alignment) {
    bytes += size;
    return arena.allocate(size, alignment);
  }

  /** The memory in use, which includes refused records. */
  long bytes() {
    return bytes;
  }

  private CompletableFuture<List<AppendResult>> write() {
    List<CompletableFuture<AppendResult>> results = new ArrayList<>();
    boolean mustDrain = false;
    for (CheckedBatch batch : batches) {
      var result = new CompletableFuture<AppendResult>();
      results.add(result);
      mustDrain |= partition.offer(batch, Durability.FLUSHED, result::complete);
    }
    if (mustDrain) {
      partition.drain();
    }
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> results.stream().map(CompletableFuture::join).toList());
  }
}
