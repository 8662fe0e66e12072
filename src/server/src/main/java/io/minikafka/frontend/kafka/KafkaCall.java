package io.minikafka.frontend.kafka;

import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.slowclient.SlowClientDetector;
import io.minikafka.broker.session.DataSession;
import io.minikafka.caller.Caller;
import io.minikafka.net.CloseReason;
import io.minikafka.net.Request;
import io.minikafka.net.Response;
import io.minikafka.net.ResponseEncoder;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.text.Printable;
import io.minikafka.topic.Topic;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * The context of one request, and the ways to complete it. Any thread; the first completion wins.
 */
public final class KafkaCall {
  private static final System.Logger LOG = System.getLogger(KafkaCall.class.getName());

  final KafkaConnection connection;
  private final Request request;
  private final KafkaApi<?> api;
  private final RequestHeaderData header;
  private final ByteBuffer body;
  private final Caller caller;
  private final long beganNanos;
  private final AtomicBoolean completed = new AtomicBoolean();
  private volatile Errors error = Errors.NONE;

  KafkaCall(
      KafkaConnection connection,
      Request request,
      KafkaApi<?> api,
      RequestHeaderData header,
      ByteBuffer body) {
    this.connection = connection;
    this.request = request;
    this.api = api;
    this.header = header;
    this.body = body;
    this.caller = connection.session.caller();
    this.beganNanos = connection.broker().data().timers().nanoTime();
  }

  public short version() {
    return header.requestApiVersion();
  }

  public Caller caller() {
    return caller;
  }

  public Access access() {
    return connection.broker().data().security().access(caller);
  }

  /**
   * Checks a topic that the request gives by name or by id. A name is checked even if no such topic
   * exists. An unknown id is not denied; the handler reports it.
   */
  public boolean deniesTopic(
      Operation operation, boolean byId, String name, Optional<Topic> found) {
    return (!byId || found.isPresent())
        && access().denies(operation, TOPIC, byId ? found.orElseThrow().name() : name);
  }

  /** Whether the request exceeded the frame limit, so that batches may lack their records. */
  public boolean isOversized() {
    return request.oversizedBytes() > 0;
  }

  /** Empty if the client sent none. */
  public String clientId() {
    return Objects.requireNonNullElse(header.clientId(), "");
  }

  /** Most of its methods are for the connection's event loop only. */
  public DataSession session() {
    return connection.session;
  }

  public RefusedBatches refusedBatches() {
    return connection.refusedBatches;
  }

  public InetSocketAddress localAddress() {
    return connection.local;
  }

  public InetSocketAddress remoteAddress() {
    return connection.remote;
  }

  /** This broker, with the address to advertise to this client. */
  public BrokerIdentity.Node node() {
    return connection
        .broker()
        .advertised()
        .node(session().endpoint().listener(), localAddress(), remoteAddress());
  }

  /**
   * Notes the error of a topic or partition for the request metrics, and returns its code. The
   * top-level error of a response is noted automatically.
   */
  public short noteError(Errors partial) {
    if (partial != Errors.NONE) {
      error = partial;
    }
    return partial.code();
  }

  /**
   * Fields that {@link #version} lacks must keep their defaults, unless Kafka marks them ignorable.
   */
  public void respond(ApiMessage response) {
    guard(() -> {
      noteError(KafkaErrors.topLevel(response));
      complete(serialize(response));
    });
  }

  public void respond(CompletionStage<? extends ApiMessage> response) {
    response.whenComplete((value, failure) -> {
      if (failure == null) {
        respond(value);
      } else {
        failUnexpectedly(failure);
      }
    });
  }

