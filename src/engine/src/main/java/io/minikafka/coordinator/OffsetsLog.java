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
 * Writes to {@code __consumer_offsets}, an ordinary partition in which each key's newest record
 * holds its state.
 *
 * <p>Records are buffered and then appended as one batch, which is atomic across a crash. A record
 * that does not need this atomicity is <em>independent</em>. Once the batch is large, independent
 * records go into additional <em>overflow</em> batches, to stay within the log's batch size limit.
 * After starting an append, the caller must not buffer more records until all its batches are
 * written.
 *
 * <p>This class is not thread-safe. An append's callback runs on the thread that made it durable.
 */
final class OffsetsLog {
  static final String NAME = "the offsets log";

  private static final int BUFFER_BYTES = 64 << 10;

  /** A buffer that grows beyond this size is not reused. */
  private static final int KEPT_BUFFER_BYTES = 1 << 20;

  /** The batch size at which independent records overflow. */
  private static final int LARGE_BYTES = 8 << 20;

  private final Partition partition;
  private final InstantSource clock;
  private BatchBuilder batch = new BatchBuilder(BUFFER_BYTES);

  /** The overflow batches, in append order. */
  private final Deque<BatchBuilder> overflow = new ArrayDeque<>();

  /** The batch of the last buffered record. */
  private BatchBuilder last = batch;

  /**
   * @param clock supplies the record timestamps
   */
  OffsetsLog(Partition partition, InstantSource clock) {
    this.partition = partition;
    this.clock = clock;
  }

  /**
   * Buffers a record for the next append.
   *
   * @param value null deletes the key
   * @param standsAlone whether the record is independent: it need not be written atomically with
   *     the others
   * @throws IllegalArgumentException if the record exceeds the maximum size
   */
  void gather(
      ByteBuffer key, @Nullable ByteBuffer value, List<Header> headers, boolean standsAlone) {
    last = batch;
    if (standsAlone && isLarge(batch)) {
      if (overflow.isEmpty() || isLarge(overflow.getLast())) {
        overflow.add(new BatchBuilder(BUFFER_BYTES));
      }
      last = overflow.getLast();
    }
    gatherInSameBatch(key, value, headers);
  }

  /** Buffers a record that must be written atomically with the one that was just buffered. */
  void gatherInSameBatch(ByteBuffer key, @Nullable ByteBuffer value, List<Header> headers) {
    last.append(clock.millis(), array(key), value == null ? null : array(value), headers);
  }

  private static boolean isLarge(BatchBuilder builder) {
    return builder.entriesBytes() >= LARGE_BYTES;
  }

  /** Returns the buffered bytes, excluding overflow batches. */
  int gatheredBytes() {
    return batch.entriesBytes();
  }

  int gatheredRecords() {
    return batch.count();
  }

  /** Discards the buffered records. */
  void drop() {
    batch.clear();
    overflow.clear();
    last = batch;
  }

  /**
   * Appends the buffered records, of which there must be at least one, and resets the buffer.
   *
   * @param done receives the failure, or an empty value once the records are durable
   * @return a future that completes when buffering may resume; if the write was refused, {@code
   *     done} has run by then
   */
  CompletableFuture<Void> append(Consumer<Optional<Failed>> done) {
    var written = new CompletableFuture<Void>();
    if (overflow.isEmpty()) {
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
    last = batch;
  }

  private void appendNext(AppendResult result, Consumer<Optional<Failed>> done) {
    BatchBuilder next = result instanceof Appended ? overflow.poll() : null;
    if (next == null) {
      overflow.clear();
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
