package io.minikafka.frontend.kafka;

import io.minikafka.broker.data.DepartureFence;
import io.minikafka.broker.session.DataSession;
import io.minikafka.net.CloseReason;
import io.minikafka.net.Request;
import io.minikafka.net.Response;
import io.minikafka.security.acl.Access;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Decodes and dispatches the requests of one connection, on its event loop. Produce requests are
 * pipelined, and so are consecutive commits and heartbeats. Any other starts when those before it
 * have completed. As in Kafka, a request that cannot be decoded closes the connection, because the
 * protocol has no generic error response.
 */
final class KafkaConnection implements Consumer<Request> {
  /** Limits what a connection retains, and what logs and connection lists show. */
  private static final int MAX_CLIENT_NAME_CHARS = 255;

  /** An API key, a version, a correlation id and a null client id. */
  private static final int MIN_REQUEST_BYTES = 2 + 2 + 4 + 2;

  /** Keeps one consumer from taking the heap of all requests while a write is slow. */
  private static final int MAX_PIPELINED_COMMITS = 512;

  private final KafkaProtocol protocol;
  private final CompletableFuture<ApiTable> table;
  final DataSession session;
  final InetSocketAddress local;
  final InetSocketAddress remote;
  final RefusedBatches refusedBatches = new RefusedBatches();

  /**
   * Produce requests that wait while an earlier one is on the worker, so appends keep their order.
   */
  private final Queue<Runnable> produces = new ArrayDeque<>();

  private int offloaded;
  private boolean lastWasCommitOrHeartbeat;

  /** See {@link SaslHandler#bareToken}. */
  boolean bareSaslTokens;

  /** Why the connection is closing. Requests after a rejected one must have no effect. */
  private @Nullable CloseReason rejected;

  KafkaConnection(
      KafkaProtocol protocol,
      CompletableFuture<ApiTable> table,
      DataSession session,
      InetSocketAddress local,
      InetSocketAddress remote) {
    this.protocol = protocol;
    this.table = table;
    this.session = session;
    this.local = local;
    this.remote = remote;
  }

  KafkaBroker broker() {
    return table.resultNow().broker();
  }

  @Override
  public void accept(Request request) {
    if (bareSaslTokens && session.authentication().expectsToken()) {
      SaslHandler.bareToken(request, session);
      return;
    }
    ByteBuffer frame = request.frame().order(ByteOrder.BIG_ENDIAN);
    short key = frame.getShort(frame.position());
    short version = frame.getShort(frame.position() + 2);
    request.begin(version, true, false);
    if (rejected == null && frame.remaining() < MIN_REQUEST_BYTES) {
      rejected = CloseReason.FRAME_TOO_SHORT;
    }
    if (rejected != null || table.isCompletedExceptionally()) {
      request.respond(Response.close(Objects.requireNonNullElse(rejected, CloseReason.FAILED)));
      return;
    }
    KafkaApi<?> api = table.resultNow().api(key);
    if (api == null) {
      reject(request, CloseReason.UNSUPPORTED_REQUEST, "API key " + key + " is not supported");
    } else if (session.authentication().isRequired() && !api.isHandshake()) {
      session.authentication().refuseRequest(SaslHandler.PROTOCOL);
      rejected = CloseReason.UNAUTHENTICATED;
      request.respond(Response.close(rejected));
    } else if (session.authentication().isExpired() && key != nextSaslKey()) {
      rejected = CloseReason.TOKEN_EXPIRED;
      request.respond(Response.close(rejected));
    } else if (api.supports(version)) {
      dispatch(api, version, request);
    } else if (key == KafkaApi.API_VERSIONS) {
      var body = ApiVersionsHandler.response(Errors.UNSUPPORTED_VERSION, List.of(api));
      request.respond(KafkaResponse.of(api, (short) 0, frame.getInt(frame.position() + 4), body));
    } else {
      reject(
          request,
          CloseReason.UNSUPPORTED_REQUEST,
          "%s v%d is not supported; use v%d to v%d"
              .formatted(api.name(), version, api.minVersion(), api.maxVersion()));
    }
  }

  private short nextSaslKey() {
    return session.authentication().expectsToken()
        ? KafkaApi.SASL_AUTHENTICATE
        : KafkaApi.SASL_HANDSHAKE;
  }

