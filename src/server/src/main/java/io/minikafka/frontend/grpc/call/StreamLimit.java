package io.minikafka.frontend.grpc.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.minikafka.broker.HttpUse;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.FairPermits;
import io.minikafka.net.http.CallMemory;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.quarkus.grpc.GlobalInterceptor;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;

/**
 * Limits the streaming calls of all services. A stream keeps its connection and its memory for as
 * long as it likes, and probes and scrapes need both.
 *
 * <p>A client gets at most half of the streams that the others leave. It is a principal, or a
 * connection if security is disabled. So all unauthenticated callers together are one client.
 */
@GlobalInterceptor
@ApplicationScoped
public class StreamLimit implements ServerInterceptor {
  private final BrokerAccess broker;
  private final FairPermits streams;

  StreamLimit(BrokerAccess broker, CallMemory memory) {
    this.broker = broker;
    this.streams = new FairPermits(memory.maxStreamingCalls());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    String client =
        broker.requiresAuthentication()
            ? AuthenticationResult.current(call).principal()
            : String.valueOf(CallContext.addressOf(call));
    Optional<Refusal> refusal =
        broker
            .http()
            .filter(use -> !use.hasRoomForStream())
            .map(StreamLimit::tooMany)
            .or(() -> acquire(client));
    if (refusal.isPresent()) {
      Statuses.refuse(call, refusal.get());
      return new ServerCall.Listener<>() {};
    }
    var _ = HttpExchange.current().over().thenRun(() -> streams.release(client));
    return next.startCall(call, headers);
  }

  private synchronized Optional<Refusal> acquire(String client) {
    int own = streams.heldBy(client);
    // Each stream can have a connection of its own, so the unauthenticated must not fill those.
    boolean fillsConnections =
        client.equals(Caller.ANONYMOUS)
            && broker.http().filter(use -> own >= use.streamLimit() / 2).isPresent();
    if (fillsConnections || !streams.tryAcquire(client)) {
      return Optional.of(
          Refusal.of(
              BrokerError.LIMIT_REACHED,
              "too many streams: this client has %d of the %d that are open; close some, or raise %s"
                  .formatted(
                      own,
                      streams.held(),
                      fillsConnections
                          ? "minikafka.http.max-connections"
                          : "the heap size (-Xmx)")));
    }
    return Optional.empty();
  }

  private static Refusal tooMany(HttpUse use) {
    return Refusal.of(
        BrokerError.LIMIT_REACHED,
        ("too many streams: %d HTTP connections are busy, and streams may use %d of %d "
                + "(minikafka.http.max-connections)")
            .formatted(use.busy(), use.streamLimit(), use.limit()));
  }
}
