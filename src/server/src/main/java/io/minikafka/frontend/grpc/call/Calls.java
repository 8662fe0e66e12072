package io.minikafka.frontend.grpc.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.api.Feed;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Call handling shared by all services: finds the broker, invokes it for the caller, enforces the
 * deadline, and converts the result to a unary response, a streaming response or a status. Any
 * thread.
 */
public final class Calls {
  private static final System.Logger LOG = System.getLogger(Calls.class.getName());

  /** Reads, and what an operator needs to save the data or to take the bucket back. */
  private static final Pattern WHILE_FENCED =
      Pattern.compile(
          "(.*Service(List|Describe|Read|Search|Tail|Watch|Verify)|BackupService|BucketServiceClaim).*");

  private final String service;
  private final BrokerAccess broker;

  /**
   * @param service the service name, for logging
   */
  public Calls(String service, BrokerAccess broker) {
    this.service = service;
    this.broker = broker;
  }

  /** Whether the call that is starting can be served. */
  private sealed interface Entry {
    record Admitted(ControlPlane controls, CallContext.Call call) implements Entry {}

    record Refused(StatusRuntimeException why) implements Entry {}
  }

  private Entry enter() {
    CallContext.Call call = CallContext.current();
    Optional<String> fenced = broker.whyFenced().filter(_ -> !worksWhileFenced(call));
    if (fenced.isPresent()) {
      return new Entry.Refused(Statuses.of(Refusal.of(BrokerError.NOT_POSSIBLE, fenced.get())));
    }
    return switch (broker.state()) {
      case BrokerAccess.State.Unavailable unavailable ->
          new Entry.Refused(Statuses.of(unavailable));
      case BrokerAccess.State.Serving(ControlPlane controls) ->
          call.isOver()
              ? new Entry.Refused(Status.DEADLINE_EXCEEDED.asRuntimeException())
              : call.missing()
                  .<Entry>map(refusal -> new Entry.Refused(Statuses.of(refusal)))
                  .orElseGet(() -> new Entry.Admitted(controls, call));
    };
  }

  private static boolean worksWhileFenced(CallContext.Call call) {
    var request = call.request().get();
    return request != null
        && WHILE_FENCED.matcher(request.getDescriptorForType().getName()).matches();
  }

  /**
   * Runs a unary call. Cancellation or an expired deadline cancels the broker operation if it has
   * not started.
   *
   * @param operation invokes the broker; called immediately, on this thread
   * @param path maps the broker's name of a field to its path in the request
   * @param toResponse converts the result to the response
   */
  public <T, A> Uni<A> ask(
      BiFunction<ControlPlane, Caller, CompletableFuture<Result<T>>> operation,
      UnaryOperator<String> path,
      Function<T, A> toResponse) {
    return switch (enter()) {
      case Entry.Refused(StatusRuntimeException why) -> Uni.createFrom().failure(why);
      case Entry.Admitted(ControlPlane controls, CallContext.Call call) -> {
        Uni<Result<T>> result = start(call, () -> operation.apply(controls, call.caller()));
        yield respond(call, result.map(this::ifLeased), path, toResponse);
      }
    };
  }

  /** For requests whose fields have the names that the broker uses. */
  public <T, A> Uni<A> ask(
      BiFunction<ControlPlane, Caller, CompletableFuture<Result<T>>> operation,
      Function<T, A> toResponse) {
    return ask(operation, field -> field, toResponse);
  }

  /**
   * Runs a unary call that needs neither the engine nor the lease. If security is enabled, {@link
   * CallAuthentication} lets it in only while the broker serves.
   */
  public <T, A> Uni<A> askInAnyState(
      Supplier<CompletableFuture<Result<T>>> operation, Function<T, A> toResponse) {
    CallContext.Call call = CallContext.current();
    return respond(call, start(call, operation), field -> field, toResponse);
  }

  private static <R> Uni<R> start(CallContext.Call call, Supplier<CompletableFuture<R>> operation) {
    CompletableFuture<R> asking = asking(operation);
    // The call stays open until its event loop has sent the response or refusal. No limit counts
    // the result during that time, so the cancellation hook must not keep it.
    var pending = new AtomicReference<Runnable>(() -> asking.cancel(false));
    var _ = asking.whenComplete((_, _) -> pending.set(() -> {}));
    var _ = call.cancelled().thenRun(() -> Objects.requireNonNull(pending.get()).run());
    return Uni.createFrom().completionStage(asking);
  }

  private <T, A> Uni<A> respond(
      CallContext.Call call,
      Uni<Result<T>> result,
      UnaryOperator<String> path,
      Function<T, A> toResponse) {
    Uni<A> response =
        result.map(outcome ->
            switch (outcome) {
              case Result.Done<T>(T done) -> toResponse.apply(done);
              case Result.Refused<T>(Refusal refusal) -> throw Statuses.of(refusal, path);
            });
    return within(call, response).onFailure().transform(this::status);
  }

