package io.minikafka.broker.records;

import io.minikafka.Caller;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.Durability;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Partitioner;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/** Appends copies of stored records. One is in flight at a time, as it can be large. Any thread. */
final class RecordResender {
  private static final System.Logger LOG = System.getLogger(RecordResender.class.getName());

  private final RecordAccess.Surroundings around;
  private final AtomicInteger turn = new AtomicInteger();

  /** Completes when the last request has ended. Guarded by this. */
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  /**
   * @param partition exists in the destination
   * @param charge receives the size of the copy
   */
  record Request(
      Caller caller,
      Target source,
      long offset,
      Topic destination,
      OptionalInt partition,
      boolean validateOnly,
      LongConsumer charge) {}

  RecordResender(RecordAccess.Surroundings around) {
    this.around = around;
  }

  /** Cancelling the result withdraws a request that has not started. */
  synchronized CompletableFuture<Result<AppendedRecord>> resend(Request request) {
    CompletableFuture<Result<AppendedRecord>> result = new CompletableFuture<>();
    last =
        last.thenComposeAsync(_ -> result.isDone() ? result : run(request), around.executor())
            .handle(
                (done, failure) ->
                    failure == null
                        ? result.complete(done)
                        : result.completeExceptionally(failure));
    return result;
  }

  private CompletableFuture<Result<AppendedRecord>> run(Request request) {
    long nowMs = around.wallClock().millis();
    return LogScanner.readRecord(request.source, request.offset, in -> new RecordCopy(in, nowMs))
        .compose(
            copy ->
                CompletableFuture.completedFuture(copy)
                    .thenCompose(_ -> append(request, copy))
                    // Closing a shared arena stops every thread briefly; not on a flush thread.
                    .whenCompleteAsync((_, _) -> copy.close(), around.executor()));
  }

  private CompletableFuture<Result<AppendedRecord>> append(Request request, RecordCopy copy) {
    if (copy.batch() instanceof BatchCheck.Refused(String reason)) {
      return CompletableFuture.completedFuture(
          Result.refused(BrokerError.MESSAGE_TOO_LARGE, reason));
    }
    CheckedBatch batch = (CheckedBatch) copy.batch();
    Target to = destination(request, copy);
    Optional<AppendResult.Refused> objection = to.partition().objection(batch);
    if (objection.isPresent() || request.validateOnly) {
      return CompletableFuture.completedFuture(
          objection.isPresent()
              ? report(request, to, objection.get())
              : Result.done(new AppendedRecord.Checked(to.number())));
    }
    request.charge.accept(batch.bytes());
    CompletableFuture<AppendResult> appended = new CompletableFuture<>();
    to.partition().append(batch, Durability.TOPIC, appended::complete);
    return appended.thenApply(result -> report(request, to, result));
  }

  private Target destination(Request request, RecordCopy copy) {
    Topic topic = request.destination;
    int count = topic.partitions().size();
    int number =
        request.partition.orElseGet(
            () ->
                topic.id().equals(request.source.topic().id())
                    ? request.source.number()
                    : copy.key()
                        .map(key -> Partitioner.MURMUR2.partition(key, count))
                        .orElseGet(() -> Integer.remainderUnsigned(turn.getAndIncrement(), count)));
    return new Target(topic, topic.partitions().get(number));
  }

  private static Result<AppendedRecord> report(Request request, Target to, AppendResult result) {
    return switch (result) {
      case AppendResult.Refused refused ->
          Result.refused(refused.error(), to.text() + ": " + refused.message());
      case Appended done -> {
        LOG.log(
            System.Logger.Level.INFO,
            "offset %d of %s resent to topic '%s', by %s at %s"
                .formatted(
                    request.offset,
                    request.source.text(),
                    to.topic().name(),
                    request.caller.principal(),
                    request.caller.host()));
        yield Result.done(
            new AppendedRecord.Done(
                to.number(), done.baseOffset(), done.appendTime(), done.reached()));
      }
    };
  }
}
