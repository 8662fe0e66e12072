package io.minikafka.frontend.kafka.group;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.groups.AuditedRequests;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.classic.ClassicRequest;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Result;
import io.minikafka.time.LogRateLimiter;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Sends classic requests to the coordinator and translates its failures. */
final class CoordinatorCalls {
  private static final System.Logger LOG = System.getLogger(CoordinatorCalls.class.getName());

  private final KafkaBroker broker;
  private final AuditedRequests audited;
  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofSeconds(10));

  CoordinatorCalls(KafkaBroker broker) {
    this.broker = broker;
    this.audited = new AuditedRequests(broker.data());
  }

  /**
   * Responds with {@code onStatus} if the outcome is only an error code, else with {@code
   * onResult}.
   */
  void send(
      KafkaCall call,
      String group,
      GroupRequest request,
      Function<Errors, ApiMessage> onStatus,
      Function<GroupResult, ApiMessage> onResult) {
    Consumer<Reply<GroupResult>> respond = responder(call, group, request, onStatus, onResult);
    call.session()
        .<GroupResult>ask(
            ticket -> new GroupEvent.Request(ticket, group, request),
            reply -> call.guard(() -> respond.accept(reply)),
            Reply::answer);
  }

  /** Like {@link #send}, but through a method of {@link AuditedRequests} if the audit is on. */
  void sendAudited(
      KafkaCall call,
      String group,
      GroupRequest request,
      BiFunction<AuditedRequests, LongFunction<GroupEvent>, CompletableFuture<Result<GroupResult>>>
          method,
      Function<Errors, ApiMessage> onStatus,
      Function<GroupResult, ApiMessage> onResult) {
    if (!audited.isEnabled()) {
      send(call, group, request, onStatus, onResult);
      return;
    }
    Consumer<Reply<GroupResult>> respond = responder(call, group, request, onStatus, onResult);
    call.session()
        .<GroupResult>await(
            method.apply(audited, ticket -> new GroupEvent.Request(ticket, group, request)),
            reply -> call.guard(() -> respond.accept(reply)),
            Reply::answer);
  }

  private Consumer<Reply<GroupResult>> responder(
      KafkaCall call,
      String group,
      GroupRequest request,
      Function<Errors, ApiMessage> onStatus,
      Function<GroupResult, ApiMessage> onResult) {
    return reply -> {
      switch (reply) {
        case Reply.Answer(GroupResult.Status(var error)) ->
            call.respond(onStatus.apply(KafkaErrors.of(error)));
        case Reply.Answer(var result) -> call.respond(onResult.apply(result));
        case Reply.Failure(var why) ->
            call.respond(
                onStatus.apply(
                    why.error() == BrokerError.LIMIT_REACHED
                        ? limitError(group, request, why.message())
                        : KafkaErrors.ofGroupMember(why.error())));
        case Reply.Abandoned() -> call.abandon();
      }
    };
  }

  /** These responses carry no message, so only the log can name the limit. */
  private Errors limitError(String group, GroupRequest request, String message) {
    if (warnings.tryAcquire(broker.data().timers().nanoTime())) {
      LOG.log(
          Level.WARNING,
          "Rejected a Kafka request for group '%s': %s".formatted(Echo.of(group), message));
    }
    return switch (request) {
      case ClassicRequest.Join _ -> Errors.GROUP_MAX_SIZE_REACHED;
      case KafkaCommit _ -> Errors.INVALID_COMMIT_OFFSET_SIZE;
      default -> Errors.UNKNOWN_SERVER_ERROR;
    };
  }

  /** The outcome for each member or partition of a request. */
  static Iterator<Errors> errors(GroupResult response) {
    return ((GroupResult.Statuses) response).errors().stream().map(KafkaErrors::of).iterator();
  }

  static MemberIdentity identity(String member, @Nullable String instance) {
    return new MemberIdentity(member, Objects.requireNonNullElse(instance, ""));
  }

  static @Nullable String instanceId(String instance) {
    return instance.isEmpty() ? null : instance;
  }

  static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::resultNow).toList());
  }
}