  /**
   * Runs a streaming call. Each message is sent after the client has read the previous one. The
   * stream ends when the broker has no more data, when the call is cancelled, disconnected or past
   * its deadline, or when shutdown begins.
   *
   * @param operation invokes the broker; called immediately, on this thread
   * @param toResponse converts one element to a message
   */
  public <T, A> Multi<A> stream(
      BiFunction<ControlPlane, Caller, Result<Feed<T>>> operation, Function<T, A> toResponse) {
    return switch (enter()) {
      case Entry.Refused(StatusRuntimeException why) -> Multi.createFrom().failure(why);
      case Entry.Admitted(ControlPlane controls, CallContext.Call call) -> {
        Result<Feed<T>> asked;
        try {
          asked = operation.apply(controls, call.caller());
        } catch (RuntimeException e) {
          yield Multi.createFrom().failure(status(e));
        }
        yield switch (asked) {
          case Result.Refused<Feed<T>>(Refusal refusal) ->
              Multi.createFrom().failure(Statuses.of(refusal));
          case Result.Done<Feed<T>>(Feed<T> feed) ->
              Multi.createFrom()
                  .emitter(out -> {
                    StreamingResponse<T, A> flow =
                        new StreamingResponse<>(
                            leased(feed),
                            toResponse,
                            Statuses::of,
                            this::status,
                            call.outlet(),
                            out);
                    bind(flow, call, controls);
                    endWhenRevoked(flow, call, controls);
                    flow.begin();
                  });
        };
      }
    };
  }

  /** The lease can end while a call waits, and its result would then be stale. */
  private <R> R ifLeased(R result) {
    if (!broker.holdsLease()) {
      throw Statuses.of(
          new BrokerAccess.State.Unavailable(
              BrokerAccess.Why.NOT_LEADER,
              "this broker stopped or lost its lease during the call; a change may have been applied"));
    }
    return result;
  }

  private <T> Feed<T> leased(Feed<T> feed) {
    return new Feed<>() {
      @Override
      public CompletableFuture<Result<Optional<T>>> next() {
        return feed.next().thenApply(Calls.this::ifLeased);
      }

      @Override
      public void close() {
        feed.close();
      }
    };
  }

  /** Turns a synchronous exception into a failed future. */
  private static <R> CompletableFuture<R> asking(Supplier<CompletableFuture<R>> operation) {
    try {
      return operation.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static void bind(
      StreamingResponse<?, ?> flow, CallContext.Call call, ControlPlane controls) {
    call.cancelled().thenRun(() -> flow.fail(Status.CANCELLED.asRuntimeException()));
    call.timeout()
        .ifPresent(timeout -> {
          Cancellable deadline =
              Uni.createFrom()
                  .voidItem()
                  .onItem()
                  .delayIt()
                  .by(timeout)
                  .subscribe()
                  .with(due -> flow.fail(Status.DEADLINE_EXCEEDED.asRuntimeException()));
          flow.lettingGoOf(deadline::cancel);
        });
    flow.lettingGoOf(
        controls
            .stopping()
            .whenStopping(() ->
                flow.fail(
                    Statuses.of(Refusal.of(BrokerError.SHUTTING_DOWN, "the broker is stopping")))));
  }

  private static <A> Uni<A> within(CallContext.Call call, Uni<A> asked) {
    return call.timeout()
        .map(timeout ->
            asked
                .ifNoItem()
                .after(timeout)
                .failWith(() -> Status.DEADLINE_EXCEEDED.asRuntimeException()))
        .orElse(asked);
  }

  /** The status reveals no details of an unexpected failure. */
  StatusRuntimeException status(Throwable failure) {
    if (failure instanceof StatusRuntimeException expected) {
      return expected;
    }
    if (failure instanceof CancellationException) {
      return Status.CANCELLED.asRuntimeException();
    }
    LOG.log(System.Logger.Level.ERROR, "gRPC call to " + service + " failed", failure);
    return Statuses.of(
        Refusal.of(BrokerError.INTERNAL_ERROR, "internal error; see the broker's log"));
  }

  private static void endWhenRevoked(
      StreamingResponse<?, ?> flow, CallContext.Call call, ControlPlane controls) {
    Access access = controls.security().access(call.caller());
    Runnable check =
        () ->
            new GrpcRules(access, controls)
                .check(Objects.requireNonNull(call.request().get()))
                .ifPresent(why -> flow.fail(Statuses.of(why)));
    flow.lettingGoOf(access.whenChanged(check));
    // The ACLs may have changed since the call was admitted.
    check.run();
  }

  /** Starts a call whose result depends on what the caller may see. */
  public <A> Uni<A> withAccess(Function<Access, Uni<A>> call) {
    return switch (enter()) {
      case Entry.Refused(StatusRuntimeException why) -> Uni.createFrom().failure(why);
      case Entry.Admitted(ControlPlane controls, CallContext.Call admitted) ->
          call.apply(
              broker.requiresAuthentication()
                  ? controls.security().access(admitted.caller())
                  : Access.UNRESTRICTED);
    };
  }
}
