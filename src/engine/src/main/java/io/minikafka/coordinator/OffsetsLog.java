package io.minikafka.coordinator;

import io.minikafka.codec.Bytes;
import io.minikafka.coordinator.GroupReply.Failed;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.AppendResult.Refused;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Header;
import io.minikafka.result.BrokerError;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log that groups are kept in: a partition like any other, of which the newest record of each
 * key counts.
 *
 * <p>Records are gathered and then appended as one batch, which a crash leaves whole or not at all.
 * Where that is large, what can stand alone follows in batches of its own: no batch may be larger
 * than the log takes. The next gathering begins when all of it is written. One thread at a time;
 * the answer of an append comes on whichever thread made it durable.
 */
final class OffsetsLog {
  static final String NAME = "the offsets log";

  private static final int BUFFER_BYTES = 64 << 10;

  /** A buffer that has grown beyond it is not kept. */
  private static final int KEPT_BUFFER_BYTES = 1 << 20;

  /** From here on a batch is large. */
  private static final int LARGE_BYTES = 8 << 20;

  private final Partition partition;
  private final InstantSource clock;
  private BatchBuilder batch = new BatchBuilder(BUFFER_BYTES);

  /** What follows the batch, in order. */
  private final Deque<BatchBuilder> behind = new ArrayDeque<>();

  /**
   * @param clock for the timestamps of records
   */
  OffsetsLog(Partition partition, InstantSource clock) {
    this.partition = partition;
    this.clock = clock;
  }

  /**
   * Adds a record to what is being gathered.
   *
   * @param value null deletes the key
   * @param standsAlone whether it may be there without the others, or they without it
   * @throws IllegalArgumentException if it is larger than any record can be
   */
  void gather(
      ByteBuffer key, @Nullable ByteBuffer value, List<Header> headers, boolean standsAlone) {
    BatchBuilder to = batch;
    if (standsAlone && isLarge(batch)) {
      if (behind.isEmpty() || isLarge(behind.getLast())) {
        behind.add(new BatchBuilder(BUFFER_BYTES));
      }
      to = behind.getLast();
    }
    to.append(clock.millis(), array(key), value == null ? null : array(value), headers);
  }

  private static boolean isLarge(BatchBuilder builder) {
    return builder.entriesBytes() >= LARGE_BYTES;
  }

  /** Bytes gathered so far, without what is to follow. */
  int gatheredBytes() {
    return batch.entriesBytes();
  }

  int gatheredRecords() {
    return batch.count();
  }

  /** Gives up what was gathered. */
  void drop() {
    batch.clear();
    behind.clear();
  }

  /**
   * Appends what was gathered, at least one record, and begins to gather anew.
   *
   * @param done gets nothing once it is on stable storage, or why it is not
   * @return completes when the next gathering may begin; a refusal has been reported by then
   */
  CompletableFuture<Void> append(Consumer<Optional<Failed>> done) {
    var written = new CompletableFuture<Void>();
    if (behind.isEmpty()) {
      append(batch, result -> done.accept(failure(result)));
      partition.afterWrites(() -> written.complete(null));
    } else {
      append(batch, result -> appendNext(result, done.andThen(_ -> written.complete(null))));
    }
    return written.thenRun(this::resetBuffer);
  }

  private void resetBuffer() {
    if (batch.entriesBytes() > KEPT_BUFFER_BYTES) {
      batch = new BatchBuilder(BUFFER_BYTES);
    } else {
      batch.clear();
    }
  }

  private void appendNext(AppendResult result, Consumer<Optional<Failed>> done) {
    BatchBuilder next = result instanceof Appended ? behind.poll() : null;
    if (next == null) {
      behind.clear();
      done.accept(failure(result));
    } else {
      append(next, later -> appendNext(later, done));
    }
  }

  private void append(BatchBuilder builder, Consumer<AppendResult> done) {
    switch (BatchCheck.version1(Bytes.of(builder.version1()))) {
      case BatchCheck.Refused(String reason) ->
          throw new IllegalStateException("invalid offsets log batch: " + reason);
      case CheckedBatch checked -> partition.appendHere(checked, Durability.FLUSHED, done);
    }
  }

  private static Optional<Failed> failure(AppendResult result) {
    if (!(result instanceof Refused(var why))) {
      return Optional.empty();
    }
    boolean passedOn =
        why.error() == BrokerError.DISK_FULL || why.error() == BrokerError.SHUTTING_DOWN;
    return Optional.of(
        passedOn
            ? new Failed(why)
            : new Failed(BrokerError.COORDINATOR_UNAVAILABLE, why.message()));
  }

  private static byte[] array(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(bytes.position(), copy);
    return copy;
  }
}
