package io.minikafka.broker.records.resend;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Joins copies of records into few batches for the partitions of one topic. Each copy is checked
 * alone first, so that a refused one does not take others with it. The bytes stay off the heap,
 * because a record can be larger than the free heap. Used once; one thread at a time.
 */
final class CopyBatches {
  /** Only a single record makes a larger batch. */
  private static final int BATCH_BYTES = 64 << 10;

  private final Arena arena;
  private final List<Batch> batches = new ArrayList<>();

  /** By partition, the batch that takes its next copy. */
  private final Map<Integer, Batch> open = new HashMap<>();

  /** For each copy, its batch. */
  private final List<Batch> batchOfCopy = new ArrayList<>();

  private long bytes;

  private static final class Batch {
    final Target to;
    final CheckedBatch first;
    final List<ByteBuffer> entries = new ArrayList<>();
    final CompletableFuture<Result<AppendedRecord>> outcome = new CompletableFuture<>();
    int bytes;

    Batch(Target to, CheckedBatch first) {
      this.to = to;
      this.first = first;
      this.bytes = first.entriesAt();
    }

    boolean fits(ByteBuffer entry) {
      int limit = Math.min(BATCH_BYTES, to.partition().settings().maxMessageBytes());
      return bytes + entry.limit() <= limit;
    }
  }

  /**
   * @param arena must stay open until the appends have ended
   */
  CopyBatches(Arena arena) {
    this.arena = arena;
  }

  /**
   * Returns why the partition would refuse the copy; it is then left out.
   *
   * @param copy a native batch of one record
   */
  Optional<Refusal> add(Target to, CheckedBatch copy) {
    Optional<Refusal> refusal = to.partition().checkAppend(copy).map(why -> refusal(to, why));
    if (refusal.isPresent()) {
      return refusal;
    }
    // Otherwise the other partitions would accept copies that follow this one.
    var state = to.partition().snapshot();
    if (state.isOffline()) {
      return Optional.of(
          Refusal.of(BrokerError.STORAGE_FAILED, to.text() + " is offline: " + state.offline()));
    }
    ByteBuffer entry =
        copy.buffer()
            .slice(copy.entriesAt(), copy.limit() - copy.entriesAt())
            .order(ByteOrder.LITTLE_ENDIAN);
    Batch batch = open.get(to.number());
    if (batch == null || !batch.fits(entry)) {
      batch = new Batch(to, copy);
      batches.add(batch);
      open.put(to.number(), batch);
    }
    batch.entries.add(entry);
    batch.bytes += entry.limit();
    batchOfCopy.add(batch);
    bytes += entry.limit();
    return Optional.empty();
  }

  long bytes() {
    return bytes;
  }

  /** The outcomes of a validation, one for each copy. */
  CompletableFuture<List<Result<AppendedRecord>>> validated() {
    return completedFuture(
        batchOfCopy.stream()
            .map(
                batch -> Result.<AppendedRecord>done(new AppendedRecord.Checked(batch.to.number())))
            .toList());
  }

  /**
   * Appends the batches. None starts after a known failure.
   *
   * @return for each copy, the outcome of the first record in its batch
   */
  CompletableFuture<List<Result<AppendedRecord>>> append() {
    var failure = new CompletableFuture<Result<AppendedRecord>>();
    // An exception must not close the arena under the appends that have started.
    List<CheckedBatch> joined = batches.stream().map(this::join).toList();
    for (int i = 0; i < batches.size(); i++) {
      Batch batch = batches.get(i);
      if (failure.isDone()) {
        batch.outcome.complete(failure.join());
        continue;
      }
      batch
          .to
          .partition()
          .append(
              joined.get(i),
              Durability.TOPIC,
              result -> {
                Result<AppendedRecord> outcome = outcome(batch.to, result);
                if (outcome instanceof Result.Refused<?>) {
                  failure.complete(outcome);
                }
                batch.outcome.complete(outcome);
              });
    }
    return CompletableFuture.allOf(
            batches.stream().map(batch -> batch.outcome).toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> batchOfCopy.stream().map(batch -> batch.outcome.join()).toList());
  }

  private CheckedBatch join(Batch batch) {
    return batch.entries.size() == 1 ? batch.first : RawRecord.join(batch.entries, arena);
  }

  private static Result<AppendedRecord> outcome(Target to, AppendResult result) {
    return switch (result) {
      case AppendResult.Refused refused -> Result.refused(refusal(to, refused));
      case AppendResult.Appended done ->
          Result.done(
              new AppendedRecord.Done(
                  to.number(), done.baseOffset(), done.appendTime(), done.reached()));
    };
  }

  private static Refusal refusal(Target to, AppendResult.Refused refused) {
    return Refusal.of(refused.error(), to.text() + ": " + refused.message());
  }
}
