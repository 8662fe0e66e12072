package io.minikafka.broker.data;

import io.minikafka.Pressure;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.slowclient.SlowClientDetector;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.codec.Bytes;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.Result;
import io.minikafka.security.login.Authentication;
import io.minikafka.security.login.User;
import io.minikafka.security.quota.Throttle;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * One client's identity, quotas and pending requests to the coordinator.
 *
 * <p><b>Lifecycle.</b> No request may follow {@link #close}. Every request gets exactly one reply,
 * even if the session closes first.
 *
 * <p><b>Threads.</b> Unless noted otherwise, call all methods on the connection's thread, where the
 * {@link Peer} runs tasks. Replies arrive on any thread, possibly before the handler returns.
 */
public class Session implements Requester {
  private final DataPlane data;
  private final Endpoint endpoint;
  private final Peer peer;
  private final Authentication authentication;
  private final Optional<SlowClientDetector> slowClientDetector;
  private final DepartureFence departureFence;

  /** Written by the connection's thread. */
  private volatile Caller caller;

  private long recordRequests;
  private long discoveryRequests;
  private boolean held;

  /**
   * Whether the connection has sent a group request. If so, the coordinator is notified when the
   * connection pauses or closes.
   */
  private boolean inGroups;

  /** Written by whichever thread completes a group request. The last write wins. */
  private volatile Optional<ConnectionDescription.Member> member = Optional.empty();

  /** Written by whichever thread sends a transaction's request. */
  private volatile boolean inTransaction;

  /** The requests that wait for the coordinator. Any thread. */
  private final Set<GroupCall<?>> groupCalls = ConcurrentHashMap.newKeySet();

  /** The network layer's side of the connection. */
  public interface Peer extends Executor {
    /**
     * Runs work on the connection's thread, later. Any thread may call it. Work for a connection
     * whose thread has ended may be dropped.
     */
    @Override
    void execute(Runnable work);

    /** Stops reading requests until the pressure is relieved. */
    void slowDown(Pressure pressure);

    /**
     * Whether the queue of unsent responses is full. The peer must resume the session's fetches
     * when the congestion ends.
     */
    boolean congested();

    /** The credentials of the client are no longer valid: close the connection. */
    default void revoked() {}

    /**
     * Whether the client has disconnected. The broker may still handle requests that were already
     * sent.
     */
    default boolean isDisconnected() {
      return false;
    }
  }

  protected Session(DataPlane data, Caller caller, Endpoint endpoint, Peer peer) {
    this.endpoint = endpoint;
    this.data = data;
    this.caller = caller;
    this.peer = peer;
    this.departureFence =
        new DepartureFence(data.clients().joins(), caller.connection(), peer::isDisconnected);
    this.slowClientDetector =
        data.writes().map(writes -> new SlowClientDetector(writes, data.timers()::nanoTime));
    this.authentication =
        new Authentication(
            data.security().optionalAuthenticator(),
            endpoint.logins(),
            caller.host(),
            peer,
            login -> actAs(login.principal(), login.groups()),
            peer::revoked);
    if (data.security().enabled() && endpoint.logins().anonymous()) {
      actAs(User.ANONYMOUS, UserGroups.LOCAL);
    }
  }

  /** Any thread. */
  public Endpoint endpoint() {
    return endpoint;
  }

  /** Empty unless the storage limits its rate of writes. Any thread. */
  public Optional<SlowClientDetector> slowClientDetector() {
    return slowClientDetector;
  }

  @Override
  public Caller caller() {
    return caller;
  }

  public DepartureFence departureFence() {
    return departureFence;
  }

  public Authentication authentication() {
    return authentication;
  }

  /**
   * Evaluates the next token of a SASL exchange that is in progress. Later requests wait for the
   * result, which arrives on the connection's thread.
   */
  public void authenticate(byte[] token, Consumer<Result<Bytes>> done) {
    pauseUntil(authentication.evaluate(token).thenAccept(done));
  }

  private void actAs(String principal, UserGroups groups) {
    caller = new Caller(caller.connection(), principal, caller.clientName(), caller.host(), groups);
  }

  /** Returns the connection id. */
  public long id() {
    return caller.connection();
  }

  /** Records whether a limit of the broker has paused reading from the client. */
  public void held(boolean isHeld) {
    held = isHeld;
    departureFence.onDelay();
    if (inGroups) {
      data.coordinator().held(caller.connection(), isHeld);
    }
  }

  /** Abandons the waiting requests and frees their resources, after the connection has closed. */
  public void close() {
    authentication.close();
    groupCalls.forEach(GroupCall::abandon);
    if (inGroups) {
      data.clients().onDisconnect(caller);
      data.coordinator().disconnected(caller.connection());
    }
  }

  public void setClientName(String clientName) {
    caller =
        new Caller(
            caller.connection(), caller.principal(), clientName, caller.host(), caller.groups());
  }

  /**
   * Counts a produce request against the quota. Returns for how many ms the connection is
   * throttled.
   */
  public int chargeProduce(long bytes) {
    recordRequests++;
    Throttle throttle = data.security().quotas().produce();
    int delayMs = throttle.charge(caller.principal(), bytes);
    if (delayMs > 0) {
      pauseUntil(throttle.afterDelay(caller.principal()));
    }
    return delayMs;
  }

  /** Reads no further request until the future completes. */
  public void pauseUntil(CompletableFuture<?> future) {
    peer.slowDown(
        new Pressure() {
          @Override
          public boolean exceeded() {
            return !future.isDone();
          }

          @Override
          public void whenRelieved(Runnable work) {
            var _ = future.whenComplete((_, _) -> work.run());
          }
        });
  }

  @Override
  public DataPlane data() {
    return data;
  }

  @Override
  public Peer peer() {
    return peer;
  }

  @Override
  public boolean isCongested() {
    return peer.congested();
  }

  @Override
  public void ask(LongFunction<GroupEvent> event, Consumer<Reply<GroupResult>> done) {
    ask(event, done, Reply::answer);
  }

  /**
   * Sends a request to the coordinator. The call is abandoned if the client disconnects before the
   * response.
   */
  public <R> void ask(
      LongFunction<GroupEvent> event,
      Consumer<Reply<R>> done,
      Function<GroupResult, Reply<R>> reply) {
    GroupCall<R> call = new GroupCall<>(this, done, reply);
    groupCalls.add(call);
    data.clients().onGroupRequest(caller);
    data.coordinator().ask(caller.connection(), event, call);
    if (!inGroups) {
      inGroups = true;
      if (held) {
        data.coordinator().held(caller.connection(), true);
      }
    }
  }

  /**
   * Like {@link #ask}, for a request that was already sent to the coordinator. That request
   * continues even if the client disconnects.
   */
  public <R> void await(
      CompletableFuture<Result<GroupResult>> sent,
      Consumer<Reply<R>> done,
      Function<GroupResult, Reply<R>> reply) {
    GroupCall<R> call = new GroupCall<>(this, done, reply);
    groupCalls.add(call);
    var _ =
        sent.whenComplete((result, failure) -> {
          if (failure == null) {
            call.complete(result);
          } else {
            call.fail(failure);
          }
        });
  }

  /** Any thread. */
  void answered(GroupCall<?> call) {
    groupCalls.remove(call);
  }

  /**
   * Records which group member uses this connection. Allocates only if the member has changed. Any
   * thread.
   */
  public void setMember(String group, String id) {
    Optional<ConnectionDescription.Member> before = member;
    if (before.isEmpty() || !before.get().id().equals(id) || !before.get().group().equals(group)) {
      member = Optional.of(new ConnectionDescription.Member(group, id));
    }
  }

  /** Records that the connection's member has left its group. Any thread. */
  public void clearMember() {
    member = Optional.empty();
  }

  /** Returns the group member that last used this connection. Any thread. */
  public Optional<ConnectionDescription.Member> member() {
    return member;
  }

  /** Grows with each produce and fetch, but not with the metadata requests of an idle client. */
  public long recordRequests() {
    return recordRequests;
  }

  @Override
  public void countFetchRead() {
    recordRequests++;
  }

  /** Counts a request that asks which broker leads a partition or coordinates a group. */
  public void countDiscoveryRequest() {
    discoveryRequests++;
  }

  public long discoveryRequests() {
    return discoveryRequests;
  }

  /** Whether the client may have a group membership, share locks or an open transaction. */
  public boolean isCoordinated() {
    return inGroups || inTransaction;
  }

  /** Records whether the client's latest request may have left a transaction open. Any thread. */
  public void setInTransaction(boolean open) {
    inTransaction = open;
  }

  /** Returns how many requests wait for records or for the coordinator. */
  public int parked() {
    return groupCalls.size();
  }
}