  /**
   * Responds with this error for everything that the request names. Meant for rare failures: it
   * decodes the request again, and the first use loads all of Kafka's message classes.
   */
  public void fail(Errors failure) {
    if (completed.get()) {
      return;
    }
    noteError(failure);
    if (api.key() == KafkaApi.PRODUCE) {
      // Its frame has been overwritten, and its outcome is unknown.
      close(CloseReason.FAILED, "Produce failed with " + failure);
      return;
    }
    try {
      var parsed =
          AbstractRequest.parseRequest(
              ApiKeys.forId(api.key()), version(), new ByteBufferAccessor(body.slice()));
      if (parsed.request.data() instanceof DescribeUserScramCredentialsRequestData describe
          && describe.users() == null) {
        // Null and empty both mean all users, but Kafka's error response fails on null.
        describe.setUsers(List.of());
      }
      complete(serialize(parsed.request.getErrorResponse(failure.exception()).data()));
    } catch (RuntimeException e) {
      close(CloseReason.FAILED, api.name() + " failed with " + failure);
    }
  }

  /** Completes without a response: the client has disconnected, or expects none. */
  public void abandon() {
    complete(_ -> {});
  }

  /** Sends a response without records, then closes the connection. */
  void respondAndClose(ApiMessage response, CloseReason reason) {
    noteError(KafkaErrors.topLevel(response));
    Response serialized = serialize(response);
    complete(
        new Response() {
          @Override
          public void encode(ResponseEncoder out) {
            serialized.encode(out);
          }

          @Override
          public Optional<CloseReason> closes() {
            return Optional.of(reason);
          }
        });
  }

  /** Closes the connection instead of responding. */
  public void close(CloseReason reason, String why) {
    connection.logClose(why);
    complete(Response.close(reason));
  }

  /**
   * Runs work on the worker, then continues on the event loop. Later Produce requests of the
   * connection wait for both. Call it on the event loop.
   */
  public void offload(Runnable work, Runnable then) {
    connection.offload(
        () -> guard(work),
        () -> {
          if (!completed.get()) {
            guard(then);
          }
        });
  }

  /** Like {@link #offload}, for work that is already running elsewhere. */
  public <T> void await(CompletableFuture<T> work, Consumer<T> then) {
    connection.await(work, () -> guard(() -> then.accept(work.join())));
  }

  /** Logs a rate-limited warning, for an error whose response cannot carry a message. */
  public void warn(String message) {
    connection.warn(message);
  }

  /** Names a client that waits for many writes in a row, once for each connection. */
  public void logIfSlow(SlowClientDetector detector) {
    detector
        .firstWarning()
        .ifPresent(text ->
            LOG.log(
                Level.INFO,
                "Client '%s' at %s %s"
                    .formatted(Printable.of(caller.clientName()), caller.host(), text)));
  }

  /** Runs a step of a handler, and fails the call if the step throws. */
  public void guard(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | LinkageError e) {
      failUnexpectedly(e);
    }
  }

  private void failUnexpectedly(Throwable failure) {
    if (failure instanceof RejectedExecutionException
        || failure.getCause() instanceof RejectedExecutionException) {
      complete(Response.close(CloseReason.STOPPING));
    } else {
      LOG.log(Level.ERROR, "Kafka " + api.name() + " v" + version() + " request failed", failure);
      fail(Errors.UNKNOWN_SERVER_ERROR);
    }
  }

  private Response serialize(ApiMessage response) {
    if (request.splitBy() instanceof OversizedProduce whole) {
      // Responses are encoded in request order, so the last part finds the results of all others.
      return out -> {
        ApiMessage merged = whole.response.add((ProduceResponseData) response);
        if (!request.hasNextPart()) {
          KafkaResponse.of(api, version(), header.correlationId(), merged).encode(out);
        }
      };
    }
    return KafkaResponse.of(api, version(), header.correlationId(), response);
  }

  private void complete(Response response) {
    if (!completed.compareAndSet(false, true)) {
      response.discard();
      return;
    }
    DataPlane data = connection.broker().data();
    data.observer()
        .onKafkaRequest(
            api.name(),
            version(),
            error == Errors.NONE ? "" : error.name(),
            data.timers().nanoTime() - beganNanos);
    request.respond(response);
  }
}
