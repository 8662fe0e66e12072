package io.minikafka.frontend.grpc.local;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.minikafka.frontend.grpc.call.AuthenticationResult;
import io.minikafka.frontend.grpc.call.CallContext;
import io.minikafka.frontend.grpc.call.HttpExchange;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.impl.ContextInternal;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call of a service in this process, with one request. Messages are passed without copying.
 *
 * <p>The service method starts on the caller's thread, because some methods block. Everything else
 * runs on the event loop. Responses need no queue: {@link StreamingResponse} sends one only when
 * the client has requested it.
 */
final class LocalCall<Q, A> extends ClientCall<Q, A> {
  /** The most that the timeout header can hold. */
  private static final long MAX_TIMEOUT_MS = 99_999_999;

  private final MethodDescriptor<Q, A> method;
  private final CallOptions options;
  private final ServerCallHandler<Q, A> handler;
  private final Origin origin;
  private final ContextInternal loop;
  private final Executor callbacks;
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  // Set by the caller before the service starts.
  private Listener<A> client = new Listener<>() {};
  private @Nullable Q request;

  // Accessed only on the event loop.
  private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
  private long demand;

  private volatile boolean cancelled;

  /** What the filters of the HTTP port provide for a call from the network. */
  record Origin(
      AuthenticationResult verdict,
      Attributes attributes,
      Context loop,
      CompletableFuture<Void> over) {}

  LocalCall(
      MethodDescriptor<Q, A> method,
      CallOptions options,
      ServerCallHandler<Q, A> handler,
      Origin origin) {
    this.method = method;
    this.options = options;
    this.handler = handler;
    this.origin = origin;
    this.loop = ((ContextInternal) origin.loop).unwrap().duplicate();
    this.callbacks = Objects.requireNonNullElse(options.getExecutor(), Runnable::run);
  }

  @Override
  public void start(Listener<A> listener, Metadata headers) {
    client = listener;
    var _ = origin.over.thenRun(() -> cancel("the visitor has disconnected", null));
  }

  @Override
  public void sendMessage(Q message) {
    request = message;
  }

  @Override
  public void halfClose() {
    loop.dispatch(this::startService);
  }

  private void startService() {
    loop.putLocal(AuthenticationResult.class, origin.verdict);
    loop.putLocal(HttpExchange.class, new HttpExchange(Future::succeededFuture, over));
    ServerCall.Listener<Q> started = handler.startCall(new ServiceSide(), headers());
    started.onMessage(Objects.requireNonNull(request));
    started.onHalfClose();
    loop.runOnContext(_ -> {
      service = started;
      started.onReady();
    });
  }

  /** The service enforces the deadline. */
  private Metadata headers() {
    var headers = new Metadata();
    headers.put(CallContext.USER_AGENT, "console");
    Deadline deadline = options.getDeadline();
    if (deadline != null) {
      long ms = Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS), 0, MAX_TIMEOUT_MS);
      headers.put(CallContext.TIMEOUT, ms + "m");
    }
    return headers;
  }

  @Override
  public void request(int messages) {
    whileOpen(() -> {
      demand += messages;
      service.onReady();
    });
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    whileOpen(() -> {
      cancelled = true;
      end(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
      service.onCancel();
    });
  }

  private void end(Status status, Metadata trailers) {
    over.complete(null);
    callbacks.execute(() -> client.onClose(status, trailers));
  }

  private void whileOpen(Runnable work) {
    loop.runOnContext(_ -> {
      if (!over.isDone()) {
        work.run();
      }
    });
  }

  /** {@link EventLoopCall} sends messages and checks for readiness only on the event loop. */
  private final class ServiceSide extends ServerCall<Q, A> {
    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {
      demand--;
      callbacks.execute(() -> client.onMessage(message));
    }

    @Override
    public boolean isReady() {
      return demand > 0;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      whileOpen(() -> end(status, trailers));
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public Attributes getAttributes() {
      return origin.attributes;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
      return method;
    }
  }
}
