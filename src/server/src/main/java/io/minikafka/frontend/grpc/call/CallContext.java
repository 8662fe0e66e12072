package io.minikafka.frontend.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.ClientOrigin;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.quarkus.grpc.GlobalInterceptor;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records each call's caller, deadline and cancellation, which the Quarkus unified server does not
 * pass to services. Rejects a call with a malformed timeout or without a request. A request that
 * cannot be parsed also arrives as a missing one.
 */
@GlobalInterceptor
@ApplicationScoped
public class CallContext implements ServerInterceptor {
  public static final Metadata.Key<String> TIMEOUT = ascii("grpc-timeout");
  public static final Metadata.Key<String> USER_AGENT = ascii("user-agent");

  /** Longer client names are truncated. */
  private static final int MAX_NAME_CHARS = 100;

  private static final Refusal NO_REQUEST =
      Refusal.of(
          BrokerError.INVALID_REQUEST,
          "the request is missing or malformed (for example invalid UTF-8 or a truncated field)");

  private static final Context.Key<Call> KEY = Context.key("minikafka-call");

  /** Counts down: calls of the control plane have negative numbers. */
  private final AtomicLong lastNumber = new AtomicLong();

  private final ResponseMemory memory;
  private final BrokerAccess broker;

  CallContext(ResponseMemory memory, BrokerAccess broker) {
    this.broker = broker;
    this.memory = memory;
  }

  /**
   * @param local the broker's end of the connection
   * @param timeout the client's timeout; empty if it set none
   * @param cancelled completes when the client has cancelled, disconnected or received its response
   * @param outlet flow control for a streaming response
   * @param request set before the service method is called
   */
  public record Call(
      Caller caller,
      InetAddress local,
      Optional<Duration> timeout,
      CompletableFuture<Void> cancelled,
      FlowControl outlet,
      AtomicReference<@Nullable Message> request) {
    /** An error that names the missing required fields, if any. */
    Optional<Refusal> missing() {
      return Optional.ofNullable(request.get()).flatMap(RequiredFields::missing);
    }

    /** Whether the deadline passed before the call was read. Timers count in milliseconds. */
    boolean isOver() {
      return timeout.filter(given -> given.toMillis() < 1).isPresent();
    }
  }

  /** The call that is starting on this thread. Read it before switching threads. */
  public static Call current() {
    return KEY.get();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    AuthenticationResult verdict = AuthenticationResult.current(call);
    Caller caller =
        new Caller(
            lastNumber.decrementAndGet(),
            verdict.principal(),
            clientName(headers.get(USER_AGENT)),
            host(addressOf(call)),
            verdict.groups());
    HttpExchange exchange = HttpExchange.current();
    CompletableFuture<Void> cancelled = exchange.over();
    EventLoopCall<Q, A> bound = new EventLoopCall<>(call, Vertx.currentContext(), exchange, memory);
    if (verdict.refuses(bound)) {
      return new ServerCall.Listener<>() {};
    }
    verdict.watch(bound, cancelled);
    String given = headers.get(TIMEOUT);
    Optional<Duration> timeout = timeout(given);
    if (given != null && timeout.isEmpty()) {
      Statuses.refuse(bound, noTimeout(given));
      return new ServerCall.Listener<>() {};
    }
    Call noted = new Call(caller, local(call), timeout, cancelled, bound, new AtomicReference<>());
    ServerCall.Listener<Q> listener =
        Contexts.interceptCall(Context.current().withValue(KEY, noted), bound, headers, next);
    return new SimpleForwardingServerCallListener<>(listener) {
      private volatile boolean denied;

      @Override
      public void onMessage(Q message) {
        denied = denied || (verdict.login() != null && denies(bound, caller, (Message) message));
        if (denied) {
          return;
        }
        if (message instanceof Message request) {
          noted.request().set(request);
        }
        super.onMessage(message);
      }

      @Override
      public void onHalfClose() {
        if (denied) {
          return;
        }
        if (noted.request().get() == null
            && call.getMethodDescriptor().getType().clientSendsOneMessage()) {
          Statuses.refuse(bound, NO_REQUEST);
        } else if (!verdict.refuses(bound)) {
          super.onHalfClose();
        }
      }

      @Override
      public void onReady() {
        super.onReady();
        bound.ready();
      }

      @Override
      public void onCancel() {
        cancelled.complete(null);
        super.onCancel();
      }
    };
  }

  private static String clientName(@Nullable String userAgent) {
    return userAgent == null
        ? ""
        : userAgent.substring(0, Math.min(userAgent.length(), MAX_NAME_CHARS));
  }

  /** The console's calls have no connection. */
  private static InetAddress local(ServerCall<?, ?> call) {
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)
                instanceof InetSocketAddress inet
            && !inet.isUnresolved()
        ? inet.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  private static String host(@Nullable SocketAddress address) {
    return switch (address) {
      case InetSocketAddress inet -> inet.getHostString();
      case null, default -> "";
    };
  }

  /** Ignoring a malformed timeout would leave the client without the deadline it asked for. */
  private static Refusal noTimeout(String given) {
    return Refusal.of(
        BrokerError.INVALID_REQUEST,
        "grpc-timeout is '%s', must be 1 to 8 digits and one of H, M, S, m, u, n"
            .formatted(given.substring(0, Math.min(given.length(), MAX_NAME_CHARS))));
  }

  /** Parses at most eight digits and a unit, as gRPC specifies; empty for anything else. */
  static Optional<Duration> timeout(@Nullable String header) {
    if (header == null || !header.matches("[0-9]{1,8}[HMSmun]")) {
      return Optional.empty();
    }
    long value = Long.parseLong(header.substring(0, header.length() - 1));
    return Optional.of(
        switch (header.charAt(header.length() - 1)) {
          case 'H' -> Duration.ofHours(value);
          case 'M' -> Duration.ofMinutes(value);
          case 'S' -> Duration.ofSeconds(value);
          case 'm' -> Duration.ofMillis(value);
          case 'u' -> Duration.ofNanos(value * 1000);
          default -> Duration.ofNanos(value);
        });
  }

  private static Metadata.Key<String> ascii(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Applies the method's rule before any service sees the request. A denial closes the call. */
  private boolean denies(ServerCall<?, ?> call, Caller caller, Message request) {
    Optional<StatusRuntimeException> denial =
        switch (broker.state()) {
          case BrokerAccess.State.Unavailable unavailable -> Optional.of(Statuses.of(unavailable));
          case BrokerAccess.State.Serving(var controls) ->
              new GrpcRules(controls.security().access(caller), controls)
                  .check(request)
                  .map(Statuses::of);
        };
    denial.ifPresent(why -> call.close(why.getStatus(), Objects.requireNonNull(why.getTrailers())));
    return denial.isPresent();
  }

  /** The client's address, on the thread that starts the call. */
  static @Nullable SocketAddress addressOf(ServerCall<?, ?> call) {
    var context = Vertx.currentContext();
    ClientOrigin origin = context == null ? null : context.getLocal(ClientOrigin.class);
    return origin == null
        ? call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
        : origin.address();
  }
}
