package io.minikafka.frontend.kafka.transaction;

import io.minikafka.broker.groups.AuditedRequests;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Result;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Sends transaction requests to the coordinator and translates the outcome. Any thread. */
public final class TransactionCalls {
  private TransactionCalls() {}

  /** The producer is NONE after an error. Only a limit has a message. */
  public record Outcome(Errors error, ProducerEpoch producer, @Nullable String message) {
    Outcome(Errors error) {
      this(error, ProducerEpoch.NONE, null);
    }

    /** The error for a client that may predate PRODUCER_FENCED. */
    public Errors error(boolean knowsFenced) {
      return error == Errors.PRODUCER_FENCED && !knowsFenced
          ? Errors.INVALID_PRODUCER_EPOCH
          : error;
    }
  }

  public static CompletableFuture<Outcome> send(
      KafkaBroker broker, KafkaCall call, String id, TransactionRequest request) {
    if (id.isEmpty()) {
      return CompletableFuture.completedFuture(new Outcome(Errors.INVALID_REQUEST));
    }
    boolean leavesNoneOpen =
        request instanceof TransactionRequest.Init || request instanceof TransactionRequest.End;
    call.session().setInTransaction(!leavesNoneOpen);
    LongFunction<GroupEvent> event = ticket -> new GroupEvent.Transactional(ticket, id, request);
    var sent =
        request instanceof TransactionRequest.Init init && init.current().equals(ProducerEpoch.NONE)
            ? new AuditedRequests(broker.data()).initProducer(call.caller(), id, event)
            : broker.data().coordinator().ask(event);
    return sent.thenApply(reply -> outcome(call, id, reply));
  }

  /** Allocates the spare producer id that the request may need. */
  public static CompletableFuture<Outcome> sendWithSpareId(
      KafkaBroker broker, KafkaCall call, String id, LongFunction<TransactionRequest> request) {
    return broker
        .data()
        .producerIds()
        .allocate()
        .thenCompose(allocated ->
            allocated instanceof Result.Done<Long>(Long spare)
                ? send(broker, call, id, request.apply(spare))
                : CompletableFuture.completedFuture(
                    new Outcome(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
  }

  static Outcome outcome(KafkaCall call, String id, Result<GroupResult> reply) {
    return switch (reply) {
      case Result.Done(GroupResult.Transactional(var error, var producer)) ->
          new Outcome(KafkaErrors.of(error), producer, null);
      case Result.Done(var other) -> throw new IllegalStateException("Unexpected " + other);
      case Result.Refused(var why) when why.error() == BrokerError.LIMIT_REACHED -> {
        call.warn(
            "Rejected a request for transactional id '%s': %s"
                .formatted(Echo.of(id), why.message()));
        yield new Outcome(Errors.POLICY_VIOLATION, ProducerEpoch.NONE, why.message());
      }
      case Result.Refused(var why) -> new Outcome(KafkaErrors.ofCoordinator(why.error()));
    };
  }
}
