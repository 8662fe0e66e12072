package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.groups.AuditedRequests;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.session.DataSession;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.CreateTopic;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Heartbeat;
import io.minikafka.protocol.Hello;
import io.minikafka.protocol.InferKeyHash;
import io.minikafka.protocol.InitProducer;
import io.minikafka.protocol.JoinGroup;
import io.minikafka.protocol.LeaveGroup;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.OffsetCommit;
import io.minikafka.protocol.OffsetFetch;
import io.minikafka.protocol.Produce;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Access;
import java.lang.System.Logger.Level;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Routes each native request to its handler. Immutable; any thread.
 *
 * <p>A handler's failure is logged and returned as INTERNAL_ERROR, without a stack trace.
 */
public final class RequestDispatcher {
  private static final System.Logger LOG = System.getLogger(RequestDispatcher.class.getName());

  private final IdentityHashMap<Call<?, ?>, Handler<?, ?>> handlers = new IdentityHashMap<>();
  private final DataPlane data;

  /** Handles one kind of request. Responds exactly once, on any thread. */
  private interface Handler<Q, R> {
    void handle(Q request, DataSession session, Consumer<Reply<R>> done);
  }

  /**
   * @param records completes just after the data port opens
   */
  public RequestDispatcher(
      DataPlane data,
      TopicAdministration administration,
      CompletableFuture<RecordAccess> records,
      BrokerIdentity identity) {
    this.data = data;
    BrokerLimits limits = data.limits();
    ProduceHandler produce = new ProduceHandler(data.topics(), data.producerIds());
    FetchHandler fetch = new FetchHandler(data);
    MetadataHandler metadata = new MetadataHandler(data.topics(), identity, limits);
    OffsetsHandler offsets = new OffsetsHandler(data);
    CreateTopicHandler createTopic = new CreateTopicHandler(administration);
    CommitHandler commits =
        new CommitHandler(data.coordinator(), limits, data.topics(), new AuditedRequests(data));
    MembershipHandler membership = new MembershipHandler();
    HelloHandler hello = new HelloHandler(identity, limits);
    KeyHashHandler keyHash = new KeyHashHandler(records);
    on(CreateTopic.V0, createTopic::createVersion0);
    on(CreateTopic.V1, createTopic::create);
    on(Metadata.V0, metadata::partitionsVersion0);
    on(Metadata.V1, metadata::metadata);
    on(Produce.V0, produce::produceVersion0);
    on(Produce.V1, produce::produce);
    on(Produce.V2, produce::produceVersion2);
    on(Produce.V3, produce::produceVersion3);
    on(Fetch.V0, fetch::fetchVersion0);
    on(Fetch.V1, fetch::fetch);
    on(Fetch.V2, fetch::fetchVersion2);
    on(ListOffsets.V0, offsets::rangeVersion0);
    on(ListOffsets.V1, offsets::offsets);
    on(OffsetCommit.V0, commits::commitVersion0);
    on(OffsetCommit.V1, commits::commit);
    on(OffsetFetch.V0, commits::offsetVersion0);
    on(OffsetFetch.V1, commits::offsets);
    on(JoinGroup.V0, membership::joinVersion0);
    on(JoinGroup.V1, membership::join);
    on(Heartbeat.V0, membership::heartbeatVersion0);
    on(Heartbeat.V1, membership::heartbeat);
    on(LeaveGroup.V0, membership::leaveVersion0);
    on(LeaveGroup.V1, membership::leave);
    on(Hello.V1, hello::hello);
    on(Authenticate.V1, AuthenticateHandler::authenticate);
    on(InitProducer.V1, (_, _, done) -> produce.initProducer(done));
    on(InferKeyHash.V1, (request, _, done) -> keyHash.infer(request, done));
  }

  /** Starts a request on the connection's thread. Its bytes must stay valid until the reply. */
  public <Q, R> void handle(
      DataSession session, Call<Q, R> call, Q request, Consumer<Reply<R>> done) {
    if (call.api() != Api.PRODUCE) {
      session.appender().endOfBurst();
    }
    Answering<R> answering = new Answering<>(call, done);
    try {
      Access access = session.access();
      Optional<Refusal> denial =
          access.isUnrestricted()
              ? Optional.empty()
              : new NativeRules(access, data.topics()).check(call, request);
      if (denial.isPresent()) {
        answering.accept(Reply.failure(denial.get()));
      } else {
        handler(call).handle(request, session, answering);
      }
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, call + " failed", e);
      answering.acceptIfNone(Reply.internalError());
    }
  }

  private <Q, R> void on(Call<Q, R> call, Handler<Q, R> handler) {
    handlers.put(call, handler);
  }

  // Each call was registered with a handler of matching types.
  @SuppressWarnings("unchecked")
  private <Q, R> Handler<Q, R> handler(Call<Q, R> call) {
    Handler<?, ?> handler = handlers.get(call);
    if (handler == null) {
      throw new IllegalArgumentException("no handler for " + call);
    }
    return (Handler<Q, R>) handler;
  }

  /** Forwards a request's only response and reports it to the observer. */
  private final class Answering<R> implements Consumer<Reply<R>> {
    private final Call<?, R> call;
    private final Consumer<Reply<R>> done;
    private final long began = data.timers().nanoTime();
    private final AtomicBoolean answered = new AtomicBoolean();

    Answering(Call<?, R> call, Consumer<Reply<R>> done) {
      this.call = call;
      this.done = done;
    }

    @Override
    public void accept(Reply<R> reply) {
      if (!answered.compareAndSet(false, true)) {
        throw new IllegalStateException(call + " was answered twice");
      }
      data.observer()
          .onRequest(
              call.api().name(),
              call.version(),
              reply instanceof Reply.Answer<?>(Produce.ResponseV3 many)
                  ? ProduceHandler.firstError(many)
                  : NativeErrors.code(reply.error()),
              data.timers().nanoTime() - began);
      done.accept(reply);
    }

    void acceptIfNone(Reply<R> reply) {
      if (!answered.get()) {
        accept(reply);
      }
    }
  }
}
