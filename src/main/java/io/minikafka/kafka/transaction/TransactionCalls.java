package io.minikafka.kafka.transaction;

import io.minikafka.coordinator.GroupReply;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupResult;
import io.minikafka.kafka.KafkaBroker;
import io.minikafka.kafka.KafkaCall;
import io.minikafka.topic.Echo;
import io.minikafka.topic.Result;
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
    return ask(broker, ticket -> new GroupEvent.Transactional(ticket, id, request))
        .thenApply(reply -> outcome(call, id, reply));
  }

  /** Allocates the spare producer id that the request may need. */
  public static CompletableFuture<Outcome> sendWithSpareId(
      KafkaBroker broker, KafkaCall call, String id, LongFunction<TransactionRequest> request) {
    return broker
        .data()
        .producerIds()
        .allocate()
        .thenCompose(
            allocated ->
                allocated instanceof Result.Done<Long>(Long spare)
                    ? send(broker, call, id, request.apply(spare))
                    : CompletableFuture.completedFuture(
                        new Outcome(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
  }

  static CompletableFuture<GroupReply> ask(KafkaBroker broker, LongFunction<GroupEvent> event) {
    var reply = new CompletableFuture<GroupReply>();
    broker.data().coordinator().ask(0, event, reply::complete);
    return reply;
  }

  static Outcome outcome(KafkaCall call, String id, GroupReply reply) {
    return switch (reply) {
      case GroupReply.Answered(GroupResult.Transactional(var error, var producer)) ->
          new Outcome(Errors.valueOf(error.name()), producer, null);
      case GroupReply.Answered(GroupResult.Refused(_, String limit)) -> {
        call.warn("Rejected a request for transactional id '%s': %s".formatted(Echo.of(id), limit));
        yield new Outcome(Errors.POLICY_VIOLATION, ProducerEpoch.NONE, limit);
      }
      case GroupReply.Answered other -> throw new IllegalStateException("Unexpected " + other);
      case GroupReply.Failed(var cause, _) ->
          new Outcome(
              cause == GroupReply.Cause.LOADING
                  ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                  : Errors.COORDINATOR_NOT_AVAILABLE);
    };
  }
}
