package io.minikafka.broker.append;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.caller.Caller;
import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.kafkabatch.ImportedBatches;
import io.minikafka.kafkabatch.InvalidBatchException;
import io.minikafka.partition.AppendResult.Refused;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Appends batches imported from another broker at their original offsets, and then raises the log
 * start. A crash can leave a prefix of the batches and the old log start; the importer continues
 * from there.
 *
 * <p>The topic's limits on size, keys, schemas and timestamps do not apply: the records were
 * accepted by their source, possibly under earlier settings.
 */
public final class ImportAppend {
  private final DataPlane data;
  private final Caller caller;
  private final String topic;
  private final Partition partition;
  private final ImportRange range;
  private final CompletableFuture<Optional<Refused>> durable = new CompletableFuture<>();

  /** Completes with the log start from before the append. */
  private final CompletableFuture<Result<Long>> finished = new CompletableFuture<>();

  public ImportAppend(DataPlane data, Caller caller, Target target, ImportRange range) {
    this.data = data;
    this.caller = caller;
    this.topic = target.topic().name();
    this.partition = target.partition();
    this.range = range;
  }

  /**
   * Begins the audited append. Returns a future of the previous log start, which completes after
   * {@link #finish} and any audit event.
   *
   * @param onAllowed runs before this returns, unless the audit trail refuses the append
   */
  public CompletableFuture<Result<Long>> begin(Runnable onAllowed) {
    return data.security()
        .audit()
        .change(
            caller,
            AuditAction.TOPIC_IMPORT,
            topic,
            false,
            change -> {
              onAllowed.run();
              return finished.thenApply(result -> result.map(oldStart -> report(change, oldStart)));
            });
  }

  /**
   * Writes an audit event for a connection's first append to a topic, and for each append that
   * deletes records by raising the log start.
   */
  private long report(Audit.Change change, long oldStart) {
    Audit audit = data.security().audit();
    boolean isFirst = audit.isFirstOnConnection(caller, AuditAction.TOPIC_IMPORT, topic);
    long start = Math.max(oldStart, range.logStart());
    if (isFirst || start > oldStart) {
      int number = partition.id().partition();
      String name = topic + "-" + number;
      change.applied(event ->
          event
              .difference(Map.of(name, oldStart), Map.of(name, start))
              .detail("partition", number)
              .detail("offset", range.from())
              .routineIf(!isFirst));
    } else {
      audit.count(caller, AuditAction.TOPIC_IMPORT, topic, "", BrokerError.NONE);
    }
    return oldStart;
  }

  /**
   * Validates and appends the records on a worker. Completes when the records are written or
   * refused.
   */
  public CompletableFuture<Void> write(ByteBuffer records) {
    return CompletableFuture.completedFuture(records).thenComposeAsync(this::append, data.worker());
  }

  /** Completes after {@link #write}, when the records are fsynced or refused. */
  public CompletableFuture<Optional<Refused>> durable() {
    return durable;
  }

  /**
   * Raises the log start and completes the future from {@link #begin}. Call it after {@link
   * #durable} has completed. May block.
   */
  public void finish() {
    finished.complete(
        durable.join().map(why -> Result.<Long>refused(why.refusal())).orElseGet(this::trim));
  }

  private Result<Long> trim() {
    long oldStart = partition.snapshot().start();
    try {
      if (range.logStart() > oldStart) {
        partition.trimTo(Math.min(range.logStart(), partition.snapshot().durable()));
      }
      return Result.done(oldStart);
    } catch (IOException e) {
      return Result.refused(
          partition.storageFailure("Cannot move the log start: " + e.getMessage()));
    }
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