  private <Q extends ApiMessage> void dispatch(KafkaApi<Q> api, short version, Request request) {
    long grantedBytes = request.heapBytes();
    var in = BoundedReader.of(request, api.mayPark(), broker().data());
    Q body = api.newRequest().get();
    KafkaCall call;
    try {
      var header = new RequestHeaderData(in, api.requestHeaderVersion(version));
      introduce(Objects.requireNonNullElse(header.clientId(), ""));
      call = new KafkaCall(this, request, api, header, in.buffer().slice());
      body.read(in, version);
    } catch (BoundedReader.LimitException e) {
      // Doubling limits how often a request with a poor estimate is decoded.
      long wanted = Math.max(in.estimatedBytes(), 2 * grantedBytes);
      if (!request.awaitHeap(
          e.neededBytes, wanted, api.mayPark(), () -> dispatch(api, version, request))) {
        reject(request, CloseReason.REQUEST_LIMIT, api.name() + " request " + e.getMessage());
      }
      return;
    } catch (RuntimeException e) {
      reject(
          request,
          CloseReason.MALFORMED_REQUEST,
          "malformed %s v%d request: %s".formatted(api.name(), version, e));
      return;
    }
    Runnable start = () -> call.guard(() -> authorizeAndHandle(api, body, call));
    if (request.isConnectionClosed()) {
      if (MembershipChange.of(body) instanceof MembershipChange.Departure) {
        start.run();
      } else {
        request.respond(_ -> {});
      }
      return;
    }
    // The previous request has started, because nothing is read while one waits for its turn.
    boolean pipelines = lastWasCommitOrHeartbeat && api.isCommitOrHeartbeat();
    lastWasCommitOrHeartbeat = api.isCommitOrHeartbeat();
    if (api.key() == KafkaApi.PRODUCE) {
      produces.add(start);
      startProduces();
    } else if (pipelines
        && session.parked() < MAX_PIPELINED_COMMITS
        && !broker().data().coordinator().isCongested()) {
      start.run();
    } else {
      session.appender().endOfBurst();
      request.startInTurn(start);
    }
  }

  private static <Q extends ApiMessage> void authorizeAndHandle(
      KafkaApi<Q> api, Q body, KafkaCall call) {
    Access access = call.access();
    Errors denial =
        access.isUnrestricted() ? Errors.NONE : new KafkaRules(access).check(api.name(), body);
    if (denial != Errors.NONE) {
      call.fail(denial);
      return;
    }
    DepartureFence fence = call.session().departureFence();
    switch (MembershipChange.of(body)) {
      case null -> api.handler().handle(body, call);
      case MembershipChange.Join(String group, String member) -> {
        fence.onJoin(group, member);
        api.handler().handle(body, call);
      }
      case MembershipChange.Departure(String group, String member) -> {
        if (!fence.tryLeave(group, member, () -> api.handler().handle(body, call))) {
          call.fail(Errors.UNKNOWN_MEMBER_ID);
        }
      }
    }
  }

  private void startProduces() {
    while (offloaded == 0 && !produces.isEmpty()) {
      produces.remove().run();
    }
  }

  void offload(Runnable work, Runnable then) {
    offloaded++;
    Runnable task =
        () -> {
          try {
            work.run();
          } finally {
            session.peer().execute(() -> resume(then));
          }
        };
    try {
      broker().data().worker().execute(task);
    } catch (RejectedExecutionException stopping) {
      // The request must still complete, to release its frame.
      task.run();
    }
  }

  void await(CompletableFuture<?> work, Runnable then) {
    offloaded++;
    var _ = work.whenComplete((_, _) -> session.peer().execute(() -> resume(then)));
  }

  private void resume(Runnable then) {
    offloaded--;
    try {
      then.run();
      startProduces();
    } finally {
      session.appender().endOfBurst();
    }
  }

  private void introduce(String clientId) {
    String name = clientId.substring(0, Math.min(clientId.length(), MAX_CLIENT_NAME_CHARS));
    if (!name.equals(session.caller().clientName())) {
      session.setClientName(name);
    }
  }

  private void reject(Request request, CloseReason reason, String why) {
    rejected = reason;
    logClose(why);
    request.respond(Response.close(reason));
  }

  /** Any thread. */
  void logClose(String why) {
    warn(
        "Closing Kafka connection from %s:%s: %s"
            .formatted(remote.getHostString(), remote.getPort(), why));
  }

  void warn(String message) {
    protocol.warn(broker().data().timers().nanoTime(), message);
  }
}
