package io.minikafka.broker.data;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.kafkabatch.ImportedBatches;
import io.minikafka.kafkabatch.InvalidBatchException;
import io.minikafka.partition.AppendResult.Refused;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Appends another broker's batches at their own offsets, and then raises the log start. A crash can
 * leave a prefix of the batches and the old log start; the importer continues from there.
 *
 * <p>The topic's limits on size, keys, schemas and timestamps do not apply: the records were
 * accepted by their source, possibly under earlier settings.
 */
public final class ImportAppend {
  private final DataPlane data;
  private final Partition partition;
  private final ImportRange range;
  private final CompletableFuture<Optional<Refused>> durable = new CompletableFuture<>();

  public ImportAppend(DataPlane data, Partition partition, ImportRange range) {
    this.data = data;
    this.partition = partition;
    this.range = range;
  }

  /** Validates on the worker. Completes when the records are written or refused. */
  public CompletableFuture<Void> write(ByteBuffer records) {
    return CompletableFuture.completedFuture(records).thenComposeAsync(this::append, data.worker());
  }

  /** Completes after {@link #write}, when the records are fsynced or refused. */
  public CompletableFuture<Optional<Refused>> durable() {
    return durable;
  }

  /** Call it after {@link #durable} has completed. May block. */
  public Optional<Refused> finish() {
    Optional<Refused> refused = durable.join();
    if (refused.isEmpty() && range.logStart() > partition.snapshot().start()) {
      try {
        partition.trimTo(Math.min(range.logStart(), partition.snapshot().durable()));
      } catch (IOException e) {
        return Optional.of(
            new Refused(
                BrokerError.STORAGE_FAILED, "Cannot move the log start: " + e.getMessage()));
      }
    }
    return refused;
  }

  private CompletableFuture<Void> append(ByteBuffer records) {
    try {
      var batches = new ImportedBatches(records, range);
      BufferPool.Loan loan = data.pool().take(batches.storedBytes());
      try {
        return partition
            .appendAt(range.from(), batches.store(loan.buffer()), durable::complete)
            .thenRun(loan::release);
      } catch (InvalidBatchException | RuntimeException | Error e) {
        loan.release();
        throw e;
      }
    } catch (InvalidBatchException e) {
      BrokerError error =
          e.reason() == InvalidBatchException.Reason.MESSAGE_TOO_LARGE
              ? BrokerError.MESSAGE_TOO_LARGE
              : BrokerError.CORRUPT_MESSAGE;
      durable.complete(Optional.of(new Refused(error, String.valueOf(e.getMessage()))));
      return CompletableFuture.completedFuture(null);
    }
  }
}
